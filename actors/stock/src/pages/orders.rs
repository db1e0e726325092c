//! What a store should order, and its warnings.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use chrono::{Days, TimeDelta};
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Form, button};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section, redirect};
use web::report::{ReportBuilder, ReportTable};
use web::rights::{KeepStock, Right, ViewStock};

use super::context::{StockContext, ViewQuery, address};
use super::listing::address_of;
use super::{DOCUMENTS, ITEM, ORDERS, PageResult, StockBackend, WARNINGS};
use crate::catalogue::NamesByCode;
use crate::needs::{self, ItemNeed};
use crate::{StockError, balances, documents, ledger, setup};

const IDLE_AFTER: TimeDelta = TimeDelta::days(60);
const EXPIRY_HORIZON: Days = Days::new(7);

/// It names the list that is wanted as a file.
#[derive(Deserialize)]
pub(super) struct StockWarningsQuery {
    list: String,
}

/// The form is only a button.
#[derive(Deserialize)]
pub(super) struct DraftOrdersForm {}

/// These pages are of one store: that of the address, or else the first that is open.
fn chosen<'a>(context: &'a StockContext, stores: &'a BTreeSet<String>) -> Result<&'a str, StockError> {
    Ok(Some(context.store(stores)?)
        .filter(|store| !store.is_empty())
        .or(stores.iter().map(String::as_str).min_by_key(|store| context.directory().is_closed(store)))
        .unwrap_or_default())
}

fn store_filter(context: &StockContext, stores: &BTreeSet<String>, store: &str) -> Option<Form> {
    context.store_field(stores, store, false).map(|field| Form::get(context.path, vec![field], context.tr("show")))
}

/// Goods that the store makes itself are not ordered.
async fn proposals(context: &StockContext, store: &str) -> Result<Vec<(String, ItemNeed)>, StockError> {
    let mut all = needs::of_store(context.db(), store, &context.principal.stores, context.now_in(store)).await?;
    all.retain(|_, it| it.need.to_order().is_positive());
    let recipes = setup::recipes_of(context.db(), all.keys().map(String::as_str).collect()).await?;
    let is_made = |item: &str| {
        recipes.of(item, i64::MAX).is_some_and(|recipe| recipe.is_made_to_order || !recipe.parts.is_empty())
    };
    let names = NamesByCode::of(context.db(), all.keys().map(String::as_str).collect()).await?;
    let mut all: Vec<_> = all.into_iter().filter(|(item, _)| !is_made(item) && !names.get(item).is_empty()).collect();
    all.sort_by_key(|(_, it)| (it.terms.supplier.is_none(), it.terms.supplier.clone()));
    Ok(all)
}

pub(super) async fn page(page: Page<ViewStock, StockBackend>, view: Query<Lenient<ViewQuery>>) -> PageResult {
    let context = &StockContext::new(page.erase_right(), ORDERS, view);
    draw(context).await
}

async fn draw(context: &StockContext) -> PageResult {
    let stores = context.stores().await?;
    let suppliers = setup::suppliers(context.db()).await?;
    let store = chosen(context, &stores)?;
    let all = proposals(context, store).await?;
    let names = NamesByCode::of(context.db(), all.iter().map(|it| it.0.as_str()).collect()).await?;
    let supplier =
        |it: &ItemNeed| it.terms.supplier.as_ref().and_then(|id| suppliers.get(id)).map_or("", |known| &known.name);
    let rows = ReportBuilder::new(&all)
        .text("item", |it| &it.0)
        .text("name", |it| names.get(&it.0))
        .text("supplier", |it| supplier(&it.1));
    let rows = rows.quantity("stock", |it| it.1.need.stock).quantity("coming", |it| it.1.need.coming);
    let rows = rows.quantity("per_week", |it| it.1.need.demand(7)).quantity("least", |it| it.1.terms.least);
    let table = rows.quantity("pack", |it| it.1.terms.pack).quantity("order", |it| it.1.need.to_order()).table();
    if context.wants_file() {
        return context.file("orders", table).await;
    }
    let link = |row: usize| Some(address(ITEM, &[("item", &all[row].0), ("store", store)]));
    let mut section = context
        .table(context.tr("tab-orders"), &table, link)
        .note(context.tr("orders-note"))
        .files(&context.current_address());
    section.filter = store_filter(context, &stores, store);
    let form = Form::post("", context.address_with("store", store), vec![button("create", context.tr("draft-orders"))]);
    section.forms.extend((context.principal.may(Right::KeepStock) && !all.is_empty()).then_some(form));
    context.render(context.tr("menu-stock"), ORDERS, vec![section])
}

