//! The book of reservations: one day with the form for a new party, and the page that changes one.

use actix_web::HttpResponse;
use actix_web::web::Query;
use chrono::{DurationRound, NaiveDate, NaiveDateTime, TimeDelta};
use restaurant::online::reservation::{ReservationStatus, TableReservation, TableSeats, all_tables};
use restaurant::wire::version;
use serde::Deserialize;
use serde_json::{Value, json};
use sheets::cell::DateOrder;
use uuid::Uuid;
use web::address::with_query;
use web::body::FormBody;
use web::components::{KeyFigure, Panel, PanelRow, dotted};
use web::contributions::PANEL_ROWS_MAX;
use web::forms::lenient::{self, Lenient, parsed};
use web::forms::{self, Field, FieldKind, Form, FormData, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ServeGuests;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::{
    OnlinePage, RESERVATION, RESERVATIONS, RESERVATIONS_ITEM, ShownRestaurant, own_storefront, without_restaurant,
};
use crate::office::reservations::{ReservationRecord, TableReservationRequest};
use crate::office::storefront::Storefront;
use crate::office::{OnlineError, OnlineOffice};

/// Browsers send a day with a time in this form.
const MOMENT_FORMAT: &str = "%Y-%m-%dT%H:%M";

type HostPage = Page<ServeGuests, OnlineOffice>;

#[derive(Deserialize)]
pub(super) struct TableBookQuery {
    store: String,
    #[serde(deserialize_with = "parsed")]
    day: Option<NaiveDate>,
    /// It names the reservation to change, or in the list the one that was just saved.
    #[serde(deserialize_with = "parsed")]
    id: Option<Uuid>,
}

fn day_address(store: &str, day: NaiveDate) -> String {
    with_query(RESERVATIONS, [("store", store), ("day", &day.to_string())])
}

fn party_address(party: &TableReservation) -> String {
    format!("{RESERVATION}?id={}", party.id)
}

fn party_name(page: &OnlinePage, party: &TableReservation) -> String {
    if party.name.is_empty() { page.tr("reservation-erased") } else { party.name.clone() }
}

pub(super) fn of_customer(page: &OnlinePage, mut parties: Vec<TableReservation>) -> Panel {
    parties.retain(|party| page.may(ServeGuests) && page.principal.stores.has(&party.store));
    let row = |party: &TableReservation| PanelRow {
        icon: "dish",
        title: page.l10n.moment(party.start.naive_local()),
        href: party_address(party),
        note: dotted(&[page.site.directory().store_name(&party.store), &status_name(&page.l10n, party.status)]),
        value: page.l10n.tr_with("reservation-party", [("count", party.guests.into())]),
        ..PanelRow::default()
    };
    let rows = Vec::from_iter(parties.iter().take(PANEL_ROWS_MAX).map(row));
    Panel { is_aside: true, position: 3, title: page.tr("reservations-title"), rows, ..Panel::default() }
}

fn back_to_day(saved: &TableReservation) -> HttpResponse {
    redirect(&format!("{}&id={}", day_address(&saved.store, saved.start.date_naive()), saved.id))
}

fn status_name(l10n: &Localizer, status: ReservationStatus) -> String {
    l10n.tr(&format!("reservation-{}", status.name().replace('_', "-")))
}

/// A new reservation is suggested for the evening of `day`, or for the next half hour if that has begun.
fn fields(l10n: &Localizer, front: &Storefront, day: NaiveDate) -> Vec<Field> {
    let table = |table: TableSeats| match table.seats {
        0 => choice(&table.name, &table.name),
        seats => choice(
            &table.name,
            l10n.tr_with("reservation-seats", [("name", table.name.as_str().into()), ("seats", seats.into())]),
        ),
    };
    let now = front.clock.now().naive_local();
    let start = day.and_hms_opt(19, 0, 0).max(now.duration_round_up(TimeDelta::minutes(30)).ok()).unwrap_or(now);
    let tables = FieldKind::Words(all_tables(&front.menu).into_iter().map(table).collect());
    vec![
        Field::new("name", l10n.tr("reservation-name"), FieldKind::Text),
        Field::new("phone", l10n.tr("online-phone"), FieldKind::Text).optional(),
        Field::new("guests", l10n.tr("column-guests"), FieldKind::Whole).with("2"),
        Field::new("start", l10n.tr("field-start"), FieldKind::Moment).with(start.format(MOMENT_FORMAT).to_string()),
        Field::new("minutes", l10n.tr("field-minutes"), FieldKind::Whole)
            .with(front.settings.reservation_minutes.to_string()),
        Field::new("note", l10n.tr("online-note"), FieldKind::Text).optional(),
        Field::new("tables", l10n.tr("column-tables"), tables).help(l10n.tr("reservation-tables-help")),
    ]
}

fn fields_to_change(l10n: &Localizer, front: &Storefront, party: &TableReservation) -> Vec<Field> {
    let statuses = ReservationStatus::ALL.map(|status| choice(status.name(), status_name(l10n, status)));
    let mut fields = fields(l10n, front, party.start.date_naive());
    fields.insert(0, Field::new("status", l10n.tr("online-status"), FieldKind::Choice(statuses.into())));
    fields
}

#[derive(Deserialize)]
struct StartInput {
    start: String,
}

fn typed_start(sent: &FormData) -> Option<NaiveDateTime> {
    sheets::cell::moment(&lenient::read::<StartInput>(sent).start, DateOrder::Unknown).ok()
}

fn read_form(
    l10n: &Localizer,
    front: &Storefront,
    fields: &[Field],
    sent: &FormData,
) -> Result<TableReservationRequest, HttpError> {
    let mut values = forms::read(l10n, fields, sent)?;
    let wall = typed_start(sent).ok_or_else(|| HttpError::about_field("start", &l10n.tr("bad-reservation-time")))?;
    let start =
        front.clock.instant_of(wall).map_err(|skipped| OnlineError::from(skipped.for_field("start")).refusal(l10n))?;
    values.insert("start".to_owned(), json!(start));
    values.retain(|_, value| !value.is_null());
    serde_json::from_value(Value::Object(values)).map_err(|error| HttpError::bad_request(error.to_string()))
}

fn day_table(page: &OnlinePage, front: &Storefront, day: NaiveDate, parties: &[TableReservation]) -> Table {
    let hours = |party: &&TableReservation| {
        let end = party.local_end(&front.clock);
        format!("{}–{}", page.l10n.time_of_day(party.start.time()), page.l10n.time_of_day(end.time()))
    };
    let tables = |party: &&TableReservation| {
        let cell = Cell::text(party.tables.join(", "));
        let is_gone = party.tables.iter().any(|table| front.menu.table(table) != Some(table));
        if is_gone && party.status.holds_tables() {
            cell.note(page.tr("reservation-table-gone")).tone("bad")
        } else {
            cell
        }
    };
    TableOf::new(page.l10n.day(day), parties)
        .text(page.tr("reservation-name"), |party| {
            Cell::link(party_name(page, party), party_address(party)).note(&party.note)
        })
        .text(page.tr("column-time"), hours)
        .number(page.tr("column-guests"), |party| party.guests.to_string())
        .text(page.tr("column-tables"), tables)
        .text(page.tr("online-phone"), |party| party.phone.clone())
        .text(page.tr("online-status"), |party| status_name(&page.l10n, party.status))
        .or(page.tr("reservations-none"))
}

async fn render_day(
    page: &OnlinePage,
    shown: &ShownRestaurant,
    query: &TableBookQuery,
    mut flash: Flash,
) -> HttpResult {
    let front = &shown.front;
    let l10n = &page.l10n;
    let refused_start = typed_start(&flash.form_data);
    let day = refused_start.map(|start| start.date()).or(query.day).unwrap_or(front.clock.now().date_naive());
    let parties = page.reservations_on(front, day).await.map_err(HttpError::internal)?;
    flash.done = parties.iter().find(|party| Some(party.id) == query.id).map(|party| {
        l10n.tr_with(
            "reservation-saved",
            [("name", party.name.as_str().into()), ("tables", party.tables.join(", ").into())],
        )
    });

    let mut book = Section::of(day_table(page, front, day, &parties));
    let day_field = Field::new("day", page.tr("column-day"), FieldKind::Day).with(day.to_string());
    book.filter = Some(Form::get(
        RESERVATIONS,
        shown.store_field(page).into_iter().chain([day_field]).collect(),
        page.tr("show"),
    ));
    let week = front.clock.now().date_naive().iter_days().take(7);
    book.switch = week.map(|other| (l10n.short_day(other), day_address(&front.store, other), other == day)).collect();

    let mut new = Section::new(page.tr("reservation-new"));
    let form = Form::post("", day_address(&front.store, day), vec![button("reserve", page.tr("reservation-book"))]);
    new.forms.push(form.fields(fields(l10n, front, day)));

    let coming = parties
        .iter()
        .filter(|party| !matches!(party.status, ReservationStatus::Cancelled | ReservationStatus::NoShow));
    let figures = vec![
        KeyFigure::new(page.tr("reservations-title"), l10n.count(coming.clone().count())),
        KeyFigure::new(page.tr("column-guests"), l10n.count(coming.map(|party| u32::from(party.guests)).sum::<u32>())),
    ];
    let layout = PageLayout { flash, figures, sections: vec![book, new], ..PageLayout::default() };
    page.render_sheet(&shown.title(page, "reservations-title"), RESERVATIONS, &layout)
}

pub(super) async fn list(page: HostPage, query: Query<Lenient<TableBookQuery>>) -> HttpResult {
    let page = &page.erase_right();
    match ShownRestaurant::find(page, &query.store).await? {
        Some(shown) => render_day(page, &shown, &query, Flash::default()).await,
        None => without_restaurant(page, &RESERVATIONS_ITEM),
    }
}

pub(super) async fn add(
    page: HostPage,
    query: Query<Lenient<TableBookQuery>>,
    FormBody(sent): FormBody<FormData>,
) -> HttpResult {
    let page = &page.erase_right();
    let shown = ShownRestaurant::require(page, &query.store).await?;
    let front = &shown.front;
    // Each form has an id, so only one that is sent twice gives the same reservation.
    let id = version(&(&front.store, &sent));
    let reserving = async {
        let request = read_form(&page.l10n, front, &fields(&page.l10n, front, NaiveDate::default()), &sent)?;
        page.reserve(&page.principal.name, front, id, &request).await.map_err(|error| error.refusal(&page.l10n))
    };
    match reserving.await {
        Ok(party) => Ok(back_to_day(&party)),
        Err(refusal) => render_day(page, &shown, &query, Flash::refused(refusal, sent)).await,
    }
}

pub(super) async fn own_reservation(page: &OnlinePage, id: Uuid) -> Result<TableReservation, HttpError> {
    let record = ReservationRecord::read(&page.database.reader, id).await.map_err(HttpError::internal)?;
    let party =
        record.map(|record| record.reservation).filter(|party| super::api::may_see(page, &party.store, &party.made_by));
    party.ok_or_else(|| OnlineError::NotFound.refusal(&page.l10n))
}

fn party_form(page: &OnlinePage, front: &Storefront, party: &TableReservation) -> Form {
    let mut values = json!(party);
    values["start"] = party.start.format(MOMENT_FORMAT).to_string().into();
    let form = Form::post("", party_address(party), vec![button("save", page.tr("save"))]);
    form.fields(fields_to_change(&page.l10n, front, party)).editing(&values)
}

fn render_party(page: &OnlinePage, front: &Storefront, party: &TableReservation, flash: Flash) -> HttpResult {
    let mut section = Section::new(page.l10n.moment(party.start.naive_local()));
    section.facts.push((page.tr("online-source"), party.made_by.clone()));
    section.forms.push(party_form(page, front, party));
    page.render_sheet(
        &party_name(page, party),
        RESERVATIONS,
        &PageLayout { flash, sections: vec![section], ..PageLayout::default() },
    )
}

pub(super) async fn page(page: HostPage, query: Query<Lenient<TableBookQuery>>) -> HttpResult {
    let page = &page.erase_right();
    let party = own_reservation(page, query.id.unwrap_or_default()).await?;
    render_party(page, &own_storefront(page, &party.store).await?, &party, Flash::default())
}

pub(super) async fn change(
    page: HostPage,
    query: Query<Lenient<TableBookQuery>>,
    FormBody(sent): FormBody<FormData>,
) -> HttpResult {
    let page = &page.erase_right();
    let party = own_reservation(page, query.id.unwrap_or_default()).await?;
    let front = &own_storefront(page, &party.store).await?;
    if let Some(stale) = party_form(page, front, &party).stale(&page.l10n, &sent) {
        return render_party(page, front, &party, stale);
    }
    let changing = async {
        let mut request = read_form(&page.l10n, front, &fields_to_change(&page.l10n, front, &party), &sent)?;
        request.revision = Some(party.revision);
        let changed = page.change_reservation(&page.principal.name, front, party.id, &request).await;
        changed.map_err(|error| error.refusal(&page.l10n))
    };
    match changing.await {
        Ok(changed) => Ok(back_to_day(&changed)),
        Err(refusal) => render_party(page, front, &party, Flash::refused(refusal, sent)),
    }
}
