//! Sequential fields in bincode's legacy layout. The reader names each field, so that an error can identify it.

use bincode::config::{Configuration, Fixint, Limit, LittleEndian};

use super::FrameError;
use crate::document::BODY_BYTES_MAX;

/// Decoding is limited to the size of a body, so a forged length cannot cause a large allocation.
type Layout = Configuration<LittleEndian, Fixint, Limit<BODY_BYTES_MAX>>;
const LAYOUT: Layout = bincode::config::legacy().with_limit::<BODY_BYTES_MAX>();

pub(super) struct FieldReader<'a> {
    kind: &'static str,
    rest: &'a [u8],
}

impl<'a> FieldReader<'a> {
    pub(super) fn new(kind: &'static str, bytes: &'a [u8]) -> FieldReader<'a> {
        FieldReader { kind, rest: bytes }
    }

    pub(super) fn take<T: bincode::Decode<()>>(&mut self, field: &'static str) -> Result<T, FrameError> {
        match bincode::decode_from_slice::<T, Layout>(self.rest, LAYOUT) {
            Ok((value, used)) => {
                self.rest = &self.rest[used..];
                Ok(value)
            }
            Err(error) => Err(self.invalid(field, reason(&error))),
        }
    }

    pub(super) fn invalid(&self, field: &'static str, reason: String) -> FrameError {
        FrameError::Field { kind: self.kind, field, reason }
    }

    pub(super) fn end(&self) -> Result<(), FrameError> {
        match self.rest.len() {
            0 => Ok(()),
            bytes => Err(FrameError::Trailing { kind: self.kind, bytes }),
        }
    }
}

fn reason(error: &bincode::error::DecodeError) -> String {
    use bincode::error::DecodeError;
    match error {
        DecodeError::UnexpectedEnd { additional } => format!("it is cut short by {additional} bytes or more"),
        DecodeError::LimitExceeded => "it is longer than a frame may be".to_owned(),
        DecodeError::Utf8 { .. } => "it is not UTF-8 text".to_owned(),
        DecodeError::InvalidBooleanValue(value) => format!("{value} is neither 0 nor 1"),
        other => other.to_string(),
    }
}

pub(super) fn put<T: bincode::Encode>(bytes: &mut Vec<u8>, value: &T) {
    bincode::encode_into_std_write(value, bytes, bincode::config::legacy()).expect("a field can be written to memory");
}
