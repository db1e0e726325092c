//! One session: its sales live on the plan, blocks, quotas and allotments, its reservations, and a seat's history.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use domain::ids::TillId;
use serde::Deserialize;
use strum::VariantArray;
use web::body::FormBody;
use web::components::dotted;
use web::forms::lenient::{self, Lenient, parsed};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::agents::AgentNames;
use super::move_question::{self, ASK_FIRST, MoveRequest};
use super::picture::{PlanTemplate, SEATS};
use super::recent_changes::CAN_UNDO;
use super::ticket;
use super::{ManagerPage, agents, calendar, change_venue, schedule, session_edit};
use crate::VenueTime;
use crate::ids::SessionId;
use crate::plan::{SeatNo, SeatingPlan};
use crate::programme::{Programme, Session};
use crate::reports;
use crate::schedule::ChangeSummary;
use crate::schedule::HallChoice;
use crate::seats::{SeatMap, SeatMark, SeatState};
use crate::session_move::PlannedChange;
use crate::shop::SHOP;
use crate::ticket_error::{TicketError, ensure};
use crate::venue::bookings::{Booking, BookingChannel};
use crate::venue::planning::SessionEdit;
use crate::venue::ticket_orders::SessionParty;
use crate::venue::{Holdings, Venue};
use crate::wording::read_numbers;

fn holder_name(l10n: &Localizer, mark: &SeatMark, agents: &AgentNames) -> String {
    match mark {
        SeatMark::Allotted(SHOP) => l10n.tr("word-online-shop"),
        SeatMark::Allotted(till) => l10n.tr_with("session-for-till", [("name", till.to_string().into())]),
        SeatMark::Quota(agent) => {
            l10n.tr_with("session-for-agent", [("name", agents.get(agent).unwrap_or(agent).into())])
        }
        SeatMark::Blocked | SeatMark::Reserved(_) => l10n.tr("session-for-nobody"),
    }
}

