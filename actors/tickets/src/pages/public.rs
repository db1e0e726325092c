//! The customers' pages: choose a session and seats, and get a number to pay with at the box office.

use actix_web::http::header::{self, ContentType};
use actix_web::web::{Data, Path};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use domain::money::Money;
use serde::Deserialize;
use uuid::Uuid;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, FormData, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::redirect;
use web::table::{Cell, TableOf};
use web::texts::{Language, Localizer};

use super::picture::{self, PlanTemplate, SEATS};
use super::{choices, schedule};
use crate::ids::SessionId;
use crate::plan::{Seat, SeatingPlan};
use crate::seats::{SeatMap, SeatState};
use crate::setup::VenueSetup;
use crate::ticket_error::TicketError;
use crate::tree::TicketServer;
use crate::venue::Venue;
use crate::venue::bookings::BookingChannel;
use crate::wire::BookingRequest;

pub(super) const PATH: &str = "/book";
const LISTED_MAX: usize = 500;

#[derive(Template)]
#[template(path = "public.html")]
struct PublicTemplate<'a> {
    l10n: &'a Localizer,
    title: &'a str,
    refusal: Option<&'a HttpError>,
    /// Each part is HTML.
    parts: &'a [String],
}

fn render(l10n: &Localizer, title: &str, refusal: Option<&HttpError>, parts: &[String]) -> HttpResult {
    let page = PublicTemplate { l10n, title, refusal, parts }.render().map_err(HttpError::internal)?;
    let mut answer = HttpResponse::build(refusal.map_or(actix_web::http::StatusCode::OK, HttpError::status));
    Ok(answer.insert_header(ContentType::html()).insert_header((header::CACHE_CONTROL, "no-store")).body(page))
}

/// Refuses unless the set-up allows public booking. Returns the texts in the visitor's language.
async fn require_open(server: &TicketServer, request: &HttpRequest) -> Result<Localizer, HttpError> {
    let l10n = crate::localizer(Language::of(request)).for_page();
    let is_open = server.run(&l10n, |venue, _| Ok(venue.programme().setup.public_percent > 0)).await?;
    if is_open { Ok(l10n) } else { Err(HttpError::no_such_page()) }
}

/// Customers see only what they can have, and what they cannot.
fn public_map(venue: &Venue, id: SessionId) -> Result<SeatMap, TicketError> {
    let (session, plan) = venue.session(id)?;
    let map = venue.map(id)?;
    let setup = venue.programme().setup.clone();
    let is_priced: Vec<bool> =
        plan.zones.iter().map(|zone| !setup.tariffs(&session.scale, &zone.name).is_empty()).collect();
    let letter = |(seat, letter): (&Seat, char)| match letter {
        'f' if is_priced[usize::from(seat.zone)] => letter,
        '-' => letter,
        _ => SeatState::Sold.letter(),
    };
    Ok(SeatMap(plan.seats.iter().zip(map.0.chars()).map(letter).collect()))
}

pub(super) async fn list(server: Data<TicketServer>, request: HttpRequest) -> HttpResult {
    let l10n = require_open(&server, &request).await?;
    let (programme, now) = server.run(&l10n, |venue, now| Ok((venue.programme(), now))).await?;
    let sessions = programme
        .sessions_on_sale(now)
        .into_iter()
        .filter(|(_, session)| now.naive_local() < programme.setup.released(session.starts));
    let table = TableOf::new(l10n.tr("book-title"), sessions.take(LISTED_MAX))
        .text(l10n.tr("column-starts"), |(id, session)| Cell::link(l10n.moment(session.starts), format!("{PATH}/{id}")))
        .text(l10n.tr("column-show"), |(_, session)| Cell::text(&session.show).tone("wide"))
        .text(l10n.tr("column-hall"), |(_, session)| programme.hall_name(session.hall).to_owned());
    render(&l10n, &l10n.tr("book-title"), None, &[table.or(l10n.tr("schedule-none")).to_string()])
}

async fn render_session(
    server: &TicketServer,
    l10n: &Localizer,
    id: SessionId,
    sent: &FormData,
    refusal: Option<&HttpError>,
) -> HttpResult {
    let found = server.run(l10n, move |venue, now| {
        let programme = venue.programme();
        let plan = venue.plan_of(id)?.clone();
        Ok((programme.on_sale(id, now)?.clone(), plan, public_map(venue, id)?, programme))
    });
    let (session, plan, map, programme) = found.await?;

    let here = format!("{PATH}/{id}");
    let setup = &*programme.setup;
    let live = Some((format!("{here}/seats"), map));
    let prices = Some((setup, session.scale.as_str()));
    let picture = PlanTemplate {
        l10n,
        plan: &plan,
        live,
        states: &[SeatState::Free],
        is_for_manager: false,
        prices,
        chosen: text(sent, SEATS),
    };

    let collected_by = l10n.moment(setup.collected_by(session.starts, server.clock.now()));
    let form = Form::post("", here, vec![button("book", l10n.tr("book-do"))])
        .hidden(SEATS, "")
        .hidden("id", Uuid::from_u128(rand::random()).to_string())
        .note(l10n.tr_with("book-help", [("time", collected_by.into())]))
        .fields(booking_fields(l10n, setup, &session.scale, &plan, sent));
    let parts = [picture.html()?, form.html(l10n).map_err(HttpError::internal)?];
    render(l10n, &schedule::title(l10n, &session), refusal, &parts)
}

