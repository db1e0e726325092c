//! An open hall with the places that are chosen in it, and their tariffs.

mod keys;

use std::sync::Arc;

use domain::money::Money;
use tickets::best::best;
use tickets::ids::SessionId;
use tickets::plan::{SeatKind, SeatNo, SeatingPlan, distance_squared};
use tickets::programme::Session;
use tickets::seats::SeatState;
use tickets::setup::TicketPrice;
use tickets::ticket::TICKETS_MAX;
use tickets::ticket_error::{TicketError, ensure};
use tickets::ticket_replica::ReplicaView;
use web::texts::Localizer;

use super::VisitingPass;
use super::seat_grid::{SeatCell, SeatRow, lay_out};

#[derive(Clone, Debug)]
pub(crate) enum SeatPurpose {
    Tickets,
    Season { name: String, sessions: Vec<SessionId> },
    Visit(VisitingPass),
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct HallCursor {
    pub(crate) line: usize,
    /// This counts the seats of the line, not its columns.
    place: usize,
}

#[derive(Clone, Debug)]
pub(crate) struct HallView {
    pub(crate) session: SessionId,
    /// This is the session as the cashier knows it.
    pub(crate) planned: Session,
    pub(crate) purpose: SeatPurpose,
    pub(crate) plan: Arc<SeatingPlan>,
    pub(crate) lines: Vec<SeatRow>,
    pub(crate) cursor: HallCursor,
    /// A touch screen shows the cursor only once a key was pressed.
    pub(crate) is_keyed: bool,
    /// Where there are no seats, the cursor is on this tariff.
    pub(crate) tariff_row: usize,
    /// Each seat comes with its tariff.
    pub(crate) chosen: Vec<(SeatNo, String)>,
    /// Where the best seats are looked for; `None`: anywhere.
    pub(crate) zone: Option<u8>,
    /// The cashier has picked these, so they stay when a count changes, and come back when it rises again.
    by_hand: Vec<SeatNo>,
    /// The next seats that are tapped get these tariffs of seats that were given back.
    spare_tariffs: Vec<String>,
    leaves_one: bool,
}

impl HallView {
    pub(crate) fn new(session: SessionId, planned: &Session, plan: Arc<SeatingPlan>, purpose: SeatPurpose) -> HallView {
        let lines = lay_out(&plan);
        let line = (lines.len() / 2..lines.len()).find(|at| !lines[*at].is_empty()).unwrap_or(0);
        let cursor = HallCursor { line, place: lines.get(line).map_or(0, |line| line.len() / 2) };
        HallView {
            session,
            planned: planned.clone(),
            purpose,
            plan,
            lines,
            cursor,
            is_keyed: false,
            tariff_row: 0,
            chosen: Vec::new(),
            zone: None,
            by_hand: Vec::new(),
            spare_tariffs: Vec::new(),
            leaves_one: false,
        }
    }

    pub(crate) fn under_cursor(&self) -> Option<SeatCell> {
        self.lines.get(self.cursor.line)?.get(self.cursor.place).copied()
    }

    /// The cursor stays where it is for a standing place.
    pub(crate) fn move_to_seat(&mut self, wanted: SeatNo) {
        for (line, seats) in self.lines.iter().enumerate() {
            if let Some(place) = seats.iter().position(|cell| cell.seat == wanted) {
                self.cursor = HallCursor { line, place };
                return;
            }
        }
    }

    pub(crate) fn zone_of(&self, seat: SeatNo) -> u8 {
        self.plan.seats[seat as usize].zone
    }

    pub(crate) fn zone_name(&self, zone: u8) -> &str {
        &self.plan.zones[usize::from(zone)].name
    }

    fn is_wanted(&self, zone: u8) -> bool {
        self.zone.is_none_or(|wanted| wanted == zone)
    }

    /// The hall or its chosen zone has no seats to point at.
    pub(crate) fn has_only_counts(&self) -> bool {
        !self.plan.seats.iter().any(|seat| seat.is_drawn() && self.is_wanted(seat.zone))
    }

