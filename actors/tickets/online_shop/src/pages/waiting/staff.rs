//! The staff see which sessions are waited for and by whom, and can take guests off a list.

use actix_web::web::Query;
use serde::Deserialize;
use tickets::ids::SessionId;
use tickets::pages::schedule;
use tickets::programme::Session;
use tickets::rights::{ServeOnlineBuyers, ViewOnlineSales};
use tickets::shop::purchase::Purchase;
use web::address::escaped;
use web::body::FormBody;
use web::bulk::{BulkActions, BulkSelection, PickedRows};
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section, redirect};
use web::report::{ReportBuilder, ReportTable};
use web::routes::{GuardedRoute, get, post};
use web::texts::Localizer;

use super::wish_text;
use crate::TicketShop;
use crate::pages::shop_office;
use crate::waiting::line::{WaitingGuest, WaitingOutcome};
use crate::waiting::stored::{self, WaitingLineSize};

const PATH: &str = "/online-sales/waiting";
const REMOVAL: &str = "/online-sales/waiting/remove";

pub(super) fn routes() -> [GuardedRoute; 3] {
    [
        get(PATH, Some(ViewOnlineSales), |route| route.to(page)).for_stores(),
        get(REMOVAL, Some(ServeOnlineBuyers), |route| route.to(confirm_removal)).for_stores(),
        post(REMOVAL, Some(ServeOnlineBuyers), |route| route.to(remove)).for_stores(),
    ]
}

#[derive(Deserialize)]
struct LineQuery {
    store: String,
    #[serde(deserialize_with = "parsed")]
    session: Option<SessionId>,
    selection: BulkSelection,
}

fn line_address(store: &str, session: SessionId) -> String {
    format!("{PATH}?store={}&session={session}", escaped(store))
}

impl LineQuery {
    fn session(&self) -> SessionId {
        self.session.unwrap_or_default()
    }

    async fn guests<R>(&self, page: &Page<R, TicketShop>) -> Result<Vec<WaitingGuest>, HttpError> {
        if !page.principal.stores.has(&self.store) {
            return Err(HttpError::other_stores(&page.principal));
        }
        stored::line(&page.database.reader, &self.store, self.session()).await.map_err(HttpError::internal)
    }

    async fn picked_guests<R>(
        &self,
        page: &Page<R, TicketShop>,
        picked: &PickedRows<'_>,
    ) -> Result<Vec<WaitingGuest>, HttpError> {
        let mut guests = self.guests(page).await?;
        guests.retain(|guest| picked.0.contains(guest.id.to_string().as_str()));
        Ok(guests)
    }

    fn removal(&self, l10n: &Localizer) -> BulkActions {
        BulkActions {
            address: REMOVAL.to_owned(),
            hidden: vec![("store".to_owned(), self.store.clone()), ("session".to_owned(), self.session().to_string())],
            buttons: vec![button("remove", l10n.tr("waiting-remove"))],
        }
    }
}

fn render<R>(page: &Page<R, TicketShop>, section: Section) -> HttpResult {
    shop_office::render(page, PATH, PageLayout { sections: vec![section], ..PageLayout::default() })
}

async fn page(page: Page<ViewOnlineSales, TicketShop>, query: Query<Lenient<LineQuery>>) -> HttpResult {
    let section = if query.session.is_some() { line_section(&page, &query).await? } else { overview(&page).await? };
    render(&page, section)
}

struct AwaitedSession<'a> {
    store: &'a str,
    session: Session,
    size: WaitingLineSize,
}

