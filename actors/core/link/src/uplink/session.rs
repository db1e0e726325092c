//! One connection to the node above, from Hello to its end: feeds frames and database results to the state machines.

mod dataset_repair;

use std::cell::RefCell;
use std::collections::HashMap;
use std::time::Duration;

use futures_util::FutureExt;
use runtime::clock::Clock;
use sea_orm::DbErr;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use super::meeting::compare;
use super::{QueuedRequest, UplinkContext, UplinkMemory, UplinkStatus, proving};
use crate::chain::ChainPosition;
use crate::connection::{Connection, ConnectionEvent, DatabaseJob, DisconnectReason, job_result};
use crate::document::{DOCUMENTS, ENVELOPE_BYTES_MAX};
use crate::frame::{Agreed, ByeReason, Data, DatasetHave, Frame, Hello, Reply, ReplyStatus, Request, Welcome};
use crate::identity;
use crate::notifier::POLL_INTERVAL;
use crate::outbox::{self, OutboxPage};
use crate::recovery::{self, RecoveryError};
use crate::requests::{RequestError, SOFTWARE};
use crate::revocations::TURNED_OUT;
use crate::session::dataset_receiver::{DatasetPosition, DatasetReceiver, PartialChanges, RowsToCommit};
use crate::session::dataset_repair::DatasetRepair;
use crate::session::document_sender::DocumentSender;
use crate::session::{LinkIncident, SendWindow};
use crate::transport::Duplex;
use crate::trust::credentials::Credentials;
use crate::trust::{TrustError, proof};
use dataset_repair::RowComparison;

/// The timeout from Hello to Welcome, including Challenge and Auth: four one-way trips of two seconds each fit.
const WELCOME_TIMEOUT: Duration = Duration::from_secs(20);
/// The minimum interval between saving acknowledgements. Each save costs an fsync, which delays receipts.
const ACK_SAVE_INTERVAL: Duration = Duration::from_secs(1);
/// Documents created this soon after a send are batched: one note, one frame and one commit above.
const BATCH_DELAY: Duration = Duration::from_millis(50);

/// How a session ended.
#[derive(Clone, Debug, Default)]
pub(super) struct SessionEnd {
    pub(super) sentence: String,
    pub(super) retry_after: Duration,
    /// How long the session lasted after the two nodes had agreed.
    pub(super) duration: Duration,
    pub(super) is_turned_out: bool,
}

impl SessionEnd {
    pub(super) fn failed(sentence: String) -> SessionEnd {
        SessionEnd { sentence, ..SessionEnd::default() }
    }
}

