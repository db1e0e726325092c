//! Tells the root what the published loyalty settings say: how much each campaign may give in total, which
//! rules limit what one customer gets, which points a purchase keeps alive, and the rules of gift cards.
//!
//! A published budget takes precedence over one that an administrator sets. Programmes of single stores are ignored.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use domain::loyalty::{Expiry, LoyaltyProgramme, programme_on};
use messages::v1::settings::Loyalty;

use crate::machine::award_history::LimitedRules;
use crate::machine::root::Root;
use crate::machine::root::terms::{LoyaltyTerms, PAID_FOR};

/// The campaigns of one programme.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Campaigns {
    pub limited: LimitedRules,
    /// Total points, in minor units, of each campaign that has a budget.
    pub budgets: BTreeMap<u32, i64>,
}

/// By programme number: budgets of the version that applies today, but limits of all versions, so that a new version
/// knows what was given before it.
pub fn campaigns(programmes: &[LoyaltyProgramme], day: NaiveDate) -> BTreeMap<u32, Campaigns> {
    let mut all: BTreeMap<u32, Campaigns> = BTreeMap::new();
    for programme in programmes {
        let entry = all.entry(programme.asset).or_default();
        entry.limited.day |= programme.day_max.is_some();
        let repeatable = programme.earn.iter().filter(|rule| rule.again_after_days > 0);
        entry.limited.campaigns.extend(repeatable.map(|rule| rule.campaign));
    }

    for (asset, entry) in &mut all {
        let today = programme_on(programmes, *asset, day);
        let campaigns = today.iter().flat_map(|programme| &programme.campaigns);
        entry.budgets = campaigns.filter_map(|campaign| Some((campaign.id, campaign.budget?.minor()))).collect();
    }
    all
}

/// By campaign: for how many days after the customer's last purchase its points can be spent.
fn activity_days(programme: &LoyaltyProgramme) -> BTreeMap<u32, u32> {
    let rules = programme.earn.iter().map(|rule| (rule.campaign, rule.expiry.as_ref().unwrap_or(&programme.expiry)));
    let days = |(campaign, expiry): (u32, &Expiry)| match expiry {
        Expiry::AfterActivityDays(days) => Some((campaign, *days)),
        _ => None,
    };
    rules.chain([(PAID_FOR, &programme.expiry)]).filter_map(days).collect()
}

/// Tell the root what it does not know yet. `loyalty` is `None` if the chain has no such settings.
pub fn sync_to_root(root: &mut Root, loyalty: Option<&Loyalty>, day: NaiveDate) {
    let programmes = loyalty.map_or(&[][..], |loyalty| &loyalty.programmes);
    let all = campaigns(programmes, day);
    let today = all.keys().filter_map(|asset| programme_on(programmes, *asset, day));
    let days = today.map(|programme| (programme.asset, activity_days(programme))).filter(|(_, days)| !days.is_empty());
    root.set_terms(LoyaltyTerms { gift: loyalty.map(|loyalty| loyalty.gift.clone()), activity_days: days.collect() });

    for (asset, entry) in &all {
        root.set_limited(*asset, entry.limited.clone());
        for (campaign, budget) in &entry.budgets {
            if root.budget_of(*asset, *campaign) != Some(*budget) {
                root.set_budget(*asset, *campaign, Some(*budget));
            }
        }
    }
}
