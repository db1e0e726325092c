//! Customer accounts at the head office, for people and for programs: what the pages are drawn from, their line in the
//! menu, and their routes.
//!
//! Changes go through the root's single writer. A refusal shows the page again, with the reason and with what was
//! typed.

pub mod api;
mod budgets;
mod changes;
mod contact;
mod contributions;
mod customer;
mod customer_view;
mod customers;
mod debts;
mod gift;
mod import;
mod lists;
mod log;
mod options;
mod personal;
pub(crate) mod refused;
mod requests;
mod statement;
mod stores;

use std::sync::Arc;

use db::database::Database;
use domain::ids::OperatorNumber;
use futures_util::future::BoxFuture;
use program::recovery::TrailWriter;
use runtime::clock::Clock;
use serde::Deserialize;
use web::forms::picker::CUSTOMER_OPTIONS;
use web::forms::{Choice, Field, FieldKind};
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout, Section};
use web::report::{ReportTable, export};
use web::rights::ViewAccounts;
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::{Localizer, Texts};

use crate::desk::tables::StoreNames;
use crate::desk::{self, english};
use crate::ledger_writer::LedgerHandle;
use crate::machine::InputTime;
use crate::machine::customer::Customer;
use crate::machine::root::Root;
use crate::rights::ChangeAccounts;
use crate::rules::ledger::TransferId;
use crate::rules::tiers::TierNow;
use refused::LocalizedReason;

/// A customer's current tier in the chain's programme; none: there are no tiers. The error is for the log.
pub type TierLookup = Arc<dyn Fn(Customer) -> BoxFuture<'static, anyhow::Result<Option<TierNow>>> + Send + Sync>;

/// What the pages are drawn from.
#[derive(Clone)]
pub struct AccountsState {
    pub root: LedgerHandle<Root>,
    pub clock: Clock,
    /// Tiers follow from what was bought, which the trade knows.
    pub tier: TierLookup,
    /// This database holds the log of changes, and the imports.
    pub log: Database,
    pub trail: TrailWriter,
}

impl AppState for AccountsState {
    fn texts() -> &'static Texts {
        &desk::TEXTS
    }
}

pub fn pages(accounts: AccountsState) -> Pages {
    Pages::new(&MENU, routes, accounts).contributes(contributions::contribute)
}

const PATH: &str = "/accounts";
/// Customers that one turn of the writer looks at: a few milliseconds.
const SCANNED_AT_ONCE: usize = 20_000;

const MENU: [MenuItem; 7] = [
    MenuItem { href: PATH, label: "accounts-menu", right: ViewAccounts, group: MenuGroup::Customers, position: 10 },
    MenuItem { href: gift::PATH, label: "tab-gift", right: ViewAccounts, group: MenuGroup::Customers, position: 30 },
    MenuItem {
        href: requests::PATH,
        label: "tab-requests",
        right: ViewAccounts,
        group: MenuGroup::Customers,
        position: 11,
    },
    MenuItem {
        href: import::PATH,
        label: "tab-import",
        right: ChangeAccounts,
        group: MenuGroup::Customers,
        position: 12,
    },
    MenuItem {
        href: budgets::BUDGETS,
        label: "tab-budgets",
        right: ViewAccounts,
        group: MenuGroup::Promotions,
        position: 13,
    },
    MenuItem {
        href: stores::PATH,
        label: "menu-balances",
        right: ViewAccounts,
        group: MenuGroup::System,
        position: 60,
    },
    MenuItem { href: debts::PATH, label: "debts-title", right: ViewAccounts, group: MenuGroup::Money, position: 40 },
];

/// These pages share one line of the menu.
const TABS: [(&str, &str); 3] =
    [(stores::PATH, "tab-stores"), (lists::HOLDS, "tab-holds"), (lists::ALERTS, "tab-alerts")];

fn routes() -> Vec<GuardedRoute> {
    let view = Some(ViewAccounts);
    let change = Some(ChangeAccounts);
    let pages = [
        get(PATH, view, |route| route.to(customers::page)),
        post(PATH, change, |route| route.to(customers::add)),
        get(CUSTOMER_OPTIONS, change, |route| route.to(options::list)),
        get(requests::PATH, view, |route| route.to(requests::page)),
        post(requests::PATH, change, |route| route.to(requests::judge)),
        get(stores::PATH, view, |route| route.to(stores::page)),
        post(stores::PATH, change, |route| route.to(stores::change)),
        get(lists::HOLDS, view, |route| route.to(lists::holds)),
        get(lists::ALERTS, view, |route| route.to(lists::alerts)),
        get(budgets::BUDGETS, view, |route| route.to(budgets::budgets)),
        post(budgets::BUDGETS, change, |route| route.to(budgets::set_budget)),
        get(gift::PATH, view, |route| route.to(gift::page)),
        post(gift::PATH, change, |route| route.to(gift::change)),
        get("/accounts/gift/numbers", change, |route| route.to(gift::numbers)),
        get(debts::PATH, Some(ViewAccounts), |route| route.to(debts::page)),
        web::routes::api::get(debts::API_PATH, Some(ViewAccounts), debts::api, "List who owes what, by age"),
        get(import::PATH, change, |route| route.to(import::page)),
        post(import::PATH, change, |route| route.to(import::submit)),
        post(import::UPLOAD, change, |route| route.to(import::upload)),
        get("/accounts/{owner}", view, |route| route.to(customer::page)),
        post("/accounts/{owner}", change, |route| route.to(customer::change)),
        get("/accounts/{owner}/personal-data", change, |route| route.to(personal::download)),
    ];
    pages.into_iter().chain(api::routes()).collect()
}

