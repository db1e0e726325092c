//! Reads all waiting files and makes the proof, without changing anything.

use std::collections::BTreeMap;
use std::sync::Arc;

use db::Executor;
use domain::ids::StoreId;
use domain::promotion::Promotion;
use domain::quantity::Unit;
use imports::{FileOptions, FilePhase, FlowError, ImportFlow, ImportReport, Importer, SentFile};
use link::datasets;
use messages::v1::business::BUSINESS;
use messages::v1::catalogue::ITEMS;
use messages::v1::promotions::PROMOTIONS;
use messages::v1::settings::{SettingsSection, TILL_SETTINGS, TaxRules};
use program::taxes::rules_at_store;
use sea_orm::DbErr;
use tokio::time::Instant;
use trade::past::PastReceipt;

use crate::catalogue::ItemLookup;
use crate::files::blocking;
use crate::opening_stock::{ItemRows, OpeningContext, STOCK, StockImporter};
use crate::pictures::{self, PictureSource};
use crate::places::StoreChoices;
use crate::ports::{FileRequest, ItemsOfFile};
use crate::proof::{Proof, ProofRules, ProofSample};
use crate::recognition::FileKind;
use crate::sales::{SalesContext, SalesImporter};
use crate::state::{MoveFile, MoveState};
use crate::tally::{ContentTally, FileAndOurs, MovedContent, count_of};
use crate::worker::{MoveDesk, WorkStage};
use crate::{customers, files};

const HISTORY_PAGE: usize = 1_000;
const HISTORY_PAGES_MAX: usize = 100;

/// A survey holds while all of these stay the same.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SurveyStamp {
    revision: i64,
    versions: [u64; 4],
}

impl SurveyStamp {
    pub(crate) async fn read(db: &dyn Executor, state: &MoveState) -> Result<SurveyStamp, DbErr> {
        let mut versions = [0; 4];
        for (version, dataset) in versions.iter_mut().zip([ITEMS, TILL_SETTINGS, PROMOTIONS, BUSINESS]) {
            *version = datasets::version(db, dataset).await?;
        }
        Ok(SurveyStamp { revision: state.revision, versions })
    }
}

pub(crate) struct FileSurvey {
    pub(crate) stamp: SurveyStamp,
    pub(crate) made: Instant,
    pub(crate) parts: Vec<FilePart>,
    pub(crate) proof: Proof,
    /// So many items have the address of a picture.
    pub(crate) linked_pictures: u64,
    /// Sales take longest to read, so the next survey takes those over whose choices are the same.
    sales: Vec<Arc<SurveyedSales>>,
}

/// It is what one reading of a waiting file has found. A file of items is read twice.
#[derive(Clone)]
pub(crate) struct FilePart {
    pub(crate) file: String,
    pub(crate) is_stock_of_items: bool,
    /// An archive of pictures has none.
    pub(crate) report: Option<ImportReport>,
    pub(crate) tally: ContentTally,
}

impl FilePart {
    fn of(file: &MoveFile, report: ImportReport, tally: ContentTally) -> FilePart {
        FilePart { file: file.id.clone(), is_stock_of_items: false, report: Some(report), tally }
    }

    pub(crate) fn is_ready(&self) -> bool {
        self.report.as_ref().is_none_or(|report| report.phase == FilePhase::Previewed)
    }
}

struct SurveyedSales {
    /// The reading depends on nothing else.
    basis: String,
    part: FilePart,
    sample: ProofSample,
}

/// The taxes of the chain and those that stores have of their own, as they are stored.
pub(crate) struct TaxSections(pub(crate) BTreeMap<Option<StoreId>, TaxRules>);

impl TaxSections {
    pub(crate) async fn read(db: &dyn Executor) -> Result<TaxSections, DbErr> {
        let mut sections = BTreeMap::new();
        let mut after = None;
        loop {
            let page = datasets::encoded::page(db, TILL_SETTINGS, TaxRules::NAME, after.as_deref(), 1_000).await?;
            let Some(last) = page.last() else { return Ok(TaxSections(sections)) };
            after = Some(last.key.clone());
            for row in page {
                let store = row.key.strip_prefix(TaxRules::NAME).and_then(|rest| rest.strip_prefix('/')?.parse().ok());
                if store.is_some() || row.key == TaxRules::NAME {
                    let rules =
                        messages::codec::from_body(&row.body).map_err(|error| DbErr::Custom(error.to_string()))?;
                    sections.insert(store, rules);
                }
            }
        }
    }

