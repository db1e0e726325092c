//! Shtrih POS2: frames `STX`, length, command, data and the exclusive or of all after `STX`; each is answered with
//! `ACK`.
//!
//! The module is asked with `ENQ` whether it is ready, because it waits for that after it was switched on. It answers
//! `NAK`, or `ACK` and the answer to an earlier question that nobody confirmed.
//!
//! The weight is read in grams, as most modules send it. The password is the factory setting.

use domain::quantity::{Quantity, Unit};

use super::Weight;
use super::polling::{InputBuffer, PollProtocol, PollStep, PolledScale};

pub type Pos2 = PolledScale<Pos2Protocol>;

const STX: u8 = 0x02;
const ENQ: &[u8] = &[0x05];
const ACK: u8 = 0x06;
const NAK: u8 = 0x15;
const STATE: u8 = 0x3A;
/// The channel status request, with password 0030.
const STATE_REQUEST: &[u8] = &[STX, 0x05, STATE, b'0', b'0', b'3', b'0', 0x3C];
/// The longest answer to this question has 13 bytes.
const FRAME_BYTES_MAX: usize = 32;

const ENABLED: u16 = 1 << 2;
const TARE: u16 = 1 << 3;
const STABLE: u16 = 1 << 4;
const OVERLOAD: u16 = 1 << 6;
const NOT_MEASURED: u16 = 1 << 7 | 1 << 9;
const UNDER: u16 = 1 << 8;

/// The progress of a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum RequestStage {
    /// ENQ has been sent.
    #[default]
    EnquirySent,
    /// The module still holds the answer to an earlier request.
    StaleAnswer,
    RequestSent,
    /// The request was acknowledged, so the next frame is its answer.
    Acknowledged,
}

#[derive(Debug, Default)]
pub struct Pos2Protocol {
    input: InputBuffer,
    stage: RequestStage,
    /// This step follows once the frame that was received is acknowledged.
    queued_step: Option<PollStep>,
}

impl PollProtocol for Pos2Protocol {
    fn ask(&mut self) -> &'static [u8] {
        *self = Pos2Protocol::default();
        ENQ
    }

    fn feed(&mut self, bytes: &[u8]) {
        self.input.feed(bytes.iter().copied());
    }

    fn next_step(&mut self) -> Option<PollStep> {
        if let Some(queued_step) = self.queued_step.take() {
            return Some(queued_step);
        }
        while self.input.find(|byte| [STX, ACK, NAK].contains(&byte)) {
            let rest = self.input.rest();
            match rest[0] {
                ACK => {
                    self.input.skip(1);
                    self.stage = if self.stage == RequestStage::EnquirySent {
                        RequestStage::StaleAnswer
                    } else {
                        RequestStage::Acknowledged
                    };
                }
                NAK => {
                    self.input.skip(1);
                    if self.stage != RequestStage::EnquirySent {
                        return Some(PollStep::Busy);
                    }
                    self.stage = RequestStage::RequestSent;
                    return Some(PollStep::Say(STATE_REQUEST));
                }
                _ => {
                    let size = usize::from(*rest.get(1)?);
                    if !(2..=FRAME_BYTES_MAX - 3).contains(&size) {
                        self.input.skip(1);
                        continue;
                    }
                    let frame = rest.get(1..size + 3)?;
                    let sum = frame.iter().fold(0, |sum, byte| sum ^ byte);
                    if sum != 0 {
                        // A byte was lost or added: the next frame may have begun inside this one.
                        self.input.skip(1);
                        return Some(PollStep::Unclear("a frame has a wrong checksum".into()));
                    }

                    let step = parse_body(&frame[1..=size]);
                    self.input.skip(size + 3);
                    match self.stage {
                        RequestStage::EnquirySent | RequestStage::RequestSent => continue,
                        RequestStage::StaleAnswer => {
                            self.stage = RequestStage::RequestSent;
                            self.queued_step = Some(PollStep::Say(STATE_REQUEST));
                        }
                        RequestStage::Acknowledged => self.queued_step = Some(step),
                    }
                    return Some(PollStep::Say(&[ACK]));
                }
            }
        }
        None
    }
}

/// Interpret a body: command, error code and data.
fn parse_body(body: &[u8]) -> PollStep {
    let [STATE, error, data @ ..] = body else { return PollStep::Unclear("an answer is to another command".into()) };
    if *error != 0 {
        return PollStep::Unclear(format!("it refuses with {error}, {}", error_text(*error)));
    }
    let [low, high, a, b, c, d, ..] = *data else { return PollStep::Unclear("an answer is too short".into()) };
    let state = u16::from_le_bytes([low, high]);
    if state & NOT_MEASURED != 0 || state & ENABLED == 0 {
        return PollStep::Unclear("the scale cannot measure".into());
    }

    let overload = state & OVERLOAD != 0;
    let grams = if overload { 0 } else { i64::from(i32::from_le_bytes([a, b, c, d])) };
    let stable = state & STABLE != 0 && state & (OVERLOAD | UNDER) == 0;
    let is_net = state & TARE != 0;
    PollStep::Weight(Weight { mass: Quantity::from_thousandths(grams), unit: Unit::Kilogram, is_net, stable, overload })
}

fn error_text(code: u8) -> &'static str {
    match code {
        120 => "a command that it does not know",
        122 => "the password is wrong",
        123 => "it is in another mode",
        170 => "too many wrong passwords: switch it off and on",
        _ => "an error of its own",
    }
}
