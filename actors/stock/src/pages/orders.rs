//! What a store should order, and its warnings.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Days, TimeDelta};
use domain::quantity::Quantity;
use domain::stock::document::{Document, Kind as Of, Line};
use web::forms::{Form, button};
use web::report::{Rows, Table};
use web::rights::Right;
use web::sheet::{ROWS_SHOWN, Section};

use super::listing::address_of;
use super::visit::{Reply, Visit, address};
use super::{Answer, DOCUMENTS, ITEM, ORDERS, WARNINGS};
use crate::catalogue::Names;
use crate::needs::{self, ItemNeed};
use crate::rows::{self, values};
use crate::{Error, documents, ledger, setup};

const IDLE_AFTER: TimeDelta = TimeDelta::days(60);
const EXPIRES_WITHIN: Days = Days::new(7);

/// These pages are of one store: that of the address, or else the first that is open.
fn chosen<'a>(visit: &'a Visit, stores: &'a BTreeSet<String>) -> Result<&'a str, Error> {
    Ok(Some(visit.store(stores)?)
        .filter(|store| !store.is_empty())
        .or(stores.iter().map(String::as_str).min_by_key(|store| visit.directory().is_closed(store)))
        .unwrap_or_default())
}

fn store_filter(visit: &Visit, stores: &BTreeSet<String>, store: &str) -> Option<Form> {
    visit.store_field(stores, store, false).map(|field| Form::get(&visit.asked.path, vec![field], visit.say("show")))
}

/// Goods that the store makes itself are not ordered.
async fn proposals(visit: &Visit, store: &str) -> Result<Vec<(String, ItemNeed)>, Error> {
    let mut all = needs::of_store(visit.db(), store, &visit.visitor.stores, visit.now_in(store)).await?;
    all.retain(|_, it| it.need.to_order().is_positive());
    let recipes = setup::recipes_of(visit.db(), all.keys().map(String::as_str).collect()).await?;
    let is_made = |item: &str| recipes.of(item, i64::MAX).is_some_and(|it| it.is_made_to_order || !it.parts.is_empty());
    let names = Names::of(visit.db(), all.keys().map(String::as_str).collect()).await?;
    let mut all: Vec<_> = all.into_iter().filter(|(item, _)| !is_made(item) && !names.get(item).is_empty()).collect();
    all.sort_by_key(|(_, it)| (it.terms.supplier.is_none(), it.terms.supplier.clone()));
    Ok(all)
}

pub(super) async fn page(visit: &Visit) -> Answer {
    let (stores, suppliers) = (visit.stores().await?, setup::suppliers(visit.db()).await?);
    let store = chosen(visit, &stores)?;
    let all = proposals(visit, store).await?;
    let names = Names::of(visit.db(), all.iter().map(|it| it.0.as_str()).collect()).await?;
    let supplier =
        |it: &ItemNeed| it.terms.supplier.as_ref().and_then(|id| suppliers.get(id)).map_or("", |known| &known.name);
    let rows = Rows::new(&all)
        .text("item", |it| &it.0)
        .text("name", |it| names.get(&it.0))
        .text("supplier", |it| supplier(&it.1));
    let rows = rows.quantity("stock", |it| it.1.need.stock).quantity("coming", |it| it.1.need.coming);
    let rows = rows.quantity("per_week", |it| it.1.need.demand(7)).quantity("least", |it| it.1.terms.least);
    let table = rows.quantity("pack", |it| it.1.terms.pack).quantity("order", |it| it.1.need.to_order()).table();
    if visit.wants_file() {
        return visit.file("orders", table).await;
    }
    let link = |row: usize| Some(address(ITEM, &[("item", &all[row].0), ("store", store)]));
    let mut section =
        visit.table(visit.say("tab-orders"), &table, link).note(visit.say("orders-note")).files(&visit.here());
    section.filter = store_filter(visit, &stores, store);
    let form = Form::post("", visit.here_with("store", store), vec![button("create", visit.say("draft-orders"))]);
    section.forms.extend((visit.visitor.may(Right::KeepStock) && !all.is_empty()).then_some(form));
    visit.draw(visit.say("menu-stock"), ORDERS, vec![section])
}

