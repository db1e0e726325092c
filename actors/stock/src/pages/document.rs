//! The page of a document, which is also its paper form, and its report of differences.

use actix_web::web::Query;
use domain::money::Money;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::word::word_of;
use serde::Deserialize;
use web::address::with_query;
use web::components::dotted;
use web::forms::lenient;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Form, button};
use web::http_error::HttpError;
use web::page::Page;
use web::page_layout::{Flash, PageLayout, ROWS_SHOWN, Section};
use web::report::ReportBuilder;

use super::context::{StockContext, ViewQuery};
use super::editor::StockDraftForm;
use super::item::place_name;
use super::line_views::{ComparedDocument, LineFilter, LinePage};
use super::listing::{address_of, list_of};
use super::{
    DOCUMENT, DOCUMENTS, ITEM, PageResult, SCAN, StockBackend, count_sheet, document_lines, editor, import, label,
    matrix, order_paper, places,
};
use crate::reports::{self, number};
use crate::rights::{HandleGoods, ViewQuantities, ViewStock};
use crate::rules::document::orders::OrderRest;
use crate::rules::document::{SupplierClaim, outstanding};
use crate::{StockError, catalogue, debts, documents, suppliers};

/// At most this many lines are printed. A longer document must be downloaded.
const PRINTED_MAX: usize = 3_000;

#[derive(Deserialize)]
struct PaperQuery {
    view: String,
}

#[derive(Deserialize)]
pub(super) struct StockDocumentQuery {
    #[serde(deserialize_with = "parsed")]
    pub(super) id: Option<i64>,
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

/// A posted transfer is also seen by the store that it goes to. A change of cost needs the right to see costs.
pub(super) async fn visible(context: &StockContext, id: i64) -> Result<StockDocument, StockError> {
    let document = context.stock().document(id).await?;
    let stores = &context.principal.stores;
    let is_coming = document.kind == StockDocumentKind::Transfer
        && document.state != DocumentState::Draft
        && stores.has(&document.party);
    let is_hidden = document.kind.changes_cost() && !context.sees_costs();
    if (stores.has(&document.store) || is_coming) && !is_hidden { Ok(document) } else { Err(StockError::Unknown) }
}

pub(super) async fn requested_document(
    context: &StockContext,
    query: &StockDocumentQuery,
) -> Result<StockDocument, StockError> {
    visible(context, query.id.ok_or(StockError::Unknown)?).await
}

/// A document without a number goes by its supplier, or else by its store.
pub(super) async fn title(context: &StockContext, document: &StockDocument) -> Result<String, StockError> {
    let state = if document.state == DocumentState::Posted {
        String::new()
    } else {
        format!(" ({})", context.l10n.word(word_of(&document.state)))
    };
    let kind = context.l10n.word(word_of(&document.kind));
    Ok(match document.number {
        0 if document.kind.has_supplier() => match suppliers::of_document(context.db(), document).await? {
            Some(supplier) => format!("{kind}, {}{state}", supplier.name),
            None => format!("{kind}{state}"),
        },
        0 => format!("{kind} {}{state}", context.store_name(&document.store)),
        _ => format!("{kind} {}{state}", number(document)),
    })
}

pub(super) async fn page(
    page: Page<ViewQuantities, StockBackend>,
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
        return context.render(title(context, &document).await?, list_of(context, document.kind), sections);
    }
    if query.view == matrix::VIEW && takes_matrix(context, &document) {
        let sections = matrix::sections(context, &document, refused).await?;
        return context.render(title(context, &document).await?, list_of(context, document.kind), sections);
    }
    if context.view.format == order_paper::FORMAT {
        if !context.sees_costs() {
            return Err(HttpError::right_missing(&context.principal, ViewStock).into());
        }
        return order_paper::download(context, &document).await;
    }
    let compared = ComparedDocument::read(context, &document).await?;
    let filter = if query.view == "differences" { LineFilter::Differing } else { LineFilter::All };
    if context.wants_file() {
        let page = compared.page(context, 0, usize::MAX, filter).await?;
        return context.file("document", document_lines::table(context, &document, &page).await?).await;
    }
    let is_paper = !query.view.is_empty();
    if !is_paper && document.state == DocumentState::Draft && may_change(context, &document) {
        return draw_draft(context, &compared, query.first_line(context, &document), refused).await;
    }

