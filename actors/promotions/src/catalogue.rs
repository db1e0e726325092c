//! Reads the datasets that a server holds: the published rules, prices, and items by whatever people call them.

use std::collections::{BTreeMap, BTreeSet};

use domain::item::{Item, search_form};
use domain::prices::ItemPrices;
use domain::promotion::Rules;
use messages::codec::from_body;
use messages::v1::catalogue::ITEMS;
use messages::v1::promotions::{PRICES, PROMOTIONS, rules_of};
use migrations::entity::dataset_row::{Column, Entity};
use sea_orm::{ColumnTrait, ConnectionTrait, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use serde::de::DeserializeOwned;

const PAGE_ROWS: usize = 2_000;
/// Items of a name or of a group that are collected: no price document or promotion takes more.
const FOUND_MAX: usize = domain::prices::ROWS_MAX + 1;

fn live(dataset: &str) -> Select<Entity> {
    let rows = Entity::find().select_only().columns([Column::Key, Column::Body]);
    rows.filter(Column::Dataset.eq(dataset)).filter(Column::Deleted.eq(false))
}

fn decoded<T: DeserializeOwned>(key: &str, body: &[u8]) -> Result<T, DbErr> {
    from_body(body).map_err(|error| DbErr::Custom(format!("the row \"{key}\" cannot be read: {error}")))
}

/// Passes every row to `see`, a page at a time.
pub(crate) async fn scan<T: DeserializeOwned>(
    db: &impl ConnectionTrait,
    dataset: &str,
    mut see: impl FnMut(String, T),
) -> Result<(), DbErr> {
    let mut after = String::new();
    loop {
        let page = live(dataset).filter(Column::Key.gt(&after)).order_by_asc(Column::Key).limit(PAGE_ROWS as u64);
        let page: Vec<(String, Vec<u8>)> = page.into_tuple().all(db).await?;
        let Some((last, _)) = page.last() else { return Ok(()) };
        after = last.clone();
        for (key, body) in page {
            let row = decoded(&key, &body)?;
            see(key, row);
        }
    }
}

pub(crate) async fn by_keys<T: DeserializeOwned>(
    db: &impl ConnectionTrait,
    dataset: &str,
    keys: impl IntoIterator<Item = &str>,
) -> Result<BTreeMap<String, T>, DbErr> {
    // PostgreSQL takes no text with a zero in it.
    let keys: Vec<&str> = keys.into_iter().filter(|key| !key.contains('\0')).collect();
    let mut found = BTreeMap::new();
    for some in keys.chunks(PAGE_ROWS) {
        let rows: Vec<(String, Vec<u8>)> =
            live(dataset).filter(Column::Key.is_in(some.to_vec())).into_tuple().all(db).await?;
        for (key, body) in rows {
            found.insert(key.clone(), decoded(&key, &body)?);
        }
    }
    Ok(found)
}

pub(crate) async fn prices(
    db: &impl ConnectionTrait,
    codes: impl IntoIterator<Item = &str>,
) -> Result<BTreeMap<String, ItemPrices>, DbErr> {
    by_keys(db, PRICES, codes).await
}

/// What the tills have, or will have.
pub(crate) async fn rules(db: &impl ConnectionTrait) -> Result<Rules, DbErr> {
    Ok(rules_of(live(PROMOTIONS).into_tuple::<(String, Vec<u8>)>().all(db).await?).0)
}

/// What one typed name means.
#[derive(Clone, Debug, Default)]
pub(crate) struct Meant {
    /// By code, or else by barcode or name.
    pub(crate) items: Vec<Item>,
    /// Groups of that name, with their paths.
    pub(crate) groups: BTreeSet<String>,
    /// The items of those groups.
    pub(crate) members: Vec<Item>,
}

/// Codes are found at once; anything else takes one pass through the catalogue. `groups` are never taken for items.
pub(crate) async fn look_up(db: &impl ConnectionTrait, names: &[&str], groups: &[&str]) -> Result<Found, DbErr> {
    let coded: BTreeMap<String, Item> = by_keys(db, ITEMS, names.iter().copied()).await?;
    let others = names.iter().filter(|name| !coded.contains_key(**name)).chain(groups);
    let mut found: BTreeMap<String, Meant> = others.map(|name| (search_form(name), Meant::default())).collect();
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
    Ok(Found { coded, others: found })
}

pub(crate) struct Found {
    coded: BTreeMap<String, Item>,
    others: BTreeMap<String, Meant>,
}

impl Found {
    pub(crate) fn meant(&self, name: &str, is_group: bool) -> Meant {
        match self.coded.get(name).filter(|_| !is_group) {
            Some(item) => Meant { items: vec![item.clone()], ..Meant::default() },
            None => self.others.get(&search_form(name)).cloned().unwrap_or_default(),
        }
    }
}

pub(crate) async fn count(db: &impl ConnectionTrait, dataset: &str) -> Result<usize, DbErr> {
    let rows = Entity::find().select_only().column(Column::Key).filter(Column::Dataset.eq(dataset));
    Ok(rows.filter(Column::Deleted.eq(false)).into_tuple::<String>().all(db).await?.len())
}
