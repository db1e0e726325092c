//! Gives stores the prices of their own that they had at an earlier till, and takes them back.

use std::collections::{BTreeMap, BTreeSet};

use domain::ids::{ItemCode, StoreId};
use domain::prices::{PriceDocument, PriceKind, PriceQuery, PriceRow, ROWS_MAX};
use program::items::StorePrices;
use sea_orm::DbErr;

use crate::book::{BookError, PromotionBook, PublishState};
use crate::catalogue;

/// An undo looks through so many of the latest documents.
const DOCUMENTS_MAX: u32 = 5_000;

impl PromotionBook {
    /// Returns the retail prices that documents give these items in these stores now.
    pub async fn store_prices(&self, wanted: &BTreeMap<String, BTreeSet<String>>) -> Result<StorePrices, DbErr> {
        let codes = BTreeSet::from_iter(wanted.values().flatten().map(String::as_str));
        let documented = catalogue::prices(&self.database.reader, codes).await?;
        let groups = self.groups().await?;
        let mut found = StorePrices::new();
        for (store, codes) in wanted {
            let Ok(id) = store.parse::<StoreId>() else { continue };
            let query =
                PriceQuery { places: &groups.places(&id), at: self.clock.of_store(store).now(), version: u64::MAX };
            let price = |code: &String| documented.get(code)?.price(query, query.at.naive_local(), PriceKind::Retail);
            found.insert(store.clone(), codes.iter().filter_map(|code| Some((code.clone(), price(code)?))).collect());
        }
        Ok(found)
    }

    /// Publishes a document with this `name` for each store.
    pub async fn put_store_prices(&self, who: &str, name: &str, prices: StorePrices) -> Result<(), BookError> {
        for (store, prices) in prices {
            let row = |(code, price)| PriceRow { item: ItemCode(code), price, pack: None };
            for rows in Vec::from_iter(prices.into_iter().map(row)).chunks(ROWS_MAX) {
                let stores = [store.clone()].into();
                let document =
                    PriceDocument { name: name.to_owned(), stores, rows: rows.to_vec(), ..PriceDocument::default() };
                self.put(who, document, PublishState::Published).await?;
            }
        }
        Ok(())
    }

    /// Stops the published price documents that have this `name`.
    pub async fn stop_store_prices(&self, who: &str, name: &str) -> Result<(), BookError> {
        for summary in self.list::<PriceDocument>(u32::MAX, DOCUMENTS_MAX).await? {
            let id = u32::try_from(summary.id).map_err(|_| BookError::Unknown)?;
            if summary.name == name && self.get::<PriceDocument>(id).await?.state == PublishState::Published {
                self.end::<PriceDocument>(who, id, None).await?;
            }
        }
        Ok(())
    }
}
