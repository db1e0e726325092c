//! Reconciles the histories of two databases at the start of a session. Either may have been restored from a backup, be
//! new, or be the copy of a machine that is still running.
//!
//! | what is seen | what it means | what follows |
//! |---|---|---|
//! | chains equal at the upper node's place | all well, or upper node restored | go on, from the archive if need be |
//! | the upper node has more, or other history | lower node restored | it takes a new incarnation, then recovers |
//! | other history in place of acknowledged documents | upper node restored, then a copy sent | they become pending; as above |
//! | an archive does not reach back to the other place | either was restored from long ago | copies fill the [gap](crate::gaps) |
//! | another session of the node lives, and answers | a copy of a running machine | it is refused until the other is gone |
//! | an incarnation that was replaced | the copied machine comes back | it is refused until an operator decides |
//!
//! Invariants:
//! - LK-10 A session whose peer still answers is never replaced.
//! - LK-11 Another database takes over a node's place only after it has recovered what the upper node has of that node.

use super::{LinkIncident, fork};
use crate::chain::{ChainHash, ChainPosition};

/// What the upper node remembers of a peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PeerHistory {
    /// The last document that is committed.
    pub applied: ChainPosition,
    /// The incarnation in the Hello is the current one.
    pub is_current: bool,
    /// The incarnation in the Hello has been replaced by another.
    pub is_replaced: bool,
}

impl PeerHistory {
    /// Check that the peer may be welcomed. `is_alive`: it already has a session, and responds on it.
    pub fn check_may_link(&self, peer: &str, is_alive: bool) -> Result<(), LinkIncident> {
        let whose = || peer.to_owned();
        if self.is_replaced {
            return Err(LinkIncident::Superseded { whose: whose() });
        }
        if is_alive { Err(LinkIncident::Cloned { whose: whose() }) } else { Ok(()) }
    }
}

/// The lower node's view of its own history.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OwnHistory {
    /// The end of the outbox.
    pub last: ChainPosition,
    /// What the upper node had acknowledged.
    pub acked: ChainPosition,
    /// This database has been reconciled with the upper node.
    pub compared: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HandshakeVerdict {
    Proceed,
    /// This database was restored: generate a new incarnation and reconnect.
    Renew,
    /// Recover everything between the last acknowledged document and the upper node's cursor.
    Recover,
}

impl OwnHistory {
    /// `applied` is the upper node's cursor; `own_chain` is our hash at that position, if we still have it.
    pub fn compare_with(
        &self,
        peer: &str,
        applied: ChainPosition,
        own_chain: Option<ChainHash>,
    ) -> Result<HandshakeVerdict, LinkIncident> {
        if applied.sequence < self.acked.sequence {
            return match own_chain {
                Some(chain) if chain != applied.chain => {
                    Err(fork(peer, ChainPosition { sequence: applied.sequence, chain }, applied))
                }
                _ => Ok(HandshakeVerdict::Proceed),
            };
        }
        if applied.sequence <= self.last.sequence && own_chain == Some(applied.chain) {
            return Ok(HandshakeVerdict::Proceed);
        }
        Ok(if self.compared { HandshakeVerdict::Renew } else { HandshakeVerdict::Recover })
    }

    /// The upper node was restored from a copy older than anything that is kept here.
    pub fn too_old(&self, peer: &str, applied: ChainPosition) -> LinkIncident {
        let ours = self.acked.sequence;
        let theirs = applied.sequence;
        LinkIncident::ReceiverWentBack { whose: peer.to_owned(), ours, theirs }
    }
}
