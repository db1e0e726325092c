//! Unauthenticated connections. There are never more than [`PENDING_MAX`]: when one more comes, the one that has
//! waited longest is closed. So a client that opens many silent connections displaces only its own, while a node says
//! Hello within a round trip.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use tokio_util::sync::CancellationToken;

use super::SessionTable;

/// Limits their buffered frames to about 1 GiB. Usually it is far less, because a Hello is a hundred bytes.
const PENDING_MAX: usize = 512;

#[derive(Debug, Default)]
pub(crate) struct PendingConnections {
    last_number: u64,
    /// In order of arrival.
    waiting: BTreeMap<u64, CancellationToken>,
}

impl PendingConnections {
    pub(super) fn count(&self) -> usize {
        self.waiting.len()
    }
}

/// Counts a connection as unauthenticated until dropped.
pub(super) struct PendingConnection {
    sessions: Rc<RefCell<SessionTable>>,
    number: u64,
    displaced: CancellationToken,
}

impl PendingConnection {
    pub(super) fn new(sessions: &Rc<RefCell<SessionTable>>) -> PendingConnection {
        let unauthenticated = &mut sessions.borrow_mut().unauthenticated;
        if unauthenticated.waiting.len() >= PENDING_MAX
            && let Some((_, oldest)) = unauthenticated.waiting.pop_first()
        {
            oldest.cancel();
        }
        unauthenticated.last_number += 1;
        let number = unauthenticated.last_number;
        let displaced = CancellationToken::new();
        unauthenticated.waiting.insert(number, displaced.clone());
        PendingConnection { sessions: sessions.clone(), number, displaced }
    }

    /// Completes when a newer connection evicts this one.
    pub(super) async fn displaced(&self) {
        self.displaced.cancelled().await;
    }
}

impl Drop for PendingConnection {
    fn drop(&mut self) {
        self.sessions.borrow_mut().unauthenticated.waiting.remove(&self.number);
    }
}
