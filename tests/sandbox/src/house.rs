//! A venue for tests and benches: a head office, a store server, tills with open shifts, and gates.

use std::collections::BTreeSet;

use chrono::{NaiveDateTime, TimeDelta};
use demo::chain::{Chain, ChainOptions};
use demo::cinema;
use demo::market::Market;
use domain::ids::{OperatorNumber, StoreId, TillId};
use domain::money::Money;
use domain::tender::TenderKind;
use messages::v1::licence::Product;
use messages::v1::receipt::Receipt;
use messages::v1::till::{ReturnLine, TillCommand, TillError, TillReply};
use program::settings::ConfigSections;
use runtime::clock::Clock;
use serde_json::{Value, json};
use tickets::VenueTime;
use tickets::admission::{GateLight, GateVerdict};
use tickets::office::BoxOfficeHandle;
use tickets::plan::drawn::{self, DrawnRow};
use tickets::plan::{HallDesign, HallId, SeatNo};
use tickets::programme::SessionId;
use tickets::seats::{SeatMap, SeatMark, SeatState};
use tickets::setup::{Gate, VenueSetup};
use tickets::ticket::TicketOrder;
use tickets::ticket_error::TicketError;
use tickets::ticket_replica::ReplicaView;
use tickets::tree::TicketServer;
use tickets::venue::Venue;
use tickets::venue::planning::SessionSeries;

use crate::line::{self, Line};
use crate::{PATIENCE, until};

/// Halls of the demonstration. In both, the first seats are Standard and Comfort respectively.
pub const RED: HallId = 1;
pub const THEATRE: HallId = 4;
/// Gates are the tills from this number on, named "G1", "G2" and so on.
pub const FIRST_GATE: u32 = 101;

pub struct House {
    pub chain: Chain,
    pub store: StoreId,
    pub line: Line,
    pub folder: tempfile::TempDir,
}

pub fn money(text: &str) -> Money {
    text.parse().expect("an amount")
}

/// A hall of equal rows in the zone Standard.
pub fn block(name: &str, rows: u32, seats: u32) -> HallDesign {
    let row = DrawnRow {
        row: format!("1-{rows}"),
        seats: format!("1-{seats}"),
        zone: "Standard".to_owned(),
        ..DrawnRow::default()
    };
    HallDesign {
        name: name.to_owned(),
        draft: drawn::draw(std::slice::from_ref(&row)).expect("rows"),
        drawing: vec![row],
        ..HallDesign::default()
    }
}

/// A plan from pretix's editor: rows of fifty seats with an aisle in the middle, listed from right to left.
pub fn plan_file(name: &str, rows: u32) -> Value {
    let seat = |row: u32, seat: u32| {
        let position = json!({ "x": 25.04 * f64::from(seat + u32::from(seat > 25) * 2), "y": 2.84e-14 });
        json!({ "seat_guid": format!("Floor-{row}-{seat}"), "seat_number": seat.to_string(), "position": position, "category": "Standard" })
    };
    let row = |row: u32| {
        let seats = Value::from_iter((1..=50).rev().map(|number| seat(row, number)));
        json!({ "row_number": row.to_string(), "position": { "x": 40, "y": 30 * row }, "seats": seats })
    };
    let zone =
        json!({ "name": "Floor", "position": { "x": 0, "y": 0 }, "rows": Value::from_iter((1..=rows).map(row)) });
    json!({ "name": name, "categories": [{ "name": "Standard", "color": "#D45629" }], "size": { "width": 1500, "height": 1500 }, "zones": [zone] })
}

/// At their first tariffs.
pub fn seats(session: SessionId, seats: impl IntoIterator<Item = SeatNo>) -> TicketOrder {
    TicketOrder::Seats { session, seats: seats.into_iter().map(|seat| (seat, String::new())).collect() }
}

