//! One item: its stock in every store, its movements in one, how it is bought and what it is made of.

use std::collections::{BTreeMap, BTreeSet};

use domain::quantity::Quantity;
use domain::stock::recipe::Recipe;
use domain::stock::{MovementEffect, MovementKey, StockBalance};
use domain::validation_error;
use serde_json::json;
use web::forms::{FieldKind, Form, button, choice};
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::{ReportBuilder, ReportTable};
use web::rights::Right;

use super::list::unit_cost;
use super::page_request::{FILE_ROWS_MAX, PageRequest, PageResponse, address};
use super::{DOCUMENT, PageResult, STOCK, label};
use crate::catalogue::{ItemFinder, NamesByCode, unit_of};
use crate::ledger::{self, StoredMovement};
use crate::setup::{self, SupplyTerms};
use crate::{StockError, balances, documents};

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let item = request.param("item");
    let store = request.store(&stores)?;
    let names = NamesByCode::of(request.db(), vec![item]).await?;
    let mut figures = Vec::new();
    let mut sections = Vec::new();
    let (table, links) = if store.is_empty() {
        in_all_stores(request, item).await?
    } else {
        let balance = ledger::balances(request.db(), store, vec![item]).await?.remove(item).unwrap_or_default();
        let value = request.method().of(balance.value());
        let cost = request.method().of(balance.cost_of(Quantity::ONE));
        let cost =
            unit_cost(balance.quantity().thousandths(), value.minor()).map_or(cost, domain::money::Money::from_minor);
        let unit = unit_of(request.db(), item).await?;
        let number = request.l10n.number(&balance.quantity().to_string());
        let on_hand = if unit.is_piece() { number } else { format!("{number} {}", request.l10n.word(unit.symbol())) };
        figures.push(("quantity", on_hand));
        figures.extend([("unit_cost", request.l10n.money(cost)), ("value", request.l10n.money(value))]);
        sections.extend(whereabouts(request, &balance));
        movements(request, store, item, &balance).await?
    };
    if table.rows.is_empty() && names.get(item).is_empty() {
        return Err(StockError::Unknown);
    }
    if request.wants_file() {
        return request.file("item", table).await;
    }
    let title = if store.is_empty() {
        request.tr("all-stores")
    } else {
        request.l10n.tr_with("movements-in", [("store", request.store_name(store).into())])
    };
    let mut main = request.table(title, &table, |row| links[row].clone()).files(&request.current_address());
    let fields = request.store_field(&stores, store, true).into_iter().chain([request.method_field()]).collect();
    main.filter = Some(Form::get(super::ITEM, fields, request.tr("show")).hidden("item", item));
    sections.push(main);
    sections.extend([terms(request, &stores, store, item).await?, recipe(request, item).await?]);
    request.render_with(format!("{item} {}", names.get(item)), STOCK, figures, sections)
}

async fn in_all_stores(request: &PageRequest, item: &str) -> Result<(ReportTable, Vec<Option<String>>), StockError> {
    let found = balances::of_item(request.db(), item, request.scope("").as_deref(), request.method()).await?;
    let rows = ReportBuilder::new(&found)
        .text("store", |row| &row.store)
        .quantity("quantity", |row| Quantity::from_thousandths(row.quantity))
        .summed();
    let table = rows
        .money("unit_cost", |row| unit_cost(row.quantity, row.value))
        .money("value", |row| row.value)
        .summed()
        .table();
    Ok((table, found.iter().map(|row| Some(request.address_with("store", &row.store))).collect()))
}

/// Places and expiry dates, if the store uses them.
fn whereabouts(request: &PageRequest, balance: &StockBalance) -> Option<Section> {
    let mut section = Section::new(request.tr("whereabouts"));
    let shown = |quantity: &Quantity| request.l10n.number(&quantity.to_string());
    if balance.places.keys().any(|place| !place.is_empty()) {
        section
            .facts
            .extend(balance.places.iter().map(|(place, quantity)| (place_name(request, place), shown(quantity))));
    }
    let dated = |(day, quantity): (_, &Quantity)| {
        (format!("{} {}", label(&request.l10n, "expires"), request.l10n.day(day)), shown(quantity))
    };
    section.facts.extend(balance.lots.iter().take(ROWS_SHOWN).map(|(day, quantity)| dated((*day, quantity))));
    (!section.facts.is_empty()).then_some(section)
}

