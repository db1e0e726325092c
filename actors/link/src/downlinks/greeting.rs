//! The handshake from Hello to Agreed: the two histories are compared, and a restored peer recovers its lost documents.
//! Only then does it replace another machine with the same name.

use std::cell::RefCell;

use super::handshake::{Stop, lives, unexpected};
use super::{Sessions, Wiring, crowd};
use crate::apply::Peer;
use crate::archive;
use crate::document::DOCUMENTS;
use crate::frame::{Backfill, Data, Frame, Hello, Welcome};
use crate::inbox::incarnations;
use crate::line::Line;
use crate::session::{Incident, Window};

/// What both sides know when a session begins.
#[derive(Clone, Copy, Debug)]
pub(super) struct Greeted {
    /// The end of the peer's outbox.
    pub(super) last: u64,
    /// As announced to the peer.
    pub(super) window: Window,
}

/// Welcome an admitted peer, serve its Backfill requests, and wait for Agreed.
pub(super) async fn greet(
    wiring: &Wiring,
    sessions: &RefCell<Sessions>,
    peer: &Peer,
    hello: &Hello,
    number: u64,
    line: &mut Line,
) -> Result<Greeted, Stop> {
    if !wiring.is_compared() {
        return Err(Stop::NotCompared);
    }
    let known = incarnations::known(&wiring.database.reader, &peer.name, hello.incarnation).await?;
    known.meets(&peer.name, lives(wiring, sessions, peer).await)?;
    let window = crowd::window(wiring.settings.window, sessions.borrow().live.len());
    line.send(&Frame::Welcome(Welcome {
        name: wiring.settings.me.name.clone(),
        role: wiring.settings.me.role,
        incarnation: crate::identity::identity(&wiring.database).await?.incarnation,
        session: number,
        applied_sequence: known.applied.sequence,
        applied_chain: known.applied.chain,
        window_documents: window.documents,
        window_bytes: window.bytes,
    }))?;
    loop {
        match line.frame().await? {
            Frame::Backfill(asked) if asked.channel == DOCUMENTS => give_back(wiring, peer, &asked, line).await?,
            Frame::Agreed(agreed) => {
                // Another session may have begun meanwhile.
                known.meets(&peer.name, lives(wiring, sessions, peer).await)?;
                if !known.counts {
                    let transaction = wiring.database.begin().await?;
                    incarnations::adopt(&transaction, &peer.name, hello.incarnation).await?;
                    transaction.commit().await?;
                }
                return Ok(Greeted { last: agreed.last_sequence, window });
            }
            other => return Err(unexpected(&peer.name, &other)),
        }
    }
}

/// The chain in `asked` is not checked: the answer is how a peer finds out whether its history is the one kept here.
async fn give_back(wiring: &Wiring, peer: &Peer, asked: &Backfill, line: &mut Line) -> Result<(), Stop> {
    let documents = archive::after(&wiring.database.reader, &peer.name, asked.after).await?;
    // A peer with an empty database accepts whatever is still archived.
    let follows = documents.first().is_some_and(|first| first.place.sequence == asked.after + 1 || asked.after == 0);
    if !follows {
        return Err(Incident::NotKept { whose: peer.name.clone(), after: asked.after }.into());
    }
    line.send(&Frame::Data(Data { channel: DOCUMENTS, documents }))?;
    Ok(())
}
