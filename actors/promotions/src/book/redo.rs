//! Notes in the trail what was done to a record, and does it again after a restore.

use chrono::NaiveDateTime;
use db::trail::Redo;
use program::recovery::RedoOutcome;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{
    BookEntry, BookError, BookRecord, HistoryEntry, PromotionBook, PublishState, RecordEnding, read, write_row,
};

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
    /// The record was ended at this time. Steps of earlier releases lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    ended_at: Option<NaiveDateTime>,
    /// A record that ends at once has this as the end of its period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stopped_at: Option<NaiveDateTime>,
}

#[derive(Serialize, Deserialize)]
struct StoredStep {
    record: Value,
    state: PublishState,
    /// Prices without a beginning have held since then.
    at: NaiveDateTime,
}

fn step_of<R: BookRecord>(who: &str, record: &R) -> BookStep {
    BookStep {
        kind: R::KIND.to_owned(),
        id: record.id(),
        who: who.to_owned(),
        stored: None,
        until: None,
        ended_at: None,
        stopped_at: None,
    }
}

pub(super) fn of_ending<R: BookRecord>(who: &str, record: &R, state: PublishState, at: NaiveDateTime) -> Redo {
    let until = record.period().until.filter(|_| state != PublishState::Stopped);
    let stopped_at = record.period().until.filter(|_| state == PublishState::Stopped);
    Redo::step(REDO, &BookStep { until, stopped_at, ended_at: Some(at), ..step_of(who, record) })
}

pub(super) fn of_storing<R: BookRecord>(who: &str, record: &R, state: PublishState, at: NaiveDateTime) -> Redo {
    let stored = Some(StoredStep { record: json!(record), state, at });
    Redo::of_record(REDO, &format!("{} {}", R::KIND, record.id()), &BookStep { stored, ..step_of(who, record) })
}

impl PromotionBook {
    pub(crate) async fn redo<R: BookRecord>(&self, step: BookStep) -> anyhow::Result<RedoOutcome> {
        let done = match step.stored {
            Some(stored) => self.store_again::<R>(&step.who, stored).await,
            None => self.end_again::<R>(&step).await,
        };
        match done {
            Ok(()) => Ok(RedoOutcome::Done),
            Err(BookError::Invalid(_) | BookError::Unknown) => Ok(RedoOutcome::Lost),
            Err(BookError::Database(error)) => Err(error.into()),
        }
    }

    async fn end_again<R: BookRecord>(&self, step: &BookStep) -> Result<(), BookError> {
        let transaction = self.begin().await?;
        let BookEntry { mut record, state } = read::<R>(&transaction, step.id).await?.ok_or(BookError::Unknown)?;
        if state != PublishState::Published {
            return Ok(());
        }
        let before = json!(record);
        let at = step.ended_at.unwrap_or(self.now());
        let end = step.until.or(step.stopped_at).unwrap_or(at);
        record.set_until(record.period().until.map_or(end, |old_end| old_end.min(end)));
        let is_at_once = step.until.is_none();
        let ending = if is_at_once { RecordEnding::AtOnce } else { RecordEnding::Scheduled };
        record.end(&transaction, ending, self.clock.trusted()).await?;

        let after = json!(record);
        write_row(&transaction, &record, &after, if is_at_once { PublishState::Stopped } else { state }).await?;
        let id = i64::from(step.id);
        let entry =
            HistoryEntry { kind: R::KIND, id, who: &step.who, at, action: "ended", before: &before, after: &after };
        self.add_history(&transaction, entry).await?;
        self.commit(transaction).await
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
        let entry = HistoryEntry { kind: R::KIND, id, who, at, action: state.action(), before: &body, after: &body };
        self.add_history(&transaction, entry).await?;
        self.commit(transaction).await
    }
}
