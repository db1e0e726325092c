//! Names who has sold a ticket: the box office, the online shop or an agent.

use domain::ids::TillId;
use web::report::ReportCell;

use crate::shop::SHOP;
use crate::ticket::{Ticket, TicketIssue};
use crate::venue::agents::AGENTS;

const ONLINE_SHOP: &str = "online_shop";
pub(super) const AGENT_PREFIX: &str = "agent:";
/// An agent's new name is an entry of this day, so that it reaches the head office and lies in no period. Its `tariff` is
/// the name, and its `count` the time of the change in Unix milliseconds.
pub(super) const DAY_OF_NAMES: &str = "1970-01-01";

/// Returns the channel as entries store it. That of the box office is empty.
pub(crate) fn channel_of(ticket: &Ticket, issue: &TicketIssue) -> String {
    match &ticket.terms.agent {
        Some(agent) => format!("{AGENT_PREFIX}{agent}"),
        None if issue.till == SHOP => ONLINE_SHOP.to_owned(),
        None => String::new(),
    }
}

pub(crate) fn channel_cell(channel: &str) -> ReportCell {
    match channel.strip_prefix(AGENT_PREFIX) {
        Some(agent) => ReportCell::Text(agent.to_owned()),
        None if channel.is_empty() => ReportCell::Word("box_office".to_owned()),
        None => ReportCell::Word(channel.to_owned()),
    }
}

pub(crate) fn machine_cell(machine: TillId) -> ReportCell {
    match machine {
        SHOP => ReportCell::Word(ONLINE_SHOP.to_owned()),
        AGENTS => ReportCell::Word("agents".to_owned()),
        till => ReportCell::Text(till.to_string()),
    }
}

/// Histories and incidents name a person, a gate, or a machine such as "#2".
pub(super) fn who_cell(who: &str) -> ReportCell {
    match who.strip_prefix('#').and_then(|number| number.parse().ok()).map(TillId) {
        Some(machine @ (SHOP | AGENTS)) => machine_cell(machine),
        _ => ReportCell::Text(who.to_owned()),
    }
}