/// One draft for each supplier, and one for the goods that have none.
pub(super) async fn create(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    FormBody(form): FormBody<Lenient<DraftOrdersForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), ORDERS, view);
    match draft_orders(context).await {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw(context).await
        }
    }
}

/// Returns the address to go on to.
async fn draft_orders(context: &StockContext) -> Result<String, StockError> {
    let stores = context.stores().await?;
    let suppliers = setup::suppliers(context.db()).await?;
    let store = chosen(context, &stores)?;
    let mut orders = BTreeMap::<String, Vec<DocumentLine>>::new();
    let mut ids = Vec::new();
    for (item, it) in proposals(context, store).await? {
        let line = DocumentLine {
            price: it.terms.price,
            ..DocumentLine::new(item, it.need.to_order().min(domain::limits::QUANTITY_MAX))
        };
        orders.entry(it.terms.supplier.unwrap_or_default()).or_default().push(line);
    }
    for (party, lines) in orders {
        let due = suppliers.get(&party).map(|supplier| context.today() + Days::new(supplier.lead_days.into()));
        // Pressing the button again must not order twice.
        let known = documents::queries::draft_order(context.db(), store, &party).await?;
        let mut draft =
            known.unwrap_or(StockDocument { party, due, ..StockDocument::new(StockDocumentKind::Order, store) });
        let listed: BTreeSet<String> = draft.lines.iter().map(|line| line.item.clone()).collect();
        draft.lines.extend(lines.into_iter().filter(|line| !listed.contains(&line.item)));
        ids.push(context.stock().save(&context.principal.name, draft).await?.id);
    }
    Ok(match ids[..] {
        [id] => address_of(id, ""),
        _ => address(DOCUMENTS, &[("store", store), ("kind", "order"), ("state", "draft")]),
    })
}

async fn table<'a, T>(
    context: &StockContext,
    all: &'a [T],
    item: fn(&T) -> &str,
    more: impl FnOnce(ReportBuilder<&'a T>) -> ReportBuilder<&'a T>,
) -> Result<ReportTable, StockError> {
    let shown = all.iter().take(if context.wants_file() { all.len() } else { ROWS_SHOWN });
    let names = NamesByCode::of(context.db(), shown.map(item).collect()).await?;
    Ok(more(ReportBuilder::new(all).text("item", |it| item(it)).text("name", |it| names.get(item(it)))).table())
}

pub(super) async fn warnings(
    page: Page<ViewStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockWarningsQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), WARNINGS, view);
    let stores = context.stores().await?;
    let db = context.db();
    let today = context.today();
    let store = chosen(context, &stores)?;
    let all = needs::of_store(db, store, &context.principal.stores, context.now_in(store)).await?;

    let negative: Vec<_> = all.iter().filter(|(_, it)| it.need.stock < Quantity::ZERO).collect();
    let negative: Vec<_> = negative
        .iter()
        .zip(needs::causes(db, store, &negative).await?)
        .map(|(it, cause)| (it.0, it.1.need.stock, cause))
        .collect();
    let negative =
        table(context, &negative, |it| it.0, |rows| rows.quantity("stock", |it| it.1).word("cause", |it| it.2)).await?;

    let runs_out = |it: &ItemNeed| {
        it.need.stock >= Quantity::ZERO && it.need.days_left().is_some_and(|days| days < it.days_to_delivery(today))
    };
    let mut short: Vec<_> = all.iter().filter(|(_, it)| runs_out(it)).collect();
    short.sort_by_key(|(_, it)| it.need.days_left());
    let short = table(
        context,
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
        table(context, &lots, |it| it.1, |rows| rows.text("expires", |it| it.0).quantity("quantity", |it| it.2))
            .await?;

    let idle = balances::idle(db, store, (context.now - IDLE_AFTER).timestamp_millis(), context.method()).await?;
    let idle = table(
        context,
        &idle,
        |row| &row.item,
        |rows| {
            let rows = rows
                .quantity("stock", |row| Quantity::from_thousandths(row.quantity))
                .text("idle_since", |row| context.time(store, row.idle_since_ms));
            rows.money("value", |row| row.value).summed()
        },
    );

    let mut sections: Vec<Section> = Vec::new();
    for (name, table) in [("negative", negative), ("short", short), ("expiring", expiring), ("idle", idle.await?)] {
        if context.wants_file() && query.list == name {
            return context.file(name, table).await;
        }
        let link = |row: usize| Some(address(ITEM, &[("item", &table.rows[row][0].to_string()), ("store", store)]));
        let section = context.table(context.tr(&format!("warning-{name}")), &table, link);
        sections.push(if table.rows.is_empty() { section } else { section.files(&context.address_with("list", name)) });
    }
    sections[0].filter = store_filter(context, &stores, store);
    context.render(context.tr("menu-stock"), WARNINGS, sections)
}
