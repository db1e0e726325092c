//! Saves the trail of a database that is about to be replaced, as a notice for the server's next start.
//!
//! The notice has a line of JSON for each action, and then one with the [`RestoreNotice`] itself.
//!
//! The databases may be of an earlier release, so queries name the columns that they need and never read whole rows.

use std::collections::HashSet;
use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, Write};
use std::path::Path;

use db::QueryExt;
use db::database::Location;
use db::trail::TrailAction;
use migrations::backups::trail_head;
use migrations::shared::trail_action;
use sea_orm::{
    ColumnTrait, DatabaseConnection, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect,
};
use serde::{Deserialize, Serialize};

use crate::batches::TrailActionRow;
use crate::copying::create_private;
use crate::manifest::open_to_read;
use crate::receipts::{self, AwaitedReceipts};

const ACTIONS_AT_ONCE: u64 = 500;
/// The command prints this many; the page has all.
const PRINTED_MAX: usize = 200;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct RestoreNotice {
    pub(crate) backup_ms: Option<i64>,
    /// The replaced trail was read whole, and reached back to the backup.
    pub(crate) is_complete: bool,
    /// The creation time of the replaced database. Its actions mean nothing to another installation.
    pub(crate) created_s: Option<i64>,
    #[serde(default)]
    pub(crate) awaited_receipts: Vec<AwaitedReceipts>,
}

impl RestoreNotice {
    /// A notice that is empty or cut short says only that there was a restore.
    pub(crate) fn read(file: &Path) -> std::io::Result<RestoreNotice> {
        let last = BufReader::new(File::open(file)?).lines().map_while(Result::ok).last();
        Ok(last.and_then(|line| serde_json::from_str(&line).ok()).unwrap_or_default())
    }

    pub(crate) fn actions(file: &Path) -> std::io::Result<impl Iterator<Item = TrailAction>> {
        let lines = BufReader::new(File::open(file)?).lines().map_while(Result::ok);
        Ok(lines
            .filter_map(|line| serde_json::from_str::<TrailAction>(&line).ok())
            .filter(|action| !action.id.is_empty()))
    }

    /// When the database was made, in Unix seconds. Every release records that.
    pub(crate) async fn created_s(database: &DatabaseConnection) -> Result<Option<i64>, DbErr> {
        db::sql("SELECT applied_at FROM seaql_migrations ORDER BY version LIMIT 1", []).fetch_value(database).await
    }
}

#[derive(FromQueryResult)]
struct HeadRow {
    key_id: String,
    pruned_to: i64,
}

/// Tells the databases of two installations apart.
pub(super) struct Lineage {
    created_s: i64,
    /// Only a server of this version has one.
    key_id: Option<String>,
    pruned_to_ms: i64,
    pub(super) has_receipts: bool,
}

impl Lineage {
    /// `None` if the database is missing or cannot be read.
    pub(super) async fn of(location: &Location) -> Option<Lineage> {
        let database = open_to_read(location).await.ok()?;
        let created_s = RestoreNotice::created_s(&database).await;
        let head: Option<HeadRow> = trail_head::Entity::find()
            .select_only()
            .columns([trail_head::Column::KeyId, trail_head::Column::PrunedTo])
            .fetch_row(&database)
            .await
            .unwrap_or_default();
        let pruned_to_ms = head.as_ref().map_or(0, |head| head.pruned_to);
        let key_id = head.map(|head| head.key_id);
        let has_receipts = trade::receipts::exist(&database).await.unwrap_or(false);
        database.close().await.ok();
        Some(Lineage { created_s: created_s.ok()??, key_id, pruned_to_ms, has_receipts })
    }

    pub(super) fn is_same_as(&self, other: &Lineage) -> bool {
        let keys = self.key_id.as_ref().zip(other.key_id.as_ref());
        self.created_s == other.created_s && keys.is_none_or(|(own, theirs)| own == theirs)
    }
}

pub(super) struct SalvageSources<'a> {
    pub(super) current: &'a Location,
    /// It exists if the server has not started since the restore before this one.
    pub(super) earlier_notice: &'a Path,
    /// The server's database in the backup. On PostgreSQL there is no such file.
    pub(super) backup: &'a Path,
    pub(super) backup_ms: i64,
}

/// Tells the operator what was done after the backup.
#[derive(Default)]
pub(crate) struct SalvageSummary {
    pub(crate) is_complete: bool,
    /// The first of those that are lost.
    pub(crate) lost: Vec<TrailAction>,
    pub(crate) lost_count: usize,
    pub(crate) redone_count: usize,
}

struct Salvage<W> {
    notice: W,
    backup: Option<DatabaseConnection>,
    backup_ms: i64,
    /// Without a restore nothing is done again, so every action counts as lost.
    will_redo: bool,
    summary: SalvageSummary,
}

