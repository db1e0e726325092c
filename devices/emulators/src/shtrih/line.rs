//! The device's side of low level 1: control bytes and frames in, bytes out. Pure.
//!
//! Like a real device it holds an answer until the host acknowledges it, and offers it again after each ENQ.

use devices::fiscal::shtrih::codec::{self, ShtrihDecoder, ShtrihFrame};

use super::registrar::Registrar;
use crate::fault::InjectedFault;

#[derive(Debug, Default)]
pub(super) struct LineState {
    /// The answer frame that the host has not acknowledged.
    pending: Option<PendingFrame>,
}

#[derive(Debug)]
struct PendingFrame {
    frame: Vec<u8>,
    /// False while the device is still working on it.
    is_ready: bool,
    /// Sent with a wrong checksum the first time.
    is_corrupted: bool,
}

impl LineState {
    /// Process input and append the immediate reply. True if an answer is then waiting for [`LineState::release`].
    pub(super) fn feed(
        &mut self,
        registrar: &mut Registrar,
        decoder: &mut ShtrihDecoder,
        bytes: &[u8],
        out: &mut Vec<u8>,
    ) -> bool {
        if registrar.register.fault == InjectedFault::Offline {
            decoder.clear();
            return false;
        }
        decoder.feed(bytes);
        let mut has_pending_answer = false;
        while let Some(item) = decoder.next_item() {
            match item {
                ShtrihFrame::Enq if self.is_deaf(registrar.register.fault) => {}
                ShtrihFrame::Enq => self.answer_enquiry(out),
                ShtrihFrame::Ack => {
                    self.pending.take_if(|pending| pending.is_ready);
                }
                // The host asks again with ENQ.
                ShtrihFrame::Nak => {}
                // Garbage in place of an ACK leaves the answer pending.
                ShtrihFrame::Garbage if self.pending.is_some() => {}
                ShtrihFrame::Garbage | ShtrihFrame::BadFrame => out.push(codec::NAK),
                ShtrihFrame::Frame(body) => {
                    out.push(codec::ACK);
                    has_pending_answer = self.run(registrar, &body);
                }
            }
        }
        has_pending_answer
    }

    /// The answer is ready: send it.
    pub(super) fn release(&mut self, out: &mut Vec<u8>) {
        if let Some(pending) = &mut self.pending {
            pending.is_ready = true;
            pending.send(out);
        }
    }

    /// The answer is ready: offer it when the host asks.
    pub(super) fn finish(&mut self) {
        if let Some(pending) = &mut self.pending {
            pending.is_ready = true;
        }
    }

    /// A frame began and the rest did not come in time.
    pub(super) fn give_up_frame(&mut self, decoder: &mut ShtrihDecoder, out: &mut Vec<u8>) {
        decoder.clear();
        out.push(codec::NAK);
    }

    fn is_deaf(&self, fault: InjectedFault) -> bool {
        matches!(fault, InjectedFault::Deaf(_)) && self.pending.as_ref().is_some_and(|pending| !pending.is_ready)
    }

    fn answer_enquiry(&mut self, out: &mut Vec<u8>) {
        match &mut self.pending {
            None => out.push(codec::NAK),
            Some(pending) => {
                out.push(codec::ACK);
                if pending.is_ready {
                    pending.send(out);
                }
            }
        }
    }

    fn run(&mut self, registrar: &mut Registrar, command: &[u8]) -> bool {
        let mut answer = Vec::with_capacity(64);
        registrar.execute(command, &mut answer);
        if registrar.register.stored && registrar.register.fault == InjectedFault::NoAnswerAfterCommit {
            registrar.register.fault = InjectedFault::None;
            self.pending = None;
            return false;
        }
        let mut frame = Vec::with_capacity(answer.len() + 3);
        codec::encode(&answer, &mut frame);
        let is_corrupted = registrar.register.fault == InjectedFault::Garbage;
        self.pending = Some(PendingFrame { frame, is_ready: false, is_corrupted });
        true
    }
}

impl PendingFrame {
    fn send(&mut self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.frame);
        if std::mem::take(&mut self.is_corrupted)
            && let Some(sum) = out.last_mut()
        {
            *sum ^= 1;
        }
    }
}
