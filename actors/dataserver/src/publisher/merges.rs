//! Renames a group, recodes a product or merges an item, in the items and in the tills' settings at once. Other features follow, by
//! [`program::items`].

use db::Executor;
use db::trail::{self, TrailAction};
use domain::ids::ItemCode;
use domain::item::Item;
use domain::item::group::GroupRename;
use domain::item::merge::{GoodsChange, ItemMerge, MergeKind, ProductRecode};
use domain::validation_error;
use link::datasets;
use link::datasets::encoded;
use link::datasets::read::by_keys;
use link::datasets::read::scan;
use messages::codec::to_body;
use messages::v1::catalogue::{ARCHIVED_ITEMS, ArchivedItem, GOODS_CHANGES, ITEMS};
use messages::v1::catalogue::{ITEM_PICTURES, MERGED_ITEMS};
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

async fn put_row(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    key: String,
    body: Vec<u8>,
) -> Result<(), DbErr> {
    datasets::create_and_lock(transaction, dataset).await?;
    trail::write(transaction, &TrailAction::unlisted(redo(dataset, &key, Some(&body)))).await?;
    datasets::put(transaction, dataset, vec![(key, body)]).await.map(drop)
}

impl CataloguePublisher {
    pub(super) async fn rename_group(&mut self, rename: &GroupRename) -> Result<PublishSummary, PublishError> {
        rename.check().map_err(InvalidRecord::Other)?;
        self.rewrite_items(GoodsChange::Group(rename.clone()), |item| regrouped(item, rename)).await
    }

    pub(super) async fn recode_product(&mut self, recode: &ProductRecode) -> Result<PublishSummary, PublishError> {
        let ProductRecode { product, code } = recode;
        domain::item::check_code("code", &ItemCode(code.clone())).map_err(InvalidRecord::Other)?;
        let mut holder = None;
        let reader = &self.ports.database.reader;
        scan(reader, ITEMS, |_, item: Item| {
            if item.code.0 == *code || item.variant_of.as_ref() == Some(code) {
                holder = Some(item.product_name().to_owned());
            }
        })
        .await?;
        if let Some(name) = holder {
            return Err(InvalidRecord::Other(validation_error!("code", "bad-code-taken", given = name)).into());
        }
        let recoded = |item: Item| {
            (item.variant_of.as_ref() == Some(product)).then(|| Item { variant_of: Some(code.clone()), ..item })
        };
        self.rewrite_items(GoodsChange::Product(recode.clone()), recoded).await
    }

    /// `rewritten` returns `None` for an item that stays as it is. Archived items follow too.
    async fn rewrite_items(
        &mut self,
        change: GoodsChange,
        rewritten: impl Fn(Item) -> Option<Item>,
    ) -> Result<PublishSummary, PublishError> {
        let transaction = self.ports.database.begin().await?;
        datasets::lock(&transaction, ITEMS).await?;
        let mut items = Vec::new();
        scan(&transaction, ITEMS, |_, item| items.extend(rewritten(item))).await?;
        // The names of the groups below a renamed one may have grown too long.
        items.iter().try_for_each(rules::check_item)?;
        if items.is_empty() {
            return Ok(PublishSummary { version: datasets::version(&transaction, ITEMS).await?, ..Default::default() });
        }
        let written_items = self.write_many_items(&transaction, items).await?;

        let mut archived = Vec::new();
        scan(&transaction, ARCHIVED_ITEMS, |_, ArchivedItem { item, archived_on }| {
            archived.extend(rewritten(item).map(|item| ArchivedItem { item, archived_on }));
        })
        .await?;
        for part in archived.chunks(ITEMS_AT_ONCE) {
            archive::put(&transaction, part).await?;
        }

        self.announce(transaction, &change).await?;
        Ok(self.committed(ITEMS, written_items))
    }

