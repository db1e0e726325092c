//! The head office's pages and routes for a store's drawers, its safe and its bankings.

mod api;
mod cashiers;
mod entry_form;
mod exceptions;
mod history;
mod inbox;
mod overview;

use std::sync::Arc;

use db::database::Database;
use domain::money::Money;
use program::feature::{NodeContext, Registration};
use program::records::Author;
use program::staff::Staff;
use runtime::clock::Clock;
use runtime::spec::Strategy;
use web::address::with_query;
use web::forms::FormError;
use web::http_error::HttpError;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::rights::ViewSales;
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::Texts;

use super::TEXTS;
use crate::cash::entries::{self, CashEntry, CashEntryError, NewCashEntry};
use crate::cash::postings;
use crate::rights::KeepCash;

pub const PATH: &str = "/money/cash";
const HISTORY: &str = "/money/cash/history";
pub const API_PATH: &str = "/api/v1/cash";

#[derive(Clone)]
struct CashState {
    database: Database,
    clock: Clock,
}

impl AppState for CashState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

type CashPage = Page<(), CashState>;

static MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "report-cash", right: ViewSales, group: MenuGroup::Money, position: 20 }];

pub fn register(context: &mut NodeContext) -> Registration {
    entries::redo_after_restores(context);
    context.apply.add(Arc::new(postings::DrawerPoster));
    context.tree.group("cash", Strategy::OneForOne).child(postings::history_task(context.database.clone()));
    let state = CashState { database: context.database.clone(), clock: context.clock.clone() };
    Ok(Some(Pages::new(&MENU, routes, state).contributes(inbox::contribute)))
}

fn routes() -> Vec<GuardedRoute> {
    let mut routes = vec![
        get(PATH, Some(ViewSales), |route| route.to(overview::page)).for_stores().follows_switcher(),
        post(PATH, Some(KeepCash), |route| route.to(entry_form::submit)).for_stores(),
        get(cashiers::PATH, Some(ViewSales), |route| route.to(cashiers::page)).for_stores(),
        post(cashiers::PATH, Some(KeepCash), |route| route.to(cashiers::mark_seen)).for_stores(),
        get(HISTORY, Some(ViewSales), |route| route.to(history::page)).for_stores().follows_switcher(),
        post(HISTORY, Some(KeepCash), |route| route.to(history::void)).for_stores(),
    ];
    routes.extend(api::routes());
    routes
}

fn address(path: &str, store: &str) -> String {
    with_query(path, [("store", store)])
}

/// Refuses a store that does not exist, or is not the visitor's.
fn require_store(page: &CashPage, store: &str) -> Result<(), HttpError> {
    page.principal.require_store(store)?;
    if page.site.directory().stores.contains_key(store) {
        return Ok(());
    }
    Err(HttpError::not_found(page.tr("cash-no-store")))
}

async fn add_entry(page: &CashPage, new: NewCashEntry) -> Result<CashEntry, FormError> {
    require_store(page, &new.store)?;
    let clock = page.clock.of_store(&new.store);
    entries::add(&page.database, &clock, Author::of(page), new).await.map_err(|error| match error {
        CashEntryError::Invalid(errors) => FormError::Invalid(errors),
        CashEntryError::Database(error) => HttpError::internal(error).into(),
    })
}

async fn find_entry(page: &CashPage, id: &str) -> Result<CashEntry, HttpError> {
    let found = entries::find(&page.database.reader, id).await.map_err(HttpError::internal)?;
    let own = found.filter(|entry| page.principal.stores.has(&entry.store));
    own.ok_or_else(|| HttpError::not_found(page.tr("cash-no-entry")))
}

async fn void_entry(page: &CashPage, id: &str) -> Result<(), HttpError> {
    let entry = find_entry(page, id).await?;
    entries::void(&page.database, Author::of(page), entry).await.map_err(HttpError::internal)
}

fn till_name(page: &CashPage, store: &str, till: i64) -> String {
    let named = page.site.directory().till_name_at(store, &till.to_string()).map(str::to_owned);
    named.unwrap_or_else(|| format!("{} {till}", page.tr("column-till")))
}

/// Returns a text such as "£40.00 short".
fn over_or_short(page: &CashPage, difference: Money) -> String {
    let key = if difference.is_negative() { "cash-short" } else { "cash-over" };
    page.l10n.tr_with(key, [("amount", page.amount(difference.abs()).into())])
}

async fn read_staff(page: &CashPage, numbers: Vec<&str>) -> Result<Staff, HttpError> {
    Staff::with_numbers(&page.database.reader, numbers).await.map_err(HttpError::internal)
}
