//! Compares a file of items with the catalogue: which item each row means, what changes, and what clashes.

use std::collections::HashMap;
use std::collections::btree_map::{BTreeMap, Entry};
use std::path::Path;
use std::sync::Arc;

use chrono::{DateTime, FixedOffset};
use domain::item::Item;
use domain::quantity::Unit;
use domain::text::name_form;
use domain::validation::{ValidationError, check_count};
use domain::vat::VatRate;
use domain::{barcode, validation_error};
use futures_util::future::BoxFuture;
use imports::ImportReport;
use link::datasets::read::by_keys;
use link::datasets::{self, encoded};
use messages::v1::catalogue::{ARCHIVED_ITEMS, ArchivedItem, ITEMS, MERGED_ITEMS};
use program::directory::read_business;
use program::items::ItemOrigin;
use sea_orm::DatabaseConnection;
use sheets::{Sheet, SheetSource, cell};
use tokio::sync::watch;

use super::compare::{ComparedBatch, ComparedChange, ComparedItem, ComparedRow, ItemKeys, LookupNumber, RowComparer};
use super::drafts::{DraftBatch, DraftReader, MONEY_COLUMNS, code_from};
use super::fields::{CellReader, CellRemark};
use super::index::KeyIndex;
use super::item_draft::ItemDraft;
use super::layout::ImportLayout;
use super::moving_in::{MovingRows, RowId, RowItem};
use super::overridden::OverriddenPrices;
use super::plan::ImportPlan;
use super::report::{changed_row, refuse, remark, send_progress};
use super::sorting::{DraftSorter, SortedDrafts};
use super::systems::ODOO;
use super::taxes::TaxReading;
use super::{hash, in_background};
use crate::browse::CatalogueScan;
use crate::requests::PublishError;
use crate::tax_classes::TaxClasses;

/// Items of one file. Each takes about 80 bytes of memory during the check.
const ITEMS_MAX: usize = 5_000_000;
/// A move holds the items of a file in memory.
const MOVING_ITEMS_MAX: usize = 250_000;
/// Items that are told apart by a number after their code.
const NAMESAKES_MAX: usize = 200;

/// A file, and what its check works with.
pub(crate) struct FileCheck<'a> {
    pub(crate) db: &'a DatabaseConnection,
    pub(crate) scratch: &'a Path,
    pub(crate) layout: &'a ImportLayout,
    pub(crate) report: &'a mut ImportReport,
    pub(crate) progress: &'a watch::Sender<ImportReport>,
    pub(crate) plan: &'a mut ImportPlan,
    /// It gets the item of each row, of which there may be [`MOVING_ITEMS_MAX`].
    pub(crate) moving: Option<&'a MovingRows>,
}

/// The first row of the file that has a certain code.
struct FirstRow {
    line: u32,
    cells_hash: u32,
}

struct Comparison<'a> {
    check: FileCheck<'a>,
    comparer: Arc<RowComparer>,
    overridden: OverriddenPrices,
    catalogue_is_empty: bool,
    has_archive: bool,
    /// The key is the hash of the code. A hash map would need twice the memory at the moment when it grows.
    seen: BTreeMap<u64, FirstRow>,
    /// The catalogue's codes by barcode and by name, read when a row without a code first needs them.
    finders: HashMap<&'static str, KeyIndex>,
    barcodes: KeyIndex,
    codes: KeyIndex,
    /// The file brings a code, barcode or PLU that may clash with items outside it.
    has_new_keys: bool,
    /// This batch is being compared on another thread.
    comparing: Option<BoxFuture<'static, Result<ComparedBatch, PublishError>>>,
}

