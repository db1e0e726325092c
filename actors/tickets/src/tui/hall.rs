//! A hall in rows of characters, a cursor in it, and the seats that are chosen.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tui::key::KeyCode;

use crate::best::best;
use crate::plan::{Seat, SeatNo, SeatingPlan};
use crate::programme::SessionId;
use crate::seats::SeatState;
use crate::setup::TicketPrice;
use crate::ticket::{TICKETS_MAX, TicketOrder};
use crate::ticket_error::TicketError;
use crate::ticket_replica::ReplicaView;

/// Seats with their columns, from left to right.
pub(super) type SeatRow = Vec<(usize, SeatNo)>;

#[derive(Clone, Debug)]
pub(super) struct SeasonChoice {
    pub(super) name: String,
    pub(super) sessions: Vec<SessionId>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct HallCursor {
    pub(super) line: usize,
    /// This counts the seats of the line, not its columns.
    place: usize,
}

#[derive(Clone, Debug)]
pub(super) struct HallView {
    pub(super) session: SessionId,
    /// The season that is being sold, with its sessions.
    pub(super) season: Option<SeasonChoice>,
    pub(super) plan: Arc<SeatingPlan>,
    pub(super) lines: Vec<SeatRow>,
    pub(super) cursor: HallCursor,
    /// Each seat comes with its tariff.
    pub(super) chosen: Vec<(SeatNo, String)>,
    /// Where the best seats are looked for; `None`: anywhere.
    pub(super) zone: Option<u8>,
}

/// Curved and slanted rows are straightened: neighbours must stay side by side.
fn lines(plan: &SeatingPlan) -> Vec<SeatRow> {
    let seat = |number: &SeatNo| &plan.seats[*number as usize];
    let pairs = plan.runs.iter().flat_map(|run| run.windows(2)).map(|pair| (seat(&pair[0]), seat(&pair[1])));
    let mut gaps: Vec<i64> =
        pairs.map(|(a, b)| (i64::from(a.x - b.x).pow(2) + i64::from(a.y - b.y).pow(2)).isqrt()).collect();
    gaps.sort_unstable();
    let pitch = gaps.get(gaps.len() / 2).map_or(26, |gap| *gap.max(&8));
    let placed = plan.runs.iter().map(|run| {
        let count = run.len() as i64;
        let sum = |of: fn(&Seat) -> i32| run.iter().map(|number| i64::from(of(seat(number)))).sum::<i64>();
        let left = sum(|seat| seat.x) / count - (count - 1) * pitch / 2;
        (sum(|seat| seat.y) / count, (left + pitch / 4).div_euclid(pitch), run)
    });
    let mut placed: Vec<_> = placed.collect();
    placed.sort();
    let first_column = placed.iter().map(|(_, column, _)| *column).min().unwrap_or(0);
    let mut lines = Vec::<SeatRow>::new();
    let mut line_y = None::<i64>;
    for (y, column, run) in placed {
        let from = (column - first_column) as usize;
        let is_clear = |line: &SeatRow| line.iter().all(|(column, _)| !(from..from + run.len()).contains(column));
        if line_y.is_none_or(|line_y| y - line_y > pitch * 3 / 4) || !lines.last().is_some_and(is_clear) {
            // A passage stays a blank line.
            lines.extend(line_y.replace(y).filter(|line_y| y - line_y > 2 * pitch).map(|_| SeatRow::new()));
            lines.push(SeatRow::new());
        }
        if let Some(line) = lines.last_mut() {
            line.extend((from..).zip(run.iter().copied()));
        }
    }
    // A court or a stage in the middle takes no more room than a wide aisle.
    let used: BTreeSet<usize> = lines.iter().flatten().map(|(column, _)| *column).collect();
    let mut previous = 0;
    let mut narrowed = 0;
    let mut moved_to = BTreeMap::new();
    for column in used {
        narrowed += (column - previous).min(3);
        moved_to.insert(column, narrowed);
        previous = column;
    }
    lines.iter_mut().flatten().for_each(|(column, _)| *column = moved_to[column]);
    lines.iter_mut().for_each(|line| line.sort_unstable());
    lines
}

impl HallView {
    pub(super) fn new(session: SessionId, plan: Arc<SeatingPlan>, season: Option<SeasonChoice>) -> HallView {
        let lines = lines(&plan);
        let line = (lines.len() / 2..lines.len()).find(|at| !lines[*at].is_empty()).unwrap_or(0);
        let cursor = HallCursor { line, place: lines.get(line).map_or(0, |line| line.len() / 2) };
        HallView { session, season, plan, lines, cursor, chosen: Vec::new(), zone: None }
    }

    pub(super) fn under_cursor(&self) -> Option<(usize, SeatNo)> {
        self.lines.get(self.cursor.line)?.get(self.cursor.place).copied()
    }

