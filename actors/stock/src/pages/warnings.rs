//! Warns of a store's goods that are below zero, run out before the next delivery, expire soon or do not sell.

use std::collections::BTreeMap;

use actix_web::web::Query;
use chrono::{Days, NaiveDate, TimeDelta};
use domain::quantity::Quantity;
use serde::Deserialize;
use web::address::with_query;
use web::forms::lenient::Lenient;
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::{ReportBuilder, ReportTable};

use super::context::{StockContext, ViewQuery};
use super::orders::{chosen_store, store_filter};
use super::{ITEM, PageResult, StockBackend, WARNINGS};
use crate::catalogue::NamesByCode;
use crate::needs::{self, ItemNeed};
use crate::rights::ViewQuantities;
use crate::{StockError, balances, ledger};

const IDLE_AFTER: TimeDelta = TimeDelta::days(60);
const EXPIRY_HORIZON: Days = Days::new(7);

/// It names the list that is wanted as a file.
#[derive(Deserialize)]
pub(super) struct StockWarningsQuery {
    list: String,
}

struct NegativeStock<'a> {
    item: &'a str,
    stock: Quantity,
    cause: &'static str,
}

struct Shortage<'a> {
    item: &'a str,
    stock: Quantity,
    coming: Quantity,
    days_left: i64,
    days_to_delivery: i64,
}

struct ExpiringLot<'a> {
    item: &'a str,
    expires: NaiveDate,
    quantity: Quantity,
}

pub(super) async fn page(
    page: Page<ViewQuantities, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockWarningsQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), WARNINGS, view);
    let stores = context.stores().await?;
    let store = chosen_store(context, &stores)?;
    let items = context.needs(store).await?;
    let tables = [
        ("negative", negative_stock(context, store, &items).await?),
        ("short", shortages(context, &items).await?),
        ("expiring", expiring_lots(context, store).await?),
        ("idle", idle_stock(context, store).await?),
    ];

    let mut sections: Vec<Section> = Vec::new();
    for (name, table) in tables {
        if context.wants_file() && query.list == name {
            return context.file(name, table).await;
        }
        let link =
            |row: usize| Some(with_query(ITEM, [("item", table.rows[row][0].to_string().as_str()), ("store", store)]));
        let section = context.table(context.tr(&format!("warning-{name}")), &table, link);
        sections.push(if table.rows.is_empty() { section } else { section.files(&context.address_with("list", name)) });
    }
    sections[0].filter = store_filter(context, &stores, store);
    context.render(context.tr("tab-warnings"), WARNINGS, sections)
}

/// A file has all rows. A page shows the first ones, and needs the others only for its total.
fn visible_rows<'a, T>(context: &StockContext, rows: &'a [T]) -> impl Iterator<Item = &'a T> + use<'a, T> {
    rows.iter().take(if context.wants_file() { rows.len() } else { ROWS_SHOWN })
}

/// Begins a table with the code and the name of each row's item. Names are read only for the rows that are shown.
async fn item_columns<'a, T>(
    context: &StockContext,
    rows: &'a [T],
    item: fn(&T) -> &str,
) -> Result<ReportBuilder<&'a T>, StockError> {
    let names = NamesByCode::of(context.db(), visible_rows(context, rows).map(item).collect()).await?;
    Ok(ReportBuilder::new(rows).text("item", |row| item(row)).text("name", |row| names.get(item(row))))
}

async fn negative_stock(
    context: &StockContext,
    store: &str,
    items: &BTreeMap<String, ItemNeed>,
) -> Result<ReportTable, StockError> {
    let negative: Vec<_> = items.iter().filter(|(_, entry)| entry.need.stock < Quantity::ZERO).collect();
    let causes = needs::causes(context.db(), store, &negative).await?;
    let mut rows = Vec::new();
    for ((item, entry), cause) in negative.into_iter().zip(causes) {
        rows.push(NegativeStock { item, stock: entry.need.stock, cause });
    }
    let columns = item_columns(context, &rows, |row| row.item).await?;
    Ok(columns.quantity("stock", |row| row.stock).word("cause", |row| row.cause).table())
}

async fn shortages(context: &StockContext, items: &BTreeMap<String, ItemNeed>) -> Result<ReportTable, StockError> {
    let today = context.today();
    let mut rows = Vec::new();
    for (item, entry) in items {
        let Some(days_left) = entry.need.days_left() else { continue };
        let days_to_delivery = entry.days_to_delivery(today);
        if entry.need.stock >= Quantity::ZERO && days_left < days_to_delivery {
            rows.push(Shortage {
                item,
                stock: entry.need.stock,
                coming: entry.need.coming,
                days_left,
                days_to_delivery,
            });
        }
    }
    rows.sort_by_key(|row| row.days_left);
    let columns = item_columns(context, &rows, |row| row.item).await?;
    Ok(columns
        .quantity("stock", |row| row.stock)
        .count("days_left", |row| row.days_left)
        .count("days_to_delivery", |row| row.days_to_delivery)
        .quantity("coming", |row| row.coming)
        .table())
}

async fn expiring_lots(context: &StockContext, store: &str) -> Result<ReportTable, StockError> {
    let until = context.today() + EXPIRY_HORIZON;
    let items = balances::expiring_items(context.db(), store, until).await?;
    let balances = ledger::balances(context.db(), store, items.iter().map(String::as_str).collect()).await?;
    let mut rows = Vec::new();
    for (item, balance) in &balances {
        for (&expires, &quantity) in balance.lots.range(..=until) {
            rows.push(ExpiringLot { item, expires, quantity });
        }
    }
    rows.sort_by_key(|row| (row.expires, row.item));
    let columns = item_columns(context, &rows, |row| row.item).await?;
    Ok(columns.text("expires", |row| row.expires).quantity("quantity", |row| row.quantity).table())
}

async fn idle_stock(context: &StockContext, store: &str) -> Result<ReportTable, StockError> {
    let since_ms = (context.now - IDLE_AFTER).timestamp_millis();
    let mut rows = balances::idle(context.db(), store, since_ms, context.method()).await?;
    if !context.sees_costs() {
        rows.sort_by(|one, other| (one.idle_since_ms, &one.item).cmp(&(other.idle_since_ms, &other.item)));
    }
    // Writing a time in the reader's language takes longer than reading its row.
    let mut times = BTreeMap::new();
    for row in visible_rows(context, &rows) {
        times.entry(row.idle_since_ms).or_insert_with(|| context.time(store, row.idle_since_ms));
    }
    let columns = item_columns(context, &rows, |row| &row.item).await?;
    Ok(columns
        .quantity("stock", |row| Quantity::from_thousandths(row.quantity))
        .text("idle_since", |row| times.get(&row.idle_since_ms).map_or("", String::as_str))
        .money("value", |row| row.value)
        .summed()
        .table())
}
