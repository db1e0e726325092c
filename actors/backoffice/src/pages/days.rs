//! Business days: closing one, those that are closed, and what tills that were away have brought to them since.

use actix_web::HttpResponse;
use actix_web::web::Query;
use askama::Template;
use chrono::NaiveDate;
use domain::ids::StoreId;
use domain::money::Money;
use link::downlinks::{PeerStatus, Status, refresh_peers};
use migrations::database::Database;
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use serde::Deserialize;
use web::body::Form;
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::rights::{CloseDays, Right, ViewStores};
use web::routes::{Guarded, get, post};
use web::sheet::seen_at;
use web::site::{MenuGroup, MenuItem, Pages};
use web::table::{Cell, Table, TableOf};
use web::texts::{Texts, Words};

use super::TEXTS;
use crate::days::{self, CloseError, ClosedDay, Sold, TillNow, TillOfDay};

const PATH: &str = "/days";
/// Days that the page shows: over a month, so that a till that was away for weeks is seen coming back.
const DAYS_MAX: u64 = 40;
/// An older day has a mistyped year.
const CLOSED_YEARS_MAX: u32 = 20;

/// What the page of a store is drawn from.
#[derive(Clone)]
pub struct Days {
    pub store: StoreId,
    pub database: Database,
    pub clock: Clock,
    pub links: ActorRef<Status>,
}

impl Ground for Days {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

pub fn pages(days: Days) -> Pages {
    Pages::new(&MENU, routes, days)
}

const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "days-menu", right: Right::ViewStores, group: MenuGroup::Sales }];

fn routes() -> Vec<Guarded> {
    vec![
        get(PATH, Some(Right::ViewStores), |route| route.to(page)),
        post(PATH, Some(Right::CloseDays), |route| route.to(close)),
    ]
}

#[derive(Template)]
#[template(path = "days.html")]
struct Body<'a> {
    words: &'a Words,
    may_close: bool,
    /// The day in the form: the next one to close, or the one that was refused.
    next: Option<String>,
    refusal: Option<String>,
    /// What was done.
    done: Option<String>,
    days: Table,
    corrections: Table,
}

#[derive(Debug, Default, Deserialize)]
struct Closed {
    closed: Option<NaiveDate>,
}

#[derive(Debug, Deserialize)]
struct ToClose {
    #[serde(default)]
    day: String,
}

async fn body<R>(page: &Page<R, Days>) -> Result<Body<'_>, Refusal> {
    let (words, reader) = (&page.words, &page.database.reader);
    let closed = days::newest(reader, &page.store, DAYS_MAX).await.map_err(Refusal::failed)?;
    Ok(Body {
        words,
        may_close: page.may(Right::CloseDays),
        next: days::first_open(reader, &page.store).await.map_err(Refusal::failed)?.map(|day| day.to_string()),
        refusal: None,
        done: None,
        days: days_table(page, &closed),
        corrections: corrections(page, &closed),
    })
}

async fn page(page: Page<ViewStores, Days>, query: Query<Closed>) -> Result<HttpResponse, Refusal> {
    let done = query.closed.map(|day| page.words.with("days-done", [("day", page.words.day(day).into())]));
    page.draw(&page.say("days-menu"), PATH, &Body { done, ..body(&page).await? })
}

async fn close(page: Page<CloseDays, Days>, form: Form<ToClose>) -> Result<HttpResponse, Refusal> {
    let refusal = match close_day(&page, &form.day).await {
        Ok(day) => return Ok(seen_at(&format!("{PATH}?closed={day}"))),
        Err(refusal) => refusal,
    };
    let body = Body { next: Some(form.day.clone()), refusal: Some(refusal.said(&page.words)), ..body(&page).await? };
    page.draw_refused(&page.say("days-menu"), PATH, &body, &refusal)
}

async fn close_day(page: &Page<CloseDays, Days>, typed: &str) -> Result<NaiveDate, Refusal> {
    let not_a_day = |_| Refusal::bad_request(page.words.with("report-not-a-day", [("given", typed.into())]));
    let day: NaiveDate = typed.parse().map_err(not_a_day)?;
    if page.clock.now().date_naive().years_since(day) > Some(CLOSED_YEARS_MAX) {
        return Err(Refusal::against_rules(page.words.with("days-long-ago", [("given", typed.into())])));
    }
    let mut peers = Vec::new();
    if !refresh_peers(&page.links, &mut peers).await {
        return Err(Refusal::busy(page.say("days-tills-unknown")));
    }
    let tills: Vec<TillNow> = peers.iter().filter_map(till_now).collect();
    let now = page.clock.now();
    let at_ms = now.timestamp_millis();
    let by = page.visitor.name.as_str();
    let closed = days::close(&page.database, &page.store, day, &tills, by, at_ms, now.date_naive()).await;
    let closed = closed.map_err(|error| refused(page, error))?;
    let away = closed.tills.iter().filter(|till| !till.reported).count();
    tracing::info!(%day, by, away, "a business day was closed");
    Ok(day)
}

