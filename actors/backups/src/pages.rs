//! The page Backups: what the last restore has lost, the backups that there are, and their schedule.

mod api;
mod restores;
mod scheduling;

use actix_web::HttpResponse;
use actix_web::web::Query;
use migrations::trail::Action;
use runtime::clock::Clock;
use web::body::Form as Sent;
use web::differences::{Difference, Wording};
use web::forms::{ACTION, Filled, text};
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::rights::{ManageUsers, Right};
use web::routes::{Guarded, get, post};
use web::sheet::{Sheet, Told, seen_at};
use web::site::{Banner, MenuGroup, MenuItem, Pages};
use web::texts::{NOTHING, Texts, Words};

use crate::machine::RunningServer;
use crate::schedule::Scheduler;

pub(crate) const PATH: &str = "/backups";
/// The administrators of both kinds of server have it, and the lists name users.
const RIGHT: Right = Right::ManageUsers;
const MENU: [MenuItem; 1] = [MenuItem { href: PATH, label: "menu-backups", right: RIGHT, group: MenuGroup::System }];

type Admin = Page<ManageUsers, Backups>;
type Answer = Result<HttpResponse, Refusal>;

#[derive(Clone)]
pub(crate) struct Backups {
    pub(crate) server: RunningServer,
    /// `None` if another server of the machine makes the backups, or nobody does.
    pub(crate) scheduler: Option<Scheduler>,
    pub(crate) clock: Clock,
}

impl Backups {
    /// The servers that this page tells about.
    fn servers(&self) -> Vec<RunningServer> {
        self.scheduler.as_ref().map_or_else(|| vec![self.server.clone()], |scheduler| scheduler.machine.running())
    }
}

impl Ground for Backups {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(backups: Backups) -> Pages {
    let pages = Pages::new(&MENU, routes, backups.clone()).described(include_str!("../openapi.json"));
    pages.banner(move |words, visitor| {
        let is_shown =
            visitor.may(RIGHT) && visitor.stores.is_all() && backups.servers().iter().any(RunningServer::is_unreviewed);
        is_shown.then(|| Banner { text: words.say("restored-banner"), href: PATH, is_urgent: true })
    })
}

fn routes() -> Vec<Guarded> {
    vec![
        get(PATH, Some(RIGHT), |route| route.to(page)),
        post(PATH, Some(RIGHT), |route| route.to(act)),
        get("/api/v1/backups", Some(Right::ViewStores), |route| route.to(api::status)),
        post("/api/v1/backups", Some(Right::OperateNode), |route| route.to(api::back_up)),
        get("/api/v1/backups/undone", Some(RIGHT), |route| route.to(api::undone)),
    ]
}

pub(crate) fn who(action: &Action) -> String {
    if action.who.is_empty() { NOTHING.to_owned() } else { action.who.clone() }
}

/// Says "Items: 1003 Coffee (changed)". Of a page's address it says the last part.
pub(crate) fn what(words: &Words, action: &Action) -> String {
    let is_page = action.subject.starts_with('/') && action.area != "items";
    let subject = match action.subject.rsplit_once('/').filter(|_| is_page) {
        Some(("", _)) => String::new(),
        Some((_, page)) => format!(": {}", words.word(page)),
        None => format!(": {}", action.subject),
    };
    format!("{}{subject} ({})", words.word(&action.area), words.word(&action.verb).to_lowercase())
}

/// Says "Price: 3.49 → 4.99; Barcodes: 5000112637922". What was left unticked or empty in a new record is not said.
pub(crate) fn details(wording: Wording<'_>, action: &Action) -> String {
    let mut fields = action.fields.clone();
    fields.retain(|name, _| !["id", ACTION].contains(&name.as_str()) && !name.ends_with("_ms"));
    let unticked = wording.words.say("no");
    let said = |Difference { label, before, after }| match before.as_str() {
        NOTHING if after == NOTHING || after == unticked => None,
        NOTHING => Some(format!("{label}: {after}")),
        _ => Some(format!("{label}: {before} → {after}")),
    };
    let parts = wording.differences(&fields).into_iter().filter_map(said).chain([action.details.clone()]);
    Vec::from_iter(parts.filter(|part| !part.is_empty())).join("; ")
}

async fn draw(page: &Admin, query: &Filled, told: Told) -> Answer {
    let mut sections = Vec::new();
    let mut reviewed = Vec::new();
    for server in page.servers() {
        let place = if server.is_unreviewed() { &mut sections } else { &mut reviewed };
        place.extend(restores::missing_receipts(page, &server).await.map_err(Refusal::failed)?);
        place.extend(restores::section(page, &server, query).await.map_err(Refusal::failed)?);
    }
    sections.extend(scheduling::sections(page).await.map_err(Refusal::failed)?);
    sections.extend(reviewed);
    sections.push(restores::declarations(page));
    page.draw_sheet(&page.say("menu-backups"), PATH, &Sheet { told, sections, ..Sheet::default() })
}

async fn page(page: Admin, query: Query<Filled>) -> Answer {
    draw(&page, &query, Told::done(page.words.find(&format!("done-{}", text(&query, "done"))))).await
}

async fn act(page: Admin, Sent(sent): Sent<Filled>) -> Answer {
    let done = match text(&sent, ACTION) {
        "review" => restores::review(&page, text(&sent, "node")).await.map(|()| "review"),
        "back_up" => scheduling::back_up(&page).await.map(|is_made| if is_made { "made" } else { "begun" }),
        "save" => scheduling::save(&page, &sent).await.map(|()| "save"),
        _ => Err(Refusal::no_such_page()),
    };
    match done {
        Ok(word) => Ok(seen_at(&format!("{PATH}?done={word}"))),
        Err(refusal) => draw(&page, &Filled::new(), Told::refused(refusal, sent)).await,
    }
}
