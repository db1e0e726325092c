//! Reads the datasets that a server holds: the published rules, prices, and items by whatever people call them.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

use db::Executor;
use domain::item::Item;
use domain::item::variant::ItemFacet;
use domain::prices::ItemPrices;
use domain::promotion::PromotionRules;
use domain::text::name_form;
use link::datasets::encoded;
pub(crate) use link::datasets::read::{by_keys, scan};
use messages::v1::catalogue::ITEMS;
use messages::v1::promotions::{PRICES, PROMOTIONS, rules_of};
use sea_orm::DbErr;

/// At most this many items are collected by name or by group. No price document or promotion takes more.
const FOUND_MAX: usize = domain::prices::ROWS_MAX + 1;

pub(crate) async fn prices(
    db: &dyn Executor,
    codes: impl IntoIterator<Item = &str>,
) -> Result<BTreeMap<String, ItemPrices>, DbErr> {
    by_keys(db, PRICES, codes).await
}

/// Returns the rules that the tills have, or will have.
pub async fn rules(db: &dyn Executor) -> Result<PromotionRules, DbErr> {
    let rows = encoded::all(db, PROMOTIONS).await?;
    let (rules, _) = rules_of(rows.into_iter().map(|row| (row.key, row.body)));
    Ok(rules)
}

/// The items and groups that one typed name may mean.
#[derive(Clone, Debug, Default)]
pub(crate) struct NameMatch {
    /// They are found by code, or else by barcode or name.
    pub(crate) items: Vec<Item>,
    /// Groups of that name, with their paths.
    pub(crate) groups: BTreeSet<String>,
    /// The items of those groups.
    pub(crate) members: Vec<Item>,
    /// Products with that code or name, and brands and tags of that name, each with its items.
    pub(crate) facets: BTreeMap<ItemFacet, Vec<Item>>,
}

/// Codes are found at once; anything else takes one pass through the catalogue. `groups` are never taken for items.
pub(crate) async fn look_up(db: &dyn Executor, names: &[&str], groups: &[&str]) -> Result<FoundItems, DbErr> {
    let by_code: BTreeMap<String, Item> = by_keys(db, ITEMS, names.iter().copied()).await?;
    let others = names.iter().filter(|name| !by_code.contains_key(**name)).chain(groups);
    let mut search =
        NameSearch { matches: others.map(|name| (name_form(name), NameMatch::default())).collect(), room: FOUND_MAX };
    if !search.matches.is_empty() {
        scan(db, ITEMS, |_, item: Item| {
            search.match_item(&item);
            search.match_groups(&item);
            search.match_facets(&item);
        })
        .await?;
    }
    Ok(FoundItems { by_code, by_name: search.matches })
}

struct NameSearch {
    /// The keys are the search forms of the wanted names.
    matches: BTreeMap<String, NameMatch>,
    /// This many more items may be collected.
    room: usize,
}

impl NameSearch {
    fn match_item(&mut self, item: &Item) {
        for name in item.all_barcodes().chain([&item.name]) {
            if let Some(found) = self.matches.get_mut(&name_form(name))
                && self.room > 0
            {
                found.items.push(item.clone());
                self.room -= 1;
            }
        }
    }

    fn match_facets(&mut self, item: &Item) {
        for facet in item.facets() {
            let product_name = item.base_name.as_deref().filter(|_| matches!(facet, ItemFacet::Product(_)));
            for name in BTreeSet::from_iter([facet.text()].into_iter().chain(product_name).map(name_form)) {
                let Some(found) = self.matches.get_mut(&name) else { continue };
                let members = found.facets.entry(facet.clone()).or_default();
                if self.room > 0 {
                    members.push(item.clone());
                    self.room -= 1;
                }
            }
        }
    }

    /// The item's group and each group above it match by their whole path, or by its last part.
    fn match_groups(&mut self, item: &Item) {
        let group = item.group.as_deref().unwrap_or_default();
        for end in group.match_indices(['/', '>']).map(|(at, _)| at).chain([group.len()]) {
            let path = group[..end].trim_end();
            let last = path.rsplit(['/', '>']).next().unwrap_or(path);
            for name in BTreeSet::from([name_form(path), name_form(last)]) {
                let Some(found) = self.matches.get_mut(&name) else { continue };
                found.groups.insert(path.to_owned());
                if self.room > 0 {
                    found.members.push(item.clone());
                    self.room -= 1;
                }
            }
        }
    }
}

impl NameMatch {
    /// Returns the facets of the same kind as `typed`, with their items. A product's own code wins over a name.
    pub(crate) fn facets_like(mut self, typed: &ItemFacet) -> BTreeMap<ItemFacet, Vec<Item>> {
        let is_code = matches!(typed, ItemFacet::Product(_)) && self.facets.contains_key(typed);
        self.facets
            .retain(|facet, _| if is_code { facet == typed } else { discriminant(facet) == discriminant(typed) });
        self.facets
    }
}

pub(crate) struct FoundItems {
    by_code: BTreeMap<String, Item>,
    by_name: BTreeMap<String, NameMatch>,
}

impl FoundItems {
    /// An item's code wins over any other meaning of `name`.
    pub(crate) fn resolve(&self, name: &str) -> NameMatch {
        match self.by_code.get(name) {
            Some(item) => NameMatch { items: vec![item.clone()], ..NameMatch::default() },
            None => self.resolve_name(name),
        }
    }

    /// Never takes `name` for an item's code, so it suits the name of a group.
    pub(crate) fn resolve_name(&self, name: &str) -> NameMatch {
        self.by_name.get(&name_form(name)).cloned().unwrap_or_default()
    }
}