pub(super) fn place_name(request: &PageRequest, place: &str) -> String {
    if place.is_empty() { request.tr("sales-floor") } else { place.to_owned() }
}

/// The newest first, each with the stock after it.
async fn movements(
    request: &PageRequest,
    store: &str,
    item: &str,
    balance: &StockBalance,
) -> Result<(ReportTable, Vec<Option<String>>), StockError> {
    let limit = if request.wants_file() { FILE_ROWS_MAX } else { ROWS_SHOWN + 1 };
    let found = ledger::newest_of_item(request.db(), store, item, limit).await?;
    let ids: BTreeSet<i64> =
        found.iter().map(|row| row.movement.key).filter(|key| key.till == 0).map(|key| key.number).collect();
    let mut numbers = BTreeMap::new();
    for id in ids {
        numbers.insert(id, documents::queries::number_of(request.db(), id).await?);
    }
    let source = |MovementKey { till, number, .. }: MovementKey| match till {
        0 => format!("{store}-{}", numbers.get(&number).copied().flatten().unwrap_or_default()),
        till => format!("{store}/{}-{number}", till - 1),
    };
    let mut left = balance.quantity();
    let method = request.method();
    let with_stock = found.iter().map(|row| {
        left = left - row.effect.quantity;
        (&row.movement, row.effect, left + row.effect.quantity)
    });
    let about = |movement: &domain::stock::StockMovement| match movement.kind {
        domain::stock::MovementType::WriteOff => request.l10n.word(&movement.about),
        _ => movement.about.clone(),
    };
    let rows = ReportBuilder::new(with_stock)
        .text("at", |it| request.time(store, it.0.key.at_ms))
        .word("kind", |it| <&str>::from(it.0.kind));
    let rows = rows
        .text("number", |it| source(it.0.key))
        .text("note", |it| [it.0.place.clone(), about(it.0)].join(" ").trim().to_owned());
    let rows = rows
        .quantity("change", |it| it.1.quantity)
        .money("value_change", |it| method.of(MovementEffect::total(&it.1)).minor());
    let link = |row: &StoredMovement| {
        (row.movement.key.till == 0).then(|| address(DOCUMENT, &[("id", &row.movement.key.number.to_string())]))
    };
    Ok((rows.quantity("stock", |it| it.2).table(), found.iter().map(link).collect()))
}

async fn terms(
    request: &PageRequest,
    stores: &BTreeSet<String>,
    store: &str,
    item: &str,
) -> Result<Section, StockError> {
    let terms = setup::terms(request.db(), store, Some(vec![item]), &request.principal.stores)
        .await?
        .remove(item)
        .unwrap_or_default();
    let suppliers = setup::suppliers(request.db()).await?;
    let is_chain = store.is_empty() && stores.len() > 1;
    let mut section = Section::new(request.tr(if is_chain { "terms-chain" } else { "terms" }));
    let text = |quantity: Option<Quantity>| quantity.map(|quantity| quantity.to_string()).unwrap_or_default();
    let supplier = terms.supplier.as_ref().and_then(|id| suppliers.get(id)).map(|supplier| supplier.name.clone());
    let facts = [
        ("supplier", supplier),
        ("last_price", terms.price.map(|price| request.l10n.money(price))),
        ("pack", terms.pack.map(|quantity| request.l10n.number(&quantity.to_string()))),
        ("least", terms.least.map(|quantity| request.l10n.number(&quantity.to_string()))),
    ];
    section.facts = facts
        .map(|(name, it)| (label(&request.l10n, name), it.unwrap_or_else(|| web::texts::NOTHING.to_owned())))
        .into();
    let fields = vec![
        request
            .field("supplier", FieldKind::Choice(super::suppliers::choices(request, &suppliers)))
            .with(terms.supplier.unwrap_or_default()),
        request.field("pack", FieldKind::Price).with(text(terms.pack)),
        request.field("least", FieldKind::Price).with(text(terms.least)),
    ];
    let form = Form::post(request.tr("edit"), request.current_address(), vec![button("terms", request.tr("save"))])
        .fields(fields);
    section.forms.extend(
        request.principal.may(if store.is_empty() { Right::ManageStock } else { Right::KeepStock }).then_some(form),
    );
    Ok(section)
}

