//! Stock and its cost: the ledger, its documents, proposals and reports. The rules are in [`rules`].
//!
//! The head office keeps the one ledger. A store server passes visits to its stock pages on over the link. For the
//! time without a line it keeps a copy of its quantities, and deliveries that wait.
//!
//! Invariants:
//! - SK-1 The facts of a movement never change, apart from a corrected day. Its effect is what a fold in the order of
//!   time gives, whatever the order of arrival.
//! - SK-2 Movements, balances, the sums of days and what caused them (a cursor, a document) change in one transaction,
//!   under their store's lock. So a receipt, a document or a scan counts once.
//! - SK-3 The sums of a closed day never change; what comes late goes to the first open day.
//! - SK-4 A supplier's balance is the sum of its entries, and a document's entry is written in the document's transaction.
//! - SK-5 A delivery that has waited at a store, or a restaurant's waste, makes one document, however often it is handed in.
//! - SK-6 A visitor without [`rights::ViewStock`] is shown no cost and no buying price, and changes none.
//! - SK-7 A changed cost reaches the movements that take it in the same transaction, or is stored there as pending.
//!
//! Must never: delay or refuse a sale, stop the intake of receipts, or run a statement in its transaction.

mod balances;
mod catalogue;
mod closing;
pub mod commands;
pub mod debts;
pub mod documents;
mod former_suppliers;
mod invoice;
mod item_form;
pub mod kitchen_measures;
mod leaps;
mod ledger;
mod locks;
mod merges;
mod metrics;
mod moving_in;
mod needs;
mod offers;
mod pages;
mod pending_costs;
pub mod ports;
mod rebuild;
mod recipe_import;
mod recovery;
pub mod reports;
mod requests;
mod reservations;
pub mod rights;
mod rows;
pub mod rules;
pub mod sales;
pub mod scans;
mod settings;
pub mod setup;
mod stale_costs;
mod stores;
pub mod suppliers;
mod vat_book;
pub mod waste;

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use chrono::{DateTime, FixedOffset, NaiveDate};
use db::database::Database;
use domain::business_day::DayEnd;
use domain::ids::StoreId;
use domain::stock::document::StockDocument;
use domain::validation::ValidationError;
use link::requests::Question;
use program::events::EventPublisher;
use program::feature::{NodeContext, Registration};
use program::items::goods_follower;
use program::recovery::FeatureRecovery;
use runtime::clock::{Clock, ClockGuard};
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;
use sea_orm::{DatabaseTransaction, DbErr};
use tokio::sync::OnceCell;
use web::texts::{Language, Localizer, Texts};

pub use crate::balances::{items_in_stock, on_hand};
use crate::ledger::balance_cache::BalanceCache;
pub use crate::ledger::days::day_sums_sql;
pub use crate::ledger::sales_pack::{PlainSale, SalesPack};
use crate::locks::LockScope;
pub use crate::metrics::register_metrics;
use crate::pages::StockBackend;
use crate::ports::StockPorts;
use crate::recovery::StepOrigin;
use crate::sales::arrivals::SharedBacklog;
use crate::sales::follower::{ROUND_PAUSE, SalesFollower};
pub use crate::sales::moved_days::move_sales;
use crate::stores::StockAtStore;
use crate::stores::office::StockAnswers;

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "stock",
    comes_back: &["suppliers", "stock-documents", "stock-setup"],
    jumps: &["stock-documents"],
    loses: &[],
    own_routes: &["/stock", "/api/v1/stock"],
};
/// A store's trail brings back its waiting deliveries, and its copy catches up by itself.
pub const STORE_RECOVERY: FeatureRecovery =
    FeatureRecovery { comes_back: &["waiting-deliveries"], jumps: &[], loses: &[], ..RECOVERY };

static TEXTS: LazyLock<Texts> = web::locales!("stock.ftl", "costs.ftl", "debts.ftl", "import.ftl", "stores.ftl");

/// Runs at the head office. In a process that `follows`, `stock/sales` posts the receipts of its partitions.
/// While that is down, stock only lags.
pub fn register(context: &mut NodeContext, ports: StockPorts, follows: bool) -> Registration {
    let stock = Stock::new(context.database.clone(), context.clock.clone()).publishing_to(context.events.clone());
    StockAnswers { stock: stock.clone(), reservations: ports.reservations.clone() }.route(&mut context.requests);
    recovery::take_part(context, &stock);
    let costs_asked = link::notifier::Notifier::default();
    let backend =
        StockBackend { stock, ports, costs_asked, mailer: context.mailer.clone(), trail: context.trail.clone() };
    pages::relay::serve(context, backend.clone());
    if follows {
        let follower = SalesFollower::new(backend.stock.clone(), context.partitions.clone());
        context.apply.add(follower.hook());
        context.tree.group("stock", Strategy::OneForOne);
        context
            .tree
            .child(PeriodicTask::spec("stock/sales", ROUND_PAUSE, ROUND_PAUSE, async move || follower.follow().await));
        let stock = backend.stock.clone();
        context.tree.child(ClockGuard::after_leaps("stock/leaps", async move |leap| stock.redate_after(leap).await));
        let stock = backend.stock.clone();
        let goods = goods_follower(context, "stock/goods", async move |change| Ok(stock.follow_goods(change).await?));
        context.tree.child(goods);
        let stock = backend.stock.clone();
        let costs = async move || stale_costs::recompute(&stock).await;
        context.tree.child(program::follower::follower("stock/costs", &backend.costs_asked, ROUND_PAUSE, costs));
    }
    Ok(Some(pages::at_office(backend).with_list(pages::SUPPLIER_AREA)))
}

