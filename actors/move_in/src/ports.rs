//! What a move needs of the features that own the data. `who` is the person whom their logs name.

use std::collections::BTreeMap;

use domain::customer::CustomerRecord;
use domain::ids::StoreId;
use domain::item::Item;
use domain::promotion::PromotionRules;
use futures_util::future::LocalBoxFuture;
use imports::{FileOptions, FlowError, ImportReport, SentFile};
use messages::v1::settings::TaxRules;
use program::items::{MovedStock, OpenedStock};
use trade::past::PastSale;

pub type PortFuture<'a, T> = LocalBoxFuture<'a, Result<T, FlowError>>;

/// The file is only checked if the options ask for a preview, and is saved otherwise.
pub struct FileRequest {
    pub name: String,
    pub file: SentFile,
    pub options: FileOptions,
}

pub struct ItemsOfFile {
    pub report: ImportReport,
    /// It has the item of each good row, as the file leaves it.
    pub by_line: BTreeMap<u64, Item>,
    /// The file writes 77.99 as 7799.
    pub has_minor_prices: bool,
}

pub trait MovePorts: Send + Sync {
    /// Tells whether this process is the one that moves. Any process may check files.
    fn is_in_charge(&self) -> bool;

    fn import_items<'a>(&'a self, who: &'a str, request: FileRequest) -> PortFuture<'a, ItemsOfFile>;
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

    /// Returns the number that the next new customer gets.
    fn next_customer(&self) -> PortFuture<'_, u64>;
    /// `first_customer` is that number before the first try of this file, so that the undo covers all tries.
    fn import_customers<'a>(
        &'a self,
        who: &'a str,
        request: FileRequest,
        first_customer: Option<u64>,
    ) -> PortFuture<'a, ImportReport>;
    /// `import` is the id of a report of the call above.
    fn undo_customers<'a>(&'a self, who: &'a str, import: &'a str) -> PortFuture<'a, ImportReport>;
    fn customers(&self) -> PortFuture<'_, Vec<CustomerRecord>>;

    /// The counts get this `reference`, by which later calls find them.
    fn open_stock<'a>(&'a self, who: &'a str, reference: &'a str, moved: MovedStock) -> PortFuture<'a, OpenedStock>;
    /// The latest of the `records` comes first.
    fn undo_stock<'a>(&'a self, who: &'a str, reference: &'a str, records: &'a [Vec<u8>]) -> PortFuture<'a, ()>;

    /// Takes some thousands of lines. A receipt that is stored already is replaced.
    fn store_history(&self, sales: Vec<PastSale>) -> PortFuture<'_, ()>;
    fn clear_history(&self) -> PortFuture<'_, ()>;
    fn promotions(&self) -> PortFuture<'_, PromotionRules>;
}
