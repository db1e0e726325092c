//! The page of a document, which is also its paper form, and its report of differences.

use actix_web::web::Query;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::word::word_of;
use serde::Deserialize;
use web::address::with_query;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Form, button};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable};

use super::context::{StockContext, ViewQuery};
use super::editor::StockDraftForm;
use super::item::place_name;
use super::listing::address_of;
use super::{DOCUMENT, DOCUMENTS, ITEM, PageResult, SCAN, StockBackend, editor, label};
use crate::catalogue::NamesByCode;
use crate::reports::{self, LineEffect, line_effects, number};
use crate::rights::{KeepStock, ViewStock};
use crate::rules::document::outstanding;
use crate::{StockError, documents, ledger, setup};

/// Lines on paper; a longer document is for its file.
const PRINTED_MAX: usize = 3_000;

#[derive(Deserialize)]
pub(super) struct StockDocumentQuery {
    #[serde(deserialize_with = "parsed")]
    id: Option<i64>,
    view: String,
    #[serde(deserialize_with = "parsed")]
    pub(super) from: Option<usize>,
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
    let called = if document.number == 0 { document.store.clone() } else { number(document) };
    format!("{} {called}{state}", context.l10n.word(word_of(&document.kind)))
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
    let view = &query.view;
    let from = editor::first_line(context, query, &document);
    let is_paper = !view.is_empty();
    let limit = if context.wants_file() {
        usize::MAX
    } else if is_paper {
        PRINTED_MAX
    } else {
        ROWS_SHOWN
    };
    let (table, items, has_more) = lines(context, &document, from, limit, view == "differences").await?;
    if context.wants_file() {
        return context.file("document", table).await;
    }
    let mut about = Section::new(context.tr("about"));
    about.facts = facts(context, &document).await?;
    let link = |row: usize| {
        Some(with_query(ITEM, [("item", items[row].as_str()), ("store", document.store.as_str())]))
            .filter(|_| !is_paper && !items[row].is_empty())
    };
    let mut lines = Section::new(label(&context.l10n, "lines")).table_of(
        &context.l10n,
        &table,
        limit,
        &context.tr("no-lines"),
        link,
    );
    if from == 0 && !has_more {
        lines = lines.totals(&context.l10n, &table);
    }
    lines
        .links
        .extend(has_more.then(|| (context.tr("next-page"), context.address_with("from", &(from + limit).to_string()))));
    if is_paper {
        let mut signatures = Section::new(context.tr("signatures"));
        signatures.facts = ["handed-over", "taken-by"].map(|key| (context.tr(key), "_".repeat(32))).into();
        signatures.links.push((context.tr("go-back"), address_of(document.id, "")));
        let heading = if view == "differences" { format!("{}: ", context.tr("differences")) } else { String::new() };
        return context.render(heading + &title(context, &document), DOCUMENTS, vec![about, lines, signatures]);
    }
    about.links = links(context, &document).await?;
    let is_own = context.principal.may(KeepStock) && context.principal.stores.has(&document.store);
    let mut sections = vec![about, lines.files(&address_of(document.id, ""))];
    if document.state == DocumentState::Draft && is_own {
        let editor = editor::sections(context, &document, from, refused).await?;
        sections.truncate(if document.lines.is_empty() { 1 } else { 2 });
        sections.extend(editor);
    } else {
        sections[0].forms.extend(actions(context, &document, is_own).await?);
    }
    let revalued = reports::revaluations_by(context.db(), context.method(), document.id).await?;
    if !revalued.rows.is_empty() && context.principal.stores.has(&document.store) {
        let own = ReportTable {
            rows: revalued
                .rows
                .iter()
                .filter(|row| context.principal.stores.has(&row[2].to_string()))
                .cloned()
                .collect(),
            ..revalued
        };
        sections.push(context.table(context.tr("revalued"), &own, |_| None).note(context.tr("revalued-note")));
    }
    sections.push(history(context, &document.store, document.id).await?);
    context.render(title(context, &document), DOCUMENTS, sections)
}

