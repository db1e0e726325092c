//! OpenShow's pages at the store server: the manager's, the ushers', and those for customers and agents.

mod api;
mod halls;
mod picture;
mod public;
mod sales;
mod schedule;
mod session;
mod setup;
mod taxes;
mod tills;
mod usher;

use actix_web::HttpResponse;
use domain::money::plain_amount;
use domain::validation::Mistake;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use web::forms::{self, Field, Kind, cell, choice};
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::rights::ManageTickets;
use web::rights::Right::{AdmitGuests, ManageTickets as Manage, ViewSales};
use web::routes::{Guarded, delete, get, post};
use web::site::{Banner, MenuGroup, MenuItem, Pages};
use web::texts::{Texts, Words};

use crate::Now;
use crate::refusal::Refusal as Refused;
use crate::tree::TicketServer;
use crate::venue::Venue;

type Manager = Page<ManageTickets, TicketServer>;
type Answer = Result<HttpResponse, Refusal>;

const MENU: [MenuItem; 6] = [
    MenuItem { href: usher::PATH, label: "gate-title", right: AdmitGuests, group: MenuGroup::Tickets },
    MenuItem { href: schedule::PATH, label: "schedule-title", right: Manage, group: MenuGroup::Tickets },
    MenuItem { href: halls::PATH, label: "halls-title", right: Manage, group: MenuGroup::Tickets },
    MenuItem { href: setup::PATH, label: "setup-title", right: Manage, group: MenuGroup::Tickets },
    MenuItem { href: sales::PATH, label: "sales-title", right: ViewSales, group: MenuGroup::Tickets },
    MenuItem { href: tills::PATH, label: "tills-title", right: AdmitGuests, group: MenuGroup::Tickets },
];

impl Ground for TicketServer {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub fn pages(server: TicketServer) -> Pages {
    let awaited = server.awaited.clone();
    Pages::new(&MENU, routes, server).described(include_str!("../openapi.json")).banner(move |words, _| {
        let numbers = Vec::from_iter(awaited.borrow().iter().map(ToString::to_string)).join(", ");
        (!numbers.is_empty()).then(|| Banner {
            text: words.with("tills-awaited", [("name", numbers.into())]),
            href: tills::PATH,
            is_urgent: true,
        })
    })
}

fn routes() -> Vec<Guarded> {
    vec![
        get(usher::PATH, Some(AdmitGuests), |route| route.to(usher::page)),
        post(usher::PATH, Some(AdmitGuests), |route| route.to(usher::scan)),
        post("/gate/frame", Some(AdmitGuests), |route| route.to(usher::frame)),
        get(schedule::PATH, Some(Manage), |route| route.to(schedule::page)),
        post(schedule::PATH, Some(Manage), |route| route.to(schedule::plan)),
        get("/sessions/{id}", Some(Manage), |route| route.to(session::page)),
        post("/sessions/{id}", Some(Manage), |route| route.to(session::act)),
        get("/sessions/{id}/seats", Some(Manage), |route| route.to(session::seats)),
        get(halls::PATH, Some(Manage), |route| route.to(halls::list)),
        get("/halls/{id}", Some(Manage), |route| route.to(halls::page)),
        post("/halls/{id}", Some(Manage), |route| route.to(halls::save)),
        post("/halls/{id}/plan", Some(Manage), |route| route.to(halls::import)),
        get(setup::PATH, Some(Manage), |route| route.to(setup::page)),
        post(setup::PATH, Some(Manage), |route| route.to(setup::save)),
        get(sales::PATH, Some(ViewSales), |route| route.to(sales::page)),
        post(sales::PATH, Some(Manage), |route| route.to(sales::block)),
        get(tills::PATH, Some(AdmitGuests), |route| route.to(tills::page)),
        post(tills::PATH, Some(AdmitGuests), |route| route.to(tills::act)),
        // Open to everybody, once the set-up allows it. Agents are known by their tokens.
        get(public::PATH, None, |route| route.to(public::list)),
        get("/book/{id}", None, |route| route.to(public::page)),
        post("/book/{id}", None, |route| route.to(public::book)),
        get("/book/{id}/seats", None, |route| route.to(public::seats)),
        get("/booking/{id}", None, |route| route.to(public::booking)),
        post("/booking/{id}", None, |route| route.to(public::cancel)),
        get("/api/v1/tickets/sessions", None, |route| route.to(api::sessions)),
        get("/api/v1/tickets/sessions/{id}", None, |route| route.to(api::seats)),
        post("/api/v1/tickets/bookings", None, |route| route.to(api::book)),
        get("/api/v1/tickets/bookings/{id}", None, |route| route.to(api::booking)),
        delete("/api/v1/tickets/bookings/{id}", None, |route| route.to(api::cancel)),
        get("/api/v1/tickets/keys", None, |route| route.to(api::keys)),
        get("/tickets/pages.css", None, |route| route.to(async || asset("css", include_str!("../assets/pages.css")))),
        get("/tickets/plan.js", None, |route| {
            route.to(async || asset("javascript", include_str!("../assets/plan.js")))
        }),
        get("/tickets/gate.js", None, |route| {
            route.to(async || asset("javascript", include_str!("../assets/gate.js")))
        }),
    ]
}

fn asset(kind: &str, text: &'static str) -> HttpResponse {
    HttpResponse::Ok().content_type(format!("text/{kind}; charset=utf-8")).body(text)
}

impl TicketServer {
    /// A step of the server, with its refusal as that of a page.
    async fn run<T: Send + 'static>(
        &self,
        words: &Words,
        step: impl FnOnce(&mut Venue, Now) -> Result<T, Refused> + Send + 'static,
    ) -> Result<T, Refusal> {
        self.venue.run(step).await.map_err(|refused| match refused {
            Refused::NoSession | Refused::NoBooking | Refused::NoTicket => Refusal::not_found(refused.said(words)),
            Refused::SeatTaken(_) => Refusal::conflict(refused.said(words)),
            Refused::NoAnswer | Refused::TillsAwaited(_) => Refusal::busy(refused.said(words)),
            _ => Refusal::against_rules(refused.said(words)),
        })
    }

