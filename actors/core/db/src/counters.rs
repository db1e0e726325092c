//! Numbers that are never given twice, not even by a database that was restored from a backup.
//!
//! The trail brings back the last number. It may miss the last seconds or be lost itself, so each restore also makes
//! every counter jump.

use migrations::shared::{counter, node_restore};
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryOrder, Set};
use serde::{Deserialize, Serialize};

use crate::trail::{self, Redo, TrailAction};
use crate::{Executor, QueryExt, SelectExt};

/// The kind of [`Redo`] whose state is a [`TakenNumber`].
pub const REDO: &str = "counter";
const JUMP_MIN: u32 = 1_000;
/// A wrong clock must not use up the numbers.
const LOST_SECONDS_MAX: i64 = 10 * 365 * 86_400;

/// Says how many numbers a restore leaves out: about 2,800 if its backup is an hour old, and 58,000 after six weeks.
///
/// A later restore of the same backup jumps further, so it also clears the numbers that the earlier one has given.
pub fn jump_after(lost_ms: i64) -> u32 {
    let lost_seconds = (lost_ms / 1_000).clamp(0, LOST_SECONDS_MAX).unsigned_abs();
    JUMP_MIN + 30 * u32::try_from(lost_seconds.isqrt()).unwrap_or_default()
}

/// A feature that counts by itself adds this to its numbers after a restore.
pub async fn last_jump(db: &dyn Executor) -> Result<u32, DbErr> {
    Ok(jumps(db).await?.pop().unwrap_or(JUMP_MIN))
}

/// Returns the jump of each restore of this database, oldest first.
async fn jumps(db: &dyn Executor) -> Result<Vec<u32>, DbErr> {
    let restores = node_restore::Entity::find().order_by_asc(node_restore::Column::AtMs).fetch_all(db).await?;
    let lost_ms = |restore: &node_restore::Model| restore.backup_ms.map_or(0, |backup_ms| restore.at_ms - backup_ms);
    Ok(restores.iter().map(|restore| jump_after(lost_ms(restore))).collect())
}

#[derive(Debug, Serialize, Deserialize)]
pub struct TakenNumber {
    name: String,
    number: i64,
}

/// Takes the next number. `highest_used` is the highest in the caller's own table, or 0. The caller holds a lock that
/// keeps other writers of this counter out.
pub async fn next(transaction: &DatabaseTransaction, name: &str, highest_used: i64) -> Result<i64, DbErr> {
    let jumps = jumps(transaction).await?;
    let restores = i64::try_from(jumps.len()).unwrap_or(i64::MAX);
    let stored = counter::Entity::find_by_id(name).fetch_optional(transaction).await?;
    let last = stored.as_ref().map_or(0, |counter| counter.last);
    let restores_seen = stored.map_or(0, |counter| counter.restores);
    let new_jumps = jumps.into_iter().skip(usize::try_from(restores_seen).unwrap_or_default());
    let number = last.max(highest_used) + 1 + new_jumps.map(i64::from).sum::<i64>();

    let row = counter::ActiveModel { name: Set(name.to_owned()), last: Set(number), restores: Set(restores) };
    let replace = OnConflict::column(counter::Column::Name)
        .update_columns([counter::Column::Last, counter::Column::Restores])
        .to_owned();
    counter::Entity::insert(row).on_conflict(replace).execute(transaction).await?;

    let redo = Redo::step(REDO, &TakenNumber { name: name.to_owned(), number });
    trail::write(transaction, &TrailAction::unlisted(redo)).await?;
    Ok(number)
}

/// Moves a counter past a number that it gave before a restore.
pub async fn take_again(db: &dyn Executor, taken: TakenNumber) -> Result<(), DbErr> {
    let row = counter::ActiveModel { name: Set(taken.name), last: Set(taken.number), restores: Set(0) };
    let only_forward = OnConflict::column(counter::Column::Name)
        .update_column(counter::Column::Last)
        .action_and_where(counter::Column::Last.lt(taken.number))
        .to_owned();
    counter::Entity::insert(row).on_conflict(only_forward).execute(db).await?;
    Ok(())
}
