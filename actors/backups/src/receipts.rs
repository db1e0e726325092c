//! Receipts that a server had before a restore, and that no till or store has delivered again.

use std::collections::BTreeMap;

use db::{Executor, node_settings};
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::Serialize;

const SETTING: &str = "restore_receipts";

/// The number of each till's last receipt, by the till's name.
pub(crate) type LastReceipts = BTreeMap<String, i64>;

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct MissingReceipts {
    pub(crate) till: String,
    pub(crate) first: i64,
    pub(crate) last: i64,
}

async fn stored(db: &dyn Executor) -> Result<LastReceipts, DbErr> {
    let found = trade::stores::last_receipts(db).await?;
    Ok(found.into_iter().map(|(till, last)| (till.to_string(), last)).collect())
}

/// Raises the numbers of `known` to those of `more`.
pub(crate) fn merge(known: &mut LastReceipts, more: LastReceipts) {
    for (till, last) in more {
        known.entry(till).and_modify(|known| *known = last.max(*known)).or_insert(last);
    }
}

/// Returns the last receipts that a database has or still awaits, as far as it can be read.
pub(crate) async fn last_known(db: &dyn Executor) -> LastReceipts {
    let mut known = stored(db).await.unwrap_or_default();
    merge(&mut known, node_settings::read(db, SETTING).await.unwrap_or_default());
    known
}

pub(crate) async fn await_again(db: &dyn Executor, known: &LastReceipts) -> Result<(), DbErr> {
    node_settings::write(db, SETTING, known).await
}

pub(crate) async fn missing(db: &dyn Executor) -> Result<Vec<MissingReceipts>, DbErr> {
    let awaited: LastReceipts = node_settings::read(db, SETTING).await?;
    let stored = stored(db).await?;
    let gaps = awaited.into_iter().map(|(till, last)| MissingReceipts {
        first: stored.get(&till).unwrap_or(&0) + 1,
        till,
        last,
    });
    Ok(gaps.filter(|gap| gap.first <= gap.last).collect())
}
