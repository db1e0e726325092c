//! Mettler-Toledo 8217: the host sends `W`, the scale `STX weight CR`, or `STX ? status CR` if it has no valid weight.
//!
//! A line of 7 bits and even parity; on one that is set to 8 bits the parity is the eighth, and is stripped here. The
//! answer has no checksum: its only protection is that the digits, the point and the end must be in their places.
//!
//! The answer names no unit either. Kilograms come as `WW.WWW` and pounds as `WW.WW`. Kilograms that have lost a digit on
//! the line look like pounds, so pounds count only when the scale, asked again, answers in pounds again.

use domain::quantity::Unit;

use super::polling::{InputBuffer, PollProtocol, PollStep, PolledScale};
use super::{Weight, digits};

pub type Mettler8217 = PolledScale<MettlerProtocol>;

const WEIGHT_REQUEST: &[u8] = b"W";
const STX: u8 = 0x02;
const CR: u8 = 0x0D;
const DATA_BITS: u8 = 0x7F;
/// `STX` five digits, a point, `N` of a net weight, and `CR`.
const ANSWER_BYTES_MAX: usize = 9;

const MOVING: u8 = 0x01;
const OVER: u8 = 0x02;
const UNDER: u8 = 0x04;

#[derive(Debug, Default)]
pub struct MettlerProtocol {
    input: InputBuffer,
    /// The answer before this one was in pounds.
    was_in_pounds: bool,
}

impl PollProtocol for MettlerProtocol {
    fn ask(&mut self) -> &'static [u8] {
        self.input.clear();
        self.was_in_pounds = false;
        WEIGHT_REQUEST
    }

    fn feed(&mut self, bytes: &[u8]) {
        self.input.feed(bytes.iter().map(|byte| byte & DATA_BITS));
    }

    fn next_step(&mut self) -> Option<PollStep> {
        while self.input.find(|byte| byte == STX) {
            let rest = self.input.rest();
            // The status byte can have any value, including STX and CR.
            if let [_, b'?', status, CR, ..] = *rest {
                self.input.skip(4);
                return Some(parse_status(status));
            }

            let Some(end) = (1..rest.len()).find(|at| matches!(rest[*at], CR | STX)) else {
                if rest.len() < ANSWER_BYTES_MAX {
                    return None;
                }
                self.input.skip(1);
                continue;
            };
            let is_status = rest.get(1) == Some(&b'?') && end < 3;
            if is_status && rest.len() < 4 {
                return None;
            }

            // An answer that is cut short ends at the STX of the next one, which must stay in the input.
            let is_complete = rest[end] == CR;
            let weight = if is_complete { parse_weight(&rest[1..end]) } else { None };
            self.input.skip(if is_complete { end + 1 } else { end });
            return Some(match weight {
                None => PollStep::Unclear("an answer has no weight in it".into()),
                Some(Weight { unit: Unit::Pound, .. }) if !self.was_in_pounds => {
                    self.was_in_pounds = true;
                    PollStep::Say(WEIGHT_REQUEST)
                }
                Some(weight) => PollStep::Weight(weight),
            });
        }
        None
    }
}

fn parse_status(status: u8) -> PollStep {
    // Below zero no digits are sent.
    let stable = status & (MOVING | OVER | UNDER) == 0;
    PollStep::Weight(Weight { stable, overload: status & OVER != 0, ..Weight::OVERLOAD })
}

fn parse_weight(text: &[u8]) -> Option<Weight> {
    let net = text.strip_suffix(b"N");
    let text = net.unwrap_or(text);
    let unit = match text {
        [_, _, b'.', _, _, _] => Unit::Kilogram,
        [_, _, b'.', _, _] => Unit::Pound,
        _ => return None,
    };
    // Some scales send spaces instead of leading zeros.
    let mass = digits(text.trim_ascii_start())?;
    Some(Weight { mass, unit, is_net: net.is_some(), stable: true, overload: false })
}
