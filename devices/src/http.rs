//! An HTTP/1.1 codec for devices and control ports. Pure.
//!
//! Only as much as they need: one request at a time, and a body that has a stated length, comes in chunks, or ends
//! with the connection.
//!
//! Must never: let the other side decide how much is buffered. A head or a body beyond its limit is noise.

use std::borrow::Cow;

/// The longest first line and headers that are read.
pub const HEAD_BYTES_MAX: usize = 8192;
const HEADERS_MAX: usize = 64;

/// How much of a message has arrived.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ParseProgress<T> {
    Whole(T),
    /// More bytes are needed.
    Part,
    /// Malformed or too large.
    Noise,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceRequest<'a> {
    pub method: &'a str,
    pub path: &'a str,
    headers: Vec<httparse::Header<'a>>,
    pub body: &'a [u8],
}

impl<'a> DeviceRequest<'a> {
    /// Returns an empty text if the header is absent, or is no text.
    pub fn header(&self, name: &str) -> &'a str {
        let header = self.headers.iter().find(|header| header.name.eq_ignore_ascii_case(name));
        header.and_then(|header| std::str::from_utf8(header.value).ok()).unwrap_or_default()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceResponse<'a> {
    pub status: u16,
    pub body: Cow<'a, [u8]>,
}

/// How the length of a body is given.
enum BodyLength {
    Fixed(usize),
    Chunked,
    UntilClosed,
}

/// Read a request. One without a length has no body.
pub fn read_request(bytes: &[u8], body_bytes_max: usize) -> ParseProgress<DeviceRequest<'_>> {
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
    let mut head = httparse::Request::new(&mut headers);
    let head_length = match head.parse(bytes) {
        Ok(httparse::Status::Complete(head_length)) => head_length,
        Ok(httparse::Status::Partial) if bytes.len() < HEAD_BYTES_MAX => return ParseProgress::Part,
        _ => return ParseProgress::Noise,
    };
    let (Some(method), Some(path)) = (head.method, head.path) else { return ParseProgress::Noise };

    let body_length = match length_of_body(head.headers) {
        Some(BodyLength::Fixed(length)) => length,
        Some(BodyLength::UntilClosed) => 0,
        Some(BodyLength::Chunked) | None => return ParseProgress::Noise,
    };
    if body_length > body_bytes_max {
        return ParseProgress::Noise;
    }
    match bytes.get(head_length..head_length + body_length) {
        Some(body) => ParseProgress::Whole(DeviceRequest { method, path, headers: head.headers.to_vec(), body }),
        None => ParseProgress::Part,
    }
}

/// Read a response; `is_ended` when the other side has closed the connection.
pub fn read_response(mut bytes: &[u8], is_ended: bool, body_bytes_max: usize) -> ParseProgress<DeviceResponse<'_>> {
    let incomplete = if is_ended { ParseProgress::Noise } else { ParseProgress::Part };
    loop {
        let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
        let mut head = httparse::Response::new(&mut headers);
        let length = match head.parse(bytes) {
            Ok(httparse::Status::Complete(length)) => length,
            Ok(httparse::Status::Partial) if bytes.len() < HEAD_BYTES_MAX => return incomplete,
            _ => return ParseProgress::Noise,
        };
        let Some(status) = head.code else { return ParseProgress::Noise };
        let rest = &bytes[length..];
        if (100..200).contains(&status) {
            // An interim response; the final one follows.
            bytes = rest;
            continue;
        }

        let body = match length_of_body(head.headers) {
            _ if matches!(status, 204 | 304) => Some(Cow::Borrowed(&rest[..0])),
            Some(BodyLength::Fixed(length)) if length <= body_bytes_max => rest.get(..length).map(Cow::Borrowed),
            Some(BodyLength::Chunked) => match read_chunks(rest, body_bytes_max) {
                ParseProgress::Whole(body) => Some(Cow::Owned(body)),
                ParseProgress::Part => None,
                ParseProgress::Noise => return ParseProgress::Noise,
            },
            Some(BodyLength::UntilClosed) if rest.len() <= body_bytes_max => is_ended.then_some(Cow::Borrowed(rest)),
            _ => return ParseProgress::Noise,
        };
        return match body {
            Some(body) => ParseProgress::Whole(DeviceResponse { status, body }),
            // Limit the raw size too: with tiny chunks, most of the input is chunk headers.
            None if rest.len() > body_bytes_max => ParseProgress::Noise,
            None => incomplete,
        };
    }
}

