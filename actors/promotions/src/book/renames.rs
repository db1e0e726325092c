//! Makes promotions and price documents follow a group or a zone that is renamed, or an item that is merged.

use std::collections::BTreeSet;

use domain::item::merge::{GoodsChange, ItemMerge, MergeKind};
use domain::item::variant::ItemFacet;
use domain::prices::{ItemPrices, PackPrice, PriceDocument, PriceKind, PriceRow};
use domain::promotion::Promotion;
use domain::validation::ValidationError;
use link::datasets;
use messages::codec::to_body;
use messages::v1::promotions::{PRICES, PROMOTIONS};
use sea_orm::DatabaseTransaction;

use super::{BookEntry, BookError, BookRecord, PromotionBook, read, storage};
use crate::catalogue;
use crate::pages::TargetKind;

/// Tills go on knowing an item's old code, since they reprice the returns of earlier sales.
#[derive(Clone, Copy, PartialEq)]
enum PromotionCopy {
    Record,
    AtTills,
}

/// Returns `None` if the promotion stays as it is.
fn following(promotion: &Promotion, change: &GoodsChange, copy: PromotionCopy) -> Option<Promotion> {
    let mut changed = promotion.clone();
    for goods in changed.goods_mut() {
        match change {
            GoodsChange::Group(rename) => {
                for groups in [&mut goods.groups, &mut goods.except_groups] {
                    let renamed = groups.iter().map(|name| rename.applied_to(name).unwrap_or(name.clone()));
                    *groups = BTreeSet::from_iter(renamed);
                }
            }
            GoodsChange::Product(recode) => {
                for facets in [&mut goods.facets, &mut goods.except_facets] {
                    if facets.remove(&ItemFacet::Product(recode.product.clone())) {
                        facets.insert(ItemFacet::Product(recode.code.clone()));
                    }
                }
            }
            GoodsChange::Item(ItemMerge { from, into, .. }) => {
                for codes in [&mut goods.items, &mut goods.except_items] {
                    if codes.contains(&from.0) {
                        codes.insert(into.0.clone());
                        codes.retain(|code| *code != from.0 || copy == PromotionCopy::AtTills);
                    }
                }
            }
        }
    }
    Some(changed).filter(|changed| changed != promotion)
}

/// A zone or a group of customers gets another name.
pub(crate) struct TargetRename<'a> {
    pub(crate) kind: TargetKind,
    pub(crate) old: &'a str,
    pub(crate) new: &'a str,
}

impl TargetRename<'_> {
    /// Returns whether the places have named the zone.
    fn follow_places(&self, places: &mut BTreeSet<String>) -> bool {
        let names_it = self.kind == TargetKind::Zones && places.remove(self.old);
        places.extend(names_it.then(|| self.new.to_owned()));
        names_it
    }

    fn follow_prices(&self, prices: &mut ItemPrices) -> bool {
        let own = prices.entries.iter_mut().map(|entry| self.follow_places(&mut entry.stores));
        let of_lists = prices.lists.values_mut().map(|list| self.follow_prices(list));
        own.chain(of_lists).filter(|names_it| *names_it).count() > 0
    }

    fn following(&self, promotion: &Promotion) -> Result<Option<Promotion>, ValidationError> {
        let mut changed = promotion.clone();
        self.follow_places(&mut changed.stores);
        if let Some(when) = changed.when.as_mut().filter(|_| self.kind == TargetKind::Customers) {
            *when = when.with_renamed("customers", self.old, self.new)?;
        }
        Ok(Some(changed).filter(|changed| changed != promotion))
    }
}

impl PromotionBook {
    pub(super) async fn follow_target(
        &self,
        transaction: &DatabaseTransaction,
        rename: &TargetRename<'_>,
    ) -> Result<(), BookError> {
        let mut promotions = Vec::new();
        for promotion in catalogue::rules(transaction).await?.promotions {
            promotions.extend(rename.following(&promotion)?.map(|it| (it.id.to_string(), to_body(&it))));
        }
        self.rewrite(transaction, |record| rename.following(record).ok().flatten()).await?;
        datasets::put(transaction, PROMOTIONS, promotions).await?;

        let rezoned = |document: &PriceDocument| {
            let mut document = document.clone();
            rename.follow_places(&mut document.stores).then_some(document)
        };
        self.rewrite(transaction, rezoned).await?;
        let mut prices = Vec::new();
        let collect = |item, mut row: ItemPrices| {
            if rename.follow_prices(&mut row) {
                prices.push((item, to_body(&row)));
            }
        };
        datasets::read::scan(transaction, PRICES, collect).await?;
        Ok(datasets::put(transaction, PRICES, prices).await.map(drop)?)
    }

