//! The server side of the link: one session for each node below.
//!
//! Stores their documents, sends them datasets and answers their requests. Who may link is decided by [`Admit`]; a
//! newer session of a node replaces the older one.

mod crowd;
mod gaps;
mod greeting;
mod handshake;
mod heads;
mod pending_connections;
mod proving;
mod session;
mod status;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use futures_util::future::BoxFuture;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::spec::StartError;
use sea_orm::DbErr;
use tokio::sync::{Notify, oneshot, watch};
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;

use crate::admit::Admit;
use crate::apply::{Apply, Peer};
use crate::archive;
use crate::datasets::table::TableDatasets;
use crate::gaps::StoredDocuments;
use crate::gate::refusals::RefusalLog;
use crate::identity;
use crate::inbox::parked::{self, RetrySummary};
use crate::intake::{DocumentIntake, LocalIntake};
use crate::notifier::Notifier;
use crate::requests::RequestHandler;
use crate::session::SendWindow;
use crate::session::keep_alive::SilenceLimits;
use crate::transport::Accept;

use heads::DatasetHeads;
use pending_connections::PendingConnections;
pub use status::{DownlinksStatus, PeerStatus, refresh_peers};

/// Shorter than the supervisor's timeout for stopping an actor.
const GOODBYE_TIMEOUT: Duration = Duration::from_secs(1);

/// Comparisons are spread over this period, for nodes that were offline overnight and for all nodes after a restart.
const COMPARE_DELAY_MAX: Duration = Duration::from_secs(30 * 60);

#[derive(Clone, Debug)]
pub struct DownlinkSettings {
    /// This node, as the nodes below see it.
    pub me: Peer,
    /// The datasets that may be asked for.
    pub datasets: &'static [&'static str],
    /// Those whose versions this node assigns although it is not the head office.
    pub own_datasets: &'static [&'static str],
    pub window: SendWindow,
    /// A node that has not been compared since this one started is compared at a random moment within this time.
    pub compare_within: Duration,
    /// How long a node below may be silent.
    pub patience: SilenceLimits,
    /// The reference for detecting clock skew on the nodes below.
    pub clock: Clock,
}

impl DownlinkSettings {
    pub fn new(me: Peer) -> DownlinkSettings {
        DownlinkSettings {
            me,
            datasets: &[],
            own_datasets: &[],
            window: SendWindow::default(),
            compare_within: COMPARE_DELAY_MAX,
            patience: SilenceLimits::default(),
            clock: Clock::system(),
        }
    }

    pub fn datasets(mut self, datasets: &'static [&'static str]) -> DownlinkSettings {
        self.datasets = datasets;
        self
    }

    pub fn clock(mut self, clock: Clock) -> DownlinkSettings {
        self.clock = clock;
        self
    }
}

/// What all sessions of the downlinks share.
#[derive(Clone)]
pub(crate) struct DownlinkContext {
    pub(crate) database: Database,
    pub(crate) settings: DownlinkSettings,
    pub(crate) admit: Arc<dyn Admit>,
    pub(crate) refusals: RefusalLog,
    pub(crate) apply: Arc<dyn Apply>,
    pub(crate) intake: Arc<dyn DocumentIntake>,
    pub(crate) stored: Option<Arc<dyn StoredDocuments>>,
    pub(crate) source: Option<Arc<TableDatasets>>,
    pub(crate) request_handler: Option<Arc<dyn RequestHandler>>,
    /// It is notified when datasets change here.
    pub(crate) datasets_notifier: Notifier,
    pub(crate) heads: watch::Receiver<DatasetHeads>,
    /// They are notified after every committed batch. If documents are relayed, this node's uplink is among them.
    pub(crate) commit_notifiers: Vec<Notifier>,
    /// Whether this database has been reconciled with the node above.
    pub(crate) compared: Option<watch::Receiver<bool>>,
    pub(crate) remote_sessions: Option<Arc<dyn RemoteSessions>>,
}