fn seats_form(
    l10n: &Localizer,
    here: &str,
    plan: &SeatingPlan,
    tills: &BTreeMap<TillId, Holdings>,
    agents: &AgentNames,
) -> Form {
    let holder = |value: String, mark| choice(value, holder_name(l10n, &mark, agents));
    let mut holders = vec![holder("nobody:".to_owned(), SeatMark::Blocked)];
    holders.extend(tills.keys().map(|till| holder(format!("till:{till}"), SeatMark::Allotted(*till))));
    holders.extend(agents.keys().map(|agent| holder(format!("agent:{agent}"), SeatMark::Quota(agent.clone()))));

    let mut zones = vec![choice("", l10n.tr("session-chosen"))];
    zones.extend(plan.zones_in_use().map(|(_, zone)| choice(&zone.name, &zone.name)));

    let fields = vec![
        Field::new("zone", l10n.tr("session-which"), FieldKind::Choice(zones)),
        Field::new("count", l10n.tr("session-count"), FieldKind::Whole).optional(),
        Field::new("for", l10n.tr("session-for"), FieldKind::Choice(holders)),
        Field::new("always", l10n.tr("session-always"), FieldKind::Flag),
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

/// The guests without a mail address must be called if the session changes.
fn guests_section(l10n: &Localizer, parties: &[SessionParty]) -> Section {
    let seats = |party: &&SessionParty| {
        Vec::from_iter(party.tickets.iter().map(|sold| sold.ticket.seat_and_tariff())).join(", ")
    };
    let table = TableOf::new(l10n.tr("session-guests"), parties)
        .text(l10n.tr("column-customer"), |party| {
            Cell::link(party.guest.title(), ticket::address(&party.tickets[0].number()))
        })
        .text(l10n.tr("column-contact"), |party| dotted(&[&party.guest.email, &party.guest.phone]))
        .text(l10n.tr("column-seats"), |party| Cell::text(seats(party)).tone("wide"))
        .number(l10n.tr("session-order"), |party| party.number.to_string());
    Section::of(table.or(String::new()))
}

fn changes_section(l10n: &Localizer, here: &str, session: &Session, programme: &Programme) -> Section {
    let mut changes = Section::new(l10n.tr("session-changes"));
    changes.forms.push(session_edit::form(l10n, here, session, programme));

    let cancel = button("cancel", l10n.tr("session-cancel"));
    changes.forms.push(Form::post("", here, vec![cancel]).hidden(ASK_FIRST, "true").hidden(CAN_UNDO, "true"));
    changes
}

fn readmission_section(l10n: &Localizer, here: &str, count: usize) -> Section {
    let note = l10n.tr_with("session-readmit-help", [("count", count.into())]);
    let mut section = Section::new(l10n.tr("session-readmit-title")).note(note);
    let readmit = button("readmit", l10n.tr("session-readmit")).asks(l10n.tr("session-readmit-sure"));
    section.forms.push(Form::post("", here, vec![readmit]));
    section
}

fn describe_rule(
    l10n: &Localizer,
    plan: &SeatingPlan,
    mark: &SeatMark,
    seats: &BTreeSet<SeatNo>,
    agents: &AgentNames,
) -> (String, String) {
    const NAMED_MAX: usize = 40;
    let holder = holder_name(l10n, mark, agents);
    let mut names: Vec<String> = seats.iter().take(NAMED_MAX).map(|seat| plan.name_of(*seat)).collect();
    names.dedup();
    (holder, l10n.tr_with("session-rule", [("count", seats.len().into()), ("name", names.join(", ").into())]))
}

struct SessionOverview {
    rules: BTreeMap<SeatMark, BTreeSet<SeatNo>>,
    session: Session,
    plan: Arc<SeatingPlan>,
    map: SeatMap,
    bookings: Vec<Booking>,
    programme: Arc<Programme>,
    tills: BTreeMap<TillId, Holdings>,
    readmission_count: usize,
    open_change: Option<ChangeSummary>,
}

fn read_overview(venue: &Venue, id: SessionId, now: VenueTime) -> Result<SessionOverview, TicketError> {
    let (session, plan) = venue.timetable().session(id)?;
    Ok(SessionOverview {
        rules: venue.seat_rules().of_hall(session.hall),
        session: session.clone(),
        plan: plan.clone(),
        map: venue.map(id)?,
        bookings: venue.bookings().of_session(id),
        programme: venue.programme(),
        tills: venue.holdings(),
        readmission_count: venue.readmission_count(id, now),
        open_change: venue.open_change_of(id),
    })
}

#[derive(Deserialize)]
struct ChosenSeats {
    seats: String,
}

async fn render(page: &ManagerPage, id: SessionId, seat: Option<SeatNo>, mut flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let here = format!("{}/{id}", schedule::PATH);
    let SessionOverview { rules, session, plan, map, bookings, programme, tills, readmission_count, open_change } =
        page.run(l10n, move |venue, now| read_overview(venue, id, now)).await?;

    let mut sections = Vec::new();
    if readmission_count > 0 {
        sections.push(readmission_section(l10n, &here, readmission_count));
    }
    if let Some(seat) = seat {
        let history = reports::history(&page.database.reader, (id, seat)).await.map_err(HttpError::internal)?;
        let title = l10n.tr_with("session-history-of", [("name", plan.name_of(seat).into())]);
        sections.push(Section::new(title).table(l10n, &history, &l10n.tr("session-history-none"), |_| None));
    }

    let mut seats = Section::new(programme.hall_name(session.hall)).note(l10n.tr("session-help"));
    let live = Some((format!("{here}/seats"), map));
    let prices = Some((&*programme.setup, session.scale.as_str()));
    let chosen = &lenient::read::<ChosenSeats>(&flash.form_data).seats;
    seats.html =
        PlanTemplate { l10n, plan: &plan, live, states: SeatState::VARIANTS, is_for_manager: true, prices, chosen }
            .html()?;
    let agents = agents::names(page).await?;
    seats.facts = rules.iter().map(|(mark, seats)| describe_rule(l10n, &plan, mark, seats, &agents)).collect();
    seats.forms.push(seats_form(l10n, &here, &plan, &tills, &agents));
    if session.scale.is_empty() {
        seats.note = l10n.tr("session-revived");
    }
    sections.push(seats);

    let parties = page.run(l10n, move |venue, _| Ok(venue.parties_of(id))).await?;
    sections.extend((!parties.is_empty()).then(|| guests_section(l10n, &parties)));
    sections.push(bookings_section(l10n, &here, &plan, &bookings));
    if !session.is_cancelled {
        sections.push(changes_section(l10n, &here, &session, &programme));
    }
    let undo = open_change.as_ref().and_then(|change| change.undo_form(l10n, calendar::PATH, session.listing_day()));
    if let Some(change) = open_change.filter(|_| flash.refusal.is_none()) {
        flash.done = Some(format!("{} {}", flash.done.unwrap_or_default(), change.outcome(l10n)));
    }
    page.render_sheet(
        &schedule::title(l10n, &session),
        schedule::PATH,
        &PageLayout { flash, undo, sections, ..PageLayout::default() },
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
    /// Unless it is empty, the seats are kept or released in every session of the hall.
    always: String,
    scale: String,
    can_undo: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
enum SessionAction {
    Keep,
    Release,
    Scale,
    Edit,
    Readmit,
    CancelPublic,
    CancelAllPublic,
    Cancel,
    #[serde(other)]
    History,
}

impl SessionForm {
    fn mark(&self, agents: &AgentNames) -> SeatMark {
        match self.kept_for.split_once(':') {
            Some(("till", till)) => till.parse().map_or(SeatMark::Blocked, |till| SeatMark::Allotted(TillId(till))),
            Some(("agent", name)) if agents.contains_key(name) => SeatMark::Quota(name.to_owned()),
            _ => SeatMark::Blocked,
        }
    }

    /// Returns the chosen seats, or else those of the zone that the action can change. There is at least one.
    fn target_seats(&self, venue: &Venue, id: SessionId) -> Result<BTreeSet<SeatNo>, TicketError> {
        let chosen = read_numbers(&self.seats);
        if !chosen.is_empty() {
            return Ok(chosen);
        }
        let plan = venue.timetable().plan_of(id)?;
        let map = venue.map(id)?;
        let (session, _) = venue.timetable().session(id)?;
        let ruled: BTreeSet<SeatNo> = venue.seat_rules().of_hall(session.hall).into_values().flatten().collect();
        let is_in_zone = |seat: &SeatNo| plan.seat(*seat).is_some_and(|seat| plan.zone_of(seat).name == self.zone);
        let can_change = |seat: &SeatNo| match map.state(*seat) {
            _ if !self.always.is_empty() => ruled.contains(seat) != (self.action == SessionAction::Keep),
            None | Some(SeatState::Sold) => false,
            Some(SeatState::Free) => self.action == SessionAction::Keep,
            Some(_) => self.action != SessionAction::Keep,
        };
        let mut fitting = Vec::from_iter((0..plan.seats.len() as SeatNo).filter(is_in_zone).filter(can_change));
        // Standing places are sold from the first on, so the last ones are free in most sessions.
        if !self.always.is_empty() && fitting.iter().all(|seat| plan.seats[*seat as usize].is_standing()) {
            fitting.reverse();
        }
        let seats: BTreeSet<SeatNo> = fitting.into_iter().take(self.count.unwrap_or(usize::MAX)).collect();
        ensure(!seats.is_empty(), TicketError::NoSeat)?;
        if let Some(count) = self.count.filter(|_| self.action == SessionAction::Keep) {
            ensure(seats.len() == count, TicketError::NoneTogether(u32::try_from(count).unwrap_or(u32::MAX)))?;
        }
        Ok(seats)
    }

    /// Without a mark, the seats are released.
    fn keep_seats(
        &self,
        venue: &mut Venue,
        id: SessionId,
        mark: Option<&SeatMark>,
        by: &str,
        now: VenueTime,
    ) -> Result<(), TicketError> {
        let (session, plan) = venue.timetable().session(id)?;
        let seats = self.target_seats(venue, id)?;
        match mark {
            _ if !self.always.is_empty() => {
                ensure(seats.iter().all(|seat| plan.seat(*seat).is_some()), TicketError::NoSeat)?;
                venue.put_seat_rule(session.hall, &seats, mark, by, now);
            }
            Some(mark) => venue.mark(id, &seats, mark, by, now)?,
            None => venue.unmark(id, &seats, by, now),
        }
        Ok(())
    }
}

/// Without an `edit` the session is cancelled.
async fn change(page: &ManagerPage, id: SessionId, edit: Option<SessionEdit>, can_undo: bool) -> Result<(), HttpError> {
    let clock = page.clock.clone();
    let by = page.principal.name.clone();
    let ids = BTreeSet::from([id]);
    if let Some(hall) = edit.as_ref().and_then(|edit| edit.hall) {
        page.prepare_move(&ids, HallChoice::Named(hall)).await;
    }
    change_venue(page, move |venue, now| {
        let apply = |venue: &mut Venue| match &edit {
            Some(edit) => venue.edit_sessions(&ids, edit, now, &clock),
            None => venue.cancel_sessions(&ids, &by, now),
        };
        if can_undo { venue.change_undoably(&ids, &by, now, apply) } else { apply(venue) }
    })
    .await
}

pub(super) async fn act(
    page: ManagerPage,
    id: Path<SessionId>,
    FormBody(sent): FormBody<Lenient<SessionForm>>,
) -> HttpResult {
    let id = *id;
    let l10n = &page.l10n;
    let here = format!("{}/{id}", schedule::PATH);
    let by = page.principal.name.clone();
    let form = sent.value;
    let action = form.action;
    let SessionOverview { session, programme, .. } =
        page.run(l10n, move |venue, now| read_overview(venue, id, now)).await?;
    if action == SessionAction::Edit
        && let Some(stale) = session_edit::form(l10n, &here, &session, &programme).stale(l10n, &sent.pairs)
    {
        return render(&page, id, None, stale).await;
    }

    let sessions = BTreeSet::from([id]);
    let ask = |change| {
        move_question::ask(
            &page,
            MoveRequest { sessions: &sessions, change, sent: &sent.pairs, action: &here, back: &here },
        )
    };
    let done = async {
        match action {
            SessionAction::Keep | SessionAction::Release => {
                let agents = agents::names(&page).await?;
                let mark = (action == SessionAction::Keep).then(|| form.mark(&agents));
                page.run(l10n, move |venue, now| form.keep_seats(venue, id, mark.as_ref(), &by, now)).await?;
            }
            SessionAction::Scale => {
                change(&page, id, Some(SessionEdit { scale: Some(form.scale), ..SessionEdit::default() }), false)
                    .await?
            }
            SessionAction::Edit => {
                let wanted = session_edit::read_edit(l10n, &programme, &sent.pairs)?;
                if let Some(question) = ask(PlannedChange::Edit(Box::new(wanted.clone()))).await? {
                    return Ok(question);
                }
                change(&page, id, Some(wanted), form.can_undo).await?
            }
            SessionAction::Readmit => change_venue(&page, move |venue, now| venue.readmit(id, &by, now)).await?,
            SessionAction::CancelPublic | SessionAction::CancelAllPublic => {
                let only = (action == SessionAction::CancelPublic).then_some(id);
                page.run(l10n, move |venue, now| venue.cancel_public_bookings(only, &by, now)).await?;
            }
            SessionAction::Cancel => {
                if let Some(question) = ask(PlannedChange::Cancel).await? {
                    return Ok(question);
                }
                change(&page, id, None, form.can_undo).await?
            }
            SessionAction::History => {
                let seats = page.run(l10n, move |venue, _| form.target_seats(venue, id)).await?;
                return Ok(redirect(&format!("{here}?seat={}", seats.first().unwrap_or(&0))));
            }
        }
        Ok(redirect(&format!("{here}?done={}", <&str>::from(action))))
    };
    match done.await {
        Ok(response) => Ok(response),
        Err(refusal) => render(&page, id, None, Flash::refused(refusal, sent.pairs)).await,
    }
}
