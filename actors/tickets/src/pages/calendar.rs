//! A week's sessions by hall and day, and what can be done with the ticked ones.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use askama::Template;
use chrono::{Datelike, NaiveDate, TimeDelta};
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Choice, Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section, redirect};
use web::texts::Localizer;

use super::session_edit::{hall_choices, scale_choices, show_choices};
use super::{ManagerPage, schedule};
use crate::VenueTime;
use crate::ids::SessionId;
use crate::plan::HallId;
use crate::programme::{Programme, Session};
use crate::venue::Venue;
use crate::venue::planning::{NewStart, SessionEdit};

pub(super) const PATH: &str = "/tickets/calendar";
/// The style sheet has this many colours for shows.
const COLOUR_COUNT: usize = 6;

struct SessionCard {
    id: SessionId,
    session: Session,
    sold: usize,
    capacity: usize,
}

pub(super) struct WeekCalendar {
    pub(super) programme: Arc<Programme>,
    days: Vec<NaiveDate>,
    /// The earliest is first.
    cards: Vec<SessionCard>,
    now: VenueTime,
}

#[derive(Template)]
#[template(path = "calendar.html")]
struct CalendarTemplate<'a> {
    l10n: &'a Localizer,
    week: &'a WeekCalendar,
    ticked: BTreeSet<SessionId>,
}

impl CalendarTemplate<'_> {
    fn cards(&self, hall: &HallId, day: &NaiveDate) -> Vec<&SessionCard> {
        self.week.cards.iter().filter(|card| card.session.hall == *hall && card.session.starts.date() == *day).collect()
    }

    fn day_name(&self, day: &NaiveDate) -> String {
        let weekday = self.l10n.tr(&format!("weekday-{}", day.weekday().number_from_monday()));
        format!("{weekday} {}", self.l10n.short_day(*day))
    }

    fn colour(&self, card: &SessionCard) -> usize {
        self.week.programme.setup.shows.iter().position(|show| show.name == card.session.show).unwrap_or(0)
            % COLOUR_COUNT
    }

    fn is_coming(&self, card: &SessionCard) -> bool {
        card.session.is_coming(self.week.now)
    }

    /// It is empty for a session that is on sale or over.
    fn state(&self, SessionCard { session, .. }: &SessionCard) -> String {
        match session.sales_from.filter(|from| *from > self.week.now.naive_local()) {
            _ if session.is_cancelled => self.l10n.tr("calendar-cancelled"),
            _ if session.is_draft => self.l10n.tr("calendar-draft"),
            Some(from) => self.l10n.tr_with("calendar-opens", [("time", self.l10n.moment(from).into())]),
            None => String::new(),
        }
    }
}

fn read_ids(list: &str) -> BTreeSet<SessionId> {
    list.split(',').filter_map(|id| id.trim().parse().ok()).collect()
}

impl WeekCalendar {
    pub(super) fn read(venue: &Venue, from: NaiveDate, now: VenueTime) -> WeekCalendar {
        let days: Vec<NaiveDate> = from.iter_days().take(7).collect();
        let capacities: BTreeMap<_, _> = venue.halls().iter().map(|(id, hall)| (*id, hall.plan.capacity())).collect();
        let mut cards = Vec::new();
        for (id, session, _) in venue.sessions().filter(|(_, session, _)| days.contains(&session.starts.date())) {
            cards.push(SessionCard {
                id,
                session: session.clone(),
                sold: venue.guest_count(id),
                capacity: capacities[&session.hall],
            });
        }
        cards.sort_by_key(|card| card.session.starts);
        WeekCalendar { programme: venue.programme(), days, cards, now }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.cards.is_empty()
    }