/// Fill the plan and the report. `vat` is the rate or the tax class for new items without one.
pub(crate) async fn check(
    check: FileCheck<'_>,
    sheet: Sheet,
    vat: Option<&str>,
    now: DateTime<FixedOffset>,
) -> Result<(), PublishError> {
    let db = check.db;
    let layout = check.layout;
    let sample = CatalogueScan::default().next(db).await?.unwrap_or_default();
    let catalogue_is_empty = sample.is_empty();
    let taxes = TaxReading::new(TaxClasses::read_with_stores(db).await?, layout, vat, commonest_vat(sample))?;

    let is_plain_csv = layout.is_native && matches!(sheet.source(), SheetSource::Csv { separator: ',', .. });
    let business = read_business(db).await?;
    let currency = business.currency().map(|currency| currency.code.as_str());
    for (field, at) in layout.places.iter().filter(|(field, _)| MONEY_COLUMNS.contains(field)) {
        cell::require_currency(&sheet.header()[*at], currency).map_err(|bad| bad.within(field, ""))?;
    }
    let reading = CellReader {
        decimals: sheet.decimals(),
        is_plain_csv,
        weight_unit: business.country().map_or(Unit::Kilogram, |country| country.weight_unit),
        is_native: layout.is_native,
        is_export: layout.system.is_some(),
    };

    let mut sorter = DraftSorter::new(check.scratch);
    let barcodes = KeyIndex::new(check.scratch)?;
    let codes = KeyIndex::new(check.scratch)?;
    let keeps_items = check.moving.is_some();
    let mut comparison = Comparison {
        check,
        comparer: Arc::new(RowComparer { reading, taxes, now, keeps_items }),
        overridden: OverriddenPrices::new(db, now.naive_local()).await?,
        catalogue_is_empty,
        has_archive: datasets::version(db, ARCHIVED_ITEMS).await? > 0,
        seen: BTreeMap::new(),
        finders: HashMap::new(),
        barcodes,
        codes,
        has_new_keys: false,
        comparing: None,
    };
    for column in layout.columns.iter().filter(|column| column.field == Some("tax")) {
        comparison.check.report.note("taxes", "", &column.name);
    }
    if let Some(column) = layout.columns.iter().find(|column| column.field == Some("price"))
        && let Some(kind) = comparison.comparer.taxes.price_warning(&column.name)
    {
        comparison.check.report.warn(kind, "", &column.name);
    }
    for name in sheet.other_worksheets() {
        comparison.check.report.note("other-sheets", "", name);
    }

    // One batch is read from the file while the one before is looked up, and the one before that is compared.
    let read = |mut drafts: DraftReader| in_background(move || Ok((drafts.next_batch()?, drafts)));
    let mut next = Some(read(DraftReader::new(sheet, layout.clone(), currency)));
    while let Some(reading) = next.take() {
        let (batch, drafts) = reading.await?;
        next = (!batch.is_last).then(|| read(drafts));
        let drafts = comparison.identify_all(batch).await?;
        comparison.compare(sorter.pass(drafts)?).await?;
    }

    let merge = |mut sorted: SortedDrafts| in_background(move || Ok((sorted.next_batch()?, sorted)));
    let mut merging = merge(sorter.finish()?);
    while let (drafts, sorted) = merging.await?
        && !drafts.is_empty()
    {
        merging = merge(sorted);
        comparison.compare(drafts).await?;
    }
    comparison.finish().await
}

pub(super) fn commonest_vat(items: Vec<Item>) -> VatRate {
    let mut rates: Vec<VatRate> = items.iter().map(|item| item.vat).collect();
    rates.sort_unstable();
    rates.chunk_by(PartialEq::eq).max_by_key(|same| same.len()).map_or(VatRate::None, |same| same[0])
}

