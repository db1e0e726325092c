//! Numbers that are never given twice, not even by a database that was restored from a backup.
//!
//! The trail brings back the last number. It may miss the last seconds or be lost itself, so each restore also makes
//! every counter jump.

use migrations::shared::{counter, node_restore};
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, Set};
use serde::{Deserialize, Serialize};

use crate::trail::{self, Redo, TrailAction};
use crate::{Executor, QueryExt, SelectExt};

/// The kind of [`Redo`] whose state is a [`TakenNumber`].
pub const REDO: &str = "counter";
/// How many numbers a restore leaves out.
pub const JUMP: u32 = 1_000;

#[derive(Debug, Serialize, Deserialize)]
pub struct TakenNumber {
    name: String,
    number: i64,
}

/// Takes the next number. `highest_used` is the highest in the caller's own table, or 0. The caller holds a lock that
/// keeps other writers of this counter out.
pub async fn next(transaction: &DatabaseTransaction, name: &str, highest_used: i64) -> Result<i64, DbErr> {
    let restores = node_restore::Entity::find().fetch_count(transaction).await?.cast_signed();
    let stored = counter::Entity::find_by_id(name).fetch_optional(transaction).await?;
    let last = stored.as_ref().map_or(0, |counter| counter.last);
    let restores_seen = stored.map_or(0, |counter| counter.restores);
    let number = last.max(highest_used) + 1 + (restores - restores_seen).max(0) * i64::from(JUMP);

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
