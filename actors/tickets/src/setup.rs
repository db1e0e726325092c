//! What a manager sets once: shows, prices, refund rules, seasons, passes and gates. Things refer to each other by name.

use std::collections::BTreeSet;

use chrono::{NaiveDateTime, SubsecRound, TimeDelta};
use domain::ids::TillId;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::require;
use domain::tax::TaxClassId;
use domain::validation::{ValidationError, is_plain};
use domain::vat::VatRate;
use serde::{Deserialize, Serialize};

use crate::plan::NAME_CHARS_MAX;
use crate::programme::Session;
use crate::ticket::TICKETS_MAX;

const ROWS_MAX: usize = 1_000;
const MINUTES_MAX: u32 = 7 * 24 * 60;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Show {
    pub name: String,
    pub minutes: u32,
    pub vat: VatRate,
    /// With a class, `vat` is its rate when this was saved, and tills go by the class.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tax_class: Option<TaxClassId>,
    /// Printed as "16+".
    pub age: Option<u8>,
    /// The film's distribution certificate, for the box-office export.
    #[serde(default)]
    pub certificate: String,
    /// The name of its refund rules. Without any, all is refunded until the start.
    #[serde(default)]
    pub rules: String,
}

/// A seat that no price of its session's scale fits is not for sale.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketPrice {
    pub scale: String,
    /// Empty: every zone that has no price of its own in this scale.
    #[serde(default)]
    pub zone: String,
    pub tariff: String,
    pub price: Money,
    /// For groups: the least number of tickets at this tariff for one session in one receipt.
    pub least: Option<u32>,
}

/// From `days` calendar days before the session's day, `percent` is refunded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundRule {
    pub rules: String,
    pub days: u32,
    pub percent: u32,
}

/// One seat in several sessions, for one price.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Season {
    pub name: String,
    pub price: Money,
    /// How many sessions of each series, as "3 Opera".
    pub sessions: Vec<String>,
    /// Empty: any.
    #[serde(default)]
    pub zone: String,
}

impl Season {
    /// Series with their counts. What cannot be read is left out, and refused by [`VenueSetup::check`].
    pub fn groups(&self) -> Vec<(&str, u32)> {
        let groups = self.sessions.iter().filter_map(|text| text.split_once(' '));
        groups
            .filter_map(|(count, series)| Some((series.trim(), count.parse().ok().filter(|count| *count > 0)?)))
            .collect()
    }
}

/// Visits without a seat or a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pass {
    pub name: String,
    pub price: Money,
    pub vat: VatRate,
    /// With a class, `vat` is its rate when this was saved, and tills go by the class.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tax_class: Option<TaxClassId>,
    pub visits: u8,
    /// Days count from the day of the sale, which is the first.
    pub days: u32,
    pub hall: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gate {
    pub name: String,
    /// The machine that stands there and can work without a line. `None`: ushers use the page.
    pub till: Option<u32>,
    /// Halls and zones; empty for all.
    #[serde(default)]
    pub admits: Vec<String>,
}

impl Gate {
    pub fn till(&self) -> Option<TillId> {
        self.till.map(TillId)
    }

    pub(crate) fn admits(&self, hall: &str, zone: &str) -> bool {
        self.admits.is_empty() || self.admits.iter().any(|name| name == hall || name == zone)
    }
}

/// An event in pretix whose signed tickets the gates accept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PretixEvent {
    /// As pretix's interface gives it.
    pub key: String,
    /// Ids of the products that admit.
    pub products: Vec<String>,
    pub hall: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct VenueSetup {
    pub shows: Vec<Show>,
    pub prices: Vec<TicketPrice>,
    pub refunds: Vec<RefundRule>,
    pub seasons: Vec<Season>,
    pub passes: Vec<Pass>,
    pub gates: Vec<Gate>,
    pub pretix: Vec<PretixEvent>,
    /// How long seats in an open receipt are held, until its payment begins.
    pub hold_minutes: u32,
    /// Reservations and agents' quotas end this long before the start.
    pub release_minutes: u32,
    pub doors_minutes: u32,
    /// How much of a session the public page may reserve; 0 closes the page.
    pub public_percent: u32,
    /// The most seats that one visitor of the public page may hold, in all sessions together; 0 for no limit.
    pub visitor_seats: u32,
    /// A reservation from the public page ends after this long; 0 keeps it as long as any other.
    pub collect_hours: u32,
}

impl Default for VenueSetup {
    fn default() -> VenueSetup {
        VenueSetup {
            shows: Vec::new(),
            prices: Vec::new(),
            refunds: Vec::new(),
            seasons: Vec::new(),
            passes: Vec::new(),
            gates: Vec::new(),
            pretix: Vec::new(),
            hold_minutes: 10,
            release_minutes: 30,
            doors_minutes: 45,
            public_percent: 0,
            visitor_seats: 20,
            collect_hours: 72,
        }
    }
}

fn check_range(name: &str, number: u32, least: u32, most: u32) -> Result<(), ValidationError> {
    require!((least..=most).contains(&number), "", "bad-range", name = name, given = number, min = least, max = most);
    Ok(())
}

fn check_price(name: &str, price: Money) -> Result<(), ValidationError> {
    let is_right = (Money::ZERO..=AMOUNT_MAX).contains(&price);
    require!(is_right, "", "bad-range", name = name, given = price, min = 0, max = AMOUNT_MAX);
    Ok(())
}

