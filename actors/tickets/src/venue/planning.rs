//! The schedule. Each change takes any number of sessions, and is made for all of them or for none.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDateTime, TimeDelta};
use domain::validation::ValidationError;
use domain::{require, validation_error};
use runtime::clock::Clock;

use super::Venue;
use super::recovery::VenueChange;
use crate::VenueTime;
use crate::ids::SessionId;
use crate::plan::HallId;
use crate::programme::{Programme, Session};
use crate::setup::{Show, VenueSetup, check_name};
use crate::wording::minute_text;

/// The programme travels to the tills in one answer. That is about 6,000 coming sessions.
const PROGRAMME_BYTES_MAX: usize = 900 * 1024;
/// A later session is a mistyped year.
const YEARS_AHEAD_MAX: i32 = 5;

/// Sessions of one show in one hall.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SessionSeries {
    pub show: String,
    pub hall: HallId,
    pub scale: String,
    pub series: String,
    pub starts: Vec<NaiveDateTime>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NewStart {
    At(NaiveDateTime),
    /// It is added to the wall time, so a week later is the same time of day across a change of clocks.
    Later(TimeDelta),
}

/// What is `None` stays as it is.
#[derive(Clone, Debug, Default)]
pub struct SessionEdit {
    pub show: Option<String>,
    pub hall: Option<HallId>,
    pub scale: Option<String>,
    pub series: Option<String>,
    pub start: Option<NewStart>,
    pub is_draft: Option<bool>,
    pub sales_from: Option<Option<NaiveDateTime>>,
    pub pretix_date: Option<Option<u32>>,
}

impl SessionEdit {
    pub(crate) fn applied_to(&self, session: &Session) -> Session {
        let edit = self.clone();
        let session = session.clone();
        Session {
            show: edit.show.unwrap_or(session.show),
            hall: edit.hall.unwrap_or(session.hall),
            scale: edit.scale.unwrap_or(session.scale),
            series: edit.series.unwrap_or(session.series),
            starts: match edit.start {
                Some(NewStart::At(start)) => start,
                Some(NewStart::Later(shift)) => session.starts + shift,
                None => session.starts,
            },
            is_draft: edit.is_draft.unwrap_or(session.is_draft),
            sales_from: edit.sales_from.unwrap_or(session.sales_from),
            pretix_date: edit.pretix_date.unwrap_or(session.pretix_date),
            ..session
        }
    }
}

pub(super) fn check_size(programme: &Programme) -> Result<(), ValidationError> {
    require!(messages::codec::to_body(programme).len() <= PROGRAMME_BYTES_MAX, "", "bad-programme-full");
    Ok(())
}

/// The first wall time that is not before `end`. Tickets carry wall times, and one that the autumn change repeats means
/// its first pass, so a session that ends in the second pass lasts until the repeated hour is over.
fn wall_time_after(end: VenueTime, clock: &Clock) -> NaiveDateTime {
    const MINUTES_REPEATED_MAX: i64 = 120;
    let wall = clock.local(end.timestamp_millis()).naive_local();
    let mut later = (0..=MINUTES_REPEATED_MAX).map(|minutes| wall + TimeDelta::minutes(minutes));
    later.find(|later| clock.instant_from(*later).timestamp_millis() >= end.timestamp_millis()).unwrap_or(wall)
}

/// Computes the end and the last entry from the start.
pub(super) fn set_times(session: &mut Session, show: &Show, clock: &Clock) -> Result<(), ValidationError> {
    let beginning = clock.instant_of(session.starts).map_err(|skipped| skipped.for_field(""))?;
    let after = |minutes: u32| wall_time_after(beginning + TimeDelta::minutes(minutes.into()), clock);
    session.last_entry = show.details.entry_minutes.map(after);
    session.ends = after(show.minutes);
    Ok(())
}

pub(super) fn start_text(session: &Session) -> String {
    minute_text(session.starts)
}

impl Venue {
    /// Adds sessions that are on sale at once. `clock` knows when the clocks change.
    pub fn plan(
        &mut self,
        series: SessionSeries,
        now: VenueTime,
        clock: &Clock,
    ) -> Result<Vec<SessionId>, ValidationError> {
        self.plan_with(series, &SessionEdit::default(), now, clock)
    }