    pub(crate) fn of_chain(&self) -> TaxRules {
        self.0.get(&None).cloned().unwrap_or_default()
    }

    pub(crate) fn apply_fixes(&mut self, state: &MoveState) {
        self.0.entry(None).or_default();
        for (store, rules) in &mut self.0 {
            state.fixes.iter().for_each(|fix| fix.apply_to_taxes(store.as_ref(), rules));
        }
    }
}

pub(crate) fn item_tally(report: &ImportReport) -> ContentTally {
    let mut tally = ContentTally::of_rows(MovedContent::Items, report);
    tally.leave_out("skipped", count_of(report, &["skipped", "only-code"]), Default::default());
    let is_of_stock = |name: &str| STOCK.headings().meaning(name).is_some_and(|meaning| meaning.field.is_some());
    let unread = report.ignored_columns().into_iter().filter(|name| !is_of_stock(name));
    tally.leave_out("columns", unread.count() as u64, Default::default());
    tally
}

impl ItemRows {
    pub(crate) fn of(items: &ItemsOfFile) -> ItemRows {
        let columns = &items.report.columns.all;
        // Whatever the items' import has found in a column of its own, the owner may still have stock or costs there.
        let is_used = |at: &usize| columns[*at].field.is_some() || columns[*at].is_doubtful;
        ItemRows {
            codes: items.by_line.iter().map(|(line, item)| (*line, item.code.0.clone())).collect(),
            used_columns: (0..columns.len()).filter(is_used).collect(),
            is_known_export: items.report.system.is_some(),
            has_minor_prices: items.has_minor_prices,
        }
    }
}

impl MoveFile {
    /// The stock of a file of items is read from the same worksheet, in the same encoding.
    pub(crate) fn options_of_stock(&self) -> FileOptions {
        if self.kind != Some(FileKind::Items) {
            return self.options.clone();
        }
        let sheets::SheetOptions { encoding, sheet } = self.options.sheet_options();
        FileOptions { encoding, sheet, ..self.stock_options.clone() }
    }
}

impl MoveDesk {
    pub(crate) fn flow<'a, I: Importer>(&'a self, importer: I, who: &'a str) -> ImportFlow<'a, I> {
        ImportFlow { database: &self.database, importer, who, now_ms: self.clock.now_ms() }
    }

    pub(crate) async fn content_of(&self, file: &MoveFile, stage: WorkStage) -> Result<SentFile, FlowError> {
        self.begin_stage(stage, &file.name);
        files::load(&self.database.reader, &self.folder, &file.id).await
    }

    pub(crate) async fn request(&self, file: &MoveFile, stage: WorkStage) -> Result<FileRequest, FlowError> {
        let options = FileOptions { preview: stage == WorkStage::Checking, ..file.options.clone() };
        Ok(FileRequest { name: file.name.clone(), file: self.content_of(file, stage).await?, options })
    }

    pub(crate) fn stock_context(
        &self,
        items: &Arc<ItemLookup>,
        stores: &StoreChoices,
        rows: Option<ItemRows>,
    ) -> OpeningContext {
        let currency = self.clock.directory().currency().map(|currency| currency.code.as_str());
        OpeningContext { items: items.clone(), stores: stores.clone(), item_rows: rows.map(Arc::new), currency }
    }

    pub(crate) fn sales_context(&self, stores: &StoreChoices, taxes: &TaxRules) -> SalesContext {
        SalesContext {
            stores: stores.clone(),
            clock: self.clock.clone(),
            prices: taxes.price_vat,
            progress: self.progress.clone(),
        }
    }

