//! Puts the rows of a large file into the order of their codes, on disk.
//!
//! The database keeps items in that order. A block of scattered codes rewrites a page for each of its rows, which is
//! ten times as slow for a million of them.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, Write};
use std::path::{Path, PathBuf};

use messages::codec::decode;
use serde::{Deserialize, Serialize};

use super::BLOCK_ROWS;
use super::drafts::BATCH_BYTES_MAX;
use super::item_draft::ItemDraft;

/// This many rows always keep their order, so that the report of an ordinary file lists its lines from the top.
const UNSORTED_ROWS: usize = 20_000;
/// Rows are sorted in memory in runs of this size.
const RUN_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The names of columns are written as their numbers in [`DraftSorter::columns`].
#[derive(Serialize, Deserialize)]
struct SpooledDraft {
    draft: ItemDraft,
    cell_lists: [Vec<(usize, String)>; 3],
}

struct HeldDraft {
    code: String,
    encoded: Vec<u8>,
}

pub(super) struct DraftSorter {
    scratch: PathBuf,
    rows_seen: usize,
    columns: Vec<&'static str>,
    held: Vec<HeldDraft>,
    held_bytes: usize,
    runs: Vec<File>,
}

/// Numbers without leading zeros are not sorted as texts, but they are close enough to their neighbours.
fn is_scattered(drafts: &[ItemDraft]) -> bool {
    let descents = drafts.windows(2).filter(|pair| pair[0].code > pair[1].code).count();
    descents * 10 > drafts.len()
}

impl DraftSorter {
    pub(super) fn new(scratch: &Path) -> DraftSorter {
        let scratch = scratch.to_owned();
        DraftSorter { scratch, rows_seen: 0, columns: Vec::new(), held: Vec::new(), held_bytes: 0, runs: Vec::new() }
    }

    /// Holds a batch of scattered codes back, and returns the drafts that can go on at once. Rows with the same code
    /// must keep their order, so all later batches are held back too.
    pub(super) fn pass(&mut self, mut drafts: Vec<ItemDraft>) -> io::Result<Vec<ItemDraft>> {
        self.rows_seen += drafts.len();
        let has_begun = !self.held.is_empty() || !self.runs.is_empty();
        if has_begun || (self.rows_seen > UNSORTED_ROWS && is_scattered(&drafts)) {
            drafts.extract_if(.., |draft| draft.invalid.is_none()).try_for_each(|draft| self.hold(draft))?;
        }
        Ok(drafts)
    }

    fn hold(&mut self, mut draft: ItemDraft) -> io::Result<()> {
        let mut numbered = |(column, text): (&'static str, String)| {
            let known = self.columns.iter().position(|known| *known == column);
            let number = known.unwrap_or(self.columns.len());
            self.columns.extend(known.is_none().then_some(column));
            (number, text)
        };
        let cell_lists = draft.cell_lists().map(|cells| cells.drain(..).map(&mut numbered).collect());
        let spooled = SpooledDraft { draft, cell_lists };
        let encoded = rmp_serde::to_vec(&spooled).map_err(io::Error::other)?;
        self.held_bytes += encoded.len();
        self.held.push(HeldDraft { code: spooled.draft.code, encoded });
        if self.held_bytes >= RUN_BYTES_MAX { self.write_run() } else { Ok(()) }
    }

    fn write_run(&mut self) -> io::Result<()> {
        self.held.sort_by(|one, other| one.code.cmp(&other.code));
        let mut run = BufWriter::new(tempfile::tempfile_in(&self.scratch)?);
        for HeldDraft { code, encoded } in self.held.drain(..) {
            write_sized(&mut run, code.as_bytes())?;
            write_sized(&mut run, &encoded)?;
        }
        self.held_bytes = 0;
        let mut run = run.into_inner()?;
        run.rewind()?;
        self.runs.push(run);
        Ok(())
    }

    pub(super) fn finish(mut self) -> io::Result<SortedDrafts> {
        if !self.held.is_empty() {
            self.write_run()?;
        }
        let runs = self.runs.into_iter().map(|file| SortedRun { file: BufReader::new(file), next: Vec::new() });
        let mut sorted = SortedDrafts { columns: self.columns, runs: runs.collect(), next_codes: BinaryHeap::new() };
        (0..sorted.runs.len()).try_for_each(|run| sorted.advance(run))?;
        Ok(sorted)
    }
}

struct SortedRun {
    file: BufReader<File>,
    /// It holds the run's next draft, still encoded.
    next: Vec<u8>,
}

/// Merges the runs of a [`DraftSorter`].
pub(super) struct SortedDrafts {
    columns: Vec<&'static str>,
    runs: Vec<SortedRun>,
    /// It has the code of the next draft of each run, with the number of that run.
    next_codes: BinaryHeap<Reverse<(String, usize)>>,
}

impl SortedDrafts {
    /// Returns no drafts at the end. It blocks.
    pub(super) fn next_batch(&mut self) -> io::Result<Vec<ItemDraft>> {
        let mut batch = Vec::new();
        let mut bytes = 0;
        while batch.len() < BLOCK_ROWS
            && bytes < BATCH_BYTES_MAX
            && let Some(Reverse((_, run))) = self.next_codes.pop()
        {
            let encoded = &self.runs[run].next;
            bytes += encoded.len();
            let SpooledDraft { mut draft, cell_lists } = decode(encoded).map_err(io::Error::other)?;
            for (cells, numbered) in draft.cell_lists().into_iter().zip(cell_lists) {
                cells.extend(numbered.into_iter().map(|(number, text)| (self.columns[number], text)));
            }
            batch.push(draft);
            self.advance(run)?;
        }
        Ok(batch)
    }

    fn advance(&mut self, run: usize) -> io::Result<()> {
        let SortedRun { file, next } = &mut self.runs[run];
        if file.fill_buf()?.is_empty() {
            return Ok(());
        }
        let code = String::from_utf8(read_sized(file)?).map_err(io::Error::other)?;
        *next = read_sized(file)?;
        self.next_codes.push(Reverse((code, run)));
        Ok(())
    }
}

fn write_sized(file: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
    file.write_all(&bytes.len().to_le_bytes())?;
    file.write_all(bytes)
}

fn read_sized(file: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; size_of::<usize>()];
    file.read_exact(&mut length)?;
    let mut bytes = vec![0; usize::from_le_bytes(length)];
    file.read_exact(&mut bytes)?;
    Ok(bytes)
}
