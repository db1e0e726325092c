//! CAS ECR scales (AP, ER, PD-II): the host sends ENQ, the scale ACK, the host DC1, the scale a block of weight.
//!
//! A block is 15 bytes, `01 02 STA SIGN weight unit BCC 03 04` with six characters of weight; some scales send seven
//! and leave the last byte out. BCC is the exclusive or of everything between `02` and itself.

use std::ops::Range;

use domain::quantity::Unit;

use super::polling::{InputBuffer, PollProtocol, PollStep, PolledScale};
use super::{Weight, digits};

pub type Cas = PolledScale<CasProtocol>;

const ENQ: &[u8] = &[0x05];
const DC1: &[u8] = &[0x11];
const ACK: u8 = 0x06;
const NAK: u8 = 0x15;
const SOH: u8 = 0x01;
const STX: u8 = 0x02;
const ETX: u8 = 0x03;
const EOT: u8 = 0x04;

const BLOCK_BYTES: usize = 15;
/// A scale set to seven bits with even parity puts the parity into the eighth; the exclusive or survives that.
const DATA_BITS: u8 = 0x7F;

#[derive(Debug, Default)]
pub struct CasProtocol {
    input: InputBuffer,
    /// ENQ was acknowledged: a block that came before is the answer to an earlier call.
    is_acknowledged: bool,
}

impl CasProtocol {
    /// Consumes the block at the start of the input. Returns `None` while it is incomplete.
    fn take_block(&mut self) -> Option<Result<Weight, &'static str>> {
        let block = self.input.rest().get(..BLOCK_BYTES)?;
        let Some(range) = weight_range(block) else {
            let length = damaged_length(block);
            self.input.skip(length);
            return Some(Err("a block has a wrong checksum"));
        };
        let weight = parse_weight(&block[2..range.start], &block[range.start..range.end], &block[range.end..]);
        self.input.skip(BLOCK_BYTES);
        Some(weight)
    }
}

impl PollProtocol for CasProtocol {
    fn ask(&mut self) -> &'static [u8] {
        *self = CasProtocol::default();
        ENQ
    }

    fn feed(&mut self, bytes: &[u8]) {
        self.input.feed(bytes.iter().map(|byte| byte & DATA_BITS));
    }

    fn next_step(&mut self) -> Option<PollStep> {
        while self.input.find(|byte| [SOH, ACK, NAK].contains(&byte)) {
            let rest = self.input.rest();
            match rest[0] {
                ACK => {
                    self.input.skip(1);
                    if !self.is_acknowledged {
                        self.is_acknowledged = true;
                        return Some(PollStep::Say(DC1));
                    }
                }
                NAK => {
                    self.input.skip(1);
                    return Some(PollStep::Busy);
                }
                _ if *rest.get(1)? != STX => self.input.skip(1),
                _ => {
                    let weight = self.take_block()?;
                    if self.is_acknowledged {
                        return Some(weight.map_or_else(|what| PollStep::Unclear(what.into()), PollStep::Weight));
                    }
                }
            }
        }
        None
    }
}

/// A damaged block has lost or gained a byte, so the next block may have begun inside it.
fn damaged_length(block: &[u8]) -> usize {
    (1..BLOCK_BYTES).find(|at| block[*at] == SOH).unwrap_or(BLOCK_BYTES)
}

/// Where the weight is in a block whose frame and checksum are good.
fn weight_range(block: &[u8]) -> Option<Range<usize>> {
    let sum_at = match block[BLOCK_BYTES - 2..] {
        [ETX, EOT] => BLOCK_BYTES - 3,
        [_, ETX] => BLOCK_BYTES - 2,
        _ => return None,
    };
    let sum = block[2..sum_at].iter().fold(0, |sum, byte| sum ^ byte);
    (sum == block[sum_at]).then_some(4..sum_at - 2)
}

fn parse_weight(state: &[u8], weight: &[u8], unit: &[u8]) -> Result<Weight, &'static str> {
    const NO_WEIGHT: &str = "a block has no weight in it";
    let [stable @ (b'S' | b'U'), sign] = *state else { return Err(NO_WEIGHT) };
    let stable = stable == b'S';
    if sign == b'F' {
        return Ok(Weight { stable, ..Weight::OVERLOAD });
    }
    let unit = match unit.to_ascii_lowercase().as_slice() {
        [b'k', b'g', ..] => Unit::Kilogram,
        [b'l', b'b', ..] => Unit::Pound,
        _ => return Err("it weighs neither in kilograms nor in pounds"),
    };
    let mass = digits(weight.trim_ascii()).ok_or(NO_WEIGHT)?;
    let mass = match sign {
        b' ' | b'+' => mass,
        b'-' => -mass,
        _ => return Err(NO_WEIGHT),
    };
    // The block does not say whether a tare has been deducted.
    Ok(Weight { mass, unit, is_net: false, stable, overload: false })
}
