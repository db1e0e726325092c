//! The stock of all stores in sum, and of one store item by item: now, or at any past moment.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::{line_amount, worth};
use serde::Deserialize;
use web::address::with_query;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{FieldKind, Form};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::{ReportBuilder, ReportTable};
use web::sorting::TableSort;

use super::context::{FILE_ROWS_MAX, StockContext, StoreSelection, ViewQuery};
use super::{DOCUMENTS, ITEM, PageResult, STOCK, StockBackend};
use crate::balances::{self, BalancePaging, ListedItems, NamedBalance, SORTED_COLUMNS, StoreValuation};
use crate::catalogue;
use crate::ledger::transit::TransitQuery;
use crate::rights::ViewQuantities;
use crate::{StockError, setup};

#[derive(Deserialize)]
pub(super) struct StockListQuery {
    q: String,
    at: String,
    after: String,
    sort: String,
    #[serde(deserialize_with = "parsed")]
    offset: Option<u32>,
}

/// The cost of one unit, if there is any stock.
pub(super) fn unit_cost(quantity: i64, value: i64) -> Option<i64> {
    (quantity > 0).then(|| worth(Money::from_minor(value), Quantity::ONE, Quantity::from_thousandths(quantity)).minor())
}

pub(super) async fn page(
    page: Page<ViewQuantities, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockListQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), STOCK, view);
    let stores = context.stores().await?;
    let store = context.store(&stores)?;
    let method = context.method();
    let scope = context.scope(store);
    let totals = balances::store_totals(context.db(), scope.as_deref(), method).await?;
    let transit = TransitQuery { stores: scope.as_deref(), method, is_before_upgrade: false };
    let sent = transit.by_sender(context.db(), None).await?;

    let shows_introduction = totals.is_empty() && !context.wants_file();
    let mut section = if shows_introduction {
        introduction(context, store)
    } else if store.is_empty() && !query.q.is_empty() {
        found_items(context, &query.q).await?
    } else if store.is_empty() {
        let table = stores_table(context, &totals, &sent);
        if context.wants_file() {
            return context.file("stock", table).await;
        }
        let link = |row: usize| Some(context.address_with("store", &totals[row].store));
        context.table(context.tr("all-stores"), &table, link).files(&context.current_address())
    } else {
        let balances = read_balances(context, &query, store).await?;
        if context.wants_file() {
            return context.file("stock", balances.table).await;
        }
        store_section(context, &query, store, &balances)
    };
    if !totals.is_empty() || stores.len() > 1 {
        section.filter = Some(filter_form(context, &stores, store));
    }

    // The totals are those of now, so they are not shown beside a past moment.
    let figures =
        if shows_introduction || !query.at.is_empty() { Vec::new() } else { total_figures(context, &totals, &sent) };
    context.render_with(context.tr("menu-stock"), STOCK, figures, vec![section])
}

fn filter_form(context: &StockContext, stores: &BTreeSet<String>, store: &str) -> Form {
    let mut fields = Vec::from_iter(context.store_field(stores, store, StoreSelection::OneOrAll));
    fields.push(context.filter("q", FieldKind::Search));
    if !store.is_empty() {
        fields.push(context.filter("at", FieldKind::Moment));
    }
    fields.extend(context.sees_costs().then(|| context.method_field()));
    Form::get(STOCK, fields, context.tr("show"))
}

/// `sent` has the value of the goods on the way, by the store that sent them and still owns them.
fn total_figures(
    context: &StockContext,
    totals: &[StoreValuation],
    sent: &BTreeMap<String, i64>,
) -> Vec<(&'static str, String)> {
    let value: i64 = totals.iter().map(|store| store.value).sum();
    let in_stock: i64 = totals.iter().map(|store| store.in_stock).sum();
    let negative: i64 = totals.iter().map(|store| store.negative).sum();
    let on_the_way: i64 = totals.iter().filter_map(|store| sent.get(&store.store)).sum();
    let amount = |minor| context.page.amount(Money::from_minor(minor));

    let mut figures = Vec::new();
    if context.sees_costs() {
        figures.push(("value", amount(value + on_the_way)));
        figures.extend((on_the_way != 0).then(|| ("of_it_on_the_way", amount(on_the_way))));
    }
    figures.extend([("in_stock", context.l10n.count(in_stock)), ("negative", context.l10n.count(negative))]);
    figures
}

fn introduction(context: &StockContext, store: &str) -> Section {
    let mut section = Section::new(context.tr("not-kept")).note(context.tr("not-kept-note"));
    section.links.push((context.tr("new-document"), with_query(DOCUMENTS, [("store", store), ("new", "count")])));
    section
}

fn stores_table(context: &StockContext, totals: &[StoreValuation], sent: &BTreeMap<String, i64>) -> ReportTable {
    ReportBuilder::new(totals)
        .text("store", |row| &row.store)
        .text("kept_since", |row| context.time(&row.store, row.since_ms))
        .count("in_stock", |row| row.in_stock)
        .summed()
        .count("negative", |row| row.negative)
        .summed()
        .money("value", |row| row.value)
        .summed()
        .money("sent_on_the_way", |row| sent.get(&row.store).copied().unwrap_or(0))
        .summed()
        .table()
}

async fn found_items(context: &StockContext, text: &str) -> Result<Section, StockError> {
    let filter = catalogue::search_filter(context.db(), context.today(), text).await?;
    let found = catalogue::search(context.db(), filter, ROWS_SHOWN + 1).await?;
    let table = ReportBuilder::new(&found).text("item", |row| &row.code).text("name", |row| &row.name).table();
    let link = |row: usize| Some(with_query(ITEM, [("item", found[row].code.as_str())]));
    Ok(context.table(context.tr("found-items"), &table, link))
}

