//! The pass, and the board on which guests look for their numbers. Both poll as a kitchen screen does.

use std::cmp::Reverse;

use askama::Template;
use messages::v1::kitchen::{OrderKind, TicketState};
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::http_error::HttpResult;
use web::texts::Localizer;

use super::screen::{CARDS_MAX, DishTotals, KitchenPage, RECALLS_MAX, ScreenTemplate, age_class, fragment};
use super::spooler_answer;
use crate::paper::{self, DetailKind};
use crate::pass::{PassAction, PassOrder, PassTouch};
use crate::spooler::WatchPass;

pub(super) const PATH: &str = "/kitchen/pass";
pub(super) const BOARD_PATH: &str = "/kitchen/board";
const LATE_MS: i64 = 20 * 60_000;
/// A ready number leaves the board by itself after this time, for kitchens that have nobody at the pass.
const ON_BOARD_MS: i64 = 10 * 60_000;
/// Each half of the board has room for this many numbers.
const NUMBERS_MAX: usize = 24;

pub(super) async fn page(page: KitchenPage) -> HttpResult {
    let name = &page.tr("pass-title");
    page.render(name, PATH, &ScreenTemplate { l10n: &page.l10n, name })
}

pub(super) async fn board_page(page: KitchenPage) -> HttpResult {
    let name = &page.tr("board-title");
    page.render(name, BOARD_PATH, &ScreenTemplate { l10n: &page.l10n, name })
}

/// The button that was touched has the value `ORDER/POSITION`.
#[derive(Deserialize)]
pub(super) struct PassForm {
    call: String,
    serve: String,
    recall: String,
}

impl PassForm {
    fn touch(&self) -> Option<PassTouch> {
        let read = |action, value: &str| {
            let (order, up_to) = value.split_once('/')?;
            Some(PassTouch { action, order: order.parse().ok()?, up_to: up_to.parse().ok()? })
        };
        read(PassAction::Call, &self.call)
            .or(read(PassAction::Serve, &self.serve))
            .or(read(PassAction::Recall, &self.recall))
    }
}

#[derive(Template)]
#[template(path = "pass.html")]
struct PassTemplate<'a> {
    l10n: &'a Localizer,
    cards: Vec<PassCard<'a>>,
    more: usize,
    totals: DishTotals<'a>,
    served: Vec<&'a PassOrder>,
}

struct PassCard<'a> {
    order: &'a PassOrder,
    minutes: i64,
    age: &'static str,
    is_ready: bool,
}

fn card(order: &PassOrder, now_ms: i64) -> PassCard<'_> {
    let age_ms = (now_ms - order.since_ms).max(0);
    PassCard { order, minutes: age_ms / 60_000, age: age_class(age_ms, LATE_MS), is_ready: order.ready_ms().is_some() }
}

pub(super) async fn watch(page: KitchenPage, FormBody(form): FormBody<Lenient<PassForm>>) -> HttpResult {
    let orders = spooler_answer(page.spooler.reference().ask(WatchPass(form.touch())).await)?;
    let (open, mut served): (Vec<_>, Vec<_>) = orders.iter().partition(|order| order.served_ms.is_none());
    served.sort_by_key(|order| Reverse(order.served_ms));
    served.truncate(RECALLS_MAX);

    let mut totals = DishTotals::new();
    for dish in open.iter().flat_map(|order| &order.dishes).filter(|dish| dish.ready_ms.is_none()) {
        totals.entry(&dish.item.name).or_default().add(dish.item.count, dish.is_repeat);
    }
    let cards = open.iter().take(CARDS_MAX).map(|order| card(order, page.clock.now_ms())).collect();
    fragment(&PassTemplate { l10n: &page.l10n, cards, more: open.len().saturating_sub(CARDS_MAX), totals, served })
}

#[derive(Template)]
#[template(path = "board.html")]
struct BoardTemplate<'a> {
    l10n: &'a Localizer,
    preparing: Vec<&'a PassOrder>,
    ready: Vec<&'a PassOrder>,
}

/// Everybody can read the board, so it has no names and no dishes.
pub(super) async fn watch_board(page: KitchenPage) -> HttpResult {
    let mut orders = spooler_answer(page.spooler.reference().ask(WatchPass(None)).await)?;
    orders.retain(|PassOrder { destination, served_ms, .. }| {
        served_ms.is_none() && destination.kind != OrderKind::Table && !destination.is_delivery
    });
    let (mut ready, mut preparing): (Vec<_>, Vec<_>) = orders.iter().partition(|order| order.ready_ms().is_some());
    ready.retain(|order| order.ready_ms() >= Some(page.clock.now_ms() - ON_BOARD_MS));
    ready.sort_by_key(|order| Reverse(order.ready_ms()));
    ready.truncate(NUMBERS_MAX);
    preparing.truncate(NUMBERS_MAX);
    fragment(&BoardTemplate { l10n: &page.l10n, preparing, ready })
}