    let mut about = Section::new(context.tr("about"));
    about.facts = facts(context, &document, filter).await?;

    let from = query.from.unwrap_or(0);
    let limit = if is_paper { PRINTED_MAX } else { ROWS_SHOWN };
    let page = compared.page(context, from, limit, filter).await?;
    let heading = label(&context.l10n, "lines");
    let mut lines = lines_section(context, &document, heading, &page, !is_paper).await?;
    if page.has_more {
        lines.links.push(next_page(context, from + limit));
    }
    if let Some(table) = lines.table.as_mut().filter(|_| page.has_more || from > 0) {
        table.totals.clear();
    }
    if is_paper {
        return draw_paper(context, &document, filter, vec![about, lines]).await;
    }

    about.links = links(context, &compared).await?;
    about.forms.extend(actions(context, &document).await?);
    lines.forms.extend(super::labels::form(context, &document, &page).await?);
    let mut sections = vec![about, lines.files(&address_of(document.id, ""))];
    sections.extend(revaluations(context, &document).await?);
    sections.push(history(context, &document.store, document.id).await?);
    context.render(title(context, &document).await?, list_of(context, document.kind), sections)
}

fn next_page(context: &StockContext, from: usize) -> (String, String) {
    (context.tr("next-page"), context.address_with("from", &from.to_string()))
}

async fn lines_section(
    context: &StockContext,
    document: &StockDocument,
    heading: String,
    page: &LinePage<'_>,
    links_items: bool,
) -> Result<Section, StockError> {
    let mut table = document_lines::table(context, document, page).await?;
    // Goods that a document lacks have no line and no amounts.
    if page.views.first().is_some_and(|view| view.number > document.lines.len()) {
        table = table.without(&["line", "amount", "vat_rate", "vat"]);
    }
    let link = |row: usize| {
        let item = page.views[row].line.item.as_str();
        let is_linked = links_items && !page.names.get(item).is_empty();
        is_linked.then(|| with_query(ITEM, [("item", item), ("store", document.store.as_str())]))
    };
    let section = Section::new(heading).table_of(&context.l10n, &table, usize::MAX, &context.tr("no-lines"), link);
    let mut section = section.totals(&context.l10n, &table);
    document_lines::annotate(context, document, page, &table, &mut section);
    Ok(section)
}

/// The draft's own lines stand only in its form, which has those from the index `from` on.
async fn draw_draft(
    context: &StockContext,
    compared: &ComparedDocument<'_>,
    from: usize,
    refused: Option<&StockDraftForm>,
) -> PageResult {
    let draft = compared.document;
    // The preview of a file shows its prices.
    let last_import = if context.may_buy() { Some(import::latest(context, draft).await?) } else { None };
    if let Some(waiting) = last_import.as_ref().filter(|last| last.is_waiting && refused.is_none()) {
        return import::draw_preview(context, draft, waiting, Flash::default()).await;
    }
    let mut links = links(context, compared).await?;
    if draft.kind != StockDocumentKind::Order {
        links.push(places::link(context, &draft.store));
    }
    if !draft.lines.is_empty() {
        links.extend(Section::default().files(&address_of(draft.id, "")).links);
    }
    let mut sections = Vec::new();

    let lacking = compared.page(context, 0, ROWS_SHOWN, LineFilter::Lacking).await?;
    if !lacking.views.is_empty() {
        let heading = if compared.order.is_some() { context.tr("not-delivered") } else { context.tr("not-counted") };
        let mut section = lines_section(context, draft, heading, &lacking, true).await?;
        if let Some(table) = section.table.as_mut().filter(|_| lacking.has_more) {
            table.totals.clear();
            section.links.push((context.tr("see-all"), view_address(draft, "differences")));
        }
        sections.push(section);
    }

    let page = compared.page(context, from, ROWS_SHOWN, LineFilter::Own).await?;
    let unknown = page.views.iter().map(|view| view.line).filter(|line| page.names.get(&line.item).is_empty());
    sections.extend(offer_new_items(context, draft.id, &Vec::from_iter(unknown)));
    if page.has_more {
        links.insert(0, next_page(context, from + ROWS_SHOWN));
    }
    let cards = editor::form_html(context, compared, &page, refused, links).await?;
    sections.extend(last_import.map(|last| import::file_section(context, draft, &last)));
    sections.push(history(context, &draft.store, draft.id).await?.folded());
    let mut title = title(context, draft).await?;
    if draft.kind.has_supplier() && context.stores().await?.len() > 1 {
        title = dotted(&[&title, &context.store_name(&draft.store)]);
    } else if draft.kind == StockDocumentKind::Arrival {
        title =
            dotted(&[&title, &format!("{}: {}", label(&context.l10n, "from_store"), context.store_name(&draft.party))]);
    }
    context.render_layout(title, list_of(context, draft.kind), PageLayout { cards, sections, ..PageLayout::default() })
}