/// The name of one of the store's tills, or else its number.
fn till_name<R>(page: &Page<R, Days>, till: i64) -> String {
    let number = till.to_string();
    page.site.directory().till_name_at(page.store.as_str(), &number).map_or(number, str::to_owned)
}

fn refused<R>(page: &Page<R, Days>, error: CloseError) -> Refusal {
    let words = &page.words;
    let of_day = |key, day| words.with(key, [("day", words.day(day).into())]);
    Refusal::against_rules(match error {
        CloseError::Closed(day) => of_day("days-closed-already", day),
        CloseError::NotBegun(day) => of_day("days-not-begun", day),
        CloseError::ShiftOpen { till, day } => {
            words.with("days-shift-open", [("till", till_name(page, till).into()), ("day", words.day(day).into())])
        }
        CloseError::Sending { till } => words.with("days-till-sending", [("till", till_name(page, till).into())]),
        CloseError::Database(error) => return Refusal::failed(error),
    })
}

fn till_now(peer: &PeerStatus) -> Option<TillNow> {
    let till = i64::from(peer.till()?);
    Some(TillNow { till, linked: peer.connected, all_here: peer.connected && peer.lag == 0 && peer.pending == 0 })
}

fn days_table<R>(page: &Page<R, Days>, days: &[ClosedDay]) -> Table {
    let words = &page.words;
    let tills = |day: &ClosedDay| {
        let away = day.tills.iter().filter(|till| !till.reported).map(|till| till_name(page, till.till));
        match away.collect::<Vec<_>>().join(", ") {
            none if none.is_empty() => Cell::text(words.say("days-all-tills")).tone("good"),
            away => Cell::text(words.with("days-without-tills", [("tills", away.into())])).tone("bad"),
        }
    };
    let net = |day: &ClosedDay, of: fn(&TillOfDay) -> Sold| day.tills.iter().map(|till| of(till).net()).sum::<i64>();
    let then = |day: &ClosedDay| net(day, |till| till.at_closing);
    TableOf::new(words.say("days-caption"), days)
        .text(words.say("column-day"), |day| words.day(day.day))
        .text(words.say("days-closed"), |day| words.time(day.closed_ms, &page.clock))
        .text(words.say("days-closed-by"), |day| day.closed_by.clone())
        .text(words.say("days-tills-reported"), |day| tills(day))
        .number(words.say("days-net"), |day| money(words, then(day)))
        .number(words.say("days-corrected-by"), |day| money(words, net(day, |till| till.now) - then(day)))
        .or(words.say("days-empty"))
}

/// One row for each till of each day to which something came after it was closed.
fn corrections<R>(page: &Page<R, Days>, days: &[ClosedDay]) -> Table {
    let words = &page.words;
    let tills = days.iter().flat_map(|day| day.tills.iter().map(|till| (day.day, till)));
    let reported = |till: &TillOfDay| words.say(if till.reported { "days-reported" } else { "days-not-reported" });
    TableOf::new(words.say("corrections-caption"), tills.filter(|(_, till)| till.is_corrected()))
        .text(words.say("column-day"), |(day, _)| words.day(*day))
        .text(words.say("column-till"), |(_, till)| till_name(page, till.till))
        .text(words.say("corrections-at-closing"), |(_, till)| reported(till))
        .number(words.say("corrections-receipts-then"), |(_, till)| words.count(till.at_closing.receipts))
        .number(words.say("corrections-receipts-now"), |(_, till)| words.count(till.now.receipts))
        .number(words.say("corrections-net-then"), |(_, till)| money(words, till.at_closing.net()))
        .number(words.say("corrections-net-now"), |(_, till)| money(words, till.now.net()))
        .number(words.say("corrections-difference"), |(_, till)| money(words, till.now.net() - till.at_closing.net()))
        .or(words.say("corrections-empty"))
}

fn money(words: &Words, minor: i64) -> String {
    words.money(Money::from_minor(minor))
}
