//! How a feature on a server keeps up with items that are archived or merged, and with groups that are renamed.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use db::{Executor, SelectExt, node_settings};
use domain::item::Item;
use domain::item::group::GroupHistory;
use domain::item::merge::{GoodsChange, Successors};
use domain::money::{Money, Price};
use domain::quantity::Quantity;
use futures_util::future::LocalBoxFuture;
use link::datasets::encoded;
use link::datasets::read::{by_keys, scan};
use messages::codec::from_body;
use messages::v1::catalogue::{ARCHIVED_ITEMS, ArchivedItem, GOODS_CHANGES, ITEMS, MERGED_ITEMS};
use migrations::shared::node_setting;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter};
use web::authentication::Principal;
use web::forms::Choice;
use web::http_error::HttpError;

use crate::feature::NodeContext;
use crate::follower::follower;

const PAUSE: Duration = Duration::from_millis(50);
const FOLLOWER_LOOKS_MAX: usize = 60;

/// Reads items by their codes, also those that are no longer sold. Reports of the past need them.
pub async fn with_archived(db: &dyn Executor, codes: &[&str]) -> Result<BTreeMap<String, Item>, DbErr> {
    let mut items: BTreeMap<String, Item> = by_keys(db, ITEMS, codes.iter().copied()).await?;
    let missing = Vec::from_iter(codes.iter().copied().filter(|code| !items.contains_key(*code)));
    let archived: BTreeMap<String, ArchivedItem> = by_keys(db, ARCHIVED_ITEMS, missing).await?;
    items.extend(archived.into_iter().map(|(code, archived)| (code, archived.item)));
    Ok(items)
}

pub async fn successors(db: &dyn Executor) -> Result<Successors, DbErr> {
    let mut merges = BTreeMap::new();
    scan(db, MERGED_ITEMS, |old: String, new: String| drop(merges.insert(old, new))).await?;
    let on_sale = encoded::live_versions(db, ITEMS, &Vec::from_iter(merges.keys().map(String::as_str))).await?;
    merges.retain(|old, _| !on_sale.contains_key(old));
    Ok(Successors::new(&merges))
}

pub async fn group_history(db: &dyn Executor) -> Result<GroupHistory, DbErr> {
    let mut renames = BTreeMap::new();
    let keep = |key: String, change| {
        if let GoodsChange::Group(rename) = change {
            renames.insert(key, rename);
        }
    };
    scan(db, GOODS_CHANGES, keep).await?;
    Ok(GroupHistory(renames.into_values().collect()))
}

/// Returns the task that passes each change to `follow`, in their order. After a crash, or in several processes, one
/// may be passed again. `path` ends in "/goods", and also names the node's setting with the last one that was followed.
pub fn goods_follower(
    context: &NodeContext,
    path: &'static str,
    follow: impl AsyncFn(&GoodsChange) -> anyhow::Result<()> + 'static,
) -> ChildSpec<PeriodicTask> {
    let database = context.database.clone();
    follower(path, &context.datasets_changed, PAUSE, async move || {
        let followed: Option<String> = node_settings::read(&database.reader, path).await?;
        if followed.is_none() {
            node_settings::write(&database.writer, path, &"").await?;
        }
        let mut followed = followed.unwrap_or_default();
        while let Some(row) = encoded::page(&database.reader, GOODS_CHANGES, "", Some(&followed), 1).await?.pop() {
            follow(&from_body(&row.body)?).await?;
            followed = row.key;
            node_settings::write(&database.writer, path, &followed).await?;
        }
        anyhow::Ok(())
    })
}

/// Waits for a few seconds at most until stock, promotions and the other followers have taken all changes in, so that the
/// next page shows them.
pub async fn wait_for_followers(db: &dyn Executor) -> Result<(), DbErr> {
    use node_setting::{Column, Entity};
    for _ in 0..FOLLOWER_LOOKS_MAX {
        let followers = Entity::find().filter(Column::Name.ends_with("/goods")).fetch_all(db).await?;
        let slowest = followers.iter().filter_map(|follower| serde_json::from_str::<String>(&follower.body).ok()).min();
        if slowest.is_none() || encoded::page(db, GOODS_CHANGES, "", slowest.as_deref(), 1).await?.is_empty() {
            break;
        }
        tokio::time::sleep(PAUSE).await;
    }
    Ok(())
}

