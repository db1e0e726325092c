//! Gives the move from another till the catalogue, the stock ledger, the account book and the sales history.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use dataserver::import::moving_in::{MINOR, MovingItems, PRICE_UNIT, ReadItems, RowId, RowItem};
use dataserver::import::records::RecordImporter;
use dataserver::pictures::ItemPicture;
use dataserver::publisher::edits::{EditRow, RowEdit};
use dataserver::publisher::log::OnBehalfOf;
use dataserver::requests::{PutTillSettings, SettingsKey};
use db::database::Database;
use domain::customer::CustomerRecord;
use domain::ids::{ItemCode, StoreId};
use domain::item::Item;
use domain::money::Price;
use domain::promotion::PromotionRules;
use imports::{FlowError, ImportReport, Phrase};
use messages::v1::settings::{SettingsSection, TaxRules};
use move_in::ports::{FileRequest, ItemOrigins, ItemsOfFile, MovePorts, PortFuture};
use processing::moving_in::MovingCustomers;
use program::feature::{NodeContext, Registration};
use program::items::{EarlierImports, ItemOrigin, MovedStock, StorePrices};
use promotions::book::PromotionBook;
use stock::{Stock, StockError};
use trade::past::PastSale;
use web::http_error::HttpError;

use crate::tree::HqDeps;

struct OfficePorts {
    database: Database,
    folder: PathBuf,
    catalogue: RecordImporter,
    stock: Stock,
    prices: PromotionBook,
    customers: MovingCustomers,
    is_alone: bool,
}

pub(crate) fn register(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let database = context.database.clone();
    let clock = context.clock.clone();
    let ports = OfficePorts {
        folder: context.folder.clone(),
        catalogue: deps.importer.get().context("moving in needs the catalogue")?.clone(),
        stock: Stock::new(database.clone(), clock.clone()).publishing_to(context.events.clone()),
        prices: PromotionBook::new(
            database.clone(),
            clock.clone(),
            vec![context.datasets_changed.clone(), deps.published.clone()],
        ),
        customers: MovingCustomers {
            root: deps.accounts.clone(),
            database: database.clone(),
            clock,
            trail: context.trail.clone(),
        },
        is_alone: deps.cluster.is_none(),
        database,
    };
    move_in::register(context, Arc::new(ports))
}

/// Only the stock's own texts can word its refusals.
fn stock_failure(error: StockError) -> FlowError {
    match error {
        StockError::Database(error) => error.into(),
        other => FlowError::Stopped(Phrase::verbatim(&other.to_string())),
    }
}

impl OfficePorts {
    fn items<'a>(&'a self, who: &'a str) -> MovingItems<'a> {
        MovingItems::new(&self.catalogue, who, &self.folder)
    }

    async fn edit(&self, who: &str, edit: RowEdit) -> Result<(), FlowError> {
        let request = OnBehalfOf { author: who.to_owned(), message: EditRow { expected: None, edit } };
        self.catalogue.changes().edit_row.ask(request).await.map_err(|error| HttpError::busy(error.to_string()))??;
        Ok(())
    }
}

impl MovePorts for OfficePorts {
    /// Of several processes, the one that keeps the accounts is in charge.
    fn is_in_charge(&self) -> bool {
        self.is_alone || self.customers.root.is_open()
    }

