//! Tiers: a customer moves up at once, and down only when the tier's keep period is over.
//!
//! A tier is held on a day if its threshold was met on that day or on one of the `keep_days` before. So the tier is a
//! function of the customer's documents alone: recomputing it, on any day and in any order, gives the same result.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use domain::loyalty::{LoyaltyProgramme, Tier, TierBasis, Tiers, days_after, programme_on};
use domain::money::Money;
use serde::{Deserialize, Serialize};

/// The tiers that apply on a day, and the sums that they depend on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TiersToday {
    pub tiers: Tiers,
    /// The programme whose points are added up. Without one, the money that was paid is added up.
    pub points_asset: Option<u32>,
    pub day: NaiveDate,
}

impl TiersToday {
    /// Among the programmes that apply on `day` and have tiers, the one with the lowest number decides.
    pub fn find(programmes: &[LoyaltyProgramme], day: NaiveDate) -> Option<TiersToday> {
        let programme = programmes
            .iter()
            .filter_map(|version| programme_on(programmes, version.asset, day))
            .filter(|programme| !programme.tiers.levels.is_empty())
            .min_by_key(|programme| programme.asset)?;
        let points_asset = (programme.tiers.by == TierBasis::Points).then_some(programme.asset);
        Some(TiersToday { tiers: programme.tiers.clone(), points_asset, day })
    }

    /// Purchases before this day cannot affect a tier.
    pub fn history_start(&self) -> NaiveDate {
        self.day - chrono::Days::new(u64::from(self.tiers.history_days()))
    }
}

/// A tier that was given by hand, or is known from history that is no longer kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldTier {
    pub tier: String,
    /// The last day on which its threshold was met, or the day on which it was given.
    pub since: NaiveDate,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TierNow {
    pub current: Option<String>,
    /// The tier that today's sum of the period is enough for: it applies when the current tier ends.
    pub projected: Option<String>,
    /// The tier above the current one.
    pub next: Option<NextTier>,
    /// The last day of the current tier if nothing more is bought; none: for ever, or there is no tier.
    pub keeps_until: Option<NaiveDate>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextTier {
    pub tier: String,
    /// What is still missing today.
    pub missing: Money,
}

/// Days with the same sum, both ends included.
struct Span {
    from: NaiveDate,
    until: NaiveDate,
    sum: Money,
}

/// The tier on `today`. `history` has sums of business days in any order, negative for returns; later days are ignored.
pub fn tier(tiers: &Tiers, history: &[(NaiveDate, Money)], today: NaiveDate, held: Option<&HeldTier>) -> TierNow {
    let spans = spans(tiers, history, today);
    let sum = spans.iter().find(|span| span.from <= today && today <= span.until).map_or(Money::ZERO, |span| span.sum);
    let by_hand =
        |tier: &Tier| held.filter(|held| held.tier == tier.name && held.since <= today).map(|held| held.since);
    let until = |tier: &Tier| holds_until(tier, &spans, today, by_hand(tier));
    let level = tiers.levels.iter().rposition(|tier| until(tier).is_some_and(|until| today <= until));
    let current = level.map(|level| &tiers.levels[level]);
    let next = tiers.levels.get(level.map_or(0, |level| level + 1));
    TierNow {
        current: current.map(|tier| tier.name.clone()),
        projected: tiers.levels.iter().rfind(|tier| tier.from <= sum).map(|tier| tier.name.clone()),
        next: next.map(|tier| NextTier { tier: tier.name.clone(), missing: (tier.from - sum).max(Money::ZERO) }),
        keeps_until: current.and_then(until).filter(|until| *until != NaiveDate::MAX),
    }
}

/// The sums of the period as time passes and nothing more is bought.
fn spans(tiers: &Tiers, history: &[(NaiveDate, Money)], today: NaiveDate) -> Vec<Span> {
    let mut changes: BTreeMap<NaiveDate, Money> = BTreeMap::from([(NaiveDate::MIN, Money::ZERO)]);
    for (day, amount) in history.iter().filter(|(day, _)| *day <= today) {
        *changes.entry(*day).or_default() += *amount;
        *changes.entry(days_after(*day, tiers.period_days)).or_default() -= *amount;
    }
    let ends = changes.keys().skip(1).map(|next| next.pred_opt().unwrap_or(NaiveDate::MIN)).chain([NaiveDate::MAX]);
    let mut sum = Money::ZERO;
    let span = |((from, change), until): ((&NaiveDate, &Money), NaiveDate)| {
        sum += *change;
        Span { from: *from, until, sum }
    };
    changes.iter().zip(ends).map(span).collect()
}

/// The last day of the unbroken run of days on which the tier is held; `today` may be one of them.
fn holds_until(tier: &Tier, spans: &[Span], today: NaiveDate, by_hand: Option<NaiveDate>) -> Option<NaiveDate> {
    let mut until = by_hand.map(|since| days_after(since, tier.keep_days));
    for span in spans.iter().filter(|span| tier.from <= span.sum) {
        // If the threshold is met again only after the tier has ended, that is a new run.
        let goes_on = span.from <= today || until.is_some_and(|until| span.from <= days_after(until, 1));
        if goes_on {
            until = until.max(Some(days_after(span.until, tier.keep_days)));
        }
    }
    until
}
