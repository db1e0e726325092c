//! The stock of all stores in sum, and of one store item by item: now, or at any past moment.

use std::collections::BTreeSet;

use db::filter::SqlFilter;
use domain::item::search_form;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use web::forms::{FieldKind, Form};
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::ReportBuilder;

use super::page_request::{FILE_ROWS_MAX, PageRequest, address};
use super::{DOCUMENTS, ITEM, PageResult, STOCK};
use crate::StockError;
use crate::balances::{self, ListedItems, StoreStock};
use crate::catalogue::{self, ItemFinder};

/// Words of a search that count.
const WORDS_MAX: usize = 8;

/// The cost of one unit, if there is any stock.
pub(super) fn unit_cost(quantity: i64, value: i64) -> Option<i64> {
    (quantity > 0).then(|| worth(Money::from_minor(value), Quantity::ONE, Quantity::from_thousandths(quantity)).minor())
}

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let store = request.store(&stores)?;
    let method = request.method();
    let kept = balances::store_totals(request.db(), request.scope(store).as_deref(), method).await?;
    let mut fields = Vec::from_iter(request.store_field(&stores, store, true));
    fields.push(request.filter("q", FieldKind::Search));
    fields.extend((!store.is_empty()).then(|| request.filter("at", FieldKind::Moment)));
    fields.push(request.method_field());
    let filter = Some(Form::get(STOCK, fields, request.tr("show")));
    let total = |of: fn(&StoreStock) -> i64| kept.iter().map(of).sum::<i64>();
    let mut figures = vec![
        ("value", request.l10n.money(Money::from_minor(total(|row| row.value)))),
        ("in_stock", request.l10n.count(total(|row| row.in_stock))),
        ("negative", request.l10n.count(total(|row| row.negative))),
    ];
    let mut section = if kept.is_empty() && !request.wants_file() {
        figures.clear();
        let mut first = Section::new(request.tr("not-kept")).note(request.tr("not-kept-note"));
        first.links.push((request.tr("new-document"), address(DOCUMENTS, &[("store", store), ("new", "count")])));
        first
    } else if store.is_empty() && !request.param("q").is_empty() {
        found_items(request).await?
    } else if store.is_empty() {
        let rows = ReportBuilder::new(&kept)
            .text("store", |row| &row.store)
            .text("kept_since", |row| request.time(&row.store, row.since_ms));
        let rows = rows.count("in_stock", |row| row.in_stock).summed().count("negative", |row| row.negative).summed();
        let table = rows.money("value", |row| row.value).summed().table();
        if request.wants_file() {
            return request.file("stock", table).await;
        }
        request
            .table(request.tr("all-stores"), &table, |row| Some(request.address_with("store", &kept[row].store)))
            .files(&request.current_address())
    } else {
        match of_store(request, store).await? {
            Ok(section) => section,
            Err(file) => return file,
        }
    };
    if !request.param("at").is_empty() {
        figures.clear();
    }
    section.filter = filter.filter(|_| !kept.is_empty() || stores.len() > 1);
    request.render_with(request.tr("menu-stock"), STOCK, figures, vec![section])
}

/// Makes a filter on `stock_item i` for what was searched.
pub(super) async fn searched(request: &PageRequest) -> Result<SqlFilter, StockError> {
    let asked = request.param("q");
    let words = search_form(request.param("q"));
    let scanned = ItemFinder::new(request.db(), request.today()).await?.find(asked).await?.map(|meant| meant.item);
    let words: BTreeSet<&str> = words.split(' ').take(WORDS_MAX).collect();
    let mut filter = SqlFilter::default();
    let code = filter.bind(scanned.unwrap_or_default());
    let has_word = |word: &str| {
        let pattern = format!("%{}%", word.replace('!', "!!").replace('%', "!%").replace('_', "!_"));
        format!("i.search LIKE {} ESCAPE '!'", filter.bind(pattern))
    };
    let has_words = Vec::from_iter(words.into_iter().map(has_word)).join(" AND ");
    filter.sql = format!("(i.code = {code} OR ({has_words}))");
    Ok(filter)
}

async fn found_items(request: &PageRequest) -> Result<Section, StockError> {
    let found = catalogue::search(request.db(), searched(request).await?, ROWS_SHOWN + 1).await?;
    let table = ReportBuilder::new(&found).text("item", |row| &row.code).text("name", |row| &row.name).table();
    Ok(request.table(request.tr("found-items"), &table, |row| Some(address(ITEM, &[("item", &found[row].code)]))))
}

/// A page of the list, or as the error the whole of it in a file.
async fn of_store(request: &PageRequest, store: &str) -> Result<Result<Section, PageResult>, StockError> {
    let method = request.method();
    let at = request.moment(store, "at", request.param("at"))?;
    let (limit, after) = if request.wants_file() { (FILE_ROWS_MAX, "") } else { (ROWS_SHOWN, request.param("after")) };
    let items = match request.param("q") {
        "" if at.is_some() => ListedItems::EverStocked,
        "" => ListedItems::NonZero,
        _ => ListedItems::Matching(searched(request).await?),
    };
    let mut found = balances::of_store(request.db(), store, items, after, limit + 1, method).await?;
    let next = (found.len() > limit).then(|| found[limit - 1].item.clone());
    found.truncate(limit);
    if let Some(at) = at {
        balances::rewind(request.db(), store, &mut found, at.timestamp_millis(), method).await?;
    }
    let rows = ReportBuilder::new(&found).text("item", |row| &row.item).text("name", |row| &row.name);
    let rows = rows
        .quantity("quantity", |row| Quantity::from_thousandths(row.quantity))
        .money("unit_cost", |row| unit_cost(row.quantity, row.value));
    let rows = rows.money("value", |row| row.value);
    // The sum of one page of several would be taken for the store's.
    let table = if next.is_none() && after.is_empty() { rows.summed() } else { rows }.table();
    if request.wants_file() {
        return Ok(Err(request.file("stock", table).await));
    }
    let title = request.l10n.tr_with("store-title", [("store", request.store_name(store).into())]);
    let link = |row: usize| {
        Some(address(ITEM, &[("item", &found[row].item), ("store", store), ("method", request.param("method"))]))
    };
    let mut section = request.table(title, &table, link);
    section.links.extend(next.map(|next| (request.tr("next-page"), request.address_with("after", &next))));
    Ok(Ok(section.files(&request.current_address())))
}
