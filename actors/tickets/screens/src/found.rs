//! The list that a search for a guest brings: reservations and orders, and then the tickets of one order.

use std::hash::{Hash, Hasher};

use tickets::VenueTime;
use tickets::ticket::{Ticket, TicketOrder};
use tickets::ticket_replica::{PendingPrint, ReplicaView};
use tickets::venue::bookings::Booking;
use tickets::venue::ticket_orders::{FoundOrder, OrderTicket};
use tui::key::KeyCode;
use tui::model::DialogRow;
use tui::navigation::moved;

use super::dialogs::{BoxOfficeDialog, NUMBERED_ROWS, choice_row};
use super::{AfterSeats, BoxOffice, BoxOfficeEffect, BoxOfficeJob, Offer};

#[derive(Clone, Debug)]
enum FoundRow {
    Booking(Box<Booking>),
    Order(FoundOrder),
    Ticket(Box<OrderTicket>),
    PrintAll(Vec<PendingPrint>),
    /// Its title has the typed number in it.
    Namesake(Offer),
}

#[derive(Clone, Debug)]
pub(crate) struct FoundList {
    /// The rows are the tickets of this order.
    order: Option<FoundOrder>,
    rows: Vec<FoundRow>,
    selected: Option<usize>,
    is_at_gate: bool,
}

impl FoundList {
    /// Enter takes none of several guests before the cashier has pointed at one.
    pub(crate) fn of_guests(
        bookings: Vec<Booking>,
        orders: Vec<FoundOrder>,
        namesake: Option<Offer>,
        is_at_gate: bool,
    ) -> FoundList {
        let selected = (bookings.len() + orders.len() == 1).then_some(0);
        let bookings = bookings.into_iter().map(|booking| FoundRow::Booking(Box::new(booking)));
        let rows = bookings.chain(orders.into_iter().map(FoundRow::Order)).chain(namesake.map(FoundRow::Namesake));
        FoundList { order: None, rows: rows.collect(), selected, is_at_gate }
    }

    fn of_order(order: FoundOrder, is_at_gate: bool) -> FoundList {
        let paper =
            |it: &OrderTicket| PendingPrint { ticket: it.ticket.clone(), issue: it.issue.clone(), is_copy: true };
        let print_all = (!is_at_gate).then(|| FoundRow::PrintAll(order.tickets.iter().map(paper).collect()));
        let tickets = order.tickets.iter().map(|listed| FoundRow::Ticket(Box::new(listed.clone())));
        let rows = print_all.into_iter().chain(tickets).collect();
        FoundList { order: Some(order), rows, selected: None, is_at_gate }
    }

    pub(crate) fn selected(&self) -> Option<usize> {
        self.selected
    }

    pub(crate) fn is_long(&self) -> bool {
        self.rows.len() > NUMBERED_ROWS
    }

    pub(crate) fn is_at_gate(&self) -> bool {
        self.is_at_gate
    }

    pub(crate) fn press(&mut self, code: KeyCode) {
        self.selected = match self.selected {
            None if code == KeyCode::Down => Some(0),
            selected => moved(selected.unwrap_or(0), self.rows.len(), code).or(selected),
        };
    }

    /// A second tap on an order must not choose one of its tickets.
    pub(crate) fn hash_scene(&self, hasher: &mut impl Hasher) {
        self.order.is_some().hash(hasher);
    }
}

impl BoxOffice {
    pub(crate) fn choose_found(
        &mut self,
        view: &ReplicaView,
        now: VenueTime,
        mut list: FoundList,
        row: usize,
    ) -> Option<BoxOfficeEffect> {
        if row >= list.rows.len() {
            return self.show_dialog(BoxOfficeDialog::Found(list));
        }
        match list.rows.swap_remove(row) {
            FoundRow::Booking(booking) => {
                Some(BoxOfficeEffect::Add(TicketOrder::Booking(booking.number), AfterSeats::Tickets))
            }
            FoundRow::Order(order) => {
                self.show_dialog(BoxOfficeDialog::Found(FoundList::of_order(order, list.is_at_gate)))
            }
            FoundRow::Ticket(listed) if list.is_at_gate => {
                let effect = self.scan_at_gate(listed.issue.full_number());
                let guest = list.order.map(|order| order.guest).unwrap_or_default();
                self.found_at_gate = Some(format!("{guest}: {}", self.ticket_name(&listed.ticket)));
                effect
            }
            FoundRow::Ticket(listed) => Some(BoxOfficeEffect::Run(BoxOfficeJob::Find(listed.issue.full_number()))),
            FoundRow::PrintAll(papers) => Some(BoxOfficeEffect::Run(BoxOfficeJob::Reprint(Some(papers)))),
            FoundRow::Namesake(offer) => self.choose(view, now, &offer),
        }
    }

    pub(crate) fn found_title(&self, list: &FoundList) -> String {
        let has_orders = list.rows.iter().any(|row| matches!(row, FoundRow::Order(_)));
        match &list.order {
            Some(order) => self.order_name(order),
            None => self.localizer().tr(if has_orders { "guests" } else { "bookings" }),
        }
    }

    fn order_name(&self, order: &FoundOrder) -> String {
        let Some(number) = order.number else { return order.guest.clone() };
        let named = [("guest", order.guest.as_str().into()), ("number", number.to_string().into())];
        self.localizer().tr_with("guest-order", named)
    }

    fn ticket_name(&self, ticket: &Ticket) -> String {
        ticket.line_name(self.figures.formats())
    }

    pub(crate) fn found_rows(&self, view: &ReplicaView, list: &FoundList) -> Vec<DialogRow> {
        let l10n = self.localizer();
        let mut rows = Vec::new();
        let count = list.rows.iter().filter(|row| matches!(row, FoundRow::Booking(_))).count();
        if count > NUMBERED_ROWS {
            rows.push(DialogRow::Text(l10n.tr_with("many-bookings", [("count", count.into())])));
        }
        for (index, row) in list.rows.iter().enumerate() {
            let choice = |left, right| choice_row(index, list.selected, left, right);
            rows.push(match row {
                FoundRow::Booking(booking) => {
                    let Booking { number, name, tickets, .. } = &**booking;
                    let first = tickets.first().map(|ticket| self.ticket_name(ticket)).unwrap_or_default();
                    let total = self.money(tickets.iter().map(|ticket| ticket.price).sum());
                    choice(format!("{number} {name}: {} × {first}", tickets.len()), total)
                }
                FoundRow::Order(order) => {
                    let Some(OrderTicket { ticket, .. }) = order.tickets.first() else { continue };
                    let left = format!("{}: {} × {}", self.order_name(order), order.tickets.len(), ticket.title);
                    choice(left, ticket.place().map(|_| self.figures.day_and_time(ticket.starts)).unwrap_or_default())
                }
                FoundRow::Ticket(listed) => {
                    let number = format!("{} {}", l10n.tr("ticket"), listed.issue.full_number());
                    let state = if listed.is_used { l10n.tr("guest-admitted") } else { number };
                    choice(self.ticket_name(&listed.ticket), state)
                }
                FoundRow::PrintAll(papers) => {
                    choice(l10n.tr_with("do-print-order", [("count", papers.len().into())]), String::new())
                }
                FoundRow::Namesake(Offer::Session(id)) => {
                    let Some(session) = view.programme.sessions.get(id) else { continue };
                    choice(format!("{}  {}", self.figures.day_and_time(session.starts), session.show), String::new())
                }
                FoundRow::Namesake(Offer::Season(name) | Offer::Pass(name)) => choice(name.clone(), String::new()),
            });
        }
        rows
    }
}
