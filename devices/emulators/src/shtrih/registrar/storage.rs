//! The fiscal storage of the simulated registrar: shifts, search, exchange status, tags (FFxxh, and 41h and E0h).

use chrono::{Datelike, NaiveDateTime, Timelike};
use devices::text;

use super::{BegunCommand, ParameterReader, Registrar, ShtrihErrorCode, code, each_tag, opcode, put_money};
use crate::register::StoreOutcome;
use crate::register::memory::{StoredDocument, StoredKind};

/// Phase "fiscal mode": configured and opened.
const PHASE_FISCAL: u8 = 3;
/// The storage never nears its end: it expires this many years from now.
const YEARS_LEFT: u8 = 3;
const TAG_CASHIER: u16 = 1021;

impl Registrar {
    pub(super) fn answer_storage(
        &mut self,
        command: u16,
        mut input: ParameterReader<'_>,
        out: &mut Vec<u8>,
    ) -> Result<(), ShtrihErrorCode> {
        if command == opcode::OPEN_SHIFT_OLD {
            let operator = self.operator(&mut input)?;
            input.end()?;
            self.open_shift()?;
            out.push(operator);
            return Ok(());
        }

        let operator = self.administrator(&mut input)?;
        match command {
            opcode::FIND_DOCUMENT => {
                let document = self.register.memory.find(input.long()?).ok_or(code::NO_DATA)?;
                put_document(document, out);
            }
            opcode::SEND_TAG => self.take_tags(input.remainder())?,
            _ => {
                input.end()?;
                self.answer_without_parameters(command, operator, out)?;
            }
        }
        input.end()
    }

    fn answer_without_parameters(
        &mut self,
        command: u16,
        operator: u8,
        out: &mut Vec<u8>,
    ) -> Result<(), ShtrihErrorCode> {
        match command {
            opcode::REPORT_Z => {
                self.close_shift()?;
                out.push(operator);
            }
            opcode::STORAGE_STATUS => self.put_storage_status(out),
            opcode::STORAGE_NUMBER => self.put_number(out),
            // Expiry date, registrations left and made.
            opcode::STORAGE_UNTIL => {
                let now = self.register.clock();
                out.extend([year(now).saturating_add(YEARS_LEFT), month(now), 1, 15, 1]);
            }
            opcode::STORAGE_VERSION => out.extend_from_slice(b"fn_sim v1.0     \0"),
            opcode::CANCEL_STORED => {
                self.begun = None;
                self.open = None;
                self.marks.cancel();
                self.register.cashier.clear();
            }
            opcode::OPEN_SHIFT => {
                let outcome = self.open_shift()?;
                self.put_shift_document(outcome, out);
            }
            // Connected, with nothing queued: the fiscal data operator confirms each document at once.
            opcode::EXCHANGE_STATUS => {
                out.extend([1, 0, 0, 0, 0, 0, 0, 0]);
                put_time(self.register.clock(), out);
            }
            opcode::UNCONFIRMED_COUNT => out.extend([0, 0]),
            opcode::SHIFT_STATUS => {
                out.push(u8::from(self.register.memory.is_shift_open()));
                out.extend_from_slice(&self.register.memory.shift.to_le_bytes());
                let receipts =
                    self.register.memory.totals.receipts.iter().fold(0_u16, |sum, count| sum.wrapping_add(*count));
                out.extend_from_slice(&receipts.to_le_bytes());
            }
            opcode::BEGIN_OPEN_SHIFT => self.begin(BegunCommand::OpenShift)?,
            opcode::BEGIN_CLOSE_SHIFT => self.begin(BegunCommand::CloseShift)?,
            opcode::CLOSE_SHIFT => {
                let outcome = self.close_shift()?;
                self.put_shift_document(outcome, out);
            }
            _ => return Err(code::UNKNOWN_COMMAND),
        }
        Ok(())
    }

    fn begin(&mut self, command: BegunCommand) -> Result<(), ShtrihErrorCode> {
        self.check_no_receipt()?;
        if (command == BegunCommand::CloseShift) != self.register.memory.is_shift_open() {
            return Err(code::STORAGE_STATE);
        }
        self.begun = Some(command);
        self.register.cashier.clear();
        Ok(())
    }

    fn open_shift(&mut self) -> Result<StoreOutcome, ShtrihErrorCode> {
        let outcome = self.register.open_shift()?;
        self.begun = None;
        Ok(outcome)
    }

    fn close_shift(&mut self) -> Result<StoreOutcome, ShtrihErrorCode> {
        self.check_no_receipt()?;
        let outcome = self.register.close_shift()?;
        self.begun = None;
        Ok(outcome)
    }

    fn put_shift_document(&self, outcome: StoreOutcome, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.register.memory.shift.to_le_bytes());
        out.extend_from_slice(&outcome.number.to_le_bytes());
        out.extend_from_slice(&outcome.sign.to_le_bytes());
    }

    fn put_storage_status(&self, out: &mut Vec<u8>) {
        let document = match (&self.open, self.begun) {
            (Some(_), _) => 4,
            (None, Some(BegunCommand::OpenShift)) => 2,
            (None, Some(BegunCommand::CloseShift)) => 8,
            (None, None) => 0,
        };
        out.extend([
            PHASE_FISCAL,
            document,
            u8::from(document != 0),
            u8::from(self.register.memory.is_shift_open()),
            0,
        ]);
        put_time(self.register.clock(), out);
        self.put_number(out);
        out.extend_from_slice(&self.register.memory.last_number().to_le_bytes());
    }

    fn put_number(&self, out: &mut Vec<u8>) {
        let end = out.len() + 16;
        out.extend(self.register.settings.storage.bytes().take(16));
        out.resize(end, b' ');
    }

    /// The cashier's name is kept, the other tags are skipped.
    fn take_tags(&mut self, tags: &[u8]) -> Result<(), ShtrihErrorCode> {
        if self.open.is_none() && self.begun.is_none() {
            return Err(code::STORAGE_STATE);
        }
        each_tag(tags, |tag, value| {
            if tag == TAG_CASHIER {
                self.register.cashier = text::stored(value);
            }
        })
    }
}

/// Type, confirmed by the fiscal data operator, time, number, sign; then operation and sum, or the number of the shift.
fn put_document(document: &StoredDocument, out: &mut Vec<u8>) {
    let kind = match document.kind {
        StoredKind::OpenShift => 2,
        StoredKind::Receipt(_) => 3,
        StoredKind::CloseShift => 5,
    };
    out.extend([kind, 1]);
    put_time(document.at, out);
    out.extend_from_slice(&document.number.to_le_bytes());
    out.extend_from_slice(&document.sign.to_le_bytes());
    match document.kind {
        StoredKind::Receipt(operation) => {
            out.push(operation.tag());
            put_money(document.total, 5, out);
        }
        StoredKind::OpenShift | StoredKind::CloseShift => out.extend_from_slice(&document.shift.to_le_bytes()),
    }
}

/// The storage writes the year first.
fn put_time(at: NaiveDateTime, out: &mut Vec<u8>) {
    out.extend([year(at), month(at), date_part(at.day()), date_part(at.hour()), date_part(at.minute())]);
}

pub(super) fn year(at: NaiveDateTime) -> u8 {
    u8::try_from(at.year().rem_euclid(100)).expect("below 100")
}

pub(super) fn month(at: NaiveDateTime) -> u8 {
    date_part(at.month())
}

pub(super) fn date_part(part: u32) -> u8 {
    u8::try_from(part).expect("a part of a date or time is at most 60")
}
