//! Halls that change: renamed zones, relabelled seats, removal, and the editor.

use db::QueryExt;
use db::trail::{self, Redo, TrailAction};
use reqwest::Method;
use runtime::clock::Clock;
use sandbox::browser::Browser;
use sandbox::house::*;
use sandbox::in_system;
use sandbox::visitor::{PASSWORD, Visitor};
use serde_json::{Value, json};
use tickets::VenueTime;
use tickets::plan::{HallDesign, SeatKind, StandingZone, pretix};
use tickets::setup::{Gate, Season, TicketPrice, VenueSetup};
use tickets::venue::Venue;

use crate::tickets::plans::typed;

fn now() -> VenueTime {
    "2026-06-01T12:00:00+03:00".parse().expect("a time")
}

/// A place costs 10, but 20 in the zone Sofa, which has a gate of its own.
fn venue_of(halls: impl IntoIterator<Item = HallDesign>) -> Venue {
    let mut venue = Venue::default();
    for design in halls {
        venue.put_hall(None, design, now()).expect("a hall");
    }
    let price = |zone: &str, price| TicketPrice {
        scale: "Day".into(),
        zone: zone.into(),
        tariff: "Adult".into(),
        price: money(price),
        ..TicketPrice::default()
    };
    let gates = vec![Gate { name: "Lounge".into(), admits: vec!["Sofa".into()], ..Gate::default() }];
    let setup = VenueSetup { prices: vec![price("", "10"), price("Sofa", "20")], gates, ..VenueSetup::default() };
    venue.put_setup(setup, now()).expect("a set-up");
    venue
}

fn price(venue: &Venue, zone: &str) -> String {
    venue.programme().setup.tariffs("Day", zone)[0].price.to_string()
}

fn change(venue: &mut Venue, design: HallDesign) -> Result<(), &'static str> {
    venue.put_hall(Some(1), design, now()).map_err(|invalid| invalid.key)?;
    venue.put_setup(VenueSetup::clone(&venue.programme().setup), now()).expect("the set-up still fits the halls");
    Ok(())
}

fn seated(name: &str, zone: &str) -> HallDesign {
    typed(name, &[["1", "1-6", "Stalls"], ["2", "1-4", zone]])
}

fn standing(name: &str, zone: &str) -> HallDesign {
    let standing = ["Stalls", zone].map(|zone| StandingZone { zone: zone.into(), places: 5 }).to_vec();
    HallDesign { name: name.into(), standing, ..HallDesign::default() }
}

fn imported(name: &str, zone: &str) -> HallDesign {
    let (name, draft) = pretix::read(plan_file(name, 1).to_string().replace("Standard", zone).as_bytes()).unwrap();
    HallDesign { name, draft, ..HallDesign::default() }
}

#[test]
fn a_renamed_zone_keeps_its_places_prices_and_gates() {
    for hall in [seated, standing, imported] {
        for (other_zone, old_price, at_gate) in [("Box", "10.00", &["Love"][..]), ("Sofa", "20.00", &["Sofa", "Love"])]
        {
            let mut venue = venue_of([hall("Main", "Sofa"), seated("Other", other_zone)]);
            let seats = venue.timetable().halls()[&1].plan.seats.clone();
            let setup = venue.programme().setup.clone();
            change(&mut venue, hall("Main", "Love")).expect("renamed");
            assert_eq!([price(&venue, "Love"), price(&venue, "Sofa")], ["20.00", old_price]);
            assert_eq!(venue.programme().setup.gates[0].admits, at_gate);
            assert_eq!(venue.timetable().halls()[&1].plan.seats, seats);

            change(&mut venue, hall("Main", "Sofa")).expect("renamed back");
            assert_eq!(venue.programme().setup, setup);
        }
    }
}

#[test]
fn a_zone_is_recognised_among_other_changes_and_never_reprices_another_hall() {
    let mut venue = venue_of([seated("Main", "Sofa"), seated("Other", "Box")]);
    assert_eq!(change(&mut venue, seated("Main", "Box")), Err("bad-zone-name-taken"));
    change(&mut venue, typed("Grand", &[["A", "1-6", "Front"], ["B-C", "1-6", "Love"]])).expect("redrawn");
    assert_eq!([price(&venue, "Front"), price(&venue, "Love")], ["10.00", "20.00"]);

    let names = [("Front".into(), "Love".into()), ("Love".into(), "Front".into())].into();
    let swapped = HallDesign { names, ..venue.timetable().halls()[&1].design.clone() };
    change(&mut venue, swapped).expect("swapped");
    assert_eq!([price(&venue, "Front"), price(&venue, "Love")], ["20.00", "10.00"]);
}