async fn recipe(request: &PageRequest, item: &str) -> Result<Section, StockError> {
    let recipes = setup::recipes_of(request.db(), BTreeSet::from([item])).await?;
    let recipe = recipes.of(item, i64::MAX).cloned().unwrap_or(Recipe { yields: Quantity::ONE, ..Recipe::default() });
    let note = match (recipe.is_made_to_order, recipe.parts.is_empty()) {
        (true, true) => "recipe-service",
        (true, false) => "recipe-to-order",
        (false, true) => "recipe-none",
        (false, false) => "recipe-ahead",
    };
    let mut section = Section::new(request.tr("recipe"));
    let names = NamesByCode::of(request.db(), recipe.parts.iter().map(|it| it.0.as_str()).collect()).await?;
    if !recipe.parts.is_empty() {
        let rows = ReportBuilder::new(&recipe.parts).text("item", |it| &it.0).text("name", |it| names.get(&it.0));
        let link = |row: usize| Some(request.address_with("item", &recipe.parts[row].0));
        section = request.table(request.tr("recipe"), &rows.quantity("quantity", |it| it.1).table(), link);
        section.facts.push((label(&request.l10n, "yields"), request.l10n.number(&recipe.yields.to_string())));
    }
    let columns = ["item", "quantity"].map(|name| choice(name, label(&request.l10n, name))).into();
    let fields = vec![
        request.field("to_order", FieldKind::Flag),
        request.field("yields", FieldKind::Price),
        request.field("parts", FieldKind::Rows(columns)),
    ];
    let parts: Vec<_> =
        recipe.parts.iter().map(|(item, quantity)| json!({ "item": item, "quantity": quantity })).collect();
    let form = Form::post(request.tr("edit"), request.current_address(), vec![button("recipe", request.tr("save"))])
        .fields(fields);
    let form = form.editing(&json!({ "to_order": recipe.is_made_to_order, "yields": recipe.yields, "parts": parts }));
    if request.principal.may(Right::ManageStock) {
        section.forms.push(form);
        section.html = super::editor::helper(&names)?;
    }
    Ok(section.note(request.tr(note)))
}

pub(super) async fn act(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let item = request.param("item");
    let store = request.store(&stores)?;
    if !["terms", "recipe"].contains(&request.action()) {
        return Err(StockError::Unknown);
    }
    if (request.action() != "terms" || store.is_empty()) && !request.principal.may(Right::ManageStock) {
        return Ok(PageResponse::NotYours);
    }
    let unit = unit_of(request.db(), item).await?;
    if request.action() == "terms" {
        let known = setup::suppliers(request.db()).await?;
        let supplier = Some(request.sent("supplier").to_owned()).filter(|id| known.contains_key(id));
        let pack = request.quantity("pack", request.sent("pack"), unit)?;
        let least = request.quantity("least", request.sent("least"), unit)?;
        request.stock().put_terms(store, item, SupplyTerms { supplier, price: None, pack, least }).await?;
    } else {
        let finder = ItemFinder::new(request.db(), request.today()).await?;
        let mut parts = Vec::new();
        for (number, [name, quantity]) in request.sent_rows("parts", ["item", "quantity"]) {
            let part = finder.find(name).await?.ok_or_else(|| {
                validation_error!(format!("{number}.item"), "bad-item", given = sheets::excerpt(name))
            })?;
            let part_unit = unit_of(request.db(), &part.item).await?;
            let quantity = request.quantity(&format!("{number}.quantity"), quantity, part_unit)?;
            parts.push((part.item, quantity.unwrap_or_default()));
        }
        let yields = request.quantity("yields", request.sent("yields"), unit)?.unwrap_or(Quantity::ONE);
        request
            .stock()
            .put_recipe(item, Recipe { is_made_to_order: !request.sent("to_order").is_empty(), yields, parts })
            .await?;
    }
    Ok(PageResponse::Go(request.address_with("done", "saved")))
}
