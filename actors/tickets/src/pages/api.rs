//! The interface for web sites and agents, described in `docs/guides/tickets.md`.

use actix_web::http::header::AUTHORIZATION;
use actix_web::web::{Data, Path};
use actix_web::{HttpRequest, HttpResponse};
use data_encoding::HEXLOWER;
use domain::money::Money;
use serde_json::{Value, json};
use uuid::Uuid;
use web::body::Json;
use web::http_error::{HttpError, HttpResult};
use web::texts::Language;

use crate::VenueTime;
use crate::programme::{Session, SessionId};
use crate::ticket::Ticket;
use crate::ticket_error::{TicketError, ensure};
use crate::tree::TicketServer;
use crate::venue::Venue;
use crate::venue::bookings::{Booking, BookingChannel, BookingRequest};

/// Runs the step for the agent whose token is shown or, without a token, for the public.
async fn answer(
    server: &TicketServer,
    request: &HttpRequest,
    step: impl FnOnce(&mut Venue, BookingChannel, VenueTime) -> Result<Value, TicketError> + Send + 'static,
) -> HttpResult {
    let channel = match request.headers().get(AUTHORIZATION) {
        None => Some(BookingChannel::Public),
        Some(shown) => {
            let hash = blake3::hash(shown.as_bytes().strip_prefix(b"Bearer ").unwrap_or_default());
            server.agents.iter().find(|(_, known)| **known == hash).map(|(name, _)| BookingChannel::Agent(name.clone()))
        }
    };
    let l10n = crate::localizer(Language::En);
    let done = server.run(&l10n, move |venue, now| {
        let channel =
            channel.filter(|channel| *channel != BookingChannel::Public || venue.programme().setup.public_percent > 0);
        channel.map(|channel| step(venue, channel, now)).transpose()
    });
    let done = done.await.and_then(|done| done.ok_or_else(|| HttpError::sign_in_needed(request)));
    Ok(HttpResponse::Ok().json(done.map_err(HttpError::as_json)?))
}

fn of_booking(Booking { id, number, name, until, tickets, .. }: Booking) -> Value {
    let seat = |it: &Ticket| json!({ "seat": it.grant.seat, "section": it.section, "row": it.row, "number": it.seat, "tariff": it.tariff, "price": it.price });
    let total = tickets.iter().map(|ticket| ticket.price).sum::<Money>();
    let session = tickets.first().map(|ticket| ticket.grant.session);
    json!({ "id": id, "number": number, "name": name, "session": session, "until": until, "total": total, "seats": Value::from_iter(tickets.iter().map(seat)) })
}

pub(super) async fn sessions(server: Data<TicketServer>, request: HttpRequest) -> HttpResult {
    answer(&server, &request, |venue, _, now| {
        let programme = venue.programme();
        let session = |(id, it): (SessionId, &Session)| json!({ "id": id, "show": it.show, "hall": programme.hall_name(it.hall), "starts": it.starts, "ends": it.ends });
        Ok(programme.coming(now).into_iter().map(session).collect())
    })
    .await
}

pub(super) async fn seats(server: Data<TicketServer>, request: HttpRequest, id: Path<SessionId>) -> HttpResult {
    answer(&server, &request, move |venue, channel, now| {
        let programme = venue.programme();
        let plan = venue.session(*id)?.1;
        let scale = &programme.on_sale(*id, now)?.scale;
        let tariffs: Vec<_> = plan.zones.iter().map(|zone| programme.setup.tariffs(scale, &zone.name)).collect();
        let open = venue.open_to(*id, &channel)?.into_iter().map(|number| (number, &plan.seats[number as usize]));
        let seats = open.filter(|(_, seat)| !tariffs[usize::from(seat.zone)].is_empty()).map(|(number, it)| {
            json!({ "seat": number, "section": plan.section_of(it), "row": it.row, "number": it.number, "zone": plan.zone_of(it).name, "x": it.x, "y": it.y })
        });
        let prices = plan.zones.iter().zip(&tariffs).flat_map(|(zone, tariffs)| {
            tariffs.iter().map(|it| json!({ "zone": zone.name, "tariff": it.tariff, "price": it.price, "least": it.least }))
        });
        Ok(json!({ "prices": Value::from_iter(prices), "seats": Value::from_iter(seats) }))
    })
    .await
}

pub(super) async fn book(
    server: Data<TicketServer>,
    request: HttpRequest,
    Json(wish): Json<BookingRequest>,
) -> HttpResult {
    let wish = BookingRequest { visitor: Some(web::client::address(&request)), ..wish };
    answer(&server, &request, move |venue, channel, now| {
        ensure(!wish.id.is_nil(), TicketError::NoBooking)?;
        venue.book(wish, channel, now).map(of_booking)
    })
    .await
}

pub(super) async fn booking(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> HttpResult {
    answer(&server, &request, move |venue, _, _| venue.booking(*id).map(of_booking)).await
}

pub(super) async fn cancel(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> HttpResult {
    answer(&server, &request, move |venue, channel, now| {
        let by = if let BookingChannel::Agent(name) = &channel { name } else { "web" };
        venue.cancel_booking(*id, by, now).map(|()| json!({}))
    })
    .await
}

/// Public keys are no secret, so this needs neither a token nor the public page.
pub(super) async fn keys(server: Data<TicketServer>) -> HttpResult {
    let programme = server
        .run(&crate::localizer(Language::En), |venue, _| Ok(venue.programme()))
        .await
        .map_err(HttpError::as_json)?;
    Ok(HttpResponse::Ok().json(Value::from_iter(programme.keys.iter().map(|key| HEXLOWER.encode(key)))))
}