impl Comparison<'_> {
    /// Gives each draft its code, and leaves out those that repeat an earlier row.
    async fn identify_all(&mut self, batch: DraftBatch) -> Result<Vec<ItemDraft>, PublishError> {
        self.check.report.bytes_done = batch.bytes_done;
        for (kind, line) in batch.skipped {
            self.check.report.note(kind, "", line);
        }
        for column in batch.unread {
            column.warn(self.check.report);
        }

        // A stored code is taken as it is, even if it looks like a spreadsheet's damage.
        let codes = batch.drafts.iter().map(|draft| draft.code.as_str());
        let suspect_codes =
            codes.filter(|code| !code.contains('\0') && !cell::code(code).is_ok_and(|clean| clean == *code));
        let stored = encoded::bodies(self.check.db, ITEMS, suspect_codes).await?;
        let mut drafts = Vec::with_capacity(batch.drafts.len());
        for mut draft in batch.drafts {
            self.recall_origin(&mut draft);
            if draft.invalid.is_none() && !stored.contains_key(&draft.code) {
                draft.invalid = self.identify(&mut draft).await?.err();
            }
            if draft.invalid.is_some() || !self.is_repeated(&mut draft) {
                drafts.push(draft);
            }
        }
        check_count("row", self.seen.len(), if self.comparer.keeps_items { MOVING_ITEMS_MAX } else { ITEMS_MAX })?;
        Ok(drafts)
    }

    /// A row of a move stays the item that it became before, whatever has happened to its SKU since. Its cells that
    /// are as they were then are dropped, so edits and fixes that were made here stay.
    fn recall_origin(&mut self, draft: &mut ItemDraft) {
        let Some(moving) = self.check.moving.filter(|_| draft.invalid.is_none()) else { return };
        let system = self.check.layout.system.filter(|_| !draft.spare_code.is_empty());
        let id = system.map(|system| format!("{system} {}", draft.spare_code));
        let known = id.as_ref().and_then(|id| moving.origins.get(id));
        let sku = draft.code.clone();
        let checksum =
            |(column, text): &(&str, String)| crc32c::crc32c_append(crc32c::crc32c(column.as_bytes()), text.as_bytes());
        let cells = draft.cells.iter().map(checksum).collect();
        if let Some(known) = known {
            draft.cells.retain(|cell| !known.cells.contains(&checksum(cell)));
            if !sku.is_empty() && sku != known.sku && sku != known.code {
                self.check.report.warn("new-sku", "", format_args!("{sku} → {}", known.code));
                draft.new_sku = Some(sku.clone());
            }
            draft.code.clone_from(&known.code);
        }
        moving
            .row_ids
            .borrow_mut()
            .extend(id.map(|id| (draft.line, RowId { id, origin: ItemOrigin { code: String::new(), sku, cells } })));
    }

    /// Begins to compare these drafts, and records the batch before them.
    async fn compare(&mut self, drafts: Vec<ItemDraft>) -> Result<(), PublishError> {
        let stored = self.stored_bodies(&drafts).await?;
        if self.has_archive {
            self.warn_of_archived(drafts.iter().filter(|draft| !stored.contains_key(&draft.code)).collect()).await?;
        }
        let comparer = self.comparer.clone();
        if let Some(before) = self.comparing.replace(Box::pin(in_background(move || comparer.batch(drafts, stored)))) {
            self.record(before.await?).await?;
        }
        tokio::task::yield_now().await;
        Ok(())
    }

    /// A new item gets the stock and the sales of an archived or merged one that had its code.
    async fn warn_of_archived(&mut self, mut new: Vec<&ItemDraft>) -> Result<(), PublishError> {
        new.retain(|draft| draft.invalid.is_none() && !draft.code.contains('\0'));
        let codes = || new.iter().map(|draft| draft.code.as_str());
        let archived: BTreeMap<String, ArchivedItem> = by_keys(self.check.db, ARCHIVED_ITEMS, codes()).await?;
        let merged = encoded::bodies(self.check.db, MERGED_ITEMS, codes()).await?;
        for draft in new {
            let Some(ArchivedItem { item, .. }) = archived.get(&draft.code) else { continue };
            if merged.contains_key(&draft.code) {
                self.check.report.warn("merged-code", "", format_args!("{} {}", item.code, item.name));
            } else if draft.cell("name").is_none_or(|name| name_form(name) != name_form(&item.name)) {
                self.check.report.warn("archived-code", "", format_args!("{} {}", item.code, item.name));
            } else {
                self.check.report.warn("archived-back", "", format_args!("{} {}", item.code, item.name));
            }
        }
        Ok(())
    }

    async fn stored_bodies(&self, drafts: &[ItemDraft]) -> Result<HashMap<String, Vec<u8>>, PublishError> {
        let wanted = drafts.iter().filter(|draft| !self.catalogue_is_empty && draft.invalid.is_none());
        let codes = wanted.map(|draft| draft.code.as_str()).filter(|code| !code.contains('\0'));
        Ok(encoded::bodies(self.check.db, ITEMS, codes).await?)
    }

    /// Puts a batch into the report and the plan.
    async fn record(&mut self, ComparedBatch { rows, block }: ComparedBatch) -> Result<(), PublishError> {
        for ComparedRow { line, outcome } in rows {
            self.check.report.rows += 1;
            match outcome {
                Ok(compared) => self.record_item(line, compared)?,
                Err(invalid) => refuse(self.check.report, line, invalid),
            }
        }
        self.overridden.warn(self.check.db, self.check.report).await?;
        send_progress(self.check.report, self.check.progress);
        Ok(block.map_or(Ok(()), |block| self.check.plan.push_block(&block))?)
    }

    /// Give the draft its code. Without one, its barcode or else its name finds the item or becomes the code.
    async fn identify(&mut self, draft: &mut ItemDraft) -> Result<Result<(), ValidationError>, PublishError> {
        if !draft.code.is_empty() {
            let clean = cell::code(&draft.code).map(|code| code.into_owned());
            return Ok(clean.map(|code| draft.code = code).map_err(|bad| bad.within("code", "")));
        }

        let mut new_code = std::mem::take(&mut draft.spare_code);
        if new_code.is_empty() && !self.comparer.reading.is_native {
            // The damaged barcode of an export is left out later, so the name has to find the item.
            let is_usable =
                |text: &&str| !text.is_empty() && (!self.comparer.reading.is_export || cell::barcodes(text).is_ok());
            let (field, texts) = match draft.cell("barcodes").filter(is_usable) {
                Some(text) => ("barcodes", cell::barcodes(text)),
                None => ("name", cell::text(draft.cell("name").unwrap_or_default()).map(|name| vec![name.into()])),
            };
            let texts = match texts {
                Ok(texts) => texts,
                Err(bad) => return Ok(Err(bad.within(field, ""))),
            };

            let mut codes = self.find(field, &texts).await?;
            new_code = texts.first().map(|text| code_from(text)).unwrap_or_default();
            // Among namesakes, the export means the item that it has made before.
            if self.comparer.reading.is_export && codes.contains(&new_code) {
                codes.retain(|code| *code == new_code);
            }
            if codes.len() > 1 {
                return Ok(Err(validation_error!(
                    field,
                    "bad-several-items",
                    given = texts.join("|"),
                    codes = codes.join(", ")
                )));
            }
            // The cell only points to a stored item, which keeps its other barcodes.
            draft.guesses.extend(draft.cells.extract_if(.., |(column, _)| [field, "barcodes"].contains(column)));
            if let Some(code) = codes.pop() {
                draft.code = code;
                return Ok(Ok(()));
            }
        }

        if new_code.is_empty() {
            return Ok(Err(validation_error!("code", "bad-empty")));
        }
        if let Err(bad) = cell::code(&new_code) {
            return Ok(Err(bad.within("code", "")));
        }
        if draft.has_damaged_key {
            self.check.report.warn("damaged-id", "", &new_code);
        } else if self.check.layout.has("name") || self.check.layout.has("spare_name") {
            self.check.report.note("no-code", "", &new_code);
        }
        draft.code = new_code;
        Ok(Ok(()))
    }

    /// The codes of the stored items that have one of these barcodes or names.
    async fn find(&mut self, field: &'static str, texts: &[String]) -> Result<Vec<String>, PublishError> {
        let key = if field == "name" { name_form } else { barcode::key };
        if !self.finders.contains_key(field) {
            let mut index = KeyIndex::new(self.check.scratch)?;
            let mut scan = CatalogueScan::default();
            while let Some(items) = scan.next(self.check.db).await? {
                for item in &items {
                    let texts = if field == "name" { std::slice::from_ref(&item.name) } else { &item.barcodes };
                    texts.iter().try_for_each(|text| index.add(&key(text), &[&item.code.0]))?;
                }
            }
            index.sort()?;
            self.finders.insert(field, index);
        }

        let mut codes = Vec::new();
        for text in texts {
            codes.extend(self.finders[field].find(&key(text))?);
        }
        codes.sort_unstable();
        codes.dedup();
        Ok(codes)
    }

    /// Whether an earlier row says exactly the same. One that says something else about the code is a mistake.
    fn is_repeated(&mut self, draft: &mut ItemDraft) -> bool {
        // In a move, rows that the other till tells apart stay apart, since each has its own stock.
        let own_key = if self.check.moving.is_some() { draft.spare_code.as_str() } else { "" };
        let cells_hash = hash((&draft.cells, own_key)) as u32;
        let is_free = |code: &String| self.seen.get(&hash(code)).is_none_or(|first| first.cells_hash == cells_hash);
        // Odoo lets products share a reference or a name, and exports no ID unless asked to.
        if self.check.layout.system == Some(ODOO) && draft.spare_code.is_empty() && !is_free(&draft.code) {
            let mut numbered = (2..=NAMESAKES_MAX).map(|number| code_from(&format!("{} #{number}", draft.code)));
            draft.spare_code = numbered.find(is_free).unwrap_or_default();
        }

        match self.seen.entry(hash(&draft.code)) {
            Entry::Vacant(free) => {
                free.insert(FirstRow { line: draft.line as u32, cells_hash });
            }
            Entry::Occupied(first) if first.get().cells_hash == cells_hash => {
                self.check.report.note("repeated", "", draft.line);
                return true;
            }
            // Web shops let variants share a SKU.
            Entry::Occupied(_) if !draft.spare_code.is_empty() => {
                self.check.report.note("code-taken", "", format_args!("{} → {}", draft.code, draft.spare_code));
                draft.code = std::mem::take(&mut draft.spare_code);
                return self.is_repeated(draft);
            }
            Entry::Occupied(first) => {
                draft.invalid =
                    Some(validation_error!("code", "bad-code-twice", given = draft.code, line = first.get().line));
            }
        }
        false
    }

    fn record_item(&mut self, line: u64, compared: ComparedItem) -> Result<(), PublishError> {
        let ComparedItem { code, change, remarks, tax_note, keys, item } = compared;
        if let Some((moving, item)) = self.check.moving.zip(item) {
            let id = moving.row_ids.borrow_mut().remove(&line);
            moving.items.borrow_mut().push(RowItem { line, item: *item, id });
        }
        let report = &mut *self.check.report;
        let code = code.as_str();
        for CellRemark { kind, about, cell } in remarks {
            let separator = if cell.is_empty() { "" } else { ": " };
            remark(report, kind, about, format_args!("{code}{separator}{cell}"));
        }
        if let Some(note) = tax_note {
            remark(report, note.kind, &note.about, code);
        }

        self.index(code, keys, |_, _| true)?;
        match change {
            Some(change) => self.record_change(line, code, change),
            None => self.check.report.unchanged += 1,
        }
        Ok(())
    }

    fn record_change(&mut self, line: u64, code: &str, change: ComparedChange) {
        let report = &mut *self.check.report;
        self.has_new_keys |= change.has_new_keys;
        if let Some(jump) = change.price_jump {
            report.warn("price-jump", "", jump);
        }
        if let Some(price) = change.new_price {
            self.overridden.add(code, price);
        }
        report.change(change.is_new, || {
            let versions = change.versions.expect("one of the file's first changes is one of its batch's first");
            let mut listed = changed_row(line, code, versions.old.as_ref(), &versions.new);
            self.comparer.taxes.name_classes(&mut listed);
            listed
        });
    }

    fn index(
        &mut self,
        code: &str,
        keys: ItemKeys,
        wanted: impl Fn(&KeyIndex, &str) -> bool,
    ) -> Result<(), PublishError> {
        if wanted(&self.codes, &keys.code) {
            self.codes.add(&keys.code, &[code])?;
        }
        for LookupNumber { key, text } in keys.numbers {
            if wanted(&self.barcodes, &key) {
                self.barcodes.add(&key, &[code, " (", &text, ")"])?;
            }
        }
        Ok(())
    }

    /// Report the clashes that the file's items will have, among themselves and with the rest of the catalogue.
    async fn finish(mut self) -> Result<(), PublishError> {
        if let Some(last) = self.comparing.take() {
            self.record(last.await?).await?;
        }
        let db = self.check.db;
        let matched = self.check.report.updated + self.check.report.unchanged;
        if self.has_new_keys && datasets::read::count(db, ITEMS).await? > matched {
            self.barcodes.sort()?;
            self.codes.sort()?;
            let mut scan = CatalogueScan::default();
            while let Some(others) = scan.next_where(db, |code| !self.seen.contains_key(&hash(code))).await? {
                others.iter().try_for_each(|item| self.index(&item.code.0, ItemKeys::of(item), KeyIndex::has))?;
            }
        }
        self.barcodes.report("shared-barcode", self.check.report)?;
        Ok(self.codes.report("similar-code", self.check.report)?)
    }
}
