//! The page of a document, which is also its paper form, and its report of differences.

use actix_web::web::Query;
use domain::money::Money;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::word::word_of;
use serde::Deserialize;
use web::address::with_query;
use web::components::dotted;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Form, button};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::ReportBuilder;

use super::context::{StockContext, ViewQuery};
use super::document_lines::{self, LineFilter, LinePage};
use super::editor::StockDraftForm;
use super::item::place_name;
use super::listing::address_of;
use super::{DOCUMENT, DOCUMENTS, ITEM, PageResult, SCAN, StockBackend, count_sheet, editor, label};
use crate::reports::{self, number};
use crate::rights::{KeepStock, ViewStock};
use crate::rules::document::outstanding;
use crate::{StockError, documents, setup};

/// At most this many lines are printed. A longer document must be downloaded.
const PRINTED_MAX: usize = 3_000;

#[derive(Deserialize)]
pub(super) struct StockDocumentQuery {
    #[serde(deserialize_with = "parsed")]
    id: Option<i64>,
    view: String,
    #[serde(deserialize_with = "parsed")]
    from: Option<usize>,
}

impl StockDocumentQuery {
    /// A page shows a part of the lines. Returns the index of its first.
    pub(super) fn first_line(&self, context: &StockContext, document: &StockDocument) -> usize {
        if context.wants_file() { 0 } else { self.from.unwrap_or(0).min(document.lines.len()) }
    }
}

/// A posted transfer is also seen by the store that it goes to.
pub(super) async fn visible(context: &StockContext, id: i64) -> Result<StockDocument, StockError> {
    let document = context.stock().document(id).await?;
    let stores = &context.principal.stores;
    let is_coming = document.kind == StockDocumentKind::Transfer
        && document.state != DocumentState::Draft
        && stores.has(&document.party);
    if stores.has(&document.store) || is_coming { Ok(document) } else { Err(StockError::Unknown) }
}

pub(super) async fn requested_document(
    context: &StockContext,
    query: &StockDocumentQuery,
) -> Result<StockDocument, StockError> {
    visible(context, query.id.ok_or(StockError::Unknown)?).await
}

pub(super) fn title(context: &StockContext, document: &StockDocument) -> String {
    let state = if document.state == DocumentState::Posted {
        String::new()
    } else {
        format!(" ({})", context.l10n.word(word_of(&document.state)))
    };
    let name = if document.number == 0 { context.store_name(&document.store) } else { number(document) };
    format!("{} {name}{state}", context.l10n.word(word_of(&document.kind)))
}

pub(super) async fn page(
    page: Page<ViewStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DOCUMENT, view);
    draw(context, &query, None).await
}

pub(super) async fn draw(
    context: &StockContext,
    query: &StockDocumentQuery,
    refused: Option<&StockDraftForm>,
) -> PageResult {
    let document = requested_document(context, query).await?;
    if query.view == count_sheet::VIEW && is_being_counted(context, &document) {
        let sections = count_sheet::sections(context, &document, refused).await?;
        return context.render(title(context, &document), DOCUMENTS, sections);
    }
    let from = query.first_line(context, &document);
    let is_paper = !query.view.is_empty();
    let filter = if query.view == "differences" { LineFilter::Differing } else { LineFilter::All };
    let limit = if context.wants_file() {
        usize::MAX
    } else if is_paper {
        PRINTED_MAX
    } else {
        ROWS_SHOWN
    };
    let LinePage { table, items, has_more } = document_lines::read(context, &document, from, limit, filter).await?;
    if context.wants_file() {
        return context.file("document", table).await;
    }

    let mut about = Section::new(context.tr("about"));
    about.facts = facts(context, &document).await?;

    let link = |row: usize| {
        let item = items[row].as_str();
        (!is_paper && !item.is_empty()).then(|| with_query(ITEM, [("item", item), ("store", document.store.as_str())]))
    };
    let heading = label(&context.l10n, "lines");
    let mut lines = Section::new(heading).table_of(&context.l10n, &table, limit, &context.tr("no-lines"), link);
    if has_more {
        lines.links.push((context.tr("next-page"), context.address_with("from", &(from + limit).to_string())));
    } else if from == 0 {
        lines = lines.totals(&context.l10n, &table);
    }

    if is_paper {
        return draw_paper(context, &document, filter, vec![about, lines]);
    }

    about.links = links(context, &document).await?;
    let mut lines = lines.files(&address_of(document.id, ""));
    let mut sections = Vec::new();
    if document.state == DocumentState::Draft && may_change(context, &document) {
        sections.push(about);
        let unknown = Vec::from_iter(
            document.lines[from..].iter().zip(&items).filter(|(_, known)| known.is_empty()).map(|(line, _)| line),
        );
        sections.extend(offer_new_items(context, document.id, &unknown));
        if !document.lines.is_empty() {
            // The form has the same lines, so the table is open only if it tells more.
            let tells_more = has_more
                || !unknown.is_empty()
                || document.kind == StockDocumentKind::Count
                || table.column("in_file").is_some();
            lines.title = context.tr("lines-saved");
            lines.is_folded = !tells_more;
            sections.push(lines);
        }
        sections.extend(editor::sections(context, &document, from, refused).await?);
    } else {
        about.forms.extend(actions(context, &document).await?);
        sections.extend([about, lines]);
    }
    sections.extend(revaluations(context, &document).await?);
    sections.push(history(context, &document.store, document.id).await?);
    context.render(title(context, &document), DOCUMENTS, sections)
}

