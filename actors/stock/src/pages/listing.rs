//! The list of documents, and new ones: from the page, or whole from a program.

use actix_web::web::Query;
use db::filter::SqlFilter;
use domain::stock::document::{DocumentState, StockDocument, StockDocumentKind};
use domain::validation_error;
use domain::word::word_of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::VariantArray;
use web::address::with_query;
use web::body::{BufferedBody, FormBody};
use web::forms::lenient::{Lenient, parsed};
use web::forms::{FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section, redirect};
use web::report::ReportBuilder;
use web::routes::api::JsonResponse;

use super::context::{FILE_ROWS_MAX, StockContext, ViewQuery};
use super::{API_DOCUMENTS, DOCUMENT, DOCUMENTS, PageResult, StockBackend, json_response, parse_json};
use crate::documents::queries::{self, StockDocumentSummary};
use crate::reports::number;
use crate::rights::{KeepStock, ViewStock};
use crate::{StockError, setup};

#[derive(Deserialize)]
pub(super) struct StockDocumentsQuery {
    kind: String,
    state: String,
    #[serde(deserialize_with = "parsed")]
    before: Option<i64>,
}

#[derive(Deserialize)]
pub(super) struct NewStockDocumentForm {
    new: String,
    store: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct EnteredDocument {
    id: i64,
    /// It is empty for a draft.
    number: String,
    #[schemars(with = "String")]
    state: DocumentState,
}

pub(super) fn address_of(id: i64, done: &str) -> String {
    with_query(DOCUMENT, [("id", id.to_string().as_str()), ("done", done)])
}

/// The variant with this word.
pub(super) fn named<T: VariantArray + Serialize + Copy>(word: &str) -> Option<T> {
    T::VARIANTS.iter().copied().find(|variant| word_of(variant) == word)
}

async fn listed(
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
    filter.sql += match query.state.as_str() {
        "" => " AND state <> 'deleted'",
        "open" => " AND is_open",
        _ => "",
    };
    let limit = if context.wants_file() { FILE_ROWS_MAX } else { ROWS_SHOWN };
    Ok(queries::summaries(context.db(), filter, limit).await?)
}

pub(super) async fn page(
    page: Page<ViewStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentsQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DOCUMENTS, view);
    draw(context, &query).await
}

async fn draw(context: &StockContext, query: &StockDocumentsQuery) -> PageResult {
    let stores = context.stores().await?;
    let suppliers = setup::suppliers(context.db()).await?;
    let store = context.store(&stores)?;
    let found = listed(context, query, store).await?;
    let has_supplier =
        |row: &StockDocumentSummary| named::<StockDocumentKind>(&row.kind).is_some_and(StockDocumentKind::has_supplier);
    let party = |row: &StockDocumentSummary| {
        if matches!(named(&row.kind), Some(StockDocumentKind::Transfer | StockDocumentKind::Arrival))
            && !context.wants_file()
        {
            return context.store_name(&row.party);
        }
        suppliers.get(&row.party).filter(|_| has_supplier(row)).map_or(row.party.clone(), |known| known.name.clone())
    };
    let rows = ReportBuilder::new(&found).word("kind", |row| &row.kind);
    let rows =
        rows.text(
            "number",
            |row| if row.number == 0 { row.store.clone() } else { format!("{}-{}", row.store, row.number) },
        );
    let rows = rows.text("day", |row| row.day).text("party", |row| party(row)).text("reference", |row| &row.reference);
    let rows = rows.word("state", |row| if row.is_open { "open" } else { &row.state }).count("lines", |row| row.lines);
    let table = rows.money("amount", |row| Some(row.amount).filter(|_| has_supplier(row))).table();
    if context.wants_file() {
        return context.file("documents", table).await;
    }
    let mut list = context.table(context.tr("tab-documents"), &table, |row| Some(address_of(found[row].id, "")));
    let any = |mut choices: Vec<_>| {
        choices.insert(0, choice("", context.tr("any")));
        FieldKind::Choice(choices)
    };
    let mut fields = Vec::from_iter(context.store_field(&stores, store, true));
    fields.push(context.filter("kind", any(context.word_choices(StockDocumentKind::VARIANTS.iter().map(word_of)))));
    fields.push(
        context.filter("state", any(context.word_choices(DocumentState::VARIANTS.iter().map(word_of).chain(["open"])))),
    );
    list.filter = Some(Form::get(DOCUMENTS, fields, context.tr("show")));
    let last = found.last().filter(|_| found.len() == ROWS_SHOWN);
    list.links.extend(last.map(|last| (context.tr("next-page"), context.address_with("before", &last.id.to_string()))));
    let mut new = Section::new(context.tr("new-document"));
    let kinds = context.word_choices(
        StockDocumentKind::VARIANTS.iter().filter(|kind| **kind != StockDocumentKind::Arrival).map(word_of),
    );
    let fields = [context.filter("new", FieldKind::Choice(kinds))]
        .into_iter()
        .chain(context.store_field(&stores, store, false))
        .collect();
    new.forms
        .push(Form::post("", context.current_address(), vec![button("create", context.tr("create"))]).fields(fields));
    let new = context.principal.may(KeepStock).then_some(new);
    context.render(
        context.tr("menu-stock"),
        DOCUMENTS,
        new.into_iter().chain([list.files(&context.current_address())]).collect(),
    )
}

pub(super) async fn create(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentsQuery>>,
    FormBody(form): FormBody<Lenient<NewStockDocumentForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DOCUMENTS, view);
    match create_draft(context, &form).await {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw(context, &query).await
        }
    }
}

/// Returns the address to go on to.
async fn create_draft(context: &StockContext, form: &NewStockDocumentForm) -> Result<String, StockError> {
    let stores = context.stores().await?;
    let store = stores.get(&form.store).or(stores.first().filter(|_| stores.len() == 1 && form.store.is_empty()));
    let store = store.ok_or_else(|| validation_error!("store", "bad-store", given = sheets::excerpt(&form.store)))?;
    let kind = named(&form.new)
        .filter(|kind| *kind != StockDocumentKind::Arrival)
        .ok_or_else(|| validation_error!("new", "bad-empty"))?;
    let draft = context.stock().save(&context.principal.name, StockDocument::new(kind, store)).await?;
    Ok(address_of(draft.id, ""))
}

/// Takes a new document as JSON. It is posted if its `state` says so.
pub(super) async fn enter(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    body: BufferedBody,
) -> PageResult<JsonResponse<EnteredDocument>> {
    let context = &StockContext::new(page.erase_right(), API_DOCUMENTS, view);
    let document = StockDocument { id: 0, version: 0, ..parse_json(body)? };
    if !context.stores().await?.contains(&document.store) {
        return Err(validation_error!("store", "bad-store", given = sheets::excerpt(&document.store)).into());
    }
    let stock = context.stock();
    let who = &context.principal.name;
    for id in [document.basis, document.replaces].into_iter().filter(|id| *id != 0) {
        super::document::visible(context, id).await?;
    }
    let document = if document.state == DocumentState::Posted {
        stock.enter(who, document).await?
    } else {
        stock.save(who, document).await?
    };
    Ok(json_response(&EnteredDocument { id: document.id, number: number(&document), state: document.state }))
}
