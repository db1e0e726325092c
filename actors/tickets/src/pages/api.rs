//! The interface for web sites and agents, described in `docs/guides/tickets.md`.

mod sales;

use actix_web::HttpRequest;
use actix_web::http::header::AUTHORIZATION;
use actix_web::web::{Data, Path};
use chrono::NaiveDateTime;
use data_encoding::HEXLOWER;
use domain::money::Money;
use schemars::JsonSchema;
use serde::Serialize;
use uuid::Uuid;
use web::body::Json;
use web::http_error::{HttpError, ProblemBody};
use web::openapi::operation::OperationDoc;
use web::routes::GuardedRoute;
use web::routes::api::{EmptyObject, JsonResponse, JsonResult, delete, get, post};
use web::texts::Language;

use crate::VenueTime;
use crate::ids::SessionId;
use crate::plan::SeatNo;
use crate::programme::Session;
use crate::seats::BookingNo;
use crate::ticket::Ticket;
use crate::ticket_error::{TicketError, ensure};
use crate::tree::TicketServer;
use crate::venue::Venue;
use crate::venue::bookings::{Booking, BookingChannel};
use crate::wire::BookingRequest;

pub(super) fn routes() -> impl Iterator<Item = GuardedRoute> {
    // The caller chooses the id of a booking or a sale, and a repeat finds it.
    let selling = [
        get("/api/v1/tickets/sessions", None, sessions, "The coming sessions."),
        get("/api/v1/tickets/sessions/{id}", None, seats, "The free seats of a session, and their prices."),
        post("/api/v1/tickets/bookings", None, book, "Book seats.").repeatable(),
        get("/api/v1/tickets/bookings/{id}", None, booking, "One booking."),
        delete("/api/v1/tickets/bookings/{id}", None, cancel, "Cancel a booking.").repeatable(),
    ];
    let keys = get("/api/v1/tickets/keys", None, keys, "The public keys that sign tickets, in hexadecimal.");
    selling.into_iter().map(|route| route.documented(for_agents)).chain([keys]).chain(sales::routes())
}

fn for_agents(operation: &mut OperationDoc<'_>) {
    operation.note("The public sends no token, and an agent sends its bearer token.");
    operation.response::<ProblemBody<'_>>("401", "An agent's token is needed.");
    operation.response::<ProblemBody<'_>>("409", "The seat is taken.");
    operation.response::<ProblemBody<'_>>("422", "It is not on sale, or there is no such booking.");
}

/// Runs the step for the agent whose token is shown or, without a token, for the public.
async fn answer<T: Serialize + Send + 'static>(
    server: &TicketServer,
    request: &HttpRequest,
    step: impl FnOnce(&mut Venue, BookingChannel, VenueTime) -> Result<T, TicketError> + Send + 'static,
) -> JsonResult<T> {
    let channel = booking_channel(server, request).await?;
    let l10n = crate::localizer(Language::En);
    let response = server.run(&l10n, move |venue, now| match channel {
        BookingChannel::Public if venue.programme().setup.public_percent == 0 => Ok(None),
        channel => step(venue, channel, now).map(Some),
    });
    let response = response.await?.ok_or_else(|| HttpError::sign_in_needed(request))?;
    Ok(JsonResponse::ok(&response))
}

