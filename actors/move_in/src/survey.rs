//! Reads all waiting files and makes the proof, without changing anything.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use db::Executor;
use domain::ids::StoreId;
use domain::promotion::Promotion;
use domain::quantity::Unit;
use imports::{FileOptions, FilePhase, FlowError, ImportFlow, ImportReport, Importer, SentFile};
use link::datasets;
use messages::v1::business::BUSINESS;
use messages::v1::catalogue::ITEMS;
use messages::v1::promotions::{PRICES, PROMOTIONS};
use messages::v1::settings::{TILL_SETTINGS, TaxRules};
use program::items::{ItemOrigin, StorePrices};
use program::taxes::{TaxSections, read_tax_sections};
use sea_orm::DbErr;
use tokio::time::Instant;
use trade::past::PastReceipt;

use crate::catalogue::ItemLookup;
use crate::files::blocking;
use crate::opening_stock::{ItemRows, OpeningContext, STOCK, StockImporter, price_shop};
use crate::origins::GoodsMemory;
use crate::pictures::{self, PictureSource};
use crate::places::StoreChoices;
use crate::ports::{FileRequest, ItemsOfFile};
use crate::proof::fixes::add_prices;
use crate::proof::{ChainRules, Proof, ProofSample};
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
    versions: [u64; 5],
}

