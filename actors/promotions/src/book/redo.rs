//! Notes in the trail what was done to a record, and does it again after a restore.

use chrono::NaiveDateTime;
use db::trail::Redo;
use program::recovery::RedoOutcome;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{BookError, BookRecord, HistoryEntry, PromotionBook, PublishState, read, write_row};

/// The name is from the time when only endings were redone. One kind keeps all steps in their order.
pub(crate) const REDO: &str = "promotion_ending";

#[derive(Serialize, Deserialize)]
pub(crate) struct BookStep {
    pub(crate) kind: String,
    id: u32,
    who: String,
    /// Without it, the step has ended the record early.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stored: Option<StoredStep>,
    /// It is `None` if the record ends at once.
    until: Option<NaiveDateTime>,
}

#[derive(Serialize, Deserialize)]
struct StoredStep {
    record: Value,
    state: PublishState,
    /// Prices without a beginning have held since then.
    at: NaiveDateTime,
}

fn step_of<R: BookRecord>(who: &str, record: &R) -> BookStep {
    BookStep { kind: R::KIND.to_owned(), id: record.id(), who: who.to_owned(), stored: None, until: None }
}

pub(super) fn of_ending<R: BookRecord>(who: &str, record: &R, state: PublishState) -> Redo {
    let until = record.period().until.filter(|_| state != PublishState::Stopped);
    Redo::step(REDO, &BookStep { until, ..step_of(who, record) })
}

pub(super) fn of_storing<R: BookRecord>(who: &str, record: &R, state: PublishState, at: NaiveDateTime) -> Redo {
    let stored = Some(StoredStep { record: json!(record), state, at });
    Redo::of_record(REDO, &format!("{} {}", R::KIND, record.id()), &BookStep { stored, ..step_of(who, record) })
}

impl PromotionBook {
    pub(crate) async fn redo<R: BookRecord>(&self, step: BookStep) -> anyhow::Result<RedoOutcome> {
        let is_ending = step.stored.is_none();
        let done = match step.stored {
            Some(stored) => self.store_again::<R>(&step.who, stored).await,
            None => self.end::<R>(&step.who, step.id, step.until).await,
        };
        match done {
            Ok(()) => Ok(RedoOutcome::Done),
            // A refused ending finds the record ending no later than that already.
            Err(BookError::Invalid(_)) => Ok(RedoOutcome::done_if(is_ending)),
            Err(BookError::Unknown) => Ok(RedoOutcome::Lost),
            Err(BookError::Database(error)) => Err(error.into()),
        }
    }

    async fn store_again<R: BookRecord>(&self, who: &str, stored: StoredStep) -> Result<(), BookError> {
        let StoredStep { record: body, state, at } = stored;
        let record = R::deserialize(&body).map_err(|_| BookError::Unknown)?;
        let transaction = self.begin().await?;
        if read::<R>(&transaction, record.id()).await?.is_some_and(|entry| entry.state != PublishState::Draft) {
            return Ok(());
        }
        if state == PublishState::Published {
            record.publish(&transaction, at, self.clock.trusted()).await?;
        }
        write_row(&transaction, &record, &body, state).await?;
        let id = i64::from(record.id());
        let entry = HistoryEntry { kind: R::KIND, id, who, action: state.action(), before: &body, after: &body };
        self.add_history(&transaction, entry).await?;
        self.commit(transaction).await
    }
}
