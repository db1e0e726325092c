//! The device's side of low level 1: control bytes and frames in, bytes out. Pure.
//!
//! Like a real device it holds an answer until the host acknowledges it, and offers it again after each ENQ.

use devices::fiscal::shtrih::codec::{self, ShtrihDecoder, ShtrihFrame};

use super::registrar::Registrar;
use crate::fault::InjectedFault;

#[derive(Debug, Default)]
pub(super) struct LineState {
    /// The answer frame that the host has not acknowledged.
    waiting: Option<PendingFrame>,
}

#[derive(Debug)]
struct PendingFrame {
    frame: Vec<u8>,
    /// False while the device is still working on it.
    is_ready: bool,
    /// Sent with a wrong checksum the first time.
    is_spoilt: bool,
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
        let mut begun = false;
        while let Some(item) = decoder.next_item() {
            match item {
                ShtrihFrame::Enq if self.is_deaf(registrar.register.fault) => {}
                ShtrihFrame::Enq => self.answer_enquiry(out),
                ShtrihFrame::Ack => {
                    self.waiting.take_if(|waiting| waiting.is_ready);
                }
                // The host asks again with ENQ.
                ShtrihFrame::Nak => {}
                // Garbage in place of an ACK leaves the answer pending.
                ShtrihFrame::Garbage if self.waiting.is_some() => {}
                ShtrihFrame::Garbage | ShtrihFrame::BadFrame => out.push(codec::NAK),
                ShtrihFrame::Frame(body) => {
                    out.push(codec::ACK);
                    begun = self.run(registrar, &body);
                }
            }
        }
        begun
    }

    /// The answer is ready: send it.
    pub(super) fn release(&mut self, out: &mut Vec<u8>) {
        if let Some(waiting) = &mut self.waiting {
            waiting.is_ready = true;
            waiting.send(out);
        }
    }

    /// The answer is ready: offer it when the host asks.
    pub(super) fn finish(&mut self) {
        if let Some(waiting) = &mut self.waiting {
            waiting.is_ready = true;
        }
    }

    /// A frame began and the rest did not come in time.
    pub(super) fn give_up_frame(&mut self, decoder: &mut ShtrihDecoder, out: &mut Vec<u8>) {
        decoder.clear();
        out.push(codec::NAK);
    }

    fn is_deaf(&self, fault: InjectedFault) -> bool {
        matches!(fault, InjectedFault::Deaf(_)) && self.waiting.as_ref().is_some_and(|waiting| !waiting.is_ready)
    }

    fn answer_enquiry(&mut self, out: &mut Vec<u8>) {
        match &mut self.waiting {
            None => out.push(codec::NAK),
            Some(waiting) => {
                out.push(codec::ACK);
                if waiting.is_ready {
                    waiting.send(out);
                }
            }
        }
    }

    fn run(&mut self, registrar: &mut Registrar, command: &[u8]) -> bool {
        let mut answer = Vec::with_capacity(64);
        registrar.execute(command, &mut answer);
        if registrar.register.stored && registrar.register.fault == InjectedFault::NoAnswerAfterCommit {
            registrar.register.fault = InjectedFault::None;
            self.waiting = None;
            return false;
        }
        let mut frame = Vec::with_capacity(answer.len() + 3);
        codec::encode(&answer, &mut frame);
        let is_spoilt = registrar.register.fault == InjectedFault::Garbage;
        self.waiting = Some(PendingFrame { frame, is_ready: false, is_spoilt });
        true
    }
}

impl PendingFrame {
    fn send(&mut self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.frame);
        if std::mem::take(&mut self.is_spoilt)
            && let Some(sum) = out.last_mut()
        {
            *sum ^= 1;
        }
    }
}