/// It is what the whole chain has of an item, and how the item is bought.
#[derive(Default)]
pub struct StockOfItem {
    pub quantity: Quantity,
    pub value: Money,
    pub terms: BuyingTerms,
    pub suppliers: Vec<Choice>,
    pub stores: Vec<Choice>,
    /// Otherwise the visitor must be shown no more than that there is stock.
    pub may_keep: bool,
}

#[derive(Clone, Default, PartialEq, Eq)]
pub struct BuyingTerms {
    /// It is the last price of one unit, without VAT.
    pub cost: Option<Price>,
    /// More is ordered when a store is down to this.
    pub least: Option<Quantity>,
    pub supplier: Option<String>,
}

pub struct OpeningStock {
    pub store: String,
    pub quantity: Quantity,
}

/// It is what the files of an earlier till say about stock and buying.
#[derive(Default)]
pub struct MovedStock {
    /// A store has each item at most once.
    pub counts: Vec<MovedCount>,
    pub terms: Vec<MovedTerms>,
    /// These stores have sold with our tills, and the counts are newer than those sales.
    pub recounted: BTreeSet<String>,
}

/// It has the prices that stores have of their own, by the store's code and then by the item's.
pub type StorePrices = BTreeMap<String, BTreeMap<String, Price>>;

/// It is what an import of an earlier till's customers must know of those before it.
#[derive(Clone, Default)]
pub struct EarlierImports {
    /// It has the customers from before the first try of this file, so that the undo covers all tries. It may be empty.
    pub snapshot: Vec<u8>,
    /// It has the id of each customer whom an earlier file has brought, by the key of a heading, a colon and its cell.
    pub known_ids: Arc<HashMap<String, String>>,
    /// Our tills have sold, so a balance may be newer here than in a file.
    pub has_sold: bool,
}

/// A row of an earlier till's file has become this item.
#[derive(Clone, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct ItemOrigin {
    pub code: String,
    /// The row has this SKU. It may be empty, shared with other rows, or changed in a later file.
    pub sku: String,
    /// It has a checksum of each cell, so that a newer file brings only what the earlier till has changed.
    pub cells: Vec<u32>,
}

pub struct MovedCount {
    pub store: String,
    pub item: String,
    pub quantity: Quantity,
    pub cost: Option<Price>,
}

pub struct MovedTerms {
    /// It is empty for the whole chain.
    pub store: String,
    pub item: String,
    /// The supplier is a name here. What is `None` stays as it is.
    pub terms: BuyingTerms,
}

/// One unit of an item takes this much of an ingredient.
pub struct CostedIngredient {
    pub name: String,
    pub quantity: Quantity,
    pub unit: domain::quantity::Unit,
    /// It is `None` if the ingredient has neither stock nor a buying price.
    pub cost: Option<Money>,
}

/// The catalogue saves an item for the page of another feature.
pub trait ItemEditPort: Send + Sync {
    /// An item with an empty code is new and gets one, which is returned. Unless the price `is_confirmed`, one that
    /// looks mistyped is refused with a question, as a conflict.
    fn save<'a>(
        &'a self,
        visitor: &'a Principal,
        item: Item,
        is_confirmed: bool,
    ) -> LocalBoxFuture<'a, Result<String, HttpError>>;
}

/// The stock feature gives the pages of an item their part.
pub trait ItemStockPort: Send + Sync {
    /// It is empty if the item has no recipe, or the visitor may not see costs.
    fn ingredients<'a>(
        &'a self,
        visitor: &'a Principal,
        code: &'a str,
    ) -> LocalBoxFuture<'a, Result<Vec<CostedIngredient>, DbErr>>;

    fn read<'a>(&'a self, visitor: &'a Principal, code: &'a str) -> LocalBoxFuture<'a, Result<StockOfItem, DbErr>>;

    fn save<'a>(
        &'a self,
        visitor: &'a Principal,
        code: &'a str,
        terms: BuyingTerms,
        opening: Option<OpeningStock>,
    ) -> LocalBoxFuture<'a, Result<(), HttpError>>;
}
