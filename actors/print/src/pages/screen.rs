//! Kitchen screens. The page asks for its tickets once a second and reports those that it has drawn; only that report
//! counts as proof.

use actix_web::HttpResponse;
use actix_web::http::header::{CACHE_CONTROL, ContentType};
use actix_web::web::Query;
use askama::Template;
use messages::v1::kitchen::{KitchenTicketId, Routing, TicketItem, TicketState};
use serde::Deserialize;
use web::address::escaped;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::report::ReportBuilder;
use web::rights::ServeGuests;
use web::texts::Localizer;

use super::spooler_answer;
use crate::queue::{PrintJob, ScreenAction};
use crate::spooler::Watch;
use crate::tree::PrintServer;
use crate::{paper, routing};

pub(super) const PATH: &str = "/kitchen";
/// The oldest tickets that a screen draws; the others follow as these are bumped, and are confirmed only then.
const CARDS_MAX: usize = 100;
const RECALLS_MAX: usize = 8;

type KitchenPage = Page<ServeGuests, PrintServer>;

pub(super) async fn list(page: KitchenPage) -> HttpResult {
    let status = page.status.borrow().clone();
    let screens: Vec<_> = status.routing.outlets.iter().filter(|outlet| outlet.printer.is_none()).collect();
    let table = ReportBuilder::new(&screens)
        .text("name", |screen| screen.name.clone())
        .word("state", |screen| status.troubles.get(&screen.name).map_or("works", |trouble| trouble.name()));
    let link = |row: usize| Some(format!("{PATH}/screen?name={}", escaped(&screens[row].name)));
    let list = Section::new(page.tr("screens")).table(&page.l10n, &table.table(), &page.tr("screens-none"), link);
    page.render_sheet(&page.tr("screens-title"), PATH, &PageLayout { sections: vec![list], ..PageLayout::default() })
}

#[derive(Template)]
#[template(path = "screen.html")]
struct ScreenTemplate<'a> {
    l10n: &'a Localizer,
    name: &'a str,
}

/// The other fields of a post are touches, in any number; see [`touch`].
#[derive(Deserialize)]
pub(super) struct ScreenForm {
    name: String,
}

fn require_screen<'a>(page: &KitchenPage, name: &'a str) -> Result<&'a str, HttpError> {
    let is_screen = routing::outlet(&page.status.borrow().routing, name).is_some_and(|outlet| outlet.printer.is_none());
    if is_screen { Ok(name) } else { Err(HttpError::not_found(page.tr("no-such-outlet"))) }
}

pub(super) async fn page(page: KitchenPage, query: Query<Lenient<ScreenForm>>) -> HttpResult {
    let name = require_screen(&page, &query.name)?;
    page.render(name, PATH, &ScreenTemplate { l10n: &page.l10n, name })
}

pub(super) async fn style() -> HttpResponse {
    HttpResponse::Ok().content_type("text/css; charset=utf-8").body(include_str!("../../assets/screen.css"))
}

pub(super) async fn script() -> HttpResponse {
    HttpResponse::Ok().content_type("text/javascript; charset=utf-8").body(include_str!("../../assets/screen.js"))
}

#[derive(Template)]
#[template(path = "cards.html")]
struct CardsTemplate<'a> {
    l10n: &'a Localizer,
    cards: Vec<TicketCard<'a>>,
    more: usize,
    bumped: Vec<&'a PrintJob>,
}

struct TicketCard<'a> {
    job: &'a PrintJob,
    minutes: i64,
    /// It is "fresh", "slow" or "late".
    age: &'static str,
    items: Vec<CardRow>,
}

struct CardRow {
    text: String,
    details: Vec<String>,
    is_struck: bool,
    is_ticked: bool,
}

pub(super) async fn watch(page: KitchenPage, FormBody(form): FormBody<Lenient<ScreenForm>>) -> HttpResult {
    let screen = require_screen(&page, &form.name)?.to_owned();
    let touches = form.pairs.iter().filter_map(|(name, value)| touch(name, value)).take(CARDS_MAX + 1).collect();
    let jobs = spooler_answer(page.spooler.reference().ask(Watch { screen, touches }).await)?;

    let (mut bumped, open): (Vec<&PrintJob>, Vec<&PrintJob>) =
        jobs.iter().partition(|job| job.stage == TicketState::Ready);
    bumped.sort_by_key(|job| std::cmp::Reverse(job.bumped_ms));
    bumped.truncate(RECALLS_MAX);
    let status = page.status.borrow().clone();
    let cards = open.iter().take(CARDS_MAX).map(|job| card(&page, &status.routing, job, &jobs)).collect();

    let cards = CardsTemplate { l10n: &page.l10n, cards, more: open.len().saturating_sub(CARDS_MAX), bumped };
    let html = cards.render().map_err(HttpError::internal)?;
    Ok(HttpResponse::Ok().insert_header(ContentType::html()).insert_header((CACHE_CONTROL, "no-store")).body(html))
}

/// Reads a field such as `bump=ID`, or `tick=ID/2` for the third item.
fn touch(name: &str, value: &str) -> Option<(KitchenTicketId, ScreenAction)> {
    let (id, item) = value.split_once('/').unwrap_or((value, ""));
    let touch = match name {
        "seen" => ScreenAction::Seen,
        "bump" => ScreenAction::Bump,
        "recall" => ScreenAction::Recall,
        "tick" => ScreenAction::Tick(item.parse().ok()?),
        _ => return None,
    };
    Some((KitchenTicketId(id.parse().ok()?), touch))
}

fn card<'a>(page: &KitchenPage, routing: &Routing, job: &'a PrintJob, jobs: &[PrintJob]) -> TicketCard<'a> {
    let age_ms = (page.clock.now_ms() - job.ticket.at.timestamp_millis()).max(0);
    let age = match 2 * age_ms / routing::stale_ms(routing, &job.ticket) {
        0 => "fresh",
        1 => "slow",
        _ => "late",
    };
    let items = (0..job.ticket.items.len()).map(|index| card_row(page, job, index, jobs)).collect();
    TicketCard { job, minutes: age_ms / 60_000, age, items }
}

fn card_row(page: &KitchenPage, job: &PrintJob, index: usize, jobs: &[PrintJob]) -> CardRow {
    let item = &job.ticket.items[index];
    let cancelled = cancelled_portions(job, item, jobs);
    let mut details = paper::details(item, &page.l10n);
    if cancelled > 0 {
        details.push(format!("{} {cancelled}", page.tr("ticket-cancel")));
    }
    let is_struck = cancelled >= item.count;
    CardRow { text: paper::item(item, &page.l10n), details, is_struck, is_ticked: job.ticked.contains(&index) }
}

/// Counts the portions of an item that the later tickets of its order have cancelled. A cancellation has a negative
/// count, and goes to the newest ticket that has the same thing.
fn cancelled_portions(job: &PrintJob, item: &TicketItem, jobs: &[PrintJob]) -> i32 {
    let later =
        jobs.iter().rev().filter(|other| other.ticket.order == job.ticket.order && other.position > job.position);
    let mut cancelled = 0;
    for other in later.flat_map(|other| &other.ticket.items) {
        let is_same_dish = TicketItem { count: item.count, ..other.clone() } == *item;
        if is_same_dish {
            cancelled = (cancelled - other.count).max(0);
        }
    }
    cancelled.min(item.count.max(0))
}
