//! The till's own copy of the catalogue: what a scan, a code or a name means, and who may sign on.
//!
//! It has its own SQLite file, so that loading a million rows never blocks the writing of receipts. Reads see the last
//! committed version and never wait for a load. Nothing in it originates at the till: a lost file is downloaded again.
//!
//! An input is looked up in this order, and the first match wins: barcode, item code, PLU, in-store label. A number
//! with a wrong check digit is refused only if nothing matches it exactly, because catalogues contain misprinted codes
//! that scanners do read.

mod items;
mod mending;
mod rows;
mod settings;
mod sink;

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock};

use domain::barcode::elements::Elements;
use domain::barcode::in_store::{InStoreRules, Label, LabelKind};
use domain::barcode::{Reading, Scanned, expected_check_digit, has_check_digit, identity};
use domain::ids::{ItemCode, StoreId};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding;
use messages::v1::catalogue::{ITEMS, Item, Unit};
use messages::v1::settings::Section;
use migrations::CatalogueMigrator;
use migrations::database::Database;
use sea_orm::{ConnectionTrait, DbErr};
use settings::Settings;

pub use sink::CatalogueSink;

/// A label counts as at least a gram, even if its sum buys less.
const QUANTITY_MIN: Quantity = Quantity::from_thousandths(1);
/// A power cut may lose the last commit, which the link delivers again, but must not corrupt the file. With a 64 MiB
/// log, pages that a load touches repeatedly are written to the file only once.
const SETTINGS: &str =
    "PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 16384; PRAGMA journal_size_limit = 67108864";

/// Version of the row layout. Datasets stored in another layout are reloaded from scratch; the till sells from the old
/// rows meanwhile.
const LAYOUT: i64 = 1;

/// What an input turned out to be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Found {
    /// An item; the cashier or the scale supplies the quantity.
    Item(Item),
    /// A label with a weight.
    Weighed {
        item: Item,
        quantity: Quantity,
    },
    /// A label with a sum: the sum is final, and the quantity is derived from it.
    Priced {
        item: Item,
        amount: Money,
        quantity: Quantity,
        /// The unit price at which the label was printed; `None` if no known price matches.
        price: Option<Money>,
    },
    /// A label with a number of pieces.
    Pieces {
        item: Item,
        quantity: Quantity,
    },
    /// Misread or mistyped: the last digit should have been `expected`.
    BadCheckDigit {
        expected: char,
    },
    Unknown,
    /// A coupon or a card by an in-store rule; `value` is its number.
    NotForSale {
        kind: LabelKind,
        value: String,
    },
}

/// Cheap to clone; all clones and the [`CatalogueSink`] made from them are one catalogue.
#[derive(Clone, Debug)]
pub struct Catalogue {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    database: Database,
    rules: RwLock<Arc<InStoreRules>>,
    settings: RwLock<Arc<Settings>>,
    items_version: AtomicU64,
}

impl Catalogue {
    /// Opens or creates the file. Call it once per process.
    pub async fn open(file: &Path) -> Result<Catalogue, DbErr> {
        let database = Database::open_sqlite::<CatalogueMigrator>(file).await?;
        database.writer.execute_unprepared(SETTINGS).await?;
        rows::load_again_unless(&database.writer, LAYOUT).await?;
        let rules = rows::rules(&database.reader).await?;
        let items_version = rows::cursor(&database.reader, ITEMS).await?;
        let settings = Settings::new(rows::settings(&database.reader).await?);
        let shared = Shared {
            database,
            rules: RwLock::new(Arc::new(rules)),
            settings: RwLock::new(Arc::new(settings)),
            items_version: AtomicU64::new(items_version),
        };
        Ok(Catalogue { shared: Arc::new(shared) })
    }

    /// Where the link puts what it receives.
    pub fn sink(&self) -> CatalogueSink {
        CatalogueSink::new(self.shared.clone())
    }

    /// The version of the items it holds; 0 before the first load.
    pub fn version(&self) -> u64 {
        self.shared.items_version.load(Ordering::Acquire)
    }

    pub async fn close(self) -> Result<(), DbErr> {
        self.shared.database.clone().close().await
    }

    /// Looks up what was scanned or typed.
    pub async fn find(&self, scanned: &str) -> Result<Found, DbErr> {
        let Scanned { text, reading } = Scanned::parse(scanned);
        if text.is_empty() {
            return Ok(Found::Unknown);
        }
        if let Reading::Elements(elements) = &reading
            && let Some(gtin) = elements.gtin()
        {
            return self.find_elements(elements, gtin).await;
        }
        let barcode = if let Reading::Gtin(identity) = &reading { identity } else { &text };
        if let Some(item) = self.known(&text, barcode).await? {
            return Ok(Found::Item(item));
        }
        match (self.rules().read(&text), reading) {
            (Some(Ok(label)), _) => self.find_label(label).await,
            (Some(Err(wrong)), _) => Ok(Found::BadCheckDigit { expected: wrong.expected }),
            (None, Reading::BadCheckDigit { expected }) => Ok(Found::BadCheckDigit { expected }),
            (None, _) => Ok(Found::Unknown),
        }
    }

