//! The list of documents, and the form that begins a new one.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use db::filter::SqlFilter;
use domain::stock::document::{DocumentState, StockDocument, StockDocumentKind};
use domain::validation_error;
use domain::word::{from_word, word_of};
use schemars::JsonSchema;
use serde::Deserialize;
use strum::VariantArray;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section, redirect};
use web::report::{ReportBuilder, ReportTable};

use super::context::{FILE_ROWS_MAX, StockContext, StoreSelection, ViewQuery, parse_day};
use super::{COUNTS, DELIVERIES, DOCUMENT, DOCUMENTS, PURCHASES, PageResult, StockBackend};
use crate::StockError;
use crate::documents::queries::{self, StockDocumentSummary};
use crate::rights::{HandleGoods, ViewQuantities};
use crate::suppliers::Supplier;
use askama::Template;
use web::forms::Choice;
use web::page_layout::PageLayout;
use web::places::store_choices;
use web::texts::Localizer;

const SUPPLIER_DOCUMENTS_SHOWN: usize = 10;

/// It is a line of the menu that lists some kinds of documents. Its main button begins one of the first kind.
struct DocumentList {
    path: &'static str,
    title: &'static str,
    kinds: &'static [StockDocumentKind],
}

const LISTS: [DocumentList; 3] = {
    use StockDocumentKind::{Count, CreditNote, Delivery, LandedCost, Order, SupplierReturn, WriteOff};
    [
        DocumentList {
            path: DELIVERIES,
            title: "tab-deliveries",
            kinds: &[Delivery, SupplierReturn, CreditNote, LandedCost],
        },
        DocumentList { path: PURCHASES, title: "tab-purchases", kinds: &[Order] },
        DocumentList { path: COUNTS, title: "tab-counts", kinds: &[Count, WriteOff] },
    ]
};

fn list_at(path: &str) -> Option<&'static DocumentList> {
    LISTS.iter().find(|list| list.path == path)
}

/// Returns the line of the menu under which a document stands.
pub(super) fn list_of(context: &StockContext, kind: StockDocumentKind) -> &'static str {
    let list = LISTS.iter().find(|list| list.kinds.contains(&kind) && !context.page.is_relayed());
    list.map_or(DOCUMENTS, |list| list.path)
}

#[derive(Default, Deserialize, JsonSchema)]
#[schemars(default)]
pub(super) struct StockDocumentsQuery {
    /// It is the id of a supplier.
    supplier: String,
    /// It is a part of the invoice's number.
    reference: String,
    day: String,
    kind: String,
    /// Besides the states of a document, "open" finds the orders and transfers that wait for goods.
    state: String,
    /// Only documents with a lower id are listed.
    #[serde(deserialize_with = "parsed")]
    #[schemars(with = "Option<i64>")]
    before: Option<i64>,
}

#[derive(Deserialize)]
pub(super) struct NewStockDocumentForm {
    new: String,
    store: String,
}

pub(super) fn address_of(id: i64, done: &str) -> String {
    with_query(DOCUMENT, [("id", id.to_string().as_str()), ("done", done)])
}

/// The other kinds say nothing but costs.
pub(super) fn kinds_without_costs() -> Vec<&'static str> {
    StockDocumentKind::VARIANTS.iter().filter(|kind| !kind.changes_cost()).map(word_of).collect()
}

pub(super) async fn find_documents(
    context: &StockContext,
    query: &StockDocumentsQuery,
    store: &str,
) -> Result<Vec<StockDocumentSummary>, StockError> {
    let mut filter = SqlFilter::default();
    filter.and("id < ?", query.before.unwrap_or(i64::MAX));
    if let Some(stores) = context.scope(store) {
        // A transfer also concerns the store that it goes to.
        let list = Vec::from_iter(stores.iter().map(|store| filter.bind(store))).join(",");
        filter.sql +=
            &format!(" AND (store IN ({list}) OR (party IN ({list}) AND kind = 'transfer' AND state = 'posted'))");
    }

    for (column, word) in [("kind", query.kind.as_str()), ("state", query.state.as_str())] {
        if !["", "open"].contains(&word) {
            filter.and(&format!("{column} = ?"), word);
        }
    }
    filter.among("kind", list_at(context.path).map(|list| list.kinds.iter().map(word_of).collect()));
    if !query.supplier.is_empty() {
        filter.and("party = ?", query.supplier.replace('\0', ""));
        let kinds = StockDocumentKind::VARIANTS.iter().filter(|kind| kind.has_supplier());
        filter.among("kind", Some(kinds.map(word_of).collect()));
    }
    if !context.sees_costs() {
        filter.among("kind", Some(kinds_without_costs()));
    }
    if let Some(day) = parse_day("day", &query.day)? {
        filter.and("day = ?", day);
    }
    filter.contains(context.db(), &["reference"], &query.reference);
    filter.sql += match query.state.as_str() {
        "" => " AND state <> 'deleted'",
        "open" => " AND is_open",
        _ => "",
    };

    let limit = if context.wants_file() { FILE_ROWS_MAX } else { ROWS_SHOWN };
    Ok(queries::summaries(context.db(), filter, limit).await?)
}

