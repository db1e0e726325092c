//! The page of a document, which is also its paper form, and its report of differences.

use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::word::word_of;
use web::forms::{Form, button};
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable};
use web::rights::Right;

use super::item::place_name;
use super::listing::address_of;
use super::page_request::{PageRequest, address};
use super::{DOCUMENTS, ITEM, PageResult, SCAN, editor, label};
use crate::catalogue::NamesByCode;
use crate::reports::{self, LineEffect, line_effects, number};
use crate::{StockError, documents, ledger, setup};

/// Lines on paper; a longer document is for its file.
const PRINTED_MAX: usize = 3_000;

/// A posted transfer is also seen by the store that it goes to.
pub(super) async fn visible(request: &PageRequest, id: i64) -> Result<StockDocument, StockError> {
    let document = request.stock().document(id).await?;
    let stores = &request.principal.stores;
    let is_coming = document.kind == StockDocumentKind::Transfer
        && document.state != DocumentState::Draft
        && stores.has(&document.party);
    if stores.has(&document.store) || is_coming { Ok(document) } else { Err(StockError::Unknown) }
}

pub(super) async fn requested_document(request: &PageRequest) -> Result<StockDocument, StockError> {
    visible(request, request.param("id").parse().map_err(|_| StockError::Unknown)?).await
}

pub(super) fn title(request: &PageRequest, document: &StockDocument) -> String {
    let state = if document.state == DocumentState::Posted {
        String::new()
    } else {
        format!(" ({})", request.l10n.word(word_of(&document.state)))
    };
    let called = if document.number == 0 { document.store.clone() } else { number(document) };
    format!("{} {called}{state}", request.l10n.word(word_of(&document.kind)))
}

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let document = requested_document(request).await?;
    let view = request.param("view");
    let from = editor::first_line(request, &document);
    let is_paper = !view.is_empty();
    let limit = if request.wants_file() {
        usize::MAX
    } else if is_paper {
        PRINTED_MAX
    } else {
        ROWS_SHOWN
    };
    let (table, items, has_more) = lines(request, &document, from, limit, view == "differences").await?;
    if request.wants_file() {
        return request.file("document", table).await;
    }
    let mut about = Section::new(request.tr("about"));
    about.facts = facts(request, &document).await?;
    let link = |row: usize| {
        Some(address(ITEM, &[("item", &items[row]), ("store", &document.store)]))
            .filter(|_| !is_paper && !items[row].is_empty())
    };
    let mut lines = Section::new(label(&request.l10n, "lines")).table_of(
        &request.l10n,
        &table,
        limit,
        &request.tr("no-lines"),
        link,
    );
    if from == 0 && !has_more {
        lines = lines.totals(&request.l10n, &table);
    }
    lines
        .links
        .extend(has_more.then(|| (request.tr("next-page"), request.address_with("from", &(from + limit).to_string()))));
    if is_paper {
        let mut signatures = Section::new(request.tr("signatures"));
        signatures.facts = ["handed-over", "taken-by"].map(|key| (request.tr(key), "_".repeat(32))).into();
        signatures.links.push((request.tr("go-back"), address_of(document.id, "")));
        let heading = if view == "differences" { format!("{}: ", request.tr("differences")) } else { String::new() };
        return request.render(heading + &title(request, &document), DOCUMENTS, vec![about, lines, signatures]);
    }
    about.links = links(request, &document).await?;
    let is_own = request.principal.may(Right::KeepStock) && request.principal.stores.has(&document.store);
    let mut sections = vec![about, lines.files(&address_of(document.id, ""))];
    if document.state == DocumentState::Draft && is_own {
        let editor = editor::sections(request, &document, from).await?;
        sections.truncate(if document.lines.is_empty() { 1 } else { 2 });
        sections.extend(editor);
    } else {
        sections[0].forms.extend(actions(request, &document, is_own).await?);
    }
    let revalued = reports::revaluations_by(request.db(), request.method(), document.id).await?;
    if !revalued.rows.is_empty() && request.principal.stores.has(&document.store) {
        let own = ReportTable {
            rows: revalued
                .rows
                .iter()
                .filter(|row| request.principal.stores.has(&row[2].to_string()))
                .cloned()
                .collect(),
            ..revalued
        };
        sections.push(request.table(request.tr("revalued"), &own, |_| None).note(request.tr("revalued-note")));
    }
    sections.push(history(request, &document.store, document.id).await?);
    request.render(title(request, &document), DOCUMENTS, sections)
}

async fn facts(request: &PageRequest, document: &StockDocument) -> Result<Vec<(String, String)>, StockError> {
    let kind = document.kind;
    let l10n = &request.l10n;
    let supplier = setup::suppliers(request.db())
        .await?
        .remove(&document.party)
        .filter(|_| kind.has_supplier())
        .unwrap_or_default();
    let only = |of: StockDocumentKind, text: String| if kind == of { text } else { String::new() };
    let vat: Money = document.lines.iter().map(DocumentLine::vat_amount).sum();
    let facts = [
        ("store", request.store_name(&document.store)),
        ("at", document.at.map(|at| request.time(&document.store, at.timestamp_millis())).unwrap_or_default()),
        (
            "place",
            if kind == StockDocumentKind::Move { place_name(request, &document.place) } else { document.place.clone() },
        ),
        ("to_place", only(StockDocumentKind::Move, place_name(request, &document.party))),
        ("to_store", only(StockDocumentKind::Transfer, request.store_name(&document.party))),
        ("from_store", only(StockDocumentKind::Arrival, request.store_name(&document.party))),
        ("supplier", supplier.name),
        ("tax_number", supplier.tax_number),
        ("contact", only(StockDocumentKind::Order, supplier.contact)),
        ("reference", document.reference.clone()),
        ("due", document.due.map(|due| l10n.day(due)).unwrap_or_default()),
        ("reason", only(StockDocumentKind::WriteOff, l10n.word(word_of(&document.reason)))),
        ("is_full", if document.is_full { request.tr("yes") } else { String::new() }),
        ("gross", if kind.has_supplier() { l10n.money(document.amount() + vat) } else { String::new() }),
        ("note", document.note.clone()),
    ];
    Ok(facts.into_iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| (label(l10n, name), text)).collect())
}

