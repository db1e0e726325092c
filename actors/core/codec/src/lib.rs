//! Bodies of documents and datasets as bytes: MessagePack with field names, and its compressed form for storage.
//!
//! Must never: know a type of the shop.

mod deserializer;
mod reader;
mod serializer;
pub mod stored;
mod writer;

use std::cell::RefCell;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub use crate::reader::DecodeError;
use crate::reader::TokenReader;
use crate::writer::TokenWriter;

/// The largest body that is accepted, in bytes: a receipt of 2,000 lines takes about 400 kB.
pub const BODY_BYTES_MAX: usize = 1 << 20;

#[derive(Debug, thiserror::Error)]
pub enum BodyError {
    #[error("the body has {bytes} bytes, more than the {BODY_BYTES_MAX} allowed")]
    TooLarge { bytes: usize },
    #[error("the body cannot be read: {0}")]
    Unreadable(#[from] DecodeError),
    #[error("the compressed body is damaged: {0}")]
    Damaged(std::io::Error),
}

/// # Panics
/// If the value cannot be written as MessagePack, which is so for no message.
pub fn to_body<T: Serialize>(value: &T) -> Vec<u8> {
    thread_local! {
        /// Reused, so that a receipt is copied once instead of every time the buffer grows.
        static WRITER: RefCell<TokenWriter> = RefCell::default();
    }
    WRITER.with_borrow_mut(|writer| {
        writer.clear();
        value.serialize(&mut *writer).expect("a message can be written");
        writer.written().to_vec()
    })
}

/// Reads a body of at most [`BODY_BYTES_MAX`].
pub fn from_body<T: DeserializeOwned>(body: &[u8]) -> Result<T, BodyError> {
    if body.len() > BODY_BYTES_MAX {
        return Err(BodyError::TooLarge { bytes: body.len() });
    }
    Ok(decode(body)?)
}

/// Reads MessagePack of any size, so it is for bytes that this node has written. Fields may be given by name or by
/// position. Bytes after the value are ignored.
pub fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, DecodeError> {
    T::deserialize(&mut TokenReader::new(bytes))
}

/// Like [`decode`], for `count` values that follow one another without a list around them.
pub fn decode_each<'a, T: Deserialize<'a>>(bytes: &'a [u8], count: usize) -> Result<Vec<T>, DecodeError> {
    let mut reader = TokenReader::new(bytes);
    (0..count).map(|_| T::deserialize(&mut reader)).collect()
}
