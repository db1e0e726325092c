//! Online orders and reservations at the head office. A change, its entry in the trail and its webhook calls are one
//! transaction, under a lock of its restaurant, so any number of processes may serve them.

pub(crate) mod guests;
pub(crate) mod orders;
pub(crate) mod pricing;
pub(crate) mod records;
pub(crate) mod reservations;
pub mod scripted;
pub(crate) mod storefront;
mod sync;

use std::sync::Arc;
use std::time::Duration;

use db::QueryExt;
use db::database::Database;
use domain::require;
use domain::validation::ValidationError;
use program::customers::{CustomerFinder, erasure_follower};
use program::events::EventPublisher;
use program::feature::{NodeContext, Registration};
use program::recovery::{FeatureRecovery, RedoOutcome};
use restaurant::decide::{TEXT_CHARS_MAX, require_text};
use restaurant::online::wire::OnlineSyncRpc;
use restaurant::order_error::OrderError;
use runtime::clock::{Clock, TrustedTime};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};

use self::records::OnlineRecord;
use self::reservations::ReservationRecord;
use self::storefront::{MenuCache, OnlineSettings};

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: AREA,
    comes_back: &["online-orders"],
    jumps: &[],
    loses: &[],
    own_routes: &["/online-orders", "/reservations", "/guest", "/api/v1/online-orders", "/api/v1/reservations"],
};

/// It names the area in the log of changes, and the kind of redo whose state is an [`OnlineRedo`].
const AREA: &str = "online_orders";
const EXPIRY_INTERVAL: Duration = Duration::from_secs(10);
const FORGET_INTERVAL: Duration = Duration::from_secs(3_600);
/// Guests' names, phones and addresses are kept no longer than this.
const RETENTION_MS: i64 = 90 * 24 * 3_600_000;

#[derive(Clone)]
pub struct OnlineOffice {
    pub(crate) database: Database,
    pub(crate) clock: Clock,
    events: EventPublisher,
    menus: Arc<MenuCache>,
    find_customer: CustomerFinder,
}

/// Nothing was changed.
#[derive(Debug)]
pub(crate) enum OnlineError {
    Invalid(ValidationError),
    Refused(OrderError),
    /// The request is well formed, but things do not stand as its sender thinks.
    Conflict(ValidationError),
    /// The restaurant cannot take an order just now. The text with this key says why.
    Unavailable(&'static str),
    NoRestaurant,
    NotFound,
    Database(DbErr),
}

impl From<ValidationError> for OnlineError {
    fn from(invalid: ValidationError) -> OnlineError {
        OnlineError::Invalid(invalid)
    }
}

impl From<OrderError> for OnlineError {
    fn from(refusal: OrderError) -> OnlineError {
        OnlineError::Refused(refusal)
    }
}

impl From<DbErr> for OnlineError {
    fn from(error: DbErr) -> OnlineError {
        OnlineError::Database(error)
    }
}

#[derive(Serialize, Deserialize)]
enum OnlineRedo {
    Order(Box<OnlineRecord>),
    Reservation(Box<ReservationRecord>),
    Settings { store: String, settings: OnlineSettings },
}

pub fn register(context: &mut NodeContext, find_customer: CustomerFinder) -> Registration {
    let office = OnlineOffice {
        database: context.database.clone(),
        clock: context.clock.clone(),
        events: context.events.clone(),
        menus: Arc::default(),
        find_customer,
    };
    context.requests.route_spawned::<OnlineSyncRpc>(office.clone());
    let restored = office.clone();
    context.restore_steps.redo(AREA, async move |redo| Ok(restored.redo(redo).await?));

    let erasing = office.clone();
    let erasures =
        erasure_follower(context, "online/customers", async move |erased| Ok(erasing.erase_guests(erased).await?));
    let tree = context.tree.group("online", Strategy::OneForOne);
    tree.child(erasures);
    let expiring = office.clone();
    tree.child(PeriodicTask::spec("online/expiry", EXPIRY_INTERVAL, EXPIRY_INTERVAL, async move || {
        expiring.expire_unfetched(expiring.clock.trusted()).await
    }));
    let forgetting = office.clone();
    tree.child(PeriodicTask::spec("online/retention", FORGET_INTERVAL, FORGET_INTERVAL, async move || {
        forgetting.forget_old(forgetting.clock.trusted()).await
    }));
    Ok(Some(crate::pages::serve(context, office)))
}

/// Refuses a text that a till's screen or a ticket could not show.
fn require_line(field: &str, text: &str) -> Result<(), ValidationError> {
    require!(require_text(text).is_ok(), field, "refusal-bad-text", number = TEXT_CHARS_MAX);
    Ok(())
}

impl OnlineOffice {
    /// Begins a transaction for which all other changes to this restaurant's orders and reservations wait.
    async fn lock(&self, store: &str) -> Result<DatabaseTransaction, DbErr> {
        let transaction = self.database.begin().await?;
        let touch = "UPDATE restaurant_storefront SET seen_ms = seen_ms WHERE store = $1";
        db::sql(touch, [store.into()]).execute(&transaction).await?;
        Ok(transaction)
    }

    async fn redo(&self, redo: OnlineRedo) -> Result<RedoOutcome, DbErr> {
        let writer = &self.database.writer;
        match redo {
            OnlineRedo::Order(record) => record.write(writer).await?,
            OnlineRedo::Reservation(record) => record.write(writer).await?,
            OnlineRedo::Settings { store, settings } => settings.write(writer, &store).await?,
        }
        Ok(RedoOutcome::Done)
    }

    async fn forget_old(&self, now: TrustedTime) -> Result<(), DbErr> {
        let before_ms = now.ms() - RETENTION_MS;
        let orders = "DELETE FROM restaurant_order WHERE status IN ('completed', 'rejected', 'cancelled') \
            AND release_ms < $1";
        for delete in [orders, "DELETE FROM restaurant_reservation WHERE start_ms < $1"] {
            db::sql(delete, [before_ms.into()]).execute(&self.database.writer).await?;
        }
        Ok(())
    }
}
