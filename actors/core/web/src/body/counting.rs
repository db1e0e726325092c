//! Counts the fields of a form or the values of JSON as the bytes go by, without parsing them.

use super::RequestBodyError;

/// The largest forms are tables of a few thousand rows.
const FORM_FIELDS_MAX: usize = 30_000;
/// This limits one text in JSON. A logo is the longest.
const TEXT_BYTES_MAX: usize = 1024 * 1024;

#[derive(Clone, Copy, Debug)]
pub enum BodyFormat {
    /// Its reader has limits of its own.
    File,
    Form,
    Json(JsonLimits),
}

#[derive(Clone, Copy, Debug)]
pub struct JsonLimits {
    /// Objects and lists.
    pub containers: usize,
    /// The members of all of them together.
    pub values: usize,
}

impl JsonLimits {
    /// It has room for a price document of 30,000 rows.
    pub const USUAL: JsonLimits = JsonLimits { containers: 32_000, values: 200_000 };
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ScanState {
    Outside,
    InText,
    AfterBackslash,
}

pub(super) struct ValueCounter {
    format: BodyFormat,
    place: ScanState,
    containers: usize,
    separators: usize,
    text_bytes: usize,
}

fn within(count: usize, max: usize, what: &'static str) -> Result<(), RequestBodyError> {
    if count > max { Err(RequestBodyError::TooMany { what, max }) } else { Ok(()) }
}

impl ValueCounter {
    pub(super) fn new(format: BodyFormat) -> ValueCounter {
        ValueCounter { format, place: ScanState::Outside, containers: 0, separators: 0, text_bytes: 0 }
    }

    pub(super) fn count(&mut self, chunk: &[u8]) -> Result<(), RequestBodyError> {
        match self.format {
            BodyFormat::File => Ok(()),
            BodyFormat::Form => {
                self.separators += chunk.iter().filter(|byte| **byte == b'&').count();
                within(self.separators + 1, FORM_FIELDS_MAX, "fields")
            }
            BodyFormat::Json(limits) => {
                within(self.scan_json(chunk), TEXT_BYTES_MAX, "bytes in one text")?;
                within(self.containers, limits.containers, "objects and lists")?;
                // No comma stands before the first member of a container.
                within(self.containers + self.separators, limits.values, "values")
            }
        }
    }

    /// Returns the length of the longest text that the chunk has a part of.
    fn scan_json(&mut self, chunk: &[u8]) -> usize {
        let mut longest = 0;
        for byte in chunk {
            match (self.place, byte) {
                (ScanState::Outside, b'{' | b'[') => self.containers += 1,
                (ScanState::Outside, b',') => self.separators += 1,
                (ScanState::Outside, b'"') => self.place = ScanState::InText,
                (ScanState::Outside, _) => {}
                (ScanState::InText, b'"') => {
                    longest = longest.max(std::mem::take(&mut self.text_bytes));
                    self.place = ScanState::Outside;
                }
                (ScanState::InText, b'\\') => self.place = ScanState::AfterBackslash,
                (ScanState::InText | ScanState::AfterBackslash, _) => {
                    self.text_bytes += 1;
                    self.place = ScanState::InText;
                }
            }
        }
        longest.max(self.text_bytes)
    }
}
