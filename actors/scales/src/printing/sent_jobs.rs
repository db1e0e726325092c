//! Stores the latest jobs that may have reached a label printer, so that a restart forgets none.

use std::collections::BTreeMap;

use db::database::Database;
use db::{Executor, node_settings};
use devices::label_printer::LabelJobOutcome;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::jobs::JOBS_MAX;

const SETTING: &str = "label_jobs";

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct SentJob {
    pub(super) who: String,
    pub(super) at_ms: i64,
    pub(super) printer_name: String,
    pub(super) labels: u32,
    pub(super) outcome: SentOutcome,
}

/// A fault that held a job is not stored, because it may be long over when this is read.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum SentOutcome {
    Received,
    Unconfirmed,
    Uncertain,
}

impl From<LabelJobOutcome> for SentOutcome {
    fn from(outcome: LabelJobOutcome) -> SentOutcome {
        match outcome {
            LabelJobOutcome::Received | LabelJobOutcome::Held(_) => SentOutcome::Received,
            LabelJobOutcome::Unconfirmed => SentOutcome::Unconfirmed,
            LabelJobOutcome::Uncertain => SentOutcome::Uncertain,
        }
    }
}

impl From<SentOutcome> for LabelJobOutcome {
    fn from(outcome: SentOutcome) -> LabelJobOutcome {
        match outcome {
            SentOutcome::Received => LabelJobOutcome::Received,
            SentOutcome::Unconfirmed => LabelJobOutcome::Unconfirmed,
            SentOutcome::Uncertain => LabelJobOutcome::Uncertain,
        }
    }
}

/// Returns the jobs by their keys.
pub(super) async fn all(db: &dyn Executor) -> Result<BTreeMap<Uuid, SentJob>, DbErr> {
    node_settings::read(db, SETTING).await
}

/// With `None` it forgets a job of which nothing was sent. An error is only logged, so that labels can still be printed.
pub(super) async fn note(database: &Database, key: Uuid, job: Option<SentJob>) {
    if let Err(error) = write(database, key.to_string(), job).await {
        tracing::error!(%error, "a job of a label printer cannot be stored");
    }
}

async fn write(database: &Database, key: String, job: Option<SentJob>) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let mut jobs = node_settings::read_for_update::<SentJob>(&transaction, SETTING).await?;
    jobs.remove(&key);
    if let Some(job) = job {
        let oldest = jobs.iter().min_by_key(|(_, known)| known.at_ms).map(|(oldest, _)| oldest.clone());
        if let Some(oldest) = oldest.filter(|_| jobs.len() >= JOBS_MAX) {
            jobs.remove(&oldest);
        }
        jobs.insert(key, job);
    }
    node_settings::write(&transaction, SETTING, &jobs).await?;
    transaction.commit().await
}
