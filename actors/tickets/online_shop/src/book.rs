//! The actor that commits this process's changes of purchases.
//!
//! Steps that wait in the mailbox share one transaction for each shop, and none is answered before it. Unlike a venue's
//! [writer](tickets::writer) it keeps nothing between commits, because other processes change the same rows.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use db::database::Database;
use db::trail::{self, Redo, TrailAction};
use db::writes::Writes;
use db::{Executor, RawSql};
use link::notifier::Notifier;
use program::events::{Event, EventKind, EventPublisher};
use program::feature::NodeContext;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::reference::{ASK_DEADLINE, ActorRef};
use runtime::spec::{ChildSpec, Overflow};
use sea_orm::{DbBackend, DbErr};
use serde::Serialize;
use tickets::VenueTime;
use tickets::shop::purchase::Purchase;
use tickets::shop::refusal::ShopRefusal;
use tickets::shop::state::ShopLedger;
use tokio::sync::{broadcast, oneshot};
use tokio::time::timeout;
use uuid::Uuid;

use crate::{restoring, rows};

/// Buyers beyond this are told to try again.
const MAILBOX: usize = 8_192;
const COMMITS_REMEMBERED: usize = 64;
/// What another process has committed is noticed within this time.
const SHARED_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A single process hears of all commits, unless it falls behind.
const SINGLE_POLL_INTERVAL: Duration = Duration::from_millis(500);

pub(crate) struct ShopTransaction {
    pub(crate) ledger: ShopLedger,
    /// These run after the ledger's changes.
    pub(crate) statements: Vec<RawSql>,
    pub(crate) now: VenueTime,
}

/// These purchases of one shop have changed in a commit.
type CommittedPurchases = Arc<BTreeMap<Uuid, Purchase>>;
type DeferredReply = Box<dyn FnOnce()>;

/// Sender: [`PurchaseBook::run`]. Answer: through the step itself, after the commit. Repeat: as the step allows.
#[derive(Message)]
#[rtype(result = "()")]
struct ShopStep {
    store: String,
    ids: Vec<Uuid>,
    work: Box<dyn FnOnce(&mut ShopTransaction) -> DeferredReply + Send>,
}

/// Sender: the writer itself, behind the steps that already wait. Repeat: yes.
#[derive(Debug, Message)]
#[rtype(result = "()")]
struct CommitShops;

#[derive(Clone)]
pub(crate) struct PurchaseBook {
    writer: ActorRef<ShopStep>,
    commits: broadcast::Sender<CommittedPurchases>,
    poll_interval: Duration,
    /// It is rung when a purchase has come to wait for its customer.
    pub(crate) new_buyers: Notifier,
}

pub(crate) struct CommitListener {
    commits: broadcast::Receiver<CommittedPurchases>,
    poll_interval: Duration,
}

impl CommitListener {
    /// Waits for a commit in which `find` finds something. After `None` it is time to look into the database.
    pub(crate) async fn next<T>(&mut self, find: impl Fn(&BTreeMap<Uuid, Purchase>) -> Option<T>) -> Option<T> {
        let found = async {
            loop {
                if let Some(found) = find(&*self.commits.recv().await.ok()?) {
                    return Some(found);
                }
            }
        };
        timeout(self.poll_interval, found).await.ok()?
    }
}

impl PurchaseBook {
    pub(crate) fn register(context: &mut NodeContext) -> PurchaseBook {
        let database = context.database.clone();
        let clock = context.clock.clone();
        let is_shared = database.reader.backend() == DbBackend::Postgres;
        let commits = broadcast::Sender::new(COMMITS_REMEMBERED);
        let announced = commits.clone();
        let events = context.events.clone();
        let new_buyers = Notifier::default();
        let bell = new_buyers.clone();
        let spec = ChildSpec::of("shop/book", "purchase_writer", move || PurchaseWriter {
            database: database.clone(),
            clock: clock.clone(),
            commits: announced.clone(),
            events: events.clone(),
            new_buyers: bell.clone(),
            waiting: BTreeMap::new(),
        });
        PurchaseBook {
            writer: context.tree.child(spec.mailbox(MAILBOX, Overflow::Refuse)).reference(),
            commits,
            new_buyers,
            poll_interval: if is_shared { SHARED_POLL_INTERVAL } else { SINGLE_POLL_INTERVAL },
        }
    }

    pub(crate) fn listen(&self) -> CommitListener {
        CommitListener { commits: self.commits.subscribe(), poll_interval: self.poll_interval }
    }

