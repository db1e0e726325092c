//! Massa-K, protocol 100: frames `F8 55 CE`, the length of the body in two bytes, the body, and its CRC in two bytes.
//!
//! On a serial line 57600 8N1, or 4800 8E1; over a network TCP 5001.

use domain::quantity::{Quantity, Unit};

use super::Weight;
use super::polling::{PollProtocol, PollStep, PolledScale};
use crate::frames;
use crate::label_scale::massak_vpm::codec::{self, MassakFrame};

pub type Massa100 = PolledScale<MassaProtocol>;

/// Frame of the command 23h, whose CRC is the command itself.
const WEIGHT_REQUEST: &[u8] = &[0xF8, 0x55, 0xCE, 0x01, 0x00, 0x23, 0x23, 0x00];
const WEIGHT: u8 = 0x24;
const ERROR: u8 = 0x28;
const NOT_READ: u8 = 0xF0;
const OVERLOAD: u8 = 0x08;
/// The longest body accepted. A weight takes 13 bytes, and a name fits too.
const BODY_BYTES_MAX: usize = 64;

/// The same frames as those of the maker's label scales.
#[derive(Debug)]
pub struct MassaProtocol {
    input: frames::FrameDecoder<MassakFrame>,
}

impl Default for MassaProtocol {
    fn default() -> MassaProtocol {
        MassaProtocol { input: frames::FrameDecoder::new(codec::step::<BODY_BYTES_MAX>) }
    }
}

impl PollProtocol for MassaProtocol {
    fn ask(&mut self) -> &'static [u8] {
        self.input.clear();
        WEIGHT_REQUEST
    }

    fn feed(&mut self, bytes: &[u8]) {
        self.input.feed(bytes);
    }

    fn next_step(&mut self) -> Option<PollStep> {
        Some(match self.input.next_item()? {
            MassakFrame::Body(body) => parse_body(&body),
            MassakFrame::BadFrame => PollStep::Unclear("a frame has a wrong checksum".into()),
        })
    }
}

fn parse_body(body: &[u8]) -> PollStep {
    match *body {
        [WEIGHT, a, b, c, d, division, stable, net, _zero, ..] => {
            weight_of(i32::from_le_bytes([a, b, c, d]), division, stable, net != 0)
        }
        [ERROR, OVERLOAD, ..] => PollStep::Weight(Weight::OVERLOAD),
        [ERROR, code, ..] => PollStep::Unclear(format!("it refuses with {code:02X}h, {}", error_text(code))),
        [NOT_READ, ..] => PollStep::Busy,
        _ => PollStep::Unclear("a frame is not a weight".into()),
    }
}

fn weight_of(value: i32, division: u8, stable: u8, is_net: bool) -> PollStep {
    let value = i64::from(value);
    let grams = match division {
        // Tenths of a gram, rounded half away from zero.
        0 => (value + if value < 0 { -5 } else { 5 }) / 10,
        1 => value,
        2 => value * 10,
        3 => value * 100,
        4 => value * 1_000,
        _ => return PollStep::Unclear("the scale has an unknown division".into()),
    };
    PollStep::Weight(Weight {
        mass: Quantity::from_thousandths(grams),
        unit: Unit::Kilogram,
        is_net,
        stable: stable == 1,
        overload: false,
    })
}

fn error_text(code: u8) -> &'static str {
    match code {
        0x07 => "a command that it does not know",
        0x09 => "it is not in the mode for weighing",
        0x0A => "a wrong input",
        0x0B => "it could not save",
        0x15 => "zero cannot be set",
        0x18 => "there was something on the platform when it was switched on",
        0x19 => "its platform is out of order",
        _ => "an unknown error",
    }
}
