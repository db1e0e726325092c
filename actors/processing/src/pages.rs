//! Customer accounts at the head office, for people and for programs: what the pages are drawn from, their line in the
//! menu, and their routes.
//!
//! Changes go through the root's single writer. A refusal shows the page again, with the reason and with what was
//! typed.

pub mod api;
mod changes;
mod customer;
mod customers;
mod gift;
mod import;
mod lists;
mod log;
mod personal;
mod refused;
mod requests;
mod statement;
mod stores;
mod upload;

use std::sync::Arc;

use actix_web::HttpResponse;
use domain::ids::OperatorNumber;
use domain::ledger::TransferId;
use domain::loyalty::TierNow;
use domain::money::plain_amount;
use futures_util::future::BoxFuture;
use migrations::database::Database;
use program::recovery::TrailWriter;
use runtime::clock::Clock;
use serde::Deserialize;
use web::forms::{Choice, Field, Filled, Kind, text};
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::report::{Table, export};
use web::rights::Right::{ChangeAccounts, UseAccounts, ViewAccounts};
use web::routes::{Guarded, delete, get, post};
use web::sheet::{Section, Sheet, Told};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::{Texts, Words};

use crate::desk::tables::Names;
use crate::desk::{self, english};
use crate::keeper::Door;
use crate::machine::Now;
use crate::machine::customer::Customer;
use crate::machine::root::Root;
use api::body::{Capture, Hold, Spend, TopUp, Transfer, Void};
use api::posts;
pub use import::Uploads;
use refused::Reason;

/// A customer's current tier in the chain's programme; none: there are no tiers. The error is for the log.
pub type Tier = Arc<dyn Fn(Customer) -> BoxFuture<'static, Result<Option<TierNow>, String>> + Send + Sync>;

/// What the pages are drawn from.
#[derive(Clone)]
pub struct Accounts {
    pub root: Door<Root>,
    pub clock: Clock,
    /// Tiers follow from what was bought, which the trade knows.
    pub tier: Tier,
    pub uploads: Uploads,
    /// Has the log of changes.
    pub log: Database,
    pub trail: TrailWriter,
}

impl Ground for Accounts {
    fn texts() -> &'static Texts {
        &desk::TEXTS
    }
}

pub fn pages(accounts: Accounts) -> Pages {
    Pages::new(&MENU, routes, accounts).described(api::OPENAPI)
}

const PATH: &str = "/accounts";
/// Customers that one turn of the writer looks at: a few milliseconds.
const SCANNED_AT_ONCE: usize = 20_000;

const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "accounts-menu", right: ViewAccounts, group: MenuGroup::Customers }];

const TABS: [(&str, &str); 7] = [
    (PATH, "tab-customers"),
    (requests::PATH, "tab-requests"),
    (stores::PATH, "tab-stores"),
    (lists::HOLDS, "tab-holds"),
    (lists::ALERTS, "tab-alerts"),
    (gift::PATH, "tab-gift"),
    (lists::BUDGETS, "tab-budgets"),
];

fn routes() -> Vec<Guarded> {
    let (view, change, pay) = (Some(ViewAccounts), Some(ChangeAccounts), Some(UseAccounts));
    vec![
        get(PATH, view, |route| route.to(customers::page)),
        post(PATH, change, |route| route.to(customers::add)),
        get(requests::PATH, view, |route| route.to(requests::page)),
        post(requests::PATH, change, |route| route.to(requests::judge)),
        get(stores::PATH, view, |route| route.to(stores::page)),
        post(stores::PATH, change, |route| route.to(stores::change)),
        get(lists::HOLDS, view, |route| route.to(lists::holds)),
        get(lists::ALERTS, view, |route| route.to(lists::alerts)),
        get(lists::BUDGETS, view, |route| route.to(lists::budgets)),
        post(lists::BUDGETS, change, |route| route.to(lists::set_budget)),
        get(gift::PATH, view, |route| route.to(gift::page)),
        post(gift::PATH, change, |route| route.to(gift::change)),
        get("/accounts/gift/numbers", change, |route| route.to(gift::numbers)),
        get(import::PATH, change, |route| route.to(import::page)),
        post(import::PATH, change, |route| route.to(import::submit)),
        post("/accounts/import/file", change, |route| route.to(import::upload)),
        get("/accounts/{owner}", view, |route| route.to(customer::page)),
        post("/accounts/{owner}", change, |route| route.to(customer::change)),
        get("/accounts/{owner}/personal-data", change, |route| route.to(personal::download)),
        get("/api/accounts/customers/{number}/personal-data", change, |route| route.to(personal::api_export)),
        delete("/api/accounts/customers/{number}/personal-data", change, |route| route.to(personal::api_erase)),
        get("/api/accounts/openapi.json", view, |route| route.to(api::openapi)),
        get("/api/accounts/customers/{number}", view, |route| route.to(api::customer)),
        get("/api/accounts/customers/{number}/balance", view, |route| route.to(api::balance)),
        get("/api/accounts/customers/{number}/statement", view, |route| route.to(api::statement)),
        post("/api/accounts/import", change, |route| route.to(api::import::post)),
        post("/api/accounts/hold", pay, |route| route.to(posts::post::<Hold>)),
        post("/api/accounts/capture", pay, |route| route.to(posts::post::<Capture>)),
        post("/api/accounts/void", pay, |route| route.to(posts::post::<Void>)),
        post("/api/accounts/topup", pay, |route| route.to(posts::post::<TopUp>)),
        post("/api/accounts/spend", pay, |route| route.to(posts::post::<Spend>)),
        post("/api/accounts/transfer", pay, |route| route.to(posts::post::<Transfer>)),
    ]
}

