//! Promotions: one engine for tills, stores and the head office.
//!
//! A [`Promotion`] names goods, a [`Condition`] and an [`Offer`]. [`PromotionRules::apply`] says what comes off each line of a
//! [`Basket`], and what became of every promotion that was considered. `docs/guides/promotions.md` has the rules
//! of conflict.
//!
//! Invariants:
//! - PR-1 What comes off a line never takes it below its least price, or below zero.
//! - PR-2 The order of the lines changes nothing, unless a condition names the position or the time of a line.
//! - PR-3 Of promotions with equal priority the customer gets the cheapest combination, so one more never makes a basket
//!   dearer. [`PromotionOutcome::is_cheapest`] is false where that cannot be promised.
//! - PR-4 Conditions look at regular prices, so no promotion can switch another one off, unless that one asks for
//!   [`Promotion::after_discounts`].

mod basket;
mod basket_index;
mod checks;
mod condition;
pub mod coupon;
mod deal;
mod engine;
mod goods;
mod offers;
mod outcome;
mod pieces;
mod renaming;
mod search;
mod settle;
mod stacking;

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDateTime;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::ids::StoreId;
use crate::loyalty::phone;
use crate::require;
use crate::schema::offer_schema;
use crate::validation::{ValidationError, check_count, check_range, check_text};

pub use basket::{Basket, BasketCustomer, BasketLine, LineFacts, SaleContext};
pub use condition::Condition;
pub use deal::Percent;
pub use engine::apply as apply_promotions;
pub use goods::PromotionGoods;
pub use offers::Offer;
pub use outcome::{
    ConsideredPromotion, PromotionOutcome, PromotionShare, PromotionSummary, PromotionUse, PromotionVerdict,
};

/// Stands on a line for the members' or the staff's price of a price document.
pub const CARD_PRICE: u32 = 0;
/// A coupon has five digits for it.
pub const ID_MAX: u32 = 99_999;
/// The group of customers who pay staff prices.
pub const STAFF: &str = "staff";
pub const NAME_CHARS_MAX: usize = 80;
/// Stores and zones that a promotion or a price document names.
pub const PLACES_MAX: usize = 1_000;
/// Stores in zones and cards in groups together; they travel as one row.
const MEMBERS_MAX: usize = 15_000;
const PRIORITY_MAX: u32 = 99;
const PAYER_CHECKS: [&str; 9] =
    ["member", "customers", "birthday", "coupon", "code", "tender", "points", "receipt", "till"];

/// An offer on some goods, and the conditions under which tills give it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Promotion {
    /// From 1 to [`ID_MAX`].
    #[serde(default)]
    pub id: u32,
    /// What cashiers and customers read.
    pub name: String,
    /// In each store's own time; `until` is exclusive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<NaiveDateTime>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<NaiveDateTime>,
    /// Codes of stores and names of zones; empty: the whole chain.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub stores: BTreeSet<String>,
    #[serde(default)]
    pub goods: PromotionGoods,
    #[schemars(schema_with = "offer_schema")]
    pub offer: Offer,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub when: Option<Condition>,
    #[serde(default)]
    pub combine: CombineMode,
    /// A higher one takes its goods first, even if a lower one would be cheaper.
    #[serde(default)]
    pub priority: u32,
    /// Times are those at which each line was entered, not the one at which the receipt was opened.
    #[serde(default)]
    pub line_time: bool,
    /// Its sums, such as "from 100", count what goods cost after the promotions that do not have this flag. Tills of
    /// earlier releases do not give a promotion that has it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub after_discounts: bool,
    #[serde(default)]
    pub limits: PromotionLimits,
    /// A till prints a coupon of this promotion with each sale that meets this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub issue: Option<Condition>,
    /// The key of its coupons' check digits.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub secret: String,
}

/// What a promotion does when others are for the same goods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::VariantArray, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum CombineMode {
    /// A piece gets one such promotion, and those that stack on top of it.
    #[default]
    BestPrice,
    /// The same, but nothing goes on top.
    Exclusive,
    /// It comes off what the others have left.
    Stack,
    /// The same, but it skips pieces that have a promotion of a higher priority. Tills of earlier releases do not give
    /// such a promotion.
    StackInPriority,
}

impl CombineMode {
    pub(crate) fn stacks(self) -> bool {
        matches!(self, CombineMode::Stack | CombineMode::StackInPriority)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(inline)]
pub struct PromotionLimits {
    /// Pieces, kilograms or sets on one receipt.
    pub receipt: Option<u32>,
    /// Receipts of one customer. This limit and those below are counted by the head office.
    pub customer: Option<u32>,
    pub customer_day: Option<u32>,
    /// Receipts of the whole chain.
    pub day: Option<u32>,
    pub total: Option<u32>,
    /// A till that cannot reach the head office grants the promotion, and takes its coupons, all the same.
    pub unchecked: bool,
}

impl PromotionLimits {
    fn check(&self) -> Result<(), ValidationError> {
        for (field, limit) in [
            ("limit_receipt", self.receipt),
            ("limit_customer", self.customer),
            ("limit_customer_day", self.customer_day),
            ("limit_day", self.day),
            ("limit_total", self.total),
        ] {
            if let Some(limit) = limit {
                check_range(field, limit, 1..=u32::MAX)?;
            }
        }
        Ok(())
    }
}

impl Promotion {
    pub fn new(id: u32, name: impl Into<String>, offer: Offer) -> Promotion {
        Promotion {
            id,
            name: name.into(),
            from: None,
            until: None,
            stores: BTreeSet::new(),
            goods: PromotionGoods::default(),
            offer,
            when: None,
            combine: CombineMode::default(),
            priority: 0,
            line_time: false,
            after_discounts: false,
            limits: PromotionLimits::default(),
            issue: None,
            secret: String::new(),
        }
    }

