//! The terminal's side of ZVT dialogues: bytes and the time in, bytes out. Pure.
//!
//! One operation at a time, no matter which link asked for it. An operation outlives its link, because the customer can
//! finish paying while the till is disconnected.

use std::collections::VecDeque;
use std::time::Instant;

use chrono::NaiveDateTime;
use devices::terminal::TerminalOperation;
use devices::terminal::zvt::codec::{self, Packet, PacketDecoder};
use devices::terminal::zvt::{errors, fields};

use super::ledger::{BankEvent, BankLedger, BankRequest};
use super::{TerminalSettings, answer};
use crate::fault::InjectedFault;

/// Intermediate status: insert the card; wait for the bank.
const INSERT_CARD: u8 = 0x0A;
const PLEASE_WAIT: u8 = 0x17;
/// Bit of the till's configuration: it wants intermediate status.
const WANTS_INTERMEDIATE: u8 = 0x08;
/// Configuration bit: only the till may close the day.
const CONTROLS_DAYS: u8 = 0x20;
/// Bits of the service byte of 06 20.
const SERVICE_STATUS: u8 = 0x01;
const SERVICE_NO_PRINT: u8 = 0x02;
const PASSWORD_BYTES: usize = 3;

#[derive(Clone, Copy, Debug)]
pub(super) struct TerminalTime {
    /// For slips.
    pub(super) clock: NaiveDateTime,
    /// For delays.
    pub(super) instant: Instant,
}

/// One link to a till.
#[derive(Debug)]
pub(super) struct Conversation {
    id: u64,
    pub(super) decoder: PacketDecoder,
    registered: bool,
    intermediate: bool,
    /// Packets to send. The first has been sent and awaits its acknowledgement.
    outbox: VecDeque<Packet>,
}

impl Conversation {
    pub(super) fn new(id: u64) -> Conversation {
        Conversation { id, decoder: codec::decoder(), registered: false, intermediate: false, outbox: VecDeque::new() }
    }
}

#[derive(Debug)]
struct PendingRequest {
    conversation: u64,
    order: BankRequest,
    /// `None` if the customer never presents a card.
    due: Option<Instant>,
}

#[derive(Debug)]
pub(super) struct TerminalMachine {
    settings: TerminalSettings,
    pub(super) ledger: BankLedger,
    pub(super) fault: InjectedFault,
    work: Option<PendingRequest>,
    /// A till has said that it alone closes the day.
    is_controlled: bool,
    /// The result of the operation, and the id of the conversation that requested it.
    finished: Option<(u64, Vec<Packet>)>,
    /// Events that the memory file does not have yet.
    pub(super) unsaved: Vec<BankEvent>,
}

impl TerminalMachine {
    pub(super) fn new(settings: TerminalSettings, ledger: BankLedger) -> TerminalMachine {
        let fault = InjectedFault::None;
        TerminalMachine {
            settings,
            ledger,
            fault,
            work: None,
            is_controlled: false,
            finished: None,
            unsaved: Vec::new(),
        }
    }

    /// Process input and append the immediate reply.
    pub(super) fn feed(&mut self, conversation: &mut Conversation, bytes: &[u8], now: TerminalTime, out: &mut Vec<u8>) {
        if self.fault == InjectedFault::Offline {
            conversation.decoder.clear();
            return;
        }
        self.tick(conversation, now, out);
        conversation.decoder.feed(bytes);
        while let Some(packet) = conversation.decoder.next_item() {
            match packet.control {
                codec::ACK | [codec::NACK_CLASS, 0x00] => {
                    conversation.outbox.pop_front();
                    send_first(conversation, out);
                }
                // The till asks for a retransmission.
                [codec::NACK_CLASS, errors::PLEASE_WAIT] => send_first(conversation, out),
                [codec::NACK_CLASS, _] => conversation.outbox.clear(),
                codec::ABORT_COMMAND => {
                    Packet::ack().encode(out);
                    self.stop(conversation, out);
                }
                _ if self.work.is_some() => Packet::nack(errors::PLEASE_WAIT).encode(out),
                _ => {
                    conversation.outbox.clear();
                    self.obey(conversation, &packet, now, out);
                }
            }
        }
    }

    /// Finish the operation if it is due, and send its result if this connection requested it.
    pub(super) fn tick(&mut self, conversation: &mut Conversation, now: TerminalTime, out: &mut Vec<u8>) {
        self.finish_due(now);
        if let Some((_, packets)) = self.finished.take_if(|(id, _)| *id == conversation.id)
            && self.fault != InjectedFault::Offline
        {
            say(conversation, packets, out);
        }
    }

