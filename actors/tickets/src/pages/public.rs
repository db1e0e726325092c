//! The customers' pages: choose a session and seats, and get a number to pay with at the box office.

use actix_web::http::header::{self, ContentType};
use actix_web::web::{Data, Path};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use domain::money::Money;
use uuid::Uuid;
use web::body::Form as Sent;
use web::forms::{Field, Filled, Form, Kind, button, choice, text};
use web::refusal::Refusal;
use web::sheet::seen_at;
use web::table::{Cell, TableOf};
use web::texts::{Language, Words};

use super::picture::{self, Picture, SEATS};
use super::{Answer, choices, schedule};
use crate::programme::SessionId;
use crate::refusal::Refusal as Refused;
use crate::seats::{SeatMap, SeatState};
use crate::tree::TicketServer;
use crate::venue::Venue;
use crate::venue::bookings::{Channel, Wish};

pub(super) const PATH: &str = "/book";
const LISTED_MAX: usize = 500;

#[derive(Template)]
#[template(path = "public.html")]
struct Public<'a> {
    words: &'a Words,
    title: &'a str,
    refusal: Option<&'a Refusal>,
    /// HTML.
    parts: &'a [String],
}

fn draw(words: &Words, title: &str, refusal: Option<&Refusal>, parts: &[String]) -> Answer {
    let page = Public { words, title, refusal, parts }.render().map_err(Refusal::failed)?;
    let mut answer = HttpResponse::build(refusal.map_or(actix_web::http::StatusCode::OK, Refusal::status));
    Ok(answer.insert_header(ContentType::html()).insert_header((header::CACHE_CONTROL, "no-store")).body(page))
}

async fn open(server: &TicketServer, request: &HttpRequest) -> Result<Words, Refusal> {
    let words = crate::words(Language::of(request));
    let is_open = server.run(&words, |venue, _| Ok(venue.programme().setup.public_percent > 0)).await?;
    if is_open { Ok(words) } else { Err(Refusal::no_such_page()) }
}

/// Customers see only what they can have, and what they cannot.
fn public_map(venue: &Venue, id: SessionId) -> Result<SeatMap, Refused> {
    let ((session, plan), map, setup) = (venue.session(id)?, venue.map(id)?, venue.programme().setup.clone());
    let is_priced: Vec<bool> =
        plan.zones.iter().map(|zone| !setup.tariffs(&session.scale, &zone.name).is_empty()).collect();
    let letter = |(seat, letter): (&crate::plan::Seat, char)| match letter {
        'f' if is_priced[usize::from(seat.zone)] => letter,
        '-' => letter,
        _ => SeatState::Sold.letter(),
    };
    Ok(SeatMap(plan.seats.iter().zip(map.0.chars()).map(letter).collect()))
}

pub(super) async fn list(server: Data<TicketServer>, request: HttpRequest) -> Answer {
    let words = open(&server, &request).await?;
    let (programme, now) = server.run(&words, |venue, now| Ok((venue.programme(), now))).await?;
    let sessions = programme.coming(now).into_iter().filter(|(_, it)| now.naive_local() < programme.setup.released(it));
    let table = TableOf::new(words.say("book-title"), sessions.take(LISTED_MAX))
        .text(words.say("column-starts"), |(id, it)| Cell::link(words.moment(it.starts), format!("{PATH}/{id}")))
        .text(words.say("column-show"), |(_, it)| Cell::text(&it.show).tone("wide"))
        .text(words.say("column-hall"), |(_, it)| programme.hall_name(it.hall).to_owned());
    draw(&words, &words.say("book-title"), None, &[table.or(words.say("schedule-none")).to_string()])
}