    /// A run that begins today leaves out the sessions that are over.
    pub fn plan_with(
        &mut self,
        SessionSeries { show, hall, scale, series, starts }: SessionSeries,
        options: &SessionEdit,
        now: VenueTime,
        clock: &Clock,
    ) -> Result<Vec<SessionId>, ValidationError> {
        require!(starts.len() * 100 <= PROGRAMME_BYTES_MAX, "", "bad-programme-full");
        let model = options.applied_to(&Session { show, hall, scale, series, ..Session::default() });
        let sessions = starts.into_iter().map(|starts| self.completed(Session { starts, ..model.clone() }, now, clock));
        let mut sessions = sessions.collect::<Result<Vec<_>, _>>()?;
        if sessions.iter().any(|session| session.is_coming(now)) {
            sessions.retain(|session| session.is_coming(now) || session.starts.date() != now.date_naive());
        }
        self.add_sessions(sessions, now)
    }

    /// The copies have no tickets, and open their sales as long before the start as their originals.
    pub fn copy_sessions(
        &mut self,
        ids: &BTreeSet<SessionId>,
        edit: &SessionEdit,
        now: VenueTime,
        clock: &Clock,
    ) -> Result<Vec<SessionId>, ValidationError> {
        let mut copies = Vec::new();
        for original in self.chosen_sessions(ids)?.values() {
            let mut copy =
                Session { is_cancelled: false, latest_end: None, pretix_date: None, ..edit.applied_to(original) };
            if edit.sales_from.is_none() {
                copy.sales_from = original.sales_from.map(|from| from + (copy.starts - original.starts));
            }
            copies.push(self.completed(copy, now, clock)?);
        }
        self.add_sessions(copies, now)
    }

    /// Tickets and reservations follow their sessions, and keep their prices (I-T12).
    pub fn edit_sessions(
        &mut self,
        ids: &BTreeSet<SessionId>,
        edit: &SessionEdit,
        now: VenueTime,
        clock: &Clock,
    ) -> Result<(), ValidationError> {
        let mut sessions = self.chosen_sessions(ids)?;
        for (id, session) in &mut sessions {
            require!(session.is_coming(now), "", "bad-session-over", name = start_text(session));
            let edited = self.completed(edit.applied_to(session), now, clock)?;
            if edited.hall != session.hall {
                self.check_hall_change(*id, edited.hall)?;
            }
            if let Some(date) = edited.pretix_date {
                let mut others = self.sessions.iter().filter(|(other, session)| *other != id && !session.is_cancelled);
                require!(others.all(|(_, other)| other.pretix_date != Some(date)), "", "bad-twice", name = date);
            }
            *session = edited;
        }
        self.check_schedule(&sessions, now)?;
        self.put_sessions(sessions, now);
        Ok(())
    }

    /// Their tickets admit nobody, and their money is owed until it is paid back.
    pub fn cancel_sessions(
        &mut self,
        ids: &BTreeSet<SessionId>,
        by: &str,
        now: VenueTime,
    ) -> Result<(), ValidationError> {
        let mut sessions = self.chosen_sessions(ids)?;
        for (id, session) in &mut sessions {
            session.is_cancelled = true;
            for booking in self.bookings_of(*id) {
                self.cancel_booking(booking.id, by, now).ok();
            }
        }
        self.put_sessions(sessions, now);
        Ok(())
    }

    /// Only a session that has never had a ticket can go without a trace.
    pub fn remove_sessions(&mut self, ids: &BTreeSet<SessionId>, now: VenueTime) -> Result<(), ValidationError> {
        let with_tickets: BTreeSet<SessionId> = self.tickets.values().map(|sold| sold.ticket.grant.session).collect();
        for (id, session) in self.chosen_sessions(ids)? {
            require!(!with_tickets.contains(&id), "", "bad-session-sold", name = start_text(&session));
            if !self.is_redoing {
                self.require_no_till_holds(id)?;
                require!(self.guest_count(id) == 0, "", "bad-session-sold", name = start_text(&session));
            }
        }
        for id in ids {
            self.add_to_trail(VenueChange::SessionRemoved(*id));
            self.log.session_removed(*id);
            self.forget_session(*id);
            self.taken.remove(id);
        }
        self.seats.retain(|(session, _), _| !ids.contains(&session));
        self.publish(now);
        Ok(())
    }

