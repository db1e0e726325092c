//! Imports the lines of a draft from a file: a supplier's invoice, a count sheet, a list of opening stock.

pub(crate) mod articles;
mod doubts;
mod electronic;
mod footer;
mod lines;
mod matching;
mod new_items;
mod parsing;
mod subtotals;
mod sums;
mod totals;
mod units;

use std::collections::{BTreeMap, BTreeSet};

use db::json::to_json;
use domain::item::Item;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::validation_error;
use imports::{FlowError, ImportFlow, ImportKind, ImportReport, Importer, UploadedFile};
use program::directory::read_business;
use program::taxes::read_tax_rules;
use serde::{Deserialize, Serialize};
use web::authentication::Principal;
use web::http_error::HttpError;
use web::rights::StoreScope;

use self::matching::RowMatcher;
use crate::catalogue::{self, ItemFinder, NamesByCode};
use crate::ports::AddItems;
use crate::rows::unreadable;
use crate::{Stock, StockError, scans, setup};

static INVOICE: ImportKind = ImportKind::new("invoice", &crate::TEXTS, include_str!("invoice/invoice-columns.txt"));
static COUNT: ImportKind = ImportKind::new("count", &crate::TEXTS, include_str!("invoice/count-columns.txt"));

/// It has room for an invoice of 100,000 lines.
pub(crate) const FILE_BYTES_MAX: usize = 16 << 20;

impl From<StockError> for FlowError {
    fn from(error: StockError) -> FlowError {
        match error {
            StockError::Invalid(invalid) => FlowError::Invalid(invalid),
            StockError::Unknown => FlowError::Refused(HttpError::no_such_page()),
            StockError::Database(error) => FlowError::Database(error),
        }
    }
}

/// Replaces the lines of one draft.
pub(crate) struct DraftImporter<'a> {
    stock: &'a Stock,
    who: &'a str,
    /// The person may see the prices that these stores have paid.
    stores: &'a StoreScope,
    draft: &'a StockDocument,
    /// It is `None` for a person who may not change the catalogue, and for a command.
    pub(crate) catalogue: Option<CatalogueAccess<'a>>,
}

pub(crate) struct CatalogueAccess<'a> {
    pub(crate) add_items: &'a AddItems,
    pub(crate) principal: &'a Principal,
}

pub(crate) struct FilledDraft {
    draft: StockDocument,
    new_items: Vec<Item>,
}

/// An import is undone by saving the draft as it was, if it still has the version or the content that the import gave it.
#[derive(Serialize, Deserialize)]
struct DraftBeforeImport {
    version_after: u32,
    /// Undoing a later import brings this content back under another version.
    #[serde(default)]
    digest_after: String,
    draft: StockDocument,
}

fn content_digest(draft: &StockDocument) -> String {
    imports::digest(&to_json(&StockDocument { version: 0, ..draft.clone() }))
}

impl Stock {
    pub(crate) fn draft_import<'a>(
        &'a self,
        who: &'a str,
        stores: &'a StoreScope,
        draft: &'a StockDocument,
    ) -> ImportFlow<'a, DraftImporter<'a>> {
        let importer = DraftImporter { stock: self, who, stores, draft, catalogue: None };
        ImportFlow { database: &self.database, importer, who, now_ms: self.clock.now_ms() }
    }
}

