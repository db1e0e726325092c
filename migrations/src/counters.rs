//! Numbers that are never given twice, not even by a database that was restored from a backup.
//!
//! The trail brings back the last number. It may miss the last seconds or be lost itself, so each restore also makes
//! every counter jump.

use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};

use crate::trail::{self, Redo, TrailAction};
use crate::{rows, run};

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
    let restores = rows::<i64>(transaction, "SELECT COUNT(*) FROM node_restore", []).await?.pop().unwrap_or(0);
    let stored = rows::<(i64, i64)>(transaction, "SELECT last, restores FROM counter WHERE name = $1", [name.into()]);
    let (last, restores_seen) = stored.await?.pop().unwrap_or_default();
    let number = last.max(highest_used) + 1 + (restores - restores_seen).max(0) * i64::from(JUMP);
    let upsert = "INSERT INTO counter VALUES ($1, $2, $3) \
                  ON CONFLICT (name) DO UPDATE SET last = excluded.last, restores = excluded.restores";
    run(transaction, upsert, [name.into(), number.into(), restores.into()]).await?;
    trail::write(transaction, &TrailAction::unlisted(Redo::step(REDO, &TakenNumber { name: name.to_owned(), number })))
        .await?;
    Ok(number)
}

/// Moves a counter past a number that it gave before a restore.
pub async fn take_again(db: &impl ConnectionTrait, taken: TakenNumber) -> Result<(), DbErr> {
    let upsert = "INSERT INTO counter VALUES ($1, $2, 0) \
                  ON CONFLICT (name) DO UPDATE SET last = excluded.last WHERE counter.last < excluded.last";
    run(db, upsert, [taken.name.into(), taken.number.into()]).await.map(drop)
}