    /// A season or a pass counts as the only tariff.
    pub(crate) fn tariffs(&self, view: &ReplicaView, zone: u8) -> Vec<TicketPrice> {
        let setup = &view.programme.setup;
        let scale = view.programme.sessions.get(&self.session).map_or("", |session| &session.scale);
        let prices = setup.tariffs(scale, self.zone_name(zone));
        let only = |name: &str, price| vec![TicketPrice { tariff: name.to_owned(), price, ..TicketPrice::default() }];
        match &self.purpose {
            _ if prices.is_empty() => Vec::new(),
            SeatPurpose::Tickets => prices.into_iter().cloned().collect(),
            SeatPurpose::Season { name, .. } => match setup.season(name) {
                Some(season) if season.zone.is_empty() || season.zone == self.zone_name(zone) => {
                    only(name, season.price)
                }
                _ => Vec::new(),
            },
            SeatPurpose::Visit(pass) => only(&pass.title, Money::ZERO),
        }
    }

    pub(crate) fn priced_zones(&self, view: &ReplicaView) -> Vec<u8> {
        self.plan.zones_in_use().map(|(zone, _)| zone).filter(|zone| !self.tariffs(view, *zone).is_empty()).collect()
    }

    /// Returns each tariff of the wanted zones once, if possible with its price where the party sits or the cursor is.
    pub(crate) fn all_tariffs(&self, view: &ReplicaView) -> Vec<TicketPrice> {
        let near_zone =
            self.seats().next().or(self.under_cursor().map(|cell| cell.seat)).map(|seat| self.zone_of(seat));
        let mut all = Vec::<TicketPrice>::new();
        for zone in self.priced_zones(view).into_iter().filter(|zone| self.is_wanted(*zone)) {
            for price in self.tariffs(view, zone) {
                match all.iter_mut().find(|known| known.tariff == price.tariff) {
                    Some(known) if near_zone == Some(zone) => *known = price,
                    Some(_) => {}
                    None => all.push(price),
                }
            }
        }
        all
    }

    /// An empty tariff is the zone's first.
    pub(crate) fn price(&self, view: &ReplicaView, seat: SeatNo, tariff: &str) -> Option<TicketPrice> {
        self.tariffs(view, self.zone_of(seat)).into_iter().find(|price| tariff.is_empty() || price.tariff == tariff)
    }

    pub(crate) fn total(&self, view: &ReplicaView) -> Money {
        self.chosen.iter().filter_map(|(seat, tariff)| self.price(view, *seat, tariff)).map(|price| price.price).sum()
    }

    pub(crate) fn seats(&self) -> impl Iterator<Item = SeatNo> {
        self.chosen.iter().map(|(seat, _)| *seat)
    }

    pub(crate) fn has(&self, seat: SeatNo) -> bool {
        self.seats().any(|chosen| chosen == seat)
    }

    pub(crate) fn count_of(&self, tariff: &str) -> usize {
        self.chosen.iter().filter(|(_, chosen)| chosen == tariff).count()
    }

    pub(crate) fn is_free(&self, view: &ReplicaView, seat: SeatNo) -> bool {
        view.state(self.session, seat) == Some(SeatState::Free)
    }

    /// Returns the chosen seats in groups of neighbours, without standing places.
    pub(crate) fn groups(&self) -> Vec<&[SeatNo]> {
        let mut chosen = Vec::from_iter(self.seats());
        chosen.sort_unstable();
        let stretches = self.plan.runs.iter().flat_map(|run| run.split(|seat| chosen.binary_search(seat).is_err()));
        stretches.filter(|stretch| !stretch.is_empty()).collect()
    }

    /// Returns what the guests should be told about their seats.
    pub(crate) fn warning(&self, l10n: &Localizer) -> Option<String> {
        match self.groups().len() {
            0 | 1 => self.leaves_one.then(|| l10n.tr("leaves-one")),
            count => Some(l10n.tr_with("seats-split", [("count", count.into())])),
        }
    }

    pub(crate) fn seats_max(&self) -> usize {
        if matches!(self.purpose, SeatPurpose::Visit(_)) { 1 } else { TICKETS_MAX }
    }

    fn check_count(&self, count: usize) -> Result<(), TicketError> {
        ensure((1..=self.seats_max()).contains(&count), TicketError::SeatCount(self.seats_max() as u32))
    }

    fn clear(&mut self) {
        self.chosen.clear();
        self.by_hand.clear();
        self.spare_tariffs.clear();
        self.leaves_one = false;
    }

