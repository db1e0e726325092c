//! Carries a move out, or takes it back. Each stage can be repeated (MI-2), and the files count as moved only at the end.

mod people;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use chrono::Days;
use db::json::from_json;
use imports::{FilePhase, FlowError, ImportReport, ImportWords, Importer, SentFile};
use messages::v1::settings::TaxRules;
use program::items::StorePrices;
use program::taxes::read_tax_sections;
use uuid::Uuid;

use crate::catalogue::ItemLookup;
use crate::customers::CustomerClues;
use crate::files::{self, blocking, unreadable};
use crate::opening_stock::{ItemRows, OpeningList, StockImporter};
use crate::origins::GoodsMemory;
use crate::pictures::{self, PictureSource};
use crate::places::StoreChoices;
use crate::proof::fixes::add_prices;
use crate::recognition::FileKind;
use crate::sales::naming::{OwnRates, SaleNamer};
use crate::sales::{SALES, SalesImporter, SalesOfFile};
use crate::state::{LinkedPictures, MoveFile, MoveState, MoveTask, MoveTaskKind, MoveUndo, MovedFile, ReplacedTaxes};
use crate::survey::{drop_warnings_of_shop_prices, item_tally};
use crate::tally::ContentTally;
use crate::worker::{MoveDesk, WorkProgress, WorkStage};

/// The addresses of pictures are stored like a file with this id, since the owner may ask for them later.
const PICTURE_SOURCES: &str = "picture-sources";
const GOODS_BEFORE: &str = "goods-before";
const CUSTOMERS_SNAPSHOT: &str = "customers-snapshot";

pub(crate) struct Mover<'a> {
    pub(crate) desk: &'a MoveDesk,
    pub(crate) task: &'a MoveTask,
    pub(crate) words: ImportWords,
    remarks: RefCell<Vec<String>>,
    /// The stages fill these for those after them.
    found: RefCell<FoundOnTheWay>,
}

#[derive(Default)]
struct FoundOnTheWay {
    items: Arc<ItemLookup>,
    customers: Arc<CustomerClues>,
    taxes: TaxRules,
    pictures: Vec<PictureSource>,
    prices: StorePrices,
    /// It is that of the file that was applied last.
    tally: Option<ContentTally>,
    moved: BTreeMap<String, MovedFile>,
}

impl MoveDesk {
    pub(crate) async fn picture_sources(&self) -> Result<Vec<PictureSource>, FlowError> {
        self.read_record(PICTURE_SOURCES).await
    }

    /// Drops what only an undo needs, since the business has begun to sell or a month has passed.
    pub(crate) async fn make_final(&self, state: &MoveState) -> Result<(), FlowError> {
        let mark = |state: &mut MoveState| {
            state.undo = None;
            state.files.iter_mut().filter_map(|file| file.moved.as_mut()).for_each(|moved| moved.is_kept = false);
            Ok(())
        };
        self.ports.keep_items().await?;
        let records = state.undo.iter().flat_map(|undo| undo.stock_records.iter().chain(&undo.picture_records));
        for id in state.files.iter().filter(|file| file.moved.is_some()).map(|file| &file.id).chain(records) {
            files::delete(&self.database, id).await?;
        }
        files::delete(&self.database, CUSTOMERS_SNAPSHOT).await?;
        files::delete(&self.database, GOODS_BEFORE).await?;
        MoveState::change(&self.database, mark).await.map(drop)
    }
}