#[test]
fn a_hall_with_sessions_keeps_its_general_price_and_its_season() {
    let mut venue = venue_of([seated("Main", "Box"), seated("Other", "Sofa"), seated("Third", "Box")]);
    let season =
        Season { name: "Year".into(), price: money("9"), sessions: vec!["1 Opera".into()], zone: "Box".into() };
    let VenueSetup { shows, refunds, .. } = setup(0);
    let setup = VenueSetup { shows, refunds, seasons: vec![season], ..VenueSetup::clone(&venue.programme().setup) };
    venue.put_setup(setup, now()).expect("a set-up");
    let plan_opera = |venue: &mut Venue, hall| {
        let mut series = run(hall, "Opera", vec![now().naive_local()]);
        series.scale = "Day".into();
        venue.plan(series, now(), &Clock::by_hand(now())).expect("a session");
    };
    plan_opera(&mut venue, 1);
    let dearer = typed("Main", &[["1", "1-6", "Sofa"], ["2", "1-4", "Box"]]);
    assert_eq!(change(&mut venue, dearer), Err("bad-zone-name-taken"));

    let added = venue.put_hall(None, seated("Fourth", "Stalls"), now()).expect("a hall");
    change(&mut venue, seated("Main", "Loge")).expect("renamed");
    assert_eq!(venue.programme().setup.seasons[0].zone, "Loge");
    venue.put_hall(Some(added), seated("Fourth", "Loge"), now()).expect("its second row joins that zone");
    plan_opera(&mut venue, added);
    assert_eq!(change(&mut venue, seated("Main", "Circle")), Err("bad-zone-in-season"));
}

#[test]
fn a_removed_hall_takes_its_prices_along_and_opens_no_gate_to_all() {
    let mut venue = venue_of([seated("Main", "Sofa"), seated("Other", "Box")]);
    let removed = HallDesign { is_removed: true, ..seated("Main", "Sofa") };
    assert_eq!(change(&mut venue, removed.clone()), Err("bad-hall-needed"));
    let mut setup = VenueSetup::clone(&venue.programme().setup);
    setup.gates[0].admits.push("Other".into());
    venue.put_setup(setup, now()).expect("a set-up");

    change(&mut venue, removed).expect("removed");
    let programme = venue.programme();
    assert_eq!((programme.hall_named("Main"), programme.setup.prices.len()), (None, 1));
    assert_eq!(programme.setup.gates[0].admits, ["Other"]);
    assert_eq!(venue.put_hall(None, seated("Main", "Sofa"), now()), Ok(3));
}

async fn sketch_of(admin: &Visitor, path: &str) -> Value {
    let page = admin.page(path).await;
    let attribute = page.split("data-sketch=\"").nth(1).and_then(|rest| rest.split('"').next()).expect("a sketch");
    serde_json::from_str(&attribute.replace("&#34;", "\"").replace("&quot;", "\"")).expect("JSON")
}

/// Returns the sentence of the refusal, which is empty if there is none.
async fn send(admin: &Visitor, path: &str, plan: &Value) -> String {
    let answer: Value = admin.ask(Method::POST, path).json(plan).send().await.unwrap().json().await.expect("JSON");
    answer["text"].as_str().unwrap_or_default().to_owned()
}

