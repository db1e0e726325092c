//! The sender's side of a channel: tracks the window, the documents in flight and their acknowledgements.

use crate::document::{BATCH_BYTES_MAX, BATCH_DOCUMENTS_MAX};
use std::collections::VecDeque;

use tokio::time::Instant;

use super::flow_control::{DOCUMENTS_WAIT_MAX, FlowControl};
use super::{LinkIncident, SendWindow, fork};
use crate::chain::ChainPosition;

#[derive(Clone, Debug)]
pub struct DocumentSender {
    peer: String,
    acked: ChainPosition,
    sent: u64,
    /// The highest sequence sent in this session. Unlike `sent`, it is not rewound for a retransmission.
    furthest: u64,
    window: SendWindow,
    /// Positions and sizes of the documents in flight, in order.
    flight: VecDeque<(ChainPosition, usize)>,
    flight_bytes: usize,
    /// The last document of each batch in flight.
    batches: VecDeque<u64>,
    /// Congestion control: `window` protects the receiver, this protects the connection.
    pace: FlowControl,
}

/// What may be read from the outbox and sent now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SendAllowance {
    pub after: u64,
    pub documents: usize,
    pub bytes: usize,
}

impl DocumentSender {
    /// Resume at the receiver's cursor, after the two histories have been compared.
    pub fn resume(peer: &str, applied: ChainPosition, window: SendWindow) -> DocumentSender {
        let whose = peer.to_owned();
        let sent = applied.sequence;
        DocumentSender {
            peer: whose,
            acked: applied,
            sent,
            furthest: sent,
            window,
            flight: VecDeque::new(),
            flight_bytes: 0,
            batches: VecDeque::new(),
            pace: FlowControl::new(DOCUMENTS_WAIT_MAX),
        }
    }

    pub fn acked(&self) -> ChainPosition {
        self.acked
    }

    pub fn sent(&self) -> u64 {
        self.sent
    }

    pub fn window(&self) -> SendWindow {
        self.window
    }

    pub fn in_flight(&self) -> usize {
        self.flight.len()
    }

    pub fn room(&self) -> Option<SendAllowance> {
        let documents = (self.window.documents as usize).saturating_sub(self.flight.len()).min(BATCH_DOCUMENTS_MAX);
        let taken = (self.window.bytes as usize).saturating_sub(self.flight_bytes).min(BATCH_BYTES_MAX);
        let bytes = self.pace.room()?.min(taken);
        (documents > 0 && bytes > 0).then_some(SendAllowance { after: self.sent, documents, bytes })
    }

    /// Record the next batch as handed to the transport.
    pub fn sending(&mut self, documents: impl IntoIterator<Item = (ChainPosition, usize)>, now: Instant) {
        let bytes_before = self.flight_bytes;
        for (place, bytes) in documents {
            self.sent = place.sequence;
            self.flight_bytes += bytes;
            self.flight.push_back((place, bytes));
        }
        self.batches.push_back(self.sent);
        self.pace.sent(self.flight_bytes - bytes_before, now);
        self.furthest = self.furthest.max(self.sent);
    }

    /// The receiver has committed everything up to `place`. False for a duplicate acknowledgement.
    pub fn acknowledged(&mut self, place: ChainPosition, now: Instant) -> Result<bool, LinkIncident> {
        if place.sequence <= self.acked.sequence {
            return Ok(false);
        }
        if place.sequence > self.furthest {
            let what = format!("it acknowledges document {}, {} were sent", place.sequence, self.furthest);
            return Err(LinkIncident::Protocol { whose: self.peer.clone(), what });
        }
        while let Some((sent, bytes)) = self.flight.front().copied()
            && sent.sequence <= place.sequence
        {
            if sent.sequence == place.sequence && sent.chain != place.chain {
                return Err(fork(&self.peer, sent, place));
            }
            self.flight.pop_front();
            self.flight_bytes -= bytes;
        }
        while self.batches.front().is_some_and(|last| *last <= place.sequence) {
            self.batches.pop_front();
            self.pace.receipted(now);
        }
        self.acked = place;
        self.sent = self.sent.max(place.sequence);
        Ok(true)
    }

    /// The receiver did not get `expected`: send again from there.
    pub fn missed(&mut self, expected: u64) -> Result<(), LinkIncident> {
        if expected <= self.acked.sequence {
            // A stale Nack: the document has been acknowledged since.
            return Ok(());
        }
        if expected > self.furthest + 1 {
            let what = format!("it asks for document {expected}, {} were sent", self.furthest);
            return Err(LinkIncident::Protocol { whose: self.peer.clone(), what });
        }
        while let Some((sent, bytes)) = self.flight.back().copied()
            && sent.sequence >= expected
        {
            self.flight.pop_back();
            self.flight_bytes -= bytes;
        }
        while self.batches.back().is_some_and(|last| *last >= expected) {
            self.batches.pop_back();
            self.pace.lost();
        }
        self.sent = self.sent.min(expected - 1);
        Ok(())
    }

    pub fn credit(&mut self, window: SendWindow) {
        self.window = window;
    }
}
