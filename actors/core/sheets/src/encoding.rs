//! Detects the encoding of text.

use std::io::Read;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, IBM866, KOI8_U, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_874, WINDOWS_1251, WINDOWS_1258};
use encoding_rs_io::DecodeReaderBytesBuilder;

/// Bytes of non-ASCII words that are enough to tell an encoding.
const SAMPLE_BYTES_MAX: usize = 16 << 10;
/// With fewer non-ASCII bytes than this, Western and Cyrillic code pages are preferred.
const STATISTICS_BYTES_MIN: usize = 40;
/// KOI8 is rare and has its letters in the same bytes as windows-1251, so it must win clearly.
const KOI8_HANDICAP: i32 = 12;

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
pub(crate) struct Sample {
    bytes: Vec<u8>,
}

impl Sample {
    pub(crate) fn add(&mut self, bytes: &[u8]) {
        if self.bytes.len() >= SAMPLE_BYTES_MAX || bytes.is_ascii() {
            return;
        }
        let words = bytes.split_inclusive(|byte| byte.is_ascii_whitespace() || matches!(byte, b',' | b';'));
        let room = SAMPLE_BYTES_MAX - self.bytes.len();
        self.bytes.extend(words.filter(|word| !word.is_ascii()).flatten().take(room));
    }

    /// UTF-8 with a few broken bytes is still UTF-8: those cells are refused, instead of all others being garbled.
    pub(crate) fn encoding(&self) -> &'static Encoding {
        let valid: usize = self
            .bytes
            .utf8_chunks()
            .map(|chunk| chunk.valid().chars().filter(|letter| !letter.is_ascii()).count())
            .sum();
        let broken: usize = self.bytes.utf8_chunks().map(|chunk| chunk.invalid().len()).sum();
        if valid >= broken * 4 { UTF_8 } else { self.legacy_encoding() }
    }

    pub(crate) fn legacy_encoding(&self) -> &'static Encoding {
        // A no-break space in an amount is the commonest letter of cp866.
        let mut bytes = [b" ", &self.bytes[..], b" "].concat();
        bytes.dedup_by(|byte, before| *byte == 0xA0 && before.is_ascii_digit());

        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(&bytes, true);
        let is_enough = bytes.iter().filter(|byte| !byte.is_ascii()).count() >= STATISTICS_BYTES_MIN;
        // Names with "ñ" look Polish to the detector, so another Latin code page must win clearly.
        let is_western = !is_enough || !is_non_latin(&bytes);
        let unbiased = is_enough.then(|| detector.guess(None, Utf8Detection::Deny));
        if unbiased == Some(WINDOWS_1258) {
            return WINDOWS_1258;
        }
        let guess = detector.guess(is_western.then_some(b"fr"), Utf8Detection::Deny);
        // The detector is made for prose. It misreads a few words, and takes names in capitals for KOI8 or Greek.
        if !is_non_latin(&bytes) || (is_enough && !guess.is_single_byte()) {
            return guess;
        }

        let pages = [(KOI8_U, -KOI8_HANDICAP), (IBM866, 0), (WINDOWS_1251, 0)].into_iter();
        let scored = pages.map(|(page, head_start)| (cyrillic_score(&page.decode(&bytes).0) + head_start, page));
        let Some((score, best)) = scored.max_by_key(|(score, _)| *score) else { return guess };
        // Real Cyrillic scores about two for a letter, and Thai that is read as it far less.
        let is_gibberish = score < bytes.iter().filter(|byte| !byte.is_ascii()).count() as i32;
        if is_gibberish && unbiased == Some(WINDOWS_874) { WINDOWS_874 } else { best }
    }
}

/// Accented letters stand among ASCII ones, letters of other scripts among each other.
fn is_non_latin(bytes: &[u8]) -> bool {
    let vote = |around: &[u8]| match *around {
        [_, byte, _] if byte.is_ascii() => 0,
        [before, _, after] if before.is_ascii_alphabetic() || after.is_ascii_alphabetic() => -1,
        // Alone, these are the units г, л and м of windows-1251.
        [_, 0xE3 | 0xEB | 0xEC, _] | [_, _, 0x80..=0xFF] => 1,
        _ => 0,
    };
    // English text has signs of several bytes in it once a program has saved it in the wrong encoding.
    let count = |test: fn(&u8) -> bool| bytes.iter().filter(|byte| test(byte)).count();
    let is_mostly_english = count(u8::is_ascii_alphabetic) > 3 * count(|byte| !byte.is_ascii());
    !is_mostly_english && bytes.windows(3).map(vote).sum::<i32>() > 0
}

/// How much a text looks like Russian or Ukrainian: frequent letters count for it, stray signs and capitals against.
fn cyrillic_score(text: &str) -> i32 {
    let score = |(before, letter): (char, char)| match letter.to_lowercase().next().unwrap_or(letter) {
        _ if letter.is_ascii() => 0,
        _ if letter.is_uppercase() && before.is_lowercase() => -2,
        'о' | 'а' | 'е' | 'и' | 'і' | 'н' | 'т' | 'с' | 'р' | 'л' | 'к' => 3,
        'а'..='я' | 'ё' | 'ї' | 'є' | 'ґ' => 1,
        '«' | '»' | '№' | '–' | '’' | '\u{a0}' => 0,
        _ => -4,
    };
    text.chars().zip(text.chars().skip(1)).map(score).sum()
}