    pub fn runs_at(&self, at: NaiveDateTime) -> bool {
        self.from.is_none_or(|from| from <= at) && self.until.is_none_or(|until| at < until)
    }

    /// The same promotion for all times and stores.
    #[must_use]
    pub fn timeless(&self) -> Promotion {
        Promotion { from: None, until: None, stores: BTreeSet::new(), ..self.clone() }
    }

    /// Whether its condition has this check, such as "tender".
    pub fn asks(&self, word: &str) -> bool {
        self.when.iter().flat_map(Condition::checks).any(|(own, _)| own == word)
    }

    /// Whether it depends on who pays, where or how, or on a counter. A restaurant's check cannot know that.
    pub fn needs_payer(&self) -> bool {
        PAYER_CHECKS.iter().any(|word| self.asks(word)) || !self.uses(NaiveDateTime::default(), "").is_empty()
    }

    /// Whether such a check has this argument, in any case.
    pub fn names(&self, word: &str, argument: &str) -> bool {
        let checks = self.when.iter().flat_map(Condition::checks).filter(|(own, _)| *own == word);
        checks.flat_map(|(_, arguments)| arguments).any(|own| goods::is_same(own, argument))
    }

    /// The counters at the head office that a receipt with this promotion uses, without that of a coupon.
    pub fn uses(&self, at: NaiveDateTime, customer: &str) -> Vec<PromotionUse> {
        let id = self.id;
        let day = at.date();
        let limits = self.limits;

        let mut uses = Vec::new();
        if let Some(max) = limits.customer {
            uses.push(PromotionUse { key: format!("{id}/customer/{customer}"), max });
        }
        if let Some(max) = limits.customer_day {
            uses.push(PromotionUse { key: format!("{id}/customer/{customer}/{day}"), max });
        }
        if let Some(max) = limits.day {
            uses.push(PromotionUse { key: format!("{id}/day/{day}"), max });
        }
        if let Some(max) = limits.total {
            uses.push(PromotionUse { key: format!("{id}/total"), max });
        }
        uses
    }

    /// What the head office demands of every promotion; the engine relies on it.
    pub fn check(&self) -> Result<(), ValidationError> {
        check_range("id", self.id, 1..=ID_MAX)?;
        check_text("name", &self.name, NAME_CHARS_MAX)?;
        require!(self.from.zip(self.until).is_none_or(|(from, until)| from < until), "until", "bad-period");
        check_count("stores", self.stores.len(), PLACES_MAX)?;
        check_range("priority", self.priority, 0..=PRIORITY_MAX)?;
        self.goods.check()?;
        self.offer.check(self)?;
        self.limits.check()?;
        require!(self.issue.is_none() || self.asks("coupon"), "issue", "bad-issue");
        require!(!self.asks("coupon") || !self.secret.is_empty(), "secret", "bad-empty");
        Ok(())
    }
}

/// Named sets of stores and of customers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(inline)]
pub struct TargetGroups {
    /// The codes of each zone's stores.
    pub zones: BTreeMap<String, BTreeSet<String>>,
    /// The card or phone numbers of each group.
    pub customers: BTreeMap<String, BTreeSet<String>>,
}

impl TargetGroups {
    /// The store and its zones, the most specific first.
    pub fn places<'a>(&'a self, store: &'a StoreId) -> Vec<&'a str> {
        let mut zones: Vec<_> = self.zones.iter().filter(|(_, stores)| stores.contains(store.as_str())).collect();
        zones.sort_by_key(|(_, stores)| stores.len());
        std::iter::once(store.as_str()).chain(zones.into_iter().map(|(name, _)| name.as_str())).collect()
    }

    /// Lists the groups that have this card, or this phone however it is typed.
    pub fn of_customer<'a>(&'a self, number: &'a str) -> impl Iterator<Item = &'a String> {
        let spellings = if self.customers.is_empty() { Vec::new() } else { phone::spellings(number) };
        let is_among = move |members: &BTreeSet<String>| spellings.iter().any(|spelling| members.contains(spelling));
        self.customers.iter().filter(move |(_, members)| is_among(members)).map(|(name, _)| name)
    }

    pub fn check(&self) -> Result<(), ValidationError> {
        let all = || self.zones.iter().chain(&self.customers);
        check_count("members", all().map(|(_, members)| members.len() + 1).sum(), MEMBERS_MAX)?;
        all().try_for_each(|(name, _)| check_text("name", name, NAME_CHARS_MAX))
    }
}

/// Everything that the head office has published about promotions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PromotionRules {
    /// Each has passed [`Promotion::check`].
    pub promotions: Vec<Promotion>,
    pub groups: TargetGroups,
}

impl PromotionRules {
    /// Those for this store, whatever their time.
    pub fn of_store<'a>(&'a self, store: &'a StoreId) -> impl Iterator<Item = &'a Promotion> {
        let places = self.groups.places(store);
        let is_here = move |promotion: &&Promotion| {
            promotion.stores.is_empty() || places.iter().any(|own| promotion.stores.contains(*own))
        };
        self.promotions.iter().filter(is_here)
    }

    pub fn apply(&self, store: &StoreId, basket: &Basket) -> PromotionOutcome {
        engine::apply(self.of_store(store), basket)
    }

    /// The promotions of which this sale earns a coupon.
    pub fn issued<'a>(&'a self, store: &'a StoreId, basket: &'a Basket) -> impl Iterator<Item = &'a Promotion> {
        self.of_store(store).filter(|promotion| {
            promotion.runs_at(basket.occasion.at)
                && promotion.issue.as_ref().is_some_and(|condition| condition.holds(promotion, basket))
        })
    }
}