/// One draft for each supplier, and one for the goods that have none.
pub(super) async fn create(visit: &Visit) -> Answer {
    let (stores, suppliers) = (visit.stores().await?, setup::suppliers(visit.db()).await?);
    let (store, mut orders, mut ids) = (chosen(visit, &stores)?, BTreeMap::<String, Vec<Line>>::new(), Vec::new());
    for (item, it) in proposals(visit, store).await? {
        let line =
            Line { price: it.terms.price, ..Line::new(item, it.need.to_order().min(domain::limits::QUANTITY_MAX)) };
        orders.entry(it.terms.supplier.unwrap_or_default()).or_default().push(line);
    }
    for (party, lines) in orders {
        let due = suppliers.get(&party).map(|supplier| visit.today() + Days::new(supplier.lead_days.into()));
        // Pressing the button again must not order twice.
        let drafted =
            "store = ? AND kind = 'order' AND number = 0 AND state = 'draft' AND party = ? ORDER BY id LIMIT 1";
        let known = documents::find(visit.db(), drafted, values![store, &party]).await?.pop();
        let mut draft = known.unwrap_or(Document { party, due, ..Document::new(Of::Order, store) });
        let listed: BTreeSet<String> = draft.lines.iter().map(|line| line.item.clone()).collect();
        draft.lines.extend(lines.into_iter().filter(|line| !listed.contains(&line.item)));
        ids.push(visit.stock().save(&visit.visitor.name, draft).await?.id);
    }
    Ok(Reply::Go(match ids[..] {
        [id] => address_of(id, ""),
        _ => address(DOCUMENTS, &[("store", store), ("kind", "order"), ("state", "draft")]),
    }))
}

async fn table<'a, T>(
    visit: &Visit,
    all: &'a [T],
    item: fn(&T) -> &str,
    more: impl FnOnce(Rows<&'a T>) -> Rows<&'a T>,
) -> Result<Table, Error> {
    let shown = all.iter().take(if visit.wants_file() { all.len() } else { ROWS_SHOWN });
    let names = Names::of(visit.db(), shown.map(item).collect()).await?;
    Ok(more(Rows::new(all).text("item", |it| item(it)).text("name", |it| names.get(item(it)))).table())
}

pub(super) async fn warnings(visit: &Visit) -> Answer {
    let (stores, db, today) = (visit.stores().await?, visit.db(), visit.today());
    let store = chosen(visit, &stores)?;
    let all = needs::of_store(db, store, &visit.visitor.stores, visit.now_in(store)).await?;

    let negative: Vec<_> = all.iter().filter(|(_, it)| it.need.stock < Quantity::ZERO).collect();
    let negative: Vec<_> = negative
        .iter()
        .zip(needs::causes(db, store, &negative).await?)
        .map(|(it, cause)| (it.0, it.1.need.stock, cause))
        .collect();
    let negative =
        table(visit, &negative, |it| it.0, |rows| rows.quantity("stock", |it| it.1).word("cause", |it| it.2)).await?;

    let runs_out = |it: &ItemNeed| {
        it.need.stock >= Quantity::ZERO && it.need.days_left().is_some_and(|days| days < it.days_to_delivery(today))
    };
    let mut short: Vec<_> = all.iter().filter(|(_, it)| runs_out(it)).collect();
    short.sort_by_key(|(_, it)| it.need.days_left());
    let short = table(
        visit,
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

    let until = today + EXPIRES_WITHIN;
    let dated: Vec<String> =
        rows::all(db, "SELECT item FROM stock_balance WHERE store = ? AND expires <= ?", values![store, until]).await?;
    let balances = ledger::balances(db, store, dated.iter().map(String::as_str).collect()).await?;
    let mut lots: Vec<_> = balances
        .iter()
        .flat_map(|(item, it)| it.lots.range(..=until).map(move |(day, lot)| (*day, item, *lot)))
        .collect();
    lots.sort();
    let expiring =
        table(visit, &lots, |it| it.1, |rows| rows.text("expires", |it| it.0).quantity("quantity", |it| it.2)).await?;

    let text = format!(
        "SELECT item, quantity, idle_since_ms, {} FROM stock_balance WHERE store = ? AND quantity > 0 AND idle_since_ms < ? ORDER BY 4 DESC, item",
        visit.method()
    );
    let idle: Vec<(String, i64, i64, i64)> =
        rows::all(db, &text, values![store, (visit.asked.now - IDLE_AFTER).timestamp_millis()]).await?;
    let idle = table(
        visit,
        &idle,
        |it| &it.0,
        |rows| {
            let rows = rows
                .quantity("stock", |it| Quantity::from_thousandths(it.1))
                .text("idle_since", |it| visit.time(store, it.2));
            rows.money("value", |it| it.3).summed()
        },
    );

    let mut sections: Vec<Section> = Vec::new();
    for (name, table) in [("negative", negative), ("short", short), ("expiring", expiring), ("idle", idle.await?)] {
        if visit.wants_file() && visit.given("list") == name {
            return visit.file(name, table).await;
        }
        let link = |row: usize| Some(address(ITEM, &[("item", &table.rows[row][0].to_string()), ("store", store)]));
        let section = visit.table(visit.say(&format!("warning-{name}")), &table, link);
        sections.push(if table.rows.is_empty() { section } else { section.files(&visit.here_with("list", name)) });
    }
    sections[0].filter = store_filter(visit, &stores, store);
    visit.draw(visit.say("menu-stock"), WARNINGS, sections)
}
