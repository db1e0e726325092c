//! A hall in rows of characters, a cursor in it, and the seats that are chosen.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tui::key::KeyCode;

use crate::best::best;
use crate::ids::SessionId;
use crate::plan::{SeatNo, SeatingPlan, distance_squared};
use crate::seats::SeatState;
use crate::setup::TicketPrice;
use crate::ticket::{TICKETS_MAX, TicketOrder};
use crate::ticket_error::TicketError;
use crate::ticket_replica::ReplicaView;

/// A court or a stage in the middle takes no more columns than a wide aisle.
const COLUMN_STEP_MAX: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SeatCell {
    pub(super) column: usize,
    pub(super) seat: SeatNo,
}

/// The seats go from left to right.
pub(super) type SeatRow = Vec<SeatCell>;

/// Runs are sorted from the top left, so the order of the fields matters.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct StraightRun<'a> {
    y: i64,
    column: i64,
    seats: &'a [SeatNo],
}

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
fn lay_out(plan: &SeatingPlan) -> Vec<SeatRow> {
    let pitch = seat_pitch(plan);
    let mut runs: Vec<StraightRun> = plan.runs.iter().map(|run| straighten(plan, run, pitch)).collect();
    runs.sort();
    let first_column = runs.iter().map(|run| run.column).min().unwrap_or(0);

    let mut lines = Vec::<SeatRow>::new();
    let mut line_y = runs.first().map_or(0, |run| run.y);
    for run in runs {
        let start = (run.column - first_column) as usize;
        let columns = start..start + run.seats.len();
        let has_room = |line: &SeatRow| line.iter().all(|cell| !columns.contains(&cell.column));
        let distance = run.y - line_y;
        if distance > pitch * 3 / 4 || !lines.last().is_some_and(has_room) {
            if distance > 2 * pitch {
                // A passage stays a blank line.
                lines.push(SeatRow::new());
            }
            lines.push(SeatRow::new());
            line_y = run.y;
        }
        if let Some(line) = lines.last_mut() {
            line.extend(columns.zip(run.seats).map(|(column, &seat)| SeatCell { column, seat }));
        }
    }

    narrow_gaps(&mut lines);
    for line in &mut lines {
        line.sort_unstable();
    }
    lines
}

/// Returns the median distance between neighbours, in pixels.
fn seat_pitch(plan: &SeatingPlan) -> i64 {
    let seat = |number: SeatNo| &plan.seats[number as usize];
    let pairs = plan.runs.iter().flat_map(|run| run.windows(2));
    let mut gaps: Vec<i64> = pairs.map(|pair| distance_squared(seat(pair[0]), seat(pair[1])).isqrt()).collect();
    gaps.sort_unstable();
    gaps.get(gaps.len() / 2).map_or(26, |gap| *gap.max(&8))
}

fn straighten<'a>(plan: &SeatingPlan, run: &'a [SeatNo], pitch: i64) -> StraightRun<'a> {
    let count = run.len() as i64;
    let seats = || run.iter().map(|number| &plan.seats[*number as usize]);
    let middle_x = seats().map(|seat| i64::from(seat.x)).sum::<i64>() / count;
    let middle_y = seats().map(|seat| i64::from(seat.y)).sum::<i64>() / count;
    let left = middle_x - (count - 1) * pitch / 2;
    StraightRun { y: middle_y, column: (left + pitch / 4).div_euclid(pitch), seats: run }
}

fn narrow_gaps(lines: &mut [SeatRow]) {
    let used: BTreeSet<usize> = lines.iter().flatten().map(|cell| cell.column).collect();
    let mut previous = 0;
    let mut narrowed = 0;
    let mut moved_to = BTreeMap::new();
    for column in used {
        narrowed += (column - previous).min(COLUMN_STEP_MAX);
        moved_to.insert(column, narrowed);
        previous = column;
    }
    for cell in lines.iter_mut().flatten() {
        cell.column = moved_to[&cell.column];
    }
}

