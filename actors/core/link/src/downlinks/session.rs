//! A session with a node below, from Welcome to its end: feeds frames and database results to the state machines.

mod datasets;

use std::cell::RefCell;
use std::time::Duration;

use chrono::Utc;
use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::Instant;

use super::greeting::SessionStart;
use super::handshake::{DownlinkError, unexpected};
use super::{DownlinkContext, LiveSession, PeerStatus, SessionTable};
use crate::apply::{Peer, PeerRole};
use crate::chain::ChainPosition;
use crate::connection::{Connection, ConnectionEvent, job_result};
use crate::document::{BODY_BYTES_MAX, DOCUMENTS, NumberedDocument};
use crate::frame::{Ack, Credit, Frame, Nack, Reply, ReplyStatus, Request};
use crate::inbox::{self, CommittedBatch, TakeError};
use crate::presence::Presence;
use crate::requests::{LinkRequest, ProgramRpc, RenewRpc, SOFTWARE, TillPresenceRpc};
use crate::session::SendWindow;
use crate::session::clocks::Clocks;
use crate::session::document_receiver::{DocumentReceiver, ReceiverReply};

use datasets::ServedDatasets;

/// Attempts to commit a batch before the session ends.
const TRIES_MAX: u32 = 3;
/// The wait before a batch is retried, four times longer each time.
const RETRY_FIRST: Duration = Duration::from_millis(100);
/// The wait before a batch is retried when no process is available to ingest it.
const NOBODY_RETRY: Duration = Duration::from_secs(1);
/// A commit that takes longer means a database that cannot keep up: the peer gets a small window.
const SLOW_COMMIT: Duration = Duration::from_secs(1);
/// Requests of one peer that are handled at once.
const ANSWERS_MAX: usize = 16;

/// Run a session from Agreed until it ends.
pub(super) async fn talk(
    context: &DownlinkContext,
    sessions: &RefCell<SessionTable>,
    peer: &Peer,
    greeted: SessionStart,
    live: &LiveSession,
    connection: &mut Connection,
) -> DownlinkError {
    let applied = match inbox::cursor(&context.database.reader, &peer.name).await {
        Ok(applied) => applied,
        Err(error) => return error.into(),
    };
    let SessionStart { last, window } = greeted;
    tracing::info!(peer = peer.name, applied = applied.sequence, last, "a node below is linked");
    let generation = context.heads.borrow().generation;
    let compared = sessions.borrow().compared.get(&peer.name).copied();
    let mut session = DownlinkSession {
        context,
        sessions,
        peer,
        live,
        last,
        clocks: Clocks::new(context.settings.clock.now_ms(), last, peer.role == PeerRole::Till),
        receiving: DocumentReceiver::resume(&peer.name, applied, window),
        served: ServedDatasets::new(&peer.name, generation, compared, &context.settings),
        applying: None,
        tries: 0,
        answering: FuturesUnordered::new(),
    };
    session.show(connection, |status| status.incident = None);
    session.go_on(connection).await
}

/// A batch, the start time of the attempt to commit it, and the result.
type CommitAttempt = (Vec<NumberedDocument>, Instant, Result<CommittedBatch, TakeError>);

struct DownlinkSession<'a> {
    context: &'a DownlinkContext,
    sessions: &'a RefCell<SessionTable>,
    peer: &'a Peer,
    live: &'a LiveSession,
    /// The end of the peer's outbox as far as it is known.
    last: u64,
    clocks: Clocks,
    receiving: DocumentReceiver,
    served: ServedDatasets,
    applying: Option<LocalBoxFuture<'static, CommitAttempt>>,
    tries: u32,
    answering: FuturesUnordered<LocalBoxFuture<'static, Reply>>,
}

