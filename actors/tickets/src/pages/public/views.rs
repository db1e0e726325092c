//! The parts of the customers' pages. They are drawn from plain data, so that any node can serve them.

use askama::Template;
use chrono::NaiveDateTime;
use domain::country::Currency;
use domain::money::Money;
use serde::Serialize;
use uuid::Uuid;
use web::forms::{FormData, text};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::listing::weekday;
use super::offer::{SeatsQuote, SessionOffer};
use crate::VenueTime;
use crate::pages::picture::PlanTemplate;
use crate::plan::{PriceZone, Seat, SeatNo, SeatingPlan};
use crate::programme::Programme;
use crate::setup::TicketPrice;
use crate::ticket::Ticket;
use crate::venue::bookings::{Booking, PUBLIC_SEATS_MAX};

/// The input with a tariff's count is named by this and the tariff.
pub(super) const COUNT_PREFIX: &str = "count.";

/// How the venue presents itself to one visitor.
pub(super) struct VenueFront {
    pub(super) l10n: Localizer,
    pub(super) name: String,
    pub(super) address: String,
    pub(super) currency: Option<&'static Currency>,
}

impl VenueFront {
    fn amount(&self, amount: &Money) -> String {
        self.l10n.amount((*amount).into(), self.currency)
    }

    fn when(&self, at: &NaiveDateTime) -> String {
        format!("{} {}", weekday(&self.l10n, at.date()), self.l10n.moment(*at))
    }

    fn row_and_seats(&self, row: &str, seats: &str) -> String {
        // A row such as "Table 3" says itself what it is.
        if row.contains(' ') {
            return format!("{row}: {seats}");
        }
        self.l10n.tr_with("book-row-seats", [("row", row.into()), ("seats", seats.into())])
    }
}

#[derive(Template)]
#[template(path = "public.html")]
pub(super) struct PublicTemplate<'a> {
    pub(super) front: &'a VenueFront,
    pub(super) title: &'a str,
    pub(super) refusal: Option<&'a HttpError>,
    /// Each part is HTML.
    pub(super) parts: &'a [String],
}

/// The seats and the tickets of one session.
#[derive(Template)]
#[template(path = "book/order.html")]
pub(super) struct SeatOrderTemplate<'a> {
    pub(super) front: &'a VenueFront,
    pub(super) programme: &'a Programme,
    pub(super) offer: &'a SessionOffer,
    pub(super) picture: PlanTemplate<'a>,
    /// The address of the session's page.
    pub(super) here: &'a str,
    pub(super) booking: Uuid,
    /// What a refused form had.
    pub(super) sent: &'a FormData,
    pub(super) now: VenueTime,
}

struct OfferedZone<'a> {
    zone: &'a PriceZone,
    usual_price: Money,
    is_chosen: bool,
}

struct TariffCounter<'a> {
    name: &'a str,
    input: String,
    count: usize,
    max: usize,
    details: String,
    /// The indexes of the zones that have this tariff, with commas between them.
    zones: String,
}

