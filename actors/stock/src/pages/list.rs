//! The stock of all stores in sum, and of one store item by item: now, or at any past moment.

use std::collections::BTreeSet;

use actix_web::web::Query;
use db::filter::SqlFilter;
use domain::item::search_form;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use serde::Deserialize;
use web::address::with_query;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::ReportBuilder;

use super::context::{FILE_ROWS_MAX, StockContext, ViewQuery};
use super::{DOCUMENTS, ITEM, PageResult, STOCK, StockBackend};
use crate::StockError;
use crate::balances::{self, ListedItems, StoreStock};
use crate::catalogue::{self, ItemFinder};
use crate::rights::ViewStock;

/// Words of a search that count.
const WORDS_MAX: usize = 8;

#[derive(Deserialize)]
pub(super) struct StockListQuery {
    q: String,
    at: String,
    after: String,
}

/// The cost of one unit, if there is any stock.
pub(super) fn unit_cost(quantity: i64, value: i64) -> Option<i64> {
    (quantity > 0).then(|| worth(Money::from_minor(value), Quantity::ONE, Quantity::from_thousandths(quantity)).minor())
}

pub(super) async fn page(
    page: Page<ViewStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockListQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), STOCK, view);
    let stores = context.stores().await?;
    let store = context.store(&stores)?;
    let method = context.method();
    let kept = balances::store_totals(context.db(), context.scope(store).as_deref(), method).await?;
    let mut fields = Vec::from_iter(context.store_field(&stores, store, true));
    fields.push(context.filter("q", FieldKind::Search));
    fields.extend((!store.is_empty()).then(|| context.filter("at", FieldKind::Moment)));
    fields.push(context.method_field());
    let filter = Some(Form::get(STOCK, fields, context.tr("show")));
    let total = |of: fn(&StoreStock) -> i64| kept.iter().map(of).sum::<i64>();
    let mut figures = vec![
        ("value", context.l10n.money(Money::from_minor(total(|row| row.value)))),
        ("in_stock", context.l10n.count(total(|row| row.in_stock))),
        ("negative", context.l10n.count(total(|row| row.negative))),
    ];
    let mut section = if kept.is_empty() && !context.wants_file() {
        figures.clear();
        let mut first = Section::new(context.tr("not-kept")).note(context.tr("not-kept-note"));
        first.links.push((context.tr("new-document"), with_query(DOCUMENTS, [("store", store), ("new", "count")])));
        first
    } else if store.is_empty() && !query.q.is_empty() {
        found_items(context, &query.q).await?
    } else if store.is_empty() {
        let rows = ReportBuilder::new(&kept)
            .text("store", |row| &row.store)
            .text("kept_since", |row| context.time(&row.store, row.since_ms));
        let rows = rows.count("in_stock", |row| row.in_stock).summed().count("negative", |row| row.negative).summed();
        let table = rows.money("value", |row| row.value).summed().table();
        if context.wants_file() {
            return context.file("stock", table).await;
        }
        context
            .table(context.tr("all-stores"), &table, |row| Some(context.address_with("store", &kept[row].store)))
            .files(&context.current_address())
    } else {
        match of_store(context, &query, store).await? {
            Ok(section) => section,
            Err(file) => return file,
        }
    };
    if !query.at.is_empty() {
        figures.clear();
    }
    section.filter = filter.filter(|_| !kept.is_empty() || stores.len() > 1);
    context.render_with(context.tr("menu-stock"), STOCK, figures, vec![section])
}

/// Makes a filter on `stock_item i` for what was searched.
pub(super) async fn searched(context: &StockContext, asked: &str) -> Result<SqlFilter, StockError> {
    let words = search_form(asked);
    let scanned = ItemFinder::new(context.db(), context.today()).await?.find(asked).await?.map(|meant| meant.item);
    let words: BTreeSet<&str> = words.split(' ').take(WORDS_MAX).collect();
    let mut filter = SqlFilter::default();
    let code = scanned.map(|code| filter.bind(code));
    let has_word = |word: &str| {
        let pattern = format!("%{}%", word.replace('!', "!!").replace('%', "!%").replace('_', "!_"));
        // SQLite checks the escape character again for every row. Without one, PostgreSQL takes a backslash for it.
        let escape = if pattern.contains(['!', '\\']) { " ESCAPE '!'" } else { "" };
        format!("i.search LIKE {}{escape}", filter.bind(pattern))
    };
    let has_words = Vec::from_iter(words.into_iter().map(has_word)).join(" AND ");
    filter.sql = match code {
        Some(code) => format!("(i.code = {code} OR ({has_words}))"),
        None => has_words,
    };
    Ok(filter)
}

async fn found_items(context: &StockContext, asked: &str) -> Result<Section, StockError> {
    let found = catalogue::search(context.db(), searched(context, asked).await?, ROWS_SHOWN + 1).await?;
    let table = ReportBuilder::new(&found).text("item", |row| &row.code).text("name", |row| &row.name).table();
    Ok(context
        .table(context.tr("found-items"), &table, |row| Some(with_query(ITEM, [("item", found[row].code.as_str())]))))
}

/// A page of the list, or as the error the whole of it in a file.
async fn of_store(
    context: &StockContext,
    query: &StockListQuery,
    store: &str,
) -> Result<Result<Section, PageResult>, StockError> {
    let method = context.method();
    let at = context.moment(store, "at", &query.at)?;
    let (limit, after) = if context.wants_file() { (FILE_ROWS_MAX, "") } else { (ROWS_SHOWN, query.after.as_str()) };
    let items = match query.q.as_str() {
        "" if at.is_some() => ListedItems::EverStocked,
        "" => ListedItems::NonZero,
        asked => ListedItems::Matching(searched(context, asked).await?),
    };
    let mut found = balances::of_store(context.db(), store, items, after, limit + 1, method).await?;
    let next = (found.len() > limit).then(|| found[limit - 1].item.clone());
    found.truncate(limit);
    if let Some(at) = at {
        balances::rewind(context.db(), store, &mut found, at.timestamp_millis(), method).await?;
    }
    let rows = ReportBuilder::new(&found).text("item", |row| &row.item).text("name", |row| &row.name);
    let rows = rows
        .quantity("quantity", |row| Quantity::from_thousandths(row.quantity))
        .money("unit_cost", |row| unit_cost(row.quantity, row.value));
    let rows = rows.money("value", |row| row.value);
    // The sum of one page of several would be taken for the store's.
    let table = if next.is_none() && after.is_empty() { rows.summed() } else { rows }.table();
    if context.wants_file() {
        return Ok(Err(context.file("stock", table).await));
    }
    let title = context.l10n.tr_with("store-title", [("store", context.store_name(store).into())]);
    let link = |row: usize| {
        Some(with_query(
            ITEM,
            [("item", found[row].item.as_str()), ("store", store), ("method", context.view.method.as_str())],
        ))
    };
    let mut section = context.table(title, &table, link);
    section.links.extend(next.map(|next| (context.tr("next-page"), context.address_with("after", &next))));
    Ok(Ok(section.files(&context.current_address())))
}
