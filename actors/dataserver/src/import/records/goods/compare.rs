//! The second pass over a file: compares the staged items with the catalogue, and plans the edits.

use std::collections::HashSet;

use domain::barcode;
use domain::item::Item;
use link::datasets::local;
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::ITEMS;
use sea_orm::DbErr;

use super::{GROUPS, GoodsImport, stage_stored_row};
use crate::browse::CatalogueScan;
use crate::import::plan::{ImportPlan, PlannedEdit};
use crate::import::records::stage::{StagedItem, StagedItems};
use crate::import::records::{WAITING, change};
use crate::import::{BLOCK_ROWS, hash};
use crate::rows;

/// Collects what follows from one page of items.
#[derive(Default)]
struct PageChanges {
    edits: Vec<PlannedEdit>,
    /// These are the codes and rows of the items that cannot be sold yet.
    waiting: Vec<(String, Vec<u8>)>,
    /// These are the codes of the waiting items that the file removes.
    dropped: Vec<String>,
}

impl GoodsImport<'_> {
    /// The file's own items come first, so that the tills get the new ones before they lose the others.
    pub(super) async fn compare_all(&mut self, plan: &mut ImportPlan) -> anyhow::Result<()> {
        let mut page = self.stage.after("").await?;
        while let Some(last) = page.keys().next_back().cloned() {
            self.feed.advance(page.len() as u64);
            self.note_source(&page).await?;
            self.compare_page(page, plan).await?;
            page = self.stage.after(&last).await?;
        }

        let affects_others = self.removals.count() > 0 || !self.new_barcodes.is_empty() || !self.new_plus.is_empty();
        if affects_others {
            for dataset in [ITEMS, WAITING] {
                self.compare_others(dataset, plan).await?;
            }
        }

        let groups = self.groups.drain().map(|(id, name)| (id, name.into_bytes())).collect::<Vec<_>>();
        for block in groups.chunks(BLOCK_ROWS) {
            self.store(GROUPS, block.to_vec(), Vec::new()).await?;
        }
        Ok(())
    }

    /// Compares the stored items that the file does not name.
    async fn compare_others(&mut self, dataset: &'static str, plan: &mut ImportPlan) -> anyhow::Result<()> {
        let mut scan = CatalogueScan::default();
        while let Some(rows) = scan.next_rows(&self.database.reader, dataset).await? {
            let codes: Vec<_> = rows.iter().map(|row| row.key.as_str()).collect();
            let named = self.stage.get(&codes).await?;
            let mut schedules = self.schedules(&codes).await?;
            let is_at_risk = |code: &&str| self.removals.replaces_all() && !named.contains_key(*code);
            let spared = self.codes_from_elsewhere(&Vec::from_iter(codes.into_iter().filter(is_at_risk))).await?;

            let page = rows.into_iter().filter(|row| !named.contains_key(&row.key)).map(|row| {
                let staged = stage_stored_row(dataset, row.body)?.with_schedule(schedules.remove(&row.key))?;
                let is_from_elsewhere = spared.contains(&row.key);
                Ok((row.key, StagedItem { is_from_elsewhere, ..staged }))
            });
            self.compare_page(page.collect::<anyhow::Result<_>>()?, plan).await?;
        }
        Ok(())
    }

    async fn compare_page(&mut self, page: StagedItems, plan: &mut ImportPlan) -> anyhow::Result<()> {
        let mut changes = PageChanges::default();
        for (code, mut staged) in page {
            self.keep_charged_deposit(&code, &mut staged).await?;
            self.compare_item(code, staged, &mut changes)?;
        }
        plan.push(&changes.edits)?;
        Ok(self.store(WAITING, changes.waiting, changes.dropped).await?)
    }

    /// Tills cannot sell an item whose deposit is gone, so a record that removes one is not followed.
    async fn keep_charged_deposit(&mut self, code: &str, staged: &mut StagedItem) -> anyhow::Result<()> {
        let Some(before) = staged.before.as_deref().filter(|_| staged.item.is_none()) else { return Ok(()) };
        if self.charged_deposits.is_none() {
            let charged = self.charged_deposits.insert(HashSet::new());
            let mut scan = CatalogueScan::default();
            while let Some(items) = scan.next(&self.database.reader).await? {
                charged.extend(items.into_iter().filter_map(|item| Some(item.deposit?.0)));
            }
        }
        if self.charged_deposits.as_ref().is_some_and(|charged| charged.contains(code)) {
            staged.item = Some(from_body(before)?);
            self.feed.oddity(staged.line, format!("item {code} is the deposit of other items, and is kept"));
        }
        Ok(())
    }

    fn compare_item(&mut self, code: String, mut staged: StagedItem, changes: &mut PageChanges) -> anyhow::Result<()> {
        self.removals.apply(&code, &mut staged);
        let schedule_edit = self.compare_schedule(&code, &mut staged);
        let is_rescheduled = schedule_edit.is_some();
        changes.edits.extend(schedule_edit);
        // A product that waits has handed its barcodes to a variant on purpose.
        if let Some(item) = staged.item.as_ref().filter(|item| !staged.shares_barcode || change::can_be_sold(item)) {
            self.warn_of_shared_barcodes(&code, item);
        }

        let published: Option<Item> = staged.before.as_deref().map(from_body).transpose()?;
        if published.is_some() && staged.item == published {
            if is_rescheduled {
                self.counts.changed += 1;
            } else if staged.is_in_file() {
                self.counts.unchanged += 1;
            }
            return Ok(());
        }

        let mut after = None;
        match &staged.item {
            Some(item) if is_publishable(item, published.as_ref()) => after = Some(to_body(item).into()),
            Some(item) => {
                if staged.is_in_file() {
                    self.report_waiting(&code, item, staged.line);
                }
                if staged.has_new_variant && !staged.shares_barcode {
                    self.warn_of_unused_barcodes(&code, item, staged.line);
                }
                changes.waiting.push((code.clone(), to_body(&(item, staged.awaits_vat))));
            }
            None if staged.was_waiting => changes.dropped.push(code.clone()),
            None => {}
        }

        match (&staged.before, &after) {
            (None, None) => return Ok(()),
            (None, Some(_)) => self.counts.new += 1,
            (Some(_), Some(_)) => self.counts.changed += 1,
            (Some(_), None) => self.counts.removed += 1,
        }
        changes.edits.push(PlannedEdit { key: code, before: staged.before, after, is_schedule: false });
        Ok(())
    }

    fn compare_schedule(&mut self, code: &str, staged: &mut StagedItem) -> Option<PlannedEdit> {
        self.removals.cancel_prices(staged, self.now);
        let mut schedule = staged.schedule.take().filter(|_| staged.item.is_some());
        if let Some(schedule) = schedule.as_mut()
            && staged.is_in_file()
        {
            schedule.finish(self.now);
            self.counts.scheduled += u64::from(schedule.has_prices());
            if schedule.regular.is_zero() && !schedule.price.is_zero() {
                self.feed.oddity(staged.line, format!("item {code} has no regular price to go back to"));
            }
        }

        let before = staged.schedule_before.take();
        let after = schedule.filter(|schedule| schedule.due.is_some()).map(|schedule| to_body(&schedule).into());
        (before != after).then(|| PlannedEdit { key: code.to_owned(), before, after, is_schedule: true })
    }

    fn report_waiting(&mut self, code: &str, item: &Item, line: u64) {
        if !change::has_name(item) {
            self.feed.oddity(line, format!("item {code} is not in the catalogue; it waits for a name"));
        }
        self.counts.waiting += 1;
    }

    fn warn_of_unused_barcodes(&self, code: &str, product: &Item, line: u64) {
        if let Some(text) = product.all_barcodes().next() {
            let reason = "only its variants have prices, and they have other barcodes";
            self.feed.oddity(line, format!("item {code}: its barcode {text} is not on sale, because {reason}"));
        }
    }

    fn warn_of_shared_barcodes(&self, code: &str, item: &Item) {
        if let Some(plu) = item.plu
            && let Some(new) = self.new_plus.get(&plu)
            && new.code_hash != hash(code)
        {
            self.feed.oddity(new.line, format!("item {code} has the PLU {plu} too; both keep it"));
        }
        for text in item.all_barcodes() {
            if let Some(new) = self.new_barcodes.get(&hash(barcode::key(text)))
                && new.code_hash != hash(code)
            {
                self.feed.oddity(new.line, format!("item {code} has the barcode {text} too; both keep it"));
            }
        }
    }

    /// Writes at once to a dataset that no link carries, unless this is a preview.
    pub(super) async fn store(
        &self,
        dataset: &'static str,
        put: Vec<(String, Vec<u8>)>,
        remove: Vec<String>,
    ) -> Result<(), DbErr> {
        if self.options.preview || (put.is_empty() && remove.is_empty()) {
            return Ok(());
        }
        let transaction = self.database.begin().await?;
        rows::put(&transaction, dataset, put).await?;
        local::delete_rows(&transaction, dataset, remove).await?;
        transaction.commit().await
    }
}

/// An item that somebody published as free of charge stays on sale.
fn is_publishable(item: &Item, published: Option<&Item>) -> bool {
    let was_free = published.is_some_and(|published| !change::can_be_sold(published));
    change::can_be_sold(item) || (was_free && change::has_name(item))
}
