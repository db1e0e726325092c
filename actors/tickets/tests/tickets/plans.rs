//! Plans: the best seats, and imports from pretix's editor.

use std::collections::BTreeSet;

use harness::effort;
use reqwest::Method;
use sandbox::house::*;
use sandbox::in_system;
use sandbox::visitor::Visitor;
use serde_json::{Value, json};
use tickets::best::{BestSeats, best, orphaned_seat};
use tickets::plan::drawn::{self, DrawnRow};
use tickets::plan::{HallDesign, SeatingPlan, StandingZone, pretix};
use tickets::seats::SeatState::Sold;

/// The hall's page, or the sentence of the refusal.
async fn import(admin: &Visitor, hall: u16, file: impl Into<reqwest::Body>) -> Result<String, String> {
    let answer: Value = admin
        .ask(Method::POST, &format!("/halls/{hall}/plan"))
        .body(file)
        .send()
        .await
        .expect("an answer")
        .json()
        .await
        .expect("JSON");
    match answer["page"].as_str() {
        Some(page) => Ok(admin.page(page).await),
        None => Err(answer["text"].as_str().expect("a sentence").to_owned()),
    }
}

#[test]
fn the_best_four_leave_nobody_alone_unless_there_is_no_other_way() {
    in_system(async {
        let house = House::open(1, 0).await;
        let standing = vec![StandingZone { zone: "Floor".into(), places: 5 }];
        let hall = house.add_hall(tickets::plan::HallDesign { standing, ..block("Row", 1, 20) }).await;
        let session = house.session(hall).await;
        house.sell(1, seats(session, [0, 1, 7, 8, 9, 10, 19])).await;
        house.agree().await;
        house.office(1).watch(Some(session)).await.expect("it watches");
        house.sees(1, "the sale", |view| view.state(session, 19) == Some(Sold)).await;
        let view = house.office(1).views.borrow().clone();
        let four = |also: &[u32], count| {
            best(
                view.plan(session).expect("a plan"),
                count,
                |seat| view.state(session, seat) != Some(Sold) && !also.contains(&seat),
                |_| true,
            )
        };
        let found = |seats: std::ops::Range<u32>, leaves_one| {
            Some(BestSeats { seats: seats.collect(), leaves_one, is_split: false })
        };
        assert_eq!(four(&[], 4), found(11..15, false));
        assert_eq!(four(&[11, 12], 4), found(13..17, false));
        assert_eq!(four(&[11, 12, 13, 14], 4), found(15..19, false), "not the nearer four of five");
        assert_eq!(four(&[11, 15], 4), found(3..7, true));
        assert_eq!(four(&[4, 11, 15], 4), found(20..24, false), "standing places");
        assert!(four(&[], 9).is_some_and(|found| found.is_split && found.seats.len() == 9));
        assert_eq!((four(&[], 14), four(&[], 0)), (None, None));
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_plan_is_imported_again_but_never_without_a_sold_seat() {
    in_system(async {
        let house = House::open(1, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        let mut plan = plan_file("Grand", 40);
        assert!(import(&admin, 0, plan.to_string()).await.expect("imported").contains("Places: 2000"));
        let hall = async || house.venue(|venue, _| venue.timetable().halls().clone().pop_last()).await.expect("a hall");
        let (id, first) = hall().await;
        let labels = Vec::from_iter(first.plan.runs[1].iter().map(|seat| first.plan.name_of(*seat)));
        assert_eq!((first.plan.runs.len(), labels), (80, (26..=50).map(|seat| format!("1-{seat}")).collect()));
        let session = house.session(id).await;
        let (sale, _) = house.sell(1, seats(session, [57])).await;
        house.agree().await;
        import(&admin, id, plan.to_string()).await.expect("imported again");
        assert_eq!(hall().await, (id, first));

        assert!(sale.lines[0].name.starts_with("2-43 "));
        let rows = plan["zones"][0]["rows"].as_array_mut().expect("rows");
        rows.remove(0);
        rows.reverse();
        import(&admin, id, plan.to_string()).await.expect("nothing is sold in the first row");
        let map = house.map(session).await;
        let shorter = hall().await.1;
        assert_eq!(
            (map.state(57), map.state(0), shorter.plan.name_of(57), shorter.plan.capacity()),
            (Some(Sold), None, "2-43".into(), 1_950)
        );
        plan["zones"][0]["rows"].as_array_mut().expect("rows").pop();
        let refusal = import(&admin, id, plan.to_string()).await.expect_err("a seat is sold");
        assert_eq!(refusal, "The new plan lacks seats that are sold or kept for somebody (1): 2-43.");
        house.agree().await;
        assert_eq!(house.add(1, seats(session, [0])).await, Err("tickets_no_seat".into()));

        import(&admin, 0, plan.to_string()).await.expect("a new hall replaces none of its name");
        let halls = house.venue(|venue, _| venue.timetable().halls().clone()).await;
        assert_eq!((&halls[&id], halls[&(id + 1)].design.name.as_str()), (&shorter, "Grand (2)"));
        house.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn what_the_editor_really_writes_imports_with_warnings() {
    in_system(async {
        let house = House::open(0, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        let mut plan = plan_file("<b>Court</b>", 3);
        let category = "8b91a7bf-0000-48bc-a83b-6cffc6b99548";
        plan["categories"].as_array_mut().expect("a list").push(json!({ "name": category, "color": "\"><script>" }));
        plan["zones"][0]["areas"] = json!([
            { "shape": "circle", "position": { "x": 5, "y": 5 }, "circle": { "radius": 137.842 }, "text": { "text": "<Stage>", "position": { "x": 0, "y": 0 } } },
            { "shape": "rectangle", "rectangle": { "width": 0.5, "height": 1 }, "text": { "text": "" } },
        ]);
        let rows = &mut plan["zones"][0]["rows"];
        (rows[0]["row_number_position"], rows[0]["row_number"], rows[2]["row_number"]) =
            (Value::Null, "D".into(), "D".into());
        rows[1]["seats"][0]["seat_guid"] = "Floor-1-50".into();
        rows[1]["seats"][1]["category"] = category.into();
        let page = import(&admin, 0, format!("\u{feff}{plan}")).await.expect("warnings only");
        for text in [
            "Places: 150",
            "told apart by position</dt><dd>D-50, 2-50<",
            "Repeated labels</dt><dd>D-50, D-49",
            "need a name</dt><dd>#2<",
        ] {
            assert!(page.contains(text), "{text}");
        }
        assert!(!["<b>Court", "<Stage>", "\"><script>"].iter().any(|text| page.contains(text)));

        plan["zones"][0]["rows"][0]["seats"][0]["category"] = "Boxes".into();
        for (file, refusal) in [
            (plan.to_string(), "Seat D-50 has the category \"Boxes\""),
            (plan_file("Empty", 0).to_string(), "The hall has no places."),
            (plan_file("Vast", 1_001).to_string(), "at most 50000 places"),
            ("row;seat\n1;1".to_owned(), "not a seating plan"),
        ] {
            let said = import(&admin, 0, file).await.expect_err("refused");
            assert!(said.contains(refusal), "{said}");
        }
        house.close().await;
    });
}

#[test]
#[ignore = "needs the data in OPENSTORE_SHARED"]
fn on_real_data_plans_import_with_warnings_only() {
    let folder = effort::real_data("seating");
    in_system(async {
        let house = House::open(0, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        for (name, seats) in [("theatre.json", 1_132), ("arena.json", 300)] {
            let page =
                import(&admin, 0, std::fs::read(folder.join(name)).expect("a file")).await.expect("warnings only");
            assert!(page.contains(&format!("Places: {seats}")) && page.contains("Repeated ids"), "{name}");
            let (_, hall) = house.venue(|venue, _| venue.timetable().halls().clone().pop_last()).await.expect("a hall");
            assert_eq!(hall.plan.runs.iter().flatten().collect::<BTreeSet<_>>().len(), seats);
        }
        house.close().await;
    });
}

#[test]
fn escaped_texts_are_read_and_a_caption_of_two_lines_becomes_one() {
    let file = br#"{"categories":[{"name":"Caf\u00e9"}],"zones":[{
        "areas":[{"text":{"text":"Stage\nleft"}},{"text":{"text":" "}},{}],
        "rows":[{"row_number":"1","seats":[
            {"seat_guid":"a\/1","seat_number":"1\u0430","category":"Caf\u00e9","position":{"x":0,"y":0}}]}]}]}"#;
    let (_, draft) = pretix::read(file).expect("a plan");
    let design = HallDesign { draft, ..HallDesign::default() };
    let plan = SeatingPlan::default().redesigned(&design).expect("a hall");
    assert_eq!(plan.seat(0).expect("a seat").number, "1а");
    assert_eq!(Vec::from_iter(plan.captions.iter().map(|caption| &caption.text)), ["Stage left"]);
}

/// Each line has a row, its seats and their zone.
pub(crate) fn typed(name: &str, lines: &[[&str; 3]]) -> HallDesign {
    let drawing = Vec::from_iter(lines.iter().copied().map(line));
    HallDesign { name: name.into(), draft: drawn::draw(&drawing).expect("rows"), drawing, ..HallDesign::default() }
}

fn line([row, seats, zone]: [&str; 3]) -> DrawnRow {
    DrawnRow { row: row.into(), seats: seats.into(), zone: zone.into(), section: String::new() }
}

fn plan_of(lines: &[[&str; 3]]) -> SeatingPlan {
    SeatingPlan::default().redesigned(&typed("Hall", lines)).expect("a plan")
}

#[test]
fn rows_are_counted_by_letters_too() {
    for (range, rows) in [
        ("A-C", "A B C"),
        ("c – a", "c b a"),
        ("А-В", "А Б В"),
        ("G-H, J", "G H J"),
        ("AA-CC", "AA BB CC"),
        ("AA-AC", "AA AB AC"),
        ("T9-T11", "T9 T10 T11"),
        ("VIP-1", "VIP-1"),
    ] {
        let plan = plan_of(&[[range, "1", "Stalls"]]);
        assert_eq!(Vec::from_iter(plan.seats.iter().map(|seat| seat.row.as_str())).join(" "), rows);
    }
    for range in ["A-h", "A-Д", "A-BB"] {
        assert_eq!(drawn::draw(&[line([range, "1", "Stalls"])]).map_err(|it| it.key), Err("bad-label-range"));
    }
}

#[test]
fn a_file_needs_no_categories_and_names_its_own_rows() {
    for (categories, category) in [(json!([]), json!("")), (Value::Null, Value::Null), (json!([]), json!("Bench"))] {
        let seat = json!({ "seat_guid": "a", "seat_number": "2", "position": {}, "category": category });
        let row = json!({ "row_number": "3", "row_label": "Table %s", "seat_label": "Chair %s", "seats": [seat] });
        let file = json!({ "categories": categories, "zones": [{ "rows": [row] }] });
        let (_, draft) = pretix::read(file.to_string().as_bytes()).expect("a plan");
        let plan = SeatingPlan::default().redesigned(&HallDesign { draft, ..HallDesign::default() }).expect("a hall");
        assert_eq!(plan.name_of(0), "Table 3-Chair 2");
    }
}

#[test]
fn wheelchair_places_stand_in_their_row_and_are_never_the_best() {
    let plan = plan_of(&[["A", "1 2:w 3:c", "Stalls"], ["A", "4", "Wheelchair"], ["A", "5", "No wheelchair access"]]);
    assert_eq!(plan.runs, [[0, 1, 2, 3, 4]]);
    let kinds = Vec::from_iter(plan.seats.iter().map(|seat| seat.kind.name()));
    assert_eq!(kinds, ["standard", "wheelchair", "companion", "wheelchair", "standard"]);
    let found = |count| best(&plan, count, |_| true, |_| true).map(|found| BTreeSet::from_iter(found.seats));
    assert_eq!([found(2), found(3)], [Some([0, 4].into()), None]);
}

#[test]
fn a_class_sits_in_few_blocks_behind_each_other() {
    let plan = plan_of(&[["1-7", "1-6 _ 7-12", "Stalls"], ["8", "1-6", "Sofa"]]);
    for count in 7..=90 {
        let found = best(&plan, count, |_| true, |_| true).expect("there is room");
        let chosen = BTreeSet::from_iter(found.seats);
        assert!(found.is_split && chosen.len() == count);
        assert_eq!(chosen.iter().any(|seat| *seat >= 84), count > 84, "one price while it is possible");

        let in_runs = plan.runs.iter().map(|run| run.iter().filter(|seat| chosen.contains(seat)).count());
        let blocks = Vec::from_iter(in_runs.filter(|seats| *seats > 0));
        assert!(blocks.len() == count.div_ceil(6) && !blocks.contains(&1), "{blocks:?}");
        let rows = chosen.last().unwrap() / 12 - chosen.first().unwrap() / 12 + 1;
        assert!(rows as usize <= blocks.len());
        assert_eq!(orphaned_seat(&plan, &chosen, |_| true), None);
    }
    assert_eq!(best(&plan, 91, |_| true, |_| true), None);
}

#[test]
fn a_seat_left_alone_counts_only_if_the_buyer_could_avoid_it() {
    let plan = plan_of(&[["A", "1-8", "Stalls"], ["B", "1-3", "Sofa"], ["C", "1 2:w 3:c 4-6", "Stalls"]]);
    let orphan = |chosen: &[u32], taken: &[u32]| {
        orphaned_seat(&plan, &chosen.iter().copied().collect(), |seat| !taken.contains(&seat))
    };
    assert_eq!([orphan(&[2, 4], &[]), orphan(&[1, 2], &[]), orphan(&[2, 3], &[5])], [Some(3), Some(0), Some(4)]);
    assert_eq!(orphan(&[2, 3], &[1]), None, "the first seat was alone before");
    assert_eq!(orphan(&[8, 9], &[]), None, "no two sofas leave none");
    assert_eq!(orphan(&[0, 1, 2, 3, 4, 5, 6], &[]), None, "the party would have to part");
    assert_eq!(orphan(&[12, 13], &[]), None, "a wheelchair has no other place");
}

#[test]
fn the_best_pair_of_ten_thousand_seats_is_found_by_asking_about_few() {
    let plan = plan_of(&[["1-100", "1-100", "Standard"]]);
    let doubled_middle = |a: u32, b: u32| {
        let [a, b] = [a, b].map(|number| &plan.seats[number as usize]);
        [a.x + b.x, a.y + b.y].map(i64::from)
    };
    let [centre_x, centre_y] = doubled_middle(0, 9_999);
    let distance = |pair: &[u32]| {
        let [x, y] = doubled_middle(pair[0], pair[1]);
        (x - centre_x).pow(2) + (y - centre_y).pow(2)
    };
    let mut is_free = vec![true; 10_000];
    for _ in 0..40 {
        let questions = std::cell::Cell::new(0);
        let ask = |seat: u32| {
            questions.set(questions.get() + 1);
            is_free[seat as usize]
        };
        let found = best(&plan, 2, ask, |_| true).expect("there is room").seats;
        assert!(questions.get() < 3_000, "{questions:?}");
        let pairs = plan.runs.iter().flat_map(|run| run.windows(2));
        let nearest = pairs.filter(|pair| pair.iter().all(|seat| is_free[*seat as usize])).map(distance).min();
        assert_eq!(Some(distance(&found)), nearest);
        found.into_iter().for_each(|seat| is_free[seat as usize] = false);
    }
}
