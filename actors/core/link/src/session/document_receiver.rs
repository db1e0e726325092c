//! The receiver's side of a channel: accepts documents in order, groups them into batches, and advances on commit.

use std::collections::VecDeque;

use super::{LinkIncident, SendWindow, fork};
use crate::chain::ChainPosition;
use crate::document::{BATCH_BYTES_MAX, BATCH_DOCUMENTS_MAX, DOCUMENT_BYTES_MAX, ENVELOPE_BYTES_MAX, NumberedDocument};

#[derive(Clone, Debug, Default)]
pub struct DocumentReceiver {
    peer: String,
    applied: ChainPosition,
    /// The last document accepted, committed or not.
    taken: ChainPosition,
    waiting: VecDeque<NumberedDocument>,
    /// Bytes accepted and not committed.
    bytes: usize,
    /// Bytes of the batch that is being committed.
    batch_bytes: usize,
    window: SendWindow,
    /// The largest window granted in this session: the most that a well-behaved sender can have in flight.
    widest: SendWindow,
    gap_told: bool,
}

/// What to tell the sender at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReceiverReply {
    Nothing,
    /// A retransmission: repeat the acknowledgement.
    Again(ChainPosition),
    Missing {
        expected: u64,
    },
}

impl DocumentReceiver {
    /// Resume at `applied`; the two nodes have been compared.
    pub fn resume(peer: &str, applied: ChainPosition, window: SendWindow) -> DocumentReceiver {
        DocumentReceiver {
            peer: peer.to_owned(),
            applied,
            taken: applied,
            window,
            widest: window,
            ..DocumentReceiver::default()
        }
    }

    pub fn applied(&self) -> ChainPosition {
        self.applied
    }

    pub fn window(&self) -> SendWindow {
        self.window
    }

    /// Documents accepted and not committed.
    pub fn pending(&self) -> u64 {
        self.taken.sequence - self.applied.sequence
    }

    pub fn take(&mut self, documents: Vec<NumberedDocument>) -> Result<ReceiverReply, LinkIncident> {
        let mut taken_any = false;
        for numbered in documents {
            let expected = self.taken.sequence + 1;
            let theirs = numbered.place;
            if theirs.sequence < expected {
                continue;
            }
            if theirs.sequence > expected {
                if self.gap_told {
                    return Ok(ReceiverReply::Nothing);
                }
                self.gap_told = true;
                return Ok(ReceiverReply::Missing { expected });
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
        Ok(if taken_any { ReceiverReply::Nothing } else { ReceiverReply::Again(self.applied) })
    }

    fn overrun(&self, numbered: &NumberedDocument) -> Result<(), LinkIncident> {
        let whose = || self.peer.clone();
        let bytes_max = self.widest.bytes as usize + DOCUMENT_BYTES_MAX + ENVELOPE_BYTES_MAX;
        if self.pending() >= u64::from(self.widest.documents) || self.bytes + size(numbered) > bytes_max {
            return Err(LinkIncident::Protocol { whose: whose(), what: "it sends more than its window".to_owned() });
        }
        if numbered.document.body.len() > DOCUMENT_BYTES_MAX {
            let what = format!("document {} is larger than {DOCUMENT_BYTES_MAX} bytes", numbered.place.sequence);
            return Err(LinkIncident::Protocol { whose: whose(), what });
        }
        Ok(())
    }

    /// The waiting documents, up to the size of one transaction. Commit them before asking for the next batch.
    pub fn next_batch(&mut self) -> Option<Vec<NumberedDocument>> {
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
    pub fn committed(&mut self, place: ChainPosition) {
        self.applied = place;
        self.bytes -= self.batch_bytes;
        self.batch_bytes = 0;
    }

    /// A slow or failing database gets little at a time, a good one the full window. Returns the window to announce, if
    /// it changed.
    pub fn pace(&mut self, good: bool) -> Option<SendWindow> {
        let SendWindow { documents, bytes } = self.widest;
        let slow = SendWindow { documents: SLOW.documents.min(documents), bytes: SLOW.bytes.min(bytes) };
        let wanted = if good { self.widest } else { slow };
        (wanted != self.window).then(|| {
            self.window = wanted;
            wanted
        })
    }
}

/// The window for a database that is slow or fails: one small batch.
const SLOW: SendWindow = SendWindow { documents: 16, bytes: 64 * 1024 };

fn size(numbered: &NumberedDocument) -> usize {
    numbered.document.body.len() + ENVELOPE_BYTES_MAX
}
