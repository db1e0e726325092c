//! The handshake from Hello to Agreed: the two histories are compared, and a restored peer recovers its lost documents.
//! Only then does it replace another machine with the same name.

use std::cell::RefCell;

use super::gaps::GapAnswers;
use super::handshake::{DownlinkError, is_peer_alive, unexpected};
use super::{DownlinkContext, SessionTable, crowd};
use crate::apply::Peer;
use crate::archive;
use crate::connection::Connection;
use crate::document::DOCUMENTS;
use crate::frame::{Backfill, Data, Frame, Hello, Welcome};
use crate::inbox::incarnations;
use crate::session::SendWindow;

/// What both sides know when a session begins.
#[derive(Clone, Copy, Debug)]
pub(super) struct SessionStart {
    /// The end of the peer's outbox.
    pub(super) last: u64,
    /// As announced to the peer.
    pub(super) window: SendWindow,
}

/// Welcome an admitted peer, serve its Backfill requests, and wait for Agreed.
pub(super) async fn greet(
    context: &DownlinkContext,
    sessions: &RefCell<SessionTable>,
    peer: &Peer,
    hello: &Hello,
    session_number: u64,
    connection: &mut Connection,
) -> Result<SessionStart, DownlinkError> {
    if !context.is_compared() {
        return Err(DownlinkError::NotCompared);
    }
    let history = incarnations::peer_history(&context.database.reader, &peer.name, hello.incarnation).await?;
    history.check_may_link(&peer.name, is_peer_alive(context, sessions, peer).await)?;

    let window = crowd::window(context.settings.window, sessions.borrow().live.len());
    connection.send(&Frame::Welcome(Welcome {
        name: context.settings.me.name.clone(),
        role: context.settings.me.role,
        incarnation: crate::identity::identity(&context.database).await?.incarnation,
        session: session_number,
        applied_sequence: history.applied.sequence,
        applied_chain: history.applied.chain,
        window_documents: window.documents,
        window_bytes: window.bytes,
    }))?;

    let gap = GapAnswers { context, peer, applied: history.applied };
    loop {
        match connection.frame().await? {
            Frame::Backfill(request) if request.channel == DOCUMENTS => {
                serve_backfill(context, peer, &request, connection).await?
            }
            Frame::AskTills(_) => connection.send(&gap.tills().await?)?,
            Frame::AskCopies(asked) => connection.send(&gap.copies(asked).await?)?,
            Frame::Skip(skip) if skip.channel == DOCUMENTS => gap.skip(skip).await?,
            Frame::Agreed(agreed) => {
                // Another session may have begun meanwhile.
                history.check_may_link(&peer.name, is_peer_alive(context, sessions, peer).await)?;
                if !history.is_current {
                    let transaction = context.database.begin().await?;
                    incarnations::adopt(&transaction, &peer.name, hello.incarnation).await?;
                    transaction.commit().await?;
                }
                return Ok(SessionStart { last: agreed.last_sequence, window });
            }
            other => return Err(unexpected(&peer.name, &other)),
        }
    }
}

/// The chain in `request` is not checked: the answer is how a peer finds out whether its history is the one kept here.
/// If the archive has no next document, the answer has later ones or none, and so tells the peer of the gap.
async fn serve_backfill(
    context: &DownlinkContext,
    peer: &Peer,
    request: &Backfill,
    connection: &mut Connection,
) -> Result<(), DownlinkError> {
    let documents = archive::after(&context.database.reader, &peer.name, request.after).await?;
    connection.send(&Frame::Data(Data { channel: DOCUMENTS, documents }))?;
    Ok(())
}