fn draw_paper(
    context: &StockContext,
    document: &StockDocument,
    filter: LineFilter,
    mut sections: Vec<Section>,
) -> PageResult {
    let mut signatures = Section::new(context.tr("signatures"));
    signatures.facts = ["handed-over", "taken-by"].map(|key| (context.tr(key), "_".repeat(32))).into();
    signatures.links.push((context.tr("go-back"), address_of(document.id, "")));
    sections.push(signatures);

    let prefix = match filter {
        LineFilter::Differing => format!("{}: ", context.tr("differences")),
        LineFilter::All => String::new(),
    };
    context.render(prefix + &title(context, document), DOCUMENTS, sections)
}

/// The new item takes the code that the line has, so the line finds it.
fn offer_new_items(context: &StockContext, id: i64, unknown: &[&DocumentLine]) -> Option<Section> {
    let mut section = Section::new(context.tr("not-in-catalogue")).note(context.tr("new-items-note"));
    for line in unknown {
        let address = with_query(
            "/catalogue/edit",
            [("new_code", line.item.as_str()), ("new_name", &line.description), ("document", &id.to_string())],
        );
        let (label, address) = context.page.link("new-item", address)?;
        let name = if line.description.is_empty() { &line.item } else { &line.description };
        section.links.push((format!("{label}: {name}"), address));
    }
    (!unknown.is_empty()).then_some(section)
}

fn is_being_counted(context: &StockContext, document: &StockDocument) -> bool {
    document.kind == StockDocumentKind::Count && document.state == DocumentState::Draft && may_change(context, document)
}

fn may_change(context: &StockContext, document: &StockDocument) -> bool {
    context.principal.may(KeepStock) && context.principal.stores.has(&document.store)
}

/// Shows what the document has revalued in the visitor's stores.
async fn revaluations(context: &StockContext, document: &StockDocument) -> Result<Option<Section>, StockError> {
    const STORE_COLUMN: usize = 2;
    let stores = &context.principal.stores;
    let mut table = reports::revaluations_by(context.db(), context.method(), document.id).await?;
    if table.rows.is_empty() || !stores.has(&document.store) {
        return Ok(None);
    }

    table.rows.retain(|row| stores.has(&row[STORE_COLUMN].to_string()));
    Ok(Some(context.table(context.tr("revalued"), &table, |_| None).note(context.tr("revalued-note"))))
}