    fn tariff_at(&self, view: &ReplicaView, seat: SeatNo, tariff: &str) -> Result<String, TicketError> {
        let name = || format!("{} {tariff}", self.zone_name(self.zone_of(seat))).trim_end().to_owned();
        self.price(view, seat, tariff).map(|price| price.tariff).ok_or_else(|| TicketError::NoPrice(name()))
    }

    /// Says for each zone whether it is wanted and has all these tariffs.
    fn zones_with(&self, view: &ReplicaView, tariffs: &[String]) -> Vec<bool> {
        let has_all = |zone| {
            let prices = self.tariffs(view, zone);
            tariffs.iter().all(|tariff| prices.iter().any(|price| tariff.is_empty() || price.tariff == *tariff))
        };
        (0..self.plan.zones.len() as u8).map(|zone| self.is_wanted(zone) && has_all(zone)).collect()
    }

    /// Replaces the choice with one of the best seats for each entry of `tariffs`.
    fn take_best(&mut self, view: &ReplicaView, tariffs: &[String]) -> Result<(), TicketError> {
        if tariffs.is_empty() {
            self.clear();
            return Ok(());
        }
        let zones = self.zones_with(view, tariffs);
        if !zones.contains(&true) {
            let mut names = tariffs.to_vec();
            names.dedup();
            let place = self.zone.map_or(self.planned.show.as_str(), |zone| self.zone_name(zone));
            return Err(TicketError::NoPrice(format!("{place} {}", names.join(" + ")).trim_end().to_owned()));
        }
        let found =
            best(&self.plan, tariffs.len(), |seat| self.is_free(view, seat), |seat| zones[usize::from(seat.zone)]);
        let found = found.ok_or_else(|| too_few_free(view, tariffs.len()))?;

        self.clear();
        for (seat, tariff) in found.seats.iter().zip(tariffs) {
            self.chosen.push((*seat, self.tariff_at(view, *seat, tariff)?));
        }
        self.move_to_seat(found.seats[0]);
        self.leaves_one = found.leaves_one;
        Ok(())
    }

    /// Moves the party to the best seats of a zone, or of the whole hall. Nothing changes if it does not fit there.
    pub(crate) fn choose_zone(&mut self, view: &ReplicaView, zone: Option<u8>) -> Result<(), TicketError> {
        ensure(zone.is_none_or(|zone| self.priced_zones(view).contains(&zone)), TicketError::NoSeat)?;
        let before = std::mem::replace(&mut self.zone, zone);
        let tariffs = Vec::from_iter(self.chosen.iter().map(|(_, tariff)| tariff.clone()));
        self.take_best(view, &tariffs).inspect_err(|_| self.zone = before)?;
        self.tariff_row = 0;
        if tariffs.is_empty()
            && let Some(found) = best(&self.plan, 1, |seat| self.is_free(view, seat), |seat| self.is_wanted(seat.zone))
        {
            self.move_to_seat(found.seats[0]);
        }
        Ok(())
    }

    /// Nothing changes if there are too few places.
    pub(crate) fn set_count(&mut self, view: &ReplicaView, tariff: &str, count: usize) -> Result<(), TicketError> {
        let before = self.count_of(tariff);
        if count > before {
            self.check_count(self.chosen.len().saturating_add(count - before))?;
        }
        self.spare_tariffs.clear();
        if self.by_hand.is_empty() {
            let others = self.chosen.iter().map(|(_, other)| other.as_str()).filter(|other| *other != tariff);
            let tariffs = Vec::from_iter(others.chain(std::iter::repeat_n(tariff, count)).map(str::to_owned));
            return self.take_best(view, &tariffs);
        }

        for _ in count..before {
            self.remove_ticket(view, tariff);
        }
        self.add_nearest(view, tariff, count.saturating_sub(before))
    }

    /// The newest seat is the one that goes, so that one child more and one adult fewer leave the party where it sat.
    fn remove_ticket(&mut self, view: &ReplicaView, tariff: &str) {
        let Some(index) = self.chosen.iter().rposition(|(_, chosen)| chosen == tariff) else { return };
        let (seat, _) = self.chosen.remove(index);
        if let Some((newest, newest_tariff)) = self.chosen[index..].last().cloned()
            && self.plan.seats[newest as usize].kind == SeatKind::Standard
            && self.price(view, seat, &newest_tariff).is_some()
        {
            self.chosen.pop();
            self.chosen.insert(index, (seat, newest_tariff));
        }
    }