/// The demonstration's set-up, with that many gates.
pub fn setup(gates: u32) -> VenueSetup {
    let gate = |at: u32| Gate { name: format!("G{}", at + 1), till: Some(FIRST_GATE + at), admits: Vec::new() };
    VenueSetup { gates: (0..gates).map(gate).collect(), ..cinema::setup(Market::Generic) }
}

/// A film in any hall but the theatre, where it is a play.
pub fn run(hall: HallId, series: &str, starts: Vec<NaiveDateTime>) -> SessionSeries {
    let (show, scale) = if hall == THEATRE { ("The Seagull", "Theatre") } else { ("The Long Tide", "Cinema") };
    SessionSeries { show: show.to_owned(), hall, scale: scale.to_owned(), series: series.to_owned(), starts }
}

impl House {
    pub async fn open(tills: u32, gates: u32) -> House {
        let clock = Clock::by_hand("2026-06-01T12:00:00+03:00".parse().expect("a time"));
        House::open_with(tills, gates, clock, ConfigSections::default()).await
    }

    pub async fn open_with(tills: u32, gates: u32, clock: Clock, sections: ConfigSections) -> House {
        House::open_adjusted(tills, gates, clock, sections, |_| {}).await
    }

    pub async fn open_adjusted(
        tills: u32,
        gates: u32,
        clock: Clock,
        sections: ConfigSections,
        adjust: impl FnOnce(&mut ChainOptions),
    ) -> House {
        let folder = tempfile::tempdir().expect("a folder");
        let store = StoreId::new("S1").expect("a code");
        let mut options = ChainOptions::new(folder.path().to_owned(), clock);
        let line = Line::default();
        (options.product, options.features) = (Product::Show, line::features);
        options.sections.insert(store.to_string(), sections.with(line.clone()));
        adjust(&mut options);
        let mut house = House { chain: Chain::start(options).await.expect("the chain starts"), store, line, folder };
        house.chain.put_items(cinema::items(Market::Generic)).await.expect("the goods are published");
        house.chain.ensure_store(&house.store).await.expect("the store starts");
        for design in cinema::halls() {
            house.add_hall(design).await;
        }
        house.set_up(setup(gates)).await;
        for number in (1..=tills).chain(FIRST_GATE..FIRST_GATE + gates) {
            house.chain.ensure_till(&house.store, TillId(number)).await.expect("the till starts");
        }
        for number in 1..=tills {
            house.open_shift(number).await;
        }
        house.agree().await;
        house
    }

    pub async fn open_shift(&self, till: u32) {
        let operator = OperatorNumber(till.to_string());
        let pin = "1111".to_owned();
        self.key(till, TillCommand::OpenShift { operator, pin, float: money("50000") }).await.expect("the shift opens");
    }

    pub fn server(&self) -> TicketServer {
        self.chain
            .store(&self.store)
            .expect("the store runs")
            .site
            .app_state::<TicketServer>()
            .expect("it has one")
            .clone()
    }

