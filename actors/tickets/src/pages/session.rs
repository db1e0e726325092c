//! One session: its sales live on the plan, blocks, quotas and allotments, its reservations, and a seat's history.

use std::collections::BTreeSet;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use domain::ids::TillId;
use strum::VariantArray;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::refusal::Refusal;
use web::report::Rows;
use web::sheet::{Section, Sheet, Told, seen_at};

use super::picture::{self, Picture, SEATS};
use super::{Answer, Manager, choices, schedule};
use crate::plan::SeatNo;
use crate::programme::SessionId;
use crate::refusal::{Refusal as Refused, ensure};
use crate::reports;
use crate::seats::{Mark, SeatState};
use crate::venue::bookings::Channel;

async fn draw(page: &Manager, id: SessionId, seat: Option<SeatNo>, told: Told) -> Answer {
    let (words, here) = (&page.words, format!("{}/{id}", schedule::PATH));
    let found = page.run(words, move |venue, _| {
        let (session, plan) = venue.session(id)?;
        Ok((session.clone(), plan.clone(), venue.map(id)?, venue.bookings_of(id), venue.programme(), venue.holdings()))
    });
    let (session, plan, map, bookings, programme, tills) = found.await?;
    let mut sections = Vec::new();
    if let Some(seat) = seat {
        let history = reports::history(&page.database.reader, (id, seat)).await.map_err(Refusal::failed)?;
        let title = words.with("session-history-of", [("name", plan.name_of(seat).into())]);
        sections.push(Section::new(title).table(words, &history, &words.say("session-history-none"), |_| None));
    }

    let mut seats = Section::new(programme.hall_name(session.hall)).note(words.say("session-help"));
    let (live, prices) = (Some((format!("{here}/seats"), map)), Some((&*programme.setup, session.scale.as_str())));
    let chosen = text(&told.filled, SEATS);
    seats.html =
        Picture { words, plan: &plan, live, states: SeatState::VARIANTS, is_for_manager: true, prices, chosen }
            .html()?;
    let named = |key: &str, name: String| {
        choice(format!("{key}:{name}"), words.with(&format!("session-for-{key}"), [("name", name.into())]))
    };
    let tills = tills.keys().map(|till| named("till", till.to_string()));
    let agents = page.agents.keys().map(|agent| named("agent", agent.clone()));
    let zones = std::iter::once(choice("", words.say("session-chosen")))
        .chain(plan.zones_in_use().map(|(_, it)| choice(&it.name, &it.name)));
    let fields = vec![
        Field::new("zone", words.say("session-which"), Kind::Choice(zones.collect())),
        Field::new("count", words.say("session-count"), Kind::Whole).optional(),
        Field::new(
            "for",
            words.say("session-for"),
            Kind::Choice([named("nobody", String::new())].into_iter().chain(tills).chain(agents).collect()),
        ),
    ];
    let buttons = ["keep", "release", "history"].map(|name| button(name, words.say(&format!("session-{name}"))));
    seats.forms.push(Form::post("", &here, buttons.into()).hidden(SEATS, "").fields(fields));

    let table = Rows::new(&bookings)
        .text("number", |it| it.number)
        .text("customer", |it| it.name.clone())
        .text("seats", |it| it.tickets.iter().map(|it| plan.name_of(it.grant.seat)).collect::<Vec<_>>().join(", "))
        .text("until", |it| words.moment(it.until));
    let mut reserved =
        Section::new(words.say("session-bookings")).table(words, &table.table(), &words.say("none"), |_| None);
    if bookings.iter().any(|booking| booking.channel == Channel::Public) {
        let cancel = |value, label| button(value, words.say(label)).asks(words.say("session-cancel-public-sure"));
        reserved.forms.push(Form::post(
            "",
            &here,
            vec![
                cancel("cancel_public", "session-cancel-public"),
                cancel("cancel_all_public", "session-cancel-all-public"),
            ],
        ));
    }

    let mut changes = Section::new(words.say("session-changes"));
    if session.scale.is_empty() {
        seats.note = words.say("session-revived");
    }
    let scale =
        Field::new("scale", words.say("column-scale"), choices(programme.setup.prices.iter().map(|it| &it.scale)));
    changes
        .forms
        .push(Form::post("", &here, vec![button("scale", words.say("save"))]).fields(vec![scale.with(&session.scale)]));
    let cancel = button("cancel", words.say("session-cancel")).asks(words.say("session-cancel-sure"));
    changes.forms.push(Form::post("", &here, vec![cancel]));
    sections.extend([seats, reserved].into_iter().chain((!session.is_cancelled).then_some(changes)));
    page.draw_sheet(&schedule::title(words, &session), schedule::PATH, &Sheet { told, sections, ..Sheet::default() })
}

pub(super) async fn page(page: Manager, id: Path<SessionId>, query: Query<Filled>) -> Answer {
    let done = text(&query, "done");
    let done =
        (!done.is_empty()).then(|| if done == "release" { page.say("session-released") } else { page.say("saved") });
    draw(&page, *id, text(&query, "seat").parse().ok(), Told::done(done)).await
}

pub(super) async fn seats(page: Manager, id: Path<SessionId>) -> Answer {
    Ok(HttpResponse::Ok().json(page.run(&page.words, move |venue, _| venue.map(*id)).await?))
}

pub(super) async fn act(page: Manager, id: Path<SessionId>, Sent(sent): Sent<Filled>) -> Answer {
    let (id, by, form) = (*id, page.visitor.name.clone(), sent.clone());
    let mark = match text(&sent, "for").split_once(':').unwrap_or_default() {
        ("till", till) => till.parse().map_or(Mark::Blocked, |till| Mark::Allotted(TillId(till))),
        ("agent", name) if page.agents.contains_key(name) => Mark::Quota(name.to_owned()),
        _ => Mark::Blocked,
    };
    let done = page.run(&page.words, move |venue, now| {
        let (action, zone, plan, map) =
            (text(&form, ACTION), text(&form, "zone"), venue.session(id)?.1.clone(), venue.map(id)?);
        let mut seats = picture::chosen(&form);
        if seats.is_empty() {
            let is_meant = |seat: &SeatNo| {
                let is_of_zone = plan.seat(*seat).is_some_and(|seat| plan.zone_of(seat).name == zone);
                is_of_zone
                    && map
                        .state(*seat)
                        .is_some_and(|it| it != SeatState::Sold && (it == SeatState::Free) == (action == "keep"))
            };
            let count = text(&form, "count").parse().unwrap_or(usize::MAX);
            seats = (0..plan.seats.len() as SeatNo).filter(is_meant).take(count).collect::<BTreeSet<_>>();
        }
        ensure(
            !seats.is_empty() || ["scale", "cancel", "cancel_public", "cancel_all_public"].contains(&action),
            Refused::NoSeat,
        )?;
        match action {
            "keep" => venue.mark(id, &seats, &mark, &by, now)?,
            "release" => venue.unmark(id, &seats, &by, now),
            "scale" => venue.set_scale(id, text(&form, "scale").to_owned(), now)?,
            "cancel_public" => venue.cancel_public_bookings(Some(id), &by, now)?,
            "cancel_all_public" => venue.cancel_public_bookings(None, &by, now)?,
            "cancel" => venue.cancel_session(id, &by, now)?,
            _ => return Ok(format!("seat={}", seats.first().unwrap_or(&0))),
        }
        Ok(format!("done={action}"))
    });
    match done.await {
        Ok(query) => Ok(seen_at(&format!("{}/{id}?{query}", schedule::PATH))),
        Err(refusal) => draw(&page, id, None, Told::refused(refusal, sent)).await,
    }
}
