//! The page of printers, screens and routes, with a test print.

use actix_web::HttpResponse;
use actix_web::web::Query;
use domain::mistake;
use domain::validation::Mistake;
use messages::v1::kitchen::{OrderKind, Outlet, Printer, Route, Routing, SetRouting, Ticket, TicketId, TicketItem};
use serde_json::{Value, json};
use uuid::Uuid;
use web::body::Form as Sent;
use web::forms::{self, ACTION, Field, Filled, Form, Kind, button, cell, choice, rows_of, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::SetUpRestaurant;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::{Language, Words};

use super::{answer, tickets};
use crate::routing;
use crate::spooler::TestPrint;
use crate::tree::PrintServer;

pub(super) const PATH: &str = "/kitchen/printers";
const COLUMNS: u32 = 42;

type Admin = Page<SetUpRestaurant, PrintServer>;

pub(super) async fn page(page: Admin, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    draw(&page, Told::done((text(&query, "done") == "save").then(|| page.say("saved"))))
}

fn fields(words: &Words) -> Vec<Field> {
    let rows = |names: &[&str]| {
        Kind::Rows(names.iter().map(|name| choice(*name, words.say(&format!("column-{name}")))).collect())
    };
    let protocols: Vec<_> = devices::printer::all().iter().map(|protocol| protocol.name).collect();
    let languages = Language::ALL.map(|language| choice(language.code(), language.name())).to_vec();
    vec![
        Field::new("outlets", words.say("outlets"), rows(&["name", "address", "protocol", "columns", "backup"]))
            .heading(words.say("outlets"))
            .help(words.with("outlets-help", [("protocols", protocols.join(", ").into())])),
        Field::new("routes", words.say("routes"), rows(&["station", "kind", "hours", "outlet", "stale"]))
            .heading(words.say("routes"))
            .help(words.say("routes-help")),
        Field::new("language", words.say("tickets-language"), Kind::Choice(languages)),
    ]
}

fn form(words: &Words, routing: &Routing) -> Form {
    let outlet = |Outlet { name, printer, backup }: &Outlet| {
        let mut row = json!(printer);
        (row["name"], row["backup"]) = (json!(name), json!(backup));
        row
    };
    let route = |Route { station, kind, hours, outlet, stale_minutes }: &Route| {
        let kind = kind.map(|kind| words.word(kind.name()));
        json!({ "station": station, "kind": kind, "hours": hours, "outlet": outlet, "stale": stale_minutes })
    };
    let (outlets, routes) = (routing.outlets.iter().map(outlet), routing.routes.iter().map(route));
    let values = json!({ "outlets": Value::from_iter(outlets), "routes": Value::from_iter(routes), "language": routing.language });
    Form::post("", PATH, vec![button("save", words.say("save"))]).fields(fields(words)).editing(&values)
}

fn draw(page: &Admin, told: Told) -> Result<HttpResponse, Refusal> {
    let (status, words) = (page.status.borrow().clone(), &page.words);
    let outlets = &status.routing.outlets;
    let table = Rows::new(outlets)
        .text("name", |outlet| outlet.name.clone())
        .word("state", |outlet| status.troubles.get(&outlet.name).map_or("works", |trouble| trouble.name()))
        .text("address", |outlet| {
            outlet.printer.as_ref().map_or_else(|| words.say("a-screen"), |it| it.address.clone())
        });
    let mut now =
        Section::new(words.say("outlets-now")).table(words, &table.table(), &words.say("outlets-none"), |_| None);
    if !outlets.is_empty() {
        let names = Kind::Choice(outlets.iter().map(|outlet| choice(&outlet.name, &outlet.name)).collect());
        let test = Form::post("", PATH, vec![button("test", words.say("test-print"))]);
        now.forms.push(test.fields(vec![Field::new("outlet", words.say("column-outlet"), names)]));
    }
    let mut set_up = Section::new(words.say("set-up"));
    set_up.forms.push(form(words, &status.routing));
    page.draw_sheet(&page.say("printers-title"), PATH, &Sheet { told, sections: vec![now, set_up], ..Sheet::default() })
}

pub(super) async fn change(page: Admin, Sent(sent): Sent<Filled>) -> Result<HttpResponse, Refusal> {
    let (before, words) = (page.status.borrow().routing.clone(), &page.words);
    if text(&sent, ACTION) == "test" {
        let outlet = routing::outlet(&before, text(&sent, "outlet"));
        let outlet = outlet.ok_or_else(|| Refusal::not_found(page.say("no-such-outlet")))?.name.clone();
        let ticket = test_ticket(&page, &before, &outlet);
        answer(page.spooler.reference().ask(TestPrint { outlet, ticket }).await)?;
        return Ok(seen_at(tickets::PATH));
    }
    if let Some(stale) = form(words, &before).stale(words, &sent) {
        return draw(&page, stale);
    }
    let routing = forms::read(words, &fields(words), &sent)
        .and_then(|values| read(&values.into()).map_err(|mistake| forms::explain(words, &mistake)));
    match routing {
        Ok(routing) => answer(page.spooler.reference().ask(SetRouting(routing)).await)?,
        Err(why) => return draw(&page, Told::refused(Refusal::against_rules(why), sent)),
    }
    Ok(seen_at(&format!("{PATH}?done=save")))
}

fn read(values: &Value) -> Result<Routing, Mistake> {
    let outlet = |row: &Value| {
        let printer = cell(row, "address").map(|address| Printer {
            address: whole_address(address),
            protocol: cell(row, "protocol").unwrap_or_else(|| devices::printer::all()[0].name.to_owned()),
            columns: cell(row, "columns").map_or(COLUMNS, |columns| columns.parse().unwrap_or(0)),
        });
        Outlet { name: cell(row, "name").unwrap_or_default(), printer, backup: cell(row, "backup") }
    };
    let route = |row: &Value| {
        let hours = |text: String| text.replace(' ', "").parse().map_err(|_| mistake!("", "bad-hours", given = text));
        Ok(Route {
            station: cell(row, "station"),
            kind: cell(row, "kind").map(|text| order_kind(&text)).transpose()?,
            hours: cell(row, "hours").map(hours).transpose()?,
            outlet: cell(row, "outlet").unwrap_or_default(),
            stale_minutes: cell(row, "stale").map(|minutes| minutes.parse().unwrap_or(0)),
        })
    };
    let routing = Routing {
        outlets: rows_of(values, "outlets").map(outlet).collect(),
        routes: rows_of(values, "routes").map(route).collect::<Result<_, Mistake>>()?,
        language: cell(values, "language").unwrap_or_default(),
    };
    routing::check(&routing).map(|()| routing)
}

/// People know a printer by the address on its self-test slip, without a scheme or the usual port.
fn whole_address(typed: String) -> String {
    match (typed.contains('/'), typed.contains(':')) {
        (true, _) => typed,
        (false, true) => format!("tcp://{typed}"),
        (false, false) => format!("tcp://{typed}:9100"),
    }
}

/// By its word in any language.
fn order_kind(typed: &str) -> Result<OrderKind, Mistake> {
    let is_named = |kind: &OrderKind| {
        Language::ALL
            .into_iter()
            .any(|language| crate::words(language).word(kind.name()).to_lowercase() == typed.to_lowercase())
    };
    OrderKind::ALL.into_iter().find(is_named).ok_or_else(|| mistake!("", "bad-kind", given = typed))
}

fn test_ticket(page: &Admin, routing: &Routing, outlet: &str) -> Ticket {
    let words = crate::words(Language::with_code(&routing.language).unwrap_or_default());
    // Letters of both alphabets show whether the code page is right.
    let details = vec!["ABC xyz АБВ эюя 0123".to_owned()];
    Ticket {
        id: TicketId(Uuid::now_v7()),
        number: "0-0".to_owned(),
        order: Uuid::nil(),
        kind: OrderKind::Counter,
        place: "0".to_owned(),
        waiter: page.visitor.name.clone(),
        at: page.clock.now(),
        station: outlet.to_owned(),
        items: vec![TicketItem { name: words.say("test-print"), count: 1, details, seat: 0, course: 1 }],
        moved_from: None,
        slip: None,
        is_repeat: false,
        settled: None,
    }
}
