//! Says which of a waiter's commands need a right at the till. Pure.

use domain::money::Money;
use domain::rights::{RightRequest, TillRight};

use crate::command::OrderCommand;
use crate::floor::Floor;
use crate::order::LinePick;

impl OrderCommand {
    /// Returns the right that the till must grant first. A phone offers no such command.
    pub fn needs(&self, floor: &Floor) -> Option<RightRequest> {
        match self {
            OrderCommand::Void { picks, .. } => right_to_void(floor, picks),
            OrderCommand::Discount { hundredths: hundredths @ 1.., .. } => {
                Some(RightRequest::Discount { hundredths: *hundredths })
            }
            OrderCommand::Reopen { .. } => Some(RightRequest::Right(TillRight::CancelReceipt)),
            OrderCommand::TakeOver { .. } => Some(RightRequest::Right(TillRight::Approve)),
            _ => None,
        }
    }
}

/// Only portions that the kitchen already has need a right.
fn right_to_void(floor: &Floor, picks: &[LinePick]) -> Option<RightRequest> {
    let mut sent_amounts = Vec::new();
    for &(id, count) in picks {
        if let Some(found) = floor.line(id)
            && found.line.sent > 0
        {
            sent_amounts.push(Money::from_minor(found.line.portion.price.minor() * i64::from(count)));
        }
    }
    if sent_amounts.is_empty() {
        return None;
    }
    Some(RightRequest::Voids { sum: sent_amounts.into_iter().sum() })
}