    pub(crate) async fn follow_goods(&self, change: &GoodsChange) -> Result<(), BookError> {
        let transaction = self.begin().await?;
        self.rewrite(&transaction, |record| following(record, change, PromotionCopy::Record)).await?;
        // The tills' copy of a promotion that was stopped has another period than its record.
        let at_tills = catalogue::rules(&transaction).await?.promotions;
        let changed = at_tills.iter().filter_map(|promotion| following(promotion, change, PromotionCopy::AtTills));
        let rows = changed.map(|promotion| (promotion.id.to_string(), to_body(&promotion))).collect();
        datasets::put(&transaction, PROMOTIONS, rows).await?;
        if let GoodsChange::Item(merge) = change {
            self.move_prices(&transaction, merge).await?;
        }
        self.commit(transaction).await
    }

    /// The item that stays keeps its retail price. It takes the prices of packs, and the kinds of price that it lacks.
    async fn move_prices(&self, transaction: &DatabaseTransaction, merge: &ItemMerge) -> Result<(), BookError> {
        let mut stored = catalogue::prices(transaction, [merge.from.0.as_str(), merge.into.0.as_str()]).await?;
        let own = stored.remove(&merge.into.0).unwrap_or_default();
        let is_taken = |list: &str, kind: PriceKind, pack: Option<&PackPrice>| {
            let of_list = if list.is_empty() { Some(&own) } else { own.lists.get(list) };
            let has_kind = of_list.is_some_and(|prices| prices.entries.iter().any(|entry| entry.kind == kind));
            merge.kind == MergeKind::NewCode || pack.is_some() || (kind != PriceKind::Retail && !has_kind)
        };

        let followed = |document: &PriceDocument| {
            let mut changed = document.clone();
            let has_twin = |row: &PriceRow| document.rows.iter().any(|it| it.item == merge.into && it.pack == row.pack);
            let is_lost = |row: &PriceRow| !is_taken(&document.list, document.kind, row.pack.as_ref()) || has_twin(row);
            changed.rows.retain(|row| row.item != merge.from || !is_lost(row));
            changed.rows.iter_mut().for_each(|row| merge.follow(&mut row.item.0));
            // A document cannot be empty.
            Some(changed).filter(|changed| changed != document && !changed.rows.is_empty())
        };
        self.rewrite(transaction, followed).await?;

        let Some(former) = stored.remove(&merge.from.0) else { return Ok(()) };
        let mut joined = if merge.kind == MergeKind::NewCode { ItemPrices::default() } else { own.clone() };
        let of_lists = former.lists.into_iter().map(|(list, prices)| (list, prices.entries));
        for (list, mut entries) in of_lists.chain([(String::new(), former.entries)]) {
            entries.retain(|entry| is_taken(&list, entry.kind, entry.pack.as_ref()));
            if !entries.is_empty() {
                joined.entries_mut(&list).append(&mut entries);
            }
        }
        if joined != own {
            datasets::put(transaction, PRICES, vec![(merge.into.0.clone(), to_body(&joined))]).await?;
        }
        datasets::remove(transaction, PRICES, vec![merge.from.0.clone()]).await?;
        Ok(())
    }

    /// Stores what `change` makes of each record, and leaves its state alone.
    async fn rewrite<R: BookRecord>(
        &self,
        transaction: &DatabaseTransaction,
        change: impl Fn(&R) -> Option<R>,
    ) -> Result<(), BookError> {
        for summary in storage::summaries(transaction, R::KIND, u32::MAX, u32::MAX).await? {
            let id = u32::try_from(summary.id).unwrap_or_default();
            let Some(BookEntry { record, state }) = read::<R>(transaction, id).await? else { continue };
            if let Some(changed) = change(&record) {
                self.write(transaction, "", "saved", Some(&record), &changed, state).await?;
            }
        }
        Ok(())
    }
}