    pub async fn venue<T: Send + 'static>(&self, step: impl FnOnce(&mut Venue, VenueTime) -> T + Send + 'static) -> T {
        self.server().venue.run(|venue, now| Ok::<_, TicketError>(step(venue, now))).await.expect("an answer")
    }

    pub async fn add_hall(&self, design: HallDesign) -> HallId {
        self.venue(|venue, now| venue.put_hall(None, design, now)).await.expect("the hall is stored")
    }

    /// Changes the set-up that the server has, and waits until all machines have it.
    pub async fn change_setup(&self, change: impl FnOnce(&mut VenueSetup)) {
        let mut setup = self.venue(|venue, _| VenueSetup::clone(&venue.programme().setup)).await;
        change(&mut setup);
        self.set_up(setup).await;
        self.agree().await;
    }

    pub async fn set_up(&self, setup: VenueSetup) {
        self.venue(|venue, now| venue.put_setup(setup, now)).await.expect("the set-up is stored");
    }

    /// Sessions that start in that many minutes. Doors open 45 minutes before.
    pub async fn plan(&self, hall: HallId, series: &str, minutes: impl IntoIterator<Item = i64>) -> Vec<SessionId> {
        let now = self.chain.clock().now().naive_local();
        let run = run(hall, series, minutes.into_iter().map(|it| now + TimeDelta::minutes(it)).collect());
        let ids = self
            .venue(|venue, now| venue.plan(run, now, &runtime::clock::Clock::by_hand(now)))
            .await
            .expect("they are planned");
        self.agree().await;
        ids
    }

    /// One whose doors are open, and that can still be reserved.
    pub async fn session(&self, hall: HallId) -> SessionId {
        self.plan(hall, "", [40]).await[0]
    }

    pub fn office(&self, till: u32) -> &BoxOfficeHandle {
        self.chain.till(&self.store, TillId(till)).expect("the till runs").office.as_ref().expect("it has an office")
    }

    pub async fn sees(&self, till: u32, what: &str, is_so: impl Fn(&ReplicaView) -> bool) {
        until(&format!("{what} at {till}"), async || is_so(&self.office(till).views.borrow()).then_some(())).await;
    }

    /// Waits until every machine is online and in step with the server, and has no receipt left to report.
    pub async fn agree(&self) {
        until("all machines agree", async || {
            let (programme, mut halls) =
                self.venue(|venue, _| (venue.programme(), venue.timetable().halls().clone())).await;
            halls.retain(|_, hall| !hall.design.is_removed);
            for (_, till) in self.chain.tills() {
                let office = self.office(till.0);
                let has_receipt = !self.chain.view(&self.store, till).await.ok()?.lines.is_empty();
                let view = office.views.borrow().clone();
                let has_plans =
                    halls.iter().all(|(id, hall)| view.plans.get(id).is_some_and(|it| it.seats == hall.plan.seats));
                let is_told = view.unsent == 0 && (has_receipt || view.holds.is_empty());
                let is_open =
                    office.step(|it| tickets::writer::WriterState::observe(it)["admits_alone"] == true).await.ok()?;
                let is_current = view.programme.version == programme.version && is_open == view.gate(till).is_some();
                (view.is_online && has_plans && is_told && is_current).then_some(())?;
            }
            Some(())
        })
        .await;
    }

    /// Cuts or mends the line of a till or a gate, and waits until it has noticed.
    pub async fn link(&mut self, till: u32, is_up: bool) {
        self.chain.set_till_link(&self.store, TillId(till), is_up).await.expect("the till answers");
        self.sees(till, "the state of the line", |view| view.is_online == is_up).await;
    }

    /// Kills and restarts a machine that is cut off. The server is away meanwhile, or it would get through at its start.
    pub async fn crash_alone(&mut self, till: u32) {
        self.chain.kill_store(&self.store).await.expect("it dies");
        self.chain.crash_till(&self.store, TillId(till)).await.expect("it comes back");
        self.chain.crash_store(&self.store).await.expect("it comes back");
    }

    pub async fn allot(&self, till: u32, session: SessionId, seats: impl IntoIterator<Item = SeatNo>) {
        let seats: BTreeSet<SeatNo> = seats.into_iter().collect();
        let mark = SeatMark::Allotted(TillId(till));
        let allotted = seats.clone();
        self.venue(move |venue, now| venue.mark(session, &allotted, &mark, "admin", now)).await.expect("they are free");
        self.sees(till, "the allotment", |view| view.allotted.get(&session).is_some_and(|own| own.is_superset(&seats)))
            .await;
    }

    /// Moves the clock, and ends what has run out.
    pub async fn pass(&self, minutes: i64) {
        self.chain.clock().set(self.chain.clock().now() + TimeDelta::minutes(minutes));
        self.venue(|venue, now| venue.tick(runtime::clock::Clock::by_hand(now).trusted())).await;
    }

    pub async fn map(&self, session: SessionId) -> SeatMap {
        self.venue(move |venue, _| venue.map(session)).await.expect("the session exists")
    }

    pub async fn count(&self, session: SessionId, state: SeatState) -> usize {
        self.map(session).await.count(state)
    }

    pub async fn key(&self, till: u32, command: TillCommand) -> Result<TillReply, TillError> {
        self.chain.ask(&self.store, TillId(till), PATIENCE, command).await.expect("the till answers")
    }

    /// Returns what is due, or the code of the refusal.
    pub async fn add(&self, till: u32, order: TicketOrder) -> Result<Money, String> {
        let reply = self.key(till, TillCommand::AddTickets(order)).await;
        reply.map(|reply| reply.due.expect("something is due")).map_err(|error| error.code().to_owned())
    }

    pub async fn pay(&self, till: u32, tender: TenderKind, amount: Money) -> Result<Receipt, String> {
        let reply = self.key(till, TillCommand::Pay { tender, amount, number: None }).await;
        reply.map(|reply| *reply.receipt.expect("it is covered")).map_err(|error| error.code().to_owned())
    }

    /// Returns the receipt and the codes on the printed tickets.
    pub async fn sell(&self, till: u32, order: TicketOrder) -> (Receipt, Vec<String>) {
        let due = self.add(till, order).await.expect("the seats are claimed");
        let receipt = self.pay(till, TenderKind::Cash, due).await.expect("the receipt closes");
        let codes = self.printed(till, receipt.lines.len()).await;
        (receipt, codes)
    }

    /// Waits for that many tickets, and tears them off.
    pub async fn printed(&self, till: u32, count: usize) -> Vec<String> {
        let printer = self.chain.emulated_devices(&self.store, TillId(till)).expect("the till runs").printer;
        let codes = || {
            printer
                .paper()
                .iter()
                .filter_map(|it| Some(it.strip_prefix("[QR: ")?.strip_suffix(']')?.to_owned()))
                .collect::<Vec<_>>()
        };
        until("the tickets are printed", async || (codes().len() >= count).then_some(())).await;
        self.sees(till, "nothing left to print", |view| view.unprinted == 0).await;
        let codes = codes();
        printer.tear_off();
        assert_eq!(codes.len(), count);
        codes
    }

    /// Returns what was paid back, or the code of the refusal.
    pub async fn refund(&self, till: u32, sale: &Receipt, line: u32) -> Result<Money, String> {
        let lines = vec![ReturnLine { line, quantity: domain::quantity::Quantity::ONE, reason: None }];
        let reply = self.key(till, TillCommand::Return { of: Some(sale.uid), lines, tender: TenderKind::Cash }).await;
        reply.map(|reply| reply.receipt.expect("it is paid back").total).map_err(|error| error.code().to_owned())
    }

    /// On a machine that is too busy for the home gate to answer in time, the usher scans again.
    pub async fn scan(&self, gate: u32, code: &str, is_exit: bool) -> GateVerdict {
        let scan =
            async || Some(self.office(gate).scan(code, is_exit).await).filter(|it| it.light() != GateLight::Amber);
        until("green or red", scan).await
    }

    /// Returns the rows of all days.
    pub async fn report(&self, name: &str) -> Vec<Value> {
        let report = tickets::reports::REPORTS.find(name).expect("a report");
        let table = report.run(&self.server().database.reader, &Default::default()).await.expect("the report runs");
        serde_json::from_value(web::report::render::json(&table)).expect("rows")
    }

    /// Their kinds, the oldest first.
    pub async fn incidents(&self) -> Vec<String> {
        self.report("tickets_incidents")
            .await
            .iter()
            .rev()
            .map(|row| row["what"].as_str().expect("a word").to_owned())
            .collect()
    }

    pub async fn close(self) {
        self.chain.stop().await;
    }
}
