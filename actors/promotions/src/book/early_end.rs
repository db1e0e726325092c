//! Notes in the trail that a record was ended early, so that a restore can end it again.

use chrono::NaiveDateTime;
use db::trail::Redo;
use serde::{Deserialize, Serialize};

use super::{BookRecord, PublishState};

pub(crate) const ENDINGS: &str = "promotion_ending";

#[derive(Serialize, Deserialize)]
pub(crate) struct EarlyEnd {
    pub(crate) kind: String,
    pub(crate) id: u32,
    pub(crate) who: String,
    /// It is `None` if the record ends at once.
    pub(crate) until: Option<NaiveDateTime>,
}

pub(super) fn redo_step<R: BookRecord>(who: &str, record: &R, state: PublishState) -> Redo {
    let until = record.period().until.filter(|_| state != PublishState::Stopped);
    Redo::step(ENDINGS, &EarlyEnd { kind: R::KIND.to_owned(), id: record.id(), who: who.to_owned(), until })
}