/// `None` for an unsupported transfer encoding or a malformed length.
fn length_of_body(headers: &[httparse::Header<'_>]) -> Option<BodyLength> {
    let mut length = BodyLength::UntilClosed;
    for header in headers {
        if header.name.eq_ignore_ascii_case("transfer-encoding") {
            let is_chunked = header.value.trim_ascii().eq_ignore_ascii_case(b"chunked");
            return is_chunked.then_some(BodyLength::Chunked);
        }
        if header.name.eq_ignore_ascii_case("content-length") {
            length = BodyLength::Fixed(std::str::from_utf8(header.value).ok()?.trim().parse().ok()?);
        }
    }
    Some(length)
}

fn read_chunks(bytes: &[u8], body_bytes_max: usize) -> ParseProgress<Vec<u8>> {
    let mut body = Vec::new();
    let mut rest = bytes;
    loop {
        let (head, length) = match httparse::parse_chunk_size(rest) {
            Ok(httparse::Status::Complete((head, length))) => (head, length),
            Ok(httparse::Status::Partial) => return ParseProgress::Part,
            Err(_) => return ParseProgress::Noise,
        };
        if length == 0 {
            return ParseProgress::Whole(body);
        }

        let length = match usize::try_from(length) {
            Ok(length) if length <= body_bytes_max - body.len() => length,
            _ => return ParseProgress::Noise,
        };
        let end = head + length;
        match rest.get(head..end + 2) {
            Some([chunk @ .., b'\r', b'\n']) => body.extend_from_slice(chunk),
            Some(_) => return ParseProgress::Noise,
            None => return ParseProgress::Part,
        }
        rest = &rest[end + 2..];
    }
}

/// Append a response. Each of the `extra_headers` ends in CRLF.
pub fn put_response(status: &str, content_type: &str, extra_headers: &str, body: &[u8], out: &mut Vec<u8>) {
    let head = format!(
        "HTTP/1.1 {status}\r\nContent-Type: {content_type}\r\nContent-Length: {}\r\nCache-Control: no-store\r\n\
         {extra_headers}Connection: close\r\n\r\n",
        body.len()
    );
    out.extend_from_slice(head.as_bytes());
    out.extend_from_slice(body);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe(bytes: &str, is_ended: bool) -> String {
        match read_response(bytes.as_bytes(), is_ended, 16) {
            ParseProgress::Whole(DeviceResponse { status, body }) => {
                format!("{status} {}", String::from_utf8_lossy(&body))
            }
            ParseProgress::Part => "part".to_owned(),
            ParseProgress::Noise => "noise".to_owned(),
        }
    }

    #[test]
    fn responses_are_read_whatever_tells_their_length() {
        for (bytes, is_ended, expected) in [
            ("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}", false, "200 {}"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{", false, "part"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{", true, "noise"),
            ("HTTP/1.1 201 Created\r\ncontent-length: 0\r\n\r\n", false, "201 "),
            ("HTTP/1.1 204 No Content\r\n\r\n", false, "204 "),
            ("HTTP/1.1 200 OK\r\n\r\n{}", false, "part"),
            ("HTTP/1.1 200 OK\r\n\r\n{}", true, "200 {}"),
            ("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 409 Conflict\r\nContent-Length: 1\r\n\r\nx", false, "409 x"),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n1;a=b\r\n}\r\n0\r\n\r\n", false, "200 {}"),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n1", false, "part"),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{}\r\n", false, "noise"),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n11\r\n", false, "noise"),
            ("HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\n\r\n", false, "noise"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 17\r\n\r\n", false, "noise"),
            ("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n", false, "noise"),
            ("HTTP/1.1 200 OK\r\n\r\n01234567890123456", true, "noise"),
            ("HTTP/1.1 20", false, "part"),
            ("HTTP/1.1 20", true, "noise"),
            ("\u{1}HTTP/1.1 200 OK\r\n\r\n", false, "noise"),
            ("SSH-2.0\r\n", false, "noise"),
        ] {
            assert_eq!(describe(bytes, is_ended), expected, "{bytes}");
        }
        let long = format!("HTTP/1.1 200 OK\r\nA: {}", "x".repeat(HEAD_BYTES_MAX));
        assert_eq!(describe(&long, false), "noise");
    }

    #[test]
    fn a_request_is_read_within_its_limit() {
        let bytes = b"POST /fault HTTP/1.1\r\nauthorization: Basic x\r\nContent-Length: 7\r\n\r\noffline";
        let ParseProgress::Whole(request) = read_request(bytes, 7) else { panic!("the request is whole") };
        assert_eq!([request.method, request.path, request.header("Authorization")], ["POST", "/fault", "Basic x"]);
        assert_eq!(request.body, b"offline");
        assert_eq!(read_request(&bytes[..bytes.len() - 1], 7), ParseProgress::Part);
        assert_eq!(read_request(bytes, 6), ParseProgress::Noise);
    }
}
