//! The terms of a sale, which a ticket keeps whatever the manager changes later.

use chrono::{NaiveDateTime, TimeDelta};
use domain::money::Money;
use serde::{Deserialize, Serialize};
use web::texts::Localizer;

use crate::ids::ShowId;
use crate::is_default;
use crate::programme::Session;
use crate::setup::{PassDetails, Show, VenueSetup};

/// A guest need not accept a longer delay, nor any earlier start.
const DELAY_MAX: TimeDelta = TimeDelta::minutes(30);

/// From `days` calendar days before the session's day, `percent` is refunded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct RefundStep {
    days: u32,
    percent: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TicketTerms {
    pub(crate) show: ShowId,
    /// It is `None` for a pass, and from the tills of earlier releases until the server adds the terms.
    pub starts: Option<NaiveDateTime>,
    /// The session had been edited, so a restored server may have it at another time.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) was_edited: bool,
    /// The guest has paid for this zone, and a change of hall has put them into a cheaper one.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) lost_zone: Option<String>,
    /// Without any, all is refunded.
    #[serde(skip_serializing_if = "is_default")]
    refunds: Vec<RefundStep>,
    /// A ticket from an exchange gets no more back than the old one would have.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) percent_max: Option<u32>,
    /// Outside its group or season the seat would have cost this much.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) single_price: Option<Money>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) needs_approval: bool,
    #[serde(skip_serializing_if = "is_default")]
    pub pass: PassDetails,
    /// This agent has taken the money, and only it pays any back.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) agent: Option<String>,
    /// See [`TariffRule::per_paid_ticket`](crate::setup::TariffRule::per_paid_ticket).
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) per_paid_ticket: Option<u32>,
    /// See [`TariffRule::set_size`](crate::setup::TariffRule::set_size).
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) set_size: Option<u32>,
    /// See [`SeatWish::member`](crate::shop::purchase::SeatWish::member). Only a tariff for members has it.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) member: Option<u64>,
    /// It is the name under which the ticket was ordered. The server moves it to the sold ticket.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) holder: String,
    /// Its show and its tariff had these names, and a promotion for one of them is for this ticket too.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) former_titles: Vec<String>,
}

impl TicketTerms {
    pub(crate) fn of_session(setup: &VenueSetup, show: &Show, session: &Session) -> TicketTerms {
        let rules = setup.refunds.iter().filter(|rule| rule.rules == show.rules);
        TicketTerms {
            show: show.id,
            starts: Some(session.starts),
            former_titles: setup.former_titles.get(&show.id).cloned().unwrap_or_default(),
            was_edited: session.latest_end.is_some(),
            refunds: rules.map(|rule| RefundStep { days: rule.days, percent: rule.percent }).collect(),
            ..TicketTerms::default()
        }
    }

    pub(crate) fn of_pass(pass: PassDetails) -> TicketTerms {
        TicketTerms { pass, ..TicketTerms::default() }
    }

    pub(crate) fn allows_start(&self, starts: NaiveDateTime) -> bool {
        self.starts.is_none_or(|printed| (printed..=printed + DELAY_MAX).contains(&starts))
    }

    pub(crate) fn allows_refunds(&self) -> bool {
        self.refunds.is_empty() || self.refunds.iter().any(|step| step.percent > 0)
    }

    /// Returns a sentence for buyers.
    pub(crate) fn refunds_in_words(&self, l10n: &Localizer) -> String {
        let mut steps =
            if self.refunds.is_empty() { vec![RefundStep { days: 0, percent: 100 }] } else { self.refunds.clone() };
        steps.retain(|step| step.percent > 0);
        steps.sort_by_key(|step| std::cmp::Reverse(step.days));
        let in_words = |step: &RefundStep| {
            let key = if step.days == 0 { "terms-until-start" } else { "terms-until-day" };
            l10n.tr_with(key, [("percent", step.percent.into()), ("days", step.days.into())])
        };
        if steps.is_empty() {
            return l10n.tr("terms-no-refunds");
        }
        l10n.tr_with("terms-refunds", [("steps", Vec::from_iter(steps.iter().map(in_words)).join(", ").into())])
    }

    /// Returns the refund in per cent, `days` calendar days before the session's day.
    pub(crate) fn refund_percent(&self, days: i64) -> u32 {
        if self.refunds.is_empty() {
            return 100;
        }
        let reached = self.refunds.iter().filter(|step| i64::from(step.days) <= days);
        reached.max_by_key(|step| step.days).map_or(0, |step| step.percent)
    }
}
