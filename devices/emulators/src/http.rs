//! The server's side of HTTP/1.1, for emulators and their control ports. It is pure, so that an emulator can cut or
//! spoil any byte of it. It takes one request at a time, whose body has a stated length.
//!
//! Must never: let the other side decide how much is buffered. A head or a body beyond its limit is noise.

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
    pub body: &'a [u8],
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

    let Some(body_length) = length_of_body(head.headers) else { return ParseProgress::Noise };
    if body_length > body_bytes_max {
        return ParseProgress::Noise;
    }
    match bytes.get(head_length..head_length + body_length) {
        Some(body) => ParseProgress::Whole(DeviceRequest { method, path, headers: head.headers.to_vec(), body }),
        None => ParseProgress::Part,
    }
}

/// Takes apart what [`put_response`] has written, for those who listen in on an emulator.
pub fn split_response(bytes: &[u8]) -> Option<DeviceResponse<'_>> {
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
    let mut head = httparse::Response::new(&mut headers);
    let httparse::Status::Complete(head_length) = head.parse(bytes).ok()? else { return None };
    let body = bytes[head_length..].get(..length_of_body(head.headers)?)?;
    Some(DeviceResponse { status: head.code?, body })
}

/// Returns `None` for a body in chunks, or a malformed length.
fn length_of_body(headers: &[httparse::Header<'_>]) -> Option<usize> {
    let named = |name| headers.iter().find(|header| header.name.eq_ignore_ascii_case(name));
    match named("content-length") {
        _ if named("transfer-encoding").is_some() => None,
        Some(header) => std::str::from_utf8(header.value).ok()?.trim().parse().ok(),
        None => Some(0),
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
