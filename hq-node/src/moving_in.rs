//! Gives the move from another till the catalogue, the stock ledger, the account book and the sales history.

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use dataserver::import::moving_in::{MINOR, MovingItems, PRICE_UNIT, ReadItems};
use dataserver::import::records::RecordImporter;
use dataserver::pictures::ItemPicture;
use dataserver::publisher::edits::{EditRow, RowEdit};
use dataserver::publisher::log::OnBehalfOf;
use dataserver::requests::{PutTillSettings, SettingsKey};
use db::database::Database;
use domain::customer::CustomerRecord;
use domain::ids::{ItemCode, StoreId};
use domain::item::Item;
use domain::promotion::PromotionRules;
use imports::{FlowError, ImportReport, Phrase};
use messages::v1::settings::{SettingsSection, TaxRules};
use move_in::ports::{FileRequest, ItemsOfFile, MovePorts, PortFuture};
use processing::moving_in::MovingCustomers;
use program::feature::{NodeContext, Registration};
use program::items::{MovedStock, OpenedStock};
use stock::{Stock, StockError};
use trade::past::PastSale;
use web::http_error::HttpError;

use crate::tree::HqDeps;

struct OfficePorts {
    database: Database,
    folder: PathBuf,
    catalogue: RecordImporter,
    stock: Stock,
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

    fn import_items<'a>(&'a self, who: &'a str, request: FileRequest) -> PortFuture<'a, ItemsOfFile> {
        Box::pin(async move {
            let ReadItems { report, rows } =
                self.items(who).import(&request.name, request.file, request.options).await?;
            let unit = report.questions.iter().find(|question| question.key == PRICE_UNIT);
            let has_minor_prices = unit.is_some_and(|question| question.answer.as_deref() == Some(MINOR));
            let by_line = rows.into_iter().map(|row| (row.line, row.item)).collect();
            Ok(ItemsOfFile { report, by_line, has_minor_prices })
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

    fn next_customer(&self) -> PortFuture<'_, u64> {
        Box::pin(self.customers.next_owner())
    }

    fn import_customers<'a>(
        &'a self,
        who: &'a str,
        request: FileRequest,
        first_customer: Option<u64>,
    ) -> PortFuture<'a, ImportReport> {
        let FileRequest { name, file, options } = request;
        Box::pin(async move { self.customers.import(who, &name, file, options, first_customer).await })
    }

    fn undo_customers<'a>(&'a self, who: &'a str, import: &'a str) -> PortFuture<'a, ImportReport> {
        Box::pin(self.customers.undo(who, import))
    }

    fn customers(&self) -> PortFuture<'_, Vec<CustomerRecord>> {
        Box::pin(self.customers.records())
    }

    fn open_stock<'a>(&'a self, who: &'a str, reference: &'a str, moved: MovedStock) -> PortFuture<'a, OpenedStock> {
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

    fn promotions(&self) -> PortFuture<'_, PromotionRules> {
        Box::pin(async move { Ok(promotions::published_rules(&self.database.reader).await?) })
    }
}
