//! The client side of the link: one connection to the node above, redialled whenever it is lost.
//!
//! Sends the outbox, receives datasets and makes requests. The database is the queue: this actor holds nothing that a
//! restart could lose. Its session runs in a separate task, so that a busy line never holds up the mailbox.

pub mod backoff;
mod gaps;
mod meeting;
mod note_writer;
mod proving;
mod session;
mod status;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use runtime::actor::{Actor, Handle, Scope};
use runtime::spec::StartError;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::Instant;

use crate::apply::Peer;
use crate::datasets::DatasetSink;
use crate::document::BODY_BYTES_MAX;
use crate::gaps::StoredDocuments;
use crate::identity::{Identity, NotePlace};
use crate::notifier::{Notifier, POLL_INTERVAL};
use crate::recovery::RestoreDocuments;
use crate::requests::{AskAbove, PendingResponse, Question, RequestError};
use crate::session::dataset_receiver::PartialChanges;
use crate::session::keep_alive::SilenceLimits;
use crate::transport::Dial;
use crate::trust::credentials::Credentials;
use crate::{archive, identity, inbox, outbox};

use backoff::ReconnectBackoff;
use note_writer::NoteWriter;
pub use status::UplinkStatus;

/// The default request timeout.
pub const ASK_TIMEOUT: Duration = Duration::from_secs(3);
/// The most requests that may be queued for the session.
const QUEUED_REQUESTS_MAX: usize = 16;
/// How long after its start this node waits for the node above before it trusts its own database.
const TRUST_DATABASE_AFTER: Duration = Duration::from_secs(3);

#[derive(Clone, derive_more::Debug)]
pub struct UplinkSettings {
    /// This node, as the node above knows it.
    pub me: Peer,
    #[debug(skip)]
    pub token: String,
    /// The key and the certificate of a node that was enrolled: used instead of the token.
    #[debug(skip)]
    pub credentials: Option<Arc<Credentials>>,
    /// The datasets to ask for, in this order.
    pub datasets: &'static [&'static str],
    pub reconnect_min: Duration,
    pub reconnect_max: Duration,
    /// How long the node above may be silent.
    pub patience: SilenceLimits,
}

impl UplinkSettings {
    pub fn new(me: Peer, token: impl Into<String>) -> UplinkSettings {
        UplinkSettings {
            me,
            token: token.into(),
            credentials: None,
            datasets: &[],
            reconnect_min: Duration::from_millis(500),
            reconnect_max: Duration::from_secs(60),
            patience: SilenceLimits::default(),
        }
    }

    pub fn datasets(mut self, datasets: &'static [&'static str]) -> UplinkSettings {
        self.datasets = datasets;
        self
    }

    pub fn credentials(mut self, credentials: Option<Arc<Credentials>>) -> UplinkSettings {
        self.credentials = credentials;
        self
    }

    pub fn reconnect(mut self, min: Duration, max: Duration) -> UplinkSettings {
        self.reconnect_min = min;
        self.reconnect_max = max;
        self
    }
}

/// What all sessions of the uplink share.
#[derive(Clone)]
struct UplinkContext {
    database: Database,
    dial: Arc<dyn Dial>,
    sink: Option<Arc<dyn DatasetSink>>,
    settings: UplinkSettings,
    /// It is notified when something was appended to the outbox.
    outbox_notifier: Notifier,
    /// The uplink notifies it when rows of a dataset were stored.
    datasets_notifier: Notifier,
    restore: Option<Arc<dyn RestoreDocuments>>,
    stored: Option<Arc<dyn StoredDocuments>>,
    note: NoteWriter,
    /// Whether this database has been reconciled with the node above.
    compared: watch::Sender<bool>,
}

/// The actor that owns the connection to the node above.
pub struct Uplink {
    context: UplinkContext,
    status: Rc<RefCell<UplinkStatus>>,
    line: watch::Sender<bool>,
    request_sender: mpsc::Sender<QueuedRequest>,
    request_queue: Option<mpsc::Receiver<QueuedRequest>>,
}

struct QueuedRequest {
    type_id: u32,
    body: Vec<u8>,
    deadline: Instant,
    reply_to: oneshot::Sender<Result<Vec<u8>, RequestError>>,
}

impl Uplink {
    /// `outbox_notifier` wakes it after a commit. `datasets_notifier` tells the nodes below that rows were stored.
    pub fn new(
        database: Database,
        dial: Arc<dyn Dial>,
        settings: UplinkSettings,
        sink: Option<Arc<dyn DatasetSink>>,
        outbox_notifier: Notifier,
        datasets_notifier: Notifier,
    ) -> Uplink {
        let (request_sender, request_queue) = mpsc::channel(QUEUED_REQUESTS_MAX);
        let status = UplinkStatus { to: dial.to(), line_up: true, ..UplinkStatus::default() };
        Uplink {
            context: UplinkContext {
                database,
                dial,
                sink,
                settings,
                outbox_notifier,
                datasets_notifier,
                restore: None,
                stored: None,
                note: NoteWriter::default(),
                compared: watch::Sender::new(true),
            },
            status: Rc::new(RefCell::new(status)),
            line: watch::Sender::new(true),
            request_sender,
            request_queue: Some(request_queue),
        }
    }

