//! The receiver's side of a channel: accepts documents in order, groups them into batches, and advances on commit.

use std::collections::VecDeque;

use super::{LinkIncident, SendWindow, fork};
use crate::chain::{BodyHash, ChainPosition};
use crate::document::{BATCH_BYTES_MAX, BATCH_DOCUMENTS_MAX, DOCUMENT_BYTES_MAX, ENVELOPE_BYTES_MAX, NumberedDocument};

#[derive(Clone, Debug, Default)]
pub struct DocumentReceiver {
    peer: String,
    applied: ChainPosition,
    /// The last document accepted, committed or not.
    accepted: ChainPosition,
    waiting: VecDeque<NumberedDocument>,
    /// Bytes accepted and not committed.
    bytes: usize,
    /// Bytes of the batch that is being committed.
    batch_bytes: usize,
    window: SendWindow,
    /// The largest window granted in this session: the most that a well-behaved sender can have in flight.
    widest: SendWindow,
    is_gap_reported: bool,
}

/// Says whether the database keeps up. One that fails counts as slow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommitSpeed {
    Normal,
    Slow,
}

/// What to tell the sender at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReceiverReply {
    Nothing,
    /// A retransmission: repeat the acknowledgement.
    RepeatAck(ChainPosition),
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
            accepted: applied,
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
        self.accepted.sequence - self.applied.sequence
    }

    /// Queues the documents that continue the chain. Repeated ones are skipped, and a gap is reported once.
    pub fn accept(&mut self, documents: Vec<NumberedDocument>) -> Result<ReceiverReply, LinkIncident> {
        let mut accepted_any = false;
        for numbered in documents {
            let expected = self.accepted.sequence + 1;
            let theirs = numbered.place;
            if theirs.sequence < expected {
                continue;
            }
            if theirs.sequence > expected {
                if self.is_gap_reported {
                    return Ok(ReceiverReply::Nothing);
                }
                self.is_gap_reported = true;
                return Ok(ReceiverReply::Missing { expected });
            }

            let body_hash = BodyHash::of(&numbered.document.body);
            let ours = self.accepted.next_hashed(numbered.document.id, body_hash);
            if ours.chain != theirs.chain {
                return Err(fork(&self.peer, ours, theirs));
            }
            self.check_limits(&numbered)?;

            self.accepted = ours;
            self.is_gap_reported = false;
            self.bytes += size(&numbered);
            self.waiting.push_back(NumberedDocument { body_hash: Some(body_hash), ..numbered });
            accepted_any = true;
        }
        Ok(if accepted_any { ReceiverReply::Nothing } else { ReceiverReply::RepeatAck(self.applied) })
    }

    fn check_limits(&self, numbered: &NumberedDocument) -> Result<(), LinkIncident> {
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
    pub fn on_committed(&mut self, place: ChainPosition) {
        self.applied = place;
        self.bytes -= self.batch_bytes;
        self.batch_bytes = 0;
    }

    /// A slow or failing database gets little at a time, a good one the full window. Returns the window to announce, if
    /// it changed.
    pub fn adjust_window(&mut self, speed: CommitSpeed) -> Option<SendWindow> {
        let SendWindow { documents, bytes } = self.widest;
        let slow = SendWindow { documents: SLOW_WINDOW.documents.min(documents), bytes: SLOW_WINDOW.bytes.min(bytes) };
        let wanted = match speed {
            CommitSpeed::Normal => self.widest,
            CommitSpeed::Slow => slow,
        };
        if wanted == self.window {
            return None;
        }
        self.window = wanted;
        Some(wanted)
    }
}

/// The window for a database that is slow or fails: one small batch.
const SLOW_WINDOW: SendWindow = SendWindow { documents: 16, bytes: 64 * 1024 };

fn size(numbered: &NumberedDocument) -> usize {
    numbered.document.body.len() + ENVELOPE_BYTES_MAX
}