    pub async fn by_code(&self, code: &ItemCode) -> Result<Option<Item>, DbErr> {
        rows::item(self.reader(), [(rows::CODE, &code.0); rows::WAYS]).await
    }

    /// Items that match a few letters or digits: first by code prefix, then by name.
    pub async fn search(&self, text: &str, limit: usize) -> Result<Vec<Item>, DbErr> {
        let text = text.trim();
        if text.is_empty() {
            return Ok(Vec::new());
        }
        let mut items = rows::items_by_code(self.reader(), text, limit).await?;
        for item in self.by_name(text, limit).await? {
            if items.len() < limit && items.iter().all(|known| known.code != item.code) {
                items.push(item);
            }
        }
        Ok(items)
    }

    /// A section of the till settings: the store's own, else the chain's, else the default.
    pub fn section<S: Section>(&self, store: &StoreId) -> Arc<S> {
        let settings = self.shared.settings.read().unwrap_or_else(PoisonError::into_inner).clone();
        settings.section(store)
    }

    /// Looks up by barcode, then by code, then by PLU.
    async fn known(&self, text: &str, barcode: &str) -> Result<Option<Item>, DbErr> {
        let plu = text.parse::<u32>().map_or_else(|_| text.to_owned(), |plu| plu.to_string());
        rows::item(self.reader(), [(rows::BARCODE, barcode), (rows::CODE, text), (rows::PLU, &plu)]).await
    }

    async fn find_elements(&self, elements: &Elements, gtin: &str) -> Result<Found, DbErr> {
        if let Some(expected) = expected_check_digit(gtin).filter(|_| !has_check_digit(gtin)) {
            return Ok(Found::BadCheckDigit { expected });
        }
        let Some(item) = rows::item(self.reader(), [(rows::BARCODE, &identity(gtin)); rows::WAYS]).await? else {
            return Ok(Found::Unknown);
        };
        let weight = elements.net_weight().filter(|weight| weight.is_positive());
        let count = elements.count().filter(|count| count.is_positive());
        Ok(match (elements.price().filter(|price| price.is_positive()), weight, count) {
            (Some(amount), weight, count) => priced(item, amount, weight.or(count)),
            (None, Some(quantity), _) => Found::Weighed { item, quantity },
            (None, None, Some(quantity)) => Found::Pieces { item, quantity },
            (None, None, None) => Found::Item(item),
        })
    }

    async fn find_label(&self, label: Label) -> Result<Found, DbErr> {
        let number = match &label {
            Label::Number { kind, number } => {
                return Ok(Found::NotForSale { kind: *kind, value: number.clone() });
            }
            Label::Weight { item, .. } | Label::Price { item, .. } | Label::Pieces { item, .. } => item,
        };
        let Some(item) = self.labelled(number).await? else { return Ok(Found::Unknown) };
        Ok(match label {
            Label::Weight { quantity, .. } if quantity.is_positive() => Found::Weighed { item, quantity },
            Label::Pieces { quantity, .. } if quantity.is_positive() => Found::Pieces { item, quantity },
            Label::Price { amount, .. } if amount.is_positive() => priced(item, amount, None),
            // A label with a value of zero is for goods that are weighed or counted at the till.
            _ => Found::Item(item),
        })
    }

    /// The item that a label's number refers to: by PLU, or by code with or without leading zeros.
    async fn labelled(&self, number: &str) -> Result<Option<Item>, DbErr> {
        let short = number.trim_start_matches('0');
        if short.is_empty() {
            return Ok(None);
        }
        rows::item(self.reader(), [(rows::PLU, short), (rows::CODE, number), (rows::CODE, short)]).await
    }

    fn rules(&self) -> Arc<InStoreRules> {
        self.shared.rules.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn reader(&self) -> &sea_orm::DatabaseConnection {
        &self.shared.database.reader
    }
}

impl Shared {
    async fn reload_settings(&self) -> Result<(), DbErr> {
        let settings = Arc::new(Settings::new(rows::settings(&self.database.reader).await?));
        *self.settings.write().unwrap_or_else(PoisonError::into_inner) = settings;
        Ok(())
    }

    async fn reload_rules(&self) -> Result<(), DbErr> {
        let rules = Arc::new(rows::rules(&self.database.reader).await?);
        *self.rules.write().unwrap_or_else(PoisonError::into_inner) = rules;
        Ok(())
    }
}

/// A label with a sum: the sum is final, and the weight follows from the price at which the label was printed.
fn priced(item: Item, amount: Money, printed: Option<Quantity>) -> Found {
    let prices = std::iter::once(item.price).chain(item.past_prices.iter().map(|past| past.price));
    let price = rounding::printed_price(amount, printed, item.unit == Unit::Piece, prices);
    let derived =
        || rounding::quantity_for(amount, price.unwrap_or(item.price)).map(|quantity| quantity.max(QUANTITY_MIN));
    let quantity = printed.or_else(derived).unwrap_or(Quantity::ONE);
    Found::Priced { item, amount, quantity, price }
}

#[cfg(test)]
mod tests;
