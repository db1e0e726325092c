//! The two kinds of record, and how each becomes rows of a dataset.

use std::collections::BTreeSet;

use chrono::NaiveDateTime;
use domain::prices::{PriceDocument, PriceEntry};
use domain::promotion::Promotion;
use domain::validation::ValidationError;
use domain::validation_error;
use link::datasets::{self, ROW_BYTES_MAX};
use messages::codec::to_body;
use messages::v1::promotions::{PRICES, PROMOTIONS};
use program::directory::read_business;
use runtime::clock::TrustedTime;
use sea_orm::DatabaseTransaction;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::BookError;
use crate::catalogue;

/// A till holds at most this many promotions in memory: running, planned and lately ended.
const AT_TILLS_MAX: usize = 5_000;

/// Both ends go by each store's own clock. An end that is left out is open.
#[derive(Clone, Copy)]
pub struct RecordPeriod {
    pub from: Option<NaiveDateTime>,
    pub until: Option<NaiveDateTime>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RecordEnding {
    /// The record is over whatever a store's clock says.
    AtOnce,
    /// The record holds until the new end of its period.
    Scheduled,
}

pub trait BookRecord: Clone + Serialize + DeserializeOwned + 'static {
    /// Its name in tables.
    const KIND: &'static str;

    fn id(&self) -> u32;
    fn set_id(&mut self, id: u32);
    fn name(&self) -> &str;
    fn period(&self) -> RecordPeriod;
    /// Codes of stores and names of price zones; none means the whole chain.
    fn places(&self) -> &BTreeSet<String>;
    fn set_until(&mut self, until: NaiveDateTime);
    fn check(&self) -> Result<(), ValidationError>;

    /// Makes it a draft that is not stored yet.
    fn make_new(&mut self);

    /// Fills in what nobody enters.
    fn complete(&mut self, _before: Option<&Self>) {}

    fn publish(
        &self,
        transaction: &DatabaseTransaction,
        now: NaiveDateTime,
        trusted: TrustedTime,
    ) -> impl Future<Output = Result<(), BookError>>;

    /// Publishes its new end, or that it is over whatever a store's clock says.
    fn end(
        &self,
        transaction: &DatabaseTransaction,
        ending: RecordEnding,
        trusted: TrustedTime,
    ) -> impl Future<Output = Result<(), BookError>>;
}

/// Implements the methods that are the same for both kinds, whose fields have the same names.
macro_rules! shared_methods {
    ($kind:literal, $record:ty) => {
        const KIND: &'static str = $kind;

        fn id(&self) -> u32 {
            self.id
        }

        fn set_id(&mut self, id: u32) {
            self.id = id;
        }

        fn name(&self) -> &str {
            &self.name
        }

        fn period(&self) -> RecordPeriod {
            RecordPeriod { from: self.from, until: self.until }
        }

        fn places(&self) -> &BTreeSet<String> {
            &self.stores
        }

        fn set_until(&mut self, until: NaiveDateTime) {
            self.until = Some(until);
        }

        fn check(&self) -> Result<(), ValidationError> {
            <$record>::check(self)
        }
    };
}

pub(super) fn row(key: String, body: Vec<u8>) -> Result<(String, Vec<u8>), ValidationError> {
    if key.len() + body.len() > ROW_BYTES_MAX {
        Err(validation_error!("", "bad-too-large", given = key))
    } else {
        Ok((key, body))
    }
}

async fn put(transaction: &DatabaseTransaction, promotion: &Promotion) -> Result<(), BookError> {
    datasets::put(transaction, PROMOTIONS, vec![row(promotion.id.to_string(), to_body(promotion))?]).await?;
    Ok(())
}

impl BookRecord for Promotion {
    shared_methods!("promotion", Promotion);

    fn make_new(&mut self) {
        self.id = 0;
        self.from = None;
        self.until = None;
        self.secret.clear();
    }

    /// Coupons that were printed from a draft stay valid.
    fn complete(&mut self, before: Option<&Promotion>) {
        if self.secret.is_empty() {
            self.secret =
                before.map_or_else(|| format!("{:032x}", rand::random::<u128>()), |promotion| promotion.secret.clone());
        }
    }

    async fn publish(
        &self,
        transaction: &DatabaseTransaction,
        _: NaiveDateTime,
        _: TrustedTime,
    ) -> Result<(), BookError> {
        if link::datasets::read::count(transaction, PROMOTIONS).await? >= AT_TILLS_MAX as u64 {
            return Err(validation_error!("", "bad-too-many", max = AT_TILLS_MAX).into());
        }
        put(transaction, self).await
    }

    async fn end(
        &self,
        transaction: &DatabaseTransaction,
        ending: RecordEnding,
        _: TrustedTime,
    ) -> Result<(), BookError> {
        let mut ended = self.clone();
        if ending == RecordEnding::AtOnce {
            ended.from = None;
            ended.until = Some(NaiveDateTime::default());
        }
        put(transaction, &ended).await
    }
}

impl BookRecord for PriceDocument {
    shared_methods!("prices", PriceDocument);

    fn make_new(&mut self) {
        self.id = 0;
        self.from = None;
        self.until = None;
    }

    async fn publish(
        &self,
        transaction: &DatabaseTransaction,
        now: NaiveDateTime,
        trusted: TrustedTime,
    ) -> Result<(), BookError> {
        let is_known =
            self.list.is_empty() || read_business(transaction).await?.price_list_in_use(&self.list).is_some();
        if !is_known {
            return Err(validation_error!("list", "bad-price-list").into());
        }
        let item_count = self.rows.iter().map(|row| &row.item).collect::<BTreeSet<_>>().len();
        let version = datasets::version(transaction, PRICES).await? + item_count as u64;
        let mut prices_by_item =
            catalogue::prices(transaction, self.rows.iter().map(|row| row.item.0.as_str())).await?;
        for prices in prices_by_item.values_mut() {
            prices.forget_old(trusted.local().naive_local());
        }

        for row in &self.rows {
            prices_by_item.entry(row.item.0.clone()).or_default().entries_mut(&self.list).push(PriceEntry {
                document: self.id,
                version,
                kind: self.kind,
                from: self.from.unwrap_or(now),
                is_at_once: self.from.is_none(),
                until: self.until,
                stores: self.stores.clone(),
                price: row.price,
                pack: row.pack.clone(),
            });
        }

        let rows =
            prices_by_item.into_iter().map(|(code, prices)| row(code, to_body(&prices))).collect::<Result<_, _>>()?;
        datasets::put(transaction, PRICES, rows).await?;
        Ok(())
    }

    async fn end(
        &self,
        transaction: &DatabaseTransaction,
        ending: RecordEnding,
        trusted: TrustedTime,
    ) -> Result<(), BookError> {
        let mut prices_by_item =
            catalogue::prices(transaction, self.rows.iter().map(|row| row.item.0.as_str())).await?;
        for prices in prices_by_item.values_mut() {
            prices.forget_old(trusted.local().naive_local());
            let entries = prices.entries_mut(&self.list);
            entries.retain(|entry| entry.document != self.id || ending == RecordEnding::Scheduled);
            for entry in entries.iter_mut().filter(|entry| entry.document == self.id) {
                entry.until = self.until;
            }
        }

        let rows = prices_by_item.into_iter().map(|(code, prices)| (code, to_body(&prices))).collect();
        datasets::put(transaction, PRICES, rows).await?;
        Ok(())
    }
}