/// The sessions that other processes of this node hold.
pub trait RemoteSessions: Send + Sync + 'static {
    /// Whether another process has a session with `peer` and the peer responds. False if unknown.
    fn is_peer_alive<'a>(&'a self, peer: &'a str) -> BoxFuture<'a, bool>;
}

impl DownlinkContext {
    pub(crate) fn is_compared(&self) -> bool {
        self.compared.as_ref().is_none_or(|compared| *compared.borrow())
    }

    pub(crate) fn notify_committed(&self) {
        for notifier in &self.commit_notifiers {
            notifier.notify();
        }
    }
}

/// The actor that accepts connections and owns their sessions.
pub struct Downlinks {
    context: DownlinkContext,
    sessions: Rc<RefCell<SessionTable>>,
    heads: watch::Sender<DatasetHeads>,
    tasks: TaskTracker,
    /// Cancels all sessions when the actor is dropped.
    _cancel_on_drop: DropGuard,
}

impl Downlinks {
    pub fn new(
        database: Database,
        settings: DownlinkSettings,
        admit: Arc<dyn Admit>,
        apply: Arc<dyn Apply>,
    ) -> Downlinks {
        let refusals = admit.gate().map_or_else(|| RefusalLog::new(database.clone()), |gate| gate.refusals().clone());
        let intake = Arc::new(LocalIntake { database: database.clone(), apply: apply.clone() });
        let (heads, receiver) = watch::channel(DatasetHeads::default());
        let context = DownlinkContext {
            database,
            settings,
            admit,
            refusals,
            apply,
            intake,
            stored: None,
            source: None,
            request_handler: None,
            datasets_notifier: Notifier::new(),
            heads: receiver,
            commit_notifiers: Vec::new(),
            compared: None,
            remote_sessions: None,
        };

        let sessions = SessionTable::default();
        let cancel_on_drop = sessions.shutdown.clone().drop_guard();
        Downlinks {
            context,
            sessions: Rc::new(RefCell::new(sessions)),
            heads,
            tasks: TaskTracker::new(),
            _cancel_on_drop: cancel_on_drop,
        }
    }

    /// Serve datasets from `source`; `notifier` is notified when they change.
    pub fn datasets_from(mut self, source: Arc<TableDatasets>, notifier: Notifier) -> Downlinks {
        self.context.source = Some(source);
        self.context.datasets_notifier = notifier;
        self
    }

    /// Fills the gap of a peer that has gone back beyond the archive. Without it, such a peer cannot link.
    pub fn copies_from(mut self, stored: Arc<dyn StoredDocuments>) -> Downlinks {
        self.context.stored = Some(stored);
        self
    }

    /// Hand documents to `intake` instead of writing them to this node's database.
    pub fn with_intake(mut self, intake: Arc<dyn DocumentIntake>) -> Downlinks {
        self.context.intake = intake;
        self
    }

    pub fn answers(mut self, request_handler: Arc<dyn RequestHandler>) -> Downlinks {
        self.context.request_handler = Some(request_handler);
        self
    }

    /// Refuse all peers until the uplink reports through `compared` that this database is reconciled with the node
    /// above. Otherwise a restored peer could be compared with a database that has itself lost documents without
    /// knowing it.
    pub fn waits_for(mut self, compared: watch::Receiver<bool>) -> Downlinks {
        self.context.compared = Some(compared);
        self
    }

    /// Also check the sessions of other processes when detecting cloned nodes.
    pub fn with_remote_sessions(mut self, remote_sessions: Arc<dyn RemoteSessions>) -> Downlinks {
        self.context.remote_sessions = Some(remote_sessions);
        self
    }

    /// Notifies `notifier` after every committed batch.
    pub fn notify_on_commit(mut self, notifier: Notifier) -> Downlinks {
        self.context.commit_notifiers.push(notifier);
        self
    }
}

