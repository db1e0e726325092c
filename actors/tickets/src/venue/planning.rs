//! What the manager changes: the set-up, halls and the schedule.

use std::sync::Arc;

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
use crate::setup::{VenueSetup, check_name};
use crate::ticket_error::{TicketError, ensure};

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

fn check_size(programme: &Programme) -> Result<(), ValidationError> {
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

impl Venue {
    pub fn put_setup(&mut self, setup: VenueSetup, now: VenueTime) -> Result<(), ValidationError> {
        setup.check()?;
        for session in self.sessions.values().filter(|session| session.is_on_sale(now) && !session.scale.is_empty()) {
            require!(setup.show(&session.show).is_some(), "", "bad-in-use", name = session.show);
            require!(setup.has_scale(&session.scale), "", "bad-in-use", name = session.scale);
        }
        if let Some(name) = self.unknown_place(&setup) {
            return Err(validation_error!("", "bad-unknown", name = name));
        }

        let setup = Arc::new(setup);
        check_size(&self.programme_of(&setup, now))?;
        self.add_to_trail(VenueChange::Setup(Box::new(VenueSetup::clone(&setup))));
        *self.setup = setup;
        self.publish(now);
        Ok(())
    }

    /// Returns the first hall or zone that the set-up names and the venue lacks.
    fn unknown_place<'a>(&self, setup: &'a VenueSetup) -> Option<&'a String> {
        let is_zone = |name: &String| self.programme.halls.values().any(|hall| hall.zones.contains(name));
        let is_hall = |name: &String| self.programme.hall_named(name).is_some();
        let zones = setup.prices.iter().map(|price| &price.zone).chain(setup.seasons.iter().map(|season| &season.zone));
        let halls = setup.passes.iter().map(|pass| &pass.hall).chain(setup.pretix.iter().map(|event| &event.hall));
        let at_gates = setup.gates.iter().flat_map(|gate| &gate.admits);

        let unknown_zones = zones.filter(|name| !name.is_empty() && !is_zone(name));
        let unknown_halls = halls.filter(|name| !is_hall(name));
        let unknown_at_gates = at_gates.filter(|name| !is_hall(name) && !is_zone(name));
        unknown_zones.chain(unknown_halls).chain(unknown_at_gates).next()
    }

    /// Adds all of the sessions or none. Those of a hall must not overlap. `clock` knows when the clocks change.
    pub fn plan(
        &mut self,
        SessionSeries { show, hall, scale, series, starts }: SessionSeries,
        now: VenueTime,
        clock: &Clock,
    ) -> Result<Vec<SessionId>, ValidationError> {
        let minutes = self.setup.show(&show).ok_or_else(|| validation_error!("", "bad-unknown", name = show))?.minutes;
        require!(self.halls.contains_key(&hall), "", "bad-unknown", name = hall);
        require!(self.setup.has_scale(&scale), "", "bad-unknown", name = scale);
        require!(!starts.is_empty(), "", "bad-no-sessions");
        if !series.is_empty() {
            check_name(&series)?;
        }

        let mut programme = Programme::clone(&self.programme);
        let first = self.counters.session + 1;
        require!(starts.len() * 100 <= PROGRAMME_BYTES_MAX, "", "bad-programme-full");
        for (id, starts) in (first..).zip(starts) {
            require!(starts.year() <= now.year() + YEARS_AHEAD_MAX, "", "bad-far-ahead", name = starts.date());
            let beginning = clock.instant_of(starts).map_err(|skipped| skipped.for_field(""))?;
            let ends = wall_time_after(beginning + TimeDelta::minutes(minutes.into()), clock);
            let time = starts.format("%Y-%m-%d %H:%M");
            require!(ends > now.naive_local(), "", "bad-past", name = time);
            if let Some(other) = programme.sessions.values().find(|other| other.occupies(hall, starts, ends)) {
                return Err(validation_error!("", "bad-overlap", name = time, given = other.show));
            }

            let show = show.clone();
            let scale = scale.clone();
            let series = series.clone();
            programme.sessions.insert(id, Session { show, hall, starts, ends, scale, series, is_cancelled: false });
        }
        check_size(&programme)?;

        let planned = programme.sessions.split_off(&first);
        let ids = planned.keys().copied().collect();
        for (id, session) in planned {
            self.counters.session = id;
            self.sessions.insert(id, session);
            self.add_session_to_trail(id);
        }
        self.seat_sold_tickets(first..=self.counters.session, now);
        self.publish(now);
        Ok(ids)
    }

    /// The scale applies to seats that are sold from now on.
    pub fn set_scale(&mut self, id: SessionId, scale: String, now: VenueTime) -> Result<(), TicketError> {
        ensure(self.setup.has_scale(&scale), TicketError::NoPrice(scale.clone()))?;
        self.sessions.get_mut(id).ok_or(TicketError::NoSession)?.scale = scale;
        self.add_session_to_trail(id);
        self.publish(now);
        Ok(())
    }

    /// Its tickets admit nobody and are refunded in full.
    pub fn cancel_session(&mut self, id: SessionId, by: &str, now: VenueTime) -> Result<(), TicketError> {
        self.sessions.get_mut(id).ok_or(TicketError::NoSession)?.is_cancelled = true;
        self.add_session_to_trail(id);
        self.publish(now);
        for booking in self.bookings_of(id) {
            self.cancel_booking(booking.id, by, now)?;
        }
        Ok(())
    }
}
