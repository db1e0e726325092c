//! One dish on a phone: how many, for whom, and its modifiers.

use actix_web::HttpResponse;
use actix_web::web::Query;
use askama::Template;
use domain::ids::ItemCode;
use uuid::Uuid;
use web::body::Form as Sent;
use web::forms::{Filled, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ServeGuests;
use web::texts::Words;

use super::phone::{self, back_to, order_named};
use super::{refused, run};
use crate::command::Command;
use crate::menu::{Choice, Chosen, Dish, Menu};
use crate::order::Order;
use crate::setup::{Group, Modifier};
use crate::tree::Restaurant;

pub(super) const PATH: &str = "/tables/dish";
/// Every way through nested groups is drawn, which a careless set-up can make millions.
const INPUTS_MAX: usize = 2_000;

type Waiter = Page<ServeGuests, Restaurant>;

#[derive(Template)]
#[template(path = "dish.html")]
struct DishPage<'a> {
    words: &'a Words,
    refusal: Option<String>,
    token: Uuid,
    order: &'a Order,
    dish: &'a Dish,
    groups: String,
    filled: &'a Filled,
}

impl DishPage<'_> {
    fn typed(&self, name: &str, usual: u8) -> u32 {
        text(self.filled, name).parse().unwrap_or(usual.into())
    }
}

#[derive(Template)]
#[template(path = "group.html")]
struct GroupPart<'a> {
    words: &'a Words,
    group: &'a Group,
    field: String,
    /// Each with whether it is chosen, and its nested groups.
    modifiers: Vec<(&'a Modifier, bool, String)>,
}

/// The name of a group's inputs: the way to it, by the names of groups and modifiers.
fn field(way: &[&str], group: &str) -> String {
    serde_json::json!([way, group]).to_string()
}

fn draw_groups(
    words: &Words,
    menu: &Menu,
    groups: &[String],
    way: &[&str],
    filled: &Filled,
    room: &mut usize,
) -> askama::Result<String> {
    let mut html = String::new();
    for group in groups.iter().filter_map(|name| menu.groups.get(name)) {
        let Some(left) = room.checked_sub(group.modifiers.len()) else { break };
        *room = left;
        let (field, mut modifiers) = (field(way, &group.name), Vec::new());
        for modifier in &group.modifiers {
            let nested = draw_groups(
                words,
                menu,
                &modifier.groups,
                &[way, &[&group.name, &modifier.name]].concat(),
                filled,
                room,
            )?;
            modifiers.push((modifier, filled.contains(&(field.clone(), modifier.name.clone())), nested));
        }
        html += &GroupPart { words, group, field, modifiers }.render()?;
    }
    Ok(html)
}

/// What is ticked under a modifier that is not chosen does not count.
fn read_groups(menu: &Menu, groups: &[String], way: &[&str], sent: &Filled) -> Vec<Chosen> {
    let mut chosen = Vec::new();
    for group in groups.iter().filter_map(|name| menu.groups.get(name)) {
        let field = field(way, &group.name);
        for (_, name) in sent.iter().filter(|(it, name)| *it == field && !name.is_empty()).take(group.most as usize + 1)
        {
            let nested = group.modifiers.iter().find(|it| it.name == *name).map_or(&[][..], |it| &it.groups);
            let nested = read_groups(menu, nested, &[way, &[&group.name, name]].concat(), sent);
            chosen.push(Chosen { group: group.name.clone(), name: name.clone(), nested });
        }
    }
    chosen
}

fn draw(page: &Waiter, filled: &Filled, refusal: Option<Refusal>) -> Result<HttpResponse, Refusal> {
    let (view, words) = (page.views.borrow().clone(), &page.words);
    let order = order_named(filled).and_then(|id| view.floor.orders.get(&id));
    let found = order.zip(view.menu.dish(&ItemCode(text(filled, "dish").to_owned())));
    let (order, dish) = found.ok_or_else(|| Refusal::not_found(words.say("refusal-changed")))?;
    let groups =
        draw_groups(words, &view.menu, &dish.groups, &[], filled, &mut { INPUTS_MAX }).map_err(Refusal::failed)?;
    let said = refusal.as_ref().map(|refusal| refusal.said(words));
    let body = DishPage { words, refusal: said, token: Uuid::now_v7(), order, dish, groups, filled };
    match &refusal {
        Some(refusal) => page.draw_refused(&dish.name, phone::PATH, &body, refusal),
        None => page.draw(&dish.name, phone::PATH, &body),
    }
}

pub(super) async fn page(page: Waiter, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    draw(&page, &query, None)
}

pub(super) async fn add(page: Waiter, Sent(sent): Sent<Filled>) -> Result<HttpResponse, Refusal> {
    let (menu, code) = (page.views.borrow().menu.clone(), ItemCode(text(&sent, "dish").to_owned()));
    let (Some(order), Some(dish)) = (order_named(&sent), menu.dish(&code)) else { return draw(&page, &sent, None) };
    let modifiers = read_groups(&menu, &dish.groups, &[], &sent);
    let choice =
        Choice { dish: code, is_half: text(&sent, "half") == "true", modifiers, note: text(&sent, "note").to_owned() };
    let (count, seat) = (text(&sent, "count").parse().unwrap_or(0), text(&sent, "seat").parse().unwrap_or(0));
    let command = Command::Add { order, check: None, choice, count, seat, course: text(&sent, "course").parse().ok() };
    match run(&page, &sent, command).await {
        Ok(_) => Ok(back_to(Some(order), &dish.code.0)),
        Err(refusal) => draw(&page, &sent, Some(refused(&page, &refusal))),
    }
}
