//! Renames a group in the items and in the tills' settings at once. Other features follow, by [`program::items`].

use db::trail::{self, TrailAction};
use domain::item::Item;
use domain::item::group::GroupRename;
use link::datasets;
use link::datasets::read::scan;
use messages::codec::to_body;
use messages::v1::catalogue::{ARCHIVED_ITEMS, ArchivedItem, GROUP_RENAMES, ITEMS};
use messages::v1::settings::TILL_SETTINGS;
use program::recovery::datasets::redo;
use sea_orm::{DatabaseTransaction, DbErr};

use super::{CataloguePublisher, DatasetChange, ITEMS_AT_ONCE, archive};
use crate::invalid::InvalidRecord;
use crate::requests::{PublishError, PublishSummary};
use crate::rules;
use crate::sections::goods::GoodsSection;

fn regrouped(item: Item, rename: &GroupRename) -> Option<Item> {
    let group = rename.applied_to(item.group.as_deref()?)?;
    Some(Item { group: Some(group), ..item })
}

async fn announce(transaction: &DatabaseTransaction, rename: &GroupRename, now_ms: i64) -> Result<(), DbErr> {
    datasets::create_and_lock(transaction, GROUP_RENAMES).await?;
    // A restore raises the version, so no follower has passed this key. The time keeps it apart from one that was lost.
    let key = format!("{:020} {now_ms}", datasets::version(transaction, GROUP_RENAMES).await?);
    let body = to_body(rename);
    trail::write(transaction, &TrailAction::unlisted(redo(GROUP_RENAMES, &key, Some(&body)))).await?;
    datasets::put(transaction, GROUP_RENAMES, vec![(key, body)]).await.map(drop)
}

impl CataloguePublisher {
    pub(super) async fn rename_group(&mut self, rename: &GroupRename) -> Result<PublishSummary, PublishError> {
        rename.check().map_err(InvalidRecord::Other)?;
        let transaction = self.ports.database.begin().await?;
        datasets::lock(&transaction, ITEMS).await?;
        let mut items = Vec::new();
        scan(&transaction, ITEMS, |_, item| items.extend(regrouped(item, rename))).await?;
        // The names of the groups below it may have grown too long.
        items.iter().try_for_each(rules::check_item)?;
        if items.is_empty() {
            return Ok(PublishSummary { version: datasets::version(&transaction, ITEMS).await?, ..Default::default() });
        }
        let written_items = self.write_many_items(&transaction, items).await?;

        let mut archived = Vec::new();
        scan(&transaction, ARCHIVED_ITEMS, |_, ArchivedItem { item, archived_on }| {
            archived.extend(regrouped(item, rename).map(|item| ArchivedItem { item, archived_on }));
        })
        .await?;
        for part in archived.chunks(ITEMS_AT_ONCE) {
            archive::put(&transaction, part).await?;
        }

        let mut sections = Vec::new();
        for section in GoodsSection::read_all(&transaction).await? {
            sections.extend(section.following(rename).map_err(InvalidRecord::Other)?);
        }
        let written_settings = self.write_logged(&transaction, TILL_SETTINGS, DatasetChange::Put(sections)).await?;
        announce(&transaction, rename, self.ports.clock.now_ms()).await?;
        transaction.commit().await?;
        self.committed(TILL_SETTINGS, written_settings);
        Ok(self.committed(ITEMS, written_items))
    }
}
