//! Stock and its cost: the ledger, its documents, proposals and reports. The rules are in `domain::stock`.
//!
//! The head office keeps the one ledger. A store server passes visits to its stock pages on over the link.
//!
//! Invariants:
//! - SK-1 The facts of a movement never change. Its effect is what a fold in the order of time gives, whatever the order
//!   of arrival.
//! - SK-2 Movements, balances, the sums of days and what caused them (a cursor, a document) change in one transaction,
//!   under one lock. So a receipt, a document or a scan counts once.
//! - SK-3 The sums of a closed day never change; what comes late goes to the first open day.
//!
//! Must never: delay or refuse a sale, or take part in the transaction that applies receipts.

mod catalogue;
mod closing;
pub mod commands;
pub mod documents;
mod invoice;
mod ledger;
mod needs;
mod pages;
mod rebuild;
mod reports;
mod rows;
pub mod sales;
pub mod scans;
pub mod setup;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use chrono::{DateTime, FixedOffset, NaiveDate, NaiveDateTime};
use domain::prices::PriceDocument;
use domain::stock::document::Document;
use domain::validation::Mistake;
use futures_util::future::BoxFuture;
use link::requests::Question;
use messages::v1::exchange::StockDocument;
use migrations::database::Database;
use program::feature::{Grown, Host};
use program::recovery::Recovery;
use runtime::chore::Chore;
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr};
use web::texts::{Language, Texts, Words};

use crate::pages::{Desk, Office};

pub const RECOVERY: Recovery = Recovery {
    area: "stock",
    comes_back: &[],
    jumps: &["stock-documents"],
    loses: &["stock-documents", "stock-setup"],
    own_routes: &["/stock", "/api/v1/stock"],
};
/// A store only passes visits on.
pub const STORE_RECOVERY: Recovery = Recovery { jumps: &[], loses: &[], ..RECOVERY };

static TEXTS: LazyLock<Texts> = web::locales!("stock.ftl");
const FOLLOW_EVERY: Duration = Duration::from_secs(2);

/// Takes who asks and the prices. Gives the id of the draft, or a sentence.
pub type DraftPrices = Arc<dyn Fn(String, PriceDocument) -> BoxFuture<'static, Result<u32, String>> + Send + Sync>;

/// What other features do for this one.
#[derive(Clone)]
pub struct Ports {
    pub draft_prices: DraftPrices,
    /// Takes the documents, their currency and the time.
    pub commerceml: fn(&[StockDocument], &str, NaiveDateTime) -> String,
}

/// At the head office. In a process that `follows`, `stock/sales` posts receipts; while it is down, stock only lags.
pub fn grow(host: &mut Host, ports: Ports, follows: bool) -> Grown {
    let office =
        Office { stock: Stock::new(host.database.clone(), host.clock.clone()), ports, trail: host.trail.clone() };
    host.answer = Arc::new(pages::relay::Answers { office: office.clone(), next: host.answer.clone() });
    if follows {
        let stock = office.stock.clone();
        host.tree.group("stock", Strategy::OneForOne);
        host.tree.child(Chore::spec("stock/sales", FOLLOW_EVERY, FOLLOW_EVERY, async move || stock.follow().await));
    }
    Ok(Some(pages::pages(Desk::Here(Box::new(office)))))
}

/// At a store server.
pub fn grow_at_store(above: ActorRef<Question>) -> Grown {
    Ok(Some(pages::pages(Desk::Above(above))))
}

#[derive(Debug)]
pub enum Error {
    Invalid(Mistake),
    /// There is no such document, or it is another store's.
    Unknown,
    Database(DbErr),
}

impl From<Mistake> for Error {
    fn from(mistake: Mistake) -> Error {
        Error::Invalid(mistake)
    }
}

impl From<DbErr> for Error {
    fn from(error: DbErr) -> Error {
        Error::Database(error)
    }
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Error::Invalid(mistake) => f.write_str(&pages::said(&Words::new(&TEXTS, Language::En), mistake)),
            Error::Unknown => f.write_str("there is no such document"),
            Error::Database(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for Error {}

/// The ledger. It has no actor: every change is a transaction that first takes its lock, so any process may make it.
#[derive(Clone)]
pub struct Stock {
    database: Database,
    clock: Clock,
}

/// One change of the ledger.
struct Change {
    to: DatabaseTransaction,
    now: DateTime<FixedOffset>,
    clock: Clock,
    /// The last day of the closed periods.
    closed: Option<NaiveDate>,
}

impl Change {
    /// The document's time, or now, in its store's recorded zone. Without such a zone it keeps the offset it has.
    fn time_of(&self, document: &Document) -> DateTime<FixedOffset> {
        let at = document.at.unwrap_or(self.now);
        self.clock.of_store(&document.store).zone().map_or(at, |zone| zone.local(&at))
    }

    /// Fixes the times of a document that is being posted, so that its days stay the same if a zone changes later.
    fn date(&self, document: &mut Document) {
        let at = self.time_of(document);
        let clock = self.clock.of_store(&document.store);
        // A clock that disagrees about the document's own time hangs in another zone, and knows nothing of its lines.
        let is_own_zone = clock.local(at.timestamp_millis()).timezone() == at.timezone();
        document.at = Some(at);
        for line in &mut document.lines {
            let offset = line.counted_ms.filter(|_| is_own_zone).map(|at_ms| clock.local(at_ms).timezone());
            line.counted_offset_s = offset.filter(|offset| *offset != at.timezone()).map(|it| it.local_minus_utc());
        }
    }
}

impl Stock {
    pub fn new(database: Database, clock: Clock) -> Stock {
        Stock { database, clock }
    }

    async fn begin(&self) -> Result<Change, DbErr> {
        let to = self.database.begin().await?;
        let lock =
            "INSERT INTO stock_setting (key, body) VALUES ('lock', '') ON CONFLICT (key) DO UPDATE SET body = ''";
        to.execute_unprepared(lock).await?;
        Ok(Change { closed: closing::closed(&to).await?, to, now: self.clock.now(), clock: self.clock.clone() })
    }
}