/// Why a session cannot go on.
#[derive(Debug, thiserror::Error)]
pub(super) enum UplinkError {
    #[error(transparent)]
    Line(#[from] DisconnectReason),
    #[error(transparent)]
    Incident(#[from] LinkIncident),
    #[error("the database of this node failed: {0}")]
    Database(#[from] DbErr),
    #[error(transparent)]
    Recovery(#[from] RecoveryError),
    #[error("the node above did not answer Hello")]
    NoWelcome,
    #[error("the node above has more than this database remembers: it is an old copy, and comes again as another")]
    OldCopy,
    #[error("the node above did not send the lost documents")]
    NoBackfill,
    #[error("the node above is not believed: {0}")]
    Unproven(String),
    #[error(transparent)]
    Trust(#[from] TrustError),
}

/// Run a session to its end.
pub(super) async fn run(
    context: &UplinkContext,
    duplex: Duplex,
    status: &RefCell<UplinkStatus>,
    memory: &mut UplinkMemory,
) -> SessionEnd {
    let mut connection = Connection::new(duplex, context.settings.patience);
    let mut duration = Duration::ZERO;
    let error = match begin(context, &mut connection, status, &mut memory.partial_changes).await {
        Ok(mut session) => {
            let agreed_at = Instant::now();
            let error = session.event_loop(&mut connection, &mut memory.request_queue).await;
            duration = agreed_at.elapsed();
            memory.partial_changes = session.dataset_receiver.into_partial_changes(session.upper_incarnation);
            error
        }
        Err(error) => error,
    };

    let sentence = error.to_string();
    let is_forked = matches!(error, UplinkError::Recovery(RecoveryError::Forked));
    let reason = match error {
        UplinkError::Line(DisconnectReason::Bye { retry_after, sentence, .. }) => {
            return SessionEnd { is_turned_out: sentence.ends_with(TURNED_OUT), sentence, retry_after, duration };
        }
        UplinkError::Line(DisconnectReason::Closed | DisconnectReason::Dead(_))
        | UplinkError::NoWelcome
        | UplinkError::NoBackfill => None,
        // The peer is unauthenticated, so it gets no Bye.
        UplinkError::Unproven(_) | UplinkError::Trust(_) => {
            tracing::error!(sentence, "the link is refused");
            None
        }
        UplinkError::Incident(incident) => {
            tracing::error!(incident = incident.name(), sentence, "the link is refused");
            Some(ByeReason::Incident)
        }
        UplinkError::Line(DisconnectReason::BadFrame(_)) => Some(ByeReason::Protocol),
        UplinkError::Line(DisconnectReason::Slow) => Some(ByeReason::Slow),
        UplinkError::OldCopy => Some(ByeReason::Leaving),
        UplinkError::Recovery(RecoveryError::Forked) => Some(ByeReason::Incident),
        UplinkError::Database(_) | UplinkError::Recovery(RecoveryError::Database(_)) => Some(ByeReason::Database),
    };
    if let Some(reason) = reason {
        connection.bye(reason, Duration::ZERO, sentence.clone()).await;
    }
    SessionEnd { sentence, retry_after: Duration::ZERO, duration, is_turned_out: is_forked }
}

/// Greets the node above, reconciles the two histories and subscribes to the datasets.
async fn begin<'a>(
    context: &'a UplinkContext,
    connection: &mut Connection,
    status: &'a RefCell<UplinkStatus>,
    partial_changes: &mut PartialChanges,
) -> Result<UplinkSession<'a>, UplinkError> {
    let settings = &context.settings;
    let reader = &context.database.reader;
    let identity = identity::identity(&context.database).await?;
    if !identity.compared {
        recovery::end_interrupted(&context.database, &settings.me).await?;
    }

    let heads = outbox::heads(reader).await?;
    let hello = Hello {
        name: settings.me.name.clone(),
        role: settings.me.role,
        token: if settings.credentials.is_some() { proof::hello_token() } else { settings.token.clone() },
        incarnation: identity.incarnation,
        last_sequence: heads.last.sequence,
        last_chain: heads.last.chain,
        software: SOFTWARE.to_owned(),
    };
    let greeting = greet(settings.credentials.as_deref(), connection, hello);
    let welcome = tokio::time::timeout(WELCOME_TIMEOUT, greeting).await.map_err(|_| UplinkError::NoWelcome)??;

    let applied = ChainPosition { sequence: welcome.applied_sequence, chain: welcome.applied_chain };
    let window = SendWindow { documents: welcome.window_documents, bytes: welcome.window_bytes };
    let applied = compare(context, connection, &welcome.name, identity, heads, applied).await?;
    let heads = outbox::heads(reader).await?;
    connection.send(&Frame::Agreed(Agreed { last_sequence: heads.last.sequence }))?;
    let sender = DocumentSender::resume(&welcome.name, applied, window);

    let versions = stored_versions(context).await?;
    let dataset_receiver =
        DatasetReceiver::new(&welcome.name, welcome.incarnation, versions.iter().copied(), partial_changes);
    for dataset in settings.datasets {
        if let Some(position) = dataset_receiver.initial_position(dataset) {
            connection.send(&have_frame(position))?;
        }
    }

    tracing::info!(
        peer = welcome.name,
        applied = applied.sequence,
        last = heads.last.sequence,
        "linked to the node above"
    );
    {
        let mut status = status.borrow_mut();
        status.connected(&welcome.name);
        status.datasets = versions.into_iter().collect();
    }

    let session = UplinkSession {
        context,
        status,
        upper_incarnation: welcome.incarnation,
        sender,
        dataset_receiver,
        repair: DatasetRepair::default(),
        repair_job: None,
        has_unread: true,
        read_job: None,
        next_read_at: Instant::now(),
        commit_job: None,
        ack_save_job: None,
        saved_ack: heads.acked,
        next_ack_save_at: Instant::now(),
        pending_requests: HashMap::new(),
        last_request: 0,
    };
    session.update_status(connection);
    Ok(session)
}

/// Reads the version of each dataset that this node asks for.
async fn stored_versions(context: &UplinkContext) -> Result<Vec<(&'static str, u64)>, DbErr> {
    let mut versions = Vec::new();
    if let Some(sink) = &context.sink {
        for &dataset in context.settings.datasets {
            versions.push((dataset, sink.version(dataset).await?));
        }
    }
    Ok(versions)
}

async fn greet(
    credentials: Option<&Credentials>,
    connection: &mut Connection,
    hello: Hello,
) -> Result<Welcome, UplinkError> {
    connection.send(&Frame::Hello(hello.clone()))?;
    if let Some(credentials) = credentials {
        proving::prove(credentials, connection, &hello).await?;
    }
    match connection.frame().await? {
        Frame::Welcome(welcome) => Ok(welcome),
        other => Err(unexpected(&other)),
    }
}

pub(super) fn unexpected(frame: &Frame) -> UplinkError {
    let what = format!("it sends {} where it must not", frame.kind_name());
    UplinkError::Incident(LinkIncident::Protocol { whose: "the node above".to_owned(), what })
}

fn have_frame(DatasetPosition { dataset, kept, received }: DatasetPosition) -> Frame {
    Frame::DatasetHave(DatasetHave { dataset: dataset.to_owned(), kept, received })
}

struct CommittedRows {
    dataset: &'static str,
    upto: u64,
}

struct UplinkSession<'a> {
    context: &'a UplinkContext,
    status: &'a RefCell<UplinkStatus>,
    /// The incarnation of the node above.
    upper_incarnation: u64,
    sender: DocumentSender,
    dataset_receiver: DatasetReceiver,
    repair: DatasetRepair,
    repair_job: Option<DatabaseJob<RowComparison>>,
    /// There may be documents in the outbox beyond what was sent.
    has_unread: bool,
    read_job: Option<DatabaseJob<OutboxPage>>,
    next_read_at: Instant,
    commit_job: Option<DatabaseJob<CommittedRows>>,
    ack_save_job: Option<DatabaseJob<ChainPosition>>,
    /// The last acknowledgement saved in the outbox.
    saved_ack: ChainPosition,
    next_ack_save_at: Instant,
    pending_requests: HashMap<u64, oneshot::Sender<Result<Vec<u8>, RequestError>>>,
    last_request: u64,
}

impl UplinkSession<'_> {
    async fn event_loop(
        &mut self,
        connection: &mut Connection,
        request_queue: &mut mpsc::Receiver<QueuedRequest>,
    ) -> UplinkError {
        let mut listener = self.context.outbox_notifier.listen();
        let mut poll = tokio::time::interval(POLL_INTERVAL);
        poll.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            self.start_jobs(connection);
            let has_unsaved_ack = self.ack_save_job.is_none() && self.saved_ack != self.sender.acked();
            let is_batching = self.read_job.is_none() && self.has_unread && Instant::now() < self.next_read_at;

            // Fixed priority. The connection comes last, so that a busy peer cannot starve the rest.
            let step = tokio::select! {
                biased;
                result = job_result(&mut self.read_job) => self.on_outbox_read(connection, result),
                result = job_result(&mut self.commit_job) => self.on_rows_committed(connection, result),
                result = job_result(&mut self.repair_job) => self.on_repair_result(connection, result),
                result = job_result(&mut self.ack_save_job) => self.on_ack_saved(result),
                Some(queued) = request_queue.recv() => self.send_request(connection, queued),
                () = tokio::time::sleep_until(self.next_ack_save_at), if has_unsaved_ack => Ok(()),
                () = tokio::time::sleep_until(self.next_read_at), if is_batching => Ok(()),
                () = listener.notified() => { self.has_unread = true; Ok(()) }
                _ = poll.tick() => { self.has_unread = true; Ok(()) }
                event = connection.next() => match event {
                    Ok(ConnectionEvent::Frame(frame)) => self.on_frame(connection, *frame),
                    Ok(ConnectionEvent::Room) => Ok(()),
                    Err(reason) => Err(reason.into()),
                },
            };
            if let Err(error) = step {
                return error;
            }
            self.update_status(connection);
        }
    }

