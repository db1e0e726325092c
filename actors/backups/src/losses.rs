//! The restores of this server, and the actions that they have undone.

use db::node_settings;
use db::scratch::{rows, run};
use db::trail::{self, TrailAction};
use sea_orm::{ConnectionTrait, DbErr};
use serde::Serialize;

use crate::now_ms;
use crate::restoring::RestoreNotice;

/// The node's setting that has, for each kind of action, the last restore for which its feature has prepared.
const PREPARED: &str = "restore_prepared";

/// What has become of an action that a restore had undone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UndoneOutcome {
    /// Its feature has yet to redo it.
    Waiting,
    Redone,
    Lost,
}

impl UndoneOutcome {
    pub(crate) fn name(self) -> &'static str {
        match self {
            UndoneOutcome::Waiting => "waiting",
            UndoneOutcome::Redone => "redone",
            UndoneOutcome::Lost => "lost",
        }
    }
}

#[derive(Clone, Debug, Serialize)]
pub(crate) struct RestoreRecord {
    pub(crate) at_ms: i64,
    /// `None` if the database was restored by other means than the command.
    pub(crate) backup_ms: Option<i64>,
    /// See [`RestoreNotice::is_complete`].
    pub(crate) is_complete: bool,
    pub(crate) reviewed_by: Option<String>,
}

pub(crate) async fn last_restore(db: &impl ConnectionTrait) -> Result<Option<RestoreRecord>, DbErr> {
    let select = "SELECT at_ms, backup_ms, is_complete, reviewed_by FROM node_restore ORDER BY at_ms DESC LIMIT 1";
    let restore =
        |(at_ms, backup_ms, is_complete, reviewed_by)| RestoreRecord { at_ms, backup_ms, is_complete, reviewed_by };
    Ok(rows(db, select, []).await?.pop().map(restore))
}

/// Records a restore at `at_ms` or just after the one before, and returns that time.
pub(crate) async fn add_restore(db: &impl ConnectionTrait, at_ms: i64, notice: &RestoreNotice) -> Result<i64, DbErr> {
    let before = last_restore(db).await?;
    let at_ms = before.as_ref().map_or(at_ms, |before| at_ms.max(before.at_ms + 1));
    let insert = "INSERT INTO node_restore VALUES ($1, $2, $3, NULL)";
    run(db, insert, [at_ms.into(), notice.backup_ms.into(), notice.is_complete.into()]).await?;
    if let Some(before) = before.filter(|before| before.reviewed_by.is_none()) {
        let carry_over = "UPDATE trail_action SET restore_ms = $1 WHERE outcome IS NOT NULL AND restore_ms = $2";
        run(db, carry_over, [at_ms.into(), before.at_ms.into()]).await?;
    }
    Ok(at_ms)
}

/// The restore that has lost a batch of this time. If none is known, the database was set back by other means.
pub(crate) async fn restore_after(db: &impl ConnectionTrait, sealed_ms: i64) -> Result<i64, DbErr> {
    match last_restore(db).await? {
        // A server whose clock is behind would otherwise count a restore for each batch.
        Some(restore) if restore.at_ms > sealed_ms || sealed_ms > now_ms() => Ok(restore.at_ms),
        _ => {
            tracing::error!("another server knows actions that this database lacks: it was restored from a backup");
            add_restore(db, now_ms(), &RestoreNotice::default()).await
        }
    }
}

/// Keeps those of `actions` that the trail lacks.
pub(crate) async fn add(
    db: &impl ConnectionTrait,
    restore_ms: i64,
    actions: impl Iterator<Item = TrailAction>,
) -> Result<(), DbErr> {
    for action in actions {
        if trail::write(db, &action).await? {
            let mark = "UPDATE trail_action SET restore_ms = $2 WHERE id = $1";
            run(db, mark, [(&action.id).into(), restore_ms.into()]).await?;
            settle(db, &action, if action.redo.is_some() { UndoneOutcome::Waiting } else { UndoneOutcome::Lost })
                .await?;
        }
    }
    Ok(())
}