    /// Finish the operation if it is due, even with no till connected.
    pub(super) fn finish_due(&mut self, now: TerminalTime) {
        let is_due = |work: &mut PendingRequest| work.due.is_some_and(|due| due <= now.instant);
        if let Some(work) = self.work.take_if(is_due) {
            let packets = self.perform(work.order, now);
            self.finished = Some((work.conversation, packets));
        }
    }

    /// Close the day from the terminal's keypad. False if only the till may do that.
    pub(super) fn close_day(&mut self) -> bool {
        if !self.is_controlled {
            self.keep(BankEvent::DayClosed);
        }
        !self.is_controlled
    }

    pub(super) fn is_working(&self) -> bool {
        self.work.is_some()
    }

    /// When [`TerminalMachine::tick`] has something to do.
    pub(super) fn due(&self) -> Option<Instant> {
        self.work.as_ref().and_then(|work| work.due)
    }

    fn stop(&mut self, conversation: &mut Conversation, out: &mut Vec<u8>) {
        if let Some(work) = self.work.take()
            && work.conversation == conversation.id
        {
            say(conversation, vec![abort(errors::ABORTED)], out);
        }
    }

    fn obey(&mut self, conversation: &mut Conversation, packet: &Packet, now: TerminalTime, out: &mut Vec<u8>) {
        let Some(order) = read_order(packet, self.settings.currency) else {
            return self.answer(conversation, packet, out);
        };
        match order {
            _ if !conversation.registered => acknowledge(conversation, vec![abort(errors::NOT_REGISTERED)], out),
            Ok(order) => self.begin(conversation, order, now, out),
            Err(code) => acknowledge(conversation, vec![abort(code)], out),
        }
    }

    /// Start a payment, refund or reversal.
    fn begin(&mut self, conversation: &mut Conversation, order: BankRequest, now: TerminalTime, out: &mut Vec<u8>) {
        let mut packets = Vec::new();
        if conversation.intermediate {
            packets.push(Packet::new(codec::INTERMEDIATE_STATUS, vec![INSERT_CARD]));
        }
        let due = match self.fault {
            InjectedFault::NoAnswer => {
                self.fault = InjectedFault::None;
                return Packet::ack().encode(out);
            }
            InjectedFault::NoAnswerAfterCommit => {
                self.fault = InjectedFault::None;
                self.perform(order, now);
                return Packet::ack().encode(out);
            }
            InjectedFault::Hang => None,
            InjectedFault::Slow(delay) => Some(now.instant + delay),
            _ => {
                if conversation.intermediate {
                    packets.push(Packet::new(codec::INTERMEDIATE_STATUS, vec![PLEASE_WAIT]));
                }
                packets.extend(self.perform(order, now));
                return acknowledge(conversation, packets, out);
            }
        };
        self.work = Some(PendingRequest { conversation: conversation.id, order, due });
        acknowledge(conversation, packets, out);
    }

    /// Authorise and record the order, and return the packets that report it.
    fn perform(&mut self, order: BankRequest, now: TerminalTime) -> Vec<Packet> {
        let declined = if let InjectedFault::Refuse(code) = self.fault { Some(code) } else { None };
        let operation = self.ledger.prepare(order, declined, now.clock);
        let mut packets = vec![answer::status(&operation, &self.settings)];
        let lines = answer::slip(&operation, &self.settings.terminal);
        packets.extend(answer::print(&lines, self.settings.text_block));
        packets.push(if operation.result == 0 { completion() } else { abort(operation.result) });
        self.keep(BankEvent::Done(operation));
        packets
    }

    fn keep(&mut self, event: BankEvent) {
        self.ledger.apply(event.clone());
        self.unsaved.push(event);
    }

    /// Answer a command that moves no money.
    fn answer(&mut self, conversation: &mut Conversation, packet: &Packet, out: &mut Vec<u8>) {
        let packets = match packet.control {
            codec::REGISTRATION => match self.register(conversation, &packet.data) {
                // A wrong currency gets a NACK with the terminal's currency instead of an ACK.
                answer if answer.refusal().is_some() => return answer.encode(out),
                answer => vec![answer],
            },
            codec::STATUS_ENQUIRY => vec![completion()],
            _ if !conversation.registered => vec![abort(errors::NOT_REGISTERED)],
            codec::REPEAT_RECEIPT => self.repeat(&packet.data),
            codec::TURNOVER_TOTALS => vec![answer::totals(&self.ledger, &self.settings), completion()],
            codec::END_OF_DAY => {
                let closed = answer::totals(&self.ledger, &self.settings);
                self.keep(BankEvent::DayClosed);
                vec![closed, completion()]
            }
            _ => return Packet::nack(errors::NOT_POSSIBLE).encode(out),
        };
        acknowledge(conversation, packets, out);
    }

