//! What a store server does about stock by itself: it answers its tills, keeps a copy of its quantities, and holds the
//! deliveries that were entered without a line.

pub(crate) mod copy;
pub(crate) mod office;
pub(crate) mod waiting;
pub(crate) mod wire;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use db::{Executor, QueryExt};
use domain::ids::StoreId;
use link::apply::Peer;
use link::requests::{self, ItemStockRpc, Question, RequestError, RequestRefusal, Responder};
use messages::v1::stock::{AskStock, ItemStock};
use program::feature::NodeContext;
use program::recovery::RESTORED_FILE;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;
use sea_orm::{DatabaseConnection, DbErr};
use tokio::sync::Notify;

use crate::Stock;

/// The copy is at most this old while the line is up.
const COPY_INTERVAL: Duration = Duration::from_secs(30);
/// A line that has just come up should be used at once: it may not last.
const NO_LINE_RETRY: Duration = Duration::from_secs(1);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
/// A till waits three seconds in all, and the copy must still reach it.
const TILL_TIMEOUT: Duration = Duration::from_millis(1_500);

/// Clones share their state.
#[derive(Clone)]
pub(crate) struct StockAtStore {
    pub(crate) store: StoreId,
    /// A store has no ledger, and uses it only for the index of its catalogue.
    pub(crate) stock: Stock,
    pub(crate) upstream: ActorRef<Question>,
    /// This file exists from a restore until the database has a record of it.
    restore_notice: PathBuf,
    has_news: Arc<Notify>,
}

#[derive(Debug)]
enum StockSyncError {
    Request(RequestError),
    Database(DbErr),
}

impl From<RequestError> for StockSyncError {
    fn from(error: RequestError) -> StockSyncError {
        StockSyncError::Request(error)
    }
}

impl From<DbErr> for StockSyncError {
    fn from(error: DbErr) -> StockSyncError {
        StockSyncError::Database(error)
    }
}

impl StockAtStore {
    /// While `stock/copy` is down, the copy only ages and deliveries go on waiting.
    pub(crate) fn register(context: &mut NodeContext, store: StoreId, upstream: ActorRef<Question>) -> StockAtStore {
        let at_store = StockAtStore {
            store,
            stock: Stock::new(context.database.clone(), context.clock.clone()),
            upstream,
            restore_notice: context.folder.join(RESTORED_FILE),
            has_news: Arc::default(),
        };
        context.requests.route::<ItemStockRpc>(at_store.clone());
        waiting::take_part_in_restores(context, at_store.has_news.clone());

        let follower = at_store.clone();
        context.tree.group("stock", Strategy::OneForOne);
        context.tree.child(PeriodicTask::spec("stock/copy", Duration::ZERO, NO_LINE_RETRY, async move || {
            follower.follow().await
        }));
        at_store
    }

    pub(crate) fn db(&self) -> &DatabaseConnection {
        &self.stock.database.reader
    }

    /// Makes the next exchange with the head office begin at once.
    pub(crate) fn wake(&self) {
        self.has_news.notify_one();
    }

    async fn follow(&self) -> Result<(), DbErr> {
        match self.exchange().await {
            Err(StockSyncError::Request(RequestError::NoLine)) => return Ok(()),
            Err(StockSyncError::Database(error)) => return Err(error),
            // A head office of an earlier release refuses the requests.
            Err(StockSyncError::Request(error)) => tracing::debug!(%error, "the head office does not tell the stock"),
            Ok(()) => {}
        }
        tokio::time::timeout(COPY_INTERVAL, self.has_news.notified()).await.ok();
        Ok(())
    }

    /// The copy comes first because it proves the line: a delivery that was sent can no longer be deleted.
    async fn exchange(&self) -> Result<(), StockSyncError> {
        let known = self.refresh_copy().await?;
        self.send_waiting().await?;
        // A large catalogue takes long to index, and the first visitor without a line should not wait for that.
        if known.is_kept {
            self.stock.index_catalogue().await?;
        }
        Ok(())
    }
}

impl Responder<ItemStockRpc> for StockAtStore {
    async fn respond(&self, _: &Peer, question: AskStock) -> Result<ItemStock, RequestRefusal> {
        if let Ok(answer) = requests::ask::<ItemStockRpc>(&self.upstream, &question, TILL_TIMEOUT).await {
            return Ok(answer);
        }
        let known = self.last_known(&question.item.0).await.map_err(RequestRefusal::other)?;
        known.ok_or_else(|| RequestRefusal::unreachable("the store has no copy of its stock yet"))
    }
}

/// Names the last restore of this database. The text is the same until the next one.
async fn last_restore(db: &dyn Executor) -> Result<String, DbErr> {
    let at_ms: Option<i64> = db::sql("SELECT MAX(at_ms) FROM node_restore", []).fetch_value(db).await?;
    Ok(at_ms.unwrap_or(0).to_string())
}
