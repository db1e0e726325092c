//! One connection to the node above, from Hello to its end: feeds frames and database results to the state machines.

mod dataset_repair;

use std::cell::RefCell;
use std::collections::HashMap;
use std::time::Duration;

use chrono::Utc;
use futures_util::FutureExt;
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
use crate::recovery;
use crate::requests::{RequestError, SOFTWARE};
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
const NOTE_INTERVAL: Duration = Duration::from_secs(1);
/// Documents created this soon after a send are batched: one note, one frame and one commit above.
const GATHER: Duration = Duration::from_millis(50);

/// How a session ended.
#[derive(Clone, Debug, Default)]
pub(super) struct SessionEnd {
    pub(super) sentence: String,
    pub(super) retry_after: Duration,
    /// How long the session lasted after the two nodes had agreed.
    pub(super) lived: Duration,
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
    let mut lived = Duration::ZERO;
    let stop = match begin(context, &mut connection, status, &mut memory.left).await {
        Ok(mut session) => {
            let agreed = Instant::now();
            let stop = session.go_on(&mut connection, &mut memory.asked).await;
            lived = agreed.elapsed();
            memory.left = session.dataset_receiver.left(session.above);
            stop
        }
        Err(stop) => stop,
    };
    let sentence = stop.to_string();
    let reason = match stop {
        UplinkError::Line(DisconnectReason::Bye { retry_after, sentence, .. }) => {
            return SessionEnd { sentence, retry_after, lived };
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
        UplinkError::Database(_) => Some(ByeReason::Database),
    };
    if let Some(reason) = reason {
        connection.bye(reason, Duration::ZERO, sentence.clone()).await;
    }
    SessionEnd { sentence, retry_after: Duration::ZERO, lived }
}

async fn begin<'a>(
    context: &'a UplinkContext,
    connection: &mut Connection,
    status: &'a RefCell<UplinkStatus>,
    left: &mut PartialChanges,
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
        token: settings.credentials.as_ref().map_or_else(|| settings.token.clone(), |_| proof::hello_token()),
        incarnation: identity.incarnation,
        last_sequence: heads.last.sequence,
        last_chain: heads.last.chain,
        software: SOFTWARE.to_owned(),
    };
    let greeting = greet(settings.credentials.as_deref(), connection, hello);
    let welcome = tokio::time::timeout(WELCOME_TIMEOUT, greeting).await.map_err(|_| UplinkError::NoWelcome)??;
    let applied = ChainPosition { sequence: welcome.applied_sequence, chain: welcome.applied_chain };
    let window = SendWindow { documents: welcome.window_documents, bytes: welcome.window_bytes };
    compare(context, connection, &welcome.name, identity, heads, applied).await?;
    let heads = outbox::heads(reader).await?;
    connection.send(&Frame::Agreed(Agreed { last_sequence: heads.last.sequence }))?;
    let sending = DocumentSender::resume(&welcome.name, applied, window);
    let mut versions = Vec::new();
    if let Some(sink) = &context.sink {
        for dataset in settings.datasets {
            let version = sink.version(dataset).await?;
            versions.push((*dataset, version));
        }
    }
    let dataset_receiver = DatasetReceiver::new(&welcome.name, welcome.incarnation, versions.iter().copied(), left);
    for dataset in settings.datasets {
        if let Some(wish) = dataset_receiver.wish(dataset) {
            connection.send(&have(wish))?;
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
        above: welcome.incarnation,
        sending,
        dataset_receiver,
        repair: DatasetRepair::default(),
        looking: None,
        unread: true,
        reading: None,
        read_from: Instant::now(),
        keeping: None,
        noting: None,
        noted: heads.acked,
        note_from: Instant::now(),
        pending: HashMap::new(),
        last_request: 0,
    };
    session.show(connection);
    Ok(session)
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

fn have(DatasetPosition { dataset, kept, received }: DatasetPosition) -> Frame {
    Frame::DatasetHave(DatasetHave { dataset: dataset.to_owned(), kept, received })
}

struct UplinkSession<'a> {
    context: &'a UplinkContext,
    status: &'a RefCell<UplinkStatus>,
    /// The incarnation of the node above.
    above: u64,
    sending: DocumentSender,
    dataset_receiver: DatasetReceiver,
    repair: DatasetRepair,
    looking: Option<DatabaseJob<RowComparison>>,
    /// There may be documents in the outbox beyond what was sent.
    unread: bool,
    reading: Option<DatabaseJob<OutboxPage>>,
    read_from: Instant,
    keeping: Option<DatabaseJob<(&'static str, u64)>>,
    noting: Option<DatabaseJob<ChainPosition>>,
    /// The last acknowledgement saved in the outbox.
    noted: ChainPosition,
    note_from: Instant,
    pending: HashMap<u64, oneshot::Sender<Result<Vec<u8>, RequestError>>>,
    last_request: u64,
}

impl UplinkSession<'_> {
    async fn go_on(&mut self, connection: &mut Connection, asked: &mut mpsc::Receiver<QueuedRequest>) -> UplinkError {
        let mut listener = self.context.outbox_bell.listen();
        let mut looks = tokio::time::interval(POLL_INTERVAL);
        looks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            self.start_jobs(connection);
            let note_waits = self.noting.is_none() && self.noted != self.sending.acked();
            let gathers = self.reading.is_none() && self.unread && Instant::now() < self.read_from;
            // Fixed priority. The connection comes last, so that a busy peer cannot starve the rest.
            let step = tokio::select! {
                biased;
                read = job_result(&mut self.reading) => self.read(connection, read),
                kept = job_result(&mut self.keeping) => self.kept(connection, kept),
                looked = job_result(&mut self.looking) => self.looked(connection, looked),
                noted = job_result(&mut self.noting) => noted.map(|place| self.noted = place).map_err(UplinkError::from),
                Some(ask) = asked.recv() => self.ask(connection, ask),
                () = tokio::time::sleep_until(self.note_from), if note_waits => Ok(()),
                () = tokio::time::sleep_until(self.read_from), if gathers => Ok(()),
                () = listener.notified() => { self.unread = true; Ok(()) }
                _ = looks.tick() => { self.unread = true; Ok(()) }
                heard = connection.next() => match heard {
                    Ok(ConnectionEvent::Frame(frame)) => self.frame(connection, *frame),
                    Ok(ConnectionEvent::Room) => Ok(()),
                    Err(ended) => Err(ended.into()),
                },
            };
            if let Err(stop) = step {
                return stop;
            }
            self.show(connection);
        }
    }

    fn start_jobs(&mut self, connection: &Connection) {
        let database = &self.context.database;
        if self.reading.is_none()
            && self.unread
            && Instant::now() >= self.read_from
            && connection.has_room()
            && let Some(room) = self.sending.room()
        {
            self.unread = false;
            let database = database.clone();
            let note = self.context.note.clone();
            let archived = self.noted.sequence;
            self.reading = Some(
                async move {
                    let read =
                        outbox::after(&database.reader, room.after, archived, room.documents, room.bytes).await?;
                    // Write the note before sending, so that a restore to before any sent document is always detected.
                    if let Some(last) = read.documents.last() {
                        note.reach(&database, last.place, read.is_all).await;
                    }
                    Ok(read)
                }
                .boxed_local(),
            );
        }
        if self.keeping.is_none()
            && let Some(sink) = self.context.sink.clone()
            && let Some(RowsToCommit { dataset, changes, upto }) = self.dataset_receiver.next_commit()
        {
            self.keeping =
                Some(async move { sink.save(dataset, changes, upto).await.map(|()| (dataset, upto)) }.boxed_local());
        }
        self.start_looking();
        let acked = self.sending.acked();
        if self.noting.is_none() && self.noted != acked && Instant::now() >= self.note_from {
            self.note_from = Instant::now() + NOTE_INTERVAL;
            let database = database.clone();
            self.noting = Some(
                async move {
                    let transaction = database.begin().await?;
                    let noted = outbox::acknowledge(&transaction, acked, Utc::now().timestamp_millis()).await?;
                    transaction.commit().await?;
                    Ok(noted)
                }
                .boxed_local(),
            );
        }
    }

    fn frame(&mut self, connection: &mut Connection, frame: Frame) -> Result<(), UplinkError> {
        match frame {
            Frame::Ack(ack) if ack.channel == DOCUMENTS => {
                let acked = ChainPosition { sequence: ack.sequence, chain: ack.chain };
                self.sending.acknowledged(acked, Instant::now())?;
            }
            Frame::Nack(nack) if nack.channel == DOCUMENTS => {
                tracing::warn!(expected = nack.expected, reason = nack.sentence, "documents are sent again");
                self.sending.missed(nack.expected)?;
                self.unread = true;
            }
            Frame::Credit(credit) if credit.channel == DOCUMENTS => {
                self.sending.credit(SendWindow { documents: credit.documents, bytes: credit.bytes });
            }
            Frame::DatasetChunk(chunk) => {
                if let Some(receipt) = self.dataset_receiver.chunk(chunk)? {
                    connection.send(&have(receipt))?;
                }
            }
            Frame::Digest(digest) => self.on_digest(&digest),
            Frame::Anew(anew) => self.on_repair_rows(anew)?,
            Frame::Reply(reply) => self.reply(reply),
            other => return Err(unexpected(&other)),
        }
        Ok(())
    }

    fn read(&mut self, connection: &mut Connection, read: Result<OutboxPage, DbErr>) -> Result<(), UplinkError> {
        let OutboxPage { documents, is_all } = read?;
        let Some(first) = documents.first() else { return Ok(()) };
        if first.place.sequence != self.sending.sent() + 1 {
            // A Nack rewound the position during the read.
            self.unread = true;
            return Ok(());
        }
        if is_all {
            // The bell rings when the next one is committed.
            self.read_from = Instant::now() + GATHER;
        } else {
            self.unread = true;
        }
        let sizes =
            documents.iter().map(|numbered| (numbered.place, numbered.document.body.len() + ENVELOPE_BYTES_MAX));
        self.sending.sending(sizes.collect::<Vec<_>>(), Instant::now());
        connection.send(&Frame::Data(Data { channel: DOCUMENTS, documents }))?;
        Ok(())
    }

    fn kept(
        &mut self,
        connection: &mut Connection,
        kept: Result<(&'static str, u64), DbErr>,
    ) -> Result<(), UplinkError> {
        let (dataset, upto) = kept?;
        connection.send(&have(self.dataset_receiver.on_committed(dataset, upto)))?;
        self.context.datasets_bell.notify();
        let mut status = self.status.borrow_mut();
        status.datasets.insert(dataset, upto);
        status.dataset_kept_ms = Some(Utc::now().timestamp_millis());
        Ok(())
    }

    fn ask(&mut self, connection: &mut Connection, ask: QueuedRequest) -> Result<(), UplinkError> {
        self.pending.retain(|_, answer| !answer.is_closed());
        let left = ask.until.saturating_duration_since(Instant::now());
        self.last_request += 1;
        let request = Request {
            id: self.last_request,
            ttl_ms: u32::try_from(left.as_millis()).unwrap_or(u32::MAX),
            type_id: ask.type_id,
            body: ask.body,
        };
        connection.send(&Frame::Request(request))?;
        self.pending.insert(self.last_request, ask.answer);
        Ok(())
    }

    fn reply(&mut self, reply: Reply) {
        let Some(asker) = self.pending.remove(&reply.id) else { return };
        let answer = match reply.status {
            ReplyStatus::Answered => Ok(reply.body),
            ReplyStatus::TooLate => Err(RequestError::Deadline),
            ReplyStatus::Refused => Err(RequestError::refused(String::from_utf8_lossy(&reply.body).into_owned())),
        };
        // The caller may have given up meanwhile.
        asker.send(answer).ok();
    }

    fn show(&self, connection: &Connection) {
        let mut status = self.status.borrow_mut();
        status.sent = self.sending.sent();
        status.acked = self.sending.acked().sequence;
        status.next = status.next.max(status.sent + 1);
        status.lag = status.next.saturating_sub(1 + status.acked);
        status.in_flight = self.sending.in_flight();
        let window = self.sending.window();
        (status.window_documents, status.window_bytes) = (window.documents, window.bytes);
        status.round_trip_us = connection.round_trip().map(|trip| u64::try_from(trip.as_micros()).unwrap_or(u64::MAX));
    }
}
