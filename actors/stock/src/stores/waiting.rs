//! Keeps the deliveries that were entered at a store without its line, and hands them in.
//!
//! The trail has each entry and its end, so a restore of the store brings back those that still waited. It may have
//! missed a deletion, so whatever is older than a restore becomes a draft, unless the head office has it already.

use std::sync::Arc;

use db::json::{from_json, to_json};
use db::trail::{self, Redo, TrailAction};
use db::{Executor, QueryExt, SelectExt, keep_existing};
use domain::require;
use domain::validation::{ValidationError, check_count};
use domain::validation_error;
use link::requests::{self, RequestError};
use migrations::stock::stock_waiting_delivery::{Column, Entity, Model};
use program::feature::NodeContext;
use program::recovery::RedoOutcome;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect};
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use super::wire::{HandInDelivery, HandInDeliveryRpc, WaitingDelivery};
use super::{ANSWER_TIMEOUT, StockAtStore, StockSyncError, last_restore};
use crate::StockError;
use crate::rules::document::check_draft;

/// One page shows them all.
const WAITING_MAX: usize = 200;
/// So many lines fit an action of the trail.
pub(crate) const LINES_MAX: usize = 500;
const REDO: &str = "stock_waiting_delivery";

/// The trail keeps this for a restore.
#[derive(Serialize, Deserialize)]
struct WaitingDeliveryRedo {
    id: String,
    /// It is `None` once the delivery was deleted or handed in.
    delivery: Option<WaitingDelivery>,
}

pub(crate) struct ListedDelivery {
    pub(crate) delivery: WaitingDelivery,
    /// The head office may have it already.
    pub(crate) is_sent: bool,
}

fn redo_of(id: &str, delivery: Option<&WaitingDelivery>) -> Redo {
    Redo::of_record(REDO, id, &WaitingDeliveryRedo { id: id.to_owned(), delivery: delivery.cloned() })
}

async fn insert(db: &dyn Executor, delivery: &WaitingDelivery, last_restore: String) -> Result<(), DbErr> {
    let at_ms = delivery.at.timestamp_millis();
    let row = Model { id: delivery.id.clone(), at_ms, is_sent: false, last_restore, body: to_json(delivery) };
    Entity::insert(row.into_active_model()).on_conflict(keep_existing()).execute(db).await.map(drop)
}

pub(super) fn take_part_in_restores(context: &NodeContext, has_news: Arc<Notify>) {
    let database = context.database.clone();
    context.restore_steps.redo(REDO, async move |WaitingDeliveryRedo { id, delivery }| {
        match delivery {
            // No restore has an empty name, so the delivery counts as older than this one.
            Some(delivery) => insert(&database.writer, &delivery, String::new()).await?,
            None => Entity::delete_by_id(id).execute(&database.writer).await.map(drop)?,
        }
        has_news.notify_one();
        Ok(RedoOutcome::Done)
    });
}

async fn oldest_first(db: &dyn Executor) -> Result<Vec<Model>, DbErr> {
    let query = Entity::find().order_by_asc(Column::AtMs).order_by_asc(Column::Id);
    query.limit(WAITING_MAX as u64).fetch_all(db).await
}

pub(crate) async fn list(db: &dyn Executor) -> Result<Vec<ListedDelivery>, DbErr> {
    let listed = |row: Model| Ok(ListedDelivery { delivery: from_json(&row.body)?, is_sent: row.is_sent });
    oldest_first(db).await?.into_iter().map(listed).collect()
}

pub(crate) async fn count(db: &dyn Executor) -> Result<u64, DbErr> {
    Entity::find().fetch_count(db).await
}

/// Whatever passes this can be kept as a draft at the head office.
fn check(delivery: &WaitingDelivery, store: &str) -> Result<(), ValidationError> {
    check_draft(&delivery.document(store))?;
    require!(!delivery.lines.is_empty(), "", "bad-no-lines");
    require!(delivery.invoice_day.is_none_or(|day| day <= delivery.at.date_naive()), "invoice_day", "bad-future");
    for (number, line) in (1_usize..).zip(&delivery.lines) {
        require!(line.quantity.is_positive(), format!("{number}.quantity"), "bad-empty");
    }
    check_count("lines", delivery.lines.len(), LINES_MAX)
}

impl StockAtStore {
    /// A delivery whose id is known already is not kept twice.
    pub(crate) async fn keep_delivery(&self, delivery: &WaitingDelivery) -> Result<(), StockError> {
        check(delivery, self.store.as_str())?;
        let transaction = self.stock.database.begin().await?;
        if count(&transaction).await? >= WAITING_MAX as u64 {
            return Err(validation_error!("", "bad-waiting-full", max = WAITING_MAX).into());
        }
        insert(&transaction, delivery, last_restore(&transaction).await?).await?;
        let subject = format!("Delivery {} {}", self.store, delivery.reference);
        let action = TrailAction::new(crate::RECOVERY.area, "saved", subject.trim()).by(&delivery.who);
        trail::write(&transaction, &action.redone_by(redo_of(&delivery.id, Some(delivery)))).await?;
        transaction.commit().await?;
        self.wake();
        Ok(())
    }

    /// Refuses a delivery that the head office may have.
    pub(crate) async fn delete_delivery(&self, id: &str) -> Result<(), StockError> {
        let transaction = self.stock.database.begin().await?;
        let unsent = Entity::delete_many().filter(Column::Id.eq(id)).filter(Column::IsSent.eq(false));
        if unsent.execute(&transaction).await? == 0 {
            return Err(validation_error!("", "bad-waiting-sent").into());
        }
        trail::write(&transaction, &TrailAction::unlisted(redo_of(id, None))).await?;
        Ok(transaction.commit().await?)
    }

    pub(super) async fn send_waiting(&self) -> Result<(), StockSyncError> {
        if self.restore_notice.exists() {
            self.wake();
            return Ok(());
        }
        let last_restore = last_restore(self.db()).await?;
        for row in oldest_first(self.db()).await? {
            match self.hand_in(&row, row.last_restore != last_restore).await {
                // The others need not wait for one that is refused.
                Err(StockSyncError::Request(RequestError::Refused(refusal))) => {
                    tracing::warn!(id = row.id, %refusal, "the head office has not taken a waiting delivery");
                }
                handed => handed?,
            }
        }
        Ok(())
    }

    async fn hand_in(&self, row: &Model, is_doubtful: bool) -> Result<(), StockSyncError> {
        let database = &self.stock.database;
        let mark = Entity::update_many().filter(Column::Id.eq(&row.id)).col_expr(Column::IsSent, Expr::value(true));
        let is_deleted = mark.execute(&database.writer).await? == 0;
        if is_deleted {
            return Ok(());
        }
        let handed = HandInDelivery { delivery: from_json(&row.body)?, is_doubtful };
        requests::ask::<HandInDeliveryRpc>(&self.upstream, &handed, ANSWER_TIMEOUT).await?;

        let transaction = database.begin().await?;
        Entity::delete_by_id(&row.id).execute(&transaction).await?;
        trail::write(&transaction, &TrailAction::unlisted(redo_of(&row.id, None))).await?;
        transaction.commit().await?;
        // The copy does not have these goods yet.
        self.wake();
        Ok(())
    }
}
