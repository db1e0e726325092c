//! Loyalty programmes: what a receipt earns, how much of it may be paid with points, and what a return does to both.
//!
//! The head office publishes the programmes, so an offline till computes the same as the head office does later. Points
//! are written as [`Money`]: one point is 1.00. The business day of the receipt decides which version of a programme
//! applies; a return uses the programme and the facts of the day of sale.
//!
//! Invariants:
//! - LOY-1 Only money earns points: the part of a line that was paid with points earns nothing.
//! - LOY-2 All returns of a receipt put back exactly the points that paid for it, and take back exactly what it earned.
//! - LOY-3 No rule gives more for fewer goods, so no partial return gives points.
//!
//! Points are given in steps of the programme's decimals and rounded down once per rule, here and nowhere else.

mod burn;
mod check;
mod earn;
mod expiry;
pub mod gift;
pub mod limits;
pub mod phone;
mod returned;
mod tiers;

use chrono::{Days, NaiveDate, NaiveTime};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

use crate::ids::ItemCode;
use crate::money::Money;
use crate::quantity::Quantity;

pub use burn::{BurnRefusal, BurnRule, burn_max, spread_burn};
pub use check::check_all;
pub use earn::{BirthdayWindow, EarnCondition, EarnFormula, EarnRule, Stacking, earn};
pub use expiry::{Expiry, expires_on};
pub use returned::{Clawback, ClawbackSplit, OriginalLine, put_back, settle, take_back};
pub use tiers::{Tier, TierBasis, Tiers};

/// The most that one rule gives for one receipt: the same limit as for an amount on a receipt.
pub const POINTS_MAX: Money = crate::limits::AMOUNT_MAX;

/// One version of a programme.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoyaltyProgramme {
    /// The number under which the points are kept; versions of one programme share it.
    pub asset: u32,
    pub name: String,
    /// The first business day.
    pub from: NaiveDate,
    /// The last business day; none: until a later version begins.
    #[serde(default)]
    pub until: Option<NaiveDate>,
    /// Decimals of points that are given: 0 to 2.
    #[serde(default)]
    pub decimals: u32,
    #[serde(default)]
    pub campaigns: Vec<Campaign>,
    #[serde(default)]
    pub earn: Vec<EarnRule>,
    /// Most points that a customer earns on a business day; none: no such limit.
    #[serde(default)]
    pub day_max: Option<Money>,
    #[serde(default)]
    pub burn: BurnRule,
    #[serde(default)]
    pub tiers: Tiers,
    /// Days from the receipt to the day on which its points can be spent.
    #[serde(default)]
    pub activation_days: u32,
    /// Counted from the day on which points can be spent.
    #[serde(default)]
    pub expiry: Expiry,
    #[serde(default)]
    pub clawback: Clawback,
    /// Most change that a customer may take in points on one receipt; zero: none.
    #[serde(default)]
    pub change_to_points_max: Money,
}

/// Who bears the cost of points.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Campaign {
    pub id: u32,
    pub name: String,
    /// Points that it may give in total; none: no limit.
    #[serde(default)]
    pub budget: Option<Money>,
}

/// A line of a receipt as programmes see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoyaltyLine {
    pub code: ItemCode,
    #[serde(default)]
    pub group: Option<String>,
    pub quantity: Quantity,
    /// What is paid for it in money, after all discounts and points.
    pub amount: Money,
    /// The part of it that is paid with points, in money.
    #[serde(default)]
    pub points: Money,
    /// Neither earns points nor can be paid with them: a gift card, a deposit, whatever a law excludes.
    #[serde(default)]
    pub excluded: bool,
}

/// Which goods a rule applies to. No items and no groups: all of them. A group includes those below it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LoyaltyGoods {
    pub items: Vec<ItemCode>,
    pub groups: Vec<String>,
    pub except_items: Vec<ItemCode>,
    pub except_groups: Vec<String>,
}

impl LoyaltyGoods {
    pub fn have(&self, line: &LoyaltyLine) -> bool {
        let among = |items: &[ItemCode], groups: &[String]| {
            let has = |own: &String| groups.iter().any(|group| crate::item::group::is_within(own, group));
            items.contains(&line.code) || line.group.as_ref().is_some_and(has)
        };
        let named = (self.items.is_empty() && self.groups.is_empty()) || among(&self.items, &self.groups);
        named && !line.excluded && !among(&self.except_items, &self.except_groups)
    }
}

/// The customer's data and the time at payment. Stored with the sale, because its returns need the same facts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerFacts {
    /// The business day.
    pub day: NaiveDate,
    /// Local time.
    pub at: NaiveTime,
    /// Name of the tier; empty: none.
    #[serde(default)]
    pub tier: String,
    /// Month and day.
    #[serde(default)]
    pub birthday: Option<(u32, u32)>,
    #[serde(default)]
    pub first_purchase: bool,
    /// The customer who referred this one.
    #[serde(default)]
    pub referred_by: Option<u64>,
    /// Points that the customer has already earned on this business day, as far as this node knows.
    #[serde(default)]
    pub earned_today: Money,
    /// Each campaign with a budget may still give this much.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub budgets: BTreeMap<u32, Money>,
    /// When each campaign last awarded points to this customer, as far as this node knows.
    #[serde(default)]
    pub given: Vec<PastAward>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastAward {
    pub campaign: u32,
    pub day: NaiveDate,
}

/// Points that a receipt earns by one rule, with their terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Award {
    pub campaign: u32,
    /// Name of the rule.
    pub rule: String,
    pub amount: Money,
    /// The recipient, if it is not the buyer.
    #[serde(default)]
    pub to: Option<u64>,
    /// The first day on which it can be spent.
    pub activates_on: NaiveDate,
    /// The last day on which it can be spent.
    #[serde(default)]
    pub expires_on: Option<NaiveDate>,
}

impl LoyaltyProgramme {
    pub fn counts_on(&self, day: NaiveDate) -> bool {
        self.from <= day && self.until.is_none_or(|until| day <= until)
    }

    /// The smallest fraction of a point that is given, in minor units.
    fn unit_minor(&self) -> i128 {
        10_i128.pow(crate::money::MONEY_SCALE.saturating_sub(self.decimals))
    }

    /// How much of `change` a customer may take in points, and how many points that is.
    pub fn change_to_points(&self, change: Money) -> Option<(Money, Money)> {
        let money = change.min(self.change_to_points_max);
        let points = self.burn.points_within(money);
        (money.is_positive() && points.is_positive()).then_some((money, points))
    }
}

/// The version of the programme of `asset` that applies on a business day: of several, the one that began last.
pub fn programme_on(programmes: &[LoyaltyProgramme], asset: u32, day: NaiveDate) -> Option<&LoyaltyProgramme> {
    let counts = |programme: &&LoyaltyProgramme| programme.asset == asset && programme.counts_on(day);
    programmes.iter().filter(counts).max_by_key(|programme| programme.from)
}

pub fn days_after(day: NaiveDate, days: u32) -> NaiveDate {
    day.checked_add_days(Days::new(u64::from(days))).unwrap_or(NaiveDate::MAX)
}

fn days_before(day: NaiveDate, days: u32) -> NaiveDate {
    day.checked_sub_days(Days::new(u64::from(days))).unwrap_or(NaiveDate::MIN)
}

fn points_of(minor: i128) -> Money {
    let clamped = minor.clamp(0, i128::from(POINTS_MAX.minor()));
    Money::from_minor(i64::try_from(clamped).expect("the most points fit into money"))
}
