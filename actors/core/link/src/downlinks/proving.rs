//! Authenticates a connection after Hello: by key at the gate, or by token if it comes from this machine.

use super::DownlinkContext;
use super::handshake::{DownlinkError, unexpected};
use crate::apply::Peer;
use crate::connection::Connection;
use crate::frame::{Frame, Hello, Reply, ReplyStatus, Request};
use crate::gate::refusals::ConnectionRefusal;
use crate::gate::{GateRegistration, LinkGate, NodeAccess};
use crate::requests::{LinkRequest, RenewRpc};
use crate::trust::proof;

/// Authenticate the peer. Returns its registration if it used a key, `None` if it used a token.
pub(super) async fn authenticate(
    context: &DownlinkContext,
    connection: &mut Connection,
    peer: &Peer,
    hello: &Hello,
) -> Result<Option<GateRegistration>, DownlinkError> {
    if let Some(gate) = context.admit.gate()
        && proof::shows_key(&hello.token)
    {
        return authenticate_by_key(gate, connection, hello).await.map(Some);
    }

    if !connection.is_local() {
        let sentence = "over a network a token is not taken: enrol this node with `store-node enrol`".to_owned();
        return Err(DownlinkError::Refused(ConnectionRefusal::new("token over a network", sentence)));
    }
    context.admit.admit(peer, &hello.token).await.map_err(DownlinkError::NotAdmitted)?;
    Ok(None)
}

async fn authenticate_by_key(
    gate: &LinkGate,
    connection: &mut Connection,
    hello: &Hello,
) -> Result<GateRegistration, DownlinkError> {
    let challenge = gate.challenge(hello).map_err(DownlinkError::Refused)?;
    connection.send(&Frame::Challenge(challenge.clone()))?;
    let auth = match connection.frame().await? {
        Frame::Auth(auth) => auth,
        other => return Err(unexpected("a connection", &other)),
    };
    match gate.verify(hello, challenge, auth).await.map_err(DownlinkError::Refused)? {
        NodeAccess::Full(registration) => Ok(registration),
        NodeAccess::RenewOnly(registration) => {
            renew(connection, hello, &registration).await?;
            Err(DownlinkError::Renewed)
        }
    }
}

/// Answer one request for a new certificate, and nothing else.
async fn renew(
    connection: &mut Connection,
    hello: &Hello,
    registration: &GateRegistration,
) -> Result<(), DownlinkError> {
    let Request { id, type_id, .. } = match connection.frame().await? {
        Frame::Request(request) => request,
        other => return Err(unexpected(&hello.name, &other)),
    };
    if type_id != RenewRpc::ID {
        let sentence = "the certificate has expired: it may only be renewed".to_owned();
        return Err(DownlinkError::Refused(ConnectionRefusal::new("expired", sentence)));
    }
    let body = registration
        .renew()
        .await
        .map_err(|refusal| DownlinkError::Refused(ConnectionRefusal::new("expired", refusal.to_string())))?;
    connection.send(&Frame::Reply(Reply { id, status: ReplyStatus::Answered, body }))?;
    Ok(())
}
