//! Taking orders at the table on a phone: the tables, and one order with the menu. Whatever needs a supervisor or a
//! receipt is left to the tills.

use std::sync::Arc;

use actix_web::HttpResponse;
use actix_web::web::Query;
use askama::Template;
use messages::v1::kitchen::OrderKind;
use uuid::Uuid;
use web::address::escaped;
use web::body::Form as Sent;
use web::forms::{Filled, text};
use web::live::Fragment;
use web::page::Page;
use web::rights::ServeGuests;
use web::sheet::seen_at;
use web::texts::Words;

use super::{refused, run};
use crate::bill;
use crate::command::Command;
use crate::menu::{Choice, Dish};
use crate::order::{CheckId, LineId, Order, OrderId, grouped};
use crate::refusal::Refusal;
use crate::tree::Restaurant;
use crate::view::View;

pub(super) const PATH: &str = "/tables";

type Waiter = Page<ServeGuests, Restaurant>;
type Answer = Result<HttpResponse, web::refusal::Refusal>;

#[derive(Template)]
#[template(path = "phone.html")]
struct Phone<'a> {
    words: &'a Words,
    view: &'a View,
    refusal: Option<String>,
    token: Uuid,
    /// `None` on the page of all tables.
    order: Option<&'a Order>,
    live: String,
    sections: Vec<Vec<&'a Dish>>,
    /// The dish that was added last: its section stays open.
    last: &'a str,
}

impl Phone<'_> {
    fn has_last(&self, dishes: &[&Dish]) -> bool {
        dishes.iter().any(|dish| dish.code.0 == self.last)
    }

    fn must_choose(&self, dish: &Dish) -> bool {
        dish.groups.iter().any(|name| self.view.menu.groups.get(name).is_some_and(|group| group.least > 0))
    }
}

#[derive(Template)]
#[template(path = "tables.html")]
struct Tables<'a> {
    words: &'a Words,
    view: &'a View,
    /// Each room, with each table and its orders.
    rooms: Vec<(String, Vec<Place<'a>>)>,
}

type Place<'a> = (String, Option<&'a Order>);

#[derive(Template)]
#[template(path = "order.html")]
struct Lines<'a> {
    words: &'a Words,
    view: &'a View,
    order: &'a Order,
}

pub(super) fn order_named(filled: &Filled) -> Option<OrderId> {
    text(filled, "order").parse().ok().map(OrderId)
}

