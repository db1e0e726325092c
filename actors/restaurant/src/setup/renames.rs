//! Makes a menu follow a group that is renamed, or an item that is merged.

use super::ModifierGroup;
use db::Executor;
use domain::item::merge::GoodsChange;
use link::datasets::encoded::live_versions;
use messages::v1::catalogue::ITEMS;
use sea_orm::DbErr;

use super::MenuEntry;

/// An entry that is the code of an item stays, also if a renamed group is spelt like it.
pub async fn follow_goods(db: &dyn Executor, entries: &mut Vec<MenuEntry>, change: &GoodsChange) -> Result<(), DbErr> {
    match change {
        GoodsChange::Item(merge) => merge.follow_rows(entries, |entry| Some(&mut entry.what)),
        GoodsChange::Product(_) => {}
        GoodsChange::Group(rename) => {
            let named = Vec::from_iter(entries.iter().map(|entry| entry.what.as_str()));
            let codes = live_versions(db, ITEMS, &named).await?;
            rename.follow_rows(entries, |entry| Some(&mut entry.what).filter(|what| !codes.contains_key(*what)));
        }
    }
    Ok(())
}

/// Makes the modifiers that are sold as an item follow it.
pub fn follow_parts(groups: &mut [ModifierGroup], change: &GoodsChange) {
    let GoodsChange::Item(merge) = change else { return };
    let modifiers = groups.iter_mut().flat_map(|group| &mut group.modifiers);
    modifiers.filter_map(|modifier| modifier.item.as_mut()).for_each(|code| merge.follow(&mut code.0));
}