/// Query parameters of lists.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct ListQuery {
    q: String,
    done: String,
    format: String,
}

fn render<R>(page: &Page<R, AccountsState>, title: &str, layout: PageLayout) -> HttpResult {
    if TABS.iter().all(|(href, _)| *href != layout.tab) {
        return page.render_sheet(title, layout.tab, &layout);
    }
    let tabs = TABS.map(|(href, label)| (href, page.tr(label))).to_vec();
    page.render_sheet(title, stores::PATH, &PageLayout { tabs, ..layout })
}

/// A page calls stores by their names, and a file, which has a `format`, by their codes.
fn names_for<R>(page: &Page<R, AccountsState>, format: &str, codes: StoreNames) -> StoreNames {
    if format.is_empty() { codes.as_recorded(&page.site.directory()) } else { codes }
}

/// A list under its title; the text `empty_key` stands there if it is empty.
fn list_section(l10n: &Localizer, title: &str, table: &ReportTable, empty_key: &str) -> Section {
    Section::new(l10n.tr(title)).table(l10n, table, &l10n.tr(empty_key), |_| None)
}

/// What the page says after a change, by the word in its address.
fn flash_for(l10n: &Localizer, done: &str) -> Flash {
    Flash::done(match done {
        "" => None,
        "asked" => Some(l10n.tr("done-asked")),
        "late" => Some(l10n.tr("done-late")),
        _ => Some(l10n.tr("done")),
    })
}

fn rule_refusal(l10n: &Localizer, reason: &impl LocalizedReason) -> HttpError {
    HttpError::about_field(reason.field(), &reason.message(l10n))
}

/// The language of a list: files are for machines.
fn list_localizer(l10n: &Localizer, format: &str) -> Localizer {
    if format.is_empty() { *l10n } else { english() }
}

/// A list as a file, if the query names a file format.
fn file_response(name: &str, format: &str, table: &ReportTable) -> Option<HttpResult> {
    (!format.is_empty()).then(|| export::respond(name, format, table))
}

/// Let the root's writer do `work`. `ids`: transfers that it may look up.
async fn ask<R, T: Send + 'static>(
    page: &Page<R, AccountsState>,
    ids: Vec<TransferId>,
    work: impl FnOnce(&mut Root, InputTime) -> T + Send + 'static,
) -> Result<T, HttpError> {
    page.root.ask(ids, work).await.map_err(|error| HttpError::busy(error.message(&page.l10n)))
}

/// [`ask`] for work that a rule may refuse.
async fn change<R, T: Send + 'static, E: LocalizedReason + Send + 'static>(
    page: &Page<R, AccountsState>,
    ids: Vec<TransferId>,
    work: impl FnOnce(&mut Root, InputTime) -> Result<T, E> + Send + 'static,
) -> Result<T, HttpError> {
    ask(page, ids, work).await?.map_err(|reason| rule_refusal(&page.l10n, &reason))
}

async fn query_root<R, T: Send + 'static>(
    page: &Page<R, AccountsState>,
    work: impl FnOnce(&Root, InputTime) -> T + Send + 'static,
) -> Result<T, HttpError> {
    ask(page, Vec::new(), |root, now| work(root, now)).await
}

fn operator_of<R>(page: &Page<R, AccountsState>) -> OperatorNumber {
    OperatorNumber(page.principal.name.clone())
}

fn customer_path(owner: u64) -> String {
    format!("{PATH}/{owner}")
}

fn filled(text: &str) -> Option<&str> {
    (!text.is_empty()).then_some(text)
}

fn field(l10n: &Localizer, name: &str, label: &str, kind: FieldKind) -> Field {
    Field::new(name, l10n.tr(label), kind)
}

fn choices(choices: impl IntoIterator<Item = (String, String)>) -> FieldKind {
    FieldKind::Choice(choices.into_iter().map(|(value, label)| Choice { value, label }).collect())
}