async fn facts(context: &StockContext, document: &StockDocument) -> Result<Vec<(String, String)>, StockError> {
    let kind = document.kind;
    let l10n = &context.l10n;
    let supplier = setup::suppliers(context.db())
        .await?
        .remove(&document.party)
        .filter(|_| kind.has_supplier())
        .unwrap_or_default();
    let only = |of: StockDocumentKind, text: String| if kind == of { text } else { String::new() };
    let vat: Money = document.lines.iter().map(DocumentLine::vat_amount).sum();
    let facts = [
        ("store", context.store_name(&document.store)),
        ("at", document.at.map(|at| context.time(&document.store, at.timestamp_millis())).unwrap_or_default()),
        (
            "place",
            if kind == StockDocumentKind::Move { place_name(context, &document.place) } else { document.place.clone() },
        ),
        ("to_place", only(StockDocumentKind::Move, place_name(context, &document.party))),
        ("to_store", only(StockDocumentKind::Transfer, context.store_name(&document.party))),
        ("from_store", only(StockDocumentKind::Arrival, context.store_name(&document.party))),
        ("supplier", supplier.name),
        ("tax_number", supplier.tax_number),
        ("contact", only(StockDocumentKind::Order, supplier.contact)),
        ("reference", document.reference.clone()),
        ("due", document.due.map(|due| l10n.day(due)).unwrap_or_default()),
        ("reason", only(StockDocumentKind::WriteOff, l10n.word(word_of(&document.reason)))),
        ("is_full", if document.is_full { context.tr("yes") } else { String::new() }),
        ("gross", if kind.has_supplier() { l10n.money(document.amount() + vat) } else { String::new() }),
        ("note", document.note.clone()),
    ];
    Ok(facts.into_iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| (label(l10n, name), text)).collect())
}

async fn links(context: &StockContext, document: &StockDocument) -> Result<Vec<(String, String)>, StockError> {
    let id = document.id.to_string();
    let mut links = Vec::new();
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

async fn actions(context: &StockContext, document: &StockDocument, is_own: bool) -> Result<Option<Form>, StockError> {
    let mut buttons = Vec::new();
    let is_posted = document.state == DocumentState::Posted;
    let receiver = if document.kind == StockDocumentKind::Transfer { &document.party } else { &document.store };
    if is_posted
        && matches!(document.kind, StockDocumentKind::Order | StockDocumentKind::Transfer)
        && context.principal.stores.has(receiver)
    {
        let is_open = !outstanding(document, &documents::answers(context.db(), document.id).await?).is_empty();
        buttons.extend(is_open.then(|| button("receive", context.tr("receive"))));
        let lose = button("lose", context.tr("lose")).asks(context.tr("lose-sure"));
        buttons.extend((is_open && document.kind == StockDocumentKind::Transfer).then_some(lose));
    }
    if is_own && is_posted {
        buttons.push(button("correct", context.tr("correct")));
        buttons.push(button("reverse", context.tr("reverse")).asks(context.tr("reverse-sure")));
    }
    let may = context.principal.may(KeepStock) && !buttons.is_empty();
    Ok(may.then(|| Form::post("", address_of(document.id, ""), buttons)))
}

/// A line with what it did, or for the draft of a count what it would do.
struct LineView<'a> {
    number: usize,
    line: &'a DocumentLine,
    change: Quantity,
    value: Option<Money>,
}