    /// `ticked` is the list of sessions that a refused form had.
    pub(super) fn section(&self, l10n: &Localizer, ticked: &str) -> Result<Section, HttpError> {
        let mut section = Section::new(l10n.tr("calendar-title")).note(l10n.tr("calendar-help"));
        section.html =
            CalendarTemplate { l10n, week: self, ticked: read_ids(ticked) }.render().map_err(HttpError::internal)?;

        let action = |name| button(name, l10n.tr(&format!("calendar-{name}")));
        let form =
            |buttons| Form::post("", PATH, buttons).hidden("sessions", ticked).hidden("week", self.days[0].to_string());
        let or_same = |name: &str, others: Vec<Choice>| {
            let all = [choice("", l10n.tr("calendar-same"))].into_iter().chain(others).collect();
            Field::new(name, l10n.tr(&format!("column-{name}")), FieldKind::Choice(all))
        };
        section.forms.push(form(vec![action("change"), action("copy")]).fields(vec![
            Field::new("days", l10n.tr("calendar-days"), FieldKind::Text).optional(),
            Field::new("minutes", l10n.tr("calendar-minutes"), FieldKind::Text).optional(),
            or_same("hall", hall_choices(&self.programme)),
            or_same("show", show_choices(&self.programme)),
            or_same("scale", scale_choices(&self.programme)),
        ]));
        section.forms.push(form(vec![
            action("publish"),
            action("withdraw"),
            action("cancel").asks(l10n.tr("session-cancel-sure")),
            action("remove").asks(l10n.tr("calendar-remove-sure")),
        ]));
        Ok(section)
    }
}

#[derive(Deserialize)]
pub(super) struct CalendarForm {
    #[serde(rename = "do")]
    action: CalendarAction,
    /// The ids are separated by commas.
    sessions: String,
    #[serde(deserialize_with = "parsed")]
    week: Option<NaiveDate>,
    /// What is empty among these stays as it is.
    days: String,
    minutes: String,
    #[serde(deserialize_with = "parsed")]
    hall: Option<HallId>,
    show: String,
    scale: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum CalendarAction {
    Copy,
    Publish,
    Withdraw,
    Cancel,
    Remove,
    #[serde(other)]
    Change,
}

impl CalendarForm {
    fn shift(&self, l10n: &Localizer) -> Result<TimeDelta, HttpError> {
        let number = |typed: &str| match typed.replace('−', "-").trim() {
            "" => Ok(0),
            number => number
                .parse::<i16>()
                .map_err(|_| HttpError::against_rules(l10n.tr_with("bad-shift", [("name", typed.into())]))),
        };
        Ok(TimeDelta::days(number(&self.days)?.into()) + TimeDelta::minutes(number(&self.minutes)?.into()))
    }

    fn edit(&self, shift: TimeDelta) -> SessionEdit {
        let given = |name: &String| Some(name.clone()).filter(|name| !name.is_empty());
        SessionEdit {
            start: Some(NewStart::Later(shift)),
            hall: self.hall,
            show: given(&self.show),
            scale: given(&self.scale),
            is_draft: match self.action {
                CalendarAction::Publish => Some(false),
                CalendarAction::Withdraw | CalendarAction::Copy => Some(true),
                _ => None,
            },
            ..SessionEdit::default()
        }
    }
}

async fn carry_out(page: &ManagerPage, form: &CalendarForm) -> HttpResult {
    let action = form.action;
    let shift = form.shift(&page.l10n)?;
    let edit = form.edit(shift);
    let mut ids = read_ids(&form.sessions);
    let by = page.principal.name.clone();
    let clock = page.clock.clone();
    let count = page.change(&page.l10n, move |venue, now| {
        // Ticking a whole day must not cancel this morning's session, whose guests would then be owed their money.
        let is_coming = |id: &SessionId| venue.session(*id).is_ok_and(|(session, _)| session.is_coming(now));
        if !matches!(action, CalendarAction::Copy | CalendarAction::Remove) && ids.iter().any(is_coming) {
            ids.retain(is_coming);
        }
        match action {
            CalendarAction::Copy => drop(venue.copy_sessions(&ids, &edit, now, &clock)?),
            CalendarAction::Cancel => venue.cancel_sessions(&ids, &by, now)?,
            CalendarAction::Remove => venue.remove_sessions(&ids, now)?,
            _ => venue.edit_sessions(&ids, &edit, now, &clock)?,
        }
        Ok(ids.len())
    });
    let count = count.await?;
    let week = form.week.and_then(|week| week.checked_add_signed(TimeDelta::weeks(shift.num_weeks())));
    let week = week.unwrap_or_else(|| page.clock.now().date_naive());
    let done = if action == CalendarAction::Copy { "planned" } else { "changed" };
    Ok(redirect(&format!("{}?from={week}&{done}={count}", schedule::PATH)))
}

pub(super) async fn act(page: ManagerPage, FormBody(form): FormBody<Lenient<CalendarForm>>) -> HttpResult {
    match carry_out(&page, &form.value).await {
        Ok(response) => Ok(response),
        Err(refusal) => schedule::render(&page, form.value.week, Flash::refused(refusal, form.pairs)).await,
    }
}