impl<W: Write> Salvage<W> {
    /// `actions` are in the order of their ids.
    async fn add(&mut self, actions: Vec<TrailAction>) -> anyhow::Result<()> {
        let Some((first, last)) = actions.first().zip(actions.last()) else { return Ok(()) };
        let mut ids_in_backup = HashSet::new();
        if let Some(backup) = &self.backup {
            let ids = trail_action::Entity::find()
                .select_only()
                .column(trail_action::Column::Id)
                .filter(trail_action::Column::Id.between(&first.id, &last.id));
            // The backup of an earlier release has no trail.
            ids_in_backup.extend(ids.fetch_column::<String>(backup).await.unwrap_or_default());
        }

        for action in actions.into_iter().filter(|action| !ids_in_backup.contains(&action.id)) {
            writeln!(self.notice, "{}", action.to_json())?;
            let may_be_known = self.backup.is_none() || !self.will_redo;
            if action.area.is_empty() || (may_be_known && action.at_ms < self.backup_ms) {
                continue;
            }
            if self.will_redo && action.redo.is_some() {
                self.summary.redone_count += 1;
            } else {
                self.summary.lost_count += 1;
                if self.summary.lost_count <= PRINTED_MAX {
                    self.summary.lost.push(action);
                }
            }
        }
        Ok(())
    }

    /// Returns false if the database is damaged. What was read until then is kept.
    async fn add_trail(&mut self, database: &DatabaseConnection) -> anyhow::Result<bool> {
        let mut after = String::new();
        loop {
            let select = trail_action::Entity::find()
                .select_only()
                .columns([trail_action::Column::Id, trail_action::Column::Body])
                .filter(trail_action::Column::Id.gt(after))
                .order_by_asc(trail_action::Column::Id)
                .limit(ACTIONS_AT_ONCE);
            let Ok(page) = select.fetch_rows::<TrailActionRow>(database).await else { return Ok(false) };
            let Some(last) = page.last() else { return Ok(true) };
            after = last.id.clone();
            let Ok(actions) = page.iter().map(|row| serde_json::from_str(&row.body)).collect() else {
                return Ok(false);
            };
            self.add(actions).await?;
        }
    }
}

/// Lists the actions that another copy of a server's database has and `own` lacks. It is empty for another installation.
pub(crate) async fn compare_trails(other: &Location, own: &Location) -> anyhow::Result<SalvageSummary> {
    let lineages = Lineage::of(other).await.zip(Lineage::of(own).await);
    let Some((_, own_lineage)) = lineages.filter(|(other, own)| other.is_same_as(own)) else {
        return Ok(SalvageSummary::default());
    };
    let database = open_to_read(other).await?;
    let own = open_to_read(own).await?;
    let summary = SalvageSummary::default();
    let mut salvage = Salvage {
        notice: std::io::sink(),
        backup: Some(own.clone()),
        backup_ms: own_lineage.pruned_to_ms,
        will_redo: false,
        summary,
    };
    salvage.add_trail(&database).await?;
    database.close().await?;
    own.close().await?;
    Ok(salvage.summary)
}

pub(super) async fn write_notice(sources: &SalvageSources<'_>, to: &Path) -> anyhow::Result<SalvageSummary> {
    let backup_location = Location::File(sources.backup.to_owned());
    let backup_lineage = Lineage::of(&backup_location).await;
    let current = Lineage::of(sources.current)
        .await
        .filter(|lineage| backup_lineage.as_ref().is_none_or(|other| lineage.is_same_as(other)));
    let mut salvage = Salvage {
        notice: BufWriter::new(create_private(to)?),
        backup: open_to_read(&backup_location).await.ok(),
        backup_ms: sources.backup_ms,
        will_redo: true,
        summary: SalvageSummary::default(),
    };

    let mut is_complete = false;
    let mut awaited_receipts = Vec::new();
    if let Some(current) = &current {
        let database = open_to_read(sources.current).await?;
        let had_trail = backup_lineage.is_none_or(|backup| backup.key_id.is_some());
        is_complete = salvage.add_trail(&database).await? && had_trail && current.pruned_to_ms <= sources.backup_ms;
        let backup = salvage.backup.as_ref().map(|backup| backup as &dyn db::Executor);
        // The replaced database may be damaged.
        awaited_receipts = receipts::beyond_backup(&database, backup).await.unwrap_or_default();
        database.close().await?;
        if sources.earlier_notice.exists() {
            let earlier = RestoreNotice::read(sources.earlier_notice)?;
            is_complete &= earlier.is_complete;
            awaited_receipts.extend(earlier.awaited_receipts);
            for action in RestoreNotice::actions(sources.earlier_notice)? {
                salvage.add(vec![action]).await?;
            }
        }
    }

    let notice = RestoreNotice {
        backup_ms: Some(sources.backup_ms),
        is_complete,
        created_s: current.map(|lineage| lineage.created_s),
        awaited_receipts,
    };
    writeln!(salvage.notice, "{}", serde_json::json!(notice))?;
    salvage.notice.into_inner()?.sync_all()?;
    if let Some(backup) = salvage.backup {
        backup.close().await?;
    }
    Ok(SalvageSummary { is_complete, ..salvage.summary })
}
