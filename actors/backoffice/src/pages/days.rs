//! Business days: closing one, those that are closed, and what tills that were away have brought to them since.

use actix_web::web::Query;
use askama::Template;
use chrono::NaiveDate;
use db::database::Database;
use domain::ids::StoreId;
use domain::money::Money;
use link::downlinks::{PeerStatus, Status, refresh_peers};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use serde::Deserialize;
use web::body::FormBody;
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::redirect;
use web::rights::ViewStores;
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::table::{Cell, Table, TableOf};
use web::texts::{Localizer, Texts};

use super::TEXTS;
use crate::days::{self, CloseError, ClosedDay, TillNow, TillOfDay};
use crate::rights::CloseDays;

const PATH: &str = "/days";
/// Days that the page shows: over a month, so that a till that was away for weeks is seen coming back.
const DAYS_MAX: u64 = 40;
/// An older day has a mistyped year.
const CLOSED_YEARS_MAX: u32 = 20;

/// The page of a store's business days works with this state.
#[derive(Clone)]
pub struct BusinessDaysState {
    pub store: StoreId,
    pub database: Database,
    pub clock: Clock,
    pub links: ActorRef<Status>,
}

impl AppState for BusinessDaysState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

pub fn pages(days: BusinessDaysState) -> Pages {
    Pages::new(&MENU, routes, days)
}

const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "days-menu", right: ViewStores, group: MenuGroup::Sales, position: 33 }];

fn routes() -> Vec<GuardedRoute> {
    vec![get(PATH, Some(ViewStores), |route| route.to(page)), post(PATH, Some(CloseDays), |route| route.to(close))]
}

#[derive(Template)]
#[template(path = "days.html")]
struct DaysTemplate<'a> {
    l10n: &'a Localizer,
    may_close: bool,
    /// The day in the form: the next one to close, or the one that was refused.
    next: Option<String>,
    refusal: Option<String>,
    /// This sentence names the tills that may still be selling, and cannot be asked.
    offline_warning: Option<String>,
    /// This sentence confirms that a day was closed.
    done: Option<String>,
    days: Table,
    corrections: Table,
}

#[derive(Debug, Default, Deserialize)]
struct ClosedQuery {
    closed: Option<NaiveDate>,
}

#[derive(Debug, Deserialize)]
struct ToClose {
    #[serde(default)]
    day: String,
}

async fn body<R>(page: &Page<R, BusinessDaysState>) -> Result<DaysTemplate<'_>, HttpError> {
    let l10n = &page.l10n;
    let reader = &page.database.reader;
    let today = page.clock.of_store(page.store.as_str()).today();
    let closed = days::newest(reader, &page.store, today, DAYS_MAX).await.map_err(HttpError::internal)?;
    Ok(DaysTemplate {
        l10n,
        may_close: page.may(CloseDays),
        next: days::first_open(reader, &page.store).await.map_err(HttpError::internal)?.map(|day| day.to_string()),
        refusal: None,
        offline_warning: offline_warning(page).await?,
        done: None,
        days: days_table(page, &closed),
        corrections: corrections(page, &closed),
    })
}

async fn offline_warning<R>(page: &Page<R, BusinessDaysState>) -> Result<Option<String>, HttpError> {
    let mut peers = Vec::new();
    refresh_peers(&page.links, &mut peers).await;
    let online = Vec::from_iter(peers.iter().filter_map(till_now).filter(|now| now.is_online).map(|now| now.till));
    let in_shift = days::tills_in_shift(&page.database.reader, &page.store).await.map_err(HttpError::internal)?;
    let names =
        Vec::from_iter(in_shift.into_iter().filter(|till| !online.contains(till)).map(|till| till_name(page, till)));
    Ok((!names.is_empty()).then(|| page.l10n.tr_with("days-offline-in-shift", [("tills", names.join(", ").into())])))
}

async fn page(page: Page<ViewStores, BusinessDaysState>, query: Query<ClosedQuery>) -> HttpResult {
    let done = query.closed.map(|day| page.l10n.tr_with("days-done", [("day", page.l10n.day(day).into())]));
    page.render(&page.tr("days-menu"), PATH, &DaysTemplate { done, ..body(&page).await? })
}

async fn close(page: Page<CloseDays, BusinessDaysState>, form: FormBody<ToClose>) -> HttpResult {
    let refusal = match close_day(&page, &form.day).await {
        Ok(day) => return Ok(redirect(&format!("{PATH}?closed={day}"))),
        Err(refusal) => refusal,
    };
    let body =
        DaysTemplate { next: Some(form.day.clone()), refusal: Some(refusal.message(&page.l10n)), ..body(&page).await? };
    page.render_refused(&page.tr("days-menu"), PATH, &body, &refusal)
}