    fn import_items<'a>(
        &'a self,
        who: &'a str,
        request: FileRequest,
        origins: Arc<ItemOrigins>,
    ) -> PortFuture<'a, ItemsOfFile> {
        Box::pin(async move {
            let ReadItems { report, rows } =
                self.items(who).import(&request.name, request.file, request.options, origins).await?;
            let unit = report.questions.iter().find(|question| question.key == PRICE_UNIT);
            let has_minor_prices = unit.is_some_and(|question| question.answer.as_deref() == Some(MINOR));
            let mut read =
                ItemsOfFile { report, by_line: BTreeMap::new(), origins: ItemOrigins::new(), has_minor_prices };
            for RowItem { line, item, id } in rows {
                read.origins
                    .extend(id.map(|RowId { id, origin }| (id, ItemOrigin { code: item.code.0.clone(), ..origin })));
                read.by_line.insert(line, item);
            }
            Ok(read)
        })
    }

    fn put_items<'a>(&'a self, who: &'a str, name: &'a str, items: &'a [Item]) -> PortFuture<'a, ()> {
        Box::pin(async move { self.items(who).put(name, items).await })
    }

    fn undo_items<'a>(&'a self, who: &'a str) -> PortFuture<'a, ImportReport> {
        Box::pin(async move { self.items(who).undo().await })
    }

    fn keep_items(&self) -> PortFuture<'_, ()> {
        Box::pin(async move { Ok(self.items("").forget_undo().await?) })
    }

    fn put_taxes<'a>(&'a self, who: &'a str, store: Option<StoreId>, rules: Option<TaxRules>) -> PortFuture<'a, ()> {
        Box::pin(async move {
            let key = SettingsKey { section: TaxRules::NAME.to_owned(), store };
            let edit = match rules {
                Some(rules) => RowEdit::PutSettings(PutTillSettings { key, json: db::json::to_json(&rules) }),
                None => RowEdit::RemoveSettings(key),
            };
            self.edit(who, edit).await
        })
    }

    fn put_picture<'a>(&'a self, who: &'a str, codes: &'a [String], file: Vec<u8>) -> PortFuture<'a, ()> {
        Box::pin(async move {
            let picture = ItemPicture::LIMITS.read(file, ItemPicture::shrink).await?;
            for code in codes {
                self.edit(who, RowEdit::PutPicture { code: ItemCode(code.clone()), picture: picture.clone() }).await?;
            }
            Ok(())
        })
    }

    fn remove_picture<'a>(&'a self, who: &'a str, code: String) -> PortFuture<'a, ()> {
        Box::pin(self.edit(who, RowEdit::RemovePicture(ItemCode(code))))
    }

    fn customers_snapshot(&self) -> PortFuture<'_, Vec<u8>> {
        Box::pin(self.customers.snapshot())
    }

    fn import_customers<'a>(
        &'a self,
        who: &'a str,
        request: FileRequest,
        earlier: EarlierImports,
    ) -> PortFuture<'a, ImportReport> {
        let FileRequest { name, file, options } = request;
        Box::pin(async move { self.customers.import(who, &name, file, options, earlier).await })
    }

    fn undo_customers<'a>(&'a self, who: &'a str, import: &'a str) -> PortFuture<'a, ImportReport> {
        Box::pin(self.customers.undo(who, import))
    }

    fn customers(&self) -> PortFuture<'_, Vec<CustomerRecord>> {
        Box::pin(self.customers.records())
    }

    fn stock_undo_record<'a>(&'a self, reference: &'a str, moved: &'a MovedStock) -> PortFuture<'a, Vec<u8>> {
        Box::pin(async move { Ok(self.stock.undo_record(reference, moved).await?) })
    }

    fn open_stock<'a>(&'a self, who: &'a str, reference: &'a str, moved: MovedStock) -> PortFuture<'a, u64> {
        Box::pin(async move { self.stock.move_in(who, reference, moved).await.map_err(stock_failure) })
    }

    fn undo_stock<'a>(&'a self, who: &'a str, reference: &'a str, records: &'a [Vec<u8>]) -> PortFuture<'a, ()> {
        Box::pin(async move { self.stock.undo_move(who, reference, records).await.map_err(stock_failure) })
    }

    fn store_history(&self, sales: Vec<PastSale>) -> PortFuture<'_, ()> {
        Box::pin(async move { Ok(backoffice::past_sales::store(&self.database, sales).await?) })
    }

    fn clear_history(&self) -> PortFuture<'_, ()> {
        Box::pin(async move { Ok(backoffice::past_sales::clear(&self.database).await?) })
    }

    fn store_prices<'a>(&'a self, wanted: &'a BTreeMap<String, BTreeSet<String>>) -> PortFuture<'a, StorePrices> {
        Box::pin(async move { Ok(self.prices.store_prices(wanted).await?) })
    }

    fn put_store_prices<'a>(
        &'a self,
        who: &'a str,
        reference: &'a str,
        store: &'a str,
        prices: BTreeMap<String, Price>,
    ) -> PortFuture<'a, ()> {
        Box::pin(async move { Ok(self.prices.replace_moved_prices(who, reference, store, prices).await?) })
    }

    fn promotions(&self) -> PortFuture<'_, PromotionRules> {
        Box::pin(async move { Ok(promotions::published_rules(&self.database.reader).await?) })
    }
}
