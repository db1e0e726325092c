//! What a move needs of the features that own the data. `who` is the person whom their logs name.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use domain::customer::CustomerRecord;
use domain::ids::StoreId;
use domain::item::Item;
use domain::money::Price;
use domain::promotion::PromotionRules;
use futures_util::future::LocalBoxFuture;
use imports::{FileOptions, FlowError, ImportReport, SentFile};
use messages::v1::settings::TaxRules;
use program::items::{EarlierImports, ItemOrigin, MovedStock, StorePrices};
use trade::past::PastSale;

pub type PortFuture<'a, T> = LocalBoxFuture<'a, Result<T, FlowError>>;

/// The file is only checked if the options ask for a preview, and is saved otherwise.
pub struct FileRequest {
    pub name: String,
    pub file: SentFile,
    pub options: FileOptions,
}

/// Its keys name the other till and that till's own key of a row.
pub type ItemOrigins = HashMap<String, ItemOrigin>;

pub struct ItemsOfFile {
    pub report: ImportReport,
    /// It has the item of each good row, as the file leaves it.
    pub by_line: BTreeMap<u64, Item>,
    pub origins: ItemOrigins,
    /// The file writes 77.99 as 7799.
    pub has_minor_prices: bool,
}

pub trait MovePorts: Send + Sync {
    /// Tells whether this process is the one that moves. Any process may check files.
    fn is_in_charge(&self) -> bool;

    fn import_items<'a>(
        &'a self,
        who: &'a str,
        request: FileRequest,
        origins: Arc<ItemOrigins>,
    ) -> PortFuture<'a, ItemsOfFile>;
    /// The log names the change after `name`.
    fn put_items<'a>(&'a self, who: &'a str, name: &'a str, items: &'a [Item]) -> PortFuture<'a, ()>;
    /// Takes back all that the two calls above have done. The report's warnings name what had to stay.
    fn undo_items<'a>(&'a self, who: &'a str) -> PortFuture<'a, ImportReport>;
    /// Drops what is kept for that.
    fn keep_items(&self) -> PortFuture<'_, ()>;
    /// Publishes or removes the taxes of a store or of the chain.
    fn put_taxes<'a>(&'a self, who: &'a str, store: Option<StoreId>, rules: Option<TaxRules>) -> PortFuture<'a, ()>;
    /// Gives all these items one PNG or JPEG picture. Any other file is refused as invalid.
    fn put_picture<'a>(&'a self, who: &'a str, codes: &'a [String], file: Vec<u8>) -> PortFuture<'a, ()>;
    fn remove_picture<'a>(&'a self, who: &'a str, code: String) -> PortFuture<'a, ()>;

    /// Returns the customers as they are now, in a form that only the call below reads.
    fn customers_snapshot(&self) -> PortFuture<'_, Vec<u8>>;
    fn import_customers<'a>(
        &'a self,
        who: &'a str,
        request: FileRequest,
        earlier: EarlierImports,
    ) -> PortFuture<'a, ImportReport>;
    /// `import` is the id of a report of the call above.
    fn undo_customers<'a>(&'a self, who: &'a str, import: &'a str) -> PortFuture<'a, ImportReport>;
    fn customers(&self) -> PortFuture<'_, Vec<CustomerRecord>>;

    /// Returns the record that takes the terms and the new suppliers of `moved` back.
    fn stock_undo_record<'a>(&'a self, reference: &'a str, moved: &'a MovedStock) -> PortFuture<'a, Vec<u8>>;
    /// The counts get this `reference`, by which later calls find them. Returns how many were left out, because their
    /// stores have begun to sell and keep stock of those items.
    fn open_stock<'a>(&'a self, who: &'a str, reference: &'a str, moved: MovedStock) -> PortFuture<'a, u64>;
    /// The latest of the `records` comes first.
    fn undo_stock<'a>(&'a self, who: &'a str, reference: &'a str, records: &'a [Vec<u8>]) -> PortFuture<'a, ()>;

    /// Takes some thousands of lines. A receipt that is stored already is replaced.
    fn store_history(&self, sales: Vec<PastSale>) -> PortFuture<'_, ()>;
    fn clear_history(&self) -> PortFuture<'_, ()>;

    /// Returns the prices that documents give these items in these stores now.
    fn store_prices<'a>(&'a self, wanted: &'a BTreeMap<String, BTreeSet<String>>) -> PortFuture<'a, StorePrices>;
    /// Replaces the price documents that moves have given the store by ones that are named after the `reference`.
    fn put_store_prices<'a>(
        &'a self,
        who: &'a str,
        reference: &'a str,
        store: &'a str,
        prices: BTreeMap<String, Price>,
    ) -> PortFuture<'a, ()>;
    fn promotions(&self) -> PortFuture<'_, PromotionRules>;
}
