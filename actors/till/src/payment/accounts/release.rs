//! Releases unused holds, retrying until the store confirms.

use actix::Message;
use link::requests::ReleaseRpc;
use messages::v1::accounts::{Authorisation, DeclineCode, Declined, ReleaseHold};
use uuid::Uuid;

use super::{BACKGROUND_DEADLINE, TillAccounts};
use crate::storage::store::TillChanges;
use crate::till_state::TillState;
use crate::till_status::JournalRecord;
use crate::upstream::ask;

/// Most holds released in one batch.
const BATCH_MAX: usize = 16;

/// The store has confirmed the release of these operations.
///
/// Sender: the till's own task. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Released {
    pub(crate) operations: Vec<Uuid>,
}

impl TillAccounts {
    pub(crate) fn release_held(&mut self, till_state: &TillState) {
        let waiting: Vec<Uuid> = till_state.status().releases.iter().copied().take(BATCH_MAX).collect();
        if waiting.is_empty() || self.releasing.get() {
            return;
        }
        let Some((scope, upstream)) = self.background_link(till_state) else { return };
        let releasing = self.releasing.clone();
        releasing.set(true);
        let me = scope.me::<Released>();
        scope.spawn(async move {
            let mut operations = Vec::new();
            for operation in waiting {
                match ask::<ReleaseRpc>(Some(&upstream), &ReleaseHold { operation }, BACKGROUND_DEADLINE).await {
                    Some(answer) if is_final(&answer) => operations.push(operation),
                    _ => break,
                }
            }
            releasing.set(false);
            if !operations.is_empty() {
                me.tell_lossy(Released { operations });
            }
        });
    }

    pub(crate) async fn released(&mut self, till_state: &mut TillState, operations: Vec<Uuid>) {
        let waits = |operation: &Uuid| till_state.status().releases.contains(operation);
        let records: Vec<JournalRecord> =
            operations.into_iter().filter(waits).map(|operation| JournalRecord::ReleaseHeard { operation }).collect();
        if records.is_empty() {
            return;
        }
        match till_state.commit(TillChanges::of(records)).await {
            Ok(()) => self.release_held(till_state),
            Err(error) => tracing::warn!(%error, "cannot store the confirmed releases"),
        }
    }
}

/// Any answer except "try again later" confirms the release.
fn is_final(answer: &Authorisation) -> bool {
    !matches!(answer, Authorisation::Declined(Declined { code: DeclineCode::NotReady | DeclineCode::Busy, .. }))
}