async fn draw_session(
    server: &TicketServer,
    words: &Words,
    id: SessionId,
    sent: &Filled,
    refusal: Option<&Refusal>,
) -> Answer {
    let found = server.run(words, move |venue, now| {
        let (programme, plan) = (venue.programme(), venue.session(id)?.1.clone());
        Ok((programme.on_sale(id, now)?.clone(), plan, public_map(venue, id)?, programme))
    });
    let (session, plan, map, programme) = found.await?;
    let (here, setup) = (format!("{PATH}/{id}"), &*programme.setup);
    let (live, prices) = (Some((format!("{here}/seats"), map)), Some((setup, session.scale.as_str())));
    let picture = Picture {
        words,
        plan: &plan,
        live,
        states: &[SeatState::Free],
        is_for_manager: false,
        prices,
        chosen: text(sent, SEATS),
    };
    let tariffs = setup.prices.iter().filter(|it| it.scale == session.scale && it.least.is_none()).map(|it| &it.tariff);
    let zones =
        plan.zones_in_use().map(|(_, zone)| zone).filter(|zone| !setup.tariffs(&session.scale, &zone.name).is_empty());
    let zones =
        std::iter::once(choice("", words.say("book-any-zone"))).chain(zones.map(|it| choice(&it.name, &it.name)));
    let fields = [
        Field::new("count", words.say("book-count"), Kind::Whole).optional(),
        Field::new("zone", words.say("column-zone"), Kind::Choice(zones.collect())),
        Field::new("tariff", words.say("column-tariff"), choices(tariffs)),
        Field::new("name", words.say("book-name"), Kind::Text),
    ];
    let fields = fields.map(|field| {
        let typed = text(sent, &field.name);
        field.with(typed)
    });
    let form = Form::post("", here, vec![button("book", words.say("book-do"))])
        .hidden(SEATS, "")
        .hidden("id", Uuid::from_u128(rand::random()).to_string());
    let form = form
        .note(
            words.with("book-help", [("time", words.moment(setup.collected_by(&session, server.clock.now())).into())]),
        )
        .fields(fields.into());
    draw(
        words,
        &schedule::title(words, &session),
        refusal,
        &[picture.html()?, form.html(words).map_err(Refusal::failed)?],
    )
}

pub(super) async fn page(server: Data<TicketServer>, request: HttpRequest, id: Path<SessionId>) -> Answer {
    draw_session(&server, &open(&server, &request).await?, *id, &Filled::new(), None).await
}

pub(super) async fn seats(server: Data<TicketServer>, request: HttpRequest, id: Path<SessionId>) -> Answer {
    let words = open(&server, &request).await?;
    Ok(HttpResponse::Ok().json(server.run(&words, move |venue, _| public_map(venue, *id)).await?))
}

pub(super) async fn book(
    server: Data<TicketServer>,
    request: HttpRequest,
    id: Path<SessionId>,
    Sent(sent): Sent<Filled>,
) -> Answer {
    let (words, of) = (open(&server, &request).await?, |name| text(&sent, name).to_owned());
    let wish = Wish {
        id: of("id").parse().map_err(|_| Refusal::no_such_page())?,
        session: *id,
        seats: picture::chosen(&sent).into_iter().map(|seat| (seat, of("tariff"))).collect(),
        count: of("count").parse().unwrap_or(0),
        zone: of("zone"),
        tariff: of("tariff"),
        name: of("name"),
        visitor: Some(web::client::address(&request)),
    };
    match server.run(&words, move |venue, now| venue.book(wish, Channel::Public, now)).await {
        Ok(booking) => Ok(seen_at(&format!("/booking/{}", booking.id))),
        Err(refusal) => draw_session(&server, &words, *id, &sent, Some(&refusal)).await,
    }
}

pub(super) async fn booking(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> Answer {
    let (words, id) = (open(&server, &request).await?, *id);
    let booking = match server.run(&words, move |venue, _| venue.booking(id)).await {
        Ok(booking) => booking,
        Err(refusal) => return draw(&words, &words.say("book-title"), Some(&refusal), &[]),
    };
    let mut table = TableOf::new(words.say("column-seats"), &booking.tickets)
        .text(words.say("ticket"), |ticket| Cell::text(ticket.name(&words)).tone("wide"))
        .number(words.say("column-price"), |ticket| words.money(ticket.price))
        .or(String::new());
    table.totals = vec![words.say("total"), words.money(booking.tickets.iter().map(|it| it.price).sum::<Money>())];
    let cancel = button("cancel", words.say("book-cancel")).asks(words.say("book-cancel-sure"));
    let note = words.with("book-done", [("name", booking.name.into()), ("time", words.moment(booking.until).into())]);
    let form =
        Form::post("", format!("/booking/{id}"), vec![cancel]).note(note).html(&words).map_err(Refusal::failed)?;
    draw(
        &words,
        &words.with("booking", [("number", booking.number.to_string().into())]),
        None,
        &[table.to_string(), form],
    )
}

pub(super) async fn cancel(server: Data<TicketServer>, request: HttpRequest, id: Path<Uuid>) -> Answer {
    let words = open(&server, &request).await?;
    server.run(&words, move |venue, now| Ok(venue.cancel_booking(*id, "web", now).ok())).await.map(|_| seen_at(PATH))
}