    pub(crate) async fn survey(
        &self,
        state: &MoveState,
        earlier: Option<&FileSurvey>,
    ) -> Result<FileSurvey, FlowError> {
        let db = &self.database.reader;
        let stamp = SurveyStamp::read(db, state).await?;
        let stores = StoreChoices::read(db, &self.clock.directory(), state).await?;
        let mut items = ItemLookup::read(db).await?;
        let mut parts = Vec::new();
        let mut with_stock = Vec::new();
        for file in state.waiting(FileKind::Items) {
            let mut read = self.ports.import_items("", self.request(file, WorkStage::Checking).await?).await?;
            propose_keys(&mut read.report);
            if read.report.phase == FilePhase::Previewed {
                with_stock.push((file, Some(ItemRows::of(&read))));
            }
            read.by_line.into_values().for_each(|item| items.put(item));
            let tally = item_tally(&read.report);
            parts.push(FilePart::of(file, read.report, tally));
        }
        for fix in &state.fixes {
            fix.apply_to_items(&mut items);
        }

        let items = Arc::new(items);
        let mut sources = self.picture_sources().await?;
        for (file, rows) in with_stock.into_iter().chain(state.waiting(FileKind::Stock).map(|file| (file, None))) {
            parts.push(self.survey_stock(file, self.stock_context(&items, &stores, rows), &mut sources).await?);
        }
        for file in state.waiting(FileKind::Customers) {
            let mut report =
                self.ports.import_customers("", self.request(file, WorkStage::Checking).await?, None).await?;
            ask_more(&mut report, customers::propose_columns);
            let tally = customers::tally(&report);
            parts.push(FilePart::of(file, report, tally));
        }
        let mut taxes = TaxSections::read(db).await?;
        taxes.apply_fixes(state);
        let mut sales = Vec::new();
        for file in state.waiting(FileKind::Sales) {
            sales.push(self.survey_sales(file, self.sales_context(&stores, &taxes.of_chain()), earlier).await?);
        }
        parts.extend(sales.iter().map(|sales| sales.part.clone()));
        let sources = Arc::new(sources);
        for file in state.waiting(FileKind::Pictures) {
            let archive = self.content_of(file, WorkStage::Checking).await?;
            let items = items.clone();
            let sources = sources.clone();
            let tally = pictures::tally(&blocking(move || pictures::match_archive(&archive, &items, &sources)).await?);
            parts.push(FilePart { file: file.id.clone(), is_stock_of_items: false, report: None, tally });
        }

        let proof = self.prove(items, taxes, &sales).await?;
        let linked =
            std::collections::BTreeSet::from_iter(sources.iter().filter(|it| it.is_linked()).map(|it| &it.item));
        Ok(FileSurvey { stamp, made: Instant::now(), parts, proof, linked_pictures: linked.len() as u64, sales })
    }

    async fn survey_stock(
        &self,
        file: &MoveFile,
        context: OpeningContext,
        sources: &mut Vec<PictureSource>,
    ) -> Result<FilePart, FlowError> {
        let is_stock_of_items = context.item_rows.is_some();
        let flow = self.flow(StockImporter { context, mover: None }, "");
        let mut report = flow.new_report(&file.name, file.options_of_stock())?;
        let list = flow.check(self.content_of(file, WorkStage::Checking).await?, &mut report).await?;
        let mut tally = ContentTally::new(MovedContent::Stock, FileAndOurs::default());
        if let Some(list) = list {
            sources.extend(list.pictures);
            tally = list.tally;
        }
        Ok(FilePart { is_stock_of_items, ..FilePart::of(file, report, tally) })
    }

    async fn survey_sales(
        &self,
        file: &MoveFile,
        context: SalesContext,
        earlier: Option<&FileSurvey>,
    ) -> Result<Arc<SurveyedSales>, FlowError> {
        let business = datasets::version(&self.database.reader, BUSINESS).await?;
        let basis = format!("{} {:?} {:?} {:?} {business}", file.id, file.options, context.stores, context.prices);
        if let Some(same) = earlier.iter().flat_map(|survey| &survey.sales).find(|sales| sales.basis == basis) {
            return Ok(same.clone());
        }
        let flow = self.flow(SalesImporter { context, mover: None }, "");
        let mut report = flow.new_report(&file.name, file.options.clone())?;
        let read = flow.check(self.content_of(file, WorkStage::Checking).await?, &mut report).await?;
        let empty = || (ContentTally::new(MovedContent::Sales, FileAndOurs::default()), ProofSample::default());
        let (tally, sample) = read.map_or_else(empty, |sales| (sales.tally, sales.sample));
        Ok(Arc::new(SurveyedSales { basis, part: FilePart::of(file, report, tally), sample }))
    }