pub(crate) fn check_name(name: &str) -> Result<(), ValidationError> {
    require!(is_plain(name, NAME_CHARS_MAX), "", "bad-name", name = name, max = NAME_CHARS_MAX);
    Ok(())
}

fn check_distinct(names: impl Iterator<Item = String>) -> Result<(), ValidationError> {
    let mut seen = BTreeSet::new();
    for name in names {
        require!(seen.len() < ROWS_MAX, "", "bad-many-rows", max = ROWS_MAX);
        require!(seen.insert(name.clone()), "", "bad-twice", name = name);
    }
    Ok(())
}

impl VenueSetup {
    pub fn show(&self, name: &str) -> Option<&Show> {
        self.shows.iter().find(|show| show.name == name)
    }

    pub(crate) fn season(&self, name: &str) -> Option<&Season> {
        self.seasons.iter().find(|season| season.name == name)
    }

    pub(crate) fn pass(&self, name: &str) -> Option<&Pass> {
        self.passes.iter().find(|pass| pass.name == name)
    }

    /// The tariffs of a zone, the usual one first.
    pub fn tariffs(&self, scale: &str, zone: &str) -> Vec<&TicketPrice> {
        let of = |zone: &str| {
            self.prices.iter().filter(|price| price.scale == scale && price.zone == zone).collect::<Vec<_>>()
        };
        Some(of(zone)).filter(|own| !own.is_empty()).unwrap_or_else(|| of(""))
    }

    /// Returns the refund in per cent, `days` calendar days before the session's day.
    pub fn refund(&self, show: &Show, days: i64) -> u32 {
        let rules = self.refunds.iter().filter(|rule| rule.rules == show.rules && i64::from(rule.days) <= days);
        rules.max_by_key(|rule| rule.days).map_or(if show.rules.is_empty() { 100 } else { 0 }, |rule| rule.percent)
    }

    /// When the session's reservations and quotas end.
    pub fn released(&self, session: &Session) -> NaiveDateTime {
        session.starts - TimeDelta::minutes(self.release_minutes.into())
    }

    /// When a reservation ends that the public page takes now.
    pub(crate) fn collected_by(&self, session: &Session, now: crate::VenueTime) -> NaiveDateTime {
        let term = now.naive_local().trunc_subsecs(0) + TimeDelta::hours(self.collect_hours.into());
        if self.collect_hours == 0 { self.released(session) } else { term.min(self.released(session)) }
    }

    pub fn gate_at(&self, till: TillId) -> Option<&Gate> {
        self.gates.iter().find(|gate| gate.till() == Some(till))
    }

    pub(crate) fn check(&self) -> Result<(), ValidationError> {
        check_distinct(self.shows.iter().map(|show| show.name.clone()))?;
        check_distinct(self.prices.iter().map(|price| format!("{}, {}, {}", price.scale, price.zone, price.tariff)))?;
        check_distinct(self.refunds.iter().map(|rule| format!("{}, {}", rule.rules, rule.days)))?;
        check_distinct(
            self.seasons
                .iter()
                .map(|season| season.name.clone())
                .chain(self.passes.iter().map(|pass| pass.name.clone())),
        )?;
        check_distinct(self.gates.iter().map(|gate| gate.name.clone()))?;
        check_distinct(self.gates.iter().filter_map(|gate| gate.till.map(|till| till.to_string())))?;
        for Show { name, minutes, rules, certificate, .. } in &self.shows {
            check_name(name)?;
            check_range(name, *minutes, 1, MINUTES_MAX)?;
            if !certificate.is_empty() {
                check_name(certificate)?;
            }
            require!(
                rules.is_empty() || self.refunds.iter().any(|rule| rule.rules == *rules),
                "",
                "bad-unknown",
                name = rules
            );
        }
        for TicketPrice { scale, tariff, price, least, .. } in &self.prices {
            check_name(scale)?;
            check_name(tariff)?;
            check_price(tariff, *price)?;
            check_range(tariff, least.unwrap_or(1), 1, TICKETS_MAX as u32)?;
        }
        for RefundRule { rules, percent, .. } in &self.refunds {
            check_name(rules)?;
            check_range(rules, *percent, 0, 100)?;
        }
        for season @ Season { name, price, sessions, .. } in &self.seasons {
            let groups = season.groups();
            require!(!groups.is_empty() && groups.len() == sessions.len(), "", "bad-season", name = name);
            check_distinct(groups.iter().map(|(series, _)| (*series).to_owned()))?;
            check_name(name)?;
            check_price(name, *price)?;
            check_range(name, groups.iter().fold(0, |sum, (_, count)| count.saturating_add(sum)), 1, 100)?;
        }
        for Pass { name, price, visits, days, .. } in &self.passes {
            check_name(name)?;
            check_price(name, *price)?;
            check_range(name, (*visits).into(), 1, 100)?;
            check_range(name, *days, 1, 3_660)?;
        }
        self.gates.iter().try_for_each(|gate| check_name(&gate.name))?;
        require!(self.pretix.iter().all(|event| crate::code::pretix::key(&event.key).is_some()), "", "bad-key");
        let minutes = [(self.hold_minutes, 1), (self.release_minutes, 0), (self.doors_minutes, 0)];
        minutes.into_iter().try_for_each(|(minutes, least)| check_range("min", minutes, least, MINUTES_MAX))?;
        check_range("h", self.collect_hours, 0, 366 * 24)?;
        check_range("%", self.public_percent, 0, 100)
    }
}