/// The table, the items of its rows (empty for unknown ones), and whether more follow.
async fn lines(
    context: &StockContext,
    document: &StockDocument,
    from: usize,
    limit: usize,
    only_differing: bool,
) -> Result<(ReportTable, Vec<String>, bool), StockError> {
    let kind = document.kind;
    let is_posted = document.state == DocumentState::Posted;
    let effects = line_effects(context.db(), document).await?.into_iter();
    let all = (1..).zip(document.lines.iter().zip(effects));
    let all = all.map(|(number, (line, LineEffect { quantity: change, value }))| LineView {
        number,
        line,
        change,
        value: is_posted.then(|| context.method().of(value)),
    });
    let is_shown = |view: &LineView| {
        !only_differing
            || view.line.differs()
            || (kind == StockDocumentKind::Count && !(is_posted && view.change.is_zero()))
    };
    let mut shown: Vec<LineView> = all.filter(is_shown).skip(from).take(limit.saturating_add(1)).collect();
    let has_more = shown.len() > limit;
    shown.truncate(limit);
    if kind == StockDocumentKind::Count && !is_posted {
        let dated = StockDocument { at: document.at.or(Some(context.now)), lines: Vec::new(), ..document.clone() };
        let counted = document.quantities();
        let mut seen = std::collections::BTreeSet::new();
        for view in shown.iter_mut().rev().filter(|line| seen.insert(line.line.item.clone())) {
            let item = view.line.item.as_str();
            let at_ms = dated.moment_of(view.line).timestamp_millis();
            let book = ledger::quantity_before(context.db(), &document.store, item, &document.place, at_ms).await?;
            view.change = counted[item] - book;
        }
        shown.retain(|line| !only_differing || !line.change.is_zero());
    }
    let names = NamesByCode::of(context.db(), shown.iter().map(|line| line.line.item.as_str()).collect()).await?;
    let name = |line: &DocumentLine| match names.get(&line.item) {
        "" => context.tr("not-in-catalogue"),
        name => name.to_owned(),
    };
    let any = |has: fn(&DocumentLine) -> bool| shown.iter().any(|line| has(line.line));
    let mut rows = ReportBuilder::new(&shown).text("item", |line| &line.line.item).text("name", |line| name(line.line));
    if document.state == DocumentState::Draft {
        if any(|line| !line.description.is_empty()) {
            rows = rows.text("in_file", |line| &line.line.description);
        }
        rows = rows.count("line", |line| line.number);
    }
    if any(|line| line.expected.is_some()) {
        rows = rows.quantity("expected", |line| line.line.expected);
    }
    rows = match kind {
        StockDocumentKind::Count => {
            let rows = rows.text("at", |line| {
                line.line.counted_ms.map(|at_ms| context.time(&document.store, at_ms)).unwrap_or_default()
            });
            let rows = rows
                .quantity("book", |line| line.line.quantity - line.change)
                .quantity("counted", |line| line.line.quantity);
            rows.quantity("difference", |line| line.change)
        }
        _ => rows.quantity(if kind.receives() { "received" } else { "quantity" }, |line| line.line.quantity),
    };
    if any(DocumentLine::differs) {
        let missing = |line: &DocumentLine| {
            line.expected.map(|expected| line.quantity - expected).filter(|quantity| !quantity.is_zero())
        };
        rows = rows.quantity("difference", |line| missing(line.line)).quantity("damaged", |line| line.line.damaged);
        rows = rows.quantity("accepted", |line| line.line.accepted());
    }
    if any(|line| line.expires.is_some()) {
        rows = rows.text("expires", |line| line.line.expires.map(|day| day.to_string()).unwrap_or_default());
    }
    if any(|line| line.price.is_some()) {
        rows = rows.column(ReportColumn::money("price"), |line| {
            match line.line.price.map(|price| (price, price.exact())) {
                Some((_, Some(price))) => ReportCell::Money(price),
                price => ReportCell::Text(price.map(|(price, _)| price.to_string()).unwrap_or_default()),
            }
        });
    }
    if kind.has_supplier() {
        rows = rows.money("amount", |line| line.line.amount().minor()).summed();
        rows = rows.text("vat_rate", |line| line.line.vat.map(|rate| rate.to_string()).unwrap_or_default());
        rows = rows.money("vat", |line| line.line.vat_amount().minor()).summed();
    } else if is_posted && kind != StockDocumentKind::Move {
        rows = rows
            .money("value", |line| {
                line.value.map(|value| if kind == StockDocumentKind::Count { value } else { value.abs() }.minor())
            })
            .summed();
    }
    let known =
        |view: &LineView| if names.get(&view.line.item).is_empty() { String::new() } else { view.line.item.clone() };
    Ok((rows.table(), shown.iter().map(known).collect(), has_more))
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
