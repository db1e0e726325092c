//! Keeps the items that are taken off sale, so that their history has names and they can be brought back.

use db::trail::{self, TrailAction};
use domain::item::Item;
use link::datasets::read::by_keys;
use link::datasets::{self, encoded};
use messages::codec::to_body;
use messages::v1::catalogue::{ARCHIVED_ITEMS, ArchivedItem, ITEMS, MERGED_ITEMS};
use program::recovery::datasets::{RowBodies, redo, redo_batch};
use runtime::clock::Clock;
use sea_orm::{DatabaseTransaction, DbErr};

use super::ITEMS_AT_ONCE;

/// Call it before the items with these codes are removed.
pub(super) async fn keep(transaction: &DatabaseTransaction, clock: &Clock, codes: &[String]) -> Result<(), DbErr> {
    for codes in codes.chunks(ITEMS_AT_ONCE) {
        let leaving = by_keys::<Item>(transaction, ITEMS, codes.iter().map(String::as_str)).await?;
        let archived = leaving.into_values().map(|item| ArchivedItem { item, archived_on: clock.today() });
        put(transaction, &Vec::from_iter(archived)).await?;
        // An item that was merged and then brought back has a history of its own again.
        for code in encoded::live_versions(transaction, MERGED_ITEMS, &Vec::from_iter(codes.iter().map(String::as_str)))
            .await?
            .into_keys()
        {
            trail::write(transaction, &TrailAction::unlisted(redo(MERGED_ITEMS, &code, None))).await?;
            datasets::remove(transaction, MERGED_ITEMS, vec![code]).await?;
        }
    }
    Ok(())
}

pub(super) async fn put(transaction: &DatabaseTransaction, archived: &[ArchivedItem]) -> Result<(), DbErr> {
    if archived.is_empty() {
        return Ok(());
    }
    datasets::create_and_lock(transaction, ARCHIVED_ITEMS).await?;
    let rows = Vec::from_iter(archived.iter().map(|archived| (archived.item.code.0.clone(), to_body(archived))));
    let stored = encoded::bodies(transaction, ARCHIVED_ITEMS, rows.iter().map(|(code, _)| code.as_str())).await?;
    let changes = Vec::from_iter(rows.iter().map(|(key, body)| RowBodies {
        key,
        before: stored.get(key).map(Vec::as_slice),
        after: Some(body),
    }));
    trail::write(transaction, &TrailAction::unlisted(redo_batch(ARCHIVED_ITEMS, &changes))).await?;
    datasets::put(transaction, ARCHIVED_ITEMS, rows).await.map(drop)
}