struct BalancePage {
    balances: Vec<NamedBalance>,
    table: ReportTable,
    /// The address of the next page.
    next: Option<String>,
    is_whole: bool,
    /// These of its items are no longer sold.
    archived: BTreeSet<String>,
}

/// Reads a page of the store's list, or for a file the whole of it.
async fn read_balances(context: &StockContext, query: &StockListQuery, store: &str) -> Result<BalancePage, StockError> {
    let method = context.method();
    let at = context.moment(store, "at", &query.at)?;
    let limit = if context.wants_file() { FILE_ROWS_MAX } else { ROWS_SHOWN };
    let after = if context.wants_file() { "" } else { query.after.as_str() };
    let items = match query.q.as_str() {
        "" if at.is_some() => ListedItems::EverStocked,
        "" => ListedItems::NonZero,
        text => ListedItems::Matching(catalogue::search_filter(context.db(), context.today(), text).await?),
    };

    // The database can sort only by the figures of now.
    let tells_costs = TableSort::parse(&query.sort).column == "value" && !context.sees_costs();
    let is_sorted = !query.sort.is_empty() && at.is_none() && !context.wants_file() && !tells_costs;
    let sort = TableSort::parse(if is_sorted { &query.sort } else { "" });
    let offset = query.offset.filter(|_| is_sorted).unwrap_or_default();
    let paging = BalancePaging { after, sort, offset, limit: limit + 1 };
    let snapshot = db::database::snapshot(context.db()).await?;
    let mut found = balances::of_store(&snapshot, store, items, &paging, method).await?;
    let next = (found.len() > limit).then(|| {
        if is_sorted {
            context.address_with("offset", &(offset as usize + limit).to_string())
        } else {
            context.address_with("after", &found[limit - 1].item)
        }
    });
    found.truncate(limit);
    if let Some(at) = at {
        balances::rewind(&snapshot, store, &mut found, at.timestamp_millis(), method).await?;
    }
    snapshot.rollback().await?;

    let rows = ReportBuilder::new(&found)
        .text("item", |row| &row.item)
        .text("name", |row| &row.name)
        .quantity("quantity", |row| Quantity::from_thousandths(row.quantity))
        .money("unit_cost", |row| unit_cost(row.quantity, row.value))
        .money("value", |row| row.value);
    // The sum of one page of several would be taken for the store's.
    let is_whole = next.is_none() && after.is_empty() && offset == 0;
    let mut rows = if is_whole { rows.summed() } else { rows };
    // Programs rely on the columns of the file, and today's prices say nothing about a past moment.
    if !context.wants_file() && at.is_none() {
        rows = with_catalogue_columns(context, store, &found, rows).await?;
        rows = if is_whole { rows.summed() } else { rows };
    }
    let table = context.shown(rows.table());
    let shown = Vec::from_iter(found.iter().filter(|_| !context.wants_file()).map(|row| row.item.as_str()));
    let on_sale = link::datasets::encoded::live_versions(context.db(), messages::v1::catalogue::ITEMS, &shown).await?;
    let archived = shown.into_iter().filter(|code| !on_sale.contains_key(*code)).map(str::to_owned).collect();
    Ok(BalancePage { balances: found, table, next, is_whole, archived })
}

async fn with_catalogue_columns<'a>(
    context: &StockContext,
    store: &str,
    balances: &[NamedBalance],
    rows: ReportBuilder<&'a NamedBalance>,
) -> Result<ReportBuilder<&'a NamedBalance>, StockError> {
    let codes = Vec::from_iter(balances.iter().map(|balance| balance.item.as_str()));
    let items = program::items::with_archived(context.db(), &codes).await?;
    let terms = setup::terms(context.db(), store, Some(codes), &context.principal.stores).await?;
    let suppliers = crate::suppliers::all(context.db()).await?;
    let supplier = |code: &str| Some(suppliers.get(terms.get(code)?.supplier.as_ref()?)?.name.as_str());
    let retail = |code: &str, quantity| Some(line_amount(items.get(code)?.price, quantity).minor());
    Ok(rows
        .text("group", |row| items.get(&row.item).and_then(|item| item.group.as_deref()).unwrap_or_default())
        .text("supplier", |row| supplier(&row.item).unwrap_or_default())
        .money("regular_price", |row| retail(&row.item, Quantity::ONE))
        .money("retail_value", |row| retail(&row.item, Quantity::from_thousandths(row.quantity))))
}

fn store_section(context: &StockContext, query: &StockListQuery, store: &str, page: &BalancePage) -> Section {
    let title = context.l10n.tr_with("store-title", [("store", context.store_name(store).into())]);
    let link = |row: usize| {
        let item = page.balances[row].item.as_str();
        Some(with_query(ITEM, [("item", item), ("store", store), ("method", context.view.method.as_str())]))
    };
    let mut section = context.table(title, &page.table, link);
    for (cells, balance) in section.table.iter_mut().flat_map(|table| &mut table.rows).zip(&page.balances) {
        if page.archived.contains(&balance.item) && !balance.name.is_empty() {
            cells[1].note = context.tr("item-archived");
        }
    }
    if let Some(table) = section.table.as_mut().filter(|_| !page.is_whole && query.at.is_empty()) {
        let address = with_query(STOCK, [("store", store), ("q", &query.q), ("method", &context.view.method)]);
        for (heading, column) in table.columns.iter_mut().zip(&page.table.columns) {
            if SORTED_COLUMNS.contains(&column.name) {
                TableSort::parse(&query.sort).link_heading(heading, column.name, &address);
            }
        }
    }
    if let Some(next) = &page.next {
        section.links.push((context.tr("next-page"), next.clone()));
    }
    section.files(&context.current_address())
}
