//! Makes promotions follow a group of items that is renamed.

use std::collections::BTreeSet;

use domain::item::group::GroupRename;
use domain::promotion::Promotion;
use link::datasets;
use messages::codec::to_body;
use messages::v1::promotions::PROMOTIONS;

use super::{BookEntry, BookError, BookRecord, PromotionBook, read, storage};
use crate::catalogue;

/// Returns `None` if the promotion does not name the group.
fn following(promotion: &Promotion, rename: &GroupRename) -> Option<Promotion> {
    let mut renamed = promotion.clone();
    for goods in renamed.goods_mut() {
        for groups in [&mut goods.groups, &mut goods.except_groups] {
            *groups = BTreeSet::from_iter(groups.iter().map(|name| rename.applied_to(name).unwrap_or(name.clone())));
        }
    }
    Some(renamed).filter(|renamed| renamed != promotion)
}

impl PromotionBook {
    pub(crate) async fn follow_rename(&self, rename: &GroupRename) -> Result<(), BookError> {
        let transaction = self.begin().await?;
        for summary in storage::summaries(&transaction, Promotion::KIND, u32::MAX, u32::MAX).await? {
            let id = u32::try_from(summary.id).unwrap_or_default();
            let Some(BookEntry { record, state }) = read::<Promotion>(&transaction, id).await? else { continue };
            if let Some(renamed) = following(&record, rename) {
                self.write(&transaction, "", "saved", Some(&record), &renamed, state).await?;
            }
        }
        // The tills' copy of a promotion that was stopped has another period than its record.
        let at_tills = catalogue::rules(&transaction).await?.promotions;
        let renamed = at_tills.iter().filter_map(|promotion| following(promotion, rename));
        let rows = renamed.map(|promotion| (promotion.id.to_string(), to_body(&promotion))).collect();
        datasets::put(&transaction, PROMOTIONS, rows).await?;
        self.commit(transaction).await
    }
}