/// The part of the page that others change.
fn changing(words: &Words, view: &View, order: Option<OrderId>) -> askama::Result<String> {
    match order.map(|id| view.floor.orders.get(&id)) {
        Some(Some(order)) => return Lines { words, view, order }.render(),
        Some(None) => return Ok(words.say("order-gone")),
        None => {}
    }
    let mut rooms: Vec<(String, Vec<Place<'_>>)> = Vec::new();
    for room in &view.menu.rooms {
        let places = room.tables.iter().flat_map(|table| {
            let orders: Vec<_> = view.floor.at_table(table).map(Some).collect();
            if orders.is_empty() { vec![None] } else { orders }.into_iter().map(|order| (table.clone(), order))
        });
        rooms.push((room.name.clone(), places.collect()));
    }
    let others = view
        .floor
        .orders
        .values()
        .filter(|order| order.head.table.as_ref().is_none_or(|it| view.menu.table(it).is_none()));
    let others: Vec<Place<'_>> = others.map(|order| (order.head.place(), Some(&**order))).collect();
    rooms.extend((!others.is_empty()).then(|| (words.say("tables-others"), others)));
    Tables { words, view, rooms }.render()
}

fn draw(page: &Waiter, filled: &Filled, refusal: Option<Refusal>) -> Answer {
    let (view, words): (Arc<View>, _) = (page.views.borrow().clone(), &page.words);
    let order = order_named(filled).and_then(|id| view.floor.orders.get(&id)).map(|order| &**order);
    let id = order.map(|order| order.head.id);
    let body = Phone {
        words,
        view: &view,
        refusal: refusal.as_ref().map(|refusal| refusal.said(words)),
        token: Uuid::now_v7(),
        order,
        live: changing(words, &view, id).map_err(web::refusal::Refusal::failed)?,
        sections: grouped(&view.menu.dishes, |a, b| a.section == b.section),
        last: text(filled, "add"),
    };
    let title = order.map_or_else(|| words.say("tables-title"), |order| bill::place(&order.head, words));
    let live = id.map_or_else(|| "/live/tables".to_owned(), |id| format!("/live/tables?order={id}"));
    let mut answer = page.draw_live(&title, PATH, &live, &body)?;
    if let Some(refusal) = &refusal {
        *answer.status_mut() = refused(page, refusal).status();
    }
    Ok(answer)
}

pub(super) async fn page(page: Waiter, query: Query<Filled>) -> Answer {
    draw(&page, &query, None)
}

pub(super) async fn live(page: Waiter, query: Query<Filled>) -> Answer {
    let order = order_named(&query);
    page.stream(page.views.clone(), move |words, view| {
        Vec::from_iter(changing(words, view, order).ok().map(|html| Fragment { name: "tables", html }))
    })
}

pub(super) async fn style() -> HttpResponse {
    HttpResponse::Ok().content_type("text/css; charset=utf-8").body(include_str!("../../assets/phone.css"))
}

/// The button that was pressed, by its name.
fn command(page: &Waiter, sent: &Filled) -> Option<Command> {
    let order = order_named(sent);
    sent.iter().find_map(|(button, value)| {
        let line = || {
            let (origin, piece) = value.split_once('.')?;
            Some(LineId { origin: origin.parse().ok()?, piece: piece.parse().ok()? })
        };
        Some(match button.as_str() {
            "open" => Command::Open { kind: OrderKind::Table, table: Some(value.clone()), guests: 1 },
            "takeaway" => Command::Open { kind: OrderKind::Takeaway, table: None, guests: 1 },
            "close" => Command::Close { order: order? },
            "guests" => Command::Guests { order: order?, guests: value.parse().ok()? },
            "add" => Command::Add {
                order: order?,
                check: None,
                choice: Choice::plain(value),
                count: 1,
                seat: 0,
                course: None,
            },
            "more" => Command::Repeat { line: line()?, count: 1 },
            // Without a reason the server refuses what the kitchen has by now.
            "fewer" => Command::Void { picks: vec![(line()?, 1)], reason: String::new(), is_wasted: false },
            "send" => Command::Send { order: order? },
            "fire" => Command::Fire { order: order? },
            "bill" => {
                let check = CheckId(value.parse().ok()?);
                let parts = page.views.borrow().floor.check(check).map_or(1, |(_, check)| check.parts.len().max(1));
                Command::PreBill { check, parts: parts.try_into().ok()?, print: Some(page.words.language()) }
            }
            _ => return None,
        })
    })
}

pub(super) async fn act(page: Waiter, Sent(sent): Sent<Filled>) -> Answer {
    let command =
        command(&page, &sent).ok_or_else(|| web::refusal::Refusal::bad_request(page.say("no-such-button")))?;
    match run(&page, &sent, command).await {
        Ok(opened) => Ok(back_to(opened.or(order_named(&sent)), text(&sent, "add"))),
        Err(refusal) => draw(&page, &sent, Some(refusal)),
    }
}

/// To the order, and in its menu to the dish that was `added`.
pub(super) fn back_to(order: Option<OrderId>, added: &str) -> HttpResponse {
    match order {
        Some(order) if added.is_empty() => seen_at(&format!("{PATH}?order={order}")),
        Some(order) => seen_at(&format!("{PATH}?order={order}&add={}#added", escaped(added))),
        None => seen_at(PATH),
    }
}
