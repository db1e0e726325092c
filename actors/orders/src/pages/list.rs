//! The list of orders, with a tab for each stage.

use actix_web::web::Query;
use chrono::NaiveDate;
use domain::customer_order::CustomerOrderSummary;
use sea_orm::DbErr;
use serde::Deserialize;
use web::address::with_query;
use web::components::{KeyFigure, PageLink};
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::report::{ReportBuilder, ReportTable, export};
use web::rights::StoreScope;

use super::{NEW_ORDER, ORDERS, OrdersPage, address, kind_word, status_word};
use crate::book::OrderBook;
use crate::records::{self, OrderFilter, OrderStage};
use crate::rights::{KeepOrders, ViewOrders};

const PAGE_ORDERS: usize = 50;
const FILE_ORDERS_MAX: usize = 50_000;

#[derive(Deserialize)]
pub(super) struct OrderListQuery {
    stage: String,
    store: String,
    /// A search looks in all stages.
    find: String,
    after: String,
    format: String,
}

pub(super) fn tab_address(stage: OrderStage) -> String {
    with_query(ORDERS, [("stage", stage.as_str())])
}

/// Returns the store of the address, or else all that the visitor may see.
pub(super) fn shown_stores(page: &OrdersPage, store: &str) -> Result<StoreScope, HttpError> {
    if store.is_empty() {
        return Ok(page.principal.stores.clone());
    }
    page.principal.require_store(store)?;
    Ok(StoreScope(vec![store.parse().map_err(|_| HttpError::no_such_page())?]))
}

pub(super) async fn page(page: Page<ViewOrders, OrderBook>, query: Query<Lenient<OrderListQuery>>) -> HttpResult {
    let page = &page.erase_right();
    let l10n = &page.l10n;
    let reader = &page.database.reader;
    let stores = shown_stores(page, &query.store)?;
    let stage = OrderStage::ALL.into_iter().find(|stage| stage.as_str() == query.stage).unwrap_or(OrderStage::Open);
    let stages = if query.find.is_empty() { vec![stage] } else { Vec::new() };
    let of_stores = OrderFilter { stores: stores.only(), ..OrderFilter::default() };
    let filter = OrderFilter { stages: &stages, text: &query.find, ..of_stores.clone() };
    if !query.format.is_empty() {
        let orders = records::list(reader, &filter, FILE_ORDERS_MAX + 1).await.map_err(HttpError::internal)?;
        if orders.len() > FILE_ORDERS_MAX {
            return Err(HttpError::too_large(l10n.tr_with("orders-too-many", [("max", FILE_ORDERS_MAX.into())])));
        }
        return export::respond_off_thread("orders", query.format.clone(), table(page, &orders)).await;
    }

    let filter = OrderFilter { after: query.after.parse().ok(), ..filter };
    let orders = records::list(reader, &filter, PAGE_ORDERS).await.map_err(HttpError::internal)?;
    let here = |stage: OrderStage, find: &str, after: &str| {
        with_query(ORDERS, [("stage", stage.as_str()), ("store", &query.store), ("find", find), ("after", after)])
    };
    let made = table(page, &orders).with_names(&page.site.directory()).into_owned();
    let empty = l10n.tr(if query.find.is_empty() { "orders-none" } else { "orders-not-found" });
    let mut section = Section::new(l10n.tr("menu-orders"))
        .table(l10n, &made, &empty, |row| Some(address(orders[row].id)))
        .files(&here(stage, &query.find, ""));
    for tab in OrderStage::ALL {
        let name = l10n.tr(&format!("stage-{}", tab.as_str().replace('_', "-")));
        section.switch.push((name, here(tab, "", ""), stages == [tab]));
    }
    let search = Field::new("find", l10n.tr("orders-find"), FieldKind::Search).optional().with(&query.find);
    section.filter = Some(Form::get(ORDERS, vec![search], l10n.tr("show")).hidden("store", &query.store));
    let last = orders.last().filter(|_| orders.len() == PAGE_ORDERS);
    section.next = last.map(|last| (l10n.tr("next-page"), here(stage, &query.find, &last.id.to_string())));

    let layout = PageLayout {
        actions: Vec::from_iter(page.may(KeepOrders).then(|| PageLink::new(l10n.tr("order-new"), NEW_ORDER))),
        figures: figures(page, &of_stores).await.map_err(HttpError::internal)?,
        sections: vec![section],
        ..PageLayout::default()
    };
    page.render_sheet(&l10n.tr("menu-orders"), ORDERS, &layout)
}

async fn figures(page: &OrdersPage, of_stores: &OrderFilter<'_>) -> Result<Vec<KeyFigure>, DbErr> {
    let reader = &page.database.reader;
    let open = records::totals(reader, &OrderFilter { stages: &[OrderStage::Open], ..of_stores.clone() }).await?;
    let owed = records::totals(reader, &OrderFilter { stages: &[OrderStage::ToRefund], ..of_stores.clone() }).await?;
    Ok(vec![
        KeyFigure::new(page.tr("figure-open"), page.l10n.count(open.orders)),
        KeyFigure::new(page.tr("figure-deposits"), page.amount(open.deposits() + owed.deposits())),
        KeyFigure::new(page.tr("stage-to-refund"), page.amount(owed.deposits())),
    ])
}

fn table(page: &OrdersPage, orders: &[CustomerOrderSummary]) -> ReportTable {
    let day = |day: NaiveDate| if page.l10n.is_for_page() { page.l10n.day(day) } else { day.to_string() };
    ReportBuilder::new(orders)
        .text("number", |order| order.number.clone())
        .word("kind", |order| kind_word(order.kind))
        .text("customer", |order| order.customer.name.clone())
        .text("store", |order| order.store.clone())
        .text("placed_on", |order| day(order.placed_on))
        .text("due", |order| order.due.map(day).unwrap_or_default())
        .word("status", |order| status_word(order, page.now_at(order.store.as_str()).date_naive()))
        .money("total", |order| order.total.minor())
        .money("deposit", |order| order.deposit.minor())
        .money("balance", |order| order.balance.minor())
        .table()
}
