//! Kitchen screens. The page asks for its tickets once a second and reports those that it has drawn; only that report
//! counts as proof.

use actix_web::HttpResponse;
use actix_web::http::header::{CACHE_CONTROL, ContentType};
use actix_web::web::Query;
use askama::Template;
use messages::v1::kitchen::{Routing, TicketId, TicketItem, TicketState};
use web::address::escaped;
use web::body::Form as Sent;
use web::forms::{Filled, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::ServeGuests;
use web::sheet::{Section, Sheet};
use web::texts::Words;

use super::answer;
use crate::queue::{Job, Touch};
use crate::spooler::Watch;
use crate::tree::PrintServer;
use crate::{paper, routing};

pub(super) const PATH: &str = "/kitchen";
/// The oldest tickets that a screen draws; the others follow as these are bumped, and are confirmed only then.
const CARDS_MAX: usize = 100;
const RECALLS_MAX: usize = 8;

type Cook = Page<ServeGuests, PrintServer>;

pub(super) async fn list(page: Cook) -> Result<HttpResponse, Refusal> {
    let status = page.status.borrow().clone();
    let screens: Vec<_> = status.routing.outlets.iter().filter(|outlet| outlet.printer.is_none()).collect();
    let table = Rows::new(&screens)
        .text("name", |screen| screen.name.clone())
        .word("state", |screen| status.troubles.get(&screen.name).map_or("works", |trouble| trouble.name()));
    let link = |row: usize| Some(format!("{PATH}/screen?name={}", escaped(&screens[row].name)));
    let list = Section::new(page.say("screens")).table(&page.words, &table.table(), &page.say("screens-none"), link);
    page.draw_sheet(&page.say("screens-title"), PATH, &Sheet { sections: vec![list], ..Sheet::default() })
}

#[derive(Template)]
#[template(path = "screen.html")]
struct Frame<'a> {
    words: &'a Words,
    name: &'a str,
}

fn known<'a>(page: &Cook, name: &'a str) -> Result<&'a str, Refusal> {
    let is_screen = routing::outlet(&page.status.borrow().routing, name).is_some_and(|it| it.printer.is_none());
    if is_screen { Ok(name) } else { Err(Refusal::not_found(page.say("no-such-outlet"))) }
}

pub(super) async fn page(page: Cook, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    let name = known(&page, text(&query, "name"))?;
    page.draw(name, PATH, &Frame { words: &page.words, name })
}

pub(super) async fn style() -> HttpResponse {
    HttpResponse::Ok().content_type("text/css; charset=utf-8").body(include_str!("../../assets/screen.css"))
}

pub(super) async fn script() -> HttpResponse {
    HttpResponse::Ok().content_type("text/javascript; charset=utf-8").body(include_str!("../../assets/screen.js"))
}

#[derive(Template)]
#[template(path = "cards.html")]
struct Cards<'a> {
    words: &'a Words,
    cards: Vec<Card<'a>>,
    more: usize,
    bumped: Vec<&'a Job>,
}

struct Card<'a> {
    job: &'a Job,
    minutes: i64,
    /// "fresh", "slow" or "late".
    age: &'static str,
    items: Vec<Row>,
}

struct Row {
    text: String,
    details: Vec<String>,
    is_struck: bool,
    is_ticked: bool,
}

pub(super) async fn watch(page: Cook, Sent(sent): Sent<Filled>) -> Result<HttpResponse, Refusal> {
    let screen = known(&page, text(&sent, "name"))?.to_owned();
    let touches = sent.iter().filter_map(|(name, value)| touch(name, value)).take(CARDS_MAX + 1).collect();
    let jobs = answer(page.spooler.reference().ask(Watch { screen, touches }).await)?;
    let (mut bumped, open): (Vec<&Job>, Vec<&Job>) = jobs.iter().partition(|job| job.stage == TicketState::Ready);
    bumped.sort_by_key(|job| std::cmp::Reverse(job.bumped_ms));
    bumped.truncate(RECALLS_MAX);
    let status = page.status.borrow().clone();
    let cards = open.iter().take(CARDS_MAX).map(|job| card(&page, &status.routing, job, &jobs)).collect();
    let cards = Cards { words: &page.words, cards, more: open.len().saturating_sub(CARDS_MAX), bumped };
    let html = cards.render().map_err(Refusal::failed)?;
    Ok(HttpResponse::Ok().insert_header(ContentType::html()).insert_header((CACHE_CONTROL, "no-store")).body(html))
}

/// `bump=ID`, or `tick=ID/2` for the third item.
fn touch(name: &str, value: &str) -> Option<(TicketId, Touch)> {
    let (id, item) = value.split_once('/').unwrap_or((value, ""));
    let touch = match name {
        "seen" => Touch::Seen,
        "bump" => Touch::Bump,
        "recall" => Touch::Recall,
        "tick" => Touch::Tick(item.parse().ok()?),
        _ => return None,
    };
    Some((TicketId(id.parse().ok()?), touch))
}

fn card<'a>(page: &Cook, routing: &Routing, job: &'a Job, all: &[Job]) -> Card<'a> {
    let row = |(index, item): (usize, &TicketItem)| {
        let (cancelled, mut details) = (cancelled(job, item, all), paper::details(item, &page.words));
        details.extend((cancelled > 0).then(|| format!("{} {cancelled}", page.say("ticket-cancel"))));
        let is_struck = cancelled >= item.count;
        Row { text: paper::item(item, &page.words), details, is_struck, is_ticked: job.ticked.contains(&index) }
    };
    let age_ms = (page.clock.now_ms() - job.ticket.at.timestamp_millis()).max(0);
    let age = match 2 * age_ms / routing::stale_ms(routing, &job.ticket) {
        0 => "fresh",
        1 => "slow",
        _ => "late",
    };
    Card { job, minutes: age_ms / 60_000, age, items: job.ticket.items.iter().enumerate().map(row).collect() }
}

/// How many portions of an item the later tickets of its order have cancelled. A cancellation goes to the newest ticket
/// that has the same thing.
fn cancelled(job: &Job, item: &TicketItem, all: &[Job]) -> i32 {
    let later =
        all.iter().rev().filter(|other| other.ticket.order == job.ticket.order && other.position > job.position);
    let same = later
        .flat_map(|other| &other.ticket.items)
        .filter(|other| TicketItem { count: item.count, ..(*other).clone() } == *item);
    same.fold(0, |left, other| (left - other.count).max(0)).min(item.count.max(0))
}