    fn register(&mut self, conversation: &mut Conversation, data: &[u8]) -> Packet {
        let [_, _, _, configuration, rest @ ..] = data else { return abort(errors::PROTOCOL) };
        let own = fields::bcd(self.settings.currency.into(), 2);
        if rest.get(..2).is_some_and(|currency| currency != own) {
            let data = [&[errors::WRONG_CURRENCY][..], &own].concat();
            return Packet::new([codec::NACK_CLASS, codec::NACK_WITH_DATA], data);
        }
        conversation.registered = true;
        conversation.intermediate = configuration & WANTS_INTERMEDIATE != 0;
        self.is_controlled = configuration & CONTROLS_DAYS != 0;
        answer::registered(&self.settings)
    }

    fn repeat(&self, data: &[u8]) -> Vec<Packet> {
        let Some(last) = self.ledger.last() else { return vec![abort(errors::NOT_POSSIBLE)] };
        let service = match read_fields(data, PASSWORD_BYTES) {
            Some(fields) => fields.iter().find(|field| field.id == fields::SERVICE).map_or(0, |field| field.value[0]),
            None => return vec![abort(errors::PROTOCOL)],
        };
        let mut packets = Vec::new();
        if service & SERVICE_STATUS != 0 {
            packets.push(answer::status(last, &self.settings));
        }
        if service & SERVICE_NO_PRINT == 0 {
            let lines = answer::slip(last, &self.settings.terminal);
            packets.extend(answer::print(&lines, self.settings.text_block));
        }
        packets.push(completion());
        packets
    }
}

fn read_fields(data: &[u8], skip: usize) -> Option<Vec<fields::PacketField<'_>>> {
    fields::parse(data.get(skip..)?).ok()
}

/// Parse a payment, refund or reversal into an order or an error code; `None` for any other command.
fn read_order(packet: &Packet, own: u16) -> Option<Result<BankRequest, u8>> {
    let (operation, skip) = match packet.control {
        codec::AUTHORISATION => (TerminalOperation::Sale, 0),
        codec::REFUND => (TerminalOperation::Refund, PASSWORD_BYTES),
        codec::REVERSAL => (TerminalOperation::Reverse, PASSWORD_BYTES),
        _ => return None,
    };
    let read = || {
        let found = read_fields(&packet.data, skip).ok_or(errors::PROTOCOL)?;
        let find = |id| found.iter().copied().find(|field| field.id == id);
        let number = |field| fields::number(field).map_err(|_| errors::PROTOCOL);
        if let Some(currency) = find(fields::CURRENCY)
            && number(currency)? != u64::from(own)
        {
            return Err(errors::WRONG_CURRENCY);
        }
        let amount = find(fields::AMOUNT).map(fields::amount).transpose().map_err(|_| errors::PROTOCOL)?;
        let receipt = find(fields::RECEIPT).map(number).transpose()?;
        let receipt = receipt.map(u16::try_from).transpose().map_err(|_| errors::PROTOCOL)?;
        let has_amount = amount.is_some_and(|amount| amount.is_positive());
        if has_amount == (operation == TerminalOperation::Reverse) {
            return Err(errors::PROTOCOL);
        }
        Ok(BankRequest { operation, amount, receipt: receipt.filter(|_| operation != TerminalOperation::Sale) })
    };
    Some(read())
}

fn completion() -> Packet {
    Packet::new(codec::COMPLETION, Vec::new())
}

fn abort(code: u8) -> Packet {
    Packet::new(codec::ABORT, vec![code])
}

fn acknowledge(conversation: &mut Conversation, packets: Vec<Packet>, out: &mut Vec<u8>) {
    Packet::ack().encode(out);
    say(conversation, packets, out);
}

/// Send one packet after another, each when the one before is acknowledged.
fn say(conversation: &mut Conversation, packets: Vec<Packet>, out: &mut Vec<u8>) {
    let was_idle = conversation.outbox.is_empty();
    conversation.outbox.extend(packets);
    if was_idle {
        send_first(conversation, out);
    }
}

fn send_first(conversation: &Conversation, out: &mut Vec<u8>) {
    if let Some(packet) = conversation.outbox.front() {
        packet.encode(out);
    }
}
