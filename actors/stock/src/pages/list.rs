//! The stock of all stores in sum, and of one store item by item: now, or at any past moment.

use std::collections::{BTreeMap, BTreeSet};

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
use crate::catalogue::{ItemFinder, NamesByCode};
use crate::reports::in_stores;
use crate::rows::{self, sum, values};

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
    let (scope, values) = in_stores(request.scope(store).as_deref());
    let text = format!(
        "SELECT store, since_ms, in_stock, negative, {method} FROM stock_store WHERE {scope} AND since_ms IS NOT NULL ORDER BY store"
    );
    let kept: Vec<(String, i64, i64, i64, i64)> = rows::all(request.db(), &text, values).await?;
    let mut fields = Vec::from_iter(request.store_field(&stores, store, true));
    fields.push(request.filter("q", FieldKind::Search));
    fields.extend((!store.is_empty()).then(|| request.filter("at", FieldKind::Moment)));
    fields.push(request.method_field());
    let filter = Some(Form::get(STOCK, fields, request.tr("show")));
    let total = |of: fn(&(String, i64, i64, i64, i64)) -> i64| kept.iter().map(of).sum::<i64>();
    let mut figures = vec![
        ("value", request.l10n.money(Money::from_minor(total(|it| it.4)))),
        ("in_stock", request.l10n.count(total(|it| it.2))),
        ("negative", request.l10n.count(total(|it| it.3))),
    ];
    let mut section = if kept.is_empty() && !request.wants_file() {
        figures.clear();
        let mut first = Section::new(request.tr("not-kept")).note(request.tr("not-kept-note"));
        first.links.push((request.tr("new-document"), address(DOCUMENTS, &[("store", store), ("new", "count")])));
        first
    } else if store.is_empty() && !request.param("q").is_empty() {
        found_items(request).await?
    } else if store.is_empty() {
        let rows =
            ReportBuilder::new(&kept).text("store", |it| &it.0).text("kept_since", |it| request.time(&it.0, it.1));
        let rows = rows.count("in_stock", |it| it.2).summed().count("negative", |it| it.3).summed();
        let table = rows.money("value", |it| it.4).summed().table();
        if request.wants_file() {
            return request.file("stock", table).await;
        }
        request
            .table(request.tr("all-stores"), &table, |row| Some(request.address_with("store", &kept[row].0)))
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

/// A condition on `stock_item i` for what was searched, with its values.
pub(super) async fn searched(request: &PageRequest) -> Result<(String, Vec<sea_orm::Value>), StockError> {
    let asked = request.param("q");
    let words = search_form(request.param("q"));
    let scanned = ItemFinder::new(request.db(), request.today()).await?.find(asked).await?.map(|meant| meant.item);
    let words: BTreeSet<&str> = words.split(' ').take(WORDS_MAX).collect();
    let like = |word: &&str| format!("%{}%", word.replace('!', "!!").replace('%', "!%").replace('_', "!_")).into();
    let condition = vec!["i.search LIKE ? ESCAPE '!'"; words.len()].join(" AND ");
    Ok((
        format!("(i.code = ? OR ({condition}))"),
        values![scanned.unwrap_or_default()].into_iter().chain(words.iter().map(like)).collect(),
    ))
}

async fn found_items(request: &PageRequest) -> Result<Section, StockError> {
    let (condition, values) = searched(request).await?;
    let text = format!("SELECT code, name FROM stock_item i WHERE {condition} ORDER BY code LIMIT {}", ROWS_SHOWN + 1);
    let found: Vec<(String, String)> = rows::all(request.db(), &text, values).await?;
    let table = ReportBuilder::new(&found).text("item", |it| &it.0).text("name", |it| &it.1).table();
    Ok(request.table(request.tr("found-items"), &table, |row| Some(address(ITEM, &[("item", &found[row].0)]))))
}

/// A page of the list, or as the error the whole of it in a file.
async fn of_store(request: &PageRequest, store: &str) -> Result<Result<Section, PageResult>, StockError> {
    let method = request.method();
    let at = request.moment(store, "at", request.param("at"))?;
    let (limit, after) = if request.wants_file() { (FILE_ROWS_MAX, "") } else { (ROWS_SHOWN, request.param("after")) };
    let (text, values) = if request.param("q").is_empty() {
        let is_there = if at.is_some() { "" } else { "AND quantity <> 0" };
        let text = format!(
            "SELECT item, quantity, {method} FROM stock_balance WHERE store = ? AND item > ? {is_there} ORDER BY item"
        );
        (text, values![store, after])
    } else {
        let (condition, searched) = searched(request).await?;
        let text = format!(
            "SELECT i.code, COALESCE(quantity, 0), COALESCE({method}, 0) FROM stock_item i \
             LEFT JOIN stock_balance b ON b.store = ? AND b.item = i.code WHERE i.code > ? AND {condition} ORDER BY i.code"
        );
        (text, [values![store, after], searched].concat())
    };
    let mut found: Vec<(String, i64, i64)> =
        rows::all(request.db(), &format!("{text} LIMIT {}", limit + 1), values).await?;
    let next = (found.len() > limit).then(|| found[limit - 1].0.clone());
    found.truncate(limit);
    if let Some(at) = at {
        let quantity = sum("quantity");
        let value = sum(&format!("{method} + shortfall_{method}"));
        let text =
            format!("SELECT item, {quantity}, {value} FROM stock_movement WHERE store = ? AND at_ms > ? AND item IN");
        let values = values![store, at.timestamp_millis()];
        let codes = found.iter().map(|it| it.0.as_str()).collect();
        let since: Vec<(String, i64, i64)> =
            rows::among_then(request.db(), &text, "GROUP BY item", values, codes).await?;
        let since: BTreeMap<_, _> =
            since.into_iter().map(|(item, quantity, value)| (item, (quantity, value))).collect();
        for (item, quantity, value) in &mut found {
            let later = since.get(item).copied().unwrap_or_default();
            (*quantity, *value) = (*quantity - later.0, *value - later.1);
        }
    }
    let names = NamesByCode::of(request.db(), found.iter().map(|it| it.0.as_str()).collect()).await?;
    let rows = ReportBuilder::new(&found).text("item", |it| &it.0).text("name", |it| names.get(&it.0));
    let rows =
        rows.quantity("quantity", |it| Quantity::from_thousandths(it.1)).money("unit_cost", |it| unit_cost(it.1, it.2));
    let rows = rows.money("value", |it| it.2);
    // The sum of one page of several would be taken for the store's.
    let table = if next.is_none() && after.is_empty() { rows.summed() } else { rows }.table();
    if request.wants_file() {
        return Ok(Err(request.file("stock", table).await));
    }
    let title = request.l10n.tr_with("store-title", [("store", request.store_name(store).into())]);
    let link = |row: usize| {
        Some(address(ITEM, &[("item", &found[row].0), ("store", store), ("method", request.param("method"))]))
    };
    let mut section = request.table(title, &table, link);
    section.links.extend(next.map(|next| (request.tr("next-page"), request.address_with("after", &next))));
    Ok(Ok(section.files(&request.current_address())))
}