    pub(super) async fn merge_item(&mut self, merge: &ItemMerge) -> Result<PublishSummary, PublishError> {
        let transaction = self.ports.database.begin().await?;
        datasets::lock(&transaction, ITEMS).await?;
        let mut items = vec![successor(&transaction, merge).await?];
        scan(&transaction, ITEMS, |_, item: Item| {
            if item.deposit.as_ref() == Some(&merge.from) {
                items.push(Item { deposit: Some(merge.into.clone()), ..item });
            }
        })
        .await?;
        items.iter().try_for_each(rules::check_item)?;
        let put = self.write_many_items(&transaction, items).await?;
        let removed = self.write_logged(&transaction, ITEMS, DatasetChange::Remove(vec![merge.from.0.clone()])).await?;
        put_row(&transaction, MERGED_ITEMS, merge.from.0.clone(), to_body(&merge.into)).await?;

        let mut pictures =
            encoded::bodies(&transaction, ITEM_PICTURES, [merge.from.0.as_str(), &merge.into.0].into_iter()).await?;
        let picture = pictures.remove(&merge.from.0).filter(|_| pictures.is_empty());
        let picture = DatasetChange::Put(Vec::from_iter(picture.map(|picture| (merge.into.0.clone(), picture))));
        let written_picture = self.write_logged(&transaction, ITEM_PICTURES, picture).await?;

        self.announce(transaction, &GoodsChange::Item(merge.clone())).await?;
        self.committed(ITEM_PICTURES, written_picture);
        self.committed(ITEMS, put);
        Ok(self.committed(ITEMS, removed))
    }

    /// Changes the tills' settings, tells other features, and commits.
    async fn announce(&mut self, transaction: DatabaseTransaction, change: &GoodsChange) -> Result<(), PublishError> {
        let mut sections = Vec::new();
        for section in GoodsSection::read_all(&transaction).await? {
            sections.extend(section.following(change).map_err(InvalidRecord::Other)?);
        }
        let written = self.write_logged(&transaction, TILL_SETTINGS, DatasetChange::Put(sections)).await?;
        // A restore raises the version, so no follower has passed this key. The time keeps it apart from a lost one.
        let key =
            format!("{:020} {}", datasets::version(&transaction, GOODS_CHANGES).await?, self.ports.clock.now_ms());
        put_row(&transaction, GOODS_CHANGES, key, to_body(change)).await?;
        transaction.commit().await?;
        self.committed(TILL_SETTINGS, written);
        Ok(())
    }
}

/// Returns the item that a merge would leave.
pub(crate) async fn successor(db: &dyn Executor, merge: &ItemMerge) -> Result<Item, PublishError> {
    let refused = |invalid| PublishError::from(InvalidRecord::Other(invalid));
    let mut items = by_keys::<Item>(db, ITEMS, [merge.from.0.as_str(), &merge.into.0]).await?;
    let unknown = |code: &ItemCode| refused(validation_error!("", "bad-merge-unknown", given = code));
    let old = items.get(&merge.from.0).cloned().ok_or_else(|| unknown(&merge.from))?;
    let kept = items.remove(&merge.into.0);
    if merge.kind == MergeKind::Duplicate {
        return merge.successor(&old, Some(kept.ok_or_else(|| unknown(&merge.into))?)).map_err(refused);
    }
    domain::item::check_code("", &merge.into).map_err(refused)?;
    // An item may get a code back that it has had. Any other would bring somebody else's history.
    let is_own = program::items::successors(db).await?.current(&merge.into.0) == merge.from.0;
    match program::items::with_archived(db, &[&merge.into.0]).await?.into_values().next() {
        Some(other) if kept.is_some() || !is_own => {
            Err(refused(validation_error!("", "bad-code-taken", given = other.name)))
        }
        _ => {
            let mut item = merge.successor(&old, None).map_err(refused)?;
            item.barcodes.retain(|barcode| *barcode != merge.into.0);
            Ok(item)
        }
    }
}
