//! A store server's part: it tells its time, passes claims on, and knows the prices that documents give its items now.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use chrono::{DateTime, FixedOffset, NaiveDateTime};
use domain::ids::StoreId;
use domain::item::Item;
use domain::money::Price;
use domain::prices::{ItemPrices, PriceKind, PriceQuery};
use futures_util::future::BoxFuture;
use link::apply::Peer;
use link::datasets::{DatasetRow, DatasetSource};
use link::notifier::Notifier;
use link::requests::{
    ClaimUsesRpc, NilBody, Question, RequestForwarder, RequestRefusal, Responder, StoreTimeRpc, Undecoded,
};
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::ITEMS;
use messages::v1::promotions::{PRICES, PROMOTIONS};
use program::feature::{NodeContext, Registration};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use sea_orm::{DatabaseConnection, DbErr};

use crate::catalogue;

/// It is shorter than the three seconds that a till waits for its store.
const UPSTREAM_TIMEOUT: Duration = Duration::from_secs(2);

/// Answers the tills' questions about promotions.
pub fn register(context: &mut NodeContext, upstream: ActorRef<Question>) -> Registration {
    context.requests.route::<StoreTimeRpc>(TimeResponder(context.clock.clone()));
    context.requests.route::<Undecoded<ClaimUsesRpc>>(RequestForwarder { upstream, timeout: UPSTREAM_TIMEOUT });
    Ok(None)
}

struct TimeResponder(Clock);

impl Responder<StoreTimeRpc> for TimeResponder {
    async fn respond(&self, _: &Peer, _: NilBody) -> Result<DateTime<FixedOffset>, RequestRefusal> {
        // A till would price by a wrong time, and be blamed for the difference.
        if self.0.is_in_doubt() {
            return Err(RequestRefusal::other("the store's clock is in doubt"));
        }
        Ok(self.0.now())
    }
}

/// The store's datasets, with its items at their retail prices of now. For scales, shelf labels and menus.
///
/// A price that a document changes has no new item version, so the generation rises and readers start again.
pub struct PricedItems {
    store: StoreId,
    reader: DatabaseConnection,
    clock: Clock,
    datasets: Arc<dyn DatasetSource>,
    changed: Notifier,
    prices: RwLock<BTreeMap<String, Price>>,
    generation: AtomicU64,
    last_refresh: tokio::sync::Mutex<Option<PriceRefresh>>,
}

#[derive(Clone, Copy)]
struct PriceRefresh {
    /// The prices were computed from these versions.
    source: SourceVersions,
    /// The next price begins or ends then.
    next_change: Option<NaiveDateTime>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct SourceVersions {
    prices: u64,
    zones: u64,
    generation: u64,
}

impl PricedItems {
    pub fn new(context: &NodeContext, store: StoreId) -> Arc<PricedItems> {
        Arc::new(PricedItems {
            store,
            reader: context.database.reader.clone(),
            clock: context.clock.clone(),
            datasets: context.datasets.clone(),
            changed: context.datasets_changed.clone(),
            prices: RwLock::default(),
            generation: AtomicU64::new(0),
            last_refresh: tokio::sync::Mutex::default(),
        })
    }

    /// The price is that of the last time that somebody asked for the version of the items.
    pub fn put_price_on(&self, item: &mut Item) {
        let prices = self.prices.read().unwrap_or_else(PoisonError::into_inner);
        item.price = prices.get(&item.code.0).copied().unwrap_or(item.price);
    }

    async fn refresh(&self) -> Result<(), DbErr> {
        let mut last_refresh = self.last_refresh.lock().await;
        let at = self.clock.now();
        let version = self.datasets.head(PRICES).await?;
        let zones = if version > 0 { self.datasets.head(PROMOTIONS).await? } else { 0 };
        let now = at.naive_local();
        let source = SourceVersions { prices: version, zones, generation: self.datasets.generation() };
        if last_refresh.is_some_and(|last| last.source == source && last.next_change.is_none_or(|change| now < change))
        {
            return Ok(());
        }

        let groups = catalogue::rules(&self.reader).await?.groups;
        let mut prices = BTreeMap::new();
        let mut next_change = None;
        let query = PriceQuery { places: &groups.places(&self.store), at, version };
        catalogue::scan(&self.reader, PRICES, |code, item_prices: ItemPrices| {
            next_change = item_prices.moments().filter(|moment| *moment > now).chain(next_change).min();
            if let Some(price) = item_prices.price(query, now, PriceKind::Retail) {
                prices.insert(code, price);
            }
        })
        .await?;

        let is_first = last_refresh.replace(PriceRefresh { source, next_change }).is_none();
        let mut current = self.prices.write().unwrap_or_else(PoisonError::into_inner);
        let has_changed = *current != prices;
        *current = prices;
        if has_changed && !is_first {
            self.generation.fetch_add(1, Ordering::AcqRel);
            self.changed.notify();
        }
        Ok(())
    }
}

impl DatasetSource for PricedItems {
    fn head(&self, dataset: &'static str) -> BoxFuture<'_, Result<u64, DbErr>> {
        Box::pin(async move {
            if dataset == ITEMS {
                self.refresh().await?;
            }
            self.datasets.head(dataset).await
        })
    }

    fn changes(&self, dataset: &'static str, after: u64, limit: u64) -> BoxFuture<'_, Result<Vec<DatasetRow>, DbErr>> {
        Box::pin(async move {
            let mut changes = self.datasets.changes(dataset, after, limit).await?;
            if dataset != ITEMS {
                return Ok(changes);
            }

            let prices = self.prices.read().unwrap_or_else(PoisonError::into_inner);
            for change in &mut changes {
                if let Some(&price) = prices.get(&change.key)
                    && let Ok(item) = from_body(&change.body)
                {
                    change.body = to_body(&Item { price, ..item });
                }
            }
            Ok(changes)
        })
    }

    fn generation(&self) -> u64 {
        self.datasets.generation() + self.generation.load(Ordering::Acquire)
    }
}
