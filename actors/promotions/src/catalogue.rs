//! Reads the datasets that a server holds: the published rules, prices, and items by whatever people call them.

use std::collections::{BTreeMap, BTreeSet};

use db::Executor;
use domain::item::{Item, search_form};
use domain::prices::ItemPrices;
use domain::promotion::PromotionRules;
use link::datasets::encoded;
pub(crate) use link::datasets::read::{by_keys, scan};
use messages::v1::catalogue::ITEMS;
use messages::v1::promotions::{PRICES, PROMOTIONS, rules_of};
use sea_orm::DbErr;

/// Items of a name or of a group that are collected: no price document or promotion takes more.
const FOUND_MAX: usize = domain::prices::ROWS_MAX + 1;

pub(crate) async fn prices(
    db: &dyn Executor,
    codes: impl IntoIterator<Item = &str>,
) -> Result<BTreeMap<String, ItemPrices>, DbErr> {
    by_keys(db, PRICES, codes).await
}

/// Returns the rules that the tills have, or will have.
pub(crate) async fn rules(db: &dyn Executor) -> Result<PromotionRules, DbErr> {
    let rows = encoded::all(db, PROMOTIONS).await?;
    Ok(rules_of(rows.into_iter().map(|row| (row.key, row.body))).0)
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
}

/// Codes are found at once; anything else takes one pass through the catalogue. `groups` are never taken for items.
pub(crate) async fn look_up(db: &dyn Executor, names: &[&str], groups: &[&str]) -> Result<FoundItems, DbErr> {
    let coded: BTreeMap<String, Item> = by_keys(db, ITEMS, names.iter().copied()).await?;
    let others = names.iter().filter(|name| !coded.contains_key(**name)).chain(groups);
    let mut found: BTreeMap<String, NameMatch> = others.map(|name| (search_form(name), NameMatch::default())).collect();
    let mut room = FOUND_MAX;
    if !found.is_empty() {
        scan(db, ITEMS, |_, item: Item| {
            let mut keep = |list: &mut Vec<Item>| {
                list.extend((room > 0).then(|| item.clone()));
                room = room.saturating_sub(1);
            };
            for name in item.barcodes.iter().chain([&item.name]).map(|name| search_form(name)) {
                found.get_mut(&name).into_iter().for_each(|meant| keep(&mut meant.items));
            }
            let group = item.group.as_deref().unwrap_or_default();
            for end in group.match_indices(['/', '>']).map(|(at, _)| at).chain([group.len()]) {
                let path = group[..end].trim_end();
                let last = path.rsplit(['/', '>']).next().unwrap_or(path);
                for name in BTreeSet::from([search_form(path), search_form(last)]) {
                    if let Some(meant) = found.get_mut(&name) {
                        meant.groups.insert(path.to_owned());
                        keep(&mut meant.members);
                    }
                }
            }
        })
        .await?;
    }
    Ok(FoundItems { coded, others: found })
}

pub(crate) struct FoundItems {
    coded: BTreeMap<String, Item>,
    others: BTreeMap<String, NameMatch>,
}

impl FoundItems {
    /// An item's code wins over any other meaning of `name`.
    pub(crate) fn resolve(&self, name: &str) -> NameMatch {
        match self.coded.get(name) {
            Some(item) => NameMatch { items: vec![item.clone()], ..NameMatch::default() },
            None => self.resolve_name(name),
        }
    }

    /// Never takes `name` for an item's code, so it suits the name of a group.
    pub(crate) fn resolve_name(&self, name: &str) -> NameMatch {
        self.others.get(&search_form(name)).cloned().unwrap_or_default()
    }
}