    pub(super) fn tariffs<'a>(&self, view: &'a ReplicaView, zone: u8) -> Vec<&'a TicketPrice> {
        let scale = view.programme.sessions.get(&self.session).map_or("", |session| &session.scale);
        view.programme.setup.tariffs(scale, &self.plan.zones[usize::from(zone)].name)
    }

    pub(super) fn zone_of(&self, seat: SeatNo) -> u8 {
        self.plan.seats[seat as usize].zone
    }

    pub(super) fn order(&self) -> TicketOrder {
        match self.season.clone() {
            Some(SeasonChoice { name, sessions }) => {
                TicketOrder::Season { name, sessions, seats: self.chosen.iter().map(|(seat, _)| *seat).collect() }
            }
            None => TicketOrder::Seats { session: self.session, seats: self.chosen.clone() },
        }
    }

    fn take(&mut self, view: &ReplicaView, seat: SeatNo) -> Result<(), TicketError> {
        let zone = self.zone_of(seat);
        let tariff = self.tariffs(view, zone).first().map(|price| price.tariff.clone());
        self.chosen
            .push((seat, tariff.ok_or_else(|| TicketError::NoPrice(self.plan.zones[usize::from(zone)].name.clone()))?));
        Ok(())
    }

    /// Replaces the choice. Returns whether a single seat stays free beside it.
    pub(super) fn take_best(&mut self, view: &ReplicaView, count: usize) -> Result<bool, TicketError> {
        if !(1..=TICKETS_MAX).contains(&count) {
            return Err(TicketError::SeatCount(TICKETS_MAX as u32));
        }
        let season = self.season.as_ref().and_then(|choice| view.programme.setup.season(&choice.name));
        let is_wanted = |zone: u8| {
            let is_of_season = season
                .is_none_or(|season| season.zone.is_empty() || season.zone == self.plan.zones[usize::from(zone)].name);
            is_of_season && self.zone.is_none_or(|wanted| wanted == zone) && !self.tariffs(view, zone).is_empty()
        };
        let wanted: Vec<bool> = (0..self.plan.zones.len() as u8).map(is_wanted).collect();
        let is_free = |seat| view.state(self.session, seat) == Some(SeatState::Free);
        let found = best(&self.plan, count, is_free, |seat| wanted[usize::from(seat.zone)]);
        let found = found.ok_or(if view.is_online {
            TicketError::NoneTogether(count as u32)
        } else {
            TicketError::NeedsServer
        })?;
        self.chosen.clear();
        found.seats.iter().try_for_each(|seat| self.take(view, *seat))?;
        self.move_to_seat(found.seats[0]);
        Ok(found.leaves_one)
    }

    /// The cursor stays where it is for a standing place.
    fn move_to_seat(&mut self, wanted: SeatNo) {
        for (line, seats) in self.lines.iter().enumerate() {
            if let Some(place) = seats.iter().position(|(_, seat)| *seat == wanted) {
                self.cursor = HallCursor { line, place };
                return;
            }
        }
    }

    fn move_to_line(&mut self, line: usize, near_column: usize) {
        let places = self.lines[line].iter().enumerate();
        if let Some((place, _)) = places.min_by_key(|(_, (column, _))| column.abs_diff(near_column)) {
            self.cursor = HallCursor { line, place };
        }
    }

    /// The tariff after that of the chosen seat `at`.
    fn next_tariff(&self, view: &ReplicaView, at: usize) -> Option<String> {
        let (seat, tariff) = self.chosen.get(at)?;
        let tariffs = self.tariffs(view, self.zone_of(*seat));
        let next = tariffs.iter().position(|price| price.tariff == *tariff).map_or(0, |at| (at + 1) % tariffs.len());
        Some(tariffs.get(next)?.tariff.clone())
    }

    pub(super) fn press(&mut self, view: &ReplicaView, code: KeyCode) -> Result<(), TicketError> {
        let HallCursor { line, place } = self.cursor;
        let (column, seat) = self.under_cursor().unzip();
        let chosen = self.chosen.iter().position(|(chosen, _)| Some(*chosen) == seat);
        let last = self.lines.get(line).map_or(0, |line| line.len().saturating_sub(1));
        match (code, seat, chosen) {
            (KeyCode::Char(' '), _, Some(at)) => drop(self.chosen.remove(at)),
            (KeyCode::Char(' '), Some(seat), None) => match view.state(self.session, seat) {
                Some(SeatState::Free) => self.take(view, seat)?,
                None if !view.is_online => return Err(TicketError::NeedsServer),
                _ => return Err(TicketError::SeatTaken(self.plan.name_of(seat))),
            },
            (KeyCode::Char('-') | KeyCode::Delete, ..) => self.chosen.clear(),
            (KeyCode::Tab, _, at) => {
                // Standing places have no cursor: one more of them gets the next tariff.
                let first = self.chosen.first().map(|(_, tariff)| tariff);
                let at = at
                    .or(self.chosen.iter().rposition(|(_, tariff)| Some(tariff) == first))
                    .ok_or(TicketError::NoSeat)?;
                self.chosen[at].1 = self.next_tariff(view, at).unwrap_or_default();
            }
            (KeyCode::F(4), ..) => {
                let tariff = self.next_tariff(view, 0).ok_or(TicketError::NoSeat)?;
                self.chosen.iter_mut().for_each(|(_, old)| old.clone_from(&tariff));
            }
            (KeyCode::F(5), ..) => {
                let mut zones = self.plan.zones_in_use().map(|(zone, _)| zone);
                self.zone = zones.find(|zone| Some(*zone) > self.zone && !self.tariffs(view, *zone).is_empty());
            }
            (KeyCode::Left, ..) => self.cursor.place = place.saturating_sub(1),
            (KeyCode::Right, ..) => self.cursor.place = last.min(place + 1),
            (KeyCode::Home, ..) => self.cursor.place = 0,
            (KeyCode::End, ..) => self.cursor.place = last,
            (KeyCode::Up | KeyCode::Down, Some(_), _) => {
                let has_seats = |at: &usize| !self.lines[*at].is_empty();
                let to = if code == KeyCode::Up {
                    (0..line).rfind(has_seats)
                } else {
                    (line + 1..self.lines.len()).find(has_seats)
                };
                if let Some(to) = to {
                    self.move_to_line(to, column.unwrap_or(0));
                }
            }
            _ => {}
        }
        Ok(())
    }
}