async fn overview<R>(page: &Page<R, TicketShop>) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let active = page.settings.current().await.map_err(HttpError::internal)?;
    let mut rows = Vec::new();
    for store in active.settings.venues.keys().filter(|store| page.principal.stores.has(store)) {
        for size in stored::line_sizes(&page.database.reader, store).await.map_err(HttpError::internal)? {
            let mirror = page.mirror(store).await.map_err(|error| error.http_error(l10n))?;
            let session = mirror.programme.sessions.get(&size.session()).cloned();
            rows.extend(session.map(|session| AwaitedSession { store, session, size }));
        }
    }
    rows.sort_by_key(|row| row.session.starts);
    let table = ReportBuilder::new(&rows)
        .text("show", |row| schedule::title(l10n, &row.session))
        .text("store", |row| row.store)
        .count("still_waiting", |row| row.size.waiting)
        .count("joined_in_all", |row| row.size.joined)
        .table();
    let link = |at: usize| Some(line_address(rows[at].store, rows[at].size.session()));
    let section = Section::new(l10n.tr("waiting-title")).note(l10n.tr("waiting-staff-help"));
    Ok(section.table(l10n, &table.with_names(&page.site.directory()), &l10n.tr("waiting-nobody"), link))
}

fn guest_table<R>(page: &Page<R, TicketShop>, guests: &[WaitingGuest], offers: &[Purchase]) -> ReportTable {
    let l10n = &page.l10n;
    ReportBuilder::new(guests)
        .text("customer", |guest| guest.buyer.email.clone())
        .text("tickets", |guest| wish_text(&guest.wish))
        .text("joined_at", |guest| l10n.time(guest.joined_ms, &page.clock.of_store(&guest.store)))
        .text("waiting_state", |guest| match guest.outcome(offers) {
            WaitingOutcome::Waiting => l10n.tr("waiting-state-waiting"),
            WaitingOutcome::Offered => l10n.tr("waiting-state-offered"),
            WaitingOutcome::Bought => l10n.tr("waiting-state-bought"),
            WaitingOutcome::Missed => l10n.tr("waiting-state-missed"),
            WaitingOutcome::Left => l10n.tr("waiting-state-left"),
        })
        .table()
}

async fn line_section<R>(page: &Page<R, TicketShop>, query: &LineQuery) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let guests = query.guests(page).await?;
    let offers = page.offers_to(&guests).await.map_err(HttpError::internal)?;
    let mirror = page.mirror(&query.store).await.map_err(|error| error.http_error(l10n))?;
    let session = mirror.programme.sessions.get(&query.session()).ok_or_else(HttpError::no_such_page)?;

    let table = guest_table(page, &guests, &offers);
    let section = Section::new(schedule::title(l10n, session));
    let mut section = section.table_of(l10n, &table, guests.len(), &l10n.tr("waiting-nobody"), |_| None);
    if page.may(ServeOnlineBuyers) {
        let picks = guests.iter().map(|guest| guest.outcome(&offers).is_open().then(|| guest.id.to_string()));
        section.table = section.table.map(|table| table.with_picks(picks));
        section.bulk = Some(query.removal(l10n));
    }
    Ok(section)
}

async fn confirm_removal(page: Page<ServeOnlineBuyers, TicketShop>, query: Query<Lenient<LineQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let picked = PickedRows::read(l10n, &query.selection)?;
    let guests = query.picked_guests(&page, &picked).await?;
    let offers = page.offers_to(&guests).await.map_err(HttpError::internal)?;
    let table = guest_table(&page, &guests, &offers);
    let rows = Section::new(l10n.tr("waiting-remove")).table(l10n, &table, &l10n.tr("waiting-nobody"), |_| None);

    let BulkActions { address, buttons, .. } = query.removal(l10n);
    let form =
        Form::post("", address, buttons).hidden("store", &query.store).hidden("session", query.session().to_string());
    let back = line_address(&query.store, query.session());
    let section = picked.confirmation(l10n, form, rows.table.unwrap_or_default(), &back);
    render(&page, section.note(l10n.tr("waiting-remove-note")))
}

async fn remove(page: Page<ServeOnlineBuyers, TicketShop>, FormBody(form): FormBody<Lenient<LineQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let mut guests = form.picked_guests(&page, &PickedRows::read(l10n, &form.selection)?).await?;
    // Seats that come free must not be offered to those who are about to go.
    guests.sort_by_key(|guest| !guest.is_waiting());
    for guest in &guests {
        page.leave_waiting_list(guest, Some(&page.principal.name)).await.map_err(|error| error.http_error(l10n))?;
    }
    Ok(redirect(&line_address(&form.store, form.session())))
}
