//! One session: its sales live on the plan, blocks, quotas and allotments, its reservations, and a seat's history.

use std::collections::BTreeSet;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use domain::ids::TillId;
use strum::VariantArray;
use web::body::FormBody;
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;

use super::picture::{self, PlanTemplate, SEATS};
use super::{ManagerPage, choices, schedule};
use crate::plan::SeatNo;
use crate::programme::SessionId;
use crate::reports;
use crate::seats::{SeatMark, SeatState};
use crate::ticket_error::{TicketError, ensure};
use crate::venue::bookings::BookingChannel;

async fn render(page: &ManagerPage, id: SessionId, seat: Option<SeatNo>, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let here = format!("{}/{id}", schedule::PATH);
    let found = page.run(l10n, move |venue, _| {
        let (session, plan) = venue.session(id)?;
        Ok((session.clone(), plan.clone(), venue.map(id)?, venue.bookings_of(id), venue.programme(), venue.holdings()))
    });
    let (session, plan, map, bookings, programme, tills) = found.await?;
    let mut sections = Vec::new();
    if let Some(seat) = seat {
        let history = reports::history(&page.database.reader, (id, seat)).await.map_err(HttpError::internal)?;
        let title = l10n.tr_with("session-history-of", [("name", plan.name_of(seat).into())]);
        sections.push(Section::new(title).table(l10n, &history, &l10n.tr("session-history-none"), |_| None));
    }

    let mut seats = Section::new(programme.hall_name(session.hall)).note(l10n.tr("session-help"));
    let live = Some((format!("{here}/seats"), map));
    let prices = Some((&*programme.setup, session.scale.as_str()));
    let chosen = text(&flash.form_data, SEATS);
    seats.html =
        PlanTemplate { l10n, plan: &plan, live, states: SeatState::VARIANTS, is_for_manager: true, prices, chosen }
            .html()?;
    let named = |key: &str, name: String| {
        choice(format!("{key}:{name}"), l10n.tr_with(&format!("session-for-{key}"), [("name", name.into())]))
    };
    let tills = tills.keys().map(|till| named("till", till.to_string()));
    let agents = page.agents.keys().map(|agent| named("agent", agent.clone()));
    let zones = std::iter::once(choice("", l10n.tr("session-chosen")))
        .chain(plan.zones_in_use().map(|(_, it)| choice(&it.name, &it.name)));
    let fields = vec![
        Field::new("zone", l10n.tr("session-which"), FieldKind::Choice(zones.collect())),
        Field::new("count", l10n.tr("session-count"), FieldKind::Whole).optional(),
        Field::new(
            "for",
            l10n.tr("session-for"),
            FieldKind::Choice([named("nobody", String::new())].into_iter().chain(tills).chain(agents).collect()),
        ),
    ];
    let buttons = ["keep", "release", "history"].map(|name| button(name, l10n.tr(&format!("session-{name}"))));
    seats.forms.push(Form::post("", &here, buttons.into()).hidden(SEATS, "").fields(fields));

    let table = ReportBuilder::new(&bookings)
        .text("number", |booking| booking.number)
        .text("customer", |booking| booking.name.clone())
        .text("seats", |it| {
            it.tickets.iter().map(|ticket| plan.name_of(ticket.grant.seat)).collect::<Vec<_>>().join(", ")
        })
        .text("until", |booking| l10n.moment(booking.until));
    let mut reserved =
        Section::new(l10n.tr("session-bookings")).table(l10n, &table.table(), &l10n.tr("none"), |_| None);
    if bookings.iter().any(|booking| booking.channel == BookingChannel::Public) {
        let cancel = |value, label| button(value, l10n.tr(label)).asks(l10n.tr("session-cancel-public-sure"));
        reserved.forms.push(Form::post(
            "",
            &here,
            vec![
                cancel("cancel_public", "session-cancel-public"),
                cancel("cancel_all_public", "session-cancel-all-public"),
            ],
        ));
    }

    let mut changes = Section::new(l10n.tr("session-changes"));
    if session.scale.is_empty() {
        seats.note = l10n.tr("session-revived");
    }
    let scale =
        Field::new("scale", l10n.tr("column-scale"), choices(programme.setup.prices.iter().map(|price| &price.scale)));
    changes
        .forms
        .push(Form::post("", &here, vec![button("scale", l10n.tr("save"))]).fields(vec![scale.with(&session.scale)]));
    let cancel = button("cancel", l10n.tr("session-cancel")).asks(l10n.tr("session-cancel-sure"));
    changes.forms.push(Form::post("", &here, vec![cancel]));
    sections.extend([seats, reserved].into_iter().chain((!session.is_cancelled).then_some(changes)));
    page.render_sheet(
        &schedule::title(l10n, &session),
        schedule::PATH,
        &PageLayout { flash, sections, ..PageLayout::default() },
    )
}

pub(super) async fn page(page: ManagerPage, id: Path<SessionId>, query: Query<FormData>) -> HttpResult {
    let done = text(&query, "done");
    let done =
        (!done.is_empty()).then(|| if done == "release" { page.tr("session-released") } else { page.tr("saved") });
    render(&page, *id, text(&query, "seat").parse().ok(), Flash::done(done)).await
}

pub(super) async fn seats(page: ManagerPage, id: Path<SessionId>) -> HttpResult {
    Ok(HttpResponse::Ok().json(page.run(&page.l10n, move |venue, _| venue.map(*id)).await?))
}

pub(super) async fn act(page: ManagerPage, id: Path<SessionId>, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let id = *id;
    let by = page.principal.name.clone();
    let form = sent.clone();
    let mark = match text(&sent, "for").split_once(':').unwrap_or_default() {
        ("till", till) => till.parse().map_or(SeatMark::Blocked, |till| SeatMark::Allotted(TillId(till))),
        ("agent", name) if page.agents.contains_key(name) => SeatMark::Quota(name.to_owned()),
        _ => SeatMark::Blocked,
    };
    let done = page.run(&page.l10n, move |venue, now| {
        let action = text(&form, ACTION);
        let zone = text(&form, "zone");
        let plan = venue.session(id)?.1.clone();
        let map = venue.map(id)?;
        let mut seats = picture::chosen(&form);
        if seats.is_empty() {
            let is_meant = |seat: &SeatNo| {
                let is_of_zone = plan.seat(*seat).is_some_and(|seat| plan.zone_of(seat).name == zone);
                is_of_zone
                    && map.state(*seat).is_some_and(|state| {
                        state != SeatState::Sold && (state == SeatState::Free) == (action == "keep")
                    })
            };
            let count = text(&form, "count").parse().unwrap_or(usize::MAX);
            seats = (0..plan.seats.len() as SeatNo).filter(is_meant).take(count).collect::<BTreeSet<_>>();
        }
        ensure(
            !seats.is_empty() || ["scale", "cancel", "cancel_public", "cancel_all_public"].contains(&action),
            TicketError::NoSeat,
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
        Ok(query) => Ok(redirect(&format!("{}/{id}?{query}", schedule::PATH))),
        Err(refusal) => render(&page, id, None, Flash::refused(refusal, sent)).await,
    }
}
