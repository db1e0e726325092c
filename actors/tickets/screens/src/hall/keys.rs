//! The keys that work in a hall, and seats that are typed by name.

use domain::search::fold;
use tickets::plan::SeatNo;
use tickets::ticket_error::TicketError;
use tickets::ticket_replica::ReplicaView;
use tui::key::KeyCode;
use tui::navigation::moved;

use super::{HallCursor, HallView};
use crate::seat_grid::SeatCell;

impl HallView {
    /// Returns the seats that "C-12", "c12" or "balcony C-12" can mean.
    pub(crate) fn seats_named(&self, typed: &str) -> Vec<SeatNo> {
        let typed = fold(typed.trim());
        let is_meant = |number: &SeatNo| {
            let seat = &self.plan.seats[*number as usize];
            ["-", " ", ""].into_iter().any(|between| {
                let label = fold(&format!("{}{between}{}", seat.row, seat.number));
                let Some(before) = typed.strip_suffix(&label) else { return false };
                let section = fold(self.plan.section_of(seat));
                before.is_empty() || (before.ends_with(' ') && section.starts_with(before.trim_end()))
            })
        };
        self.lines.iter().flatten().map(|cell| cell.seat).filter(is_meant).collect()
    }

    /// A typed number counts the selected tariff where there are no seats, and otherwise replaces the whole choice.
    pub(crate) fn type_count(&mut self, view: &ReplicaView, count: usize) -> Result<(), TicketError> {
        match self.all_tariffs(view).get(self.tariff_row).filter(|_| self.has_only_counts()) {
            Some(price) => self.set_count(view, &price.tariff, count),
            None => {
                self.check_count(count)?;
                self.take_best(view, &vec![String::new(); count])
            }
        }
    }

    fn press_on_counts(&mut self, view: &ReplicaView, code: KeyCode) -> Result<(), TicketError> {
        let tariffs = self.all_tariffs(view);
        self.tariff_row = moved(self.tariff_row, tariffs.len(), code).unwrap_or(self.tariff_row);
        let Some(price) = tariffs.get(self.tariff_row) else { return Ok(()) };
        let count = self.count_of(&price.tariff);
        match code {
            KeyCode::Right | KeyCode::Char(' ') => self.set_count(view, &price.tariff, count + 1),
            KeyCode::Left => self.set_count(view, &price.tariff, count.saturating_sub(1)),
            _ => Ok(()),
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

    pub(crate) fn press(&mut self, view: &ReplicaView, code: KeyCode) -> Result<(), TicketError> {
        let HallCursor { line, place } = self.cursor;
        let last_place = self.lines.get(line).map_or(0, |line| line.len().saturating_sub(1));
        let has_seats = |line: &usize| !self.lines[*line].is_empty();
        self.is_keyed = true;
        match code {
            KeyCode::Char('-') | KeyCode::Delete => self.clear(),
            KeyCode::Tab => self.cycle_one_tariff(view)?,
            KeyCode::F(4) => self.cycle_all_tariffs(view)?,
            KeyCode::F(5) => self.cycle_zone(view),
            _ if self.has_only_counts() => self.press_on_counts(view, code)?,
            KeyCode::Char(' ') => self.toggle_seat(view, self.under_cursor().ok_or(TicketError::NoSeat)?.seat)?,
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
        self.zone = self.priced_zones(view).into_iter().find(|zone| Some(*zone) > self.zone);
        self.tariff_row = 0;
    }
}