async fn links(request: &PageRequest, document: &StockDocument) -> Result<Vec<(String, String)>, StockError> {
    let id = document.id.to_string();
    let mut links = Vec::new();
    if document.state == DocumentState::Draft && request.principal.may(Right::KeepStock) {
        links.push((request.tr("scan-by-phone"), address(SCAN, &[("id", &id)])));
    }
    links.push((request.tr("paper"), address(super::DOCUMENT, &[("id", &id), ("view", "paper")])));
    if document.kind == StockDocumentKind::Count || document.lines.iter().any(DocumentLine::differs) {
        links.push((request.tr("differences"), address(super::DOCUMENT, &[("id", &id), ("view", "differences")])));
    }
    for other in documents::queries::related(request.db(), document).await? {
        if visible(request, other.id).await.is_ok() {
            links.push((title(request, &other), address_of(other.id, "")));
        }
    }
    Ok(links)
}

async fn actions(request: &PageRequest, document: &StockDocument, is_own: bool) -> Result<Option<Form>, StockError> {
    let mut buttons = Vec::new();
    let is_posted = document.state == DocumentState::Posted;
    let receiver = if document.kind == StockDocumentKind::Transfer { &document.party } else { &document.store };
    if is_posted
        && matches!(document.kind, StockDocumentKind::Order | StockDocumentKind::Transfer)
        && request.principal.stores.has(receiver)
    {
        let is_open = !document.outstanding(&documents::answers(request.db(), document.id).await?).is_empty();
        buttons.extend(is_open.then(|| button("receive", request.tr("receive"))));
        let lose = button("lose", request.tr("lose")).asks(request.tr("lose-sure"));
        buttons.extend((is_open && document.kind == StockDocumentKind::Transfer).then_some(lose));
    }
    if is_own && is_posted {
        buttons.push(button("correct", request.tr("correct")));
        buttons.push(button("reverse", request.tr("reverse")).asks(request.tr("reverse-sure")));
    }
    let may = request.principal.may(Right::KeepStock) && !buttons.is_empty();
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
    request: &PageRequest,
    document: &StockDocument,
    from: usize,
    limit: usize,
    only_differing: bool,
) -> Result<(ReportTable, Vec<String>, bool), StockError> {
    let kind = document.kind;
    let is_posted = document.state == DocumentState::Posted;
    let effects = line_effects(request.db(), document).await?.into_iter();
    let all = (1..).zip(document.lines.iter().zip(effects));
    let all = all.map(|(number, (line, LineEffect { quantity: change, value }))| LineView {
        number,
        line,
        change,
        value: is_posted.then(|| request.method().of(value)),
    });
    let is_shown = |it: &LineView| {
        !only_differing
            || it.line.differs()
            || (kind == StockDocumentKind::Count && !(is_posted && it.change.is_zero()))
    };
    let mut shown: Vec<LineView> = all.filter(is_shown).skip(from).take(limit.saturating_add(1)).collect();
    let has_more = shown.len() > limit;
    shown.truncate(limit);
    if kind == StockDocumentKind::Count && !is_posted {
        let dated =
            StockDocument { at: document.at.or(Some(request.asked.now)), lines: Vec::new(), ..document.clone() };
        let counted = document.quantities();
        let mut seen = std::collections::BTreeSet::new();
        for view in shown.iter_mut().rev().filter(|line| seen.insert(line.line.item.clone())) {
            let item = view.line.item.as_str();
            let at_ms = dated.moment_of(view.line).timestamp_millis();
            let book = ledger::quantity_before(request.db(), &document.store, item, &document.place, at_ms).await?;
            view.change = counted[item] - book;
        }
        shown.retain(|line| !only_differing || !line.change.is_zero());
    }
    let names = NamesByCode::of(request.db(), shown.iter().map(|line| line.line.item.as_str()).collect()).await?;
    let name = |line: &DocumentLine| match names.get(&line.item) {
        "" => request.tr("not-in-catalogue"),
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
                line.line.counted_ms.map(|at_ms| request.time(&document.store, at_ms)).unwrap_or_default()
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
    let known = |it: &LineView| if names.get(&it.line.item).is_empty() { String::new() } else { it.line.item.clone() };
    Ok((rows.table(), shown.iter().map(known).collect(), has_more))
}

/// Shows the history of a document of `store`, or with id 0 that of the periods.
pub(super) async fn history(request: &PageRequest, store: &str, id: i64) -> Result<Section, StockError> {
    let found = documents::queries::history(request.db(), id, ROWS_SHOWN).await?;
    let rows = ReportBuilder::new(&found)
        .text("at", |change| request.time(store, change.at_ms))
        .text("who", |change| &change.who)
        .word("action", |change| &change.action);
    Ok(request.table(request.tr("history"), &rows.text("note", |change| &change.detail).table(), |_| None))
}