impl Importer for DraftImporter<'_> {
    type Plan = FilledDraft;

    fn kind(&self) -> &'static ImportKind {
        if self.draft.kind == StockDocumentKind::Count { &COUNT } else { &INVOICE }
    }

    fn source(&self) -> String {
        let supplier = if self.draft.kind.has_supplier() { self.draft.party.as_str() } else { "" };
        format!("{}/{supplier}", self.kind().name)
    }

    fn target(&self) -> String {
        self.draft.id.to_string()
    }

    async fn check(&self, file: UploadedFile, report: &mut ImportReport) -> Result<FilledDraft, FlowError> {
        let draft = self.draft;
        let kind = draft.kind;
        if draft.state != DocumentState::Draft {
            return Err(validation_error!("", "bad-not-draft").into());
        }
        let reader = &self.stock.database.reader;
        let currency = read_business(reader).await?.currency().map(|currency| currency.code.as_str());
        let file = file.converted(electronic::as_table).await?;
        let mut paper =
            file.read(report, move |table, report| parsing::parse_paper(table, kind, currency, report)).await?;
        subtotals::take_last_total(&mut paper, report);
        if kind == StockDocumentKind::Count && !report.has_open_questions() {
            subtotals::settle(&mut paper.rows, &paper.footer, report);
        }
        if report.has_open_questions() {
            return Ok(FilledDraft { draft: draft.clone(), new_items: Vec::new() });
        }

        lines::keep_one_place(&mut paper.rows, report);
        let tax_rules = read_tax_rules(reader, Some(&draft.store)).await?;
        let may_add_items = self.catalogue.is_some() && kind == StockDocumentKind::Delivery;
        let mut matcher = RowMatcher {
            db: reader,
            finder: ItemFinder::new(reader, self.stock.clock.now().date_naive()).await?,
            document: draft,
            rules_of_new_items: may_add_items.then_some(&tax_rules),
        };
        let mut rows = matcher.match_rows(paper.rows, report).await?;
        let new_rows = rows.iter().filter(|row| row.is_new_item).filter_map(|row| row.item.as_deref());
        let new_items = BTreeMap::from_iter(new_rows.map(|item| (item.code.0.clone(), item.clone())));
        if let Some(code) =
            catalogue::items(reader, new_items.keys().map(String::as_str).collect()).await?.keys().next()
        {
            return Err(validation_error!("", "bad-new-item-code", given = code).into());
        }
        if kind == StockDocumentKind::Count {
            lines::settle_shared_codes(&mut rows, report);
            units::settle_counted_cases(&mut rows, report);
            lines::drop_selling_prices(&mut rows, report);
        }
        let codes = rows.iter().filter_map(|row| Some(row.item.as_ref()?.code.0.as_str())).collect();
        let terms = setup::terms(reader, &draft.store, Some(codes), self.stores).await?;
        let mut rows = lines::cost_rows(
            rows,
            kind,
            &tax_rules,
            program::directory::read_business(reader).await?.country(),
            report,
        );
        if kind.has_supplier() {
            totals::reconcile(&mut rows, &paper.footer, paper.says_vat_included, report);
        }

        let lines = lines::build_lines(&rows, kind, &terms, &tax_rules, report);
        if lines.is_empty() && report.checked_phase() == imports::FilePhase::Previewed {
            return Err(validation_error!("", "bad-no-lines").into());
        }
        let mut filled = StockDocument { lines, is_scanned: false, ..draft.clone() };
        if let Some(number) =
            paper.reference.filter(|_| kind == StockDocumentKind::Delivery && draft.reference.is_empty())
        {
            report.note("reference", "", &number);
            filled.reference = number;
        }
        let awaited = draft.lines.iter().filter(|_| draft.basis != 0).map(|line| line.item.as_str());
        self.complete(&mut filled, &NamesByCode::of(reader, awaited.collect()).await?, report);
        scans::fill_prices(reader, &mut filled, self.stores).await?;
        Ok(FilledDraft { draft: filled, new_items: new_items.into_values().collect() })
    }

    async fn apply(&self, filled: FilledDraft, report: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        if let Some(catalogue) = self.catalogue.as_ref().filter(|_| !filled.new_items.is_empty()) {
            (catalogue.add_items)(catalogue.principal.clone(), filled.new_items).await?;
            self.stock.index_catalogue().await?;
        }
        let saved = self.stock.save(self.who, filled.draft).await?;
        report.changed = report.new;
        report.document = Some(saved.id);
        let digest_after = content_digest(&saved);
        Ok(to_json(&DraftBeforeImport { version_after: saved.version, digest_after, draft: self.draft.clone() })
            .into_bytes())
    }

    async fn undo(&self, record: &[u8], _: &mut ImportReport) -> Result<(), FlowError> {
        let DraftBeforeImport { version_after, digest_after, draft } =
            serde_json::from_slice(record).map_err(unreadable)?;
        let is_as_imported = self.draft.version == version_after || content_digest(self.draft) == digest_after;
        if self.draft.state == DocumentState::Draft && !is_as_imported {
            return Err(validation_error!("", "bad-edited-since").into());
        }
        self.stock.save(self.who, StockDocument { version: self.draft.version, ..draft }).await?;
        Ok(())
    }
}

impl DraftImporter<'_> {
    /// Gives counts their moment, and keeps what the order or the transfer has that the file lacks.
    fn complete(&self, filled: &mut StockDocument, names: &NamesByCode, report: &mut ImportReport) {
        let draft = self.draft;
        if draft.kind == StockDocumentKind::Count && draft.at.is_none() {
            for line in &mut filled.lines {
                line.counted_ms = Some(report.uploaded_ms);
            }
            let clock = self.stock.clock.of_store(&draft.store);
            report.note("counted-at", "", clock.local(report.uploaded_ms).format("%H:%M"));
        }
        if draft.basis == 0 {
            return;
        }

        let listed = BTreeSet::from_iter(filled.lines.iter().map(|line| line.item.clone()));
        let is_delivery = draft.kind == StockDocumentKind::Delivery;
        if !is_delivery {
            let mut sent = BTreeMap::new();
            for line in &draft.lines {
                let sum: &mut Quantity = sent.entry(line.item.as_str()).or_default();
                *sum = *sum + line.expected.unwrap_or_default();
            }
            for line in &mut filled.lines {
                line.expected = Some(sent.remove(line.item.as_str()).unwrap_or_default());
            }
        }
        for line in draft.lines.iter().filter(|line| !listed.contains(&line.item) && line.article.is_empty()) {
            report.warn("not-listed", "", format_args!("{} {}", line.item, names.get(&line.item)));
            let expected = if is_delivery { Some(Quantity::ZERO) } else { line.expected };
            let kept = DocumentLine::new(&line.item, Quantity::ZERO);
            filled.lines.push(DocumentLine { expected, price: line.price, vat: line.vat, ..kept });
        }
    }
}