    async fn stored_sample(&self) -> Result<ProofSample, DbErr> {
        let mut sample = ProofSample::default();
        let mut before = None;
        for _ in 0..HISTORY_PAGES_MAX {
            let page = trade::past::newest(&self.database.reader, before.as_deref(), HISTORY_PAGE).await?;
            before = page.last().filter(|oldest| !sample.is_too_old(oldest)).map(PastReceipt::reference);
            page.into_iter().for_each(|receipt| sample.add(receipt));
            if before.is_none() {
                break;
            }
        }
        Ok(sample)
    }

    async fn prove(
        &self,
        items: Arc<ItemLookup>,
        taxes: TaxSections,
        sales: &[Arc<SurveyedSales>],
    ) -> Result<Proof, FlowError> {
        self.begin_stage(WorkStage::Proving, "");
        let mut sample = self.stored_sample().await?;
        let published = self.ports.promotions().await?;
        let now = self.clock.now().naive_local();
        let weight_unit = self.clock.directory().country().map_or(Unit::Kilogram, |country| country.weight_unit);
        let sales = sales.to_vec();
        blocking(move || {
            sales.iter().flat_map(|sales| sales.sample.receipts()).for_each(|receipt| sample.add(receipt.clone()));
            let mut by_section = BTreeMap::<Option<StoreId>, Vec<&PastReceipt>>::new();
            let mut promotions = BTreeMap::new();
            for receipt in sample.receipts() {
                let store = receipt.store.parse::<StoreId>().ok();
                if let Some(id) = store.as_ref().filter(|_| !promotions.contains_key(&receipt.store)) {
                    // An old receipt has no number here, so it cannot be the lucky one.
                    let running = published.of_store(id).filter(|it| it.runs_at(now) && !it.asks("receipt"));
                    let timeless = running.map(|promotion| Promotion { from: None, until: None, ..promotion.clone() });
                    promotions.insert(receipt.store.clone(), Vec::from_iter(timeless));
                }
                by_section
                    .entry(Some(store).filter(|it| taxes.0.contains_key(it)).flatten())
                    .or_default()
                    .push(receipt);
            }
            let mut proof = Proof::default();
            for (store, receipts) in by_section.into_iter().filter(|_| !items.all().is_empty()) {
                let own = store.as_ref().and_then(|_| taxes.0.get(&store)).cloned();
                let taxes = &rules_at_store(taxes.of_chain(), own);
                proof.add(&receipts, &ProofRules { items: &items, taxes, store, promotions: &promotions, weight_unit });
            }
            Ok(proof)
        })
        .await
    }
}

/// Lets `ask` add questions to a report that another feature has made. They explain why its columns were of no use.
fn ask_more(report: &mut ImportReport, ask: fn(&mut ImportReport)) {
    ask(report);
    if report.has_open_questions() {
        report.phase = FilePhase::Asking;
        report.failure = None;
    }
}

/// Barcodes and codes under an unknown heading would be lost without a word.
fn propose_keys(report: &mut ImportReport) {
    ask_more(report, |report| {
        let is_barcode = |text: &str| domain::barcode::looks_like_gtin(text.trim_start_matches('\''));
        let barcodes = report.unknown_columns(is_barcode);
        let mut codes =
            report.unknown_columns(|text| text.contains(char::is_numeric) && !text.contains([' ', '.', ',', '/', ':']));
        codes.retain(|at| {
            let values = report.first_values(*at);
            values.len() > 2
                && std::collections::BTreeSet::from_iter(&values).len() == values.len()
                && !barcodes.contains(at)
        });
        for (field, columns) in [("barcodes", barcodes), ("code", codes)] {
            if report.system.is_none() && !columns.is_empty() {
                report.ask_about_missing(field, &columns);
            }
        }
    });
}
