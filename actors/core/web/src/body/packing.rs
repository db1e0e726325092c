//! Compressed bodies. The server library would unpack each chunk whole, and a few kilobytes can hold a gigabyte.

use std::io::{self, Read};

use actix_web::HttpRequest;
use actix_web::http::header;

use super::RequestBodyError;

/// It is 8 MiB, the most that RFC 9659 allows in HTTP.
const ZSTD_WINDOW_LOG_MAX: u32 = 23;

#[derive(Clone, Copy)]
pub(super) enum Compression {
    Gzip,
    Deflate,
    Zstd,
}

impl Compression {
    pub(super) fn of(request: &HttpRequest) -> Option<Compression> {
        match request.headers().get(header::CONTENT_ENCODING)?.to_str().ok()?.trim().to_ascii_lowercase().as_str() {
            "gzip" => Some(Compression::Gzip),
            "deflate" => Some(Compression::Deflate),
            "zstd" => Some(Compression::Zstd),
            _ => None,
        }
    }

    pub(super) fn unpack(self, packed: &[u8], bytes_max: usize) -> Result<Vec<u8>, RequestBodyError> {
        let mut body = Vec::with_capacity(bytes_max + 1);
        let read = self.reader(packed).and_then(|reader| reader.take(bytes_max as u64 + 1).read_to_end(&mut body));
        read.map_err(|error| RequestBodyError::BrokenOff(error.to_string()))?;
        if body.len() > bytes_max { Err(RequestBodyError::TooManyBytes(bytes_max)) } else { Ok(body) }
    }

    fn reader(self, packed: &[u8]) -> io::Result<Box<dyn Read + '_>> {
        Ok(match self {
            Compression::Gzip => Box::new(flate2::bufread::GzDecoder::new(packed)),
            Compression::Deflate => Box::new(flate2::bufread::ZlibDecoder::new(packed)),
            Compression::Zstd => {
                let mut decoder = zstd::Decoder::with_buffer(packed)?;
                decoder.window_log_max(ZSTD_WINDOW_LOG_MAX)?;
                Box::new(decoder)
            }
        })
    }
}