impl DownlinkSession<'_> {
    async fn go_on(&mut self, connection: &mut Connection) -> DownlinkError {
        let mut heads = self.context.heads.clone();
        loop {
            if let Err(stop) = self.start_jobs(connection) {
                return stop;
            }
            // Fixed priority. The connection comes last, so that a busy peer cannot starve the rest.
            let step = tokio::select! {
                biased;
                offered = job_result(&mut self.applying) => self.offered(connection, offered),
                happened = self.served.next() => match happened {
                    Ok(happened) => self.on_dataset_event(connection, happened),
                    Err(error) => Err(error.into()),
                },
                Some(reply) = self.answering.next() => connection.send(&Frame::Reply(reply)).map_err(DownlinkError::from),
                () = self.live.probe.notified() => connection.ping().map_err(DownlinkError::from),
                Ok(()) = heads.changed() => {
                    let heads = heads.borrow_and_update().clone();
                    self.heads(&heads)
                }
                heard = connection.next() => match heard {
                    Ok(ConnectionEvent::Frame(frame)) => self.frame(connection, *frame),
                    Ok(ConnectionEvent::Room) => Ok(()),
                    Err(ended) => Err(ended.into()),
                },
            };
            if let Err(stop) = step {
                return stop;
            }
            self.show(connection, |_| ());
        }
    }

    fn start_jobs(&mut self, connection: &mut Connection) -> Result<(), DownlinkError> {
        if self.applying.is_none()
            && let Some(batch) = self.receiving.next_batch()
        {
            self.offer(batch, Duration::ZERO);
        }
        match self.context.source.clone() {
            Some(source) => self.served.start_jobs(connection, &source),
            None => Ok(()),
        }
    }

    fn offer(&mut self, batch: Vec<NumberedDocument>, wait: Duration) {
        let context = self.context.clone();
        let peer = self.peer.clone();
        let before = self.receiving.applied();
        let begun = Instant::now();
        let offering = async move {
            tokio::time::sleep(wait).await;
            let taken = context.intake.take(&peer, before, &batch).await;
            (batch, begun, taken)
        };
        self.applying = Some(offering.boxed_local());
    }

    fn frame(&mut self, connection: &mut Connection, frame: Frame) -> Result<(), DownlinkError> {
        match frame {
            Frame::Data(data) if data.channel == DOCUMENTS => {
                self.look_at_clock(connection, &data.documents);
                match self.receiving.take(data.documents)? {
                    ReceiverReply::Nothing => {}
                    ReceiverReply::Again(place) => connection.send(&ack(place))?,
                    ReceiverReply::Missing { expected } => {
                        let sentence = format!("document {expected} is missing before what came");
                        connection.send(&Frame::Nack(Nack { channel: DOCUMENTS, expected, sentence }))?;
                    }
                }
            }
            Frame::DatasetHave(have) => self.have(have)?,
            Frame::Digest(digest) => self.digest(digest)?,
            Frame::Request(request) => self.answer(connection, request)?,
            other => return Err(unexpected(&self.peer.name, &other)),
        }
        Ok(())
    }

    /// A wrong clock is logged when it is first noticed, and shown for as long as it is wrong.
    fn look_at_clock(&self, connection: &Connection, documents: &[NumberedDocument]) {
        let now_ms = self.context.settings.clock.now_ms();
        let Some(newest) = documents.iter().max_by_key(|numbered| numbered.document.created_ms) else { return };
        let Some(ahead_ms) = self.clocks.ahead_ms(newest.place.sequence, newest.document.created_ms, now_ms) else {
            return;
        };
        self.show(connection, |status| {
            let wrong = (ahead_ms != 0).then_some(ahead_ms);
            if wrong.is_some() && status.clock_ahead_ms.is_none() {
                tracing::warn!(peer = self.peer.name, ahead_ms, "the peer's clock differs from ours");
            }
            status.clock_ahead_ms = wrong;
        });
    }

    fn offered(
        &mut self,
        connection: &mut Connection,
        (batch, begun, taken): CommitAttempt,
    ) -> Result<(), DownlinkError> {
        match taken {
            Ok(taken) => {
                self.tries = 0;
                self.receiving.committed(taken.place);
                self.context.ring_committed();
                connection.send(&ack(taken.place))?;
                self.pace(connection, begun.elapsed() < SLOW_COMMIT)?;
                self.show(connection, |status| {
                    status.documents += batch.len() as u64;
                    status.duplicates += taken.duplicate;
                    status.parked += taken.parked;
                    status.last_commit_ms = Some(Utc::now().timestamp_millis());
                });
                Ok(())
            }
            Err(TakeError::Incident(incident)) => Err(incident.into()),
            Err(TakeError::Overtaken) => Err(DownlinkError::Replaced),
            Err(error @ (TakeError::Nobody(_) | TakeError::Fenced(_))) => {
                self.show(connection, |status| status.last_error = Some(error.to_string()));
                self.offer(batch, NOBODY_RETRY);
                self.pace(connection, false)
            }
            Err(TakeError::Database(error)) => {
                self.tries += 1;
                tracing::warn!(peer = self.peer.name, tries = self.tries, error = %error, "a batch was not committed");
                if self.tries >= TRIES_MAX {
                    return Err(error.into());
                }
                self.show(connection, |status| status.last_error = Some(error.to_string()));
                self.offer(batch, RETRY_FIRST * 4_u32.pow(self.tries - 1));
                self.pace(connection, false)
            }
        }
    }

    fn pace(&mut self, connection: &mut Connection, good: bool) -> Result<(), DownlinkError> {
        if let Some(SendWindow { documents, bytes }) = self.receiving.pace(good) {
            connection.send(&Frame::Credit(Credit { channel: DOCUMENTS, documents, bytes }))?;
        }
        Ok(())
    }

    fn answer(&mut self, connection: &mut Connection, request: Request) -> Result<(), DownlinkError> {
        let Request { id, ttl_ms, type_id, body } = request;
        if type_id == ProgramRpc::ID {
            let body = SOFTWARE.as_bytes().to_vec();
            connection.send(&Frame::Reply(Reply { id, status: ReplyStatus::Answered, body }))?;
            return Ok(());
        }
        if type_id == TillPresenceRpc::ID && self.peer.role == PeerRole::Store {
            let (status, body) = match Presence::received(&body, self.context.settings.clock.now_ms()) {
                Ok(mut presence) => {
                    self.on_till_versions(&std::mem::take(&mut presence.versions));
                    self.show(connection, |status| status.presence = Some(presence));
                    (ReplyStatus::Answered, Vec::new())
                }
                Err(error) => (ReplyStatus::Refused, error.to_string().into_bytes()),
            };
            return Ok(connection.send(&Frame::Reply(Reply { id, status, body }))?);
        }
        if self.answering.len() >= ANSWERS_MAX {
            let body = b"too many questions at once".to_vec();
            connection.send(&Frame::Reply(Reply { id, status: ReplyStatus::Refused, body }))?;
            return Ok(());
        }
        let peer = self.peer.clone();
        let gate = self.context.admit.gate().cloned();
        let answer = self.context.answer.clone();
        self.answering.push(
            async move {
                let answering = async {
                    match (gate, answer) {
                        (Some(gate), _) if type_id == RenewRpc::ID => {
                            gate.renew(&peer).await.map_err(|refusal| refusal.to_string())
                        }
                        (_, Some(answer)) => answer.handle(&peer, type_id, body).await,
                        (_, None) => Err("this node answers no questions".to_owned()),
                    }
                };
                let within = Duration::from_millis(u64::from(ttl_ms));
                let (status, body) = match tokio::time::timeout(within, answering).await {
                    Ok(Ok(body)) if body.len() <= BODY_BYTES_MAX => (ReplyStatus::Answered, body),
                    Ok(Ok(_)) => (ReplyStatus::Refused, b"the answer is too large for the line".to_vec()),
                    Ok(Err(sentence)) => (ReplyStatus::Refused, sentence.into_bytes()),
                    Err(_) => (ReplyStatus::TooLate, Vec::new()),
                };
                Reply { id, status, body }
            }
            .boxed_local(),
        );
        Ok(())
    }

    fn show(&self, connection: &Connection, also: impl FnOnce(&mut PeerStatus)) {
        let mut sessions = self.sessions.borrow_mut();
        let Some(status) = sessions.seen.get_mut(&self.peer.name) else { return };
        if status.session != self.live.session {
            return;
        }
        let applied = self.receiving.applied().sequence;
        let window = self.receiving.window();
        status.applied = applied;
        status.pending = self.receiving.pending();
        status.lag = self.last.max(applied + status.pending) - applied;
        (status.window_documents, status.window_bytes) = (window.documents, window.bytes);
        status.round_trip_us = connection.round_trip().map(|trip| u64::try_from(trip.as_micros()).unwrap_or(u64::MAX));
        status.datasets =
            self.served.sender.committed_versions().map(|(dataset, kept)| (dataset.into(), kept)).collect();
        also(status);
    }
}

fn ack(place: ChainPosition) -> Frame {
    Frame::Ack(Ack { channel: DOCUMENTS, sequence: place.sequence, chain: place.chain })
}
