//! The snapshot of a restaurant that screens and pages are drawn from.

use std::sync::Arc;

use messages::v1::kitchen::TicketState;
use web::texts::Localizer;

use crate::floor::Floor;
use crate::kitchen::KitchenView;
use crate::menu::Menu;
use crate::order::{Order, OrderLine};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RestaurantView {
    /// At a till without its server, the stop list holds that till's shares.
    pub floor: Floor,
    pub menu: Arc<Menu>,
    pub kitchen: KitchenView,
    /// It is false at a till that decides alone.
    pub is_online: bool,
    /// It counts the commands that the server does not have yet.
    pub unsent: u64,
}

/// Says whether the kitchen has a line. The states go from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum KitchenStatus {
    /// It has no station, so nobody is told.
    NoTicket,
    Ready,
    /// It is on paper or on a screen, with proof.
    Has,
    /// A printer without proof has taken it.
    Probably,
    Held,
    OnItsWay,
    /// It has not been sent yet.
    New,
    /// Its ticket never came out, and a person has given it up.
    Discarded,
    /// A person must look.
    Lacks,
}

impl KitchenStatus {
    pub fn name(self) -> &'static str {
        match self {
            KitchenStatus::NoTicket => "no-ticket",
            KitchenStatus::Discarded => "discarded",
            KitchenStatus::Ready => "ready",
            KitchenStatus::Has => "has",
            KitchenStatus::Probably => "probably",
            KitchenStatus::Held => "held",
            KitchenStatus::OnItsWay => "on-its-way",
            KitchenStatus::New => "new",
            KitchenStatus::Lacks => "lacks",
        }
    }

    /// `l10n` must come from [`crate::localizer`].
    pub fn message(self, l10n: &Localizer) -> String {
        l10n.tr(&format!("light-{}", self.name()))
    }
}

impl RestaurantView {
    pub fn light(&self, order: &Order, line: &OrderLine) -> KitchenStatus {
        if line.sent < line.count {
            return if order.holds(line) { KitchenStatus::Held } else { KitchenStatus::New };
        }
        let of_ticket = |id| match self.kitchen.board.states.get(id) {
            Some(TicketState::Ready) => KitchenStatus::Ready,
            Some(TicketState::Confirmed | TicketState::Shown) => KitchenStatus::Has,
            Some(TicketState::Assumed) => KitchenStatus::Probably,
            Some(TicketState::Discarded) => KitchenStatus::Discarded,
            Some(TicketState::Queued | TicketState::Sending) | None => KitchenStatus::OnItsWay,
            Some(TicketState::Unknown | TicketState::Failed | TicketState::Stale) => KitchenStatus::Lacks,
        };
        // A set menu shows the status of the course that is being cooked, unless an earlier one needs a person.
        let (earlier, latest) = line.tickets.split_at_checked(line.earlier_tickets.unwrap_or(0)).unwrap_or_default();
        let troubles = earlier.iter().map(of_ticket).filter(|status| *status >= KitchenStatus::Discarded);
        let due = (line.unsent() > 0 && !order.holds(line)).then_some(KitchenStatus::New);
        latest.iter().map(of_ticket).chain(troubles).chain(due).max().unwrap_or(KitchenStatus::NoTicket)
    }

    /// Returns the worst status of the order's lines, or `None` if it has none.
    pub fn order_light(&self, order: &Order) -> Option<KitchenStatus> {
        order.lines().map(|line| self.light(order, line)).max()
    }
}
