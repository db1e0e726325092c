//! Plans the changes to items: merges the records of each item, then compares the result with the catalogue.

mod compare;
mod merge;

use std::collections::HashMap;

use chrono::NaiveDateTime;
use db::database::Database;
use domain::tax::TaxClass;
use domain::vat::VatRate;
use link::datasets::{self, encoded, local};
use messages::codec::from_body;
use messages::v1::catalogue::ITEMS;
use messages::v1::exchange::{ImportCounts, RecordFeed};
use sea_orm::DbErr;

use super::removals::Removals;
use super::stage::{StagedItem, StagingDatabase};
use super::{RecordOptions, WAITING};
use crate::browse::CatalogueScan;
use crate::import::BLOCK_ROWS;
use crate::import::items::commonest_vat;
use crate::import::plan::ImportPlan;
use crate::publisher::PublisherPorts;
use crate::schedule::SCHEDULES;
use crate::tax_classes::TaxClasses;

/// A dataset that no link carries: the names of partners' groups by their ids.
const GROUPS: &str = "partner_groups";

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
    assumed_vat: Option<AssumedVat>,
    groups: HashMap<String, String>,
    removals: Removals,
    /// This is the position of the current record, as in [`StagedItem`].
    position: u64,
    /// This is the position of the last record that left an item on sale.
    last_sellable_at: u64,
    /// This is the position of the last record that gave a barcode.
    last_barcode_at: u64,
    /// The key is the hash of the barcode.
    new_barcodes: HashMap<u64, NewBarcode>,
    counts: ImportCounts,
}

/// Fills the plan. Items that cannot be sold yet are stored at once, unless this is a preview.
pub(super) async fn plan(
    ports: &PublisherPorts,
    feed: &mut dyn RecordFeed,
    options: &RecordOptions,
    plan: &mut ImportPlan,
) -> anyhow::Result<ImportCounts> {
    let mut goods = GoodsImport::new(ports, feed, options).await?;
    while let Some(records) = goods.feed.next(BLOCK_ROWS)? {
        goods.merge_block(records).await?;
    }
    goods.warn_of_assumed_vat();
    goods.cancel_empty_replacements();

    goods.compare_all(plan).await?;
    Ok(goods.counts)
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
        let sample = CatalogueScan::default().next(&database.reader).await?.unwrap_or_default();
        let classes = TaxClasses::read(&database.reader).await?;
        let default_rate = options.default_vat.or(classes.all().first().map(TaxClass::rate));

        Ok(GoodsImport {
            database,
            feed,
            options,
            stage: StagingDatabase::new().await?,
            now: clock.now().naive_local(),
            has_schedules: datasets::version(&database.reader, SCHEDULES).await? > 0,
            fallback_vat: default_rate.unwrap_or_else(|| commonest_vat(sample)),
            classes,
            assumed_vat: None,
            groups: HashMap::new(),
            removals: Removals::default(),
            position: 0,
            last_sellable_at: 0,
            last_barcode_at: 0,
            new_barcodes: HashMap::new(),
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

    fn warn_of_assumed_vat(&self) {
        let Some(AssumedVat { first_line, count }) = self.assumed_vat else { return };
        let rate = self.fallback_vat;
        self.feed.oddity(first_line, format!("new items without a VAT rate ({count}) get VAT {rate}: see default_vat"));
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

/// Decodes a row of the catalogue or of the waiting items.
fn stage_stored_row(dataset: &str, body: Vec<u8>) -> anyhow::Result<StagedItem> {
    if dataset == WAITING {
        let (item, awaits_vat) = from_body(&body)?;
        return Ok(StagedItem { item: Some(item), awaits_vat, was_waiting: true, ..StagedItem::default() });
    }
    Ok(StagedItem { item: Some(from_body(&body)?), before: Some(body.into()), ..StagedItem::default() })
}