    fn start_jobs(&mut self, connection: &Connection) {
        self.start_outbox_read(connection);
        self.start_dataset_commit();
        self.start_repair_job();
        self.start_ack_save();
    }

    fn start_outbox_read(&mut self, connection: &Connection) {
        if self.read_job.is_some() || !self.has_unread || Instant::now() < self.next_read_at || !connection.has_room() {
            return;
        }
        let Some(room) = self.sender.room() else { return };

        self.has_unread = false;
        let database = self.context.database.clone();
        let note = self.context.note.clone();
        let archived = self.saved_ack.sequence;
        let job = async move {
            let page = outbox::after(&database.reader, room.after, archived, room.documents, room.bytes).await?;
            // Write the note before sending, so that a restore to before any sent document is always detected.
            note.cover(&database, &page).await;
            Ok(page)
        };
        self.read_job = Some(job.boxed_local());
    }

    fn start_dataset_commit(&mut self) {
        if self.commit_job.is_none()
            && let Some(sink) = self.context.sink.clone()
            && let Some(RowsToCommit { dataset, changes, upto }) = self.dataset_receiver.next_commit()
        {
            let job = async move {
                sink.save(dataset, changes, upto).await?;
                Ok(CommittedRows { dataset, upto })
            };
            self.commit_job = Some(job.boxed_local());
        }
    }

