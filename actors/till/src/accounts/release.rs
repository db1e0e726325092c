//! Releases unused holds, retrying until the store confirms.

use actix::Message;
use link::requests::RELEASE;
use messages::v1::accounts::{Authorisation, DeclineCode, Declined, Release};
use uuid::Uuid;

use super::{Accounts, BACKGROUND_DEADLINE};
use crate::above::ask;
use crate::books::Books;
use crate::desk::Record;
use crate::store::Changes;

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

impl Accounts {
    pub(crate) fn release_held(&mut self, books: &Books) {
        let waiting: Vec<Uuid> = books.desk().releases.iter().copied().take(BATCH_MAX).collect();
        if waiting.is_empty() || self.releasing.get() {
            return;
        }
        let Some((scope, above)) = self.beside(books) else { return };
        let releasing = self.releasing.clone();
        releasing.set(true);
        let me = scope.me::<Released>();
        scope.spawn(async move {
            let mut operations = Vec::new();
            for operation in waiting {
                match ask(Some(&above), RELEASE, &Release { operation }, BACKGROUND_DEADLINE).await {
                    Some(answer) if is_final(&answer) => operations.push(operation),
                    _ => break,
                }
            }
            releasing.set(false);
            if !operations.is_empty() {
                me.nudge(Released { operations });
            }
        });
    }

    pub(crate) async fn released(&mut self, books: &mut Books, operations: Vec<Uuid>) {
        let waits = |operation: &Uuid| books.desk().releases.contains(operation);
        let records: Vec<Record> =
            operations.into_iter().filter(waits).map(|operation| Record::ReleaseHeard { operation }).collect();
        if records.is_empty() {
            return;
        }
        match books.commit(Changes::of(records)).await {
            Ok(()) => self.release_held(books),
            Err(error) => tracing::warn!(%error, "cannot store the confirmed releases"),
        }
    }
}

/// Any answer except "try again later" confirms the release.
fn is_final(answer: &Authorisation) -> bool {
    let later = |no: &Declined| matches!(no.code, DeclineCode::NotReady | DeclineCode::Busy);
    !matches!(answer, Authorisation::Declined(no) if later(no))
}
