//! Marked goods at the simulated registrar (FF4Dh, FF61h, FF67h, FF69h): it checks codes against its own sales.
//!
//! Any signature counts as valid. The simulated marking system is always online, and treats a unit as sold from its
//! sale until its return.

use std::collections::BTreeSet;

use devices::fiscal::shtrih::commands::TAG_MEASURE;

use super::{ParameterReader, Registrar, ShtrihErrorCode, code, each_tag, opcode};
use crate::register::memory::RegisterOperation;

/// Units that are remembered as sold, and codes that wait for a receipt.
const SOLD_MAX: usize = 10_000;
const ACCEPTED_MAX: usize = 1_000;
const SEPARATOR: u8 = 0x1D;
/// GS1 application identifiers of a code's signature.
const SIGNATURES: [&[u8; 2]; 3] = [b"91", b"92", b"93"];

/// Planned statuses of a unit: sold or returned, in whole or in part.
const SOLD: [u8; 2] = [1, 2];
const RETURNED: [u8; 2] = [3, 4];
const UNCHANGED: u8 = 255;

/// The host makes one of these decisions after a check.
const REJECT: u8 = 0;
const ACCEPT: u8 = 1;
const CLEAR_ACCEPTED: u8 = 2;

/// Check results: the signature is valid; the marking system has also answered; the status is also right.
const GENUINE: u8 = 0b0011;
const ANSWERED: u8 = 0b0111;
const ALLOWED: u8 = 0b1111;
/// The reason given when an unsigned code is not checked.
const NO_SIGNATURE: u8 = 3;
/// The type of a 44-character marking code, and its recognition bytes.
const CODE_TYPE: u8 = 5;
const RECOGNISED: [u8; 3] = [0x44, 0x4D, 3];

#[derive(Debug, Default)]
pub(super) struct MarkRegister {
    /// The host has neither accepted nor rejected this code yet.
    checked: Option<CheckedCode>,
    accepted: BTreeSet<Vec<u8>>,
    /// The codes bound to lines of the open receipt.
    bound: Vec<Vec<u8>>,
    sold: BTreeSet<Vec<u8>>,
}

#[derive(Debug)]
struct CheckedCode {
    unit: Vec<u8>,
    result: u8,
}

impl MarkRegister {
    /// Appends the answer to a check, and returns its result byte.
    fn check(&self, planned: u8, unit: &[u8], out: &mut Vec<u8>) -> u8 {
        let parts = unit.split(|byte| *byte == SEPARATOR);
        if !parts.skip(1).any(|part| SIGNATURES.iter().any(|signature| part.starts_with(*signature))) {
            out.extend([0, NO_SIGNATURE, CODE_TYPE, 0]);
            return 0;
        }
        let is_sold = self.sold.contains(identity(unit));
        let is_status_right = match planned {
            planned if SOLD.contains(&planned) => !is_sold,
            planned if RETURNED.contains(&planned) => is_sold,
            _ => true,
        };
        let result = if is_status_right { ALLOWED } else { ANSWERED };
        out.extend([GENUINE, 0, CODE_TYPE, 2, 0, result]);
        result
    }

    pub(super) fn cancel(&mut self) {
        self.bound.clear();
    }

    /// Record the closed receipt's units as sold or returned, and return their codes.
    pub(super) fn close(&mut self, operation: RegisterOperation) -> Vec<String> {
        self.accepted.clear();
        let bound = std::mem::take(&mut self.bound);
        for unit in &bound {
            if operation != RegisterOperation::Sale {
                self.sold.remove(identity(unit));
            } else if self.sold.len() < SOLD_MAX {
                self.sold.insert(identity(unit).to_vec());
            }
        }
        bound.iter().map(|unit| String::from_utf8_lossy(unit).into_owned()).collect()
    }
}

/// The GTIN and serial number without the signature, which identify a unit in the marking system.
fn identity(code: &[u8]) -> &[u8] {
    code.split(|byte| *byte == SEPARATOR).next().unwrap_or_default()
}

impl Registrar {
    pub(super) fn answer_mark(
        &mut self,
        command: u16,
        mut input: ParameterReader<'_>,
        out: &mut Vec<u8>,
    ) -> Result<(), ShtrihErrorCode> {
        self.administrator(&mut input)?;
        match command {
            opcode::SEND_LINE_TAG => self.take_line_tags(input.remainder())?,
            opcode::CHECK_MARK => self.check_mark(&mut input, out)?,
            opcode::BIND_MARK => self.bind(&mut input, out)?,
            _ => self.decide_on_mark(&mut input, out)?,
        }
        input.end()
    }

    fn check_mark(&mut self, input: &mut ParameterReader<'_>, out: &mut Vec<u8>) -> Result<(), ShtrihErrorCode> {
        let planned = input.byte()?;
        let _mode = input.byte()?;
        let length = input.byte()?;
        let tags = input.byte()?;
        let unit = input.bytes(length.into())?.to_vec();
        input.bytes(tags.into())?;
        if !(1..=4).contains(&planned) && planned != UNCHANGED || unit.is_empty() {
            return Err(code::BAD_VALUE);
        }

        let result = self.marks.check(planned, &unit, out);
        self.marks.checked = Some(CheckedCode { unit, result });
        Ok(())
    }

    /// Accepts or rejects the code that was checked last, or forgets all accepted codes.
    fn decide_on_mark(&mut self, input: &mut ParameterReader<'_>, out: &mut Vec<u8>) -> Result<(), ShtrihErrorCode> {
        let decision = input.byte()?;
        if decision == CLEAR_ACCEPTED {
            self.marks.accepted.clear();
            out.push(0);
            return Ok(());
        }
        let CheckedCode { unit, result } = self.marks.checked.take().ok_or(code::STORAGE_STATE)?;
        match decision {
            REJECT => {}
            ACCEPT if self.marks.accepted.len() < ACCEPTED_MAX => {
                self.marks.accepted.insert(unit);
            }
            ACCEPT => return Err(code::BUFFER_FULL),
            _ => return Err(code::BAD_VALUE),
        }
        out.push(result);
        Ok(())
    }

    /// Bind a code to the last line. A code that was not accepted earlier is checked now.
    fn bind(&mut self, input: &mut ParameterReader<'_>, out: &mut Vec<u8>) -> Result<(), ShtrihErrorCode> {
        let length = input.byte()?;
        let unit = input.bytes(length.into())?.to_vec();
        // Ignore the optional flag for goods that are tracked by quantity only.
        input.remainder();
        let open = self.open.as_ref().ok_or(code::RECEIPT_CLOSED)?;
        if self.marks.bound.len() >= open.lines.len() || unit.is_empty() {
            return Err(code::STORAGE_STATE);
        }
        out.extend(RECOGNISED);
        if !self.marks.accepted.contains(&unit) {
            let planned = if open.operation == RegisterOperation::Sale { SOLD[0] } else { RETURNED[0] };
            self.marks.check(planned, &unit, out);
        }
        self.marks.bound.push(unit);
        Ok(())
    }

    fn take_line_tags(&mut self, tags: &[u8]) -> Result<(), ShtrihErrorCode> {
        let has_line = self.open.as_ref().is_some_and(|open| !open.lines.is_empty());
        if !has_line {
            return Err(code::STORAGE_STATE);
        }
        each_tag(tags, |tag, value| {
            if let (TAG_MEASURE, [measure]) = (tag, value)
                && let Some(line) = self.open.as_mut().and_then(|open| open.lines.last_mut())
            {
                line.measure = *measure;
            }
        })
    }
}
