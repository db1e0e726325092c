//! One item: its stock in every store, its movements in one, how it is bought and what it is made of.

use std::collections::{BTreeMap, BTreeSet};

use domain::mistake;
use domain::quantity::Quantity;
use domain::stock::recipe::Recipe;
use domain::stock::{Balance, Effect, Key};
use serde_json::json;
use web::forms::{Form, Kind, button, choice};
use web::report::{Rows, Table};
use web::rights::Right;
use web::sheet::{ROWS_SHOWN, Section};

use super::list::unit_cost;
use super::visit::{FILE_ROWS_MAX, Reply, Visit, address};
use super::{Answer, DOCUMENT, STOCK, label};
use crate::Error;
use crate::catalogue::{Finder, Names, unit_of};
use crate::ledger::{self, Stored};
use crate::reports::in_stores;
use crate::rows::{self, values};
use crate::setup::{self, Terms};

pub(super) async fn page(visit: &Visit) -> Answer {
    let (stores, item) = (visit.stores().await?, visit.given("item"));
    let (store, names) = (visit.store(&stores)?, Names::of(visit.db(), vec![item]).await?);
    let (mut figures, mut sections) = (Vec::new(), Vec::new());
    let (table, links) = if store.is_empty() {
        in_all_stores(visit, item).await?
    } else {
        let balance = ledger::balances(visit.db(), store, vec![item]).await?.remove(item).unwrap_or_default();
        let (value, cost) = (visit.method().of(balance.value()), visit.method().of(balance.cost_of(Quantity::ONE)));
        let cost =
            unit_cost(balance.quantity().thousandths(), value.minor()).map_or(cost, domain::money::Money::from_minor);
        let unit = unit_of(visit.db(), item).await?;
        let number = visit.words.number(&balance.quantity().to_string());
        let on_hand = if unit.is_piece() { number } else { format!("{number} {}", visit.words.word(unit.symbol())) };
        figures.push(("quantity", on_hand));
        figures.extend([("unit_cost", visit.words.money(cost)), ("value", visit.words.money(value))]);
        sections.extend(whereabouts(visit, &balance));
        movements(visit, store, item, &balance).await?
    };
    if table.rows.is_empty() && names.get(item).is_empty() {
        return Err(Error::Unknown);
    }
    if visit.wants_file() {
        return visit.file("item", table).await;
    }
    let title = if store.is_empty() {
        visit.say("all-stores")
    } else {
        visit.words.with("movements-in", [("store", visit.store_name(store).into())])
    };
    let mut main = visit.table(title, &table, |row| links[row].clone()).files(&visit.here());
    let fields = visit.store_field(&stores, store, true).into_iter().chain([visit.method_field()]).collect();
    main.filter = Some(Form::get(super::ITEM, fields, visit.say("show")).hidden("item", item));
    sections.push(main);
    sections.extend([terms(visit, &stores, store, item).await?, recipe(visit, item).await?]);
    visit.draw_with(format!("{item} {}", names.get(item)), STOCK, figures, sections)
}

async fn in_all_stores(visit: &Visit, item: &str) -> Result<(Table, Vec<Option<String>>), Error> {
    let (scope, stores) = in_stores(visit.scope("").as_deref());
    let text = format!(
        "SELECT store, quantity, {} FROM stock_balance WHERE item = ? AND {scope} ORDER BY store",
        visit.method()
    );
    let found: Vec<(String, i64, i64)> = rows::all(visit.db(), &text, [values![item], stores].concat()).await?;
    let rows = Rows::new(&found)
        .text("store", |it| &it.0)
        .quantity("quantity", |it| Quantity::from_thousandths(it.1))
        .summed();
    let table = rows.money("unit_cost", |it| unit_cost(it.1, it.2)).money("value", |it| it.2).summed().table();
    Ok((table, found.iter().map(|it| Some(visit.here_with("store", &it.0))).collect()))
}

/// Places and expiry dates, if the store uses them.
fn whereabouts(visit: &Visit, balance: &Balance) -> Option<Section> {
    let mut section = Section::new(visit.say("whereabouts"));
    let shown = |quantity: &Quantity| visit.words.number(&quantity.to_string());
    if balance.places.keys().any(|place| !place.is_empty()) {
        section
            .facts
            .extend(balance.places.iter().map(|(place, quantity)| (place_name(visit, place), shown(quantity))));
    }
    let dated = |(day, quantity): (_, &Quantity)| {
        (format!("{} {}", label(&visit.words, "expires"), visit.words.day(day)), shown(quantity))
    };
    section.facts.extend(balance.lots.iter().take(ROWS_SHOWN).map(|(day, quantity)| dated((*day, quantity))));
    (!section.facts.is_empty()).then_some(section)
}

