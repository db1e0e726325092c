//! The states of a session's seats.

use domain::ids::TillId;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::ids::{SessionId, TicketId};
use crate::plan::SeatNo;

pub type SeatRef = (SessionId, SeatNo);
pub type BookingNo = u32;

/// Who a seat is kept for. It outlasts a claim, and ends with the sale.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SeatMark {
    Blocked,
    Allotted(TillId),
    /// An agent's.
    Quota(String),
    Reserved(BookingNo),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SeatHolder {
    Claim(Uuid),
    Ticket(TicketId),
}

/// A free seat has the default, which is not stored.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SeatSlot {
    pub(crate) mark: Option<SeatMark>,
    pub(crate) taker: Option<SeatHolder>,
}

impl SeatSlot {
    pub(crate) fn is_for_guest(&self) -> bool {
        matches!(self.taker, Some(SeatHolder::Ticket(_))) || matches!(self.mark, Some(SeatMark::Reserved(_)))
    }
}

/// In a [`SeatMap`] each is the first letter of its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::VariantArray, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum SeatState {
    Free,
    Held,
    Paying,
    Sold,
    Reserved,
    Blocked,
    Allotted,
    Quota,
}

impl SeatState {
    pub fn name(self) -> &'static str {
        self.into()
    }

    pub(crate) fn letter(self) -> char {
        char::from(self.name().as_bytes()[0])
    }
}

/// A letter for each seat of a plan; "-" for one that was removed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatMap(pub String);

impl SeatMap {
    pub fn state(&self, seat: SeatNo) -> Option<SeatState> {
        let letter = char::from(*self.0.as_bytes().get(seat as usize)?);
        <SeatState as strum::VariantArray>::VARIANTS.iter().copied().find(|state| state.letter() == letter)
    }

    pub fn set(&mut self, seat: SeatNo, state: SeatState) {
        self.0.replace_range(seat as usize..=seat as usize, &state.name()[..1]);
    }

    pub fn count(&self, state: SeatState) -> usize {
        self.0.matches(state.letter()).count()
    }
}