    fn add_nearest(&mut self, view: &ReplicaView, tariff: &str, count: usize) -> Result<(), TicketError> {
        let Some(anchor) = self.by_hand.last().and_then(|seat| self.plan.seat(*seat)) else { return Ok(()) };
        let zones = self.zones_with(view, &[tariff.to_owned()]);
        let is_suitable = |number: &SeatNo| {
            let seat = &self.plan.seats[*number as usize];
            let is_for_anybody = seat.kind == SeatKind::Standard || self.by_hand.contains(number);
            is_for_anybody && zones[usize::from(seat.zone)] && self.is_free(view, *number) && !self.has(*number)
        };
        let mut seats = Vec::from_iter(self.lines.iter().flatten().map(|cell| cell.seat).filter(is_suitable));
        ensure(seats.len() >= count, too_few_free(view, self.chosen.len() + count))?;
        seats.sort_by_cached_key(|number| {
            let seat = &self.plan.seats[*number as usize];
            let is_in_row = seat.section == anchor.section && seat.row == anchor.row;
            (!self.by_hand.contains(number), seat.zone != anchor.zone, !is_in_row, distance_squared(anchor, seat))
        });
        self.chosen.extend(seats.into_iter().take(count).map(|seat| (seat, tariff.to_owned())));
        Ok(())
    }

    /// Takes one more seat at its usual tariff, or gives it back.
    pub(crate) fn toggle_seat(&mut self, view: &ReplicaView, seat: SeatNo) -> Result<(), TicketError> {
        if self.give_back(seat).is_some() { Ok(()) } else { self.take(view, seat, "", None) }
    }

    /// Guests who are counted already move to the tapped seats one by one. Only then does a tap add a guest.
    pub(crate) fn tap_seat(&mut self, view: &ReplicaView, seat: SeatNo) -> Result<(), TicketError> {
        if let Some(tariff) = self.give_back(seat) {
            self.spare_tariffs.push(tariff);
            return Ok(());
        }
        if let Some(tariff) = self.spare_tariffs.last().cloned() {
            self.take(view, seat, &tariff, None)?;
            self.spare_tariffs.pop();
            return Ok(());
        }
        match self.chosen.iter().find(|(chosen, _)| !self.by_hand.contains(chosen)).cloned() {
            Some((proposed, tariff)) => self.take(view, seat, &tariff, Some(proposed)),
            None => self.take(view, seat, "", None),
        }
    }

    /// Returns the seat's tariff if it was chosen.
    fn give_back(&mut self, seat: SeatNo) -> Option<String> {
        let index = self.seats().position(|chosen| chosen == seat)?;
        self.by_hand.retain(|picked| *picked != seat);
        self.leaves_one = false;
        let (_, tariff) = self.chosen.remove(index);
        Some(tariff)
    }

    fn take(
        &mut self,
        view: &ReplicaView,
        seat: SeatNo,
        tariff: &str,
        replaced: Option<SeatNo>,
    ) -> Result<(), TicketError> {
        self.plan.seat(seat).ok_or(TicketError::NoSeat)?;
        match view.state(self.session, seat) {
            Some(SeatState::Free) => {}
            None if !view.is_online => return Err(TicketError::NeedsServer),
            _ => return Err(TicketError::SeatTaken(self.plan.name_of(seat))),
        }
        let tariff = self.tariff_at(view, seat, tariff)?;
        if self.seats_max() == 1 {
            self.clear();
        }
        self.chosen.retain(|(chosen, _)| Some(*chosen) != replaced);
        self.check_count(self.chosen.len() + 1)?;

        self.by_hand = self.seats().filter(|chosen| self.by_hand.contains(chosen)).chain([seat]).collect();
        self.chosen.push((seat, tariff));
        self.zone = self.zone.filter(|zone| *zone == self.zone_of(seat));
        self.leaves_one = false;
        Ok(())
    }
}

fn too_few_free(view: &ReplicaView, count: usize) -> TicketError {
    if view.is_online { TicketError::NoneTogether(count as u32) } else { TicketError::NeedsServer }
}