fn view_address(document: &StockDocument, view: &str) -> String {
    with_query(DOCUMENT, [("id", document.id.to_string().as_str()), ("view", view)])
}

async fn draw_paper(
    context: &StockContext,
    document: &StockDocument,
    filter: LineFilter,
    mut sections: Vec<Section>,
) -> PageResult {
    let mut signatures = Section::new(context.tr("signatures"));
    signatures.facts = ["handed-over", "taken-by"].map(|key| (context.tr(key), "_".repeat(32))).into();
    signatures.links.push((context.tr("go-back"), address_of(document.id, "")));
    sections.push(signatures);

    let prefix =
        if filter == LineFilter::Differing { format!("{}: ", context.tr("differences")) } else { String::new() };
    context.render(prefix + &title(context, document).await?, DOCUMENTS, sections)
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

fn takes_matrix(context: &StockContext, document: &StockDocument) -> bool {
    matrix::suits(document.kind) && document.state == DocumentState::Draft && may_change(context, document)
}

fn may_change(context: &StockContext, document: &StockDocument) -> bool {
    context.may_write(document.kind) && context.principal.stores.has(&document.store)
}

/// Shows what the document has revalued in the visitor's stores.
async fn revaluations(context: &StockContext, document: &StockDocument) -> Result<Option<Section>, StockError> {
    const STORE_COLUMN: usize = 2;
    let stores = &context.principal.stores;
    let mut table = reports::revaluations_by(context.db(), context.method(), document.id).await?;
    if table.rows.is_empty() || !context.sees_costs() || !stores.has(&document.store) {
        return Ok(None);
    }

    table.rows.retain(|row| stores.has(&row[STORE_COLUMN].to_string()));
    Ok(Some(context.table(context.tr("revalued"), &table, |_| None).note(context.tr("revalued-note"))))
}

async fn facts(
    context: &StockContext,
    document: &StockDocument,
    filter: LineFilter,
) -> Result<Vec<(String, String)>, StockError> {
    let kind = document.kind;
    let l10n = &context.l10n;
    let supplier = suppliers::of_document(context.db(), document).await?.unwrap_or_default();
    let only_for = |wanted: StockDocumentKind, text: String| if kind == wanted { text } else { String::new() };
    let (sum_name, sum) = if kind == StockDocumentKind::Delivery && filter == LineFilter::Differing {
        let claims = document.lines.iter().map(SupplierClaim::of);
        ("claim_gross", claims.map(|claim| claim.net + claim.vat).sum())
    } else {
        ("gross", document.gross_amount())
    };
    let debt = debts::of_document(context.db(), document.id).await?.filter(|_| kind.is_invoiced());
    let pay_by = debt.map(|debt| debt.pay_by).or(document.pay_by);
    let directory = context.directory();
    let buyer =
        directory.business.as_ref().map(|business| dotted(&[&business.name, &business.address, &business.tax_number]));
    let address = directory.stores.get(document.store.as_str()).map(|store| store.address.clone());

    // The paper that goes to the supplier does not speak of a rest.
    let is_paper = !lenient::read::<PaperQuery>(&context.view.pairs).view.is_empty();
    let rest = order_rest(context, document).await?.filter(|_| !is_paper);

    let amount = |amount: Option<Money>| {
        amount.filter(|_| context.sees_costs()).map(|amount| context.page.amount(amount)).unwrap_or_default()
    };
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
        ("invoice_day", document.invoice_day.map(|day| l10n.day(day)).unwrap_or_default()),
        ("pay_by", pay_by.map(|day| l10n.day(day)).unwrap_or_default()),
        ("invoice_total", amount(document.invoice_total)),
        ("spread", document.charge.map(|charge| l10n.word(word_of(&charge.spread))).unwrap_or_default()),
        ("due", document.due.map(|due| l10n.day(due)).unwrap_or_default()),
        ("rest", rest.map(|rest| l10n.word(rest_word(rest))).unwrap_or_default()),
        ("reason", only_for(StockDocumentKind::WriteOff, l10n.word(word_of(&document.reason)))),
        ("is_full", if document.is_full { context.tr("yes") } else { String::new() }),
        (sum_name, amount(kind.has_supplier().then_some(sum))),
        ("note", document.note.clone()),
    ];
    Ok(facts.into_iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| (label(l10n, name), text)).collect())
}

