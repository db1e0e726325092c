//! The head office's side: it tells tills and stores their stock, and takes the deliveries that have waited.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use db::lookup::KeyedSelect;
use db::trail::{self, TrailAction};
use db::{Executor, QueryExt, incidents};
use domain::ids::StoreId;
use domain::quantity::Quantity;
use domain::validation_error;
use link::apply::Peer;
use link::requests::{EmptyBody, ItemStockRpc, RequestRefusal, RequestRouter, Responder, require_store};
use messages::codec::to_body;
use messages::v1::stock::{AskStock, ItemStock, STORES_MAX, StoreStock};
use sea_orm::{DbErr, FromQueryResult};
use uuid::Uuid;
use web::rights::StoreScope;

use super::last_restore;
use super::wire::{
    AskStockCopy, HandInDelivery, HandInDeliveryRpc, StockCopyCursor, StockCopyEnd, StockCopyLists, StockCopyPage,
    StockCopyRpc, WaitingDelivery,
};
use crate::documents::orders;
use crate::ledger::revisions;
use crate::ports::Reservations;
use crate::recovery::{self, StockStep};
use crate::reports::CostMethod;
use crate::rows::values;
use crate::{Stock, StockError, StockTransaction, balances, reservations, scans, suppliers};

/// With both lists, a page of the longest codes still fits a frame of the link.
const PAGE_LEVELS: usize = revisions::REVISION_ITEMS_MAX;
const LIST_BYTES_MAX: usize = 300 * 1024;
/// An entry of a list takes at most this much beside its longest text.
const ENTRY_BYTES: usize = 16;

#[derive(Clone)]
pub(crate) struct StockAnswers {
    pub(crate) stock: Stock,
    pub(crate) reservations: Arc<dyn Reservations>,
}

#[derive(FromQueryResult)]
struct CopiedLevel {
    item: String,
    quantity: i64,
}

impl StockAnswers {
    pub(crate) fn route(self, router: &mut RequestRouter) {
        router.route::<ItemStockRpc>(self.clone());
        router.route::<StockCopyRpc>(self.clone());
        router.route::<HandInDeliveryRpc>(self);
    }

    async fn item_stock(&self, own: &str, item: &str) -> Result<ItemStock, DbErr> {
        let db = &self.stock.database.reader;
        let as_of = self.stock.clock.of_store(own).now();
        let reserved = reservations::by_store(&*self.reservations, db, item).await?;
        let mut found = balances::of_item(db, item, None, CostMethod::default()).await?;
        balances::add_stores(&mut found, [own.to_owned()].iter());
        found.retain(|balance| balance.store == own || balance.quantity > 0);
        found.sort_by_key(|balance| (balance.store != own, Reverse(balance.quantity)));

        let directory = self.stock.clock.directory();
        let stores = found.into_iter().take(STORES_MAX).map(|balance| StoreStock {
            name: directory.store_name(&balance.store).to_owned(),
            on_hand: Quantity::from_thousandths(balance.quantity),
            reserved: reserved.get(&balance.store).copied().unwrap_or_default(),
            store: balance.store,
        });
        Ok(ItemStock { as_of, is_last_known: false, stores: stores.collect() })
    }