    /// Use `restore` to recover lost documents after a restore from a backup. Without it, such a database cannot link.
    pub fn restores(mut self, restore: Arc<dyn RestoreDocuments>) -> Uplink {
        self.context.restore = Some(restore);
        self
    }

    /// Crosses gaps that are longer than the archives. Without it, such a gap keeps the two nodes apart.
    pub fn copies_from(mut self, stored: Arc<dyn StoredDocuments>) -> Uplink {
        self.context.stored = Some(stored);
        self
    }

    /// Record the database's position in `place`, so that a restore can be detected.
    pub fn notes_in(mut self, place: impl NotePlace) -> Uplink {
        self.context.note.place = Some(Arc::new(place));
        self
    }

    /// Report through `compared` whether this database has been reconciled with the node above.
    pub fn report_compared_to(mut self, compared: watch::Sender<bool>) -> Uplink {
        self.context.compared = compared;
        self
    }
}

/// Switch the connection off or on. It stays off until it is switched on or the actor restarts. Sender: operators,
/// scripts. Answer: none. Repeat: yes.
#[derive(Clone, Copy, Debug, actix::Message)]
#[rtype(result = "()")]
pub struct SetLine {
    pub up: bool,
}

/// Get the connection's status. Sender: screens, operators. Repeat: yes.
#[derive(Clone, Copy, Debug, actix::Message)]
#[rtype(result = "UplinkStatus")]
pub struct Status;

impl Actor for Uplink {
    type State = UplinkStatus;

    async fn started(&mut self, scope: &Scope<Uplink>) -> Result<(), StartError> {
        if !self.load_identity().await.map_err(StartError::new)?.compared {
            self.context.compared.send_replace(false);
        }

        let Some(request_queue) = self.request_queue.take() else { return Ok(()) };
        let dialler = Dialler {
            context: self.context.clone(),
            status: self.status.clone(),
            line: self.line.subscribe(),
            memory: UplinkMemory { request_queue, partial_changes: PartialChanges::default() },
        };
        scope.spawn(dialler.run());

        if let Some(credentials) = self.context.settings.credentials.clone() {
            scope.spawn(proving::renew_certificate(credentials, self.status.clone(), self.request_sender.clone()));
        }
        scope.spawn(refresh_periodically(self.context.clone(), self.status.clone()));
        let context = self.context.clone();
        scope.spawn(async move {
            tokio::time::sleep(TRUST_DATABASE_AFTER).await;
            trust_own_database(&context).await;
        });
        scope.spawn(archive::prune_hourly(self.context.database.clone(), archive::ArchiveScope::Own));
        Ok(())
    }

    fn observe(&self) -> UplinkStatus {
        self.status.borrow().clone()
    }
}

impl Handle<SetLine> for Uplink {
    async fn handle(&mut self, SetLine { up }: SetLine, _: &Scope<Uplink>) {
        self.status.borrow_mut().line_up = up;
        self.line.send_replace(up);
        tracing::info!(up, "the line to the node above was switched");
    }
}

impl Handle<Status> for Uplink {
    async fn handle(&mut self, _: Status, _: &Scope<Uplink>) -> UplinkStatus {
        refresh_status(&self.context.database, &self.status).await;
        self.status.borrow().clone()
    }
}

impl Uplink {
    /// Load the database's identity. A database that is behind its note was restored, and gets a new one.
    async fn load_identity(&self) -> Result<Identity, sea_orm::DbErr> {
        let database = &self.context.database;
        let identity = identity::identity(database).await?;
        let last = outbox::heads(&database.reader).await?.last;
        match self.context.note.read() {
            Some(note) if note.is_ahead_of(identity, last) => {
                tracing::error!(
                    here = last.sequence,
                    noted = note.last.sequence,
                    "this database is older than node.state: it was restored from a backup"
                );
                identity::renew(database).await
            }
            // Compared, but without a note: the database was copied from elsewhere, or predates the first note.
            None if identity.compared && self.context.note.place.is_some() => {
                tracing::info!(
                    "node.state is missing, as after a restore: checking this database against the node above"
                );
                identity::renew(database).await
            }
            _ => Ok(identity),
        }
    }