    /// The same for a step that checks what the manager has entered.
    async fn change<T: Send + 'static>(
        &self,
        words: &Words,
        step: impl FnOnce(&mut Venue, Now) -> Result<T, Mistake> + Send + 'static,
    ) -> Result<T, Refusal> {
        self.run(words, |venue, now| Ok(step(venue, now))).await?.map_err(|mistake| mistaken(words, &mistake))
    }
}

fn mistaken(words: &Words, mistake: &Mistake) -> Refusal {
    Refusal::against_rules(forms::explain(words, mistake))
}

fn read(words: &Words, fields: &[Field], sent: &forms::Filled) -> Result<Value, Refusal> {
    forms::read(words, fields, sent).map(Value::from).map_err(Refusal::against_rules)
}

/// How the text in a cell becomes JSON.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Is {
    Text,
    Whole,
    /// With a decimal point or comma.
    Decimal,
    /// Separated by commas.
    List,
}

/// A table of inputs whose rows are structs: its name, and their fields.
type Grid = (&'static str, &'static [(&'static str, Is)]);

fn grid_field(words: &Words, (name, columns): Grid) -> Field {
    let columns = columns.iter().map(|(column, _)| choice(*column, words.say(&format!("column-{column}")))).collect();
    let title = words.say(&format!("grid-{name}"));
    Field::new(name, &title, Kind::Rows(columns)).heading(title).help(words.say(&format!("grid-{name}-help")))
}

/// Rows as a form shows them.
fn grid_values(rows: &Value) -> Value {
    let mut rows = rows.clone();
    let cells = rows.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut).flat_map(Map::values_mut);
    for cell in cells.filter(|cell| cell.is_array()) {
        *cell = cell.as_array().into_iter().flatten().filter_map(Value::as_str).collect::<Vec<_>>().join(", ").into();
    }
    rows
}

fn read_grid<T: DeserializeOwned>(words: &Words, (name, columns): Grid, values: &Value) -> Result<Vec<T>, Refusal> {
    let read = |(number, row): (usize, &Value)| {
        let value = |text: String, is: Is| match is {
            Is::Text => text.into(),
            Is::Whole => {
                text.trim_end_matches(['%', '+', ' ']).parse::<u32>().map_or(Value::from(text.as_str()), Value::from)
            }
            Is::Decimal => plain_amount(&text.replace([' ', '\u{a0}', '%'], "")).into(),
            Is::List => text.split(',').map(str::trim).filter(|it| !it.is_empty()).collect(),
        };
        let cells =
            columns.iter().filter_map(|(column, is)| Some(((*column).to_owned(), value(cell(row, column)?, *is))));
        serde_json::from_value(cells.collect()).map_err(|error| {
            let grid = words.say(&format!("grid-{name}"));
            let missing = columns.iter().find(|(column, _)| error.to_string() == format!("missing field `{column}`"));
            let (key, column) = missing.map_or(("bad-row", ""), |(column, _)| ("bad-row-empty", column));
            let column = words.say(&format!("column-{column}"));
            Refusal::against_rules(
                words.with(key, [("name", grid.into()), ("row", number.into()), ("column", column.into())]),
            )
        })
    };
    (1..).zip(forms::rows_of(values, name)).map(read).collect()
}

fn choices<S: AsRef<str>>(names: impl IntoIterator<Item = S>) -> Kind {
    let mut names: Vec<String> = names.into_iter().map(|name| name.as_ref().to_owned()).collect();
    let mut seen = std::collections::BTreeSet::new();
    names.retain(|name| seen.insert(name.clone()));
    Kind::Choice(names.iter().map(|name| choice(name, name)).collect())
}
