//! Compressed bodies. The server library would unpack each chunk whole, and a few kilobytes can hold a gigabyte.

use std::io::{self, Read};

use actix_web::HttpRequest;
use actix_web::http::header;

use super::BodyError;

/// It is 8 MiB, the most that RFC 9659 allows in HTTP.
const ZSTD_WINDOW_LOG_MAX: u32 = 23;

#[derive(Clone, Copy)]
pub(super) enum Packing {
    Gzip,
    Deflate,
    Zstd,
}

impl Packing {
    pub(super) fn of(request: &HttpRequest) -> Option<Packing> {
        match request.headers().get(header::CONTENT_ENCODING)?.to_str().ok()?.trim().to_ascii_lowercase().as_str() {
            "gzip" => Some(Packing::Gzip),
            "deflate" => Some(Packing::Deflate),
            "zstd" => Some(Packing::Zstd),
            _ => None,
        }
    }

    pub(super) fn unpack(self, packed: &[u8], bytes_max: usize) -> Result<Vec<u8>, BodyError> {
        let mut body = Vec::with_capacity(bytes_max + 1);
        let read = self.reader(packed).and_then(|reader| reader.take(bytes_max as u64 + 1).read_to_end(&mut body));
        read.map_err(|error| BodyError::BrokenOff(error.to_string()))?;
        if body.len() > bytes_max { Err(BodyError::TooManyBytes(bytes_max)) } else { Ok(body) }
    }

    fn reader(self, packed: &[u8]) -> io::Result<Box<dyn Read + '_>> {
        Ok(match self {
            Packing::Gzip => Box::new(flate2::bufread::GzDecoder::new(packed)),
            Packing::Deflate => Box::new(flate2::bufread::ZlibDecoder::new(packed)),
            Packing::Zstd => {
                let mut decoder = zstd::Decoder::with_buffer(packed)?;
                decoder.window_log_max(ZSTD_WINDOW_LOG_MAX)?;
                Box::new(decoder)
            }
        })
    }
}
