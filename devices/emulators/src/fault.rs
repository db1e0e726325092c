//! Faults that can be injected into simulated devices, with the same names for all of them.
//!
//! A fault lasts until another is set, unless its description says that it ends by itself. Each simulator lists the
//! faults that it supports, and user input is checked against that list: see [`InjectedFault::of`].

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use strum::{IntoEnumIterator, VariantNames};

/// No driver waits longer; a longer delay would be the same as `offline`.
const SLOW_MAX: Duration = Duration::from_secs(600);
/// A bank answers with this code when it gives no better reason.
const DECLINED_CODE: &str = "05";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::EnumIter, strum::IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum InjectedFault {
    #[default]
    None,
    /// Nothing is answered and nothing is done.
    Offline,
    /// Whatever prints is refused or lost.
    PaperOut,
    /// Every answer is delayed by this much.
    Slow(Duration),
    /// Like `Slow`, but enquiries go unanswered too, as with some printers while they print.
    Deaf(Duration),
    /// A command is accepted and never answered. A payment terminal does not run it either, and the fault then ends.
    NoAnswer,
    /// The next command that changes something is done and its answer is lost; then the fault ends.
    NoAnswerAfterCommit,
    /// Every nth exchange fails, losing the request and the answer in turn.
    Loses(u32),
    /// Every answer has a wrong checksum, or is not an answer at all where the protocol has no checksum.
    Garbage,
    /// Whatever changes something is refused with this code, which is never 0.
    Refuse(u8),
    /// There is no room for one more record.
    MemoryFull,
    /// The load exceeds the scale's capacity.
    Overload,
    /// The customer never comes: an operation waits until it is aborted.
    Hang,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{text}\" is not a fault: {known} is expected")]
pub struct NotFault {
    text: String,
    known: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LostHalf {
    Request,
    Answer,
}

impl InjectedFault {
    /// Parse a fault for a device that supports only the `known` ones. `none` is always accepted.
    pub fn of(text: &str, known: &[&str]) -> Result<InjectedFault, NotFault> {
        if let Some(fault) = parse_fault(text)
            && (fault == InjectedFault::None || known.contains(&fault.word()))
        {
            return Ok(fault);
        }
        let mut expected = vec!["none"];
        expected.extend(known.iter().copied().map(with_value));
        Err(NotFault { text: text.to_owned(), known: expected.join(", ") })
    }

    /// Says which half of the exchange with this number the fault `loses` drops, if any.
    pub(crate) fn lost_half(self, exchange: u32) -> Option<LostHalf> {
        let InjectedFault::Loses(period) = self else { return None };
        if !exchange.is_multiple_of(period) {
            return None;
        }
        let losses = exchange / period;
        Some(if losses % 2 == 1 { LostHalf::Request } else { LostHalf::Answer })
    }

    /// The fault's name, without its argument.
    pub fn word(self) -> &'static str {
        self.into()
    }
}

impl fmt::Display for InjectedFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            InjectedFault::Slow(delay) | InjectedFault::Deaf(delay) => {
                write!(f, "{} {}ms", self.word(), delay.as_millis())
            }
            InjectedFault::Loses(count) => write!(f, "loses {count}"),
            InjectedFault::Refuse(code) => write!(f, "refuse {code:02X}"),
            fault => f.write_str(fault.word()),
        }
    }
}

impl FromStr for InjectedFault {
    type Err = NotFault;
    fn from_str(text: &str) -> Result<InjectedFault, NotFault> {
        InjectedFault::of(text, &InjectedFault::VARIANTS[1..])
    }
}

/// How a fault is written: a code has two hexadecimal digits, a time is in `ms` or `s`.
pub fn with_value(word: &str) -> &str {
    match word {
        "slow" => "slow TIME",
        "deaf" => "deaf TIME",
        "loses" => "loses COUNT",
        "refuse" => "refuse CODE",
        word => word,
    }
}

/// Parse a name and an optional argument, separated by a space or a colon. Older names are accepted for scripts.
fn parse_fault(text: &str) -> Option<InjectedFault> {
    let (word, value) = match text.trim().split_once([' ', ':']) {
        Some((word, value)) => (word, Some(value.trim())),
        None => (text.trim(), None),
    };
    let (word, value) = match (word, value) {
        ("delay", value) => ("slow", value),
        ("corrupt", value) => ("garbage", value),
        ("declined", value) => ("refuse", value.or(Some(DECLINED_CODE))),
        known => known,
    };

    let fault = InjectedFault::iter().find(|fault| fault.word() == word)?;
    Some(match (fault, value) {
        (InjectedFault::Slow(_), time) => InjectedFault::Slow(parse_time(time?)?),
        (InjectedFault::Deaf(_), time) => InjectedFault::Deaf(parse_time(time?)?),
        // Losing every exchange would be `offline`.
        (InjectedFault::Loses(_), count) => InjectedFault::Loses(count?.parse().ok().filter(|count| *count > 1)?),
        // Code 00 means success.
        (InjectedFault::Refuse(_), code) => {
            InjectedFault::Refuse(u8::from_str_radix(code?, 16).ok().filter(|code| *code != 0)?)
        }
        (fault, None) => fault,
        (_, Some(_)) => return None,
    })
}

/// `5s`, `250ms`, or milliseconds without a unit.
fn parse_time(text: &str) -> Option<Duration> {
    let (digits, unit_ms) = match (text.strip_suffix("ms"), text.strip_suffix('s')) {
        (Some(digits), _) => (digits, 1),
        (None, Some(digits)) => (digits, 1_000),
        (None, None) => (text, 1),
    };
    let time = Duration::from_millis(digits.parse::<u64>().ok()?.checked_mul(unit_ms)?);
    (time <= SLOW_MAX).then_some(time)
}
