//! The connection layer of both kinds of session: frame decoding, send queues and keep-alive.
//!
//! The outgoing queues are drained while frames are read, so two nodes that both have a lot to send never deadlock.
//! They are bounded: a session reads documents and rows only while the bulk queue is short, and a peer that asks faster
//! than it reads is cut off. Answers, acknowledgements and pings go before documents and rows.
//!
//! A frame of an unknown kind comes from a newer node. It is ignored, and the session goes on.

use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::time::Duration;

use futures_util::future::LocalBoxFuture;
use sea_orm::DbErr;
use tokio::time::Instant;

use crate::frame::{Bye, ByeReason, Frame, FrameError, Ping, Pong};
use crate::session::keep_alive::{KeepAlive, KeepAliveAction, SilenceLimits};
use crate::transport::Duplex;

/// The most frames that may be queued for a peer that does not read.
const QUEUE_MAX: usize = 128;
/// How many bulk frames a session may queue ahead of the transport.
const SHORT_QUEUE: usize = 2;
/// The timeout for sending Bye.
const BYE_TIMEOUT: Duration = Duration::from_secs(2);

/// Why a session ended, as an operator reads it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum DisconnectReason {
    #[error("the connection was closed")]
    Closed,
    #[error("nothing was heard for {} seconds", .0.as_secs_f64())]
    Dead(Duration),
    #[error("the other side reads too slowly")]
    Slow,
    #[error("a frame was refused: {0}")]
    BadFrame(#[from] FrameError),
    #[error("the other side ended the session: {sentence}")]
    Bye { reason: ByeReason, retry_after: Duration, sentence: String },
}

/// An event from [`Connection::next`].
#[derive(Clone, Debug)]
pub(crate) enum ConnectionEvent {
    Frame(Box<Frame>),
    /// The bulk queue has room again.
    Room,
}

pub(crate) struct Connection {
    duplex: Duplex,
    /// Control frames, requests and replies, which are sent first.
    urgent: VecDeque<Vec<u8>>,
    /// Documents and rows.
    bulk: VecDeque<Vec<u8>>,
    keep_alive: KeepAlive,
    limits: SilenceLimits,
    /// When the last frame arrived; shared with the liveness probe.
    last_frame_at: Option<Rc<Cell<Instant>>>,
    /// The last unknown frame kind received, so that the warning is logged only once.
    unknown_kind: Option<u8>,
}

impl Connection {
    pub(crate) fn new(duplex: Duplex, limits: SilenceLimits) -> Connection {
        Connection {
            duplex,
            urgent: VecDeque::new(),
            bulk: VecDeque::new(),
            keep_alive: KeepAlive::new(Instant::now(), limits),
            limits,
            last_frame_at: None,
            unknown_kind: None,
        }
    }

