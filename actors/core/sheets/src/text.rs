//! Settings and scripts as editors save them: UTF-8 with or without a byte order mark, or UTF-16.
//!
//! Other encodings are refused, not guessed: nobody previews these files, and a wrong guess would garble a password.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

use encoding_rs::UTF_8;

use crate::encoding::{self, Sample};

/// Largest file for [`read`].
pub const TEXT_BYTES_MAX: usize = 4 << 20;

#[derive(Debug, thiserror::Error)]
pub enum TextError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("the file is larger than {} MB", TEXT_BYTES_MAX >> 20)]
    TooLarge,
    #[error("line {line} is not UTF-8 (it looks like {encoding}): save the file as UTF-8")]
    Encoding { line: usize, encoding: &'static str },
}

/// A whole file, as [`decode`] gives it.
pub fn read(path: &Path) -> Result<String, TextError> {
    decode(File::open(path)?)
}

/// All of the input, with `\n` as the only line end.
pub fn decode(input: impl Read) -> Result<String, TextError> {
    let mut bytes = Vec::new();
    stream(input)?.take(TEXT_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > TEXT_BYTES_MAX {
        return Err(TextError::TooLarge);
    }
    let text = std::str::from_utf8(&bytes).map_err(|error| TextError::Encoding {
        line: bytes[..error.valid_up_to()].split(|byte| *byte == b'\n').count(),
        encoding: likely_encoding(&bytes),
    })?;
    Ok(text.replace("\r\n", "\n").replace('\r', "\n"))
}

/// Replace the no-break spaces that text copied from a web page has around its keys. Those in quotes stay.
pub fn plain_spaces(text: &str) -> String {
    // A line of a multi-line string cannot be told from a line with a key.
    if text.contains("\"\"\"") || text.contains("'''") {
        return text.to_owned();
    }
    let lines = text.split_inclusive('\n').map(|line| line.split_at(line.find(['"', '\'']).unwrap_or(line.len())));
    lines.map(|(unquoted, rest)| unquoted.replace('\u{a0}', " ") + rest).collect()
}

/// Drop a byte order mark and turn UTF-16 into UTF-8. Other bytes pass unchecked.
pub fn stream<R: Read>(input: R) -> io::Result<impl BufRead + use<R>> {
    let mut input = BufReader::new(input);
    let encoding = encoding::evident(input.fill_buf()?).unwrap_or(UTF_8);
    Ok(BufReader::new(encoding::decoded(input, encoding)))
}

/// The name of the likeliest encoding of bytes that are not UTF-8.
pub fn likely_encoding(bytes: &[u8]) -> &'static str {
    let mut sample = Sample::default();
    sample.add(bytes);
    sample.legacy_encoding().name()
}
