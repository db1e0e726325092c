//! The sender's side of a channel: tracks the window, the documents in flight and their acknowledgements.

use std::collections::VecDeque;

use tokio::time::Instant;

use super::flow_control::{DOCUMENTS_WAIT_MAX, FlowControl};
use super::{LinkIncident, SendWindow, fork};
use crate::chain::ChainPosition;
use crate::document::{BATCH_BYTES_MAX, BATCH_DOCUMENTS_MAX};

#[derive(Clone, Debug)]
pub struct DocumentSender {
    peer: String,
    acked: ChainPosition,
    sent: u64,
    /// The highest sequence sent in this session. Unlike `sent`, it is not rewound for a retransmission.
    furthest: u64,
    window: SendWindow,
    /// Positions and sizes of the documents in flight, in order.
    in_flight: VecDeque<(ChainPosition, usize)>,
    bytes_in_flight: usize,
    /// The last document of each batch in flight.
    batches: VecDeque<u64>,
    /// Congestion control: `window` protects the receiver, this protects the connection.
    flow: FlowControl,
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
        let sent = applied.sequence;
        DocumentSender {
            peer: peer.to_owned(),
            acked: applied,
            sent,
            furthest: sent,
            window,
            in_flight: VecDeque::new(),
            bytes_in_flight: 0,
            batches: VecDeque::new(),
            flow: FlowControl::new(DOCUMENTS_WAIT_MAX),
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
        self.in_flight.len()
    }

    pub fn room(&self) -> Option<SendAllowance> {
        let documents = (self.window.documents as usize).saturating_sub(self.in_flight.len()).min(BATCH_DOCUMENTS_MAX);
        let free_bytes = (self.window.bytes as usize).saturating_sub(self.bytes_in_flight).min(BATCH_BYTES_MAX);
        let bytes = self.flow.room()?.min(free_bytes);
        (documents > 0 && bytes > 0).then_some(SendAllowance { after: self.sent, documents, bytes })
    }

    /// Record the next batch as handed to the transport.
    pub fn on_sent(&mut self, documents: impl IntoIterator<Item = (ChainPosition, usize)>, now: Instant) {
        let bytes_before = self.bytes_in_flight;
        for (place, bytes) in documents {
            self.sent = place.sequence;
            self.bytes_in_flight += bytes;
            self.in_flight.push_back((place, bytes));
        }
        self.batches.push_back(self.sent);
        self.flow.on_sent(self.bytes_in_flight - bytes_before, now);
        self.furthest = self.furthest.max(self.sent);
    }

    /// The receiver has committed everything up to `place`. False for a duplicate acknowledgement.
    pub fn on_ack(&mut self, place: ChainPosition, now: Instant) -> Result<bool, LinkIncident> {
        if place.sequence <= self.acked.sequence {
            return Ok(false);
        }
        if place.sequence > self.furthest {
            let what = format!("it acknowledges document {}, {} were sent", place.sequence, self.furthest);
            return Err(LinkIncident::Protocol { whose: self.peer.clone(), what });
        }

        while let Some((sent, bytes)) = self.in_flight.front().copied()
            && sent.sequence <= place.sequence
        {
            if sent.sequence == place.sequence && sent.chain != place.chain {
                return Err(fork(&self.peer, sent, place));
            }
            self.in_flight.pop_front();
            self.bytes_in_flight -= bytes;
        }
        while self.batches.front().is_some_and(|last| *last <= place.sequence) {
            self.batches.pop_front();
            self.flow.on_acknowledged(now);
        }

        self.acked = place;
        self.sent = self.sent.max(place.sequence);
        Ok(true)
    }

    /// The receiver did not get `expected`: send again from there.
    pub fn on_nack(&mut self, expected: u64) -> Result<(), LinkIncident> {
        if expected <= self.acked.sequence {
            // A stale Nack: the document has been acknowledged since.
            return Ok(());
        }
        if expected > self.furthest + 1 {
            let what = format!("it asks for document {expected}, {} were sent", self.furthest);
            return Err(LinkIncident::Protocol { whose: self.peer.clone(), what });
        }

        while let Some((sent, bytes)) = self.in_flight.back().copied()
            && sent.sequence >= expected
        {
            self.in_flight.pop_back();
            self.bytes_in_flight -= bytes;
        }
        while self.batches.back().is_some_and(|last| *last >= expected) {
            self.batches.pop_back();
            self.flow.on_lost();
        }
        self.sent = self.sent.min(expected - 1);
        Ok(())
    }

    pub fn on_credit(&mut self, window: SendWindow) {
        self.window = window;
    }
}