/// Refuses a token that no agent has.
async fn booking_channel(server: &TicketServer, request: &HttpRequest) -> Result<BookingChannel, HttpError> {
    let Some(header) = request.headers().get(AUTHORIZATION) else { return Ok(BookingChannel::Public) };
    let hash = blake3::hash(header.as_bytes().strip_prefix(b"Bearer ").unwrap_or_default());
    let agent = match server.agents.iter().find(|(_, known)| **known == hash) {
        Some((name, _)) => Some(name.clone()),
        None => {
            server.run(&crate::localizer(Language::En), move |venue, _| Ok(venue.agents().with_token(hash))).await?
        }
    };
    agent.map(BookingChannel::Agent).ok_or_else(|| HttpError::sign_in_needed(request))
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Booking")]
struct BookingResponse {
    id: Uuid,
    number: BookingNo,
    name: String,
    session: Option<SessionId>,
    until: NaiveDateTime,
    total: Money,
    seats: Vec<BookedSeat>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct BookedSeat {
    seat: SeatNo,
    section: String,
    row: String,
    number: String,
    tariff: String,
    price: Money,
}

impl From<Ticket> for BookedSeat {
    fn from(Ticket { grant, section, row, seat, tariff, price, .. }: Ticket) -> BookedSeat {
        BookedSeat { seat: grant.seat, section, row, number: seat, tariff, price }
    }
}

fn booking_response(Booking { id, number, name, until, tickets, .. }: Booking) -> BookingResponse {
    let total = tickets.iter().map(|ticket| ticket.price).sum::<Money>();
    let session = tickets.first().map(|ticket| ticket.grant.session);
    BookingResponse {
        id,
        number,
        name,
        session,
        until,
        total,
        seats: tickets.into_iter().map(BookedSeat::from).collect(),
    }
}

/// Its times are the venue's local ones.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ComingSession {
    id: SessionId,
    show: String,
    hall: String,
    starts: NaiveDateTime,
    ends: NaiveDateTime,
    /// This is the start with its offset from UTC.
    starts_at: VenueTime,
}

async fn sessions(server: Data<TicketServer>, request: HttpRequest) -> JsonResult<Vec<ComingSession>> {
    let clock = server.clock.clone();
    answer(&server, &request, move |venue, _, now| {
        let programme = venue.programme();
        let session = |(id, session): (SessionId, &Session)| ComingSession {
            id,
            show: session.show.clone(),
            hall: programme.hall_name(session.hall).to_owned(),
            starts: session.starts,
            ends: session.ends,
            starts_at: clock.instant_from(session.starts),
        };
        Ok(programme.sessions_on_sale(now).into_iter().map(session).collect())
    })
    .await
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct SeatsOnSale {
    prices: Vec<ZonePrice>,
    seats: Vec<FreeSeat>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ZonePrice {
    zone: String,
    tariff: String,
    price: Money,
    /// The tariff needs at least so many tickets. It is null if there is no such limit.
    least: Option<u32>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct FreeSeat {
    seat: SeatNo,
    section: String,
    row: String,
    number: String,
    zone: String,
    x: i32,
    y: i32,
}

async fn seats(server: Data<TicketServer>, request: HttpRequest, id: Path<SessionId>) -> JsonResult<SeatsOnSale> {
    answer(&server, &request, move |venue, channel, now| seats_on_sale(venue, *id, &channel, now)).await
}

fn seats_on_sale(
    venue: &Venue,
    id: SessionId,
    channel: &BookingChannel,
    now: VenueTime,
) -> Result<SeatsOnSale, TicketError> {
    let programme = venue.programme();
    let plan = venue.timetable().plan_of(id)?;
    let scale = &programme.on_sale(id, now)?.scale;
    let tariffs_by_zone: Vec<_> =
        plan.zones.iter().map(|zone| programme.setup.public_tariffs(scale, &zone.name)).collect();

    let mut seats = Vec::new();
    for number in venue.open_to(id, channel)? {
        let seat = &plan.seats[number as usize];
        if tariffs_by_zone[usize::from(seat.zone)].is_empty() {
            continue;
        }
        seats.push(FreeSeat {
            seat: number,
            section: plan.section_of(seat).to_owned(),
            row: seat.row.clone(),
            number: seat.number.clone(),
            zone: plan.zone_of(seat).name.clone(),
            x: seat.x,
            y: seat.y,
        });
    }

    let mut prices = Vec::new();
    for (zone, tariffs) in plan.zones.iter().zip(&tariffs_by_zone) {
        for listed in tariffs {
            prices.push(ZonePrice {
                zone: zone.name.clone(),
                tariff: listed.tariff.clone(),
                price: listed.price,
                least: listed.least,
            });
        }
    }
    Ok(SeatsOnSale { prices, seats })
}

async fn book(
    server: Data<TicketServer>,
    request: HttpRequest,
    Json(booking): Json<BookingRequest>,
) -> JsonResult<BookingResponse> {
    let booking = BookingRequest { visitor: Some(web::client::address(&request)), ..booking };
    answer(&server, &request, move |venue, channel, now| {
        ensure(!booking.id.is_nil(), TicketError::NoBooking)?;
        venue.book(booking, channel, now).map(booking_response)
    })
    .await
}

async fn booking(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> JsonResult<BookingResponse> {
    answer(&server, &request, move |venue, _, _| venue.bookings().with_id(*id).map(booking_response)).await
}

async fn cancel(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> JsonResult<EmptyObject> {
    answer(&server, &request, move |venue, channel, now| {
        let by = if let BookingChannel::Agent(name) = &channel { name } else { "web" };
        venue.cancel_booking(*id, by, now).map(|()| EmptyObject {})
    })
    .await
}

/// Public keys are no secret, so this needs neither a token nor the public page.
async fn keys(server: Data<TicketServer>) -> JsonResult<Vec<String>> {
    let programme = server.run(&crate::localizer(Language::En), |venue, _| Ok(venue.programme())).await?;
    Ok(JsonResponse::ok(&Vec::from_iter(programme.keys.iter().map(|key| HEXLOWER.encode(key)))))
}