pub(super) fn place_name(visit: &Visit, place: &str) -> String {
    if place.is_empty() { visit.say("sales-floor") } else { place.to_owned() }
}

/// The newest first, each with the stock after it.
async fn movements(
    visit: &Visit,
    store: &str,
    item: &str,
    balance: &Balance,
) -> Result<(Table, Vec<Option<String>>), Error> {
    let limit = if visit.wants_file() { FILE_ROWS_MAX } else { ROWS_SHOWN + 1 };
    let filter = format!("store = ? AND item = ? ORDER BY at_ms DESC, till DESC, number DESC, line DESC LIMIT {limit}");
    let found = ledger::read(visit.db(), &filter, values![store, item]).await?;
    let ids: BTreeSet<i64> =
        found.iter().map(|row| row.movement.key).filter(|key| key.till == 0).map(|key| key.number).collect();
    let mut numbers = BTreeMap::new();
    for id in ids {
        numbers.insert(
            id,
            rows::one::<i64>(visit.db(), "SELECT number FROM stock_document WHERE id = ?", values![id]).await?,
        );
    }
    let source = |Key { till, number, .. }: Key| match till {
        0 => format!("{store}-{}", numbers.get(&number).copied().flatten().unwrap_or_default()),
        till => format!("{store}/{}-{number}", till - 1),
    };
    let (mut left, method) = (balance.quantity(), visit.method());
    let with_stock = found.iter().map(|row| {
        left = left - row.effect.quantity;
        (&row.movement, row.effect, left + row.effect.quantity)
    });
    let about = |movement: &domain::stock::Movement| match movement.kind {
        domain::stock::Kind::WriteOff => visit.words.word(&movement.about),
        _ => movement.about.clone(),
    };
    let rows = Rows::new(with_stock)
        .text("at", |it| visit.time(store, it.0.key.at_ms))
        .word("kind", |it| <&str>::from(it.0.kind));
    let rows = rows
        .text("number", |it| source(it.0.key))
        .text("note", |it| [it.0.place.clone(), about(it.0)].join(" ").trim().to_owned());
    let rows =
        rows.quantity("change", |it| it.1.quantity).money("value_change", |it| method.of(Effect::total(&it.1)).minor());
    let link = |row: &Stored| {
        (row.movement.key.till == 0).then(|| address(DOCUMENT, &[("id", &row.movement.key.number.to_string())]))
    };
    Ok((rows.quantity("stock", |it| it.2).table(), found.iter().map(link).collect()))
}

async fn terms(visit: &Visit, stores: &BTreeSet<String>, store: &str, item: &str) -> Result<Section, Error> {
    let terms = setup::terms(visit.db(), store, Some(vec![item]), &visit.visitor.stores)
        .await?
        .remove(item)
        .unwrap_or_default();
    let suppliers = setup::suppliers(visit.db()).await?;
    let is_chain = store.is_empty() && stores.len() > 1;
    let mut section = Section::new(visit.say(if is_chain { "terms-chain" } else { "terms" }));
    let text = |quantity: Option<Quantity>| quantity.map(|it| it.to_string()).unwrap_or_default();
    let supplier = terms.supplier.as_ref().and_then(|id| suppliers.get(id)).map(|it| it.name.clone());
    let facts = [
        ("supplier", supplier),
        ("last_price", terms.price.map(|price| visit.words.money(price))),
        ("pack", terms.pack.map(|it| visit.words.number(&it.to_string()))),
        ("least", terms.least.map(|it| visit.words.number(&it.to_string()))),
    ];
    section.facts = facts
        .map(|(name, it)| (label(&visit.words, name), it.unwrap_or_else(|| web::texts::NOTHING.to_owned())))
        .into();
    let fields = vec![
        visit
            .field("supplier", Kind::Choice(super::suppliers::choices(visit, &suppliers)))
            .with(terms.supplier.unwrap_or_default()),
        visit.field("pack", Kind::Price).with(text(terms.pack)),
        visit.field("least", Kind::Price).with(text(terms.least)),
    ];
    let form = Form::post(visit.say("edit"), visit.here(), vec![button("terms", visit.say("save"))]).fields(fields);
    section.forms.extend(
        visit.visitor.may(if store.is_empty() { Right::ManageStock } else { Right::KeepStock }).then_some(form),
    );
    Ok(section)
}

