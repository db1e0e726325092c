//! Promotions and price documents in the catalogue, and items at the prices of one store and moment.

use std::sync::atomic::Ordering;
use std::sync::{Arc, PoisonError};

use chrono::{DateTime, FixedOffset};
use db::{Executor, QueryExt};
use domain::ids::{ItemCode, StoreId};
use domain::money::{Money, Price};
use domain::prices::{ItemPrices, PriceQuery};
use domain::promotion::{LineFacts, PromotionRules};
use messages::v1::catalogue::Item;
use messages::v1::promotions::rules_of;
use sea_orm::DbErr;

use super::{Catalogue, rows};

#[derive(Clone, Debug)]
pub(super) struct PriceContext {
    store: StoreId,
    at: DateTime<FixedOffset>,
    version: u64,
}

/// A row that this version cannot use is logged and skipped, so that the other promotions still run.
pub(super) async fn rules(db: &dyn Executor) -> Result<Arc<PromotionRules>, DbErr> {
    let (rules, unusable) = rules_of(rows::bodies(db, "promotion").await?);
    if !unusable.is_empty() {
        tracing::error!(?unusable, "skipping promotions that cannot be read");
    }
    Ok(Arc::new(rules))
}

impl Catalogue {
    pub fn promotions(&self) -> Arc<PromotionRules> {
        self.shared.promotions.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns the version of the price documents that it holds; 0 if there are none.
    pub fn price_version(&self) -> u64 {
        self.shared.price_version.load(Ordering::Acquire)
    }

    /// The same catalogue, whose items have the prices that documents up to `version` give them in this store then.
    #[must_use]
    pub fn priced_at(&self, store: &StoreId, at: DateTime<FixedOffset>, version: u64) -> Catalogue {
        let pricing = (version > 0).then(|| Box::new(PriceContext { store: store.clone(), at, version }));
        Catalogue { shared: self.shared.clone(), pricing }
    }

    async fn with_prices<T>(
        &self,
        code: &ItemCode,
        read: impl FnOnce(&ItemPrices, PriceQuery<'_>) -> T,
    ) -> Result<Option<T>, DbErr> {
        let Some(PriceContext { store, at, version }) = self.pricing.as_deref() else { return Ok(None) };
        let select = db::sql("SELECT body FROM item_price WHERE key = $1", [code.0.as_str().into()]);
        let Some(body) = select.fetch_value::<Vec<u8>>(self.reader()).await? else { return Ok(None) };
        let rules = self.promotions();
        let prices = rows::decode(&body)?;
        let places = rules.groups.places(store);
        Ok(Some(read(&prices, PriceQuery { places: &places, at: *at, version: *version })))
    }

    pub(super) async fn repriced(&self, mut items: Vec<Item>) -> Result<Vec<Item>, DbErr> {
        if self.pricing.is_none() {
            return Ok(items);
        }
        for item in &mut items {
            self.with_prices(&item.code.clone(), |prices, query| prices.put_on(item, query)).await?;
        }
        Ok(items)
    }

    /// Returns what a customer on the price list with this id pays before promotions. An empty id means no list.
    pub async fn price_on_list(&self, item: &Item, list: &str) -> Result<Price, DbErr> {
        if list.is_empty() || !item.discountable {
            return Ok(item.price);
        }
        let listed = self.with_prices(&item.code, |prices, query| prices.list_price(query, list)).await?;
        Ok(listed.flatten().map_or(item.price, |price| price.min(item.price)))
    }

    /// Notes the item's least, members' and staff prices.
    pub(crate) async fn note_prices(&self, code: &ItemCode, facts: &mut LineFacts) -> Result<(), DbErr> {
        self.with_prices(code, |prices, query| prices.note_in(facts, query)).await.map(drop)
    }

    /// Returns the pieces and the price, if any of these barcodes of the item has a price of its own.
    pub(crate) async fn pack(&self, code: &ItemCode, barcodes: &[String]) -> Result<Option<(u32, Money)>, DbErr> {
        self.with_prices(code, |prices, query| prices.pack(barcodes, query)).await.map(Option::flatten)
    }
}