impl SurveyStamp {
    pub(crate) async fn read(db: &dyn Executor, state: &MoveState) -> Result<SurveyStamp, DbErr> {
        let mut versions = [0; 5];
        for (version, dataset) in versions.iter_mut().zip([ITEMS, TILL_SETTINGS, PROMOTIONS, PRICES, BUSINESS]) {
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
    fn of(file: &MoveFile, mut report: ImportReport, mut tally: ContentTally) -> FilePart {
        if let Some(example) = doubtful_letters(&report) {
            report.warn("guessed-encoding", "", example);
            tally.warnings += 1;
        }
        FilePart { file: file.id.clone(), is_stock_of_items: false, report: Some(report), tally }
    }

    pub(crate) fn is_ready(&self) -> bool {
        self.report.as_ref().is_none_or(|report| report.phase == FilePhase::Previewed)
    }
}

/// Returns a cell with letters that depend on the encoding, if that was only guessed.
fn doubtful_letters(report: &ImportReport) -> Option<String> {
    let is_guessed = report.source.starts_with("CSV") && !report.source.contains("UTF");
    let mut cells = (0..report.columns.all.len()).flat_map(|at| report.first_values(at));
    let has_own_letters = |text: &&str| text.chars().any(|letter| !letter.is_ascii() && letter.is_alphabetic());
    cells
        .find(has_own_letters)
        .filter(|_| is_guessed && report.options.sheet_options().encoding.is_none())
        .map(str::to_owned)
}

struct SurveyedSales {
    /// The reading depends on nothing else.
    basis: String,
    part: FilePart,
    sample: ProofSample,
}

/// The import of items warns that it ignores these columns, and that documents override its prices. But
/// the move reads them with the stock.
pub(crate) fn drop_warnings_of_shop_prices(report: &mut ImportReport) {
    let system = report.system;
    for note in report.notes.iter_mut().filter(|note| note.kind == "unread-price") {
        note.count -= note.examples.extract_if(.., |heading| price_shop(system, heading).is_some()).count() as u64;
    }
    let has_shop_prices = report.columns.all.iter().any(|column| price_shop(system, &column.name).is_some());
    report.notes.retain(|note| note.count > 0 && !(has_shop_prices && note.kind == "price-overridden"));
}

pub(crate) fn item_tally(report: &ImportReport) -> ContentTally {
    let mut tally = ContentTally::of_rows(MovedContent::Items, report);
    tally.leave_out("skipped", count_of(report, &["skipped", "only-code"]), Default::default());
    tally.changed = report.updated;
    let is_of_stock = |name: &str| {
        STOCK.headings().meaning(name).is_some_and(|meaning| meaning.field.is_some())
            || price_shop(report.system, name).is_some()
    };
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
            system: items.report.system,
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
        earlier_prices: &StorePrices,
    ) -> OpeningContext {
        let currency = self.clock.directory().currency().map(|currency| currency.code.as_str());
        OpeningContext {
            items: items.clone(),
            stores: stores.clone(),
            item_rows: rows.map(Arc::new),
            earlier_prices: earlier_prices.clone(),
            currency,
        }
    }

    pub(crate) fn sales_context(&self, items: &ItemLookup, stores: &StoreChoices, taxes: &TaxRules) -> SalesContext {
        SalesContext {
            stores: stores.clone(),
            clock: self.clock.clone(),
            prices: taxes.price_vat,
            usual_rate: items.usual_rate(taxes),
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
        let GoodsMemory { mut origins, prices: earlier_prices } = self.goods_memory(&items).await?;
        for file in state.waiting(FileKind::Items) {
            let mut read =
                self.ports.import_items("", self.request(file, WorkStage::Checking).await?, origins.clone()).await?;
            // These rows are not saved yet, so a later file must be read whole.
            for (id, origin) in read.origins.drain() {
                Arc::make_mut(&mut origins).entry(id).or_insert(ItemOrigin { cells: Vec::new(), ..origin });
            }
            propose_keys(&mut read.report);
            drop_warnings_of_shop_prices(&mut read.report);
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

        items.learn_skus(&origins);
        let items = Arc::new(items);
        let mut prices = StorePrices::new();
        let mut sources = self.picture_sources().await?;
        for (file, rows) in with_stock.into_iter().chain(state.waiting(FileKind::Stock).map(|file| (file, None))) {
            parts.push(
                self.survey_stock(
                    file,
                    self.stock_context(&items, &stores, rows, &earlier_prices),
                    &mut sources,
                    &mut prices,
                )
                .await?,
            );
        }
        state.fixes.iter().for_each(|fix| fix.apply_to_prices(&mut prices));
        for file in state.waiting(FileKind::Customers) {
            let earlier = self.earlier_imports().await?;
            let mut report =
                self.ports.import_customers("", self.request(file, WorkStage::Checking).await?, earlier).await?;
            ask_more(&mut report, customers::propose_columns);
            let tally = customers::tally(&report);
            parts.push(FilePart::of(file, report, tally));
        }
        let mut taxes = read_tax_sections(db).await?;
        state.fixes.iter().for_each(|fix| fix.apply_to_taxes(&mut taxes));
        let of_chain = taxes.get(&None).cloned().unwrap_or_default();
        let mut sales = Vec::new();
        for file in state.waiting(FileKind::Sales) {
            sales.push(self.survey_sales(file, self.sales_context(&items, &stores, &of_chain), earlier).await?);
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

        let proof = self.prove(items, taxes, prices, &sales).await?;
        let linked = BTreeSet::from_iter(sources.iter().filter(|it| it.is_linked()).map(|it| &it.item));
        Ok(FileSurvey { stamp, made: Instant::now(), parts, proof, linked_pictures: linked.len() as u64, sales })
    }

    async fn survey_stock(
        &self,
        file: &MoveFile,
        context: OpeningContext,
        sources: &mut Vec<PictureSource>,
        prices: &mut StorePrices,
    ) -> Result<FilePart, FlowError> {
        let is_stock_of_items = context.item_rows.is_some();
        let flow = self.flow(StockImporter { context, mover: None }, "");
        let mut report = flow.new_report(&file.name, file.options_of_stock())?;
        let list = flow.check(self.content_of(file, WorkStage::Checking).await?, &mut report).await?;
        let mut tally = ContentTally::new(MovedContent::Stock, FileAndOurs::default());
        if let Some(list) = list {
            sources.extend(list.pictures);
            add_prices(prices, list.prices);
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
        let SalesContext { stores, prices, usual_rate, .. } = &context;
        let basis = format!("{} {:?} {stores:?} {prices:?} {usual_rate:?} {business}", file.id, file.options);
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
        prices_of_files: StorePrices,
        sales: &[Arc<SurveyedSales>],
    ) -> Result<Proof, FlowError> {
        self.begin_stage(WorkStage::Proving, "");
        let mut sample = self.stored_sample().await?;
        let published = self.ports.promotions().await?;
        let now = self.clock.now().naive_local();
        let weight_unit = self.clock.directory().country().map_or(Unit::Kilogram, |country| country.weight_unit);
        let sales = sales.to_vec();
        let known = items.clone();
        let gather = move || {
            sales.iter().flat_map(|sales| sales.sample.receipts()).for_each(|receipt| sample.add(receipt.clone()));
            let mut sold = BTreeMap::<String, BTreeSet<String>>::new();
            for receipt in sample.receipts() {
                let items = receipt.lines.iter().filter_map(|line| known.sold_as(&line.code, &line.name));
                sold.entry(receipt.store.clone()).or_default().extend(items.map(|item| item.code.0.clone()));
            }
            Ok((sample, sold))
        };
        let (sample, sold) = blocking(gather).await?;
        let mut prices = self.ports.store_prices(&sold).await?;
        add_prices(&mut prices, prices_of_files);

        blocking(move || {
            let mut promotions = BTreeMap::new();
            for id in sold.keys().filter_map(|store| store.parse::<StoreId>().ok()) {
                // An old receipt has no number here, so it cannot be the lucky one.
                let running = published.of_store(&id).filter(|it| it.runs_at(now) && !it.asks("receipt"));
                let timeless = running.map(|promotion| Promotion { from: None, until: None, ..promotion.clone() });
                promotions.insert(id.to_string(), Vec::from_iter(timeless));
            }
            let receipts = Vec::from_iter(sample.receipts().filter(|_| !items.all().is_empty()));
            Ok(Proof::of(
                &receipts,
                &ChainRules { items: &items, taxes: &taxes, prices: &prices, promotions: &promotions, weight_unit },
            ))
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
            values.len() > 2 && BTreeSet::from_iter(&values).len() == values.len() && !barcodes.contains(at)
        });
        for (field, columns) in [("barcodes", barcodes), ("code", codes)] {
            if report.system.is_none() && !columns.is_empty() {
                report.ask_about_missing(field, &columns);
            }
        }
    });
}
