//! The venue's halls, shows, prices and schedule.

use chrono::{Datelike, Days, NaiveDate, NaiveTime, TimeDelta};
use domain::ids::{ItemCode, TillId};
use domain::validation::ValidationError;
use domain::vat::VatRate;
use messages::v1::catalogue::Item;
use runtime::clock::Clock;
use tickets::VenueTime;
use tickets::plan::drawn::{self, DrawnRow};
use tickets::plan::{HallDesign, StandingZone};
use tickets::seats::SeatMark;
use tickets::setup::{Gate, Pass, RefundRule, Season, Show, TicketPrice, VenueSetup};
use tickets::venue::Venue;
use tickets::venue::planning::SessionSeries;

use crate::market::Market;

/// The machine at the gate.
pub const GATE: TillId = TillId(9);
/// So many units of a price make a pound.
const UNITS_PER_POUND: i64 = 50;
const DAYS_PLANNED: u64 = 14;
const FILM_DAYS_PLANNED: u64 = 2;

struct DemoShow {
    name: &'static str,
    minutes: u32,
    age: u8,
    hall: u16,
    schedule: ShowSchedule,
}

enum ShowSchedule {
    /// A film starts every two hours from ten in the morning.
    Film { first_minute: i64 },
    /// The theatre's two plays take turns in the evenings.
    Play { series: &'static str, on_even_days: bool },
}

const SHOWS: [DemoShow; 5] = [
    DemoShow {
        name: "The Long Tide",
        minutes: 105,
        age: 12,
        hall: 1,
        schedule: ShowSchedule::Film { first_minute: 0 },
    },
    DemoShow { name: "Paper Foxes", minutes: 85, age: 6, hall: 2, schedule: ShowSchedule::Film { first_minute: 40 } },
    DemoShow {
        name: "Night Freight",
        minutes: 110,
        age: 16,
        hall: 3,
        schedule: ShowSchedule::Film { first_minute: 80 },
    },
    DemoShow {
        name: "The Seagull",
        minutes: 170,
        age: 12,
        hall: 4,
        schedule: ShowSchedule::Play { series: "Drama", on_even_days: true },
    },
    DemoShow {
        name: "Swan Lake",
        minutes: 150,
        age: 6,
        hall: 4,
        schedule: ShowSchedule::Play { series: "Ballet", on_even_days: false },
    },
];

impl DemoShow {
    fn is_film(&self) -> bool {
        matches!(self.schedule, ShowSchedule::Film { .. })
    }

    fn to_show(&self, market: Market) -> Show {
        Show {
            id: 0,
            details: Default::default(),
            name: self.name.to_owned(),
            minutes: self.minutes,
            vat: ticket_vat(market),
            tax_class: market.standard_class(),
            age: Some(self.age),
            certificate: if self.is_film() { format!("DEMO-{}", self.minutes) } else { String::new() },
            rules: if self.is_film() { String::new() } else { "Theatre".to_owned() },
        }
    }