    /// The next event for the session. Meanwhile sends queued frames and answers pings. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Result<ConnectionEvent, DisconnectReason> {
        loop {
            let due = self.keep_alive.next();
            let bytes = tokio::select! {
                biased;
                () = self.duplex.cut.cancelled() => return Err(DisconnectReason::Closed),
                permit = self.duplex.sender.reserve(), if self.has_queued_frames() => {
                    let Ok(permit) = permit else {
                        // The sending half is closed, but keep reading: a Bye may already have arrived.
                        self.urgent.clear();
                        self.bulk.clear();
                        continue;
                    };
                    if let Some(frame) = self.urgent.pop_front() {
                        permit.send(frame);
                    } else if let Some(frame) = self.bulk.pop_front() {
                        permit.send(frame);
                        if self.bulk.len() + 1 == SHORT_QUEUE {
                            return Ok(ConnectionEvent::Room);
                        }
                    }
                    continue;
                }
                bytes = self.duplex.receiver.recv() => Some(bytes.ok_or(DisconnectReason::Closed)?),
                () = tokio::time::sleep_until(due) => None,
            };
            let Some(bytes) = bytes else {
                self.on_keep_alive_due()?;
                continue;
            };
            if let Some(event) = self.receive(&bytes)? {
                return Ok(event);
            }
        }
    }

    fn on_keep_alive_due(&mut self) -> Result<(), DisconnectReason> {
        match self.keep_alive.due(Instant::now()) {
            KeepAliveAction::Nothing => Ok(()),
            KeepAliveAction::Ping(number) => self.send(&Frame::Ping(Ping { number })),
            KeepAliveAction::Dead => Err(DisconnectReason::Dead(self.limits.dead_after)),
        }
    }

    /// Decodes a frame. Returns `None` if it does not concern the session.
    fn receive(&mut self, bytes: &[u8]) -> Result<Option<ConnectionEvent>, DisconnectReason> {
        self.keep_alive.on_frame(Instant::now());
        if let Some(last_frame_at) = &self.last_frame_at {
            last_frame_at.set(Instant::now());
        }

        match Frame::decode(bytes) {
            Ok(Frame::Ping(Ping { number })) => self.send(&Frame::Pong(Pong { number }))?,
            Ok(Frame::Pong(Pong { number })) => self.keep_alive.pong(number, Instant::now()),
            Ok(Frame::Bye(bye)) => return Err(disconnect_reason(bye)),
            Ok(frame) => return Ok(Some(ConnectionEvent::Frame(Box::new(frame)))),
            Err(FrameError::UnknownKind(kind)) => self.warn_of_unknown_kind(kind),
            Err(error) => return Err(error.into()),
        }
        Ok(None)
    }

    /// The next frame, skipping [`ConnectionEvent::Room`].
    pub(crate) async fn frame(&mut self) -> Result<Frame, DisconnectReason> {
        loop {
            if let ConnectionEvent::Frame(frame) = self.next().await? {
                return Ok(*frame);
            }
        }
    }

    pub(crate) fn send(&mut self, frame: &Frame) -> Result<(), DisconnectReason> {
        if self.urgent.len() + self.bulk.len() >= QUEUE_MAX {
            return Err(DisconnectReason::Slow);
        }
        let queue = if frame.is_bulk() { &mut self.bulk } else { &mut self.urgent };
        queue.push_back(frame.encode()?);
        Ok(())
    }

    fn has_queued_frames(&self) -> bool {
        !self.urgent.is_empty() || !self.bulk.is_empty()
    }

    fn warn_of_unknown_kind(&mut self, kind: u8) {
        if self.unknown_kind.replace(kind).is_none() {
            tracing::warn!(kind, "a frame of an unknown kind is ignored: the other side is newer");
        }
    }

    /// Whether the bulk queue has room.
    pub(crate) fn has_room(&self) -> bool {
        self.bulk.len() < SHORT_QUEUE
    }

    /// Send a ping now, ahead of schedule.
    pub(crate) fn ping(&mut self) -> Result<(), DisconnectReason> {
        let number = self.keep_alive.begin_ping(Instant::now());
        self.send(&Frame::Ping(Ping { number }))
    }

    /// Record the arrival time of every frame in `last_frame_at`.
    pub(crate) fn track_last_frame(&mut self, last_frame_at: Rc<Cell<Instant>>) {
        self.last_frame_at = Some(last_frame_at);
    }

    /// The other end is on this machine.
    pub(crate) fn is_local(&self) -> bool {
        self.duplex.near
    }

    pub(crate) fn round_trip(&self) -> Option<Duration> {
        self.keep_alive.round_trip()
    }

    /// Send the queued frames and a Bye, if the peer is still reading, and close.
    pub(crate) async fn bye(mut self, reason: ByeReason, retry_after: Duration, sentence: String) {
        let retry_after_ms = u32::try_from(retry_after.as_millis()).unwrap_or(u32::MAX);
        let bye = Frame::Bye(Bye { reason, retry_after_ms, sentence });
        let Ok(last) = bye.encode() else { return };
        let Duplex { sender, cut, .. } = self.duplex;
        let send_remaining = async move {
            for frame in self.urgent.drain(..).chain(self.bulk.drain(..)).chain([last]) {
                if sender.send(frame).await.is_err() {
                    break;
                }
            }
        };
        tokio::select! {
            biased;
            () = cut.cancelled() => {}
            _ = tokio::time::timeout(BYE_TIMEOUT, send_remaining) => {}
        }
    }
}

/// A database job that runs concurrently with a session's I/O.
pub(crate) type DatabaseJob<T> = LocalBoxFuture<'static, Result<T, DbErr>>;

/// The result of the work; never completes if there is none.
pub(crate) async fn job_result<T>(work: &mut Option<LocalBoxFuture<'static, T>>) -> T {
    match work {
        Some(running) => {
            let result = running.await;
            *work = None;
            result
        }
        None => std::future::pending().await,
    }
}

fn disconnect_reason(bye: Bye) -> DisconnectReason {
    DisconnectReason::Bye {
        reason: bye.reason,
        retry_after: Duration::from_millis(u64::from(bye.retry_after_ms)),
        sentence: bye.sentence,
    }
}