fn booking_fields(
    l10n: &Localizer,
    setup: &VenueSetup,
    scale: &str,
    plan: &SeatingPlan,
    sent: &FormData,
) -> Vec<Field> {
    let single_prices = setup.prices.iter().filter(|price| price.scale == scale && price.least.is_none());
    let tariffs = single_prices.map(|price| &price.tariff);

    let mut zones = vec![choice("", l10n.tr("book-any-zone"))];
    for (_, zone) in plan.zones_in_use() {
        if !setup.tariffs(scale, &zone.name).is_empty() {
            zones.push(choice(&zone.name, &zone.name));
        }
    }

    vec![
        Field::new("count", l10n.tr("book-count"), FieldKind::Whole).optional().with(text(sent, "count")),
        Field::new("zone", l10n.tr("column-zone"), FieldKind::Choice(zones)).with(text(sent, "zone")),
        Field::new("tariff", l10n.tr("column-tariff"), choices(tariffs)).with(text(sent, "tariff")),
        Field::new("name", l10n.tr("book-name"), FieldKind::Text).with(text(sent, "name")),
    ]
}

pub(super) async fn page(server: Data<TicketServer>, request: HttpRequest, id: Path<SessionId>) -> HttpResult {
    render_session(&server, &require_open(&server, &request).await?, *id, &FormData::new(), None).await
}

pub(super) async fn seats(server: Data<TicketServer>, request: HttpRequest, id: Path<SessionId>) -> HttpResult {
    let l10n = require_open(&server, &request).await?;
    Ok(HttpResponse::Ok().json(server.run(&l10n, move |venue, _| public_map(venue, *id)).await?))
}

#[derive(Deserialize)]
pub(super) struct BookingForm {
    #[serde(deserialize_with = "parsed")]
    id: Option<Uuid>,
    seats: String,
    /// If no seats are chosen, this many of the best ones in `zone` are taken.
    #[serde(deserialize_with = "parsed")]
    count: Option<usize>,
    zone: String,
    tariff: String,
    name: String,
}

pub(super) async fn book(
    server: Data<TicketServer>,
    request: HttpRequest,
    id: Path<SessionId>,
    FormBody(form): FormBody<Lenient<BookingForm>>,
) -> HttpResult {
    let l10n = require_open(&server, &request).await?;
    let booking = BookingRequest {
        id: form.id.ok_or_else(HttpError::no_such_page)?,
        session: *id,
        seats: picture::chosen(&form.seats).into_iter().map(|seat| (seat, form.tariff.clone())).collect(),
        count: form.count.unwrap_or(0),
        zone: form.zone.clone(),
        tariff: form.tariff.clone(),
        name: form.name.clone(),
        visitor: Some(web::client::address(&request)),
    };
    match server.run(&l10n, move |venue, now| venue.book(booking, BookingChannel::Public, now)).await {
        Ok(booking) => Ok(redirect(&format!("/booking/{}", booking.id))),
        Err(refusal) => render_session(&server, &l10n, *id, &form.pairs, Some(&refusal)).await,
    }
}

pub(super) async fn booking(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> HttpResult {
    let l10n = require_open(&server, &request).await?;
    let id = *id;
    let booking = match server.run(&l10n, move |venue, _| venue.booking(id)).await {
        Ok(booking) => booking,
        Err(refusal) => return render(&l10n, &l10n.tr("book-title"), Some(&refusal), &[]),
    };

    let mut table = TableOf::new(l10n.tr("column-seats"), &booking.tickets)
        .text(l10n.tr("ticket"), |ticket| Cell::text(ticket.name(&l10n)).tone("wide"))
        .number(l10n.tr("column-price"), |ticket| l10n.money(ticket.price))
        .or(String::new());
    table.totals = vec![l10n.tr("total"), l10n.money(booking.tickets.iter().map(|ticket| ticket.price).sum::<Money>())];

    let cancel = button("cancel", l10n.tr("book-cancel")).asks(l10n.tr("book-cancel-sure"));
    let note = l10n.tr_with("book-done", [("name", booking.name.into()), ("time", l10n.moment(booking.until).into())]);
    let form =
        Form::post("", format!("/booking/{id}"), vec![cancel]).note(note).html(&l10n).map_err(HttpError::internal)?;
    let title = l10n.tr_with("booking", [("number", booking.number.to_string().into())]);
    render(&l10n, &title, None, &[table.to_string(), form])
}

pub(super) async fn cancel(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> HttpResult {
    let l10n = require_open(&server, &request).await?;
    server.run(&l10n, move |venue, now| Ok(venue.cancel_booking(*id, "web", now).ok())).await?;
    Ok(redirect(PATH))
}