    /// The ledger has those of `ids` that are stored. After [`ShopRefusal::Busy`] the step may or may not be stored.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        store: &str,
        ids: Vec<Uuid>,
        step: impl FnOnce(&mut ShopTransaction) -> Result<T, ShopRefusal> + Send + 'static,
    ) -> Result<T, ShopRefusal> {
        let (reply, replied) = oneshot::channel();
        let work = Box::new(move |shop: &mut ShopTransaction| -> DeferredReply {
            let result = step(shop);
            Box::new(move || drop(reply.send(result)))
        });
        self.writer.tell(ShopStep { store: store.to_owned(), ids, work }).map_err(|_| ShopRefusal::Busy)?;
        match timeout(ASK_DEADLINE, replied).await {
            Ok(Ok(result)) => result,
            _ => Err(ShopRefusal::Busy),
        }
    }
}

/// An order of the online shop was placed, paid, issued, refunded or given up.
#[derive(Serialize)]
struct TicketOrderChanged<'a> {
    store: &'a str,
    number: u64,
}

impl Event for TicketOrderChanged<'_> {
    const KIND: EventKind = EventKind::TicketOrderChanged;

    fn store(&self) -> Option<&str> {
        Some(self.store)
    }
}

struct PurchaseWriter {
    events: EventPublisher,
    new_buyers: Notifier,
    database: Database,
    clock: Clock,
    commits: broadcast::Sender<CommittedPurchases>,
    waiting: BTreeMap<String, Vec<ShopStep>>,
}

impl PurchaseWriter {
    async fn commit_all(&mut self) {
        for (store, steps) in std::mem::take(&mut self.waiting) {
            if let Err(error) = self.commit(&store, steps).await {
                tracing::error!(store, %error, "online purchases cannot be stored");
            }
        }
    }

    async fn commit(&self, store: &str, mut steps: Vec<ShopStep>) -> Result<(), DbErr> {
        let transaction = self.database.begin().await?;
        let state = rows::lock_state(&transaction, store).await?;
        let ids: Vec<Uuid> = steps.iter().flat_map(|step| step.ids.iter().copied()).collect();
        let stored = rows::with_ids(&transaction, &ids).await?;
        let before: BTreeMap<Uuid, Purchase> = stored.into_iter().map(|purchase| (purchase.id, purchase)).collect();
        // Neither a venue nor a buyer may reach another shop's purchase by its id.
        steps.retain(|step| step.ids.iter().filter_map(|id| before.get(id)).all(|purchase| purchase.store == store));

        let ledger = ShopLedger { state, purchases: before.clone() };
        let mut shop = ShopTransaction { ledger, statements: Vec::new(), now: self.clock.of_store(store).now() };
        let replies: Vec<DeferredReply> = steps.into_iter().map(|step| (step.work)(&mut shop)).collect();
        let mut changed = shop.ledger.purchases;
        changed.retain(|id, purchase| purchase.store == store && before.get(id) != Some(purchase));

        let mut writes = Writes::new(&transaction);
        writes.add(rows::put_state(store, &shop.ledger.state)).await?;
        db::bulk::add(&mut writes, &rows::PURCHASES, changed.values().flat_map(rows::values).collect()).await?;
        for statement in shop.statements {
            writes.add(statement).await?;
        }
        let mut events = Vec::new();
        for purchase in changed.values().filter(|purchase| purchase.needs_trail(before.get(&purchase.id))) {
            writes.add(trail::insert(&TrailAction::unlisted(Redo::step(restoring::REDO, purchase)))).await?;
            events.push(TicketOrderChanged { store, number: purchase.number });
        }
        writes.flush().await?;
        self.events.publish(&transaction, &events).await?;
        transaction.commit().await?;

        if changed.values().any(Purchase::awaits_customer) {
            self.new_buyers.notify();
        }
        self.commits.send(Arc::new(changed)).ok();
        replies.into_iter().for_each(|reply| reply());
        Ok(())
    }
}

impl Actor for PurchaseWriter {
    type State = ();

    fn observe(&self) {}
}

impl Handle<ShopStep> for PurchaseWriter {
    async fn handle(&mut self, step: ShopStep, scope: &Scope<PurchaseWriter>) {
        let is_first = self.waiting.is_empty();
        self.waiting.entry(step.store.clone()).or_default().push(step);
        if is_first && scope.me().tell(CommitShops).is_err() {
            self.commit_all().await;
        }
    }
}

impl Handle<CommitShops> for PurchaseWriter {
    async fn handle(&mut self, _: CommitShops, _: &Scope<PurchaseWriter>) {
        self.commit_all().await;
    }
}
