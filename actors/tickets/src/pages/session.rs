//! One session: its sales live on the plan, blocks, quotas and allotments, its reservations, and a seat's history.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use domain::ids::TillId;
use serde::Deserialize;
use strum::VariantArray;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::texts::Localizer;

use super::picture::{self, PlanTemplate, SEATS};
use super::{ManagerPage, choices, schedule};
use crate::ids::SessionId;
use crate::plan::{SeatNo, SeatingPlan};
use crate::programme::{Programme, Session};
use crate::reports;
use crate::seats::{SeatMap, SeatMark, SeatState};
use crate::ticket_error::{TicketError, ensure};
use crate::venue::bookings::{Booking, BookingChannel};
use crate::venue::{Holdings, Venue};

fn seats_form(page: &ManagerPage, here: &str, plan: &SeatingPlan, tills: &BTreeMap<TillId, Holdings>) -> Form {
    let l10n = &page.l10n;
    let holder_choice = |key: &str, name: String| {
        choice(format!("{key}:{name}"), l10n.tr_with(&format!("session-for-{key}"), [("name", name.into())]))
    };
    let mut holders = vec![holder_choice("nobody", String::new())];
    holders.extend(tills.keys().map(|till| holder_choice("till", till.to_string())));
    holders.extend(page.agents.keys().map(|agent| holder_choice("agent", agent.clone())));

    let mut zones = vec![choice("", l10n.tr("session-chosen"))];
    zones.extend(plan.zones_in_use().map(|(_, zone)| choice(&zone.name, &zone.name)));

    let fields = vec![
        Field::new("zone", l10n.tr("session-which"), FieldKind::Choice(zones)),
        Field::new("count", l10n.tr("session-count"), FieldKind::Whole).optional(),
        Field::new("for", l10n.tr("session-for"), FieldKind::Choice(holders)),
    ];
    let buttons = ["keep", "release", "history"].map(|name| button(name, l10n.tr(&format!("session-{name}"))));
    Form::post("", here, buttons.into()).hidden(SEATS, "").fields(fields)
}

fn bookings_section(l10n: &Localizer, here: &str, plan: &SeatingPlan, bookings: &[Booking]) -> Section {
    let table = ReportBuilder::new(bookings)
        .text("number", |booking| booking.number)
        .text("customer", |booking| booking.name.clone())
        .text("seats", |booking| {
            booking.tickets.iter().map(|ticket| plan.name_of(ticket.grant.seat)).collect::<Vec<_>>().join(", ")
        })
        .text("until", |booking| l10n.moment(booking.until));
    let mut reserved =
        Section::new(l10n.tr("session-bookings")).table(l10n, &table.table(), &l10n.tr("none"), |_| None);
    if bookings.iter().any(|booking| booking.channel == BookingChannel::Public) {
        let cancel = |value, label| button(value, l10n.tr(label)).asks(l10n.tr("session-cancel-public-sure"));
        reserved.forms.push(Form::post(
            "",
            here,
            vec![
                cancel("cancel_public", "session-cancel-public"),
                cancel("cancel_all_public", "session-cancel-all-public"),
            ],
        ));
    }

    reserved
}

fn changes_section(l10n: &Localizer, here: &str, session: &Session, programme: &Programme) -> Section {
    let mut changes = Section::new(l10n.tr("session-changes"));
    let scales = choices(programme.setup.prices.iter().map(|price| &price.scale));
    let scale = Field::new("scale", l10n.tr("column-scale"), scales).with(&session.scale);
    changes.forms.push(Form::post("", here, vec![button("scale", l10n.tr("save"))]).fields(vec![scale]));

    let cancel = button("cancel", l10n.tr("session-cancel")).asks(l10n.tr("session-cancel-sure"));
    changes.forms.push(Form::post("", here, vec![cancel]));
    changes
}

struct SessionOverview {
    session: Session,
    plan: Arc<SeatingPlan>,
    map: SeatMap,
    bookings: Vec<Booking>,
    programme: Arc<Programme>,
    tills: BTreeMap<TillId, Holdings>,
}

fn read_overview(venue: &Venue, id: SessionId) -> Result<SessionOverview, TicketError> {
    let (session, plan) = venue.session(id)?;
    Ok(SessionOverview {
        session: session.clone(),
        plan: plan.clone(),
        map: venue.map(id)?,
        bookings: venue.bookings_of(id),
        programme: venue.programme(),
        tills: venue.holdings(),
    })
}

async fn render(page: &ManagerPage, id: SessionId, seat: Option<SeatNo>, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let here = format!("{}/{id}", schedule::PATH);
    let SessionOverview { session, plan, map, bookings, programme, tills } =
        page.run(l10n, move |venue, _| read_overview(venue, id)).await?;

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
    seats.forms.push(seats_form(page, &here, &plan, &tills));
    if session.scale.is_empty() {
        seats.note = l10n.tr("session-revived");
    }
    sections.push(seats);

    sections.push(bookings_section(l10n, &here, &plan, &bookings));
    if !session.is_cancelled {
        sections.push(changes_section(l10n, &here, &session, &programme));
    }
    page.render_sheet(
        &schedule::title(l10n, &session),
        schedule::PATH,
        &PageLayout { flash, sections, ..PageLayout::default() },
    )
}