    fn start_ack_save(&mut self) {
        let acked = self.sender.acked();
        if self.ack_save_job.is_some() || self.saved_ack == acked || Instant::now() < self.next_ack_save_at {
            return;
        }

        self.next_ack_save_at = Instant::now() + ACK_SAVE_INTERVAL;
        let database = self.context.database.clone();
        let job = async move {
            let transaction = database.begin().await?;
            let saved_ack = outbox::acknowledge(&transaction, acked, Clock::system().now_ms()).await?;
            transaction.commit().await?;
            Ok(saved_ack)
        };
        self.ack_save_job = Some(job.boxed_local());
    }

    fn on_ack_saved(&mut self, result: Result<ChainPosition, DbErr>) -> Result<(), UplinkError> {
        self.saved_ack = result?;
        Ok(())
    }

    fn on_frame(&mut self, connection: &mut Connection, frame: Frame) -> Result<(), UplinkError> {
        match frame {
            Frame::Ack(ack) if ack.channel == DOCUMENTS => {
                let acked = ChainPosition { sequence: ack.sequence, chain: ack.chain };
                self.sender.on_ack(acked, Instant::now())?;
            }
            Frame::Nack(nack) if nack.channel == DOCUMENTS => {
                tracing::warn!(expected = nack.expected, reason = nack.sentence, "documents are sent again");
                self.sender.on_nack(nack.expected)?;
                self.has_unread = true;
            }
            Frame::Credit(credit) if credit.channel == DOCUMENTS => {
                self.sender.on_credit(SendWindow { documents: credit.documents, bytes: credit.bytes });
            }
            Frame::DatasetChunk(chunk) => {
                if let Some(position) = self.dataset_receiver.on_chunk(chunk)? {
                    connection.send(&have_frame(position))?;
                }
            }
            Frame::Digest(digest) => self.on_digest(&digest),
            Frame::Anew(anew) => self.on_repair_rows(anew)?,
            Frame::Reply(reply) => self.on_reply(reply),
            other => return Err(unexpected(&other)),
        }
        Ok(())
    }

