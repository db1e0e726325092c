//! Seating plans. An input that begins with `{` is a file of pretix; any other has a drawn row on each line.

use domain::validation::ValidationError;
use tickets::best::best;
use tickets::plan::{HallDesign, PlanDraft, SEATS_MAX, SeatingPlan, drawn, pretix};

/// Pages and the choice of seats count on coordinates within this many pixels.
const EXTENT_MAX: i32 = 100_000;

const PRETIX: &str = r##"{"name":"Small hall","categories":[{"name":"Stalls","color":"#2e9e8a"},{"name":""}],"zones":[
{"name":"Floor","position":{"x":10,"y":1e2},"areas":[{"position":{"x":1,"y":2},"text":{"text":"Stage"}}],
"rows":[{"row_number":"A","position":null,"seats":[
{"seat_guid":"a1","seat_number":"1","position":{"x":0,"y":0},"category":"Stalls"},
{"seat_guid":"a2","seat_number":"2","position":{"x":25.5,"y":0},"category":"Stalls"},
{"seat_guid":"a2","seat_number":"3","position":{"x":125,"y":-3},"category":""}]}]},
{"name":"Balcony","rows":[{"row_number":"B","row_label":"Table %s","seat_label":"Chair %s","seats":[
{"seat_guid":"b1","seat_number":"1","position":{},"category":""}]}]}]}"##;

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let with_passages = format!("A;1;Stalls{}B;1", "\n".repeat(900));
    let plans = [
        PRETIX,
        r#"{"categories":[{"name":"A"}],"zones":[{"name":"Box","rows":[{"row_number":"1","seats":[["a","1",[0,0],"A"]]}]}]}"#,
        "1-3;1-3 _ 4-6;Stalls\n\nA;4–1;Boxes;Balcony\nB;1,2a,_,3",
        "A-C,E;1:w 2-3:c;Front\nA-C,E;a-d;Back\nT1-T3;1-4",
        &with_passages,
    ];
    plans.map(Vec::from).to_vec()
}

fn row(line: &str) -> drawn::DrawnRow {
    let field = |at: usize| line.split(';').nth(at).unwrap_or_default().to_owned();
    drawn::DrawnRow { row: field(0), seats: field(1), zone: field(2), section: field(3) }
}

fn read(input: &[u8]) -> Result<PlanDraft, ValidationError> {
    if input.starts_with(b"{") {
        return pretix::read(input).map(|(_, draft)| draft);
    }
    let rows: Vec<drawn::DrawnRow> = String::from_utf8_lossy(input).lines().map(row).collect();
    drawn::draw(&rows)
}

pub(crate) fn check(input: &[u8]) {
    let Ok(draft) = read(input) else { return };
    let design = HallDesign { draft, ..HallDesign::default() };
    let Ok(plan) = SeatingPlan::default().redesigned(&design) else { return };
    assert!((1..=SEATS_MAX).contains(&plan.capacity()));
    assert_eq!(plan.redesigned(&design).as_ref(), Ok(&plan), "seats keep their numbers");

    let mut in_runs = plan.runs.concat();
    in_runs.sort_unstable();
    assert!(in_runs.into_iter().eq((0..).take(plan.seats.len())), "each seat is in one run");
    for (number, seat) in (0..).zip(&plan.seats) {
        assert!(seat.is_drawn());
        assert!(seat.x.abs().max(seat.y.abs()) <= EXTENT_MAX, "{seat:?} is off the plan");
        assert_eq!(plan.zone_of(seat).colour.len(), "#rrggbb".len());
        let name = plan.name_of(number);
        assert!(!name.contains(char::is_control), "{name:?} cannot be printed on a ticket");
    }
    let standard = plan.seats.iter().filter(|seat| seat.kind.is_standard()).count();
    for count in [1, 7] {
        let found = best(&plan, count, |_| true, |_| true);
        assert_eq!(found.map(|found| found.seats.len()), (count <= standard).then_some(count));
    }
}

#[test]
fn the_seeds_make_plans() {
    for seed in seeds() {
        let design = HallDesign { draft: read(&seed).expect("a draft"), ..HallDesign::default() };
        SeatingPlan::default().redesigned(&design).expect("a plan");
    }
}

#[test]
fn imported_names_lose_their_control_characters() {
    let file = PRETIX.replace("Floor", r"Ground\nfloor\u001b").replace("Small hall", r"Small\thall");
    let (name, draft) = pretix::read(file.as_bytes()).expect("a draft");
    let plan = SeatingPlan::default().redesigned(&HallDesign { draft, ..HallDesign::default() }).expect("a plan");
    assert_eq!(name, "Small hall");
    assert_eq!(plan.name_of(0), "Ground floor A-1");
}

#[test]
fn passages_cannot_push_a_row_off_the_plan() {
    let drawing = format!("A;1;Stalls{}B;1", "\n".repeat(4_000));
    assert_eq!(read(drawing.as_bytes()).map_err(|invalid| invalid.key), Err("bad-many-seats"));
}