#[derive(Deserialize)]
pub(super) struct SessionQuery {
    done: String,
    /// The history of this seat is shown.
    #[serde(deserialize_with = "parsed")]
    seat: Option<SeatNo>,
}

pub(super) async fn page(page: ManagerPage, id: Path<SessionId>, query: Query<Lenient<SessionQuery>>) -> HttpResult {
    let done = match query.done.as_str() {
        "" => None,
        "release" => Some(page.tr("session-released")),
        _ => Some(page.tr("saved")),
    };
    render(&page, *id, query.seat, Flash::done(done)).await
}

pub(super) async fn seats(page: ManagerPage, id: Path<SessionId>) -> HttpResult {
    Ok(HttpResponse::Ok().json(page.run(&page.l10n, move |venue, _| venue.map(*id)).await?))
}

#[derive(Deserialize)]
pub(super) struct SessionForm {
    #[serde(rename = "do")]
    action: SessionAction,
    seats: String,
    /// If no seats are chosen, up to `count` seats of this zone are meant.
    zone: String,
    #[serde(deserialize_with = "parsed")]
    count: Option<usize>,
    /// This is `till:NUMBER` or `agent:NAME`. Anything else blocks the seats.
    #[serde(rename = "for")]
    kept_for: String,
    scale: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
enum SessionAction {
    Keep,
    Release,
    Scale,
    CancelPublic,
    CancelAllPublic,
    Cancel,
    #[serde(other)]
    History,
}

impl SessionForm {
    fn mark(&self, page: &ManagerPage) -> SeatMark {
        match self.kept_for.split_once(':') {
            Some(("till", till)) => till.parse().map_or(SeatMark::Blocked, |till| SeatMark::Allotted(TillId(till))),
            Some(("agent", name)) if page.agents.contains_key(name) => SeatMark::Quota(name.to_owned()),
            _ => SeatMark::Blocked,
        }
    }

    /// Returns the chosen seats, or else those of the zone that the action can change. There is at least one.
    fn target_seats(&self, venue: &Venue, id: SessionId) -> Result<BTreeSet<SeatNo>, TicketError> {
        let chosen = picture::chosen(&self.seats);
        if !chosen.is_empty() {
            return Ok(chosen);
        }
        let plan = venue.plan_of(id)?;
        let map = venue.map(id)?;
        let is_in_zone = |seat: &SeatNo| plan.seat(*seat).is_some_and(|seat| plan.zone_of(seat).name == self.zone);
        let can_change = |seat: &SeatNo| match map.state(*seat) {
            None | Some(SeatState::Sold) => false,
            Some(SeatState::Free) => self.action == SessionAction::Keep,
            Some(_) => self.action != SessionAction::Keep,
        };
        let fitting = (0..plan.seats.len() as SeatNo).filter(is_in_zone).filter(can_change);
        let seats: BTreeSet<SeatNo> = fitting.take(self.count.unwrap_or(usize::MAX)).collect();
        ensure(!seats.is_empty(), TicketError::NoSeat)?;
        Ok(seats)
    }
}

pub(super) async fn act(
    page: ManagerPage,
    id: Path<SessionId>,
    FormBody(sent): FormBody<Lenient<SessionForm>>,
) -> HttpResult {
    let id = *id;
    let by = page.principal.name.clone();
    let form = sent.value;
    let mark = form.mark(&page);
    let done = page.run(&page.l10n, move |venue, now| {
        // An unknown session is refused first, whatever the action.
        venue.session(id)?;
        match form.action {
            SessionAction::Keep => venue.mark(id, &form.target_seats(venue, id)?, &mark, &by, now)?,
            SessionAction::Release => venue.unmark(id, &form.target_seats(venue, id)?, &by, now),
            SessionAction::Scale => venue.set_scale(id, form.scale, now)?,
            SessionAction::CancelPublic => venue.cancel_public_bookings(Some(id), &by, now)?,
            SessionAction::CancelAllPublic => venue.cancel_public_bookings(None, &by, now)?,
            SessionAction::Cancel => venue.cancel_session(id, &by, now)?,
            SessionAction::History => {
                let seats = form.target_seats(venue, id)?;
                return Ok(format!("seat={}", seats.first().unwrap_or(&0)));
            }
        }
        Ok(format!("done={}", <&str>::from(form.action)))
    });
    match done.await {
        Ok(query) => Ok(redirect(&format!("{}/{id}?{query}", schedule::PATH))),
        Err(refusal) => render(&page, id, None, Flash::refused(refusal, sent.pairs)).await,
    }
}