pub(super) async fn page(
    page: Page<ViewQuantities, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentsQuery>>,
    request: actix_web::HttpRequest,
) -> PageResult {
    let path = list_at(request.path()).map_or(DOCUMENTS, |list| list.path);
    let context = &StockContext::new(page.erase_right(), path, view);
    draw(context, &query).await
}

async fn draw(context: &StockContext, query: &StockDocumentsQuery) -> PageResult {
    let stores = context.stores().await?;
    let suppliers = crate::suppliers::all(context.db()).await?;
    let store = context.store(&stores)?;
    let found = find_documents(context, query, store).await?;
    let table = documents_table(context, &found, &suppliers);
    if context.wants_file() {
        return context.file("documents", table).await;
    }

    let own = list_at(context.path);
    let title = context.tr(own.map_or("tab-documents", |list| list.title));
    let mut list = context.table(title.clone(), &table, |row| Some(address_of(found[row].id, "")));
    list.filter = Some(filter_form(context, &stores, store, &suppliers));
    if found.len() == ROWS_SHOWN
        && let Some(last) = found.last()
    {
        list.links.push((context.tr("next-page"), context.address_with("before", &last.id.to_string())));
    }

    let mut layout = PageLayout::default();
    match own {
        _ if !context.principal.may(HandleGoods) => {}
        Some(own) => layout.cards = new_buttons(context, own, &stores, store)?,
        None => layout.sections.push(new_document_section(context, &stores, store)),
    }
    layout.sections.push(list.files(&context.current_address()));
    context.render_layout(title, context.path, layout)
}

#[derive(Template)]
#[template(path = "new_document.html")]
struct NewButtons<'a> {
    l10n: &'a Localizer,
    stores: Vec<Choice>,
    /// The last is the main one.
    kinds: Vec<Choice>,
}

fn new_buttons(
    context: &StockContext,
    list: &DocumentList,
    stores: &BTreeSet<String>,
    store: &str,
) -> Result<String, StockError> {
    let kinds = list.kinds.iter().take(2).rev().filter(|kind| context.may_write(**kind)).map(word_of);
    let kinds = kinds.map(|kind| choice(kind, context.tr(&format!("begin-{}", kind.replace('_', "-"))))).collect();
    let offered = stores.iter().filter(|code| store.is_empty() || *code == store);
    let stores = store_choices(&context.directory(), offered, &[]);
    Ok(NewButtons { l10n: &context.l10n, stores, kinds }.render().map_err(crate::rows::unreadable)?)
}

/// Lists the latest orders, deliveries and returns on the page of a supplier.
pub(super) async fn of_supplier(
    context: &StockContext,
    id: &str,
    suppliers: &BTreeMap<String, Supplier>,
) -> Result<Section, StockError> {
    let query = StockDocumentsQuery { supplier: id.to_owned(), ..StockDocumentsQuery::default() };
    let mut found = find_documents(context, &query, "").await?;
    found.truncate(SUPPLIER_DOCUMENTS_SHOWN);
    let table = documents_table(context, &found, suppliers);
    let mut section = context.table(context.tr("tab-documents"), &table, |row| Some(address_of(found[row].id, "")));
    section.links.push((context.tr("see-all"), with_query(DOCUMENTS, [("supplier", id)])));
    Ok(section)
}

fn has_supplier(row: &StockDocumentSummary) -> bool {
    from_word(&row.kind).is_some_and(StockDocumentKind::has_supplier)
}

