//! Detects the encoding of text.

use std::io::Read;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};
use encoding_rs_io::DecodeReaderBytesBuilder;

/// Bytes of non-ASCII words that are enough to tell an encoding.
const SAMPLE_BYTES_MAX: usize = 16 << 10;

/// The encoding that the start of a file shows: by a byte order mark, or by the zero bytes of UTF-16.
pub(crate) fn evident(start: &[u8]) -> Option<&'static Encoding> {
    if let Some((encoding, _)) = Encoding::for_bom(start) {
        return Some(encoding);
    }
    // The high byte of a Latin letter is 0, that of a Cyrillic one 4.
    let mostly_high =
        |offset| start.iter().skip(offset).step_by(2).filter(|byte| matches!(byte, 0 | 4)).count() * 3 > start.len();
    match (mostly_high(0), mostly_high(1)) {
        (false, true) => Some(UTF_16LE),
        (true, false) => Some(UTF_16BE),
        _ => None,
    }
}

/// The input as UTF-8 without a byte order mark. Input in UTF-8 passes unchecked.
pub(crate) fn decoded<R: Read>(input: R, encoding: &'static Encoding) -> impl Read + use<R> {
    let encoding = (encoding != UTF_8).then_some(encoding);
    DecodeReaderBytesBuilder::new().encoding(encoding).utf8_passthru(true).strip_bom(true).build(input)
}

/// The first words of a file that are not ASCII, however far into it they are.
#[derive(Default)]
pub(crate) struct Sample(Vec<u8>);

impl Sample {
    pub(crate) fn add(&mut self, bytes: &[u8]) {
        if self.0.len() >= SAMPLE_BYTES_MAX || bytes.is_ascii() {
            return;
        }
        let words = bytes.split_inclusive(|byte| byte.is_ascii_whitespace() || matches!(byte, b',' | b';'));
        let room = SAMPLE_BYTES_MAX - self.0.len();
        self.0.extend(words.filter(|word| !word.is_ascii()).flatten().take(room));
    }

    /// UTF-8 with a few broken bytes is still UTF-8: those cells are refused, instead of all others being garbled.
    pub(crate) fn encoding(&self) -> &'static Encoding {
        let valid: usize =
            self.0.utf8_chunks().map(|chunk| chunk.valid().chars().filter(|letter| !letter.is_ascii()).count()).sum();
        let broken: usize = self.0.utf8_chunks().map(|chunk| chunk.invalid().len()).sum();
        if valid >= broken * 4 { UTF_8 } else { self.legacy_encoding() }
    }

    pub(crate) fn legacy_encoding(&self) -> &'static Encoding {
        // A few words are too little for statistics, so the detector gets a hint: accented letters stand among ASCII
        // ones, Cyrillic letters among each other.
        let pairs =
            |next: fn(&u8) -> bool| self.0.windows(2).filter(|pair| !pair[0].is_ascii() && next(&pair[1])).count();
        let is_cyrillic = pairs(|byte| !byte.is_ascii()) > pairs(u8::is_ascii_alphabetic);
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(&self.0, false);
        detector.guess(Some(if is_cyrillic { b"ru" } else { b"fr" }), Utf8Detection::Deny)
    }
}