    fn on_outbox_read(
        &mut self,
        connection: &mut Connection,
        result: Result<OutboxPage, DbErr>,
    ) -> Result<(), UplinkError> {
        let OutboxPage { documents, is_all } = result?;
        let Some(first) = documents.first() else { return Ok(()) };
        if first.place.sequence != self.sender.sent() + 1 {
            // A Nack rewound the position during the read.
            self.has_unread = true;
            return Ok(());
        }

        if is_all {
            // The notifier wakes the session when the next one is committed.
            self.next_read_at = Instant::now() + BATCH_DELAY;
        } else {
            self.has_unread = true;
        }

        let sizes =
            documents.iter().map(|numbered| (numbered.place, numbered.document.body.len() + ENVELOPE_BYTES_MAX));
        self.sender.on_sent(sizes.collect::<Vec<_>>(), Instant::now());
        connection.send(&Frame::Data(Data { channel: DOCUMENTS, documents }))?;
        Ok(())
    }

    fn on_rows_committed(
        &mut self,
        connection: &mut Connection,
        result: Result<CommittedRows, DbErr>,
    ) -> Result<(), UplinkError> {
        let CommittedRows { dataset, upto } = result?;
        connection.send(&have_frame(self.dataset_receiver.on_committed(dataset, upto)))?;
        self.context.datasets_notifier.notify();
        let mut status = self.status.borrow_mut();
        status.datasets.insert(dataset, upto);
        status.dataset_kept_ms = Some(Clock::system().now_ms());
        Ok(())
    }

    fn send_request(&mut self, connection: &mut Connection, queued: QueuedRequest) -> Result<(), UplinkError> {
        self.pending_requests.retain(|_, answer| !answer.is_closed());
        let time_left = queued.deadline.saturating_duration_since(Instant::now());
        self.last_request += 1;
        let request = Request {
            id: self.last_request,
            ttl_ms: u32::try_from(time_left.as_millis()).unwrap_or(u32::MAX),
            type_id: queued.type_id,
            body: queued.body,
        };
        connection.send(&Frame::Request(request))?;
        self.pending_requests.insert(self.last_request, queued.reply_to);
        Ok(())
    }

    fn on_reply(&mut self, reply: Reply) {
        let Some(caller) = self.pending_requests.remove(&reply.id) else { return };
        let answer = match reply.status {
            ReplyStatus::Answered => Ok(reply.body),
            ReplyStatus::TooLate => Err(RequestError::Deadline),
            ReplyStatus::Refused => Err(RequestError::refused(String::from_utf8_lossy(&reply.body).into_owned())),
        };
        // The caller may have given up meanwhile.
        caller.send(answer).ok();
    }

    fn update_status(&self, connection: &Connection) {
        let mut status = self.status.borrow_mut();
        status.sent = self.sender.sent();
        status.acked = self.sender.acked().sequence;
        status.next = status.next.max(status.sent + 1);
        status.lag = status.next.saturating_sub(1 + status.acked);
        status.in_flight = self.sender.in_flight();
        let window = self.sender.window();
        status.window_documents = window.documents;
        status.window_bytes = window.bytes;
        status.round_trip_us = connection.round_trip().map(|trip| u64::try_from(trip.as_micros()).unwrap_or(u64::MAX));
    }
}