#[test]
fn no_edit_takes_a_sold_seat_or_its_label_away() {
    in_system(async {
        let house = House::open(1, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        let hall = house.add_hall(imported("Box", "Standard")).await;
        house.sell(1, seats(house.session(hall).await, [0])).await;
        house.agree().await;

        for (pointer, label) in [("seats/0/seat_number", "51"), ("seats/1/seat_number", "50"), ("row_number", "A")] {
            let mut file = plan_file("Box", 1);
            *file.pointer_mut(&format!("/zones/0/rows/0/{pointer}")).unwrap() = label.into();
            assert!(send(&admin, "/halls/5/plan", &file).await.ends_with("for somebody (1): 1-50."), "{pointer}");
        }

        let sketch = sketch_of(&admin, "/halls/5/editor").await;
        for (pointer, value, refusal) in [
            ("/seats/0/number", json!("51"), "changes or repeats the labels"),
            ("/seats/0/id", json!(""), "lacks seats"),
            ("/seats/1/number", json!("3"), "1-3 appears twice"),
            ("/seats/1/id", sketch["seats"][2]["id"].clone(), "appears twice"),
            ("/seats/1/x", sketch["seats"][2]["x"].clone(), "lies on another seat"),
            ("/seats/1/x", json!(i32::MIN), "outside the plan"),
            ("/seats/1/zone", json!(7), "needs a zone"),
            ("/zones/0/colour", json!("red"), "is not known"),
            ("/version", json!("1"), "meanwhile"),
        ] {
            let mut edited = sketch.clone();
            *edited.pointer_mut(pointer).unwrap() = value;
            let said = send(&admin, "/halls/5/editor", &edited).await;
            assert!(said.contains(refusal), "{pointer}: {said}");
        }

        for id in [THEATRE, hall] {
            let path = format!("/halls/{id}/editor");
            let plan = async || house.venue(move |venue, _| venue.timetable().halls()[&id].plan.clone()).await;
            let before = plan().await;
            assert_eq!(send(&admin, &path, &sketch_of(&admin, &path).await).await, "");
            assert_eq!(plan().await, before, "the editor alone changes nothing");
        }

        let refusal = admin.post("/halls/5", &[("do", "remove")]).await.expect_err("it is in use");
        assert!(refusal.contains("The hall has coming sessions (1)."));
        house.pass(300).await;
        admin.post("/halls/5", &[("do", "remove")]).await.expect("its session is over");
        assert!(!admin.page("/halls").await.contains("/halls/5"));
        assert!(admin.page("/tickets/sales?ticket=1-1").await.contains("Box"));
        house.close().await;
    });
}

/// Drags between two points of the sketch.
async fn drag(browser: &Browser, from: [i32; 2], to: [i32; 2]) {
    for (kind, [x, y]) in [("mousePressed", from), ("mouseMoved", to), ("mouseReleased", to)] {
        let point = format!("new DOMPoint({x}, {y}).matrixTransform(document.querySelector('#sketch').getScreenCTM())");
        let at = browser.value(&format!("{point}.toJSON()")).await;
        let event = json!({ "type": kind, "x": at["x"], "y": at["y"], "button": "left", "clickCount": 1 });
        browser.devtools("Input.dispatchMouseEvent", event).await;
    }
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_hall_is_drawn_by_dragging_and_by_keyboard() {
    const SHIFT: char = '\u{e008}';
    const CONTROL: char = '\u{e009}';
    const RELEASE: char = '\u{e000}';
    const RIGHT: char = '\u{e014}';
    const DOWN: char = '\u{e015}';
    const DELETE: char = '\u{e017}';

    in_system(async {
        let house = House::open(0, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        let browser = Browser::open_with(house.folder.path(), &["--window-size=1280,1000"]).await;
        browser.go(&format!("{}/halls/0/editor", admin.at)).await;
        browser.key_in("[name=name]", "admin").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        let has_seats = async |count: u32| {
            browser.holds(&format!("document.querySelector('#sketch-count')?.textContent === '{count}'")).await;
        };
        has_seats(0).await;

        drag(&browser, [-104, 30], [-52, 60]).await;
        drag(&browser, [0, 30], [26, 60]).await;
        drag(&browser, [0, 60], [26, 60]).await;
        has_seats(10).await;
        browser.key_in("#sketch-board", &DELETE.to_string()).await;
        has_seats(6).await;
        browser.key_in("#sketch-board", &format!("{CONTROL}z{RELEASE}{DOWN}{SHIFT}{RIGHT}{RELEASE}\n")).await;
        has_seats(12).await;
        browser.click("#sketch-kind [value=wheelchair]").await;
        browser.click("#sketch-number-step [value='-2']").await;
        for (input, text) in [("zone", "Comfort"), ("row", "W"), ("number", "2"), ("name", "Loft")] {
            browser.retype(&format!("#sketch-{input}"), &format!("{text}\n")).await;
        }
        browser.holds("location.pathname == '/halls/5'").await;

        let plan = house.venue(|venue, _| venue.timetable().halls()[&5].plan.clone()).await;
        let runs = plan.runs.iter().map(|run| Vec::from_iter(run.iter().map(|seat| plan.name_of(*seat))).join(" "));
        assert_eq!(Vec::from_iter(runs), ["A-1 A-2 A-3", "A-4 A-5", "B-1 B-2 B-3", "B-4 B-5", "W-4 W-2"]);
        let last = &plan.seats[11];
        assert_eq!((plan.seats[3].x, last.kind, &*plan.zone_of(last).name), (26, SeatKind::Wheelchair, "Comfort"));
        browser.close().await;
        house.close().await;
    });
}

#[test]
fn the_largest_hall_comes_whole_from_the_trail() {
    sandbox::in_system(async {
        let house = sandbox::house::House::open(0, 0).await;
        let database = &house.chain.store(&house.store).expect("it runs").database;
        let design = sandbox::house::block("Arena", 200, 250);
        let action = TrailAction::new("tickets", "saved", "Arena").redone_by(Redo::step("hall", &design));
        trail::write(&database.writer, &action).await.expect("it is written");

        let bodies =
            db::sql("SELECT body FROM trail_action", []).fetch_column::<String>(&database.reader).await.unwrap();
        assert!(bodies.iter().all(|body| body.len() <= trail::ACTION_BYTES_MAX));
        let mut stored = bodies.iter().map(|body| serde_json::from_str::<TrailAction>(body).unwrap());
        let stored = stored.find(|stored| stored.id == action.id).expect("the action is there");
        let state = trail::redo_state(&database.reader, &stored).await.unwrap().expect("it is whole");
        assert!(state.get() == serde_json::to_string(&design).unwrap());
        house.close().await;
    });
}
