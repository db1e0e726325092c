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

/// Authenticate the peer. Returns its seat if it used a key, `None` if it used a token.
pub(super) async fn show(
    context: &DownlinkContext,
    connection: &mut Connection,
    peer: &Peer,
    hello: &Hello,
) -> Result<Option<GateRegistration>, DownlinkError> {
    match context.admit.gate() {
        Some(gate) if proof::shows_key(&hello.token) => by_key(gate, connection, hello).await.map(Some),
        _ if !connection.is_near() => {
            let sentence = "over a network a token is not taken: enrol this node with `store-node enrol`".to_owned();
            Err(DownlinkError::Refused(ConnectionRefusal::new("token over a network", sentence)))
        }
        _ => context.admit.admit(peer, &hello.token).await.map(|()| None).map_err(DownlinkError::NotAdmitted),
    }
}

async fn by_key(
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
    match gate.judge(hello, challenge, auth).await.map_err(DownlinkError::Refused)? {
        NodeAccess::In(seat) => Ok(seat),
        NodeAccess::RenewOnly(seat) => Err(renew(connection, hello, &seat).await?),
    }
}

/// Answer one request for a new certificate, and nothing else.
async fn renew(
    connection: &mut Connection,
    hello: &Hello,
    seat: &GateRegistration,
) -> Result<DownlinkError, DownlinkError> {
    let Request { id, type_id, .. } = match connection.frame().await? {
        Frame::Request(request) => request,
        other => return Err(unexpected(&hello.name, &other)),
    };
    if type_id != RenewRpc::ID {
        let sentence = "the certificate has expired: it may only be renewed".to_owned();
        return Err(DownlinkError::Refused(ConnectionRefusal::new("expired", sentence)));
    }
    let body = seat
        .renew()
        .await
        .map_err(|refusal| DownlinkError::Refused(ConnectionRefusal::new("expired", refusal.to_string())))?;
    connection.send(&Frame::Reply(Reply { id, status: ReplyStatus::Answered, body }))?;
    Ok(DownlinkError::Renewed)
}