/// Query parameters of lists.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Query {
    q: String,
    done: String,
    format: String,
}

type Answer = Result<HttpResponse, Refusal>;

/// A page with the tabs of all accounts above it.
fn draw<R>(page: &Page<R, Accounts>, title: &str, sheet: Sheet) -> Answer {
    let mut tabs = TABS.map(|(href, label)| (href, page.say(label))).to_vec();
    tabs.extend(page.may(ChangeAccounts).then(|| (import::PATH, page.say("tab-import"))));
    page.draw_sheet(title, PATH, &Sheet { tabs, ..sheet })
}

/// A page calls stores by their names, and a file, which has a `format`, by their codes.
fn names_for<R>(page: &Page<R, Accounts>, format: &str, codes: Names) -> Names {
    if format.is_empty() { codes.as_recorded(&page.site.directory()) } else { codes }
}

/// A list under its title; `none` stands there if it is empty.
fn list(words: &Words, title: &str, made: &Table, none: &str) -> Section {
    Section::new(words.say(title)).table(words, made, &words.say(none), |_| None)
}

/// What the page says after a change, by the word in its address.
fn told(words: &Words, done: &str) -> Told {
    Told::done(match done {
        "" => None,
        "asked" => Some(words.say("done-asked")),
        _ => Some(words.say("done")),
    })
}

fn against(words: &Words, reason: &impl Reason) -> Refusal {
    Refusal::against_rules(reason.said(words))
}

/// The language of a list: files are for machines.
fn words_of(words: &Words, format: &str) -> Words {
    if format.is_empty() { *words } else { english() }
}

/// A list as a file, if a form of files is asked for.
fn file(name: &str, format: &str, made: &Table) -> Option<Answer> {
    (!format.is_empty()).then(|| export::answer(name, format, made))
}

/// Let the root's writer do `work`. `ids`: transfers that it may look up.
async fn ask<R, T: Send + 'static>(
    page: &Page<R, Accounts>,
    ids: Vec<TransferId>,
    work: impl FnOnce(&mut Root, Now) -> T + Send + 'static,
) -> Result<T, Refusal> {
    page.root.ask(ids, work).await.map_err(|error| Refusal::busy(error.said(&page.words)))
}

/// [`ask`] for work that a rule may refuse.
async fn change<R, T: Send + 'static, E: Reason + Send + 'static>(
    page: &Page<R, Accounts>,
    ids: Vec<TransferId>,
    work: impl FnOnce(&mut Root, Now) -> Result<T, E> + Send + 'static,
) -> Result<T, Refusal> {
    ask(page, ids, work).await?.map_err(|reason| against(&page.words, &reason))
}

async fn look<R, T: Send + 'static>(
    page: &Page<R, Accounts>,
    work: impl FnOnce(&Root, Now) -> T + Send + 'static,
) -> Result<T, Refusal> {
    ask(page, Vec::new(), |root, now| work(root, now)).await
}

fn by<R>(page: &Page<R, Accounts>) -> OperatorNumber {
    OperatorNumber(page.visitor.name.clone())
}

fn customer_path(owner: u64) -> String {
    format!("{PATH}/{owner}")
}

/// What was typed into a field, if anything was.
fn given<'f>(sent: &'f Filled, name: &str) -> Option<&'f str> {
    Some(text(sent, name)).filter(|text| !text.is_empty())
}

/// An amount as the rules read it: people may write a comma.
fn typed_amount(sent: &Filled, name: &str) -> String {
    plain_amount(text(sent, name))
}

fn field(words: &Words, name: &str, label: &str, kind: Kind) -> Field {
    Field::new(name, words.say(label), kind)
}

fn choices(choices: impl IntoIterator<Item = (String, String)>) -> Kind {
    Kind::Choice(choices.into_iter().map(|(value, label)| Choice { value, label }).collect())
}