    /// Returns `None` on the day of the other play.
    fn sessions_on(&self, day: NaiveDate) -> Option<SessionSeries> {
        let show = self.name.to_owned();
        let hall = self.hall;
        let midnight = day.and_time(NaiveTime::MIN);
        match self.schedule {
            ShowSchedule::Film { first_minute } => {
                let starts = (5..11).map(|turn| midnight + TimeDelta::minutes(first_minute + turn * 120)).collect();
                Some(SessionSeries { show, hall, scale: "Cinema".to_owned(), series: String::new(), starts })
            }
            ShowSchedule::Play { series, on_even_days } => {
                let is_even_day = day.num_days_from_ce() % 2 == 0;
                if is_even_day != on_even_days {
                    return None;
                }
                let starts = vec![midnight + TimeDelta::hours(19)];
                Some(SessionSeries { show, hall, scale: "Theatre".to_owned(), series: series.to_owned(), starts })
            }
        }
    }
}

fn ticket_vat(market: Market) -> VatRate {
    market.choose(market.standard_vat(), VatRate::None)
}

pub fn items(market: Market) -> Vec<Item> {
    let item = |code: &str, name: &str, price: i64| {
        let price = market.round_price(price, UNITS_PER_POUND);
        let item = Item::new(ItemCode(code.to_owned()), name.to_owned(), price, market.standard_vat());
        Item { tax_class: market.standard_class(), ..item }
    };
    vec![
        item("11", "Popcorn", 350),
        item("12", "Nachos", 320),
        item("13", "Lemonade", 180),
        item("14", "Programme", 100),
    ]
}

/// The box office that the venue had before sold a ticket as an item.
pub fn past_tickets(market: Market) -> Vec<Item> {
    let ticket = |(number, show): (u32, &DemoShow)| {
        let price = market.round_price(if show.is_film() { 450 } else { 1_200 }, UNITS_PER_POUND);
        Item::new(ItemCode(format!("T{number}")), show.name.to_owned(), price, ticket_vat(market))
    };
    (1..).zip(&SHOWS).map(ticket).collect()
}

fn rows(row: &str, seats: &str, zone: &str) -> DrawnRow {
    DrawnRow { row: row.to_owned(), seats: seats.to_owned(), zone: zone.to_owned(), section: String::new() }
}

fn hall(name: &str, drawing: Vec<DrawnRow>) -> HallDesign {
    let draft = drawn::draw(&drawing).expect("the rows are well formed");
    HallDesign { name: name.to_owned(), draft, drawing, ..HallDesign::default() }
}

pub fn halls() -> Vec<HallDesign> {
    let aisle = rows("", "_", "");
    let theatre = vec![
        DrawnRow { section: "Stalls".to_owned(), ..rows("1-2", "1-20", "Comfort") },
        rows("3-9", "1-5 _ 6-21 _ 22-26", "Standard"),
        DrawnRow { section: "Balcony".to_owned(), ..rows("1-3", "1-12 _ _ 13-24", "Standard") },
    ];
    let gallery = StandingZone { zone: "Gallery".to_owned(), places: 40 };
    vec![
        hall("Red", vec![rows("1-7", "1-4 _ 5-16 _ 17-20", "Standard"), aisle, rows("8-10", "1-18", "Comfort")]),
        hall("Blue", vec![rows("1-6", "1-14", "Standard"), rows("7", "1-2 _ 3-4 _ 5-6 _ 7-8", "Comfort")]),
        hall("Studio", vec![rows("1-5", "1-10", "Standard")]),
        HallDesign { standing: vec![gallery], ..hall("Theatre", theatre) },
    ]
}

pub fn setup(market: Market) -> VenueSetup {
    let whole = |units| market.round_price(units, UNITS_PER_POUND);
    let price = |scale: &str, zone: &str, tariff: &str, price: i64| TicketPrice {
        scale: scale.to_owned(),
        zone: zone.to_owned(),
        tariff: tariff.to_owned(),
        price: whole(price),
        least: (tariff == "Group").then_some(10),
    };
    let prices = vec![
        price("Cinema", "", "Adult", 450),
        price("Cinema", "", "Child", 250),
        price("Cinema", "", "Group", 300),
        price("Cinema", "Comfort", "Adult", 700),
        price("Cinema", "Comfort", "Child", 500),
        price("Theatre", "", "Adult", 1500),
        price("Theatre", "Comfort", "Adult", 2500),
        price("Theatre", "Gallery", "Adult", 400),
    ];

    let rule = |days, percent| RefundRule { rules: "Theatre".to_owned(), days, percent };
    let sessions = vec!["3 Drama".to_owned(), "2 Ballet".to_owned()];
    VenueSetup {
        shows: SHOWS.iter().map(|show| show.to_show(market)).collect(),
        prices,
        refunds: vec![rule(10, 100), rule(5, 50), rule(3, 30)],
        seasons: vec![Season { name: "Five evenings".to_owned(), price: whole(6_000), sessions, zone: String::new() }],
        passes: vec![Pass {
            name: "Studio club".to_owned(),
            price: whole(2_000),
            vat: ticket_vat(market),
            tax_class: market.standard_class(),
            visits: 8,
            days: 90,
            hall: "Studio".to_owned(),
            details: Default::default(),
        }],
        gates: vec![Gate { name: "Main".to_owned(), till: Some(GATE.0), admits: Vec::new() }],
        public_percent: 50,
        ..VenueSetup::default()
    }
}

/// Plans two weeks. What a visitor has changed in an earlier run stays, and sessions that exist are not planned again.
pub(super) fn fill(venue: &mut Venue, now: VenueTime, market: Market) -> Result<(), ValidationError> {
    if venue.timetable().halls().is_empty() {
        for design in halls() {
            venue.put_hall(None, design, now)?;
        }
        // Doors open early, since the guests come to the gate straight from the till.
        venue.put_setup(VenueSetup { doors_minutes: 180, ..setup(market) }, now)?;
    }

    for days_ahead in 0..DAYS_PLANNED {
        for show in &SHOWS {
            let Some(mut series) = show.sessions_on(now.date_naive() + Days::new(days_ahead)) else { continue };
            if show.is_film() && days_ahead >= FILM_DAYS_PLANNED {
                series.starts.clear();
            }
            plan_new_sessions(venue, series, now);
        }
    }
    Ok(())
}

fn plan_new_sessions(venue: &mut Venue, mut series: SessionSeries, now: VenueTime) {
    let is_planned =
        |start: &_| venue.sessions().any(|(_, session, _)| session.hall == series.hall && session.starts == *start);
    series.starts.retain(|start| *start > now.naive_local() && !is_planned(start));
    for session in venue.plan(series, now, &Clock::by_hand(now)).unwrap_or_default() {
        // The visitor's till must have something to sell when the demonstration stops.
        venue.mark(session, &(0..4).collect(), &SeatMark::Allotted(crate::GUEST_TILL), "demo", now).ok();
    }
}
