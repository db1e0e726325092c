//! Holds the receipts of a checked file on disk, in batches that are each stored in one transaction.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use messages::codec::{decode, to_body};

use super::OldSale;

/// The tills' receipts wait for some tens of milliseconds while such a batch is written.
const BATCH_LINES: usize = 4_000;

pub(crate) struct SalesSpool {
    file: File,
    open: Vec<OldSale>,
    open_lines: usize,
    /// It has the bytes of each batch that was written and is not read yet.
    lengths: VecDeque<usize>,
    bytes_read: u64,
}

impl SalesSpool {
    pub(super) fn new(folder: &Path) -> io::Result<SalesSpool> {
        let file = tempfile::tempfile_in(folder)?;
        Ok(SalesSpool { file, open: Vec::new(), open_lines: 0, lengths: VecDeque::new(), bytes_read: 0 })
    }

    pub(super) fn push(&mut self, sale: OldSale) -> io::Result<()> {
        self.open_lines += sale.receipt.lines.len();
        self.open.push(sale);
        if self.open_lines >= BATCH_LINES {
            let batch = to_body(&std::mem::take(&mut self.open));
            self.open_lines = 0;
            self.lengths.push_back(batch.len());
            self.file.write_all(&batch)?;
        }
        Ok(())
    }

    pub(crate) fn batches_left(&self) -> u64 {
        self.lengths.len() as u64 + u64::from(!self.open.is_empty())
    }

    /// Returns no receipts at the end. Nothing may be pushed after the first call. It blocks.
    pub(crate) fn next_batch(&mut self) -> io::Result<Vec<OldSale>> {
        let Some(length) = self.lengths.pop_front() else { return Ok(std::mem::take(&mut self.open)) };
        let mut batch = vec![0; length];
        self.file.seek(SeekFrom::Start(self.bytes_read))?;
        self.file.read_exact(&mut batch)?;
        self.bytes_read += length as u64;
        decode(&batch).map_err(io::Error::other)
    }
}