/// The current sessions, and the last known status of every peer.
#[derive(Debug, Default)]
pub(crate) struct SessionTable {
    pub(crate) unauthenticated: PendingConnections,
    pub(crate) last_session: u64,
    /// Cancelled when the node stops: every session ends.
    pub(crate) shutdown: CancellationToken,
    /// An operator has switched the lines of these peers off.
    pub(crate) cut: BTreeSet<String>,
    pub(crate) live: BTreeMap<String, LiveSession>,
    pub(crate) statuses: BTreeMap<String, PeerStatus>,
    /// The generation of the datasets with which each node was compared last.
    pub(crate) compared: BTreeMap<String, u64>,
    /// Nodes that were linked when this one began to stop.
    pub(crate) leaving: usize,
    pub(crate) refused: u64,
    pub(crate) last_refusal: Option<String>,
}

#[derive(Clone, Debug)]
pub(crate) struct LiveSession {
    pub(crate) session: u64,
    pub(crate) stop: CancellationToken,
    /// When its last frame came.
    pub(crate) last_frame_at: Rc<Cell<Instant>>,
    /// Makes the session ping its peer now.
    pub(crate) probe: Rc<Notify>,
}

/// Disconnect a node and keep it out, or allow it to reconnect. Sender: operators, scripts. Answer: none. Repeat: yes.
#[derive(Clone, Debug, actix::Message)]
#[rtype(result = "()")]
pub struct SetLine {
    pub peer: String,
    pub up: bool,
}

/// Who is linked? Sender: screens, operators. Repeat: yes.
#[derive(Clone, Copy, Debug, actix::Message)]
#[rtype(result = "DownlinksStatus")]
pub struct Status;

/// Is there a session with this node, and does it answer? Sender: another process that is asked to link it. Answer:
/// later; none if this actor ends first. Repeat: yes.
#[derive(Clone, Debug, actix::Message)]
#[rtype(result = "PendingProbe")]
pub struct Lives(pub String);

/// The pending answer to [`Lives`].
#[derive(Debug)]
pub struct PendingProbe(pub oneshot::Receiver<bool>);

/// Compare the rows of all nodes below with those here, and repair any differences. Sender: operators. Answer: none.
/// Repeat: yes.
#[derive(Clone, Copy, Debug, actix::Message)]
#[rtype(result = "()")]
pub struct CompareDatasets;

/// The same for one node, which has to reconnect for it. Sender: operators. Answer: whether it was linked. Repeat: yes.
#[derive(Clone, Debug, actix::Message)]
#[rtype(result = "bool")]
pub struct ComparePeer(pub String);

/// Retry a batch of parked documents, in order for each till. Sender: operators, and this actor for the next batch.
/// Answer: the result, or the database error. Repeat: yes.
#[derive(Clone, Copy, Debug, actix::Message)]
#[rtype(result = "Result<RetrySummary, RetryParkedError>")]
pub struct RetryParked;

#[derive(Debug, thiserror::Error)]
#[error("cannot retry parked documents: {0}")]
pub struct RetryParkedError(DbErr);

impl Actor for Downlinks {
    type State = DownlinksStatus;

    async fn started(&mut self, scope: &Scope<Downlinks>) -> Result<(), StartError> {
        identity::identity(&self.context.database).await.map_err(StartError::new)?;
        scope.spawn(self.context.refusals.clone().save_periodically());
        if let Some(gate) = self.context.admit.gate() {
            scope.spawn(gate.clone().watch());
        }

        if let Some(source) = self.context.source.clone() {
            let datasets = self.context.settings.datasets;
            let listener = self.context.datasets_notifier.listen();
            let first = heads::read(&source, datasets).await.map_err(StartError::new)?;
            self.heads.send_replace(first);
            scope.spawn(heads::follow(source, datasets, listener, self.heads.clone()));
        }

        let parked_count = parked::count(&self.context.database.reader).await.map_err(StartError::new)?;
        if parked_count > 0 {
            // After an upgrade, document types that were too new before may be known.
            scope.me::<RetryParked>().tell_lossy(RetryParked);
        }
        scope.spawn(archive::prune_hourly(self.context.database.clone(), archive::ArchiveScope::Received));
        Ok(())
    }

