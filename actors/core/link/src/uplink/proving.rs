//! The lower node's side of mutual authentication, in which the upper node goes first, and certificate renewal.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::CertificateDer;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use super::session::{UplinkError, unexpected};
use super::{ASK_TIMEOUT, QueuedRequest, UplinkStatus};
use crate::apply::PeerRole;
use crate::connection::Connection;
use crate::frame::{Auth, Challenge, Frame, Hello, Reply, ReplyStatus, Request};
use crate::requests::{LinkRequest, RenewRpc, RequestError};
use crate::trust::certificate::{self, CertificateUsage};
use crate::trust::credentials::Credentials;
use crate::trust::{TrustError, proof};

/// How often to check whether the certificate is due for renewal.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The retry delay after a failed renewal.
const RETRY_DELAY: Duration = Duration::from_secs(60);

/// Answer the Challenge that follows `hello`. With a certificate that has expired, the session only gets a new one.
pub(super) async fn prove(
    credentials: &Credentials,
    connection: &mut Connection,
    hello: &Hello,
) -> Result<(), UplinkError> {
    let challenge = match connection.frame().await? {
        Frame::Challenge(challenge) => challenge,
        // A node that skips the Challenge is unauthenticated.
        Frame::Welcome(_) => return Err(UplinkError::Unproven("it did not prove who it is".to_owned())),
        other => return Err(unexpected(&other)),
    };

    let upper =
        verify_upper(credentials, hello, &challenge).map_err(|reason| UplinkError::Unproven(reason.to_owned()))?;
    credentials.set_time(challenge.time_ms);
    let signature = credentials.sign(&proof::lower_text(hello, &challenge.nonce, &upper))?;
    connection.send(&Frame::Auth(Auth { certificate: credentials.certificate().to_vec(), signature }))?;

    if credentials.has_expired() {
        renew_expired(credentials, connection).await?;
    }
    Ok(())
}

async fn renew_expired(credentials: &Credentials, connection: &mut Connection) -> Result<(), UplinkError> {
    connection.send(&Frame::Request(Request {
        id: 0,
        ttl_ms: millis(ASK_TIMEOUT),
        type_id: RenewRpc::ID,
        body: Vec::new(),
    }))?;
    match connection.frame().await? {
        Frame::Reply(Reply { status: ReplyStatus::Answered, body, .. }) => install_certificate(credentials, body)?,
        other => return Err(unexpected(&other)),
    }
    Ok(())
}

/// Verify the upper node's certificate, its role and its signature over our Hello. Returns the certificate.
fn verify_upper(
    credentials: &Credentials,
    hello: &Hello,
    challenge: &Challenge,
) -> Result<CertificateDer<'static>, &'static str> {
    let chain: Vec<_> = challenge.certificates.iter().map(|der| CertificateDer::from(der.clone())).collect();
    let verified = certificate::check(&credentials.trusted(), &chain, CertificateUsage::Upper)
        .map_err(|_| "its certificate is not of the authority that this node was enrolled with")?;
    let expected_role = match hello.role {
        PeerRole::Till => PeerRole::Store,
        PeerRole::Store | PeerRole::Hq => PeerRole::Hq,
    };
    let text =
        proof::upper_text(hello, &challenge.nonce, challenge.time_ms).map_err(|_| "this node's Hello is too long")?;
    match chain.into_iter().next() {
        Some(upper)
            if verified.peer.role == expected_role && certificate::has_signed(&upper, &text, &challenge.signature) =>
        {
            Ok(upper)
        }
        _ => Err("it does not have the key of its certificate"),
    }
}

/// Ask for a new certificate when two thirds of the life of the present one are over. Never ends.
pub(super) async fn renew_certificate(
    credentials: Arc<Credentials>,
    status: Rc<RefCell<UplinkStatus>>,
    request_sender: mpsc::Sender<QueuedRequest>,
) {
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        if !credentials.is_due() || !status.borrow().connected {
            continue;
        }
        match renew(&credentials, &request_sender).await {
            Ok(()) => tracing::info!(until_s = credentials.until_s(), "the certificate of this node was renewed"),
            Err(error) => {
                tracing::warn!(reason = error.to_string(), "the certificate of this node was not renewed");
                tokio::time::sleep(RETRY_DELAY).await;
            }
        }
    }
}

/// A failed renewal is logged and tried again.
#[derive(Debug, thiserror::Error)]
enum RenewalError {
    #[error("too many requests are queued")]
    QueueFull,
    #[error("the node above did not answer in time")]
    TimedOut,
    #[error(transparent)]
    Request(#[from] RequestError),
    #[error(transparent)]
    Certificate(#[from] TrustError),
}

async fn renew(credentials: &Credentials, request_sender: &mpsc::Sender<QueuedRequest>) -> Result<(), RenewalError> {
    let (reply_to, reply) = oneshot::channel();
    let request =
        QueuedRequest { type_id: RenewRpc::ID, body: Vec::new(), deadline: Instant::now() + ASK_TIMEOUT, reply_to };
    request_sender.try_send(request).map_err(|_| RenewalError::QueueFull)?;
    let Ok(Ok(response)) = tokio::time::timeout(ASK_TIMEOUT, reply).await else {
        return Err(RenewalError::TimedOut);
    };
    Ok(install_certificate(credentials, response?)?)
}

fn install_certificate(credentials: &Credentials, body: Vec<u8>) -> Result<(), TrustError> {
    let text = String::from_utf8(body).map_err(|_| TrustError::Answer("it is not text".to_owned()))?;
    credentials.renew(&text)
}

fn millis(time: Duration) -> u32 {
    u32::try_from(time.as_millis()).unwrap_or(u32::MAX)
}
