//! Carries a move out, or takes it back. Each stage can be repeated (MI-2), and the files count as moved only at the end.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use chrono::Days;
use db::json::{from_json, to_json};
use imports::{FilePhase, FlowError, ImportReport, ImportWords, Importer, SentFile};
use messages::v1::settings::TaxRules;
use uuid::Uuid;

use crate::catalogue::ItemLookup;
use crate::customers::{self, CustomerClues};
use crate::files::{self, blocking, unreadable};
use crate::opening_stock::{ItemRows, OpeningList, StockImporter};
use crate::pictures::{self, PictureSource};
use crate::places::StoreChoices;
use crate::recognition::FileKind;
use crate::sales::naming::SaleNamer;
use crate::sales::{SALES, SalesImporter, SalesOfFile};
use crate::state::{LinkedPictures, MoveFile, MoveState, MoveTask, MoveTaskKind, MoveUndo, MovedFile, ReplacedTaxes};
use crate::survey::{TaxSections, item_tally};
use crate::tally::ContentTally;
use crate::worker::{MoveDesk, WorkProgress, WorkStage};

/// The addresses of pictures are stored like a file with this id, since the owner may ask for them later.
const PICTURE_SOURCES: &str = "picture-sources";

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
    /// It is that of the file that was applied last.
    tally: Option<ContentTally>,
    moved: BTreeMap<String, MovedFile>,
}

