//! Plans the changes to items: merges the records of each item, then compares the result with the catalogue.

use std::collections::HashMap;

use chrono::NaiveDateTime;
use db::database::Database;
use domain::barcode;
use domain::ids::ItemCode;
use domain::item::{GROUP_CHARS_MAX, Item, check_code};
use domain::receipt::PriceVat;
use domain::tax::TaxClass;
use domain::vat::VatRate;
use link::datasets::{self, encoded, local};
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::ITEMS;
use messages::v1::exchange::{ImportCounts, ImportRecord, ImportWarning, IntakeError, ItemChange, RecordFeed};
use sea_orm::DbErr;

use super::removals::{REMOVALS_MAX, Removals};
use super::stage::{StagedItem, StagedItems, StagingDatabase};
use super::{RecordOptions, WAITING, change};
use crate::browse::CatalogueScan;
use crate::import::drafts::code_from;
use crate::import::items::commonest_vat;
use crate::import::plan::{ImportPlan, PlannedEdit};
use crate::import::{BLOCK_ROWS, hash};
use crate::publisher::PublisherPorts;
use crate::rows;
use crate::schedule::SCHEDULES;
use crate::tax_classes::TaxClasses;

/// A dataset that no link carries: the names of partners' groups by their ids.
const GROUPS: &str = "partner_groups";
/// Groups of one file, which are held in memory.
const GROUPS_MAX: usize = 100_000;
/// The first so many new barcodes of a file are checked for clashes with other items.
const WATCHED_BARCODES_MAX: usize = 200_000;

/// Counts the items that got the default rate.
#[derive(Clone, Copy)]
struct AssumedVat {
    first_line: u64,
    count: u64,
}

/// The file gives this barcode to an item that did not have it.
struct NewBarcode {
    line: u64,
    code_hash: u64,
}

struct GoodsImport<'a> {
    database: &'a Database,
    feed: &'a mut dyn RecordFeed,
    options: &'a RecordOptions,
    stage: StagingDatabase,
    now: NaiveDateTime,
    has_schedules: bool,
    /// New items without a rate get this one.
    vat: VatRate,
    classes: TaxClasses,
    assumed_vat: Option<AssumedVat>,
    groups: HashMap<String, String>,
    removals: Removals,
    /// This is the position of the current record, as in [`StagedItem`].
    position: u64,
    /// These are the positions of the last records that left an item on sale, and that gave a barcode.
    sold_at: u64,
    barcode_at: u64,
    /// The key is the hash of the barcode.
    new_barcodes: HashMap<u64, NewBarcode>,
    counts: ImportCounts,
}

/// Fill the plan. Items that cannot be sold yet are stored at once, unless this is a preview.
pub(super) async fn plan(
    PublisherPorts { database, clock, .. }: &PublisherPorts,
    feed: &mut dyn RecordFeed,
    options: &RecordOptions,
    plan: &mut ImportPlan,
) -> anyhow::Result<ImportCounts> {
    let sample = CatalogueScan::default().next(&database.reader).await?.unwrap_or_default();
    let classes = TaxClasses::read(&database.reader).await?;
    let mut goods = GoodsImport {
        database,
        feed,
        options,
        stage: StagingDatabase::new().await?,
        now: clock.now().naive_local(),
        has_schedules: datasets::version(&database.reader, SCHEDULES).await? > 0,
        vat: options.default_vat.or(classes.all().first().map(TaxClass::rate)).unwrap_or_else(|| commonest_vat(sample)),
        classes,
        assumed_vat: None,
        groups: HashMap::new(),
        removals: Removals::default(),
        position: 0,
        sold_at: 0,
        barcode_at: 0,
        new_barcodes: HashMap::new(),
        counts: ImportCounts::default(),
    };

    while let Some(records) = goods.feed.next(BLOCK_ROWS)? {
        goods.merge(records).await?;
    }
    goods.review();
    goods.compare_all(plan).await?;
    Ok(goods.counts)
}

/// Drop the waiting items that are on sale now. Until then the catalogue's rows hide them.
pub(super) async fn forget_published(database: &Database) -> Result<(), DbErr> {
    let mut scan = CatalogueScan::default();
    while let Some(page) = scan.next_rows(&database.reader, WAITING).await? {
        let published = encoded::bodies(&database.reader, ITEMS, page.iter().map(|row| row.key.as_str())).await?;
        local::delete_rows(&database.writer, WAITING, published.into_keys().collect()).await?;
    }
    Ok(())
}

