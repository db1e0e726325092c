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

const ASK: &[u8] = b"W";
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
    heard: InputBuffer,
    /// The answer before this one was in pounds.
    has_heard_pounds: bool,
}

impl PollProtocol for MettlerProtocol {
    fn ask(&mut self) -> &'static [u8] {
        self.heard.clear();
        self.has_heard_pounds = false;
        ASK
    }

    fn feed(&mut self, bytes: &[u8]) {
        self.heard.feed(bytes.iter().map(|byte| byte & DATA_BITS));
    }

    fn next_step(&mut self) -> Option<PollStep> {
        while self.heard.find(|byte| byte == STX) {
            let rest = self.heard.rest();
            // The status byte can have any value, including STX and CR.
            if let [_, b'?', status, end] = *rest.get(..4).unwrap_or_default()
                && end == CR
            {
                self.heard.skip(4);
                return Some(status_of(status));
            }
            let Some(end) = rest.iter().skip(1).position(|byte| [CR, STX].contains(byte)).map(|end| end + 1) else {
                if rest.len() < ANSWER_BYTES_MAX {
                    return None;
                }
                self.heard.skip(1);
                continue;
            };
            let is_status = rest.get(1) == Some(&b'?') && end < 3;
            if is_status && rest.len() < 4 {
                return None;
            }
            let weight = (rest[end] == CR).then(|| weight_of(&rest[1..end])).flatten();
            self.heard.skip(if rest[end] == CR { end + 1 } else { end });
            return Some(match weight {
                None => PollStep::Unclear("an answer has no weight in it".into()),
                Some(Weight { unit: Unit::Pound, .. }) if !self.has_heard_pounds => {
                    self.has_heard_pounds = true;
                    PollStep::Say(ASK)
                }
                Some(weight) => PollStep::Weight(weight),
            });
        }
        None
    }
}

fn status_of(status: u8) -> PollStep {
    // Below zero no digits are sent.
    let stable = status & (MOVING | OVER | UNDER) == 0;
    PollStep::Weight(Weight { stable, overload: status & OVER != 0, ..Weight::OVERLOAD })
}

fn weight_of(text: &[u8]) -> Option<Weight> {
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
