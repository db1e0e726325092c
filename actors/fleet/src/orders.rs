//! Orders on their way through a server, and those that only a server can carry out.

use std::collections::BTreeSet;
use std::time::Duration;

use db::QueryExt;
use db::database::Database;
use domain::ids::{StoreId, TillAddress, TillId};
use link::downlinks::{ComparePeer, RetryParked};
use link::inbox::parked;
use messages::codec::{from_body, to_body};
use migrations::fleet::node_order;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect};
use tokio::time::{Instant, sleep, timeout};
use trade::receipts::{self, ReceiptKey};
use uuid::Uuid;

use crate::agent::author_and_reason;
use crate::view::NodeContact;
use crate::wire::GridContent::{Number, Text, Time, Word};
use crate::wire::{Grid, NodeAction, NodeOrder, NodeOrderResult, OrderRejection};
use crate::{Fleet, now_ms, pages};

/// This is long enough for a fiscal device to print a Z report.
pub(crate) const LIFETIME: Duration = Duration::from_secs(30);
/// Orders from another process or a command are noticed within this time.
pub(crate) const RETRY: Duration = Duration::from_secs(1);
const POLL_MAX: Duration = Duration::from_millis(200);
const PENDING_MAX: u64 = 200;
const PARKED_SHOWN: u64 = 200;

/// Stores an order and waits for its outcome. `on_stored` is called once it is in the database.
pub(crate) async fn issue(database: &Database, order: &NodeOrder, on_stored: impl FnOnce()) -> NodeOrderResult {
    let id = order.id.to_string();
    let began = Instant::now();
    let expires_ms = now_ms() + LIFETIME.as_millis() as i64;
    let row = node_order::Model { id: id.clone(), expires_ms, body: to_body(order), outcome: None };
    let insert = node_order::Entity::insert(row.into_active_model()).on_conflict(db::keep_existing());
    insert.execute(&database.writer).await.map_err(OrderRejection::failed)?;
    on_stored();

    while began.elapsed() < LIFETIME {
        sleep((began.elapsed() / 4).clamp(POLL_MAX / 50, POLL_MAX)).await;
        let outcome = node_order::Entity::find_by_id(&id).select_only().column(node_order::Column::Outcome);
        if let Some(body) = outcome.fetch_value::<Vec<u8>>(&database.reader).await.map_err(OrderRejection::failed)? {
            return from_body(&body).map_err(OrderRejection::failed)?;
        }
    }
    Err(OrderRejection::new("no_answer", "the node did not answer in time; it may have done it"))
}

pub(crate) async fn finish(database: &Database, id: Uuid, outcome: &NodeOrderResult) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    node_order::Entity::update_many()
        .col_expr(node_order::Column::Outcome, Expr::value(to_body(outcome)))
        .filter(node_order::Column::Id.eq(id.to_string()))
        .filter(node_order::Column::Outcome.is_null())
        .execute(&transaction)
        .await?;

    let oldest_ms = now_ms() - LIFETIME.as_millis() as i64;
    node_order::Entity::delete_many().filter(node_order::Column::ExpiresMs.lt(oldest_ms)).execute(&transaction).await?;
    transaction.commit().await
}

/// Ends only when the database fails.
pub(crate) async fn hand_out(fleet: &Fleet) -> Result<(), DbErr> {
    let mut listener = fleet.ordered.listen();
    let mut started_ids = BTreeSet::new();
    // An order from before this start may have been carried out already.
    let started_ms = now_ms() + LIFETIME.as_millis() as i64;
    loop {
        let bodies: Vec<Vec<u8>> = node_order::Entity::find()
            .select_only()
            .column(node_order::Column::Body)
            .filter(node_order::Column::Outcome.is_null())
            .filter(node_order::Column::ExpiresMs.gt(now_ms().max(started_ms)))
            .order_by_asc(node_order::Column::Id)
            .limit(PENDING_MAX)
            .fetch_column(&fleet.database.reader)
            .await?;
        let orders = bodies.iter().filter_map(|body| from_body::<NodeOrder>(body).ok());
        let (own, below): (Vec<_>, Vec<_>) = orders.partition(|order| order.node == fleet.ports.name);
        fleet.pending.send_if_modified(|pending| std::mem::replace(pending, below) != *pending);

        started_ids.retain(|id| own.iter().any(|order| order.id == *id));
        for order in own {
            if !started_ids.insert(order.id) {
                continue;
            }
            let fleet = fleet.clone();
            tokio::spawn(async move {
                let outcome = fleet.carry_out(&order).await;
                if let Err(error) = finish(&fleet.database, order.id, &outcome).await {
                    tracing::warn!(%error, "the outcome of an order was not stored");
                }
            });
        }
        timeout(RETRY, listener.notified()).await.ok();
    }
}