fn stage_stored_row(dataset: &str, body: Vec<u8>) -> anyhow::Result<StagedItem> {
    if dataset == WAITING {
        let (item, awaits_vat) = from_body(&body)?;
        return Ok(StagedItem { item: Some(item), awaits_vat, was_waiting: true, ..StagedItem::default() });
    }
    Ok(StagedItem { item: Some(from_body(&body)?), before: Some(body.into()), ..StagedItem::default() })
}

/// Bring the codes and ids of a record into the form in which they are stored. False if one cannot be stored.
fn normalise_record(record: &mut ImportRecord) -> bool {
    match record {
        ImportRecord::Item(change) => {
            change.variant_of.take_if(|code| !normalise_code(code));
            change.group_id.take_if(|id| !normalise_code(id));
            normalise_code(&mut change.code)
        }
        ImportRecord::RemoveItem { code } | ImportRecord::Group { id: code, .. } => normalise_code(code),
        _ => true,
    }
}

fn normalise_code(code: &mut String) -> bool {
    let is_valid = |code: &String| check_code("", &ItemCode(code.clone())).is_ok();
    if !is_valid(code) {
        *code = code_from(code);
    }
    is_valid(code)
}

impl GoodsImport<'_> {
    async fn schedules(&self, codes: &[&str]) -> Result<HashMap<String, Vec<u8>>, DbErr> {
        encoded::bodies(&self.database.reader, SCHEDULES, codes.iter().copied().filter(|_| self.has_schedules)).await
    }

    /// The items that the records name, as they stand. Also loads their groups.
    async fn load(&mut self, records: &[(u64, ImportRecord)]) -> anyhow::Result<StagedItems> {
        let db = &self.database.reader;
        let mut codes = Vec::new();
        let mut groups = Vec::new();
        for (_, record) in records {
            match record {
                ImportRecord::Item(change) => {
                    codes.extend(change.variant_of.as_deref().into_iter().chain([change.code.as_str()]));
                    groups.extend(change.group_id.as_deref().filter(|id| !self.groups.contains_key(*id)));
                }
                ImportRecord::RemoveItem { code } => codes.push(code),
                _ => {}
            }
        }
        for (id, name) in encoded::bodies(db, GROUPS, groups.into_iter()).await? {
            self.groups.insert(id, String::from_utf8(name)?);
        }

        let mut page = self.stage.get(&codes).await?;
        // Schedules are read before the items: if a price comes due in between, the publisher notices the outdated one.
        let mut schedules = self.schedules(&codes).await?;
        for dataset in [ITEMS, WAITING] {
            codes.retain(|code| !page.contains_key(*code));
            for (code, body) in encoded::bodies(db, dataset, codes.iter().copied()).await? {
                let schedule = schedules.remove(&code);
                page.insert(code, stage_stored_row(dataset, body)?.with_schedule(schedule)?);
            }
        }

        // The remaining schedules belong to items that somebody has removed.
        for (code, body) in schedules {
            page.entry(code)
                .or_insert_with(|| StagedItem { schedule_before: Some(body.into()), ..StagedItem::default() });
        }
        Ok(page)
    }

    async fn merge(&mut self, mut records: Vec<(u64, ImportRecord)>) -> anyhow::Result<()> {
        for (line, _) in records.extract_if(.., |(_, record)| !normalise_record(record)) {
            self.feed.oddity(line, "the code is empty or has control characters; skipped".to_owned());
            self.counts.skipped += 1;
        }

        let mut page = self.load(&records).await?;
        for (line, record) in records {
            self.position += 1;
            match record {
                ImportRecord::Item(change) => self.change(&mut page, line, *change),
                ImportRecord::RemoveItem { code } => page.entry(code).or_default().item = None,
                ImportRecord::RemoveVariants { prefix } => self.removals.prefix(&prefix, self.position),
                ImportRecord::RemoveBarcode { barcode } => self.removals.barcode(&barcode, self.position),
                ImportRecord::CancelFuturePrices => self.removals.future_prices = self.position,
                ImportRecord::ReplaceItems => self.removals.all_items = self.position,
                ImportRecord::ReplaceBarcodes => self.removals.all_barcodes = self.position,
                ImportRecord::Group { id, name } => {
                    self.groups.insert(id, format!("{name:.GROUP_CHARS_MAX$}"));
                }
                _ => {}
            }
            if self.groups.len() > GROUPS_MAX || self.removals.count() > REMOVALS_MAX {
                let why = format!("a file may have {GROUPS_MAX} groups and remove {REMOVALS_MAX} barcodes at most");
                return Err(IntakeError::Refused(ImportWarning::new(line, why)).into());
            }
        }
        Ok(self.stage.put(page).await?)
    }

    fn change(&mut self, page: &mut StagedItems, line: u64, mut change: ItemChange) {
        let code = change.code.clone();
        let product = self.product_of(page, &change);
        let staged = page.entry(code.clone()).or_default();
        if staged.item.is_none() {
            staged.schedule = None;
        }
        self.removals.cancel_prices(staged, self.now);
        staged.line = line;
        staged.named_at = self.position;

        if !staged.item.as_ref().is_some_and(change::has_name) {
            change.name = change.name.or(change.default_name.take());
        }
        let adds_nothing =
            || change == ItemChange { remove_barcodes: change.remove_barcodes.clone(), ..ItemChange::of(&code) };
        if staged.item.is_none() && adds_nothing() {
            return;
        }

        self.resolve_group(&mut change, line);
        if let Some(product) = product.as_ref().filter(|product| change::has_name(product)) {
            change.vat.get_or_insert(product.vat);
            change.unit.get_or_insert(product.unit);
            change.group = change.group.or_else(|| product.group.clone());
        }
        // Where tax is added at the till, a price without it is the shelf price.
        change.price_excludes_vat &= self.classes.prices == PriceVat::Included;
        if staged.item.is_none() || staged.awaits_vat {
            self.resolve_vat(staged, &mut change, line);
        }

        let is_new = staged.item.is_none() && product.is_none();
        let item = staged.item.get_or_insert_with(|| change::blank(&code, self.vat, product));
        // Tills go by the class, so it must follow a new rate.
        let rate = change.vat.take().or(is_new.then_some(self.vat));
        if let Some(rate) = rate
            && (is_new || rate != item.vat)
        {
            self.classes.assign_rate(item, rate);
        }
        if change.price_excludes_vat {
            change.price = change.price.map(|net| change::with_vat(net, item.rate_among(self.classes.all())));
        }

        let warn = |reason| self.feed.oddity(line, reason);
        let old_barcodes = item.barcodes.clone();
        let barcodes = match &mut staged.schedule {
            None if change.dated_prices.is_empty() => change::apply(item, change, &warn),
            schedule => change::apply_dated(item, schedule.get_or_insert_default(), change, self.now, &warn),
        };
        for text in barcodes {
            if !old_barcodes.contains(&text) && self.new_barcodes.len() < WATCHED_BARCODES_MAX {
                self.new_barcodes.insert(hash(barcode::key(&text)), NewBarcode { line, code_hash: hash(&code) });
            }
            staged.given_at.insert(text, self.position);
            self.barcode_at = self.position;
        }
        staged.given_at.retain(|text, _| item.barcodes.contains(text));
        if change::can_be_sold(item) {
            self.sold_at = self.position;
        }
    }

    /// Returns the product that a variant inherits from. It counts as named by the file, which spares it from removal.
    fn product_of(&self, page: &mut StagedItems, change: &ItemChange) -> Option<Item> {
        let product = page.get_mut(change.variant_of.as_ref()?)?;
        product.named_at = self.position;
        if product.awaits_vat { None } else { product.item.clone() }
    }

    fn resolve_group(&self, change: &mut ItemChange, line: u64) {
        let (None, Some(id)) = (&change.group, &change.group_id) else { return };
        change.group = self.groups.get(id).cloned();
        if change.group.is_none() {
            self.feed.oddity(line, format!("item {}: the group {id} is unknown; the value was left out", change.code));
        }
    }

    /// Chooses the rate of an item that has none yet, or lets the item wait for one.
    fn resolve_vat(&mut self, staged: &mut StagedItem, change: &mut ItemChange, line: u64) {
        change.vat = change.vat.or(change.guessed_vat).or(self.options.default_vat);
        // A guessed rate must not become part of a price.
        staged.awaits_vat = change.vat.is_none() && (change.price_excludes_vat || change.name.is_none());
        if staged.awaits_vat && change.price_excludes_vat && change.price.is_some() {
            change.price = None;
            let code = &change.code;
            let warning = format!("item {code}: the price excludes VAT and the rate is unknown; set default_vat");
            self.feed.oddity(line, warning);
        } else if change.vat.is_none() && !staged.awaits_vat {
            self.assumed_vat.get_or_insert(AssumedVat { first_line: line, count: 0 }).count += 1;
        }
    }

    /// Report what only the whole file shows, and call off a replacement by nothing.
    fn review(&mut self) {
        if let Some(AssumedVat { first_line: line, count }) = self.assumed_vat {
            let rate = self.vat;
            self.feed.oddity(line, format!("new items without a VAT rate ({count}) get VAT {rate}: see default_vat"));
        }

        let Removals { all_items, all_barcodes, .. } = &mut self.removals;
        let replacements = [(all_items, self.sold_at, "items"), (all_barcodes, self.barcode_at, "barcodes")];
        for (removed_at, given_at, what) in replacements {
            if *removed_at > given_at {
                *removed_at = 0;
                self.feed.oddity(0, format!("the file removes all {what} and brings none to sell; they are kept"));
            }
        }
    }

    /// The file's own items come first, so that the tills get the new ones before they lose the others.
    async fn compare_all(&mut self, plan: &mut ImportPlan) -> anyhow::Result<()> {
        let mut page = self.stage.after("").await?;
        while let Some(last) = page.keys().next_back().cloned() {
            self.feed.advance(page.len() as u64);
            self.compare(page, plan).await?;
            page = self.stage.after(&last).await?;
        }

        let affects_others = self.removals.count() > 0 || !self.new_barcodes.is_empty();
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
            let page = rows.into_iter().filter(|row| !named.contains_key(&row.key)).map(|row| {
                let staged = stage_stored_row(dataset, row.body)?.with_schedule(schedules.remove(&row.key))?;
                Ok((row.key, staged))
            });
            self.compare(page.collect::<anyhow::Result<_>>()?, plan).await?;
        }
        Ok(())
    }

    fn warn_of_shared_barcodes(&self, code: &str, item: &Item) {
        for text in &item.barcodes {
            if let Some(new) = self.new_barcodes.get(&hash(barcode::key(text)))
                && new.code_hash != hash(code)
            {
                self.feed.oddity(new.line, format!("item {code} has the barcode {text} too; both keep it"));
            }
        }
    }

    fn compare_schedule(&mut self, code: &str, staged: &mut StagedItem) -> Option<PlannedEdit> {
        self.removals.cancel_prices(staged, self.now);
        let mut schedule = staged.schedule.take().filter(|_| staged.item.is_some());
        if let Some(schedule) = schedule.as_mut()
            && staged.line > 0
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

    async fn compare(&mut self, page: StagedItems, plan: &mut ImportPlan) -> anyhow::Result<()> {
        let mut edits = Vec::new();
        let mut waiting = Vec::new();
        let mut dropped = Vec::new();
        for (code, mut staged) in page {
            self.removals.apply(&code, &mut staged);
            let schedule = self.compare_schedule(&code, &mut staged);
            let is_rescheduled = schedule.is_some();
            edits.extend(schedule);
            let StagedItem { before, item, line, was_waiting, awaits_vat, .. } = staged;
            if let Some(item) = &item {
                self.warn_of_shared_barcodes(&code, item);
            }

            let old: Option<Item> = before.as_deref().map(from_body).transpose()?;
            let was_free = old.as_ref().is_some_and(|old| !change::can_be_sold(old));
            let after = match item {
                Some(_) if item == old => {
                    self.counts.changed += u64::from(is_rescheduled);
                    self.counts.unchanged += u64::from(line > 0 && !is_rescheduled);
                    continue;
                }
                // An item that somebody published as free of charge stays on sale.
                Some(item) if change::can_be_sold(&item) || (was_free && change::has_name(&item)) => {
                    Some(to_body(&item).into())
                }
                Some(item) => {
                    if line > 0 && !change::has_name(&item) {
                        self.feed.oddity(line, format!("item {code} is not in the catalogue; it waits for a name"));
                    }
                    self.counts.waiting += u64::from(line > 0);
                    waiting.push((code.clone(), to_body(&(item, awaits_vat))));
                    None
                }
                None => {
                    if was_waiting {
                        dropped.push(code.clone());
                    }
                    None
                }
            };

            match (&before, &after) {
                (None, None) => continue,
                (None, Some(_)) => self.counts.new += 1,
                (Some(_), Some(_)) => self.counts.changed += 1,
                (Some(_), None) => self.counts.removed += 1,
            }
            edits.push(PlannedEdit { key: code, before, after, is_schedule: false });
        }
        plan.push(&edits)?;
        Ok(self.store(WAITING, waiting, dropped).await?)
    }

    async fn store(
        &self,
        dataset: &'static str,
        put: Vec<(String, Vec<u8>)>,
        remove: Vec<String>,
    ) -> Result<(), DbErr> {
        if self.options.preview || put.len() + remove.len() == 0 {
            return Ok(());
        }
        let transaction = self.database.begin().await?;
        rows::put(&transaction, dataset, put).await?;
        local::delete_rows(&transaction, dataset, remove).await?;
        transaction.commit().await
    }
}
