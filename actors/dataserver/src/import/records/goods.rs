//! Plans the changes to items: merges the records of each item, then compares the result with the catalogue.

mod compare;
mod merge;
mod sources;

use std::collections::{HashMap, HashSet};

use chrono::NaiveDateTime;
use db::database::Database;
use domain::tax::TaxClass;
use domain::vat::VatRate;
use link::datasets::{self, encoded, local};
use messages::codec::from_body;
use messages::v1::catalogue::ITEMS;
use messages::v1::exchange::{ImportCounts, RecordFeed};
use sea_orm::DbErr;

use super::labels::LabelPrefixes;
use super::removals::Removals;
use super::stage::{StagedItem, StagingDatabase};
use super::{RecordOptions, WAITING};
use crate::browse::CatalogueScan;
use crate::import::BLOCK_ROWS;
use crate::import::plan::ImportPlan;
use crate::publisher::PublisherPorts;
use crate::schedule::SCHEDULES;
use crate::tax_classes::TaxClasses;

/// A dataset that no link carries: the names of partners' groups by their ids.
const GROUPS: &str = "partner_groups";

/// Counts the items for which the same thing was assumed, so that one warning covers them all.
#[derive(Clone, Copy, Default)]
struct Assumptions {
    first_line: u64,
    count: u64,
}

impl Assumptions {
    fn note(&mut self, line: u64) {
        if self.count == 0 {
            self.first_line = line;
        }
        self.count += 1;
    }
}

pub(super) struct PlannedGoods {
    pub(super) counts: ImportCounts,
    pub(super) label_prefixes: LabelPrefixes,
}

/// The file gives this barcode, or the PLU that follows from one, to an item that did not have it.
struct NewBarcode {
    line: u64,
    code_hash: u64,
}

/// Holds the state of one file through both passes.
struct GoodsImport<'a> {
    database: &'a Database,
    feed: &'a mut dyn RecordFeed,
    options: &'a RecordOptions,
    stage: StagingDatabase,
    now: NaiveDateTime,
    has_schedules: bool,
    /// New items without a rate get this one.
    fallback_vat: VatRate,
    classes: TaxClasses,
    assumed_vat: Assumptions,
    inherited_barcodes: Assumptions,
    label_prefixes: LabelPrefixes,
    groups: HashMap<String, String>,
    removals: Removals,
    /// It is read when the file first removes an item by its code.
    charged_deposits: Option<HashSet<String>>,
    /// This is the position of the current record, as in [`StagedItem`].
    position: u64,
    /// This is the position of the last record that left an item on sale.
    last_sellable_at: u64,
    /// This is the position of the last record that gave a barcode.
    last_barcode_at: u64,
    /// The key is the hash of the barcode.
    new_barcodes: HashMap<u64, NewBarcode>,
    new_plus: HashMap<u32, NewBarcode>,
    counts: ImportCounts,
}

/// Fills the plan. Items that cannot be sold yet are stored at once, unless this is a preview.
pub(super) async fn plan(
    ports: &PublisherPorts,
    feed: &mut dyn RecordFeed,
    options: &RecordOptions,
    plan: &mut ImportPlan,
) -> anyhow::Result<PlannedGoods> {
    let mut goods = GoodsImport::new(ports, feed, options).await?;
    while let Some(records) = goods.feed.next(BLOCK_ROWS)? {
        goods.merge_block(records).await?;
    }
    goods.warn_of_assumptions();
    goods.cancel_empty_replacements();

    goods.compare_all(plan).await?;
    Ok(PlannedGoods { counts: goods.counts, label_prefixes: goods.label_prefixes })
}

/// Drops the waiting items that are on sale now. Until then the catalogue's rows hide them.
pub(super) async fn forget_published(database: &Database) -> Result<(), DbErr> {
    let mut scan = CatalogueScan::default();
    while let Some(page) = scan.next_rows(&database.reader, WAITING).await? {
        let published = encoded::bodies(&database.reader, ITEMS, page.iter().map(|row| row.key.as_str())).await?;
        local::delete_rows(&database.writer, WAITING, published.into_keys().collect()).await?;
    }
    Ok(())
}

