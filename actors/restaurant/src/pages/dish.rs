//! One dish on a phone: how many, for whom, and its modifiers.

use actix_web::web::Query;
use askama::Template;
use domain::ids::ItemCode;
use serde::Deserialize;
use uuid::Uuid;
use web::body::FormBody;
use web::forms::FormData;
use web::forms::lenient::{Lenient, parsed};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ServeGuests;
use web::texts::Localizer;

use super::phone::{self, back_to};
use super::{refused, run};
use crate::command::OrderCommand;
use crate::menu::{ChosenModifier, Dish, DishChoice, Menu};
use crate::order::{Order, OrderId};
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
    form: &'a DishForm,
    count: u32,
    seat: u32,
    course: u32,
}

/// The names of the inputs for modifiers depend on the menu, so [`read_groups`] reads those.
#[derive(Deserialize)]
pub(super) struct DishForm {
    #[serde(deserialize_with = "parsed")]
    order: Option<OrderId>,
    dish: String,
    half: String,
    note: String,
    allergy: String,
    #[serde(deserialize_with = "parsed")]
    count: Option<u32>,
    #[serde(deserialize_with = "parsed")]
    seat: Option<u32>,
    #[serde(deserialize_with = "parsed")]
    course: Option<u32>,
}

impl DishForm {
    fn is_half(&self) -> bool {
        self.half == "true"
    }
}

#[derive(Template)]
#[template(path = "group.html")]
struct GroupPart<'a> {
    l10n: &'a Localizer,
    group: &'a ModifierGroup,
    field: String,
    inputs: Vec<ModifierInput<'a>>,
}

struct ModifierInput<'a> {
    modifier: &'a Modifier,
    /// It was ticked this many times.
    count: usize,
    /// It has the inputs of the modifier's own groups.
    nested_html: String,
}

/// Names the inputs of a group. `path` has the names of the groups and modifiers that it is nested in.
fn input_name(path: &[&str], group: &str) -> String {
    serde_json::json!([path, group]).to_string()
}

fn render_groups(
    l10n: &Localizer,
    menu: &Menu,
    groups: &[String],
    path: &[&str],
    form_data: &FormData,
    inputs_left: &mut usize,
) -> askama::Result<String> {
    let mut html = String::new();
    for group in groups.iter().filter_map(|name| menu.groups.get(name)) {
        let Some(left) = inputs_left.checked_sub(group.modifiers.len()) else { break };
        *inputs_left = left;
        let field = input_name(path, &group.name);
        let mut inputs = Vec::new();
        for modifier in &group.modifiers {
            let nested_path = [path, &[&group.name, &modifier.name]].concat();
            let nested_html = render_groups(l10n, menu, &modifier.groups, &nested_path, form_data, inputs_left)?;
            let count = form_data.iter().filter(|(input, name)| *input == field && *name == modifier.name).count();
            inputs.push(ModifierInput { modifier, count, nested_html });
        }
        html += &GroupPart { l10n, group, field, inputs }.render()?;
    }
    Ok(html)
}

/// A tick under a modifier that is not chosen does not count.
fn read_groups(menu: &Menu, groups: &[String], path: &[&str], form_data: &FormData) -> Vec<ChosenModifier> {
    let mut chosen = Vec::new();
    for group in groups.iter().filter_map(|name| menu.groups.get(name)) {
        let field = input_name(path, &group.name);
        let ticked = form_data.iter().filter(|(input, name)| *input == field && !name.is_empty());
        for (_, name) in ticked.take(group.most as usize + 1) {
            let nested_path = [path, &[&group.name, name]].concat();
            let nested = match group.modifiers.iter().find(|modifier| modifier.name == *name) {
                Some(modifier) => read_groups(menu, &modifier.groups, &nested_path, form_data),
                None => Vec::new(),
            };
            chosen.push(ChosenModifier { group: group.name.clone(), name: name.clone(), nested });
        }
    }
    chosen
}

fn render(page: &WaiterPage, form: &Lenient<DishForm>, refusal: Option<HttpError>) -> HttpResult {
    let view = page.views.borrow().clone();
    let l10n = &page.l10n;
    let gone = || HttpError::not_found(l10n.tr("refusal-changed"));
    let order = form.order.and_then(|id| view.floor.orders.get(&id)).ok_or_else(gone)?;
    let dish = view.menu.dish(&ItemCode(form.dish.clone())).ok_or_else(gone)?;

    let mut inputs_left = INPUTS_MAX;
    let groups = render_groups(l10n, &view.menu, &dish.groups, &[], &form.pairs, &mut inputs_left);
    let body = DishPage {
        l10n,
        refusal: refusal.as_ref().map(|refusal| refusal.message(l10n)),
        token: Uuid::now_v7(),
        order,
        dish,
        groups: groups.map_err(HttpError::internal)?,
        form,
        count: form.count.unwrap_or(1),
        seat: form.seat.unwrap_or(0),
        course: form.course.unwrap_or(dish.course.into()),
    };
    match &refusal {
        Some(refusal) => page.render_refused(&dish.name, phone::PATH, &body, refusal),
        None => page.render(&dish.name, phone::PATH, &body),
    }
}

pub(super) async fn page(page: WaiterPage, query: Query<Lenient<DishForm>>) -> HttpResult {
    render(&page, &query, None)
}

pub(super) async fn add(page: WaiterPage, FormBody(form): FormBody<Lenient<DishForm>>) -> HttpResult {
    let menu = page.views.borrow().menu.clone();
    let code = ItemCode(form.dish.clone());
    let (Some(order), Some(dish)) = (form.order, menu.dish(&code)) else { return render(&page, &form, None) };
    let modifiers = read_groups(&menu, &dish.groups, &[], &form.pairs);
    let command = OrderCommand::Add {
        order,
        check: None,
        choice: DishChoice {
            dish: code,
            is_half: form.is_half(),
            modifiers,
            note: form.note.clone(),
            allergy: form.allergy.clone(),
        },
        count: form.count.unwrap_or(0),
        seat: form.seat.and_then(|seat| seat.try_into().ok()).unwrap_or(0),
        course: form.course.and_then(|course| course.try_into().ok()),
    };
    match run(&page, &form.pairs, command).await {
        Ok(_) => Ok(back_to(Some(order), &dish.code.0)),
        Err(refusal) => render(&page, &form, Some(refused(&page, &refusal))),
    }
}
