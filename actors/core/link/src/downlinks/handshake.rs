//! The start and end of an incoming connection: Hello, admission, replacing an older session, Bye.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use chrono::Utc;
use sea_orm::DbErr;
use tokio::time::Instant;

use super::pending_connections::PendingConnection;
use super::{DownlinkContext, LiveSession, PeerStatus, SessionTable, crowd, greeting, proving, session};
use crate::admit::TokenRefusal;
use crate::apply::Peer;
use crate::connection::{Connection, DisconnectReason};
use crate::frame::{ByeReason, Frame, Hello};
use crate::gate::GateRegistration;
use crate::gate::refusals::ConnectionRefusal;
use crate::inbox::TakeError;
use crate::revocations::TURNED_OUT;
use crate::session::LinkIncident;
use crate::transport::Duplex;

/// How long a connection has to authenticate.
const HELLO_TIMEOUT: Duration = Duration::from_secs(15);
/// The retry delay given to a node after an incident or a takeover.
const REFUSED_RETRY: Duration = Duration::from_secs(5);

/// A live node answers a ping within this time.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
const PROBE_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Why a session cannot go on.
#[derive(Debug, thiserror::Error)]
pub(super) enum DownlinkError {
    #[error(transparent)]
    Line(#[from] DisconnectReason),
    #[error(transparent)]
    Incident(#[from] LinkIncident),
    #[error("the database of the upper node failed: {0}")]
    Database(#[from] DbErr),
    #[error(transparent)]
    NoIntake(TakeError),
    #[error("another session of the same node has taken over")]
    Replaced,
    #[error("the line was cut on purpose")]
    Cut,
    #[error("the upper node stops")]
    Leaving,
    #[error("the upper node was put back, or is new, and has to be compared with the node above it first")]
    NotCompared,
    #[error("{0}")]
    NotAdmitted(TokenRefusal),
    #[error(transparent)]
    Refused(#[from] ConnectionRefusal),
    #[error("the certificate was renewed: link again")]
    Renewed,
    #[error("it did not show who it is in time")]
    Silent,
}

impl DownlinkError {
    /// Returns the reason and the retry delay for the Bye frame, if one is sent.
    fn bye(&self) -> Option<(ByeReason, Duration)> {
        match self {
            DownlinkError::Line(
                DisconnectReason::Closed | DisconnectReason::Dead(_) | DisconnectReason::Bye { .. },
            ) => None,
            DownlinkError::Line(DisconnectReason::Slow) => Some((ByeReason::Slow, Duration::ZERO)),
            DownlinkError::Line(DisconnectReason::BadFrame(_)) => Some((ByeReason::Protocol, Duration::ZERO)),
            DownlinkError::Incident(_) => Some((ByeReason::Incident, REFUSED_RETRY)),
            DownlinkError::Database(_) | DownlinkError::NoIntake(_) | DownlinkError::NotCompared => {
                Some((ByeReason::Database, Duration::ZERO))
            }
            DownlinkError::Replaced => Some((ByeReason::Replaced, REFUSED_RETRY)),
            DownlinkError::Cut => Some((ByeReason::LineCut, Duration::ZERO)),
            DownlinkError::Leaving | DownlinkError::Renewed => Some((ByeReason::Leaving, Duration::ZERO)),
            DownlinkError::NotAdmitted(_) | DownlinkError::Refused(_) => Some((ByeReason::NotAdmitted, Duration::ZERO)),
            // A connection that never identified itself gets no Bye.
            DownlinkError::Silent => None,
        }
    }

    /// Says what an operator must look at. The peer may have found it, and nobody may be able to sign in there.
    fn incident(&self) -> Option<String> {
        match self {
            DownlinkError::Incident(incident) => Some(incident.to_string()),
            DownlinkError::Line(DisconnectReason::Bye { reason: ByeReason::Incident, sentence, .. }) => {
                Some(sentence.clone())
            }
            _ => None,
        }
    }

    /// The entry for the refusal log, if this counts as a refusal.
    fn refusal(&self) -> Option<ConnectionRefusal> {
        let reason = match self {
            DownlinkError::Refused(refusal) => return Some(refusal.clone()),
            DownlinkError::Leaving
            | DownlinkError::Cut
            | DownlinkError::Replaced
            | DownlinkError::Renewed
            | DownlinkError::NotCompared => return None,
            DownlinkError::Line(DisconnectReason::BadFrame(_)) => "frame",
            DownlinkError::Line(_) => "gone",
            DownlinkError::Incident(_) => "protocol",
            DownlinkError::Database(_) | DownlinkError::NoIntake(_) => "database",
            DownlinkError::NotAdmitted(_) => "token",
            DownlinkError::Silent => "silent",
        };
        Some(ConnectionRefusal::new(reason, self.to_string()))
    }
}

pub(super) async fn run(context: DownlinkContext, sessions: Rc<RefCell<SessionTable>>, duplex: Duplex, from: String) {
    let mut connection = Connection::new(duplex, context.settings.patience);
    let pending_connection = PendingConnection::new(&sessions);
    let shutdown = sessions.borrow().shutdown.clone();

    let mut name = None;
    let admission = tokio::select! {
        biased;
        () = shutdown.cancelled() => Err(DownlinkError::Leaving),
        () = pending_connection.displaced() => Err(DownlinkError::Silent),
        result = tokio::time::timeout(HELLO_TIMEOUT, admit(&context, &sessions, &mut connection, &mut name)) => {
            result.unwrap_or(Err(DownlinkError::Silent))
        }
    };
    let AdmittedPeer { peer, hello, registration } = match admission {
        Ok(admitted) => admitted,
        Err(error) => return refuse(&context, &sessions, connection, &from, name.as_deref(), &error).await,
    };
    drop(pending_connection);

    let number = next_session_number(&sessions);
    let start = tokio::select! {
        biased;
        () = shutdown.cancelled() => Err(DownlinkError::Leaving),
        start = greeting::greet(&context, &sessions, &peer, &hello, number, &mut connection) => start,
    };
    let start = match start {
        Ok(start) => start,
        Err(error) => {
            if let Some(incident) = error.incident() {
                record_incident(&sessions, &peer, &hello, from.clone(), incident);
            }
            return refuse(&context, &sessions, connection, &from, Some(&peer.name), &error).await;
        }
    };

    let live = take_over(&sessions, &peer, &hello, from.clone(), number);
    connection.track_last_frame(live.last_frame_at.clone());
    let error = tokio::select! {
        biased;
        () = live.stop.cancelled() => cancellation_reason(&sessions, &peer),
        () = until_revoked(&registration) => {
            let refusal = ConnectionRefusal::new("revoked", format!("\"{}\" {TURNED_OUT}", peer.name));
            context.refusals.record(&from, Some(&peer.name), &refusal);
            DownlinkError::Refused(refusal)
        }
        error = session::run(&context, &sessions, &peer, start, &live, &mut connection) => error,
    };

    let sentence = error.to_string();
    record_end(&sessions, &peer, number, &error);
    if let Some((reason, retry_after)) = error.bye() {
        let delay = if matches!(error, DownlinkError::Leaving) {
            crowd::reconnect_delay(sessions.borrow().leaving)
        } else {
            Duration::ZERO
        };
        connection.bye(reason, retry_after.max(delay), sentence).await;
    }
}

struct AdmittedPeer {
    peer: Peer,
    hello: Hello,
    /// A peer that came with a token has none.
    registration: Option<GateRegistration>,
}

/// Read Hello and authenticate the peer. `name` is set to the name it claimed, even if it is refused.
async fn admit(
    context: &DownlinkContext,
    sessions: &RefCell<SessionTable>,
    connection: &mut Connection,
    name: &mut Option<String>,
) -> Result<AdmittedPeer, DownlinkError> {
    let hello = match connection.frame().await? {
        Frame::Hello(hello) => hello,
        other => return Err(unexpected("a connection", &other)),
    };
    *name = Some(hello.name.clone());
    let peer = Peer { name: hello.name.clone(), role: hello.role };
    let registration = proving::authenticate(context, connection, &peer, &hello).await?;
    if sessions.borrow().cut.contains(&peer.name) {
        return Err(DownlinkError::Cut);
    }
    Ok(AdmittedPeer { peer, hello, registration })
}

async fn until_revoked(registration: &Option<GateRegistration>) {
    match registration {
        Some(registration) => registration.until_revoked().await,
        None => std::future::pending().await,
    }
}

pub(super) fn unexpected(whose: &str, frame: &Frame) -> DownlinkError {
    let what = format!("it sends {} where it must not", frame.kind_name());
    DownlinkError::Incident(LinkIncident::Protocol { whose: whose.to_owned(), what })
}

async fn refuse(
    context: &DownlinkContext,
    sessions: &RefCell<SessionTable>,
    connection: Connection,
    from: &str,
    name: Option<&str>,
    error: &DownlinkError,
) {
    if let Some(refusal) = error.refusal() {
        let mut sessions = sessions.borrow_mut();
        sessions.refused += 1;
        sessions.last_refusal = Some(refusal.sentence.clone());
        context.refusals.record(from, name, &refusal);
    }
    if let Some((reason, retry_after)) = error.bye() {
        connection.bye(reason, retry_after, error.to_string()).await;
    }
}

fn next_session_number(sessions: &RefCell<SessionTable>) -> u64 {
    let mut sessions = sessions.borrow_mut();
    sessions.last_session += 1;
    sessions.last_session
}

/// Whether `peer` already has a session, in this process or another, and responds on it.
pub(super) async fn is_peer_alive(context: &DownlinkContext, sessions: &RefCell<SessionTable>, peer: &Peer) -> bool {
    if is_alive_locally(sessions, &peer.name).await {
        return true;
    }
    match &context.remote_sessions {
        Some(remote_sessions) => remote_sessions.is_peer_alive(&peer.name).await,
        None => false,
    }
}

/// Ping the session of `peer` in this process. A half-open connection does not answer.
pub(super) async fn is_alive_locally(sessions: &RefCell<SessionTable>, peer: &str) -> bool {
    let live = sessions.borrow().live.get(peer).cloned();
    let Some(live) = live else { return false };
    let probed_at = Instant::now();
    live.probe.notify_one();
    while probed_at.elapsed() < PROBE_TIMEOUT {
        tokio::time::sleep(PROBE_POLL_INTERVAL).await;
        if live.last_frame_at.get() >= probed_at {
            return sessions.borrow().live.get(peer).is_some_and(|now| now.session == live.session);
        }
    }
    false
}

/// Record an incident in the peer's status, whether it is connected or not.
fn record_incident(sessions: &RefCell<SessionTable>, peer: &Peer, hello: &Hello, from: String, incident: String) {
    tracing::error!(peer = peer.name, from, sentence = incident, "the link is refused");
    let mut sessions = sessions.borrow_mut();
    let status = sessions.statuses.entry(peer.name.clone()).or_insert_with(|| {
        let session = 0;
        PeerStatus { connected: false, ..PeerStatus::new(peer, hello, from, session) }
    });
    status.incident = Some(incident);
}

/// Register a session, cancelling any older session of the same node.
fn take_over(sessions: &RefCell<SessionTable>, peer: &Peer, hello: &Hello, from: String, session: u64) -> LiveSession {
    let mut sessions = sessions.borrow_mut();
    let last_frame_at = Rc::new(Cell::new(Instant::now()));
    let probe = Rc::default();
    let live = LiveSession { session, stop: sessions.shutdown.child_token(), last_frame_at, probe };
    if let Some(older) = sessions.live.insert(peer.name.clone(), live.clone()) {
        tracing::warn!(peer = peer.name, "a newer session of the same node takes over");
        older.stop.cancel();
    }

    let mut status = PeerStatus::new(peer, hello, from, session);
    if let Some(previous) = sessions.statuses.remove(&peer.name) {
        status.last_error = previous.last_error;
        status.incident = previous.incident;
        status.applied = previous.applied;
        status.compared_ms = previous.compared_ms;
        status.mended = previous.mended;
        status.presence = previous.presence;
    }
    sessions.statuses.insert(peer.name.clone(), status);
    live
}

fn cancellation_reason(sessions: &RefCell<SessionTable>, peer: &Peer) -> DownlinkError {
    let sessions = sessions.borrow();
    if sessions.shutdown.is_cancelled() {
        DownlinkError::Leaving
    } else if sessions.cut.contains(&peer.name) {
        DownlinkError::Cut
    } else {
        DownlinkError::Replaced
    }
}

fn record_end(sessions: &RefCell<SessionTable>, peer: &Peer, session: u64, error: &DownlinkError) {
    let mut sessions = sessions.borrow_mut();
    if let DownlinkError::Incident(incident) = error {
        tracing::error!(peer = peer.name, incident = incident.name(), sentence = %incident, "the link is refused");
    } else {
        tracing::info!(peer = peer.name, reason = %error, "a session with a node below ended");
    }

    if sessions.live.get(&peer.name).is_none_or(|live| live.session != session) {
        return;
    }
    sessions.live.remove(&peer.name);
    if let Some(status) = sessions.statuses.get_mut(&peer.name) {
        status.connected = false;
        status.pending = 0;
        status.since_ms = Utc::now().timestamp_millis();
        status.last_error = Some(error.to_string());
        if let DownlinkError::Incident(incident) = error {
            status.incident = Some(incident.to_string());
        }
    }
}
