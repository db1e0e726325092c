//! The list of documents, and new ones: from the page, or whole from a program.

use db::filter::SqlFilter;
use domain::stock::document::{DocumentState, StockDocument, StockDocumentKind};
use domain::validation_error;
use domain::word::word_of;
use serde_json::json;
use strum::VariantArray;
use web::forms::{FieldKind, Form, button, choice};
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::ReportBuilder;
use web::rights::Right;

use super::page_request::{FILE_ROWS_MAX, PageRequest, PageResponse, address};
use super::{DOCUMENT, DOCUMENTS, PageResult};
use crate::documents::queries::{self, StockDocumentSummary};
use crate::reports::number;
use crate::{StockError, setup};

pub(super) fn address_of(id: i64, done: &str) -> String {
    address(DOCUMENT, &[("id", &id.to_string()), ("done", done)])
}

/// The variant with this word.
pub(super) fn named<T: VariantArray + serde::Serialize + Copy>(word: &str) -> Option<T> {
    T::VARIANTS.iter().copied().find(|it| word_of(it) == word)
}

async fn listed(request: &PageRequest, store: &str) -> Result<Vec<StockDocumentSummary>, StockError> {
    let mut filter = SqlFilter::default();
    filter.and("id < ?", request.param("before").parse().unwrap_or(i64::MAX));
    if let Some(stores) = request.scope(store) {
        // A transfer also concerns the store that it goes to.
        let list = Vec::from_iter(stores.iter().map(|store| filter.bind(store))).join(",");
        filter.sql +=
            &format!(" AND (store IN ({list}) OR (party IN ({list}) AND kind = 'transfer' AND state = 'posted'))");
    }
    for column in ["kind", "state"].into_iter().filter(|column| !["", "open"].contains(&request.param(column))) {
        filter.and(&format!("{column} = ?"), request.param(column));
    }
    filter.sql += match request.param("state") {
        "" => " AND state <> 'deleted'",
        "open" => " AND is_open",
        _ => "",
    };
    let limit = if request.wants_file() { FILE_ROWS_MAX } else { ROWS_SHOWN };
    Ok(queries::summaries(request.db(), filter, limit).await?)
}

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let suppliers = setup::suppliers(request.db()).await?;
    let store = request.store(&stores)?;
    let found = listed(request, store).await?;
    let has_supplier =
        |row: &StockDocumentSummary| named::<StockDocumentKind>(&row.kind).is_some_and(StockDocumentKind::has_supplier);
    let party = |row: &StockDocumentSummary| {
        if matches!(named(&row.kind), Some(StockDocumentKind::Transfer | StockDocumentKind::Arrival))
            && !request.wants_file()
        {
            return request.store_name(&row.party);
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
    if request.wants_file() {
        return request.file("documents", table).await;
    }
    let mut list = request.table(request.tr("tab-documents"), &table, |row| Some(address_of(found[row].id, "")));
    let any = |mut choices: Vec<_>| {
        choices.insert(0, choice("", request.tr("any")));
        FieldKind::Choice(choices)
    };
    let mut fields = Vec::from_iter(request.store_field(&stores, store, true));
    fields.push(request.filter("kind", any(request.word_choices(StockDocumentKind::VARIANTS.iter().map(word_of)))));
    fields.push(
        request.filter("state", any(request.word_choices(DocumentState::VARIANTS.iter().map(word_of).chain(["open"])))),
    );
    list.filter = Some(Form::get(DOCUMENTS, fields, request.tr("show")));
    let last = found.last().filter(|_| found.len() == ROWS_SHOWN);
    list.links.extend(last.map(|last| (request.tr("next-page"), request.address_with("before", &last.id.to_string()))));
    let mut new = Section::new(request.tr("new-document"));
    let kinds = request.word_choices(
        StockDocumentKind::VARIANTS.iter().filter(|kind| **kind != StockDocumentKind::Arrival).map(word_of),
    );
    let fields = [request.filter("new", FieldKind::Choice(kinds))]
        .into_iter()
        .chain(request.store_field(&stores, store, false))
        .collect();
    new.forms
        .push(Form::post("", request.current_address(), vec![button("create", request.tr("create"))]).fields(fields));
    let new = request.principal.may(Right::KeepStock).then_some(new);
    request.render(
        request.tr("menu-stock"),
        DOCUMENTS,
        new.into_iter().chain([list.files(&request.current_address())]).collect(),
    )
}

pub(super) async fn create(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let store = stores
        .get(request.sent("store"))
        .or(stores.first().filter(|_| stores.len() == 1 && request.sent("store").is_empty()));
    let store =
        store.ok_or_else(|| validation_error!("store", "bad-store", given = sheets::excerpt(request.sent("store"))))?;
    let kind = named(request.sent("new"))
        .filter(|kind| *kind != StockDocumentKind::Arrival)
        .ok_or_else(|| validation_error!("new", "bad-empty"))?;
    let draft = request.stock().save(&request.principal.name, StockDocument::new(kind, store)).await?;
    Ok(PageResponse::Go(address_of(draft.id, "")))
}

/// Takes a new document as JSON. It is posted if its `state` says so.
pub(super) async fn enter(request: &PageRequest) -> PageResult {
    let read = serde_json::from_slice::<StockDocument>(&request.take_body());
    let document =
        StockDocument { id: 0, version: 0, ..read.map_err(|error| validation_error!("", "bad-json", why = error))? };
    if !request.stores().await?.contains(&document.store) {
        return Err(validation_error!("store", "bad-store", given = sheets::excerpt(&document.store)).into());
    }
    let stock = request.stock();
    let who = &request.principal.name;
    for id in [document.basis, document.replaces].into_iter().filter(|id| *id != 0) {
        super::document::visible(request, id).await?;
    }
    let document = if document.state == DocumentState::Posted {
        stock.enter(who, document).await?
    } else {
        stock.save(who, document).await?
    };
    Ok(PageResponse::json(&json!({ "id": document.id, "number": number(&document), "state": document.state })))
}
