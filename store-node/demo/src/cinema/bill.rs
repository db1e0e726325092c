//! The venue's halls, shows, prices and schedule.

use chrono::{Datelike, Days, NaiveTime, TimeDelta};
use domain::ids::{ItemCode, TillId};
use domain::money::Money;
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

/// The machine at the gate.
pub const GATE: TillId = TillId(9);
/// Name, minutes, age and hall. The last two are plays.
const SHOWS: [(&str, u32, u8, u16); 5] = [
    ("The Long Tide", 105, 12, 1),
    ("Paper Foxes", 85, 6, 2),
    ("Night Freight", 110, 16, 3),
    ("The Seagull", 170, 12, 4),
    ("Swan Lake", 150, 6, 4),
];

fn whole(units: i64) -> Money {
    Money::from_minor(units * 100)
}

pub fn items() -> Vec<Item> {
    let item = |(code, name, price): (&str, &str, i64)| {
        Item::new(ItemCode(code.to_owned()), name.to_owned(), whole(price), VatRate::percent(22))
    };
    [("11", "Popcorn", 350), ("12", "Nachos", 320), ("13", "Lemonade", 180), ("14", "Programme", 100)].map(item).into()
}

pub fn halls() -> Vec<HallDesign> {
    let hall = |name: &str, rows: &[[&str; 4]]| {
        let row = |[row, seats, zone, section]: [String; 4]| DrawnRow { row, seats, zone, section };
        let drawing: Vec<DrawnRow> = rows.iter().map(|cells| row(cells.map(str::to_owned))).collect();
        let draft = drawn::draw(&drawing).expect("the rows are well formed");
        HallDesign { name: name.to_owned(), draft, drawing, ..HallDesign::default() }
    };
    let theatre = [
        ["1-2", "1-20", "Comfort", "Stalls"],
        ["3-9", "1-5 _ 6-21 _ 22-26", "Standard", ""],
        ["1-3", "1-12 _ _ 13-24", "Standard", "Balcony"],
    ];
    vec![
        hall(
            "Red",
            &[["1-7", "1-4 _ 5-16 _ 17-20", "Standard", ""], ["", "_", "", ""], ["8-10", "1-18", "Comfort", ""]],
        ),
        hall("Blue", &[["1-6", "1-14", "Standard", ""], ["7", "1-2 _ 3-4 _ 5-6 _ 7-8", "Comfort", ""]]),
        hall("Studio", &[["1-5", "1-10", "Standard", ""]]),
        HallDesign {
            standing: vec![StandingZone { zone: "Gallery".to_owned(), places: 40 }],
            ..hall("Theatre", &theatre)
        },
    ]
}

pub fn setup() -> VenueSetup {
    let show = |(name, minutes, age, hall): (&str, u32, u8, u16)| Show {
        name: name.to_owned(),
        minutes,
        vat: VatRate::None,
        tax_class: None,
        age: Some(age),
        certificate: if hall < 4 { format!("DEMO-{minutes}") } else { String::new() },
        rules: if hall < 4 { "" } else { "Theatre" }.to_owned(),
    };
    let price = |(scale, zone, tariff, price): (&str, &str, &str, i64)| TicketPrice {
        scale: scale.to_owned(),
        zone: zone.to_owned(),
        tariff: tariff.to_owned(),
        price: whole(price),
        least: (tariff == "Group").then_some(10),
    };
    let prices = [
        ("Cinema", "", "Adult", 450),
        ("Cinema", "", "Child", 250),
        ("Cinema", "", "Group", 300),
        ("Cinema", "Comfort", "Adult", 700),
        ("Cinema", "Comfort", "Child", 500),
        ("Theatre", "", "Adult", 1500),
        ("Theatre", "Comfort", "Adult", 2500),
        ("Theatre", "Gallery", "Adult", 400),
    ];
    let rule = |(days, percent)| RefundRule { rules: "Theatre".to_owned(), days, percent };
    let sessions = vec!["3 Drama".to_owned(), "2 Ballet".to_owned()];
    VenueSetup {
        shows: SHOWS.map(show).into(),
        prices: prices.map(price).into(),
        refunds: [(10, 100), (5, 50), (3, 30)].map(rule).into(),
        seasons: vec![Season { name: "Five evenings".to_owned(), price: whole(6_000), sessions, zone: String::new() }],
        passes: vec![Pass {
            name: "Studio club".to_owned(),
            price: whole(2_000),
            vat: VatRate::None,
            tax_class: None,
            visits: 8,
            days: 90,
            hall: "Studio".to_owned(),
        }],
        gates: vec![Gate { name: "Main".to_owned(), till: Some(GATE.0), admits: Vec::new() }],
        public_percent: 50,
        ..VenueSetup::default()
    }
}

/// Plans two weeks. What a visitor has changed in an earlier run stays, and sessions that exist are not planned again.
pub(super) fn fill(venue: &mut Venue, now: VenueTime) -> Result<(), ValidationError> {
    if venue.halls().is_empty() {
        halls().into_iter().try_for_each(|design| venue.put_hall(None, design, now).map(drop))?;
        // Doors open early, since the guests come to the gate straight from the till.
        venue.put_setup(VenueSetup { doors_minutes: 180, ..setup() }, now)?;
    }
    for (day, (at, (show, _, _, hall))) in
        (0..14).flat_map(|day| SHOWS.into_iter().enumerate().map(move |show| (day, show)))
    {
        let midnight = (now.date_naive() + Days::new(day)).and_time(NaiveTime::MIN);
        // The cinema never closes, so that there are guests at any hour. The theatre's two plays take turns.
        let (scale, series, minutes): (_, _, Vec<i64>) = match at {
            0..3 => ("Cinema", "", (0..12).map(|turn| turn * 120 + 40 * at as i64).collect()),
            _ if (midnight.num_days_from_ce() as usize + at).is_multiple_of(2) => continue,
            3 => ("Theatre", "Drama", vec![19 * 60]),
            _ => ("Theatre", "Ballet", vec![19 * 60]),
        };
        let is_new =
            |starts: &_| venue.sessions().all(|(_, session, _)| session.hall != hall || session.starts != *starts);
        let starts = minutes
            .into_iter()
            .map(|minute| midnight + TimeDelta::minutes(minute))
            .filter(|start| *start > now.naive_local() && is_new(start));
        let starts = starts.filter(|_| day < 2 || at >= 3).collect();
        let run =
            SessionSeries { show: show.to_owned(), hall, scale: scale.to_owned(), series: series.to_owned(), starts };
        for session in venue.plan(run, now, &Clock::by_hand(now)).unwrap_or_default() {
            // So that the visitor's till has something to sell when the demonstration stops.
            venue.mark(session, &(0..4).collect(), &SeatMark::Allotted(crate::GUEST_TILL), "demo", now).ok();
        }
    }
    Ok(())
}