fn parse_till(till: &str) -> Result<TillAddress, OrderRejection> {
    let unknown = || OrderRejection::failed("there is no such till");
    let (store, number) = till.split_once('/').ok_or_else(unknown)?;
    let store = StoreId::new(store).map_err(|_| unknown())?;
    let number = number.parse().map_err(|_| unknown())?;
    Ok(TillAddress { store, till: TillId(number) })
}

impl Fleet {
    /// Has a node carry out an act. A node that is away, or too old to take orders, is refused at once.
    pub async fn order(&self, node: &str, act: NodeAction, who: &str, why: &str) -> NodeOrderResult {
        self.issue(NodeOrder {
            id: Uuid::now_v7(),
            node: node.to_owned(),
            act,
            who: who.to_owned(),
            why: why.to_owned(),
        })
        .await
    }

    pub(crate) async fn issue(&self, order: NodeOrder) -> NodeOrderResult {
        let fleet = self.clone();
        // The order gets a task of its own, so that a caller who gives up leaves nothing half done.
        let task = tokio::spawn(async move { fleet.route(&order).await });
        task.await.map_err(OrderRejection::failed)?
    }

    async fn route(&self, order: &NodeOrder) -> NodeOrderResult {
        if order.node == self.ports.name {
            return self.carry_out(order).await;
        }
        match self.now().node(&order.node) {
            Some(node) if node.contact != NodeContact::Online => {
                Err(OrderRejection::new("offline", "the node is not connected"))
            }
            Some(node) if node.report.is_some() => issue(&self.database, order, || self.ordered.notify()).await,
            _ => Err(OrderRejection::new("no_report", "the node has not reported yet, or its version takes no orders")),
        }
    }

    async fn carry_out(&self, order: &NodeOrder) -> NodeOrderResult {
        let server_result = match &order.act {
            NodeAction::Look => Some(self.parked().await),
            NodeAction::Nodes => Some(Ok(vec![pages::nodes::grid(&self.now())])),
            NodeAction::RetryParked => Some(self.retry_parked().await),
            NodeAction::PutAwayParked { till, sequence } => {
                Some(self.put_away(till, *sequence, &author_and_reason(order)).await)
            }
            NodeAction::SendCatalogue { node } => Some(self.send_catalogue(node).await),
            NodeAction::Trace { till, sequence } => Some(self.trace(till, *sequence).await),
            _ => None,
        };
        self.agent.carry_out(order, server_result).await
    }

    fn started_links(&self) -> Result<&program::feature::DownlinksHandle, OrderRejection> {
        self.links.get().ok_or_else(|| OrderRejection::failed("the node is starting"))
    }

    async fn parked(&self) -> NodeOrderResult {
        let parked = parked::list(&self.database.reader, None, PARKED_SHOWN).await.map_err(OrderRejection::failed)?;
        let row = |document: parked::ParkedDocument| {
            [
                document.origin.to_string(),
                document.sequence.to_string(),
                document.parked_ms.to_string(),
                document.tries.to_string(),
                document.reason,
            ]
        };
        let columns = [("till", Text), ("document", Number), ("since", Time), ("tries", Number), ("why", Text)];
        Ok(vec![Grid::new("parked", columns, parked.into_iter().map(row))])
    }

    async fn retry_parked(&self) -> NodeOrderResult {
        let retried = self.started_links()?.reference().ask(RetryParked).await.map_err(OrderRejection::failed)?;
        retried.map(|_| Vec::new()).map_err(OrderRejection::failed)
    }

    async fn put_away(&self, till: &str, sequence: u64, by: &str) -> NodeOrderResult {
        let till = parse_till(till)?;
        let relay = self.ports.upstream.is_some();
        if !parked::put_away(&self.database, (&till, sequence), relay, by).await.map_err(OrderRejection::failed)? {
            return Err(OrderRejection::new("not_parked", "it is not the first parked document of its till"));
        }
        self.retry_parked().await
    }

    async fn send_catalogue(&self, node: &str) -> NodeOrderResult {
        let links = self.started_links()?.reference();
        let is_connected = links.ask(ComparePeer(node.to_owned())).await.map_err(OrderRejection::failed)?;
        if !is_connected {
            return Err(OrderRejection::new("offline", "the node is not connected"));
        }
        Ok(Vec::new())
    }

    /// Answers with one row: the state of the receipt here, and a note on it.
    async fn trace(&self, till: &str, sequence: u64) -> NodeOrderResult {
        let till = parse_till(till)?;
        let reader = &self.database.reader;
        let key = ReceiptKey::Number { till: till.clone(), sequence: sequence.cast_signed() };
        let stored = receipts::listing(reader, &key).await.map_err(OrderRejection::failed)?;
        let row = match parked::first_reason(reader, &till).await.map_err(OrderRejection::failed)? {
            _ if stored.is_some() => ["stored".to_owned(), String::new()],
            Some(reason) => ["held_up".to_owned(), reason],
            None => ["not_here".to_owned(), String::new()],
        };
        Ok(vec![Grid::new("trace", [("status", Word), ("why", Text)], [row])])
    }
}