/// A new loss needs a new review.
pub(crate) async fn settle(
    db: &impl ConnectionTrait,
    action: &TrailAction,
    outcome: UndoneOutcome,
) -> Result<(), DbErr> {
    run(db, "UPDATE trail_action SET outcome = $2 WHERE id = $1", [(&action.id).into(), outcome.name().into()]).await?;
    if outcome == UndoneOutcome::Lost && !action.area.is_empty() {
        review(db, None).await?;
    }
    Ok(())
}

/// Says who has gone through the list of the last restore.
pub(crate) async fn review(db: &impl ConnectionTrait, by: Option<&str>) -> Result<(), DbErr> {
    let update = "UPDATE node_restore SET reviewed_by = $1 WHERE at_ms = (SELECT MAX(at_ms) FROM node_restore)";
    run(db, update, [by.map(str::to_owned).into()]).await.map(drop)
}

pub(crate) type PreparedSteps = std::collections::BTreeMap<String, i64>;

pub(crate) async fn prepared(db: &impl ConnectionTrait) -> Result<PreparedSteps, DbErr> {
    node_settings::read(db, PREPARED).await
}

pub(crate) async fn set_prepared(db: &impl ConnectionTrait, prepared: &PreparedSteps) -> Result<(), DbErr> {
    node_settings::write(db, PREPARED, prepared).await
}

fn decode(bodies: Vec<String>) -> Result<Vec<TrailAction>, DbErr> {
    let actions = bodies.iter().map(|body| serde_json::from_str(body)).collect::<Result<_, _>>();
    actions.map_err(|error| DbErr::Custom(format!("an action of the trail cannot be read: {error}")))
}

pub(crate) async fn waiting_kinds(db: &impl ConnectionTrait) -> Result<Vec<String>, DbErr> {
    rows(db, "SELECT DISTINCT redo_kind FROM trail_action WHERE outcome = 'waiting' ORDER BY redo_kind", []).await
}

/// Returns the oldest hundred.
pub(crate) async fn waiting(db: &impl ConnectionTrait, kind: &str) -> Result<Vec<TrailAction>, DbErr> {
    let select = "SELECT body FROM trail_action WHERE outcome = 'waiting' AND redo_kind = $1 ORDER BY id LIMIT 100";
    decode(rows(db, select, [kind.into()]).await?)
}

/// Whether the record that this action has changed is in a later state by now.
pub(crate) async fn is_overtaken(db: &impl ConnectionTrait, action: &TrailAction) -> Result<bool, DbErr> {
    let Some(trail::Redo { kind, key: Some(key), .. }) = &action.redo else { return Ok(false) };
    let select = "SELECT id FROM trail_action WHERE redo_kind = $1 AND redo_key = $2 AND id > $3 \
                  AND (outcome IS NULL OR outcome = 'redone') LIMIT 1";
    Ok(!rows::<String>(db, select, [kind.into(), key.into(), (&action.id).into()]).await?.is_empty())
}

const LISTED: &str = "FROM trail_action WHERE outcome = $1 AND restore_ms = $2 AND area <> ''";

impl RestoreRecord {
    pub(crate) async fn count(&self, db: &impl ConnectionTrait, outcome: UndoneOutcome) -> Result<i64, DbErr> {
        let counted = rows(db, &format!("SELECT COUNT(*) {LISTED}"), [outcome.name().into(), self.at_ms.into()]).await;
        Ok(counted?.pop().unwrap_or(0))
    }

    /// At most `limit` actions after the id `after`, oldest first, without their secrets.
    pub(crate) async fn list(
        &self,
        db: &impl ConnectionTrait,
        outcome: UndoneOutcome,
        after: &str,
        limit: usize,
    ) -> Result<Vec<TrailAction>, DbErr> {
        let select = format!("SELECT body {LISTED} AND id > $3 ORDER BY id LIMIT {limit}");
        let actions = decode(rows(db, &select, [outcome.name().into(), self.at_ms.into(), after.into()]).await?)?;
        Ok(actions.into_iter().map(|action| TrailAction { redo: None, ..action }).collect())
    }
}