impl<'a> Mover<'a> {
    pub(crate) fn new(desk: &'a MoveDesk, task: &'a MoveTask) -> Mover<'a> {
        Mover {
            desk,
            task,
            words: SALES.words(task.language()),
            remarks: RefCell::default(),
            found: RefCell::default(),
        }
    }

    pub(crate) fn remark(&self, key: &str, args: &[(&'static str, String)]) {
        self.remarks.borrow_mut().push(self.words.text(key, args));
    }

    async fn change(&self, edit: impl Fn(&mut MoveState)) -> Result<MoveState, FlowError> {
        let infallible = |state: &mut MoveState| {
            edit(state);
            Ok(())
        };
        MoveState::change(&self.desk.database, infallible).await
    }

    pub(crate) async fn keep_record(
        &self,
        record: Vec<u8>,
        list: fn(&mut MoveUndo) -> &mut Vec<String>,
    ) -> Result<(), FlowError> {
        let id = format!("undo-{}", Uuid::now_v7());
        files::store(&self.desk.database, &id, &SentFile::InMemory(record)).await?;
        self.change(|state| state.undo.iter_mut().for_each(|undo| list(undo).push(id.clone()))).await.map(drop)
    }

    /// Ends the task, whether or not it has succeeded.
    pub(crate) async fn end(&self, failure: Option<FlowError>) -> Result<(), FlowError> {
        let failure = failure.map(|error| error.phrase(&SALES).in_language(self.task.language()).to_owned());
        let end = |state: &mut MoveState| {
            state.task = None;
            state.failure.clone_from(&failure);
            state.remarks.clone_from(&self.remarks.borrow());
        };
        self.change(end).await.map(drop)
    }

    pub(crate) async fn run(&self, state: &MoveState) -> Result<(), FlowError> {
        match self.task.kind {
            MoveTaskKind::Move => self.move_in(state).await,
            MoveTaskKind::Undo => self.undo(state).await,
            MoveTaskKind::RemoveHistory => self.remove_history().await,
        }
    }

    async fn begin(&self, state: &MoveState, memory: &GoodsMemory) -> Result<(), FlowError> {
        if state.undo.is_some() {
            return Ok(());
        }
        self.desk.replace_record(GOODS_BEFORE, memory).await?;
        let db = &self.desk.database.reader;
        let now = self.desk.clock.now();
        let counted_since = self.desk.clock.today() - Days::new(2);
        let undo = MoveUndo {
            began_ms: now.timestamp_millis(),
            reference: format!("move-in {}", now.format("%Y-%m-%d %H:%M:%S")),
            counted_since,
            receipts_before: MoveUndo::count_receipts(db, counted_since, None).await?,
            had_history: trade::past::totals(db).await?.receipts > 0,
            ..MoveUndo::default()
        };
        self.change(|state| state.undo = Some(undo.clone())).await.map(drop)
    }

    /// Notes a file that is in, or stops the move with the reason why it is not (MI-1).
    fn note_moved(&self, file: &MoveFile, report: &ImportReport, tally: Option<ContentTally>) -> Result<(), FlowError> {
        if report.phase != FilePhase::Done {
            let obstacle = |words: &ImportWords| report.obstacle(words).unwrap_or_else(|| report.summary(words));
            return Err(FlowError::Stopped(report.kind.phrase(obstacle)));
        }
        let mut found = self.found.borrow_mut();
        let tally = tally.or(found.tally.take());
        let blank = || MovedFile { tallies: Vec::new(), system: report.system.map(str::to_owned), is_kept: true };
        found.moved.entry(file.id.clone()).or_insert_with(blank).tallies.extend(tally);
        Ok(())
    }

    async fn import(&self, importer: impl Importer, file: &MoveFile, stage: WorkStage) -> Result<(), FlowError> {
        let flow = self.desk.flow(importer, &self.task.who);
        let options = if stage == WorkStage::Stock { file.options_of_stock() } else { file.options.clone() };
        let mut report = flow.new_report(&file.name, options)?;
        if let Some(plan) = flow.check(self.desk.content_of(file, stage).await?, &mut report).await? {
            flow.save(plan, &mut report).await?;
        }
        self.note_moved(file, &report, None)
    }

    async fn move_in(&self, state: &MoveState) -> Result<(), FlowError> {
        let desk = self.desk;
        let mut memory = desk.goods_memory(&ItemLookup::read(&desk.database.reader).await?).await?;
        self.begin(state, &memory).await?;
        let mut with_stock = Vec::new();
        for file in state.waiting(FileKind::Items) {
            let request = desk.request(file, WorkStage::Items).await?;
            let mut read = desk.ports.import_items(&self.task.who, request, memory.origins.clone()).await?;
            drop_warnings_of_shop_prices(&mut read.report);
            self.note_moved(file, &read.report, Some(item_tally(&read.report)))?;
            with_stock.push((file, Some(ItemRows::of(&read))));
            Arc::make_mut(&mut memory.origins).extend(read.origins.drain());
            desk.keep_goods_memory(&memory).await?;
        }
        let mut items = self.make_fixes(state).await?;
        items.learn_skus(&memory.origins);
        let items = Arc::new(items);
        let taxes = read_tax_sections(&desk.database.reader).await?.remove(&None).unwrap_or_default();
        let stores = StoreChoices::read(&desk.database.reader, &desk.clock.directory(), state).await?;
        self.found.borrow_mut().items = items.clone();
        self.found.borrow_mut().taxes = taxes.clone();

        for (file, rows) in with_stock.into_iter().chain(state.waiting(FileKind::Stock).map(|file| (file, None))) {
            let context = desk.stock_context(&items, &stores, rows, &memory.prices);
            self.import(StockImporter { context, mover: Some(self) }, file, WorkStage::Stock).await?;
        }
        self.put_store_prices(state, &items, memory).await?;
        self.move_customers(state).await?;
        for file in state.waiting(FileKind::Sales) {
            let context = desk.sales_context(&items, &stores, &taxes);
            self.import(SalesImporter { context, mover: Some(self) }, file, WorkStage::Sales).await?;
        }
        let linked_pictures = self.move_pictures(state, items).await?;

        let moved = self.found.take().moved;
        let finish = |state: &mut MoveState| {
            for file in state.files.iter_mut().filter(|file| file.moved.is_none()) {
                file.moved = moved.get(&file.id).cloned();
            }
            let made = std::mem::take(&mut state.fixes);
            state.undo.iter_mut().for_each(|undo| undo.fixes.extend(made.clone()));
            state.linked_pictures = linked_pictures;
        };
        self.change(finish).await.map(drop)
    }

    /// Returns the catalogue as the fixes leave it.
    async fn make_fixes(&self, state: &MoveState) -> Result<ItemLookup, FlowError> {
        let desk = self.desk;
        let stored = read_tax_sections(&desk.database.reader).await?;
        let mut fixed = stored.clone();
        state.fixes.iter().for_each(|fix| fix.apply_to_taxes(&mut fixed));
        for (store, after) in fixed {
            let before = stored.get(&store);
            if before.cloned().unwrap_or_default() == after {
                continue;
            }
            let replaced = ReplacedTaxes { store: store.clone(), before: before.cloned(), after: after.clone() };
            self.change(|state| state.undo.iter_mut().for_each(|undo| undo.taxes.push(replaced.clone()))).await?;
            desk.ports.put_taxes(&self.task.who, store, Some(after)).await?;
        }

        let mut items = ItemLookup::read(&desk.database.reader).await?;
        let codes = BTreeSet::from_iter(state.fixes.iter().flat_map(|fix| fix.apply_to_items(&mut items)));
        let changed = Vec::from_iter(codes.iter().filter_map(|code| items.get(code)).cloned());
        desk.ports.put_items(&self.task.who, &self.words.tr("move-fixes-name"), &changed).await?;
        Ok(items)
    }

    async fn reference(&self) -> Result<String, FlowError> {
        Ok(MoveState::read(&self.desk.database.reader).await?.undo.unwrap_or_default().reference)
    }

    async fn put_store_prices(
        &self,
        state: &MoveState,
        items: &ItemLookup,
        memory: GoodsMemory,
    ) -> Result<(), FlowError> {
        let mut prices = memory.prices.clone();
        add_prices(&mut prices, std::mem::take(&mut self.found.borrow_mut().prices));
        state.fixes.iter().for_each(|fix| fix.apply_to_prices(&mut prices));
        for prices in prices.values_mut() {
            prices.retain(|code, price| items.get(code).is_some_and(|item| item.price != *price));
        }
        self.replace_goods_memory(&memory.prices, &GoodsMemory { prices, origins: memory.origins.clone() }).await
    }

    /// Gives each store whose prices are other than the `published` ones a new document in place of the earlier one.
    async fn replace_goods_memory(&self, published: &StorePrices, memory: &GoodsMemory) -> Result<(), FlowError> {
        let reference = self.reference().await?;
        for store in BTreeSet::from_iter(published.keys().chain(memory.prices.keys())) {
            let prices = memory.prices.get(store).cloned().unwrap_or_default();
            if published.get(store).cloned().unwrap_or_default() != prices {
                self.desk.ports.put_store_prices(&self.task.who, &reference, store, prices).await?;
            }
        }
        self.desk.keep_goods_memory(memory).await
    }

    pub(crate) async fn open_stock(&self, list: OpeningList) -> Result<(), FlowError> {
        let OpeningList { stock, pictures, prices, mut tally } = list;
        add_prices(&mut self.found.borrow_mut().prices, prices);
        self.found.borrow_mut().pictures.extend(pictures);
        if !stock.counts.is_empty() || !stock.terms.is_empty() {
            let reference = self.reference().await?;
            let record = self.desk.ports.stock_undo_record(&reference, &stock).await?;
            self.keep_record(record, |undo| &mut undo.stock_records).await?;
            let kept = self.desk.ports.open_stock(&self.task.who, &reference, stock).await?;
            tally.count.ours -= kept.min(tally.count.ours);
            tally.leave_out("kept-stock", kept, Default::default());
            tally.value.take_if(|_| kept > 0);
        }
        self.found.borrow_mut().tally = Some(tally);
        Ok(())
    }

    pub(crate) async fn store_history(&self, sales: SalesOfFile) -> Result<(), FlowError> {
        let SalesOfFile { tally, usual_rate, spool, .. } = sales;
        let Some(mut spool) = spool else { return Ok(()) };
        let mut namer = {
            let found = self.found.borrow();
            SaleNamer {
                items: found.items.clone(),
                customers: found.customers.clone(),
                own_rates: usual_rate.map(|usual| OwnRates { classes: found.taxes.classes.clone(), usual }),
                without_item: self.words.tr("move-without-item"),
                spellings: HashMap::new(),
                unknown_codes: HashMap::new(),
            }
        };
        let total = spool.batches_left();
        let mut batch = Vec::new();
        // One batch is written while the next is read.
        for done in 0..=total {
            WorkProgress::advance(&self.desk.progress, done, total);
            let read = blocking(move || {
                let next = spool.next_batch().map_err(unreadable)?.into_iter().map(|sale| namer.name(sale)).collect();
                Ok((next, spool, namer))
            });
            let (next, ()) = tokio::try_join!(read, self.desk.ports.store_history(batch))?;
            (batch, spool, namer) = next;
        }
        self.found.borrow_mut().tally = Some(tally);
        Ok(())
    }

    async fn move_pictures(&self, state: &MoveState, items: Arc<ItemLookup>) -> Result<LinkedPictures, FlowError> {
        let desk = self.desk;
        let new = std::mem::take(&mut self.found.borrow_mut().pictures);
        let has_new = !new.is_empty();
        let all = desk.picture_sources().await?.into_iter().chain(new).filter(|it| items.get(&it.item).is_some());
        let sources = Arc::new(Vec::from_iter(BTreeMap::from_iter(all.map(|it| (it.item.clone(), it))).into_values()));
        if has_new {
            desk.replace_record(PICTURE_SOURCES, &*sources).await?;
        }

        for file in state.waiting(FileKind::Pictures) {
            let archive = desk.content_of(file, WorkStage::Pictures).await?;
            let content = archive.clone();
            let items = items.clone();
            let sources = sources.clone();
            let matched = blocking(move || pictures::match_archive(&content, &items, &sources)).await?;
            let moved = MovedFile { tallies: vec![pictures::tally(&matched)], system: None, is_kept: true };
            self.take_archive(&archive, matched).await?;
            self.found.borrow_mut().moved.insert(file.id.clone(), moved);
        }
        desk.begin_stage(WorkStage::Pictures, "");
        Ok(match state.linked_pictures {
            LinkedPictures::Wanted if self.fetch_pictures(&sources).await? => LinkedPictures::Fetched,
            LinkedPictures::Fetched if !has_new => LinkedPictures::Fetched,
            _ => LinkedPictures::Left,
        })
    }

    /// The files wait again as far as they are kept, and the others are forgotten.
    fn reopen(state: &mut MoveState, is_meant: impl Fn(&MoveFile) -> bool) {
        state.files.retain(|file| !is_meant(file) || file.moved.as_ref().is_none_or(|moved| moved.is_kept));
        state.files.iter_mut().filter(|file| is_meant(file)).for_each(|file| file.moved = None);
    }

    async fn remove_history(&self) -> Result<(), FlowError> {
        self.desk.begin_stage(WorkStage::Undoing, "");
        self.desk.ports.clear_history().await?;
        let reopen = |state: &mut MoveState| {
            Mover::reopen(state, |file| file.kind == Some(FileKind::Sales));
            state.undo.iter_mut().for_each(|undo| undo.had_history = false);
        };
        self.change(reopen).await.map(drop)
    }

    fn remark_on_warnings(&self, report: &ImportReport, is_meant: fn(&str) -> bool) {
        let words = report.kind.words(self.task.language());
        for note in report.notes.iter().filter(|note| note.is_warning && is_meant(note.kind)) {
            let examples = Vec::from_iter(note.examples.iter().take(10).map(String::as_str)).join(", ");
            self.remarks.borrow_mut().push(format!("{}: {examples}", note.message(&words)));
        }
    }

    async fn undo(&self, state: &MoveState) -> Result<(), FlowError> {
        let MoveDesk { database, folder, ports, .. } = self.desk;
        let who = &self.task.who;
        let Some(undo) = &state.undo else { return Ok(()) };
        self.desk.begin_stage(WorkStage::Undoing, "");
        if undo.had_history {
            self.remark("move-history-stays", &[]);
        } else {
            ports.clear_history().await?;
        }
        for id in &undo.picture_records {
            let record = files::load_bytes(&database.reader, folder, id).await?;
            for code in from_json::<Vec<String>>(&String::from_utf8_lossy(&record)).unwrap_or_default() {
                ports.remove_picture(who, code).await?;
            }
        }
        for import in undo.customer_imports.iter().rev() {
            match ports.undo_customers(who, import).await {
                // An undo that was interrupted has got this far.
                Err(FlowError::Invalid(invalid)) if invalid.key == "import-no-undo" => {}
                other => self.remark_on_warnings(&other?, |_| true),
            }
        }
        let mut records = Vec::new();
        for id in undo.stock_records.iter().rev() {
            records.push(files::load_bytes(&database.reader, folder, id).await?);
        }
        records.retain(|record| !record.is_empty());
        ports.undo_stock(who, &undo.reference, &records).await?;
        let published = self.desk.goods_memory(&ItemLookup::read(&database.reader).await?).await?.prices;
        self.replace_goods_memory(&published, &self.desk.read_record(GOODS_BEFORE).await?).await?;
        self.remark_on_warnings(&ports.undo_items(who).await?, |_| true);
        for ReplacedTaxes { store, before, after } in undo.taxes.iter().rev() {
            // Taxes that somebody has changed since stay as they are.
            if read_tax_sections(&database.reader).await?.get(store) == Some(after) {
                ports.put_taxes(who, store.clone(), before.clone()).await?;
            }
        }

        let records = undo.stock_records.iter().chain(&undo.picture_records).map(String::as_str);
        for id in records.chain([PICTURE_SOURCES, CUSTOMERS_SNAPSHOT]) {
            files::delete(database, id).await?;
        }
        let reopen = |state: &mut MoveState| {
            Mover::reopen(state, |file| file.moved.as_ref().is_some_and(|moved| moved.is_kept));
            let made = state.undo.take().map(|undo| undo.fixes).unwrap_or_default();
            state.fixes.splice(0..0, made);
            state.linked_pictures = LinkedPictures::Left;
        };
        self.remarks.borrow_mut().insert(0, self.words.tr("move-undone"));
        self.change(reopen).await.map(drop)
    }
}
