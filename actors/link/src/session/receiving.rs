//! The receiver's side of a channel: accepts documents in order, groups them into batches, and advances on commit.

use std::collections::VecDeque;

use super::{Incident, Window, fork};
use crate::chain::Place;
use crate::document::{BATCH_BYTES_MAX, BATCH_DOCUMENTS_MAX, DOCUMENT_BYTES_MAX, ENVELOPE_BYTES_MAX, Numbered};

#[derive(Clone, Debug, Default)]
pub struct Receiving {
    peer: String,
    applied: Place,
    /// The last document accepted, committed or not.
    taken: Place,
    waiting: VecDeque<Numbered>,
    /// Bytes accepted and not committed.
    bytes: usize,
    /// Bytes of the batch that is being committed.
    batch_bytes: usize,
    window: Window,
    /// The largest window granted in this session: the most that a well-behaved sender can have in flight.
    widest: Window,
    gap_told: bool,
}

/// What to tell the sender at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    Nothing,
    /// A retransmission: repeat the acknowledgement.
    Again(Place),
    Missing {
        expected: u64,
    },
}

impl Receiving {
    /// Resume at `applied`; the two nodes have been compared.
    pub fn resume(peer: &str, applied: Place, window: Window) -> Receiving {
        Receiving { peer: peer.to_owned(), applied, taken: applied, window, widest: window, ..Receiving::default() }
    }

    pub fn applied(&self) -> Place {
        self.applied
    }

    pub fn window(&self) -> Window {
        self.window
    }

    /// Documents accepted and not committed.
    pub fn pending(&self) -> u64 {
        self.taken.sequence - self.applied.sequence
    }

    pub fn take(&mut self, documents: Vec<Numbered>) -> Result<Answer, Incident> {
        let mut taken_any = false;
        for numbered in documents {
            let expected = self.taken.sequence + 1;
            let theirs = numbered.place;
            if theirs.sequence < expected {
                continue;
            }
            if theirs.sequence > expected {
                if self.gap_told {
                    return Ok(Answer::Nothing);
                }
                self.gap_told = true;
                return Ok(Answer::Missing { expected });
            }
            let ours = self.taken.next(numbered.document.id, &numbered.document.body);
            if ours.chain != theirs.chain {
                return Err(fork(&self.peer, ours, theirs));
            }
            self.overrun(&numbered)?;
            self.taken = ours;
            self.gap_told = false;
            self.bytes += size(&numbered);
            self.waiting.push_back(numbered);
            taken_any = true;
        }
        Ok(if taken_any { Answer::Nothing } else { Answer::Again(self.applied) })
    }

    fn overrun(&self, numbered: &Numbered) -> Result<(), Incident> {
        let whose = || self.peer.clone();
        let bytes_max = self.widest.bytes as usize + DOCUMENT_BYTES_MAX + ENVELOPE_BYTES_MAX;
        if self.pending() >= u64::from(self.widest.documents) || self.bytes + size(numbered) > bytes_max {
            return Err(Incident::Protocol { whose: whose(), what: "it sends more than its window".to_owned() });
        }
        if numbered.document.body.len() > DOCUMENT_BYTES_MAX {
            let what = format!("document {} is larger than {DOCUMENT_BYTES_MAX} bytes", numbered.place.sequence);
            return Err(Incident::Protocol { whose: whose(), what });
        }
        Ok(())
    }

    /// The waiting documents, up to the size of one transaction. Commit them before asking for the next batch.
    pub fn next_batch(&mut self) -> Option<Vec<Numbered>> {
        let mut batch = Vec::new();
        self.batch_bytes = 0;
        while let Some(next) = self.waiting.front() {
            let bytes = size(next);
            if batch.len() == BATCH_DOCUMENTS_MAX || (!batch.is_empty() && self.batch_bytes + bytes > BATCH_BYTES_MAX) {
                break;
            }
            self.batch_bytes += bytes;
            batch.extend(self.waiting.pop_front());
        }
        (!batch.is_empty()).then_some(batch)
    }

    /// The batch is in the database, up to `place`.
    pub fn committed(&mut self, place: Place) {
        self.applied = place;
        self.bytes -= self.batch_bytes;
        self.batch_bytes = 0;
    }

    /// A slow or failing database gets little at a time, a good one the full window. Returns the window to announce, if
    /// it changed.
    pub fn pace(&mut self, good: bool) -> Option<Window> {
        let Window { documents, bytes } = self.widest;
        let slow = Window { documents: SLOW.documents.min(documents), bytes: SLOW.bytes.min(bytes) };
        let wanted = if good { self.widest } else { slow };
        (wanted != self.window).then(|| {
            self.window = wanted;
            wanted
        })
    }
}

/// The window for a database that is slow or fails: one small batch.
const SLOW: Window = Window { documents: 16, bytes: 64 * 1024 };

fn size(numbered: &Numbered) -> usize {
    numbered.document.body.len() + ENVELOPE_BYTES_MAX
}