async fn recipe(visit: &Visit, item: &str) -> Result<Section, Error> {
    let recipes = setup::recipes_of(visit.db(), BTreeSet::from([item])).await?;
    let recipe = recipes.of(item, i64::MAX).cloned().unwrap_or(Recipe { yields: Quantity::ONE, ..Recipe::default() });
    let note = match (recipe.is_made_to_order, recipe.parts.is_empty()) {
        (true, true) => "recipe-service",
        (true, false) => "recipe-to-order",
        (false, true) => "recipe-none",
        (false, false) => "recipe-ahead",
    };
    let mut section = Section::new(visit.say("recipe"));
    let names = Names::of(visit.db(), recipe.parts.iter().map(|it| it.0.as_str()).collect()).await?;
    if !recipe.parts.is_empty() {
        let rows = Rows::new(&recipe.parts).text("item", |it| &it.0).text("name", |it| names.get(&it.0));
        let link = |row: usize| Some(visit.here_with("item", &recipe.parts[row].0));
        section = visit.table(visit.say("recipe"), &rows.quantity("quantity", |it| it.1).table(), link);
        section.facts.push((label(&visit.words, "yields"), visit.words.number(&recipe.yields.to_string())));
    }
    let columns = ["item", "quantity"].map(|name| choice(name, label(&visit.words, name))).into();
    let fields = vec![
        visit.field("to_order", Kind::Flag),
        visit.field("yields", Kind::Price),
        visit.field("parts", Kind::Rows(columns)),
    ];
    let parts: Vec<_> =
        recipe.parts.iter().map(|(item, quantity)| json!({ "item": item, "quantity": quantity })).collect();
    let form = Form::post(visit.say("edit"), visit.here(), vec![button("recipe", visit.say("save"))]).fields(fields);
    let form = form.editing(&json!({ "to_order": recipe.is_made_to_order, "yields": recipe.yields, "parts": parts }));
    if visit.visitor.may(Right::ManageStock) {
        section.forms.push(form);
        section.html = super::editor::helper(&names)?;
    }
    Ok(section.note(visit.say(note)))
}

pub(super) async fn act(visit: &Visit) -> Answer {
    let (stores, item) = (visit.stores().await?, visit.given("item"));
    let store = visit.store(&stores)?;
    if !["terms", "recipe"].contains(&visit.action()) {
        return Err(Error::Unknown);
    }
    if (visit.action() != "terms" || store.is_empty()) && !visit.visitor.may(Right::ManageStock) {
        return Ok(Reply::NotYours);
    }
    let unit = unit_of(visit.db(), item).await?;
    if visit.action() == "terms" {
        let known = setup::suppliers(visit.db()).await?;
        let supplier = Some(visit.sent("supplier").to_owned()).filter(|id| known.contains_key(id));
        let (pack, least) =
            (visit.quantity("pack", visit.sent("pack"), unit)?, visit.quantity("least", visit.sent("least"), unit)?);
        visit.stock().put_terms(store, item, Terms { supplier, price: None, pack, least }).await?;
    } else {
        let (finder, mut parts) = (Finder::new(visit.db(), visit.today()).await?, Vec::new());
        for (number, [name, quantity]) in visit.sent_rows("parts", ["item", "quantity"]) {
            let part = finder
                .find(name)
                .await?
                .ok_or_else(|| mistake!(format!("{number}.item"), "bad-item", given = sheets::excerpt(name)))?;
            let part_unit = unit_of(visit.db(), &part.item).await?;
            let quantity = visit.quantity(&format!("{number}.quantity"), quantity, part_unit)?;
            parts.push((part.item, quantity.unwrap_or_default()));
        }
        let yields = visit.quantity("yields", visit.sent("yields"), unit)?.unwrap_or(Quantity::ONE);
        visit
            .stock()
            .put_recipe(item, Recipe { is_made_to_order: !visit.sent("to_order").is_empty(), yields, parts })
            .await?;
    }
    Ok(Reply::Go(visit.here_with("done", "saved")))
}
