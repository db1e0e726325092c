//! What screens and pages are drawn from.

use std::sync::Arc;

use messages::v1::kitchen::TicketState;
use web::texts::Words;

use crate::floor::Floor;
use crate::kitchen::Kitchen;
use crate::menu::Menu;
use crate::order::{Line, Order};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// At a till without its server, the stop list holds that till's shares.
    pub floor: Floor,
    pub menu: Arc<Menu>,
    pub kitchen: Kitchen,
    /// False at a till that decides alone.
    pub is_online: bool,
    /// Commands that the server does not have yet.
    pub unsent: u64,
}

/// Whether the kitchen has something, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Light {
    Ready,
    /// On paper or on a screen, with proof; or there is nothing to cook.
    Has,
    /// A printer without proof has taken it, or a person has settled it.
    Probably,
    Held,
    OnItsWay,
    /// Not sent yet.
    New,
    /// A person must look.
    Lacks,
}

impl Light {
    pub fn name(self) -> &'static str {
        ["ready", "has", "probably", "held", "on-its-way", "new", "lacks"][self as usize]
    }

    /// `words` are those of [`crate::words`].
    pub fn said(self, words: &Words) -> String {
        words.say(&format!("light-{}", self.name()))
    }
}

impl View {
    pub fn light(&self, order: &Order, line: &Line) -> Light {
        if line.sent < line.count {
            return if line.course > order.fired { Light::Held } else { Light::New };
        }
        let of_ticket = |id| match self.kitchen.board.states.get(id) {
            Some(TicketState::Ready) => Light::Ready,
            Some(TicketState::Confirmed | TicketState::Shown) => Light::Has,
            Some(TicketState::Assumed | TicketState::Discarded) => Light::Probably,
            Some(TicketState::Queued | TicketState::Sending) | None => Light::OnItsWay,
            Some(TicketState::Unknown | TicketState::Failed | TicketState::Stale) => Light::Lacks,
        };
        line.tickets.iter().map(of_ticket).max().unwrap_or(Light::Has)
    }

    /// The worst of its lines; `None` if it has none.
    pub fn order_light(&self, order: &Order) -> Option<Light> {
        order.lines().map(|line| self.light(order, line)).max()
    }
}