    /// The source and the revision are read before the balances, so the next request notices what comes in between.
    async fn copy_page(&self, store: &str, asked: AskStockCopy) -> Result<StockCopyPage, DbErr> {
        let db = &self.stock.database.reader;
        let as_of = self.stock.clock.of_store(store).now();
        let source = source_of(db, store).await?;
        let last = revisions::last(db, store).await?;
        let mut cursor = asked.cursor;
        let mut starts_over = cursor.source != source || cursor.revision > last;
        let mut revised = None;
        if !starts_over && cursor.item.is_empty() {
            revised = revisions::after(db, store, cursor.revision, last).await?;
            starts_over = revised.is_none();
        }
        if starts_over {
            cursor = StockCopyCursor { source, revision: last, item: String::new() };
        }

        let changed = if let Some(revised) = revised {
            cursor.revision = revised.reached;
            levels_of(db, store, &revised.items).await?
        } else {
            let levels = levels_after(db, store, &cursor.item).await?;
            cursor.item = levels.get(PAGE_LEVELS - 1).map(|level| level.item.clone()).unwrap_or_default();
            levels
        };

        let mut end = None;
        if cursor.item.is_empty() && cursor.revision == last {
            let lists = self.lists(store).await?;
            let lists_digest = Uuid::new_v5(&Uuid::nil(), &to_body(&lists)).simple().to_string();
            let lists = (lists_digest != asked.lists_digest).then_some(lists);
            let is_kept = balances::kept_since_ms(db, store).await?.is_some();
            end = Some(StockCopyEnd { as_of, is_kept, lists_digest, lists });
        }
        let levels = changed.into_iter().map(|row| (row.item, Quantity::from_thousandths(row.quantity))).collect();
        Ok(StockCopyPage { starts_over, levels, cursor, end })
    }

    async fn lists(&self, store: &str) -> Result<StockCopyLists, DbErr> {
        let db = &self.stock.database.reader;
        let suppliers = suppliers::names(db).await?;
        let reserved = reservations::by_item(&*self.reservations, db, store, None).await?;
        Ok(StockCopyLists {
            suppliers: within_limit(suppliers, |_, name| name.len()),
            reserved: within_limit(reserved, |item, _| item.len()),
        })
    }
}

async fn levels_of(db: &dyn Executor, store: &str, items: &BTreeSet<String>) -> Result<Vec<CopiedLevel>, DbErr> {
    let select = KeyedSelect { columns: "item, quantity", from: "stock_balance", filter: "store = $1 AND item = $2" };
    let keys = items.iter().map(|item| values![store, item]).collect();
    Ok(select.fetch_each(db, keys).await?.into_iter().flatten().collect())
}

async fn levels_after(db: &dyn Executor, store: &str, item: &str) -> Result<Vec<CopiedLevel>, DbErr> {
    let select = format!(
        "SELECT item, quantity FROM stock_balance WHERE store = $1 AND item > $2 ORDER BY item LIMIT {PAGE_LEVELS}"
    );
    db::sql(select, values![store, item]).fetch_rows(db).await
}

fn within_limit<T>(mut list: BTreeMap<String, T>, text_bytes: fn(&str, &T) -> usize) -> BTreeMap<String, T> {
    let mut bytes = 0;
    list.retain(|key, value| {
        bytes += text_bytes(key, value) + ENTRY_BYTES;
        bytes <= LIST_BYTES_MAX
    });
    list
}

async fn source_of(db: &dyn Executor, store: &str) -> Result<String, DbErr> {
    let select = db::sql("SELECT rebuilds FROM stock_store WHERE store = $1", values![store]);
    let rebuilds: Option<i64> = select.fetch_value(db).await?;
    Ok(format!("{} {}", last_restore(db).await?, rebuilds.unwrap_or(0)))
}

impl Responder<ItemStockRpc> for StockAnswers {
    async fn respond(&self, from: &Peer, question: AskStock) -> Result<ItemStock, RequestRefusal> {
        // The name of a till begins with the code of its store.
        let store = from.store_code();
        self.item_stock(store, &question.item.0).await.map_err(RequestRefusal::other)
    }
}

impl Responder<StockCopyRpc> for StockAnswers {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store keeps a copy of its stock")
    }

    async fn respond(&self, from: &Peer, asked: AskStockCopy) -> Result<StockCopyPage, RequestRefusal> {
        self.copy_page(&from.name, asked).await.map_err(RequestRefusal::other)
    }
}

