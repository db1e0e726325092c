//! Price documents: prices for some stores from a moment on, which a till puts in force by itself.
//!
//! Of the documents that have begun, the one for the most specific place wins: the store, its smallest zone, the chain.
//! Of those for one place the last to begin wins. Without any, the item's own price holds.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use chrono::{DateTime, FixedOffset, NaiveDateTime, TimeDelta};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::ids::ItemCode;
use crate::item::{Item, PastPrice, check_code};
use crate::limits::AMOUNT_MAX;
use crate::money::{Money, Price};
use crate::promotion::{LineFacts, NAME_CHARS_MAX, Percent};
use crate::schema::LOCAL_TIME_PATTERN;
use crate::validation::{ValidationError, check_amount, check_count, check_period, check_range, check_text};
use crate::{require, rounding};

/// A supermarket's whole range.
pub const ROWS_MAX: usize = 30_000;
/// Each item's row repeats them; more stores make a zone.
const PLACES_MAX: usize = 50;
const PACK_MAX: u32 = 10_000;
/// Returns without a receipt look this far back for a lower price.
const RETENTION: TimeDelta = TimeDelta::days(31);

#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, strum::VariantArray, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum PriceKind {
    #[default]
    Retail,
    /// For any customer who shows a card.
    Member,
    Staff,
    /// No promotion goes below it.
    Least,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(inline, extend("required" = ["name", "rows"]))]
pub struct PriceDocument {
    pub id: u32,
    pub name: String,
    pub kind: PriceKind,
    /// With the id of a price list, only the customers on it get these prices. The kind is then `member`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub list: String,
    /// In each store's own time; `until` is exclusive.
    #[schemars(pattern(LOCAL_TIME_PATTERN))]
    pub from: Option<NaiveDateTime>,
    #[schemars(pattern(LOCAL_TIME_PATTERN))]
    pub until: Option<NaiveDateTime>,
    /// Codes of stores and names of zones; empty: the whole chain.
    pub stores: BTreeSet<String>,
    pub rows: Vec<PriceRow>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct PriceRow {
    pub item: ItemCode,
    /// Of a piece or a kilogram, or of the whole pack.
    pub price: Price,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pack: Option<PackPrice>,
}

/// One barcode of an item that has a price of its own.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct PackPrice {
    pub barcode: String,
    pub pieces: u32,
}

impl PriceDocument {
    pub fn check(&self) -> Result<(), ValidationError> {
        check_text("name", &self.name, NAME_CHARS_MAX)?;
        check_period(self.from, self.until)?;
        check_count("stores", self.stores.len(), PLACES_MAX)?;
        require!(self.list.is_empty() || self.kind == PriceKind::Member, "list", "bad-list-kind");
        require!((1..=ROWS_MAX).contains(&self.rows.len()), "rows", "bad-rows", max = ROWS_MAX);
        let mut seen = BTreeSet::new();
        for row in &self.rows {
            check_code("rows", &row.item)?;
            check_amount("rows", row.price.rounded(), AMOUNT_MAX)?;
            require!(!row.price.is_zero(), "rows", "bad-zero-price", given = row.item);
            require!(
                seen.insert((&row.item, row.pack.as_ref().map(|pack| &pack.barcode))),
                "rows",
                "bad-twice",
                given = row.item
            );
            if let Some(pack) = &row.pack {
                check_range("rows", pack.pieces, 1..=PACK_MAX)?;
                require!(
                    self.kind == PriceKind::Retail && row.price.exact().is_some(),
                    "rows",
                    "bad-pack",
                    given = row.item
                );
            }
        }
        Ok(())
    }
}

/// `price` raised or lowered by a percentage from −100 to 1,000.
pub fn changed_by(price: Price, percent: Percent) -> Option<Money> {
    let hundredths = Some(percent.hundredths()).filter(|value| (-10_000..=100_000).contains(value))?;
    Some(rounding::share(price.rounded(), 10_000 + hundredths, 10_000))
}

/// The lowest price from `price` up that ends as `ending` does: 123.40 with 0.99 is 123.99, and with 9.00 it is 129.00.
pub fn with_ending(price: Money, ending: Money) -> Money {
    let step = 10_i64.pow(ending.minor().checked_ilog10().map_or(0, |digits| digits + 1).max(2));
    price + Money::from_minor((ending.minor() - price.minor()).rem_euclid(step))
}

/// All that documents say about one item: a row of the dataset of prices.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemPrices {
    pub entries: Vec<PriceEntry>,
    /// It has the prices of each price list, by its id. They stand apart so that an older till gives them to nobody.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub lists: BTreeMap<String, ItemPrices>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PriceEntry {
    pub document: u32,
    /// The version of the dataset with which the whole document was published.
    pub version: u64,
    pub kind: PriceKind,
    pub from: NaiveDateTime,
    /// It counts as soon as it arrives: `from` is the head office's time, which may be ahead of the store's.
    pub is_at_once: bool,
    pub until: Option<NaiveDateTime>,
    pub stores: BTreeSet<String>,
    pub price: Price,
    pub pack: Option<PackPrice>,
}

/// Where and when a price is wanted.
#[derive(Clone, Copy, Debug)]
pub struct PriceQuery<'a> {
    /// From [`crate::promotion::TargetGroups::places`].
    pub places: &'a [&'a str],
    /// By the store's clock.
    pub at: DateTime<FixedOffset>,
    /// Documents of later versions do not count: they have not wholly arrived, or came while the receipt was open.
    pub version: u64,
}

