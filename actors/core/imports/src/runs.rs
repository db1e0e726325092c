//! Keeps uploads between the steps of their import, so that any process can go on with them, also after a restart.

use db::{Executor, QueryExt};
use runtime::clock::Clock;
use sea_orm::{DbErr, FromQueryResult, Value};
use serde::{Deserialize, Serialize};

use crate::{FileOptions, FilePhase, ImportKind, ImportReport};

/// A preview waits this long.
const WAITING_MS_MAX: i64 = 60 * 60 * 1_000;
/// An import can be undone for this long.
const KEPT_MS_MAX: i64 = 30 * 24 * WAITING_MS_MAX;
/// A step that has not ended after this long was interrupted.
const STEP_MS_MAX: i64 = 15 * 60 * 1_000;
/// This many uploads of one kind are kept. The oldest go first.
const RUNS_MAX: usize = 200;
const COLUMNS: &str = "id, target, name, state, at_ms, options, outcome";

/// The content of a waiting run is its file, and that of a done one is what undoes it.
pub(crate) const WAITING: &str = "waiting";
/// A step has begun. A process that dies now leaves the run in this state, in which no step can be taken, and
/// which is later reported as an interruption.
pub(crate) const CLAIMED: &str = "claimed";
pub(crate) const DONE: &str = "done";
pub(crate) const UNDONE: &str = "undone";

#[derive(FromQueryResult)]
pub(crate) struct ImportRun {
    pub(crate) id: String,
    pub(crate) target: String,
    name: String,
    pub(crate) state: String,
    at_ms: i64,
    options: String,
    outcome: String,
}

/// This much of a report outlives its file.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct RunOutcome {
    rows: u64,
    new: u64,
    updated: u64,
    unchanged: u64,
    changed: u64,
    bad_rows: u64,
    document: Option<i64>,
    /// The last step began at this moment.
    claimed_ms: Option<i64>,
}

impl RunOutcome {
    fn of(report: &ImportReport) -> RunOutcome {
        let ImportReport { rows, new, updated, unchanged, changed, bad_rows, document, .. } = *report;
        RunOutcome { rows, new, updated, unchanged, changed, bad_rows, document, claimed_ms: None }
    }
}

impl ImportRun {
    pub(crate) fn is_expired(&self, now_ms: i64) -> bool {
        self.state == WAITING && now_ms - self.at_ms > WAITING_MS_MAX
    }

    fn outcome(&self) -> RunOutcome {
        serde_json::from_str(&self.outcome).unwrap_or_default()
    }

    /// Tells whether some process may still be taking a step.
    pub(crate) fn is_busy(&self, now_ms: i64) -> bool {
        self.state == CLAIMED && now_ms - self.outcome().claimed_ms.unwrap_or(self.at_ms) <= STEP_MS_MAX
    }

    /// The report of a waiting run is empty until its file is checked. The run must not be busy.
    pub(crate) fn report(&self, kind: &'static ImportKind) -> ImportReport {
        let RunOutcome { rows, new, updated, unchanged, changed, bad_rows, document, .. } = self.outcome();
        // Nobody knows how much an interrupted step has changed.
        let is_interrupted = self.state == CLAIMED;
        let phase = match self.state.as_str() {
            DONE => FilePhase::Done,
            UNDONE => FilePhase::Undone,
            CLAIMED => FilePhase::Failed,
            _ => FilePhase::None,
        };
        ImportReport {
            id: self.id.clone(),
            name: self.name.clone(),
            options: serde_json::from_str(&self.options).unwrap_or_default(),
            is_waiting: self.state == WAITING,
            uploaded_ms: self.at_ms,
            phase,
            rows,
            new,
            updated,
            unchanged,
            changed: if is_interrupted { 0 } else { changed },
            is_interrupted,
            bad_rows,
            document,
            ..ImportReport::new(kind)
        }
    }
}

fn to_json(value: &impl Serialize) -> Value {
    serde_json::to_string(value).expect("options and counts have only texts as keys").into()
}

fn damaged(error: std::io::Error) -> DbErr {
    DbErr::Custom(format!("the content of an import cannot be packed or unpacked: {error}"))
}

fn packed(content: &[u8]) -> Result<Value, DbErr> {
    Ok(zstd::encode_all(content, 1).map_err(damaged)?.into())
}

/// Stores a waiting run, in place of one that the same person has left waiting for the same target.
pub(crate) async fn insert(
    db: &dyn Executor,
    report: &ImportReport,
    target: &str,
    who: &str,
    file: &[u8],
) -> Result<(), DbErr> {
    let subject = report.kind.name;
    let now_ms = report.uploaded_ms;
    let trusted_ms = now_ms.min(Clock::system().trusted().ms());
    let outdated = format!(
        "DELETE FROM import_run WHERE at_ms < $1 OR (state = '{WAITING}' AND at_ms < $2) \
         OR (subject = $3 AND state = '{WAITING}' AND target = $4 AND who = $5) \
         OR (subject = $3 AND id NOT IN (SELECT id FROM import_run WHERE subject = $3 ORDER BY id DESC LIMIT {RUNS_MAX}))"
    );
    let values: [Value; 5] = [
        (trusted_ms - KEPT_MS_MAX).into(),
        (trusted_ms - WAITING_MS_MAX).into(),
        subject.into(),
        target.into(),
        who.into(),
    ];
    db::sql(outdated, values).execute(db).await?;

    let text = "INSERT INTO import_run (id, subject, target, who, name, state, at_ms, options, outcome, content) \
                VALUES ($1, $2, $3, $4, $5, $6, $7, $8, '', $9)";
    let names = [report.id.as_str(), subject, target, who, &report.name, WAITING].map(Value::from);
    let values = names.into_iter().chain([now_ms.into(), to_json(&report.options), packed(file)?]);
    db::sql(text, values).execute(db).await.map(drop)
}