impl Responder<HandInDeliveryRpc> for StockAnswers {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store receives goods")
    }

    async fn respond(&self, from: &Peer, handed: HandInDelivery) -> Result<EmptyBody, RequestRefusal> {
        let store: StoreId = from.name.parse().map_err(RequestRefusal::other)?;
        let stock = self.stock.clone();
        // In a task of its own the posting runs to its end, even if the line is cut meanwhile.
        let taking = tokio::task::spawn_local(async move { stock.take_delivery(&store, &handed).await });
        taking.await.map_err(RequestRefusal::other)?.map_err(RequestRefusal::other)?;
        Ok(EmptyBody)
    }
}

impl Stock {
    /// Posts the delivery, or else keeps it as a draft and reports that. One that was taken before changes nothing.
    async fn take_delivery(&self, store: &StoreId, handed: &HandInDelivery) -> Result<(), StockError> {
        let delivery = &handed.delivery;
        let who = format!("{} ({store})", delivery.who.replace(char::is_control, ""));
        self.index_catalogue().await?;
        let posted = self.take_once(store, &delivery.id, async |change| {
            if handed.is_doubtful {
                return Err(validation_error!("", "bad-store-restored").into());
            }
            let mut document = delivery.document(store.as_str());
            document.basis = orders::answered_by(&change.transaction, &document).await?.unwrap_or_default();
            scans::fill_prices(&change.transaction, &mut document, &StoreScope(vec![store.clone()])).await?;
            Ok(change.enter(&who, document, None).await?.id)
        });
        let obstacle = match posted.await {
            Err(obstacle @ (StockError::Invalid(_) | StockError::Unknown)) => obstacle,
            settled => return settled,
        };

        self.take_once(store, &delivery.id, async |change| {
            let draft = change.save_draft(&who, delivery.document(store.as_str())).await?;
            report_unposted(change, store, delivery, &obstacle).await?;
            Ok(draft.id)
        })
        .await
    }

    /// A restored store may send a delivery or its waste again after any time, so the id is never forgotten.
    pub(crate) async fn take_once(
        &self,
        store: &StoreId,
        id: &str,
        make_document: impl AsyncFnOnce(&StockTransaction) -> Result<i64, StockError>,
    ) -> Result<(), StockError> {
        let change = self.begin().await?;
        let select = "SELECT document FROM stock_taken_delivery WHERE store = $1 AND id = $2";
        let earlier = db::sql(select, values![store.as_str(), id]);
        if earlier.fetch_value::<i64>(&change.transaction).await?.is_some() {
            return Ok(());
        }

        let document = make_document(&change).await?;
        note_taken(&change, store.as_str(), id, document).await?;
        if change.lists_in_trail {
            let taken = StockStep::Taken { store: store.to_string(), id: id.to_owned(), document };
            trail::write(&change.transaction, &TrailAction::unlisted(recovery::redo("", taken))).await?;
        }
        Ok(change.transaction.commit().await?)
    }
}

pub(crate) async fn note_taken(change: &StockTransaction, store: &str, id: &str, document: i64) -> Result<(), DbErr> {
    let insert = "INSERT INTO stock_taken_delivery (store, id, document) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";
    db::sql(insert, values![store, id, document]).execute(&change.transaction).await.map(drop)
}

async fn report_unposted(
    change: &StockTransaction,
    store: &StoreId,
    delivery: &WaitingDelivery,
    obstacle: &StockError,
) -> Result<(), DbErr> {
    let invoice =
        if delivery.reference.is_empty() { String::new() } else { format!(" of invoice {}", delivery.reference) };
    let text = format!(
        "The delivery{invoice} that {store} entered without its line is a draft under Stock, Documents. {obstacle}"
    );
    let at_ms = change.now.timestamp_millis();
    let about = format!("{store} {}", delivery.id);
    let incident = incidents::row("delivery_unposted", Uuid::nil(), (store.to_string(), 0), at_ms, &about, text);
    incidents::write(&change.transaction, incident.into()).await
}