impl PriceEntry {
    fn runs_at(&self, query: PriceQuery<'_>, at: NaiveDateTime) -> bool {
        let has_begun = self.from <= at || (self.is_at_once && at == query.at.naive_local());
        has_begun && self.until.is_none_or(|until| at < until) && self.version <= query.version
    }

    /// A lower rank is more specific, and the whole chain comes last. Returns `None` if the entry is for other places.
    fn place_rank(&self, places: &[&str]) -> Option<usize> {
        if self.stores.is_empty() {
            return Some(usize::MAX);
        }
        places.iter().position(|place| self.stores.contains(*place))
    }
}

impl ItemPrices {
    /// Returns the entries of a price list, or those for everybody if `list` is empty.
    pub fn entries_mut(&mut self, list: &str) -> &mut Vec<PriceEntry> {
        if list.is_empty() { &mut self.entries } else { &mut self.lists.entry(list.to_owned()).or_default().entries }
    }

    pub fn list_price(&self, query: PriceQuery<'_>, list: &str) -> Option<Price> {
        self.lists.get(list)?.price(query, query.at.naive_local(), PriceKind::Member)
    }

    fn winner(
        &self,
        query: PriceQuery<'_>,
        at: NaiveDateTime,
        is_meant: impl Fn(&PriceEntry) -> bool,
    ) -> Option<&PriceEntry> {
        let (_, winner) = self
            .entries
            .iter()
            .filter(|entry| entry.runs_at(query, at) && is_meant(entry))
            .filter_map(|entry| Some((entry.place_rank(query.places)?, entry)))
            .max_by_key(|(rank, entry)| (Reverse(*rank), entry.from, entry.version))?;
        Some(winner)
    }

    /// Returns `None` if no document has such a price.
    pub fn price(&self, query: PriceQuery<'_>, at: NaiveDateTime, kind: PriceKind) -> Option<Price> {
        self.entry_in_force(query, at, kind).map(|entry| entry.price)
    }

    /// Returns the entry from which [`ItemPrices::price`] comes.
    pub fn entry_in_force(&self, query: PriceQuery<'_>, at: NaiveDateTime, kind: PriceKind) -> Option<&PriceEntry> {
        self.winner(query, at, |entry| entry.kind == kind && entry.pack.is_none())
    }

    /// Gives the item its retail price, and adds those that it had lately to its past prices.
    pub fn put_on(&self, item: &mut Item, query: PriceQuery<'_>) {
        let now = query.at.naive_local();
        let catalogue_price = item.price;
        let price_at = |at| self.price(query, at, PriceKind::Retail).unwrap_or(catalogue_price);
        let changes: BTreeSet<NaiveDateTime> =
            self.moments().filter(|at| (now - RETENTION..=now).contains(at)).collect();
        let past = changes.into_iter().rev().filter_map(|at| {
            let price = price_at(at - TimeDelta::nanoseconds(1));
            let until = query.at - (now - at);
            (price != price_at(at)).then_some(PastPrice { price, until })
        });
        item.past_prices.splice(0..0, past);
        item.price = price_at(now);
    }

    /// The prices of the other kinds, for a line of the item. The item's own least price stays if no document has one.
    pub fn note_in(&self, facts: &mut LineFacts, query: PriceQuery<'_>) {
        let price = |kind| self.price(query, query.at.naive_local(), kind);
        facts.member_price = price(PriceKind::Member);
        facts.staff_price = price(PriceKind::Staff);
        facts.list_prices =
            self.lists.keys().filter_map(|list| Some((list.clone(), self.list_price(query, list)?))).collect();
        facts.least_price = price(PriceKind::Least).or(facts.least_price);
    }

    /// The pieces and the price of the pack with any of these barcodes.
    pub fn pack(&self, barcodes: &[String], query: PriceQuery<'_>) -> Option<(u32, Money)> {
        let is_meant = |entry: &PriceEntry| entry.pack.as_ref().is_some_and(|pack| barcodes.contains(&pack.barcode));
        let entry = self.winner(query, query.at.naive_local(), is_meant)?;
        Some((entry.pack.as_ref()?.pieces, entry.price.rounded()))
    }

    /// When its prices begin and end.
    pub fn moments(&self) -> impl Iterator<Item = NaiveDateTime> {
        self.entries.iter().flat_map(|entry| [Some(entry.from), entry.until]).flatten()
    }

    /// Drops prices that ended, or were replaced for good, more than a month before `now`.
    pub fn forget_old(&mut self, now: NaiveDateTime) {
        let old = now - RETENTION;
        let mut replaced = BTreeSet::new();
        self.entries.sort_by_key(|entry| Reverse((entry.from, entry.version)));
        self.entries.retain(|entry| {
            let key = (entry.kind, entry.stores.clone(), entry.pack.as_ref().map(|pack| pack.barcode.clone()));
            let is_kept = !replaced.contains(&key) && entry.until.is_none_or(|until| until > old);
            if entry.from < old && entry.until.is_none() {
                replaced.insert(key);
            }
            is_kept
        });
        self.lists.values_mut().for_each(|listed| listed.forget_old(now));
        self.lists.retain(|_, listed| !listed.entries.is_empty());
    }
}