impl MoveDesk {
    pub(crate) async fn picture_sources(&self) -> Result<Vec<PictureSource>, FlowError> {
        let stored = files::load_bytes(&self.database.reader, &self.folder, PICTURE_SOURCES).await?;
        // A list that was cut off while it was written is made again with the move.
        Ok(serde_json::from_slice(&stored).unwrap_or_default())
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

    async fn begin(&self, state: &MoveState) -> Result<(), FlowError> {
        if state.undo.is_some() {
            return Ok(());
        }
        let db = &self.desk.database.reader;
        let now = self.desk.clock.now();
        let counted_since = self.desk.clock.today() - Days::new(2);
        let undo = MoveUndo {
            began_ms: now.timestamp_millis(),
            reference: format!("move-in {}", now.format("%Y-%m-%d %H:%M:%S")),
            counted_since,
            receipts_before: MoveUndo::count_receipts(db, counted_since).await?,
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
        self.begin(state).await?;
        let mut with_stock = Vec::new();
        for file in state.waiting(FileKind::Items) {
            let read = desk.ports.import_items(&self.task.who, desk.request(file, WorkStage::Items).await?).await?;
            self.note_moved(file, &read.report, Some(item_tally(&read.report)))?;
            with_stock.push((file, Some(ItemRows::of(&read))));
        }
        let items = Arc::new(self.make_fixes(state).await?);
        let taxes = TaxSections::read(&desk.database.reader).await?.of_chain();
        let stores = StoreChoices::read(&desk.database.reader, &desk.clock.directory(), state).await?;
        self.found.borrow_mut().items = items.clone();
        self.found.borrow_mut().taxes = taxes.clone();

        for (file, rows) in with_stock.into_iter().chain(state.waiting(FileKind::Stock).map(|file| (file, None))) {
            let context = desk.stock_context(&items, &stores, rows);
            self.import(StockImporter { context, mover: Some(self) }, file, WorkStage::Stock).await?;
        }
        self.move_customers(state).await?;
        for file in state.waiting(FileKind::Sales) {
            let context = desk.sales_context(&stores, &taxes);
            self.import(SalesImporter { context, mover: Some(self) }, file, WorkStage::Sales).await?;
        }
        let linked_pictures = self.move_pictures(state, items).await?;

        let moved = self.found.take().moved;
        let finish = |state: &mut MoveState| {
            for file in state.files.iter_mut().filter(|file| file.moved.is_none()) {
                file.moved = moved.get(&file.id).cloned();
            }
            state.fixes.clear();
            state.linked_pictures = linked_pictures;
        };
        self.change(finish).await.map(drop)
    }

    /// Returns the catalogue as the fixes leave it.
    async fn make_fixes(&self, state: &MoveState) -> Result<ItemLookup, FlowError> {
        let desk = self.desk;
        let stored = TaxSections::read(&desk.database.reader).await?;
        let mut fixed = TaxSections(stored.0.clone());
        fixed.apply_fixes(state);
        for (store, after) in fixed.0 {
            let before = stored.0.get(&store);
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

    pub(crate) async fn open_stock(&self, list: OpeningList) -> Result<(), FlowError> {
        let OpeningList { stock, pictures, mut tally } = list;
        self.found.borrow_mut().pictures.extend(pictures);
        if !stock.counts.is_empty() || !stock.terms.is_empty() {
            let reference = MoveState::read(&self.desk.database.reader).await?.undo.unwrap_or_default().reference;
            let opened = self.desk.ports.open_stock(&self.task.who, &reference, stock).await?;
            self.keep_record(opened.undo_record, |undo| &mut undo.stock_records).await?;
            tally.count.ours -= opened.kept.min(tally.count.ours);
            tally.leave_out("kept-stock", opened.kept, Default::default());
            tally.value.take_if(|_| opened.kept > 0);
        }
        self.found.borrow_mut().tally = Some(tally);
        Ok(())
    }

    async fn import_customers(&self, file: &MoveFile) -> Result<ImportReport, FlowError> {
        let desk = self.desk;
        let next = desk.ports.next_customer().await?;
        let mark = |undo: &mut MoveUndo| _ = undo.first_customers.entry(file.id.clone()).or_insert(next);
        let marked = self.change(|state| state.undo.iter_mut().for_each(mark)).await?;
        let first = marked.undo.and_then(|undo| undo.first_customers.get(&file.id).copied());

        let request = desk.request(file, WorkStage::Customers).await?;
        let report = desk.ports.import_customers(&self.task.who, request, first).await?;
        let finish = |undo: &mut MoveUndo| {
            undo.first_customers.remove(&file.id);
            undo.customer_imports.extend((report.changed > 0).then(|| report.id.clone()));
        };
        self.change(|state| state.undo.iter_mut().for_each(finish)).await?;
        Ok(report)
    }

    async fn move_customers(&self, state: &MoveState) -> Result<(), FlowError> {
        let desk = self.desk;
        let mut reports = Vec::new();
        for file in state.waiting(FileKind::Customers) {
            let report = self.import_customers(file).await?;
            self.note_moved(file, &report, Some(customers::tally(&report)))?;
            reports.push((file, report));
        }
        if state.waiting(FileKind::Sales).next().is_none() {
            return Ok(());
        }

        let is_kept = |file: &&MoveFile| {
            file.kind == Some(FileKind::Customers) && file.moved.as_ref().is_some_and(|it| it.is_kept)
        };
        for file in state.files.iter().filter(is_kept) {
            reports.push((
                file,
                desk.ports.import_customers("", desk.request(file, WorkStage::Checking).await?, None).await?,
            ));
        }
        let mut lookup = CustomerClues::of(desk.ports.customers().await?);
        for (file, report) in reports {
            let content = desk.content_of(file, WorkStage::Customers).await?;
            lookup = blocking(move || lookup.learn_ids(&content, &report).map(|()| lookup)).await?;
        }
        self.found.borrow_mut().customers = Arc::new(lookup);
        Ok(())
    }

    pub(crate) async fn store_history(&self, sales: SalesOfFile) -> Result<(), FlowError> {
        let SalesOfFile { tally, has_own_rates, spool, .. } = sales;
        let Some(mut spool) = spool else { return Ok(()) };
        let mut namer = {
            let found = self.found.borrow();
            SaleNamer {
                items: found.items.clone(),
                customers: found.customers.clone(),
                own_rates: has_own_rates.then(|| found.taxes.clone()),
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
            files::delete(&desk.database, PICTURE_SOURCES).await?;
            files::store(&desk.database, PICTURE_SOURCES, &SentFile::InMemory(to_json(&*sources).into_bytes())).await?;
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

    fn remark_on_kept(&self, report: &ImportReport) {
        let words = report.kind.words(self.task.language());
        for note in report.notes.iter().filter(|note| note.is_warning) {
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
                other => self.remark_on_kept(&other?),
            }
        }
        let mut records = Vec::new();
        for id in undo.stock_records.iter().rev() {
            records.push(files::load_bytes(&database.reader, folder, id).await?);
        }
        records.retain(|record| !record.is_empty());
        ports.undo_stock(who, &undo.reference, &records).await?;
        self.remark_on_kept(&ports.undo_items(who).await?);
        for ReplacedTaxes { store, before, after } in undo.taxes.iter().rev() {
            // Taxes that somebody has changed since stay as they are.
            if TaxSections::read(&database.reader).await?.0.get(store) == Some(after) {
                ports.put_taxes(who, store.clone(), before.clone()).await?;
            }
        }

        for id in undo.stock_records.iter().chain(&undo.picture_records).map(String::as_str).chain([PICTURE_SOURCES]) {
            files::delete(database, id).await?;
        }
        let reopen = |state: &mut MoveState| {
            Mover::reopen(state, |file| file.moved.as_ref().is_some_and(|moved| moved.is_kept));
            state.undo = None;
            state.linked_pictures = LinkedPictures::Left;
        };
        self.remarks.borrow_mut().insert(0, self.words.tr("move-undone"));
        self.change(reopen).await.map(drop)
    }
}
