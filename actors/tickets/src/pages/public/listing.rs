//! One day of the programme as customers see it: the days around it, and each show with its times.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use chrono::{Datelike, NaiveDate};
use web::texts::Localizer;

use crate::VenueTime;
use crate::programme::{Programme, Session, SessionId, business_day};
use crate::setup::Show;

const DAYS_SHOWN: usize = 4;
/// From this many free places down, their number is told.
const FEW_PLACES: usize = 10;
/// The style sheet has this many colours for the tiles of shows.
const TILE_COLOURS: u64 = 6;

pub(super) struct ProgrammeDay {
    pub(super) day: NaiveDate,
    /// The day's sessions that are on sale, each with the number of places that a customer can have.
    pub(super) free: BTreeMap<SessionId, usize>,
}

#[derive(Template)]
#[template(path = "book/listing.html")]
pub(super) struct ListingTemplate<'a> {
    pub(super) l10n: &'a Localizer,
    pub(super) programme: &'a Programme,
    pub(super) shown: &'a ProgrammeDay,
    pub(super) chosen: Option<SessionId>,
    pub(super) now: VenueTime,
}

struct ListedShow<'a> {
    show: &'a Show,
    times: Vec<ListedTime>,
}

struct ListedTime {
    id: SessionId,
    time: String,
    note: String,
    is_open: bool,
    is_chosen: bool,
}

pub(super) fn is_reservable(programme: &Programme, session: &Session, now: VenueTime) -> bool {
    session.is_on_sale(now) && now.naive_local() < programme.setup.released(session.starts)
}

/// Returns the days on which something can be reserved.
pub(super) fn open_days(programme: &Programme, now: VenueTime) -> BTreeSet<NaiveDate> {
    let open = programme.sessions.values().filter(|session| is_reservable(programme, session, now));
    open.map(Session::business_day).collect()
}

pub(super) fn weekday(l10n: &Localizer, day: NaiveDate) -> String {
    l10n.tr(&format!("weekday-{}", day.weekday().number_from_monday()))
}

impl ListedShow<'_> {
    fn initial(&self) -> String {
        self.show.name.chars().filter(|letter| letter.is_alphanumeric()).take(1).collect()
    }

    fn colour(&self) -> u64 {
        crate::digest(&self.show.name) % TILE_COLOURS
    }
}

impl ListingTemplate<'_> {
    /// One earlier day and some later ones stand around the shown one, so that every day can be reached.
    fn days(&self) -> Vec<NaiveDate> {
        let mut days = open_days(self.programme, self.now);
        days.insert(self.shown.day);
        let first = days.range(..self.shown.day).count().saturating_sub(1).min(days.len().saturating_sub(DAYS_SHOWN));
        days.into_iter().skip(first).take(DAYS_SHOWN).collect()
    }

    fn last_day(&self) -> NaiveDate {
        open_days(self.programme, self.now).pop_last().unwrap_or(self.shown.day)
    }

    fn today(&self) -> NaiveDate {
        business_day(self.now.naive_local())
    }

    fn day_name(&self, day: &NaiveDate) -> String {
        if *day == self.now.date_naive() { self.l10n.tr("book-today") } else { weekday(self.l10n, *day) }
    }

    fn length(&self, show: &Show) -> String {
        let minutes = ("minutes", (show.minutes % 60).into());
        match show.minutes / 60 {
            0 => self.l10n.tr_with("book-minutes", [minutes]),
            hours => self.l10n.tr_with("book-hours", [("hours", hours.into()), minutes]),
        }
    }

    fn shows(&self) -> Vec<ListedShow<'_>> {
        let mut shows: Vec<ListedShow> = Vec::new();
        for (id, session) in self.programme.sessions_on_sale(self.now) {
            let Some(free) = self.shown.free.get(&id) else { continue };
            let Some(show) = self.programme.setup.show(&session.show) else { continue };
            let time = self.listed_time(id, session, *free);
            match shows.iter_mut().find(|listed| listed.show.name == show.name) {
                Some(listed) => listed.times.push(time),
                None => shows.push(ListedShow { show, times: vec![time] }),
            }
        }
        shows
    }

    fn listed_time(&self, id: SessionId, session: &Session, free: usize) -> ListedTime {
        let zones = self.programme.halls.get(&session.hall).map_or(&[][..], |hall| &hall.zones);
        let is_public = zones.iter().any(|zone| !self.programme.setup.public_tariffs(&session.scale, zone).is_empty());
        let is_offered = is_public && is_reservable(self.programme, session, self.now);
        let note = match free {
            0 if is_public => self.l10n.tr("book-sold-out"),
            _ if !is_offered => self.l10n.tr("book-at-box-office"),
            1..=FEW_PLACES => self.l10n.tr_with("book-left", [("count", free.into())]),
            _ => self.programme.hall_name(session.hall).to_owned(),
        };
        let time = session.starts.format("%H:%M").to_string();
        ListedTime { id, time, note, is_open: is_offered && free > 0, is_chosen: self.chosen == Some(id) }
    }
}
