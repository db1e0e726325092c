//! A store's licence page: its seats, its machines, and dropping a dead one.

use actix_web::HttpResponse;
use actix_web::web::Query;
use domain::ids::TillId;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::{FreeSeats, Right, ViewStores};
use web::routes::{get, post};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::Texts;

use super::Agent;
use super::leases::{Leases, State};
use crate::banner::{advice, banner};
use crate::documents::seats_of;
use crate::heartbeat::Terms;

const PATH: &str = "/licence";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "licence-title", right: Right::ViewStores, group: MenuGroup::Settings }];

impl Ground for Agent {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(super) fn pages(agent: Agent) -> Pages {
    let routes = || {
        vec![
            get(PATH, Some(Right::ViewStores), |route| route.to(show)),
            post(PATH, Some(Right::FreeSeats), |route| route.to(change)),
        ]
    };
    Pages::new(&MENU, routes, agent.clone()).banner(move |words, _| Some(banner(words, agent.trouble()?)))
}

async fn show(page: Page<ViewStores, Agent>, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    draw(&page, Told::done(page.words.find(&format!("seats-done-{}", text(&query, "done")))))
}

async fn change(page: Page<FreeSeats, Agent>, Sent(sent): Sent<Filled>) -> Result<HttpResponse, Refusal> {
    let refusal = if text(&sent, ACTION) == "drop" {
        if text(&sent, "till").parse().is_ok_and(|till| page.leases.lock().drop_till(TillId(till))) {
            page.leases.save().await;
            return Ok(seen_at(&format!("{PATH}?done=drop")));
        }
        Refusal::not_found(page.say("seats-no-machine"))
    } else if page.check_in().await.is_ok() {
        return Ok(seen_at(&format!("{PATH}?done=check")));
    } else {
        Refusal::busy(page.say("seats-no-answer"))
    };
    draw(&page, Told::refused(refusal, sent))
}

fn draw<R>(page: &Page<R, Agent>, told: Told) -> Result<HttpResponse, Refusal> {
    let mut leases = page.leases.lock().clone();
    let mut sections = Vec::from_iter(leases.trouble(page.clock.now_ms()).map(|trouble| advice(&page.words, trouble)));
    sections.extend([terms(page, &leases), machines(page, &leases)]);
    if !page.may(Right::FreeSeats) {
        sections.iter_mut().for_each(|section| section.forms.clear());
    }
    page.draw_sheet(&page.say("licence-title"), PATH, &Sheet { told, sections, ..Sheet::default() })
}

fn terms<R>(page: &Page<R, Agent>, leases: &Leases) -> Section {
    let mut section = Section::new(page.say("seats-share"));
    section.forms.push(Form::post("", PATH, vec![button("check", page.say("seats-check"))]));
    let Some(Terms { licence: Some(licence), allotment, .. }) = &leases.terms else {
        return section.note(page.say("seats-no-licence"));
    };
    section.facts = crate::tables::terms(&page.words, licence);
    let confirmed = page.words.time(allotment.issued_ms, &page.clock);
    section.facts.push((page.say("seats-confirmed"), confirmed));
    section.facts.extend(licence.products.keys().map(|product| {
        let (used, all) = (seats_of(&leases.in_use(), product), seats_of(&allotment.seats, product));
        let label = page.words.with("seats-in-use", [("product", product.as_str().into())]);
        (label, format!("{used} / {all}"))
    }));
    section
}

fn machines<R>(page: &Page<R, Agent>, leases: &Leases) -> Section {
    let table = Rows::new(&leases.machines)
        .text("seats_till", |machine| machine.till)
        .text("seats_computer", |machine| machine.computer.name.clone())
        .text("seats_seen", |machine| page.words.time(machine.seen_ms, &page.clock))
        .text("seats_state", |machine| match machine.state {
            State::Seated => page.say("seats-seated"),
            State::Running => page.say("seats-running"),
            State::Provisional => page.say("seats-provisional"),
            State::Refused(reason) => page.words.with("seats-refused", [("code", reason.code().into())]),
            State::Off => page.say("seats-off"),
        })
        .table();
    let mut section =
        Section::new(page.say("seats-machines")).table(&page.words, &table, &page.say("seats-none"), |_| None);
    let mut tills: Vec<_> = leases.machines.iter().map(|machine| machine.till.to_string()).collect();
    tills.dedup();
    if !tills.is_empty() {
        let tills = Kind::Choice(tills.iter().map(|till| choice(till, till)).collect());
        let form = Form::post(page.say("seats-drop"), PATH, vec![button("drop", page.say("seats-drop"))]);
        let fields = vec![Field::new("till", page.say("column-seats-till"), tills)];
        section.forms.push(form.note(page.say("seats-drop-note")).fields(fields));
    }
    section
}
