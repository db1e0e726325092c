//! The serial numbers of goods, which a sale records so that a claim under warranty finds it.

use crate::sale_error::SaleError;
use crate::validation::is_plain;

const CHARS_MAX: usize = 64;
/// A cashier enters it for a piece whose number cannot be read.
pub const NO_SERIAL: &str = "-";

/// Returns the form in which a serial number is stored and looked for. People type it in any case.
pub fn serial_number(typed: &str) -> Result<String, SaleError> {
    let serial = typed.trim().to_uppercase();
    let is_valid = is_plain(&serial, CHARS_MAX) && serial.contains(char::is_alphanumeric);
    if is_valid { Ok(serial) } else { Err(SaleError::NotASerial) }
}
