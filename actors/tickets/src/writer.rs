//! The actor that owns a pure state and its database, at the server and at a till.
//!
//! Steps that wait in the mailbox share one commit, and none is answered before it. If a commit fails, the state is
//! read again from the database, so nobody ever sees what was not stored.

use std::sync::Arc;

use actix::Message;
use db::database::Database;
use db::records::RecordBatch;
use db::trail::TrailAction;
use db::{QueryExt, RawSql};
use domain::business_day::DayRule;
use futures_util::TryStreamExt;
use migrations::tickets::record;
use program::recovery::TrailWriter;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::node::Tree;
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, Overflow, StartError};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter, QuerySelect};
use tokio::sync::oneshot;

use crate::VenueTime;
use crate::tables::NamedTable;
use crate::ticket_error::TicketError;

/// The mailbox has room for several requests from each of a few hundred tills and gates.
const MAILBOX: usize = 2_048;

pub trait WriterState: Default + Unpin + 'static {
    /// Returns each table with its kind in the database.
    fn tables(&mut self) -> Vec<NamedTable<'_>>;
    /// The tables have been read: build what follows from them.
    fn loaded(&mut self, now: VenueTime);
    /// This comes before [`WriterState::loaded`] and before each step, because the owner may change the rule.
    fn set_day_rule(&mut self, _rule: DayRule, _now: VenueTime) {}
    /// Takes the other statements that belong in the next commit.
    fn statements(&mut self) -> Vec<RawSql> {
        Vec::new()
    }
    /// Takes the actions that the trail gets after that commit.
    fn actions(&mut self) -> Vec<TrailAction> {
        Vec::new()
    }

    fn observe(&self) -> serde_json::Value;
}

type DeferredReply = Box<dyn FnOnce()>;
type Work<S> = Box<dyn FnOnce(&mut S, VenueTime) -> DeferredReply + Send>;
type Publish<S> = Arc<dyn Fn(&S)>;

/// Sender: [`WriterHandle::run`]. Answer: through the step itself, after the commit. Repeat: as the step allows.
struct Step<S>(Work<S>);

impl<S> Message for Step<S> {
    type Result = ();
}

/// Sender: the writer itself, behind the steps that already wait. Repeat: yes.
#[derive(Debug, Message)]
#[rtype(result = "()")]
struct Commit;

struct StateWriter<S> {
    database: Database,
    clock: Clock,
    state: S,
    replies: Vec<DeferredReply>,
    publish: Publish<S>,
    trail: Option<TrailWriter>,
}

/// How a writer is reached.
pub struct WriterHandle<S: WriterState>(ActorRef<Step<S>>);

impl<S: WriterState> Clone for WriterHandle<S> {
    fn clone(&self) -> WriterHandle<S> {
        WriterHandle(self.0.clone())
    }
}

impl<S: WriterState> WriterHandle<S> {
    /// `publish` gets the state after each commit, before anybody is answered.
    pub(crate) fn register(
        tree: &mut Tree,
        path: &'static str,
        kind: &'static str,
        database: Database,
        clock: Clock,
        trail: Option<TrailWriter>,
        publish: impl Fn(&S) + 'static,
    ) -> WriterHandle<S> {
        let publish: Publish<S> = Arc::new(publish);
        let open = move || {
            let database = database.clone();
            let clock = clock.clone();
            let publish = publish.clone();
            let trail = trail.clone();
            async move {
                let state = load(&database, &clock).await.map_err(StartError::new)?;
                publish(&state);
                Ok(StateWriter { database, clock, state, replies: Vec::new(), publish, trail })
            }
        };
        WriterHandle(tree.child(ChildSpec::new(path, kind, open).mailbox(MAILBOX, Overflow::Refuse)).reference())
    }

    /// Returns once the step's changes are stored. After [`TicketError::NoAnswer`] they may or may not be.
    pub async fn run<T: Send + 'static>(
        &self,
        step: impl FnOnce(&mut S, VenueTime) -> Result<T, TicketError> + Send + 'static,
    ) -> Result<T, TicketError> {
        let (reply, replied) = oneshot::channel();
        let step = Step(Box::new(move |state, now| {
            let result = step(state, now);
            Box::new(move || drop(reply.send(result)))
        }));
        self.0.tell(step).map_err(|_| TicketError::NoAnswer)?;
        match tokio::time::timeout(runtime::reference::ASK_DEADLINE, replied).await {
            Ok(Ok(result)) => result,
            _ => Err(TicketError::NoAnswer),
        }
    }
}

#[derive(FromQueryResult)]
struct RecordRow {
    id: Vec<u8>,
    body: Vec<u8>,
}

/// Reads the state that the database holds.
pub async fn load<S: WriterState>(database: &Database, clock: &Clock) -> Result<S, DbErr> {
    let now = clock.now();
    let mut state = S::default();
    state.set_day_rule(clock.day_rule(), now);
    for (kind, table) in state.tables() {
        let select = record::Entity::find()
            .select_only()
            .columns([record::Column::Id, record::Column::Body])
            .filter(record::Column::Kind.eq(kind));
        let mut rows = select.fetch_stream::<RecordRow>(&database.reader);
        while let Some(row) = rows.try_next().await? {
            let loaded = table.load(&row.id, &row.body);
            loaded.map_err(|error| DbErr::Custom(format!("a record of the kind {kind} cannot be read: {error}")))?;
        }
    }
    state.loaded(now);
    Ok(state)
}

impl<S: WriterState> StateWriter<S> {
    async fn store(&mut self) -> Result<(), DbErr> {
        let mut batch = RecordBatch::default();
        for statement in self.state.statements() {
            batch.push(statement);
        }
        for (kind, table) in self.state.tables() {
            for (id, body) in table.changes() {
                match body {
                    Some(body) => batch.put(kind, id, body),
                    None => batch.delete(kind, id),
                }
            }
        }
        if batch.is_empty() {
            return Ok(());
        }

        let transaction = self.database.begin().await?;
        batch.write(&transaction).await?;
        transaction.commit().await
    }

    async fn commit(&mut self) {
        if let Err(error) = self.store().await {
            tracing::error!(%error, "tickets cannot be stored");
            self.replies.clear();
            self.state = load(&self.database, &self.clock).await.expect("the state is what the database holds");
        }

        if let Some(trail) = &self.trail {
            for action in self.state.actions() {
                trail.note(action);
            }
        }
        (self.publish)(&self.state);
        for reply in self.replies.drain(..) {
            reply();
        }
    }
}

impl<S: WriterState> Actor for StateWriter<S> {
    type State = serde_json::Value;

    fn observe(&self) -> serde_json::Value {
        self.state.observe()
    }
}

impl<S: WriterState> Handle<Step<S>> for StateWriter<S> {
    async fn handle(&mut self, Step(step): Step<S>, scope: &Scope<StateWriter<S>>) {
        let now = self.clock.now();
        self.state.set_day_rule(self.clock.day_rule(), now);
        self.replies.push(step(&mut self.state, now));
        if self.replies.len() == 1 && scope.me().tell(Commit).is_err() {
            self.commit().await;
        }
    }
}

impl<S: WriterState> Handle<Commit> for StateWriter<S> {
    async fn handle(&mut self, _: Commit, _: &Scope<StateWriter<S>>) {
        self.commit().await;
    }
}