pub(crate) async fn by_id(db: &dyn Executor, subject: &str, id: &str) -> Result<Option<ImportRun>, DbErr> {
    let text = format!("SELECT {COLUMNS} FROM import_run WHERE subject = $1 AND id = $2");
    db::sql(text, [subject, id].map(Value::from)).fetch_row(db).await
}

/// Returns the last run that was applied, or that `who` has left waiting. Other people's previews are theirs.
pub(crate) async fn latest(
    db: &dyn Executor,
    subject: &str,
    target: &str,
    who: &str,
) -> Result<Option<ImportRun>, DbErr> {
    let text = format!(
        "SELECT {COLUMNS} FROM import_run WHERE subject = $1 AND target = $2 AND (state <> '{WAITING}' OR who = $3) \
         ORDER BY id DESC LIMIT 1"
    );
    db::sql(text, [subject, target, who].map(Value::from)).fetch_row(db).await
}

/// Returns the last run that was applied, has changed something and is not undone.
pub(crate) async fn latest_undoable(
    db: &dyn Executor,
    subject: &str,
    target: &str,
) -> Result<Option<ImportRun>, DbErr> {
    let text = format!(
        "SELECT {COLUMNS} FROM import_run WHERE subject = $1 AND target = $2 AND state = '{DONE}' \
         ORDER BY id DESC LIMIT {RUNS_MAX}"
    );
    let applied: Vec<ImportRun> = db::sql(text, [subject, target].map(Value::from)).fetch_rows(db).await?;
    Ok(applied.into_iter().find(|run| run.outcome().changed > 0))
}

pub(crate) async fn content(db: &dyn Executor, id: &str) -> Result<Vec<u8>, DbErr> {
    let stored =
        db::sql("SELECT content FROM import_run WHERE id = $1", [id.into()]).fetch_value::<Vec<u8>>(db).await?;
    stored.map_or_else(|| Ok(Vec::new()), |stored| zstd::decode_all(stored.as_slice()).map_err(damaged))
}

pub(crate) async fn set_options(db: &dyn Executor, id: &str, options: &FileOptions) -> Result<(), DbErr> {
    db::sql("UPDATE import_run SET options = $1 WHERE id = $2", [to_json(options), id.into()])
        .execute(db)
        .await
        .map(drop)
}

/// Returns false if the run was not in the state `from`, because another request has taken the step.
pub(crate) async fn claim(db: &dyn Executor, report: &ImportReport, from: &str, now_ms: i64) -> Result<bool, DbErr> {
    let outcome = RunOutcome { claimed_ms: Some(now_ms), ..RunOutcome::of(report) };
    let text = "UPDATE import_run SET state = $1, outcome = $2 WHERE id = $3 AND state = $4";
    let values = [CLAIMED.into(), to_json(&outcome), report.id.as_str().into(), from.into()];
    Ok(db::sql(text, values).execute(db).await? > 0)
}

/// Puts a run whose step has failed back into the state `to`.
pub(crate) async fn release(db: &dyn Executor, id: &str, to: &str) -> Result<(), DbErr> {
    // A waiting run has no outcome, because its counts begin at zero whenever its file is checked.
    let outcome = if to == WAITING { "''" } else { "outcome" };
    let text = format!("UPDATE import_run SET state = $1, outcome = {outcome} WHERE id = $2 AND state = $3");
    db::sql(text, [to, id, CLAIMED].map(Value::from)).execute(db).await.map(drop)
}

pub(crate) async fn finish(db: &dyn Executor, report: &ImportReport, state: &str, content: &[u8]) -> Result<(), DbErr> {
    let outcome = RunOutcome::of(report);
    let text = "UPDATE import_run SET state = $1, outcome = $2, content = $3 WHERE id = $4";
    db::sql(text, [state.into(), to_json(&outcome), packed(content)?, report.id.as_str().into()]).execute(db).await?;
    Ok(())
}

pub(crate) async fn delete_waiting(db: &dyn Executor, id: &str) -> Result<(), DbErr> {
    let text = "DELETE FROM import_run WHERE id = $1 AND state = $2";
    db::sql(text, [id, WAITING].map(Value::from)).execute(db).await.map(drop)
}

/// Removes a person's data from the stored imports of a kind. Files that are not applied yet are dropped, since they
/// cannot be searched. `redact` returns the new form of a record for undoing, or `None` if that may stay as it is.
pub async fn redact_runs(
    db: &dyn Executor,
    kind: &ImportKind,
    redact: impl Fn(&[u8]) -> Option<Vec<u8>>,
) -> Result<(), DbErr> {
    let unfinished = "DELETE FROM import_run WHERE subject = $1 AND state IN ($2, $3)";
    db::sql(unfinished, [kind.name, WAITING, CLAIMED].map(Value::from)).execute(db).await?;

    let applied = "SELECT id FROM import_run WHERE subject = $1 AND state = $2";
    let ids: Vec<String> = db::sql(applied, [kind.name, DONE].map(Value::from)).fetch_column(db).await?;
    for id in ids {
        let Some(record) = redact(&content(db, &id).await?) else { continue };
        let replace = "UPDATE import_run SET content = $1 WHERE id = $2";
        db::sql(replace, [packed(&record)?, id.into()]).execute(db).await?;
    }
    Ok(())
}