async fn close_day(page: &Page<CloseDays, BusinessDaysState>, typed: &str) -> Result<NaiveDate, HttpError> {
    let not_a_day = |_| HttpError::bad_request(page.l10n.tr_with("report-not-a-day", [("given", typed.into())]));
    let day: NaiveDate = typed.parse().map_err(not_a_day)?;
    if page.clock.now().date_naive().years_since(day) > Some(CLOSED_YEARS_MAX) {
        return Err(HttpError::against_rules(page.l10n.tr_with("days-long-ago", [("given", typed.into())])));
    }

    let mut peers = Vec::new();
    if !refresh_peers(&page.links, &mut peers).await {
        return Err(HttpError::busy(page.tr("days-tills-unknown")));
    }
    let tills: Vec<TillNow> = peers.iter().filter_map(till_now).collect();

    let by = page.principal.name.as_str();
    let closed = days::close(&page.database, &page.store, day, &tills, by, &page.clock).await;
    let closed = closed.map_err(|error| refused(page, error))?;
    let away = closed.tills.iter().filter(|till| !till.reported).count();
    tracing::info!(%day, by, away, "a business day was closed");
    Ok(day)
}

/// The name of one of the store's tills, or else its number.
fn till_name<R>(page: &Page<R, BusinessDaysState>, till: i64) -> String {
    let number = till.to_string();
    page.site.directory().till_name_at(page.store.as_str(), &number).map_or(number, str::to_owned)
}

fn refused<R>(page: &Page<R, BusinessDaysState>, error: CloseError) -> HttpError {
    let l10n = &page.l10n;
    let of_day = |key, day| l10n.tr_with(key, [("day", l10n.day(day).into())]);
    HttpError::against_rules(match error {
        CloseError::Closed(day) => of_day("days-closed-already", day),
        CloseError::NotBegun(day) => of_day("days-not-begun", day),
        CloseError::ShiftOpen { till, day } => {
            l10n.tr_with("days-shift-open", [("till", till_name(page, till).into()), ("day", l10n.day(day).into())])
        }
        CloseError::Sending { till } => l10n.tr_with("days-till-sending", [("till", till_name(page, till).into())]),
        CloseError::Database(error) => return HttpError::internal(error),
    })
}

fn till_now(peer: &PeerStatus) -> Option<TillNow> {
    let till = i64::from(peer.till()?);
    Some(TillNow { till, is_online: peer.connected, is_synced: peer.connected && peer.lag == 0 && peer.pending == 0 })
}

fn days_table<R>(page: &Page<R, BusinessDaysState>, days: &[ClosedDay]) -> Table {
    let l10n = &page.l10n;
    let net_at_closing = |day: &ClosedDay| day.tills.iter().map(|till| till.at_closing.net()).sum::<i64>();
    let net_now = |day: &ClosedDay| day.tills.iter().map(|till| till.now.net()).sum::<i64>();
    TableOf::new(l10n.tr("days-caption"), days)
        .text(l10n.tr("column-day"), |day| l10n.day(day.day))
        .text(l10n.tr("days-closed"), |day| l10n.time(day.closed_ms, &page.clock))
        .text(l10n.tr("days-closed-by"), |day| day.closed_by.clone())
        .text(l10n.tr("days-tills-reported"), |day| reported_tills(page, day))
        .number(l10n.tr("days-net"), |day| money(l10n, net_at_closing(day)))
        .number(l10n.tr("days-corrected-by"), |day| money(l10n, net_now(day) - net_at_closing(day)))
        .or(l10n.tr("days-empty"))
}

fn reported_tills<R>(page: &Page<R, BusinessDaysState>, day: &ClosedDay) -> Cell {
    let missing =
        day.tills.iter().filter(|till| !till.reported && !till.has_caught_up).map(|till| till_name(page, till.till));
    let missing = missing.collect::<Vec<_>>().join(", ");
    if missing.is_empty() {
        let is_late = day.tills.iter().any(|till| till.has_caught_up);
        Cell::text(page.l10n.tr(if is_late { "days-all-tills-late" } else { "days-all-tills" })).tone("good")
    } else {
        Cell::text(page.l10n.tr_with("days-without-tills", [("tills", missing.into())])).tone("bad")
    }
}

/// One row for each till of each day to which something came after it was closed.
fn corrections<R>(page: &Page<R, BusinessDaysState>, days: &[ClosedDay]) -> Table {
    let l10n = &page.l10n;
    let tills = days.iter().flat_map(|day| day.tills.iter().map(|till| (day.day, till)));
    let reported = |till: &TillOfDay| l10n.tr(if till.reported { "days-reported" } else { "days-not-reported" });
    TableOf::new(l10n.tr("corrections-caption"), tills.filter(|(_, till)| till.is_corrected()))
        .text(l10n.tr("column-day"), |(day, _)| l10n.day(*day))
        .text(l10n.tr("column-till"), |(_, till)| till_name(page, till.till))
        .text(l10n.tr("corrections-at-closing"), |(_, till)| reported(till))
        .number(l10n.tr("corrections-receipts-then"), |(_, till)| l10n.count(till.at_closing.receipts))
        .number(l10n.tr("corrections-receipts-now"), |(_, till)| l10n.count(till.now.receipts))
        .number(l10n.tr("corrections-net-then"), |(_, till)| money(l10n, till.at_closing.net()))
        .number(l10n.tr("corrections-net-now"), |(_, till)| money(l10n, till.now.net()))
        .number(l10n.tr("corrections-difference"), |(_, till)| money(l10n, till.now.net() - till.at_closing.net()))
        .or(l10n.tr("corrections-empty"))
}

fn money(l10n: &Localizer, minor: i64) -> String {
    l10n.money(Money::from_minor(minor))
}
