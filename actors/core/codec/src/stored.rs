//! The form in which receipts, journal entries and documents are kept on disk.
//!
//! A compressed body is [`HEADER`] and one zstd frame that uses the dictionary. Any other body is plain, as in data
//! formats 1 and 2. Hashes are always those of the plain bytes, and the link always carries the plain bytes.

use std::borrow::Cow;
use std::cell::RefCell;
use std::io;

use serde::de::DeserializeOwned;
use zstd::bulk::{Compressor, Decompressor};
use zstd::zstd_safe::get_frame_content_size;

use crate::BodyError;

/// Journal entries and a receipt in MessagePack. A receipt compresses a third smaller with them than alone.
///
/// Stored rows refer to these bytes by position, so not one may ever change. A better dictionary gets the next number
/// in [`HEADER`], and this one stays for reading.
pub const DICTIONARY: &[u8] = include_bytes!("../bodies.dict");

/// No MessagePack value begins with the first byte. The second is the number of the dictionary.
pub const HEADER: [u8; 2] = [0xc1, 1];
/// Level 6 saves another 7 % of a receipt, and takes three times as long.
const ZSTD_LEVEL: i32 = 1;
/// A frame that claims more is damaged: the largest block of documents has a few megabytes.
const PLAIN_BYTES_MAX: u64 = 32 << 20;

// Making one of these takes longer than using it on a receipt.
thread_local! {
    static COMPRESSOR: RefCell<Compressor<'static>> = RefCell::new(compressor());
    static DECOMPRESSOR: RefCell<Decompressor<'static>> =
        RefCell::new(Decompressor::with_dictionary(DICTIONARY).expect("zstd takes any bytes as a dictionary"));
}

fn compressor() -> Compressor<'static> {
    let mut compressor =
        Compressor::with_dictionary(ZSTD_LEVEL, DICTIONARY).expect("zstd takes any bytes as a dictionary");
    // Without it, a flipped bit often decompresses into another valid receipt.
    compressor.include_checksum(true).expect("zstd has this option");
    compressor
}

/// Returns the bytes to store for `body`.
pub fn compress(body: &[u8]) -> Vec<u8> {
    let frame = COMPRESSOR.with_borrow_mut(|compressor| compressor.compress(body));
    [&HEADER, frame.expect("zstd fails only when memory has run out").as_slice()].concat()
}

/// Returns the plain bytes of a stored body, whether it was compressed or not.
pub fn decompress(stored: &[u8]) -> Result<Cow<'_, [u8]>, BodyError> {
    let Some(frame) = stored.strip_prefix(&HEADER) else { return Ok(Cow::Borrowed(stored)) };
    let size = get_frame_content_size(frame).ok().flatten().filter(|size| *size <= PLAIN_BYTES_MAX);
    let size = size.ok_or_else(|| BodyError::Damaged(io::Error::other("it does not state a possible size")))?;
    let body = DECOMPRESSOR.with_borrow_mut(|decompressor| decompressor.decompress(frame, size as usize));
    body.map(Cow::Owned).map_err(BodyError::Damaged)
}

/// Returns the plain bytes of a stored body if all `texts` occur in them. MessagePack keeps texts as they are, so a
/// search need not decode the other bodies.
pub fn decompress_containing(stored: &[u8], texts: &[&str]) -> Result<Option<Vec<u8>>, BodyError> {
    let body = decompress(stored)?;
    let has_all = texts.iter().all(|text| memchr::memmem::find(&body, text.as_bytes()).is_some());
    Ok(has_all.then(|| body.into_owned()))
}

/// Returns the plain bytes of a body in a hash chain. A damaged one stays as it is, so that the check of the chain finds
/// and names it.
pub fn decompress_chained(stored: &[u8]) -> Vec<u8> {
    decompress(stored).unwrap_or(stored.into()).into_owned()
}

/// Reads a stored body, whether it was compressed or not.
pub fn from_stored<T: DeserializeOwned>(stored: &[u8]) -> Result<T, BodyError> {
    crate::from_body(&decompress(stored)?)
}