impl HallView {
    pub(super) fn new(session: SessionId, plan: Arc<SeatingPlan>, season: Option<SeasonChoice>) -> HallView {
        let lines = lay_out(&plan);
        let line = (lines.len() / 2..lines.len()).find(|at| !lines[*at].is_empty()).unwrap_or(0);
        let cursor = HallCursor { line, place: lines.get(line).map_or(0, |line| line.len() / 2) };
        HallView { session, season, plan, lines, cursor, chosen: Vec::new(), zone: None }
    }

    pub(super) fn under_cursor(&self) -> Option<SeatCell> {
        self.lines.get(self.cursor.line)?.get(self.cursor.place).copied()
    }

    pub(super) fn tariffs<'a>(&self, view: &'a ReplicaView, zone: u8) -> Vec<&'a TicketPrice> {
        let scale = view.programme.sessions.get(&self.session).map_or("", |session| &session.scale);
        view.programme.setup.tariffs(scale, self.zone_name(zone))
    }

    /// Without a tariff, this returns the zone's usual price.
    pub(super) fn price<'a>(
        &self,
        view: &'a ReplicaView,
        seat: SeatNo,
        tariff: Option<&str>,
    ) -> Option<&'a TicketPrice> {
        let prices = self.tariffs(view, self.zone_of(seat));
        prices.into_iter().find(|price| tariff.is_none_or(|tariff| price.tariff == tariff))
    }

    pub(super) fn zone_of(&self, seat: SeatNo) -> u8 {
        self.plan.seats[seat as usize].zone
    }

    pub(super) fn zone_name(&self, zone: u8) -> &str {
        &self.plan.zones[usize::from(zone)].name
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
        let tariffs = self.tariffs(view, zone);
        let usual = tariffs.first().ok_or_else(|| TicketError::NoPrice(self.zone_name(zone).to_owned()))?;
        self.chosen.push((seat, usual.tariff.clone()));
        Ok(())
    }

    /// Replaces the choice. Returns whether a single seat stays free beside it.
    pub(super) fn take_best(&mut self, view: &ReplicaView, count: usize) -> Result<bool, TicketError> {
        if !(1..=TICKETS_MAX).contains(&count) {
            return Err(TicketError::SeatCount(TICKETS_MAX as u32));
        }

        let season = self.season.as_ref().and_then(|choice| view.programme.setup.season(&choice.name));
        let is_wanted = |zone: u8| {
            let is_of_season =
                season.is_none_or(|season| season.zone.is_empty() || season.zone == self.zone_name(zone));
            is_of_season && self.zone.is_none_or(|wanted| wanted == zone) && !self.tariffs(view, zone).is_empty()
        };
        let wanted: Vec<bool> = (0..self.plan.zones.len() as u8).map(is_wanted).collect();
        let is_free = |seat| view.state(self.session, seat) == Some(SeatState::Free);
        let found = match best(&self.plan, count, is_free, |seat| wanted[usize::from(seat.zone)]) {
            Some(found) => found,
            None if view.is_online => return Err(TicketError::NoneTogether(count as u32)),
            None => return Err(TicketError::NeedsServer),
        };

        self.chosen.clear();
        for seat in &found.seats {
            self.take(view, *seat)?;
        }
        self.move_to_seat(found.seats[0]);
        Ok(found.leaves_one)
    }

    /// The cursor stays where it is for a standing place.
    fn move_to_seat(&mut self, wanted: SeatNo) {
        for (line, seats) in self.lines.iter().enumerate() {
            if let Some(place) = seats.iter().position(|cell| cell.seat == wanted) {
                self.cursor = HallCursor { line, place };
                return;
            }
        }
    }

    /// The cursor stays as near to its column as it can.
    fn move_to_line(&mut self, line: Option<usize>) {
        let Some(line) = line else { return };
        let Some(SeatCell { column: near_column, .. }) = self.under_cursor() else { return };
        let places = self.lines[line].iter().enumerate();
        if let Some((place, _)) = places.min_by_key(|(_, cell)| cell.column.abs_diff(near_column)) {
            self.cursor = HallCursor { line, place };
        }
    }

    /// Returns the tariff after that of the chosen seat `at`.
    fn next_tariff(&self, view: &ReplicaView, at: usize) -> Option<String> {
        let (seat, tariff) = self.chosen.get(at)?;
        let tariffs = self.tariffs(view, self.zone_of(*seat));
        let next = tariffs.iter().position(|price| price.tariff == *tariff).map_or(0, |at| (at + 1) % tariffs.len());
        Some(tariffs.get(next)?.tariff.clone())
    }

    pub(super) fn press(&mut self, view: &ReplicaView, code: KeyCode) -> Result<(), TicketError> {
        let HallCursor { line, place } = self.cursor;
        let last_place = self.lines.get(line).map_or(0, |line| line.len().saturating_sub(1));
        let has_seats = |line: &usize| !self.lines[*line].is_empty();
        match code {
            KeyCode::Char(' ') => self.toggle_seat(view)?,
            KeyCode::Char('-') | KeyCode::Delete => self.chosen.clear(),
            KeyCode::Tab => self.cycle_one_tariff(view)?,
            KeyCode::F(4) => self.cycle_all_tariffs(view)?,
            KeyCode::F(5) => self.cycle_zone(view),
            KeyCode::Left => self.cursor.place = place.saturating_sub(1),
            KeyCode::Right => self.cursor.place = last_place.min(place + 1),
            KeyCode::Home => self.cursor.place = 0,
            KeyCode::End => self.cursor.place = last_place,
            KeyCode::Up => self.move_to_line((0..line).rfind(has_seats)),
            KeyCode::Down => self.move_to_line((line + 1..self.lines.len()).find(has_seats)),
            _ => {}
        }
        Ok(())
    }

    /// Returns the index in `chosen` of the seat under the cursor.
    fn chosen_under_cursor(&self) -> Option<usize> {
        let cell = self.under_cursor()?;
        self.chosen.iter().position(|(seat, _)| *seat == cell.seat)
    }

    fn toggle_seat(&mut self, view: &ReplicaView) -> Result<(), TicketError> {
        if let Some(index) = self.chosen_under_cursor() {
            self.chosen.remove(index);
            return Ok(());
        }
        let Some(SeatCell { seat, .. }) = self.under_cursor() else { return Ok(()) };
        match view.state(self.session, seat) {
            Some(SeatState::Free) => self.take(view, seat),
            None if !view.is_online => Err(TicketError::NeedsServer),
            _ => Err(TicketError::SeatTaken(self.plan.name_of(seat))),
        }
    }

    fn cycle_one_tariff(&mut self, view: &ReplicaView) -> Result<(), TicketError> {
        // Standing places have no cursor: one more of them gets the next tariff.
        let first_tariff = self.chosen.first().map(|(_, tariff)| tariff);
        let last_alike = self.chosen.iter().rposition(|(_, tariff)| Some(tariff) == first_tariff);
        let index = self.chosen_under_cursor().or(last_alike).ok_or(TicketError::NoSeat)?;

        let next = self.next_tariff(view, index).unwrap_or_default();
        let (_, tariff) = &mut self.chosen[index];
        *tariff = next;
        Ok(())
    }

    fn cycle_all_tariffs(&mut self, view: &ReplicaView) -> Result<(), TicketError> {
        let next = self.next_tariff(view, 0).ok_or(TicketError::NoSeat)?;
        for (_, tariff) in &mut self.chosen {
            tariff.clone_from(&next);
        }
        Ok(())
    }

    /// After the last zone that has prices, no zone is preferred.
    fn cycle_zone(&mut self, view: &ReplicaView) {
        let mut zones = self.plan.zones_in_use().map(|(zone, _)| zone);
        self.zone = zones.find(|zone| Some(*zone) > self.zone && !self.tariffs(view, *zone).is_empty());
    }
}