/// A page names the other store, while a file has its code.
fn party_name(context: &StockContext, row: &StockDocumentSummary, suppliers: &BTreeMap<String, Supplier>) -> String {
    let is_store = matches!(from_word(&row.kind), Some(StockDocumentKind::Transfer | StockDocumentKind::Arrival));
    if is_store && !context.wants_file() {
        return context.store_name(&row.party);
    }
    match suppliers.get(&row.party) {
        Some(supplier) if has_supplier(row) => supplier.name.clone(),
        _ => row.party.clone(),
    }
}

fn documents_table(
    context: &StockContext,
    documents: &[StockDocumentSummary],
    suppliers: &BTreeMap<String, Supplier>,
) -> ReportTable {
    ReportBuilder::new(documents)
        .word("kind", |row| &row.kind)
        .text("number", |row| if row.number == 0 { row.store.clone() } else { format!("{}-{}", row.store, row.number) })
        .text("day", |row| row.day)
        .text("party", |row| party_name(context, row, suppliers))
        .text("reference", |row| &row.reference)
        .word("state", |row| if row.is_open { "open" } else { &row.state })
        .count("lines", |row| row.lines)
        .money("amount", |row| has_supplier(row).then_some(row.amount))
        .table()
}

fn filter_form(
    context: &StockContext,
    stores: &BTreeSet<String>,
    store: &str,
    suppliers: &BTreeMap<String, Supplier>,
) -> Form {
    let listed = list_at(context.path).map_or(StockDocumentKind::VARIANTS, |list| list.kinds);
    let kinds = listed.iter().filter(|kind| context.sees_costs() || !kind.changes_cost());
    let mut kinds = context.word_choices(kinds.map(word_of));
    kinds.insert(0, choice("", context.tr("any")));
    let mut states = context.word_choices(DocumentState::VARIANTS.iter().map(word_of).chain(["open"]));
    states.insert(0, choice("", context.tr("any")));

    let mut fields = Vec::from_iter(context.store_field(stores, store, StoreSelection::OneOrAll));
    fields.extend((listed.len() > 1).then(|| context.filter("kind", FieldKind::Choice(kinds))));
    fields.push(context.filter("state", FieldKind::Choice(states)));
    let mut suppliers = super::suppliers::choices(context, suppliers);
    suppliers[0].label = context.tr("any");
    if listed.iter().any(|kind| kind.has_supplier()) {
        fields.push(context.filter("supplier", FieldKind::Choice(suppliers)));
        fields.push(context.filter("reference", FieldKind::Search));
    }
    fields.push(context.filter("day", FieldKind::Day));
    Form::get(context.path, fields, context.tr("show"))
}

/// An arrival is made from its transfer, and a landed cost from its delivery.
fn can_begin_empty(kind: &StockDocumentKind) -> bool {
    !matches!(kind, StockDocumentKind::Arrival | StockDocumentKind::LandedCost)
}

fn new_document_section(context: &StockContext, stores: &BTreeSet<String>, store: &str) -> Section {
    let kinds = StockDocumentKind::VARIANTS.iter().filter(|kind| can_begin_empty(kind) && context.may_write(**kind));
    let mut fields = vec![context.filter("new", FieldKind::Choice(context.word_choices(kinds.map(word_of))))];
    fields.extend(context.store_field(stores, store, StoreSelection::One));

    let form = Form::post("", context.current_address(), vec![button("create", context.tr("create"))]);
    let mut section = Section::new(context.tr("new-document"));
    section.forms.push(form.fields(fields));
    section.links.push(super::places::link(context, store));
    section
}

pub(super) async fn create(
    page: Page<HandleGoods, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentsQuery>>,
    FormBody(form): FormBody<Lenient<NewStockDocumentForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DOCUMENTS, view);
    match create_draft(context, &form).await {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error, form.pairs)?;
            draw(context, &query).await
        }
    }
}

/// Returns the address to go on to.
async fn create_draft(context: &StockContext, form: &NewStockDocumentForm) -> PageResult<String> {
    let stores = context.stores().await?;
    let store = stores.get(&form.store).or(stores.first().filter(|_| stores.len() == 1 && form.store.is_empty()));
    let store = store.ok_or_else(|| validation_error!("store", "bad-store", given = sheets::excerpt(&form.store)))?;
    let kind = from_word(&form.new).filter(can_begin_empty).ok_or_else(|| validation_error!("new", "bad-empty"))?;
    if !context.may_write(kind) {
        return Err(context.not_buying());
    }
    let draft = context.stock().save(&context.principal.name, StockDocument::new(kind, store)).await?;
    Ok(address_of(draft.id, ""))
}