impl SeatOrderTemplate<'_> {
    fn sent(&self, name: &str) -> &str {
        text(self.sent, name)
    }

    fn about(&self, key: &str, tariff: &str) -> String {
        self.front.l10n.tr_with(key, [("name", tariff.into())])
    }

    fn terms(&self) -> String {
        let until = self.programme.setup.collected_by(self.offer.session.starts, self.now);
        self.front.l10n.tr_with("book-help", [("time", self.front.when(&until).into())])
    }

    fn zones(&self) -> Vec<OfferedZone<'_>> {
        let zones = self.offer.plan.zones.iter().zip(&self.offer.prices);
        let offered = zones.filter_map(|(zone, prices)| {
            Some(OfferedZone { zone, usual_price: prices.first()?.price, is_chosen: self.sent("zone") == zone.name })
        });
        offered.collect()
    }

    fn counters(&self) -> Vec<TariffCounter<'_>> {
        let mut counters: Vec<TariffCounter> = Vec::new();
        for price in self.offer.prices.iter().flatten() {
            if counters.iter().any(|counter| counter.name == price.tariff) {
                continue;
            }
            let has_tariff = |zone: &usize| self.offer.prices[*zone].iter().any(|other| other.tariff == price.tariff);
            let zones = (0..self.offer.prices.len()).filter(has_tariff).map(|zone| zone.to_string());
            let input = format!("{COUNT_PREFIX}{}", price.tariff);
            counters.push(TariffCounter {
                name: &price.tariff,
                count: self.sent(&input).parse().unwrap_or(0),
                input,
                max: PUBLIC_SEATS_MAX,
                details: self.details(price),
                zones: Vec::from_iter(zones).join(","),
            });
        }
        counters
    }

    /// Returns a text such as "£7.50 – £9.00 · under 16".
    fn details(&self, price: &TicketPrice) -> String {
        let amounts = self.offer.prices.iter().flatten().filter(|it| it.tariff == price.tariff).map(|it| it.price);
        let ends = [amounts.clone().min(), amounts.max()];
        let mut range = Vec::from_iter(ends.iter().flatten().map(|amount| self.front.amount(amount)));
        range.dedup();

        let mut details = vec![range.join(" – "), self.programme.setup.tariff_rule(price).note];
        details.extend(price.least.map(|least| self.front.l10n.tr_with("book-group-from", [("count", least.into())])));
        details.retain(|detail| !detail.is_empty());
        details.join(" · ")
    }
}

/// What `book.js` shows while the customer chooses.
#[derive(Serialize)]
pub(super) struct SeatsQuoteView {
    seats: Vec<SeatNo>,
    summary: String,
    note: String,
    lines: Vec<QuotedLine>,
    total: String,
}

#[derive(Serialize)]
struct QuotedLine {
    text: String,
    amount: String,
}

impl SeatsQuoteView {
    pub(super) fn new(front: &VenueFront, plan: &SeatingPlan, quote: &SeatsQuote) -> SeatsQuoteView {
        let seats: Vec<&Seat> = quote.seats.iter().filter_map(|seat| plan.seat(seat.number)).collect();
        let rows = seats.chunk_by(|a, b| a.section == b.section && a.row == b.row).map(|row| {
            if row[0].is_standing() {
                return plan.zone_of(row[0]).name.clone();
            }
            let numbers = Vec::from_iter(row.iter().map(|seat| seat.seat_name())).join(", ");
            format!("{} {}", plan.section_of(row[0]), front.row_and_seats(row[0].row_name(), &numbers))
        });

        let mut prices: Vec<&TicketPrice> = quote.seats.iter().map(|seat| seat.price).collect();
        prices.sort_by_key(|price| &price.tariff);
        let sum = |prices: &[&TicketPrice]| front.amount(&prices.iter().map(|price| price.price).sum());
        let line = |same: &[&TicketPrice]| QuotedLine {
            text: format!("{} × {}", same.len(), same[0].tariff),
            amount: sum(same),
        };
        SeatsQuoteView {
            seats: quote.seats.iter().map(|seat| seat.number).collect(),
            summary: Vec::from_iter(rows).join(" · ").trim_start().to_owned(),
            note: if quote.is_split { front.l10n.tr("book-split") } else { String::new() },
            lines: prices.chunk_by(|a, b| a.tariff == b.tariff).map(line).collect(),
            total: sum(&prices),
        }
    }
}

#[derive(Template)]
#[template(path = "book/booking.html")]
pub(super) struct SeatBookingTemplate<'a> {
    pub(super) front: &'a VenueFront,
    pub(super) booking: &'a Booking,
}

impl SeatBookingTemplate<'_> {
    fn terms(&self) -> String {
        let until = self.front.when(&self.booking.until);
        self.front.l10n.tr_with("book-done", [("name", self.booking.name.as_str().into()), ("time", until.into())])
    }

    fn place(&self, ticket: &Ticket) -> String {
        if ticket.seat.is_empty() {
            return ticket.section.clone();
        }
        format!("{} · {}", ticket.section, self.front.row_and_seats(&ticket.row, &ticket.seat))
    }

    fn total(&self) -> String {
        self.front.amount(&self.booking.tickets.iter().map(|ticket| ticket.price).sum())
    }
}