pub fn register_at_store(context: &mut NodeContext, store: StoreId, upstream: ActorRef<Question>) -> Registration {
    Ok(Some(pages::at_store(StockAtStore::register(context, store, upstream))))
}

#[derive(Debug)]
pub enum StockError {
    Invalid(ValidationError),
    /// There is no such document, or it is another store's.
    Unknown,
    Database(DbErr),
}

impl From<ValidationError> for StockError {
    fn from(invalid: ValidationError) -> StockError {
        StockError::Invalid(invalid)
    }
}

impl From<DbErr> for StockError {
    fn from(error: DbErr) -> StockError {
        StockError::Database(error)
    }
}

impl std::fmt::Display for StockError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            StockError::Invalid(invalid) => {
                f.write_str(&pages::error_message(&Localizer::new(&TEXTS, Language::En), invalid))
            }
            StockError::Unknown => f.write_str("there is no such document"),
            StockError::Database(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for StockError {}

/// The ledger. It has no actor: every change is a transaction that first takes its locks, so any process may make it.
#[derive(Clone)]
pub struct Stock {
    database: Database,
    clock: Clock,
    backlog: Arc<SharedBacklog>,
    balance_cache: Arc<BalanceCache>,
    events: EventPublisher,
    /// The trail brings documents back after a restore, unless their sender does.
    lists_in_trail: bool,
    /// The log and the trail name this person for changes of the set-up.
    author: Arc<str>,
}

/// One change of the ledger.
struct StockTransaction {
    transaction: DatabaseTransaction,
    scope: LockScope,
    now: DateTime<FixedOffset>,
    clock: Clock,
    /// The last day of the closed periods.
    closed: Option<NaiveDate>,
    deposits: OnceCell<BTreeSet<String>>,
    balance_cache: Arc<BalanceCache>,
    events: EventPublisher,
    lists_in_trail: bool,
    origin: StepOrigin,
}

impl StockTransaction {
    /// Returns the codes of the items that others charge as their deposit. They are read once, when first needed.
    async fn deposits(&self) -> Result<&BTreeSet<String>, DbErr> {
        self.deposits.get_or_try_init(|| catalogue::deposits(&self.transaction)).await
    }

    /// The document's time, or now, in its store's recorded zone. Without such a zone it keeps the offset it has.
    fn time_of(&self, document: &StockDocument) -> DateTime<FixedOffset> {
        let at = document.at.unwrap_or(self.now);
        self.clock.of_store(&document.store).zone().map_or(at, |zone| zone.local(&at))
    }

    /// Fixes the times of a document that is being posted, so that its days stay the same whatever changes later.
    fn fix_times(&self, document: &mut StockDocument) {
        let at = self.time_of(document);
        let clock = self.clock.of_store(&document.store);
        // A clock that disagrees about the document's own time is in another zone, so it cannot date the lines.
        let is_own_zone = clock.local(at.timestamp_millis()).timezone() == at.timezone();
        document.at = Some(at);
        document.day_end_hour = clock.day_rule().end.filter(|end| *end != DayEnd::MIDNIGHT);
        for line in &mut document.lines {
            line.counted_offset_s = None;
            if is_own_zone && let Some(counted_ms) = line.counted_ms {
                let offset = clock.local(counted_ms).timezone();
                if offset != at.timezone() {
                    line.counted_offset_s = Some(offset.local_minus_utc());
                }
            }
        }
    }
}

impl Stock {
    pub fn new(database: Database, clock: Clock) -> Stock {
        Stock {
            database,
            clock,
            backlog: Arc::default(),
            balance_cache: Arc::default(),
            events: EventPublisher::default(),
            lists_in_trail: true,
            author: Arc::default(),
        }
    }

    /// `events` gets every level that this handle changes.
    #[must_use]
    pub fn publishing_to(self, events: EventPublisher) -> Stock {
        Stock { events, ..self }
    }

    pub(crate) fn acting_for(&self, who: &str) -> Stock {
        Stock { author: who.into(), ..self.clone() }
    }

    /// Begins a change that has the whole ledger to itself.
    async fn begin(&self) -> Result<StockTransaction, DbErr> {
        let transaction = self.database.begin().await?;
        locks::lock_chain(&transaction).await?;
        self.change_in(transaction, LockScope::Chain).await
    }

    /// Returns a handle whose changes stay out of the trail, for work that a restore brings back in another way.
    fn unlisted(&self) -> Stock {
        Stock { lists_in_trail: false, ..self.clone() }
    }

    async fn change_in(&self, transaction: DatabaseTransaction, scope: LockScope) -> Result<StockTransaction, DbErr> {
        Ok(StockTransaction {
            closed: closing::closed(&transaction).await?,
            transaction,
            scope,
            now: self.clock.latest(),
            clock: self.clock.clone(),
            deposits: OnceCell::new(),
            balance_cache: self.balance_cache.clone(),
            events: self.events.clone(),
            lists_in_trail: self.lists_in_trail,
            origin: StepOrigin::default(),
        })
    }
}