    fn queue_request(&self, type_id: u32, body: Vec<u8>) -> Result<PendingResponse, RequestError> {
        if !self.status.borrow().connected {
            return Err(RequestError::NoLine);
        }
        if body.len() > BODY_BYTES_MAX {
            return Err(RequestError::refused("the question is too large for the line".to_owned()));
        }

        let (reply_to, response) = oneshot::channel();
        let request = QueuedRequest { type_id, body, deadline: Instant::now() + ASK_TIMEOUT, reply_to };
        self.request_sender.try_send(request).map_err(|_| RequestError::NoLine)?;
        Ok(PendingResponse(response))
    }
}

impl Handle<Question> for Uplink {
    async fn handle(
        &mut self,
        Question { type_id, body }: Question,
        _: &Scope<Uplink>,
    ) -> Result<PendingResponse, RequestError> {
        self.queue_request(type_id, body)
    }
}

impl Handle<AskAbove> for Uplink {
    async fn handle(
        &mut self,
        AskAbove { type_id, body }: AskAbove,
        _: &Scope<Uplink>,
    ) -> Result<Vec<u8>, RequestError> {
        self.queue_request(type_id, body)?.within(ASK_TIMEOUT).await
    }
}

/// Keeps what an operator sees up to date while there is no session.
async fn refresh_periodically(context: UplinkContext, status: Rc<RefCell<UplinkStatus>>) {
    loop {
        refresh_status(&context.database, &status).await;
        context.note.save(&context.database, None).await;
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Fall back on the database's own `compared` flag when the node above is unreachable. Asking that node comes first,
/// because a machine that was restored together with its note cannot detect the restore.
async fn trust_own_database(context: &UplinkContext) {
    if *context.compared.borrow() {
        return;
    }
    match identity::identity(&context.database).await {
        Ok(identity) if identity.compared => {
            context.compared.send_replace(true);
        }
        Ok(_) => {}
        Err(error) => tracing::warn!(%error, "cannot read whether this database was compared"),
    }
}

async fn refresh_status(database: &Database, status: &RefCell<UplinkStatus>) {
    if let Err(error) = read_backlog(database, status).await {
        status.borrow_mut().last_error = Some(format!("the outbox cannot be read: {error}"));
    }
}

async fn read_backlog(database: &Database, status: &RefCell<UplinkStatus>) -> Result<(), sea_orm::DbErr> {
    let heads = outbox::heads(&database.reader).await?;
    let unsent = outbox::unsent_at(&database.reader, heads).await?;
    let parked = inbox::parked::count(&database.reader).await?;
    status.borrow_mut().set_backlog(heads, unsent, parked);
    Ok(())
}

/// Dials, runs a session, waits, dials again.
struct Dialler {
    context: UplinkContext,
    status: Rc<RefCell<UplinkStatus>>,
    line: watch::Receiver<bool>,
    memory: UplinkMemory,
}

/// State that outlives a session.
struct UplinkMemory {
    request_queue: mpsc::Receiver<QueuedRequest>,
    /// Dataset changes that the previous session received in part.
    partial_changes: PartialChanges,
}

impl Dialler {
    async fn run(mut self) {
        let settings = &self.context.settings;
        let mut backoff = ReconnectBackoff::new(settings.reconnect_min, settings.reconnect_max);
        loop {
            if !*self.line.borrow_and_update() {
                trust_own_database(&self.context).await;
                if self.line.changed().await.is_err() {
                    return;
                }
                // An operator switched it on, so reconnect without delay.
                backoff.reset();
                continue;
            }

            let end = self.run_session().await;
            trust_own_database(&self.context).await;
            backoff.on_session_end(end.duration);
            let wait = backoff.next(&mut rand::rng()).max(end.retry_after);
            self.status.borrow_mut().waits_ms = Some(u64::try_from(wait.as_millis()).unwrap_or(u64::MAX));
            tokio::select! {
                biased;
                () = tokio::time::sleep(wait) => {}
                _ = self.line.changed() => {}
            }
        }
    }

    /// Dial and run one session until it ends.
    async fn run_session(&mut self) -> session::SessionEnd {
        let mut line = self.line.clone();
        let cut = async move {
            // An error means the actor is gone, and with it this task.
            line.wait_for(|up| !up).await.ok();
        };
        let context = self.context.clone();
        let connected = async {
            match context.dial.dial().await {
                Ok(duplex) => session::run(&context, duplex, &self.status, &mut self.memory).await,
                Err(error) => session::SessionEnd::failed(error.to_string()),
            }
        };
        let end = tokio::select! {
            biased;
            end = connected => end,
            () = cut => session::SessionEnd::failed("the line was cut on purpose".to_owned()),
        };

        // Fail the requests that are still queued.
        while let Ok(request) = self.memory.request_queue.try_recv() {
            request.reply_to.send(Err(RequestError::NoLine)).ok();
        }

        let mut status = self.status.borrow_mut();
        if status.last_error.as_deref() != Some(end.sentence.as_str()) {
            tracing::warn!(to = status.to, reason = end.sentence, "no connection to the node above");
        }
        status.disconnected(&end);
        end
    }
}