async fn facts(context: &StockContext, document: &StockDocument) -> Result<Vec<(String, String)>, StockError> {
    let kind = document.kind;
    let l10n = &context.l10n;
    let supplier = setup::suppliers(context.db())
        .await?
        .remove(&document.party)
        .filter(|_| kind.has_supplier())
        .unwrap_or_default();
    let only_for = |wanted: StockDocumentKind, text: String| if kind == wanted { text } else { String::new() };
    let vat: Money = document.lines.iter().map(DocumentLine::vat_amount).sum();
    let directory = context.directory();
    let buyer =
        directory.business.as_ref().map(|business| dotted(&[&business.name, &business.address, &business.tax_number]));
    let address = directory.stores.get(document.store.as_str()).map(|store| store.address.clone());

    let facts = [
        ("buyer", only_for(StockDocumentKind::Order, buyer.unwrap_or_default())),
        ("store", context.store_name(&document.store)),
        ("deliver_to", only_for(StockDocumentKind::Order, address.unwrap_or_default())),
        ("at", document.at.map(|at| context.time(&document.store, at.timestamp_millis())).unwrap_or_default()),
        (
            "place",
            if kind == StockDocumentKind::Move { place_name(context, &document.place) } else { document.place.clone() },
        ),
        ("to_place", only_for(StockDocumentKind::Move, place_name(context, &document.party))),
        ("to_store", only_for(StockDocumentKind::Transfer, context.store_name(&document.party))),
        ("from_store", only_for(StockDocumentKind::Arrival, context.store_name(&document.party))),
        ("supplier", supplier.name),
        ("tax_number", supplier.tax_number),
        ("contact", only_for(StockDocumentKind::Order, supplier.contact)),
        ("reference", document.reference.clone()),
        ("due", document.due.map(|due| l10n.day(due)).unwrap_or_default()),
        ("reason", only_for(StockDocumentKind::WriteOff, l10n.word(word_of(&document.reason)))),
        ("is_full", if document.is_full { context.tr("yes") } else { String::new() }),
        ("gross", if kind.has_supplier() { context.page.amount(document.amount() + vat) } else { String::new() }),
        ("note", document.note.clone()),
    ];
    Ok(facts.into_iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| (label(l10n, name), text)).collect())
}

async fn links(context: &StockContext, document: &StockDocument) -> Result<Vec<(String, String)>, StockError> {
    let id = document.id.to_string();
    let mut links = Vec::new();
    if is_being_counted(context, document) {
        links.push((
            context.tr("count-sheet"),
            with_query(DOCUMENT, [("id", id.as_str()), ("view", count_sheet::VIEW)]),
        ));
    }
    if document.state == DocumentState::Draft && context.principal.may(KeepStock) {
        links.push((context.tr("scan-by-phone"), with_query(SCAN, [("id", id.as_str())])));
    }
    links.push((context.tr("paper"), with_query(DOCUMENT, [("id", id.as_str()), ("view", "paper")])));
    if document.kind == StockDocumentKind::Count || document.lines.iter().any(DocumentLine::differs) {
        links.push((context.tr("differences"), with_query(DOCUMENT, [("id", id.as_str()), ("view", "differences")])));
    }
    for other in documents::queries::related(context.db(), document).await? {
        if visible(context, other.id).await.is_ok() {
            links.push((title(context, &other), address_of(other.id, "")));
        }
    }
    Ok(links)
}

async fn actions(context: &StockContext, document: &StockDocument) -> Result<Option<Form>, StockError> {
    let mut buttons = Vec::new();
    let is_posted = document.state == DocumentState::Posted;
    let receiver = if document.kind == StockDocumentKind::Transfer { &document.party } else { &document.store };
    if is_posted
        && matches!(document.kind, StockDocumentKind::Order | StockDocumentKind::Transfer)
        && context.principal.stores.has(receiver)
    {
        let is_open = !outstanding(document, &documents::answers(context.db(), document.id).await?).is_empty();
        if is_open {
            buttons.push(button("receive", context.tr("receive")));
        }
        if is_open && document.kind == StockDocumentKind::Transfer {
            buttons.push(button("lose", context.tr("lose")).asks(context.tr("lose-sure")));
        }
    }
    if is_posted && may_change(context, document) {
        buttons.push(button("correct", context.tr("correct")));
        buttons.push(button("reverse", context.tr("reverse")).asks(context.tr("reverse-sure")));
    }

    if buttons.is_empty() || !context.principal.may(KeepStock) {
        return Ok(None);
    }
    Ok(Some(Form::post("", address_of(document.id, ""), buttons)))
}

/// Shows the history of a document of `store`, or with id 0 that of the periods.
pub(super) async fn history(context: &StockContext, store: &str, id: i64) -> Result<Section, StockError> {
    let found = documents::queries::history(context.db(), id, ROWS_SHOWN).await?;
    let rows = ReportBuilder::new(&found)
        .text("at", |change| context.time(store, change.at_ms))
        .text("who", |change| &change.who)
        .word("action", |change| &change.action);
    Ok(context.table(context.tr("history"), &rows.text("note", |change| &change.detail).table(), |_| None))
}