    fn chosen_sessions(&self, ids: &BTreeSet<SessionId>) -> Result<BTreeMap<SessionId, Session>, ValidationError> {
        require!(!ids.is_empty(), "", "bad-none-chosen");
        let sessions = ids.iter().map(|id| Some((*id, self.sessions.get(id)?.clone())));
        sessions.collect::<Option<_>>().ok_or_else(|| validation_error!("", "bad-session-gone"))
    }

    /// Checks what the session refers to, and gives it its times.
    fn completed(&self, mut session: Session, now: VenueTime, clock: &Clock) -> Result<Session, ValidationError> {
        let show =
            self.setup.show(&session.show).ok_or_else(|| validation_error!("", "bad-unknown", name = session.show))?;
        require!(self.programme.halls.contains_key(&session.hall), "", "bad-unknown", name = session.hall);
        require!(self.setup.has_scale(&session.scale), "", "bad-unknown", name = session.scale);
        if !session.series.is_empty() {
            check_name(&session.series)?;
        }
        let day = session.starts.date();
        require!(day.year() <= now.year() + YEARS_AHEAD_MAX, "", "bad-far-ahead", name = day);
        require!(day.year() >= now.year() - 1, "", "bad-past", name = start_text(&session));
        set_times(&mut session, show, clock)?;
        Ok(session)
    }

    fn add_sessions(&mut self, sessions: Vec<Session>, now: VenueTime) -> Result<Vec<SessionId>, ValidationError> {
        require!(!sessions.is_empty(), "", "bad-no-sessions");
        let ids = self.counters.session + 1..=self.counters.session + sessions.len() as SessionId;
        let sessions = ids.clone().zip(sessions).collect();
        self.check_schedule(&sessions, now)?;
        self.counters.session = *ids.end();
        self.put_sessions(sessions, now);
        self.seat_sold_tickets(ids.clone(), now);
        Ok(ids.collect())
    }

    fn check_schedule(&self, edited: &BTreeMap<SessionId, Session>, now: VenueTime) -> Result<(), ValidationError> {
        for session in edited.values() {
            require!(session.is_coming(now), "", "bad-past", name = start_text(session));
            let opens_in_time = session.sales_from.is_none_or(|from| from < session.ends);
            require!(opens_in_time, "", "bad-sales-late", name = start_text(session));
        }
        let mut programme = Programme::clone(&self.programme);
        programme.sessions.extend(edited.clone());
        check_size(&programme)?;
        self.check_overlaps(edited, &self.setup)
    }

    /// In a hall without seats, the sessions of one show are time slots, each with its own places.
    pub(super) fn are_slots(&self, one: &Session, other: &Session) -> bool {
        let has_no_seats = self.halls.get(&one.hall).is_some_and(|hall| hall.plan.runs.is_empty());
        has_no_seats && one.show == other.show && one.starts != other.starts
    }

    /// A clash that the edit has not caused, such as with a break that was made longer since, is left alone.
    pub(super) fn check_overlaps(
        &self,
        edited: &BTreeMap<SessionId, Session>,
        setup: &VenueSetup,
    ) -> Result<(), ValidationError> {
        let others = self.programme.sessions.iter().filter(|(id, _)| !edited.contains_key(id));
        let mut all: Vec<_> = others.chain(edited).filter(|(_, session)| !session.is_cancelled).collect();
        all.sort_by_key(|(_, session)| (session.hall, session.starts));
        let is_moved = |id, session| self.sessions.get(id).is_none_or(|before| is_moved(before, session));

        for (index, (id, session)) in all.iter().enumerate() {
            let pause = setup.show(&session.show).map_or(0, |show| show.details.break_minutes);
            let free_from = session.ends + TimeDelta::minutes(pause.into());
            let too_soon =
                all[index + 1..].iter().take_while(|(_, next)| next.occupies(session.hall, session.starts, free_from));
            for (next_id, next) in too_soon.filter(|(_, next)| !self.are_slots(session, next)) {
                require!(!is_moved(*next_id, next), "", "bad-overlap", name = start_text(next), given = session.show);
                require!(!is_moved(*id, session), "", "bad-overlap", name = start_text(next), given = next.show);
            }
        }
        Ok(())
    }
}

pub(super) fn is_moved(before: &Session, after: &Session) -> bool {
    before.hall != after.hall || before.starts != after.starts || before.ends != after.ends
}
