//! What a store should order, and its warnings.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Days, TimeDelta};
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use web::forms::{Form, button};
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::{ReportBuilder, ReportTable};
use web::rights::Right;

use super::listing::address_of;
use super::page_request::{PageRequest, PageResponse, address};
use super::{DOCUMENTS, ITEM, ORDERS, PageResult, WARNINGS};
use crate::catalogue::NamesByCode;
use crate::needs::{self, ItemNeed};
use crate::{StockError, balances, documents, ledger, setup};

const IDLE_AFTER: TimeDelta = TimeDelta::days(60);
const EXPIRY_HORIZON: Days = Days::new(7);

/// These pages are of one store: that of the address, or else the first that is open.
fn chosen<'a>(request: &'a PageRequest, stores: &'a BTreeSet<String>) -> Result<&'a str, StockError> {
    Ok(Some(request.store(stores)?)
        .filter(|store| !store.is_empty())
        .or(stores.iter().map(String::as_str).min_by_key(|store| request.directory().is_closed(store)))
        .unwrap_or_default())
}

fn store_filter(request: &PageRequest, stores: &BTreeSet<String>, store: &str) -> Option<Form> {
    request
        .store_field(stores, store, false)
        .map(|field| Form::get(&request.asked.path, vec![field], request.tr("show")))
}

/// Goods that the store makes itself are not ordered.
async fn proposals(request: &PageRequest, store: &str) -> Result<Vec<(String, ItemNeed)>, StockError> {
    let mut all = needs::of_store(request.db(), store, &request.principal.stores, request.now_in(store)).await?;
    all.retain(|_, it| it.need.to_order().is_positive());
    let recipes = setup::recipes_of(request.db(), all.keys().map(String::as_str).collect()).await?;
    let is_made = |item: &str| {
        recipes.of(item, i64::MAX).is_some_and(|recipe| recipe.is_made_to_order || !recipe.parts.is_empty())
    };
    let names = NamesByCode::of(request.db(), all.keys().map(String::as_str).collect()).await?;
    let mut all: Vec<_> = all.into_iter().filter(|(item, _)| !is_made(item) && !names.get(item).is_empty()).collect();
    all.sort_by_key(|(_, it)| (it.terms.supplier.is_none(), it.terms.supplier.clone()));
    Ok(all)
}

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let suppliers = setup::suppliers(request.db()).await?;
    let store = chosen(request, &stores)?;
    let all = proposals(request, store).await?;
    let names = NamesByCode::of(request.db(), all.iter().map(|it| it.0.as_str()).collect()).await?;
    let supplier =
        |it: &ItemNeed| it.terms.supplier.as_ref().and_then(|id| suppliers.get(id)).map_or("", |known| &known.name);
    let rows = ReportBuilder::new(&all)
        .text("item", |it| &it.0)
        .text("name", |it| names.get(&it.0))
        .text("supplier", |it| supplier(&it.1));
    let rows = rows.quantity("stock", |it| it.1.need.stock).quantity("coming", |it| it.1.need.coming);
    let rows = rows.quantity("per_week", |it| it.1.need.demand(7)).quantity("least", |it| it.1.terms.least);
    let table = rows.quantity("pack", |it| it.1.terms.pack).quantity("order", |it| it.1.need.to_order()).table();
    if request.wants_file() {
        return request.file("orders", table).await;
    }
    let link = |row: usize| Some(address(ITEM, &[("item", &all[row].0), ("store", store)]));
    let mut section = request
        .table(request.tr("tab-orders"), &table, link)
        .note(request.tr("orders-note"))
        .files(&request.current_address());
    section.filter = store_filter(request, &stores, store);
    let form = Form::post("", request.address_with("store", store), vec![button("create", request.tr("draft-orders"))]);
    section.forms.extend((request.principal.may(Right::KeepStock) && !all.is_empty()).then_some(form));
    request.render(request.tr("menu-stock"), ORDERS, vec![section])
}

