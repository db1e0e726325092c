//! One dish on a phone: how many, for whom, and its modifiers.

use actix_web::web::Query;
use askama::Template;
use domain::ids::ItemCode;
use uuid::Uuid;
use web::body::FormBody;
use web::forms::{FormData, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ServeGuests;
use web::texts::Localizer;

use super::phone::{self, back_to, order_named};
use super::{refused, run};
use crate::command::OrderCommand;
use crate::menu::{ChosenModifier, Dish, DishChoice, Menu};
use crate::order::Order;
use crate::setup::{Modifier, ModifierGroup};
use crate::tree::RestaurantHandle;

pub(super) const PATH: &str = "/tables/dish";
/// Every way through nested groups is drawn, which a careless set-up can make millions.
const INPUTS_MAX: usize = 2_000;

type WaiterPage = Page<ServeGuests, RestaurantHandle>;

#[derive(Template)]
#[template(path = "dish.html")]
struct DishPage<'a> {
    l10n: &'a Localizer,
    refusal: Option<String>,
    token: Uuid,
    order: &'a Order,
    dish: &'a Dish,
    groups: String,
    form_data: &'a FormData,
}

impl DishPage<'_> {
    fn typed(&self, name: &str, usual: u8) -> u32 {
        text(self.form_data, name).parse().unwrap_or(usual.into())
    }
}

#[derive(Template)]
#[template(path = "group.html")]
struct GroupPart<'a> {
    l10n: &'a Localizer,
    group: &'a ModifierGroup,
    field: String,
    /// Each with whether it is chosen, and its nested groups.
    modifiers: Vec<(&'a Modifier, bool, String)>,
}

/// The name of a group's inputs: the way to it, by the names of groups and modifiers.
fn field(way: &[&str], group: &str) -> String {
    serde_json::json!([way, group]).to_string()
}

fn render_groups(
    l10n: &Localizer,
    menu: &Menu,
    groups: &[String],
    way: &[&str],
    form_data: &FormData,
    room: &mut usize,
) -> askama::Result<String> {
    let mut html = String::new();
    for group in groups.iter().filter_map(|name| menu.groups.get(name)) {
        let Some(left) = room.checked_sub(group.modifiers.len()) else { break };
        *room = left;
        let field = field(way, &group.name);
        let mut modifiers = Vec::new();
        for modifier in &group.modifiers {
            let nested = render_groups(
                l10n,
                menu,
                &modifier.groups,
                &[way, &[&group.name, &modifier.name]].concat(),
                form_data,
                room,
            )?;
            modifiers.push((modifier, form_data.contains(&(field.clone(), modifier.name.clone())), nested));
        }
        html += &GroupPart { l10n, group, field, modifiers }.render()?;
    }
    Ok(html)
}

/// What is ticked under a modifier that is not chosen does not count.
fn read_groups(menu: &Menu, groups: &[String], way: &[&str], sent: &FormData) -> Vec<ChosenModifier> {
    let mut chosen = Vec::new();
    for group in groups.iter().filter_map(|name| menu.groups.get(name)) {
        let field = field(way, &group.name);
        for (_, name) in sent.iter().filter(|(it, name)| *it == field && !name.is_empty()).take(group.most as usize + 1)
        {
            let nested = group
                .modifiers
                .iter()
                .find(|modifier| modifier.name == *name)
                .map_or(&[][..], |modifier| &modifier.groups);
            let nested = read_groups(menu, nested, &[way, &[&group.name, name]].concat(), sent);
            chosen.push(ChosenModifier { group: group.name.clone(), name: name.clone(), nested });
        }
    }
    chosen
}

fn render(page: &WaiterPage, form_data: &FormData, refusal: Option<HttpError>) -> HttpResult {
    let view = page.views.borrow().clone();
    let l10n = &page.l10n;
    let order = order_named(form_data).and_then(|id| view.floor.orders.get(&id));
    let found = order.zip(view.menu.dish(&ItemCode(text(form_data, "dish").to_owned())));
    let (order, dish) = found.ok_or_else(|| HttpError::not_found(l10n.tr("refusal-changed")))?;
    let groups = render_groups(l10n, &view.menu, &dish.groups, &[], form_data, &mut { INPUTS_MAX })
        .map_err(HttpError::internal)?;
    let said = refusal.as_ref().map(|refusal| refusal.message(l10n));
    let body = DishPage { l10n, refusal: said, token: Uuid::now_v7(), order, dish, groups, form_data };
    match &refusal {
        Some(refusal) => page.render_refused(&dish.name, phone::PATH, &body, refusal),
        None => page.render(&dish.name, phone::PATH, &body),
    }
}

pub(super) async fn page(page: WaiterPage, query: Query<FormData>) -> HttpResult {
    render(&page, &query, None)
}

pub(super) async fn add(page: WaiterPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let menu = page.views.borrow().menu.clone();
    let code = ItemCode(text(&sent, "dish").to_owned());
    let (Some(order), Some(dish)) = (order_named(&sent), menu.dish(&code)) else { return render(&page, &sent, None) };
    let modifiers = read_groups(&menu, &dish.groups, &[], &sent);
    let choice = DishChoice {
        dish: code,
        is_half: text(&sent, "half") == "true",
        modifiers,
        note: text(&sent, "note").to_owned(),
    };
    let count = text(&sent, "count").parse().unwrap_or(0);
    let seat = text(&sent, "seat").parse().unwrap_or(0);
    let command =
        OrderCommand::Add { order, check: None, choice, count, seat, course: text(&sent, "course").parse().ok() };
    match run(&page, &sent, command).await {
        Ok(_) => Ok(back_to(Some(order), &dish.code.0)),
        Err(refusal) => render(&page, &sent, Some(refused(&page, &refusal))),
    }
}
