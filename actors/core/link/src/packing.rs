//! Compression of frames.

use std::cell::RefCell;
use std::io;

const ZSTD_LEVEL: i32 = 3;

/// Compress `raw` into one zstd frame. Each thread reuses its compressor, because creating one costs more than
/// compressing a receipt.
pub(crate) fn pack(raw: &[u8]) -> io::Result<Vec<u8>> {
    thread_local! {
        static PACKER: RefCell<Option<zstd::bulk::Compressor<'static>>> = const { RefCell::new(None) };
    }
    PACKER.with_borrow_mut(|packer| match packer {
        Some(packer) => packer.compress(raw),
        None => packer.insert(zstd::bulk::Compressor::new(ZSTD_LEVEL)?).compress(raw),
    })
}