/// One draft for each supplier, and one for the goods that have none.
pub(super) async fn create(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let suppliers = setup::suppliers(request.db()).await?;
    let store = chosen(request, &stores)?;
    let mut orders = BTreeMap::<String, Vec<DocumentLine>>::new();
    let mut ids = Vec::new();
    for (item, it) in proposals(request, store).await? {
        let line = DocumentLine {
            price: it.terms.price,
            ..DocumentLine::new(item, it.need.to_order().min(domain::limits::QUANTITY_MAX))
        };
        orders.entry(it.terms.supplier.unwrap_or_default()).or_default().push(line);
    }
    for (party, lines) in orders {
        let due = suppliers.get(&party).map(|supplier| request.today() + Days::new(supplier.lead_days.into()));
        // Pressing the button again must not order twice.
        let known = documents::queries::draft_order(request.db(), store, &party).await?;
        let mut draft =
            known.unwrap_or(StockDocument { party, due, ..StockDocument::new(StockDocumentKind::Order, store) });
        let listed: BTreeSet<String> = draft.lines.iter().map(|line| line.item.clone()).collect();
        draft.lines.extend(lines.into_iter().filter(|line| !listed.contains(&line.item)));
        ids.push(request.stock().save(&request.principal.name, draft).await?.id);
    }
    Ok(PageResponse::Go(match ids[..] {
        [id] => address_of(id, ""),
        _ => address(DOCUMENTS, &[("store", store), ("kind", "order"), ("state", "draft")]),
    }))
}

async fn table<'a, T>(
    request: &PageRequest,
    all: &'a [T],
    item: fn(&T) -> &str,
    more: impl FnOnce(ReportBuilder<&'a T>) -> ReportBuilder<&'a T>,
) -> Result<ReportTable, StockError> {
    let shown = all.iter().take(if request.wants_file() { all.len() } else { ROWS_SHOWN });
    let names = NamesByCode::of(request.db(), shown.map(item).collect()).await?;
    Ok(more(ReportBuilder::new(all).text("item", |it| item(it)).text("name", |it| names.get(item(it)))).table())
}

pub(super) async fn warnings(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let db = request.db();
    let today = request.today();
    let store = chosen(request, &stores)?;
    let all = needs::of_store(db, store, &request.principal.stores, request.now_in(store)).await?;

    let negative: Vec<_> = all.iter().filter(|(_, it)| it.need.stock < Quantity::ZERO).collect();
    let negative: Vec<_> = negative
        .iter()
        .zip(needs::causes(db, store, &negative).await?)
        .map(|(it, cause)| (it.0, it.1.need.stock, cause))
        .collect();
    let negative =
        table(request, &negative, |it| it.0, |rows| rows.quantity("stock", |it| it.1).word("cause", |it| it.2)).await?;

    let runs_out = |it: &ItemNeed| {
        it.need.stock >= Quantity::ZERO && it.need.days_left().is_some_and(|days| days < it.days_to_delivery(today))
    };
    let mut short: Vec<_> = all.iter().filter(|(_, it)| runs_out(it)).collect();
    short.sort_by_key(|(_, it)| it.need.days_left());
    let short = table(
        request,
        &short,
        |it| it.0,
        |rows| {
            let rows = rows
                .quantity("stock", |it| it.1.need.stock)
                .count("days_left", |it| it.1.need.days_left().unwrap_or(0));
            rows.count("days_to_delivery", |it| it.1.days_to_delivery(today)).quantity("coming", |it| it.1.need.coming)
        },
    );
    let short = short.await?;

    let until = today + EXPIRY_HORIZON;
    let dated = balances::expiring_items(db, store, until).await?;
    let balances = ledger::balances(db, store, dated.iter().map(String::as_str).collect()).await?;
    let mut lots: Vec<_> = balances
        .iter()
        .flat_map(|(item, it)| it.lots.range(..=until).map(move |(day, lot)| (*day, item, *lot)))
        .collect();
    lots.sort();
    let expiring =
        table(request, &lots, |it| it.1, |rows| rows.text("expires", |it| it.0).quantity("quantity", |it| it.2))
            .await?;

    let idle = balances::idle(db, store, (request.asked.now - IDLE_AFTER).timestamp_millis(), request.method()).await?;
    let idle = table(
        request,
        &idle,
        |row| &row.item,
        |rows| {
            let rows = rows
                .quantity("stock", |row| Quantity::from_thousandths(row.quantity))
                .text("idle_since", |row| request.time(store, row.idle_since_ms));
            rows.money("value", |row| row.value).summed()
        },
    );

    let mut sections: Vec<Section> = Vec::new();
    for (name, table) in [("negative", negative), ("short", short), ("expiring", expiring), ("idle", idle.await?)] {
        if request.wants_file() && request.param("list") == name {
            return request.file(name, table).await;
        }
        let link = |row: usize| Some(address(ITEM, &[("item", &table.rows[row][0].to_string()), ("store", store)]));
        let section = request.table(request.tr(&format!("warning-{name}")), &table, link);
        sections.push(if table.rows.is_empty() { section } else { section.files(&request.address_with("list", name)) });
    }
    sections[0].filter = store_filter(request, &stores, store);
    request.render(request.tr("menu-stock"), WARNINGS, sections)
}