    /// Send Bye to the linked nodes, so that they know the shutdown is deliberate.
    async fn stopping(&mut self) {
        {
            let mut sessions = self.sessions.borrow_mut();
            sessions.leaving = sessions.live.len();
            sessions.shutdown.cancel();
        }
        self.tasks.close();
        if tokio::time::timeout(GOODBYE_TIMEOUT, self.tasks.wait()).await.is_err() {
            tracing::warn!("timed out telling some nodes below about the shutdown");
        }
        self.context.refusals.flush().await;
    }

    fn observe(&self) -> DownlinksStatus {
        self.sessions.borrow().status()
    }
}

impl Handle<Accept> for Downlinks {
    async fn handle(&mut self, Accept { duplex, from }: Accept, scope: &Scope<Downlinks>) {
        let session = handshake::run(self.context.clone(), self.sessions.clone(), duplex, from);
        // The session runs in its own task so that it can outlive the scope long enough to send Bye. Its panics are
        // passed on to this actor.
        let task = tokio::task::spawn_local(self.tasks.track_future(session));
        scope.spawn(async move {
            if let Err(failed) = task.await
                && let Ok(panic) = failed.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
        });
    }
}

impl Handle<SetLine> for Downlinks {
    async fn handle(&mut self, SetLine { peer, up }: SetLine, _: &Scope<Downlinks>) {
        tracing::info!(peer, up, "the line to a node below was switched");
        let mut sessions = self.sessions.borrow_mut();
        if up {
            sessions.cut.remove(&peer);
        } else {
            if let Some(live) = sessions.live.get(&peer) {
                live.stop.cancel();
            }
            sessions.cut.insert(peer);
        }
    }
}

impl Handle<CompareDatasets> for Downlinks {
    async fn handle(&mut self, _: CompareDatasets, _: &Scope<Downlinks>) {
        if let Some(source) = &self.context.source {
            source.request_comparison();
            self.context.datasets_notifier.notify();
        }
    }
}

impl Handle<ComparePeer> for Downlinks {
    async fn handle(&mut self, ComparePeer(peer): ComparePeer, _: &Scope<Downlinks>) -> bool {
        let mut sessions = self.sessions.borrow_mut();
        let Some(live) = sessions.live.get(&peer) else { return false };
        live.stop.cancel();
        // A session whose peer was compared with another generation compares at once.
        sessions.compared.insert(peer, u64::MAX);
        true
    }
}

impl Handle<Status> for Downlinks {
    async fn handle(&mut self, _: Status, _: &Scope<Downlinks>) -> DownlinksStatus {
        self.sessions.borrow().status()
    }
}

impl Handle<Lives> for Downlinks {
    async fn handle(&mut self, Lives(peer): Lives, scope: &Scope<Downlinks>) -> PendingProbe {
        let (sender, receiver) = oneshot::channel();
        let sessions = self.sessions.clone();
        scope.spawn(async move {
            // The caller may have given up.
            sender.send(handshake::is_alive_locally(&sessions, &peer).await).ok();
        });
        PendingProbe(receiver)
    }
}

impl Handle<RetryParked> for Downlinks {
    async fn handle(&mut self, _: RetryParked, scope: &Scope<Downlinks>) -> Result<RetrySummary, RetryParkedError> {
        let summary =
            parked::retry(&self.context.database, self.context.apply.as_ref()).await.map_err(RetryParkedError)?;
        if summary.applied > 0 {
            self.context.notify_committed();
        }
        if summary.has_more() {
            scope.me::<RetryParked>().tell_lossy(RetryParked);
        }
        Ok(summary)
    }
}
