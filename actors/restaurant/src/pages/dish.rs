//! One dish on a phone: how many, for whom, and its modifiers.

use actix_web::web::Query;
use askama::Template;
use domain::ids::ItemCode;
use serde::Deserialize;
use uuid::Uuid;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ServeGuests;
use web::texts::Localizer;

use super::phone::{self, back_to};
use super::{modifier_inputs, refused, run};
use crate::command::OrderCommand;
use crate::menu::{Dish, DishChoice};
use crate::order::{Order, OrderId};
use crate::tree::RestaurantHandle;

pub(super) const PATH: &str = "/tables/dish";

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

/// The names of the inputs for modifiers depend on the menu, so [`modifier_inputs`] reads those.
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

fn render(page: &WaiterPage, form: &Lenient<DishForm>, refusal: Option<HttpError>) -> HttpResult {
    let view = page.views.borrow().clone();
    let l10n = &page.l10n;
    let gone = || HttpError::not_found(l10n.tr("refusal-changed"));
    let order = form.order.and_then(|id| view.floor.orders.get(&id)).ok_or_else(gone)?;
    let dish = view.menu.dish(&ItemCode(form.dish.clone())).ok_or_else(gone)?;

    let groups = modifier_inputs::render(l10n, &view.menu, dish, &form.pairs);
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
    let modifiers = modifier_inputs::read(&menu, dish, &form.pairs);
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
