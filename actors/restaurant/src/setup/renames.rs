//! Makes a menu follow a group of items that is renamed.

use db::Executor;
use domain::item::group::GroupRename;
use link::datasets::encoded::live_versions;
use messages::v1::catalogue::ITEMS;
use sea_orm::DbErr;

use super::MenuEntry;

/// An entry that is the code of an item stays, also if a group is spelt like it.
pub async fn follow_rename(db: &dyn Executor, entries: &mut Vec<MenuEntry>, rename: &GroupRename) -> Result<(), DbErr> {
    let codes = live_versions(db, ITEMS, &Vec::from_iter(entries.iter().map(|entry| entry.what.as_str()))).await?;
    rename.follow_rows(entries, |entry| Some(&mut entry.what).filter(|what| !codes.contains_key(*what)));
    Ok(())
}