/// Returns `None` unless it is a posted order that lacks goods.
async fn order_rest(context: &StockContext, order: &StockDocument) -> Result<Option<OrderRest>, StockError> {
    if order.kind != StockDocumentKind::Order || order.state != DocumentState::Posted {
        return Ok(None);
    }
    let deliveries = documents::answers(context.db(), order.id).await?;
    let rest = documents::orders::rest_of(context.db(), order.id, &deliveries).await?;
    Ok((!outstanding(order, &deliveries).is_empty()).then_some(rest))
}

fn rest_word(rest: OrderRest) -> &'static str {
    match rest {
        OrderRest::Follows => "open",
        OrderRest::Closed => "not_awaited",
    }
}

async fn links(context: &StockContext, compared: &ComparedDocument<'_>) -> Result<Vec<(String, String)>, StockError> {
    let document = compared.document;
    let mut links = Vec::new();
    if is_being_counted(context, document) {
        links.push((context.tr("count-sheet"), view_address(document, count_sheet::VIEW)));
    }
    if takes_matrix(context, document) && catalogue::has_variants(context.db()).await? {
        links.push((context.tr("matrix"), view_address(document, matrix::VIEW)));
    }
    if document.state == DocumentState::Draft && context.may_write(document.kind) {
        links.push((context.tr("scan-by-phone"), with_query(SCAN, [("id", document.id.to_string().as_str())])));
    }
    links.push((context.tr("paper"), view_address(document, "paper")));
    if document.kind == StockDocumentKind::Order && !document.party.is_empty() && context.sees_costs() {
        let parameters = [("id", &*document.id.to_string()), ("format", order_paper::FORMAT)];
        links.push((context.tr("order-pdf"), with_query(DOCUMENT, parameters)));
    }
    if document.state == DocumentState::Posted && document.kind.is_invoiced() {
        links.extend(context.page.link("debts-account", super::debts::address(&document.party)));
    }
    if compared.may_differ() {
        links.push((context.tr("differences"), view_address(document, "differences")));
    }
    for other in documents::queries::related(context.db(), document).await? {
        if visible(context, other.id).await.is_ok() {
            links.push((title(context, &other).await?, address_of(other.id, "")));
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
        match order_rest(context, document).await? {
            Some(OrderRest::Follows) => buttons.push(button("close_rest", context.tr("close-rest"))),
            Some(OrderRest::Closed) => buttons.push(button("await_rest", context.tr("await-rest"))),
            None => {}
        }
    }
    if is_posted && may_change(context, document) {
        if document.kind == StockDocumentKind::Order {
            buttons.push(button("mail", context.tr("order-mail")).asks(context.tr("order-mail-sure")));
        }
        buttons.push(button("correct", context.tr("correct")));
        if context.may_reverse(document.kind) {
            buttons.push(button("reverse", context.tr("reverse")).asks(context.tr("reverse-sure")));
        }
        if document.kind == StockDocumentKind::Delivery && context.may_buy() {
            buttons.push(button("credit", context.tr("credit")));
            buttons.push(button("charge", context.tr("charge")));
            buttons.push(button("send_back", context.tr("send-back")));
        }
    }

    if buttons.is_empty() || !context.principal.may(HandleGoods) {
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
    // The notes name the sums of a draft.
    let rows = if context.sees_costs() { rows.text("note", |change| &change.detail) } else { rows };
    Ok(context.table(context.tr("history"), &rows.table(), |_| None))
}
