//! Gives stores the prices of their own that they had at an earlier till, and takes them back.

use std::collections::{BTreeMap, BTreeSet};

use domain::ids::{ItemCode, StoreId};
use domain::money::Price;
use domain::prices::{PriceDocument, PriceKind, PriceQuery, PriceRow, ROWS_MAX};
use program::items::StorePrices;
use sea_orm::DbErr;

use crate::book::{BookEntry, BookError, PromotionBook, PublishState};
use crate::catalogue;

/// The documents of moves are looked for among so many of the latest documents.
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

    /// Stops the documents that moves have given the store, and publishes these prices. `name` begins with "move-in ".
    pub async fn replace_moved_prices(
        &self,
        who: &str,
        name: &str,
        store: &str,
        prices: BTreeMap<String, Price>,
    ) -> Result<(), BookError> {
        let stores = BTreeSet::from([store.to_owned()]);
        let latest = self.list::<PriceDocument>(u32::MAX, DOCUMENTS_MAX).await?;
        for summary in latest.iter().filter(|summary| summary.name.starts_with("move-in ")) {
            let id = u32::try_from(summary.id).map_err(|_| BookError::Unknown)?;
            let BookEntry { record, state } = self.get::<PriceDocument>(id).await?;
            if state == PublishState::Published && record.stores == stores {
                self.end::<PriceDocument>(who, id, None).await?;
            }
        }

        let row = |(code, price)| PriceRow { item: ItemCode(code), price, pack: None };
        for rows in Vec::from_iter(prices.into_iter().map(row)).chunks(ROWS_MAX) {
            let blank = PriceDocument { name: name.to_owned(), stores: stores.clone(), ..PriceDocument::default() };
            self.put(who, PriceDocument { rows: rows.to_vec(), ..blank }, PublishState::Published).await?;
        }
        Ok(())
    }
}