impl<'a> GoodsImport<'a> {
    async fn new(
        ports: &'a PublisherPorts,
        feed: &'a mut dyn RecordFeed,
        options: &'a RecordOptions,
    ) -> anyhow::Result<GoodsImport<'a>> {
        let PublisherPorts { database, clock, .. } = ports;
        let classes = TaxClasses::read(&database.reader).await?;
        let fallback_vat = match options.default_vat.or(classes.all().first().map(TaxClass::rate)) {
            Some(rate) => rate,
            None => commonest_rate(database, options).await?,
        };

        Ok(GoodsImport {
            database,
            feed,
            options,
            stage: StagingDatabase::new().await?,
            now: clock.now().naive_local(),
            has_schedules: datasets::version(&database.reader, SCHEDULES).await? > 0,
            fallback_vat,
            classes,
            assumed_vat: Assumptions::default(),
            inherited_barcodes: Assumptions::default(),
            label_prefixes: LabelPrefixes::default(),
            groups: HashMap::new(),
            removals: Removals::default(),
            charged_deposits: None,
            position: 0,
            last_sellable_at: 0,
            last_barcode_at: 0,
            new_barcodes: HashMap::new(),
            new_plus: HashMap::new(),
            counts: ImportCounts::default(),
        })
    }

    /// Returns the stored price schedules of these items.
    async fn schedules(&self, codes: &[&str]) -> Result<HashMap<String, Vec<u8>>, DbErr> {
        if !self.has_schedules {
            return Ok(HashMap::new());
        }
        encoded::bodies(&self.database.reader, SCHEDULES, codes.iter().copied()).await
    }

    fn warn_of_assumptions(&self) {
        if let Assumptions { first_line, count: count @ 1.. } = self.assumed_vat {
            let rate = self.fallback_vat;
            let warning = format!("new items without a VAT rate ({count}) get VAT {rate}: see default_vat");
            self.feed.oddity(first_line, warning);
        }
        if let Assumptions { first_line, count: count @ 1.. } = self.inherited_barcodes {
            let warning =
                format!("variants without a barcode ({count}) get their product's: a till asks which is meant");
            self.feed.oddity(first_line, warning);
        }
    }

    /// A file may remove all items, or all barcodes, only if it brings others afterwards (DS-7).
    fn cancel_empty_replacements(&mut self) {
        if self.removals.all_items > self.last_sellable_at {
            self.removals.all_items = 0;
            self.feed.oddity(0, "the file removes all items and brings none to sell; they are kept".to_owned());
        }
        if self.removals.all_barcodes > self.last_barcode_at {
            self.removals.all_barcodes = 0;
            self.feed.oddity(0, "the file removes all barcodes and brings none to sell; they are kept".to_owned());
        }
    }
}

/// The commonest rate in the file and in samples of the catalogue and of the items that wait for a price.
async fn commonest_rate(database: &Database, options: &RecordOptions) -> anyhow::Result<VatRate> {
    let mut counts = options.stated_rates.clone();
    for dataset in [ITEMS, WAITING] {
        for row in CatalogueScan::default().next_rows(&database.reader, dataset).await?.unwrap_or_default() {
            if let StagedItem { item: Some(item), awaits_vat: false, .. } = stage_stored_row(dataset, row.body)? {
                *counts.entry(item.vat).or_default() += 1;
            }
        }
    }
    Ok(counts.into_iter().max_by_key(|(_, count)| *count).map_or(VatRate::None, |(rate, _)| rate))
}

/// Decodes a row of the catalogue or of the waiting items.
fn stage_stored_row(dataset: &str, body: Vec<u8>) -> anyhow::Result<StagedItem> {
    if dataset == WAITING {
        let (item, awaits_vat) = from_body(&body)?;
        return Ok(StagedItem { item: Some(item), awaits_vat, was_waiting: true, ..StagedItem::default() });
    }
    Ok(StagedItem { item: Some(from_body(&body)?), before: Some(body.into()), ..StagedItem::default() })
}
