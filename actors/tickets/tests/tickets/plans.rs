//! Plans: the best seats, and imports from pretix's editor.

use std::collections::BTreeSet;

use harness::effort;
use reqwest::Method;
use sandbox::house::*;
use sandbox::in_system;
use sandbox::visitor::Visitor;
use serde_json::{Value, json};
use tickets::best::{BestSeats, best};
use tickets::plan::{HallDesign, SeatingPlan, StandingZone, pretix};
use tickets::seats::SeatState::Sold;

/// The hall's page, or the sentence of the refusal.
async fn import(admin: &Visitor, file: impl Into<reqwest::Body>) -> Result<String, String> {
    let answer: Value = admin
        .ask(Method::POST, "/halls/0/plan")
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
        let found = |seats: std::ops::Range<u32>, leaves_one| Some(BestSeats { seats: seats.collect(), leaves_one });
        assert_eq!(four(&[], 4), found(11..15, false));
        assert_eq!(four(&[11, 12], 4), found(13..17, false));
        assert_eq!(four(&[11, 12, 13, 14], 4), found(15..19, false), "not the nearer four of five");
        assert_eq!(four(&[11, 15], 4), found(3..7, true));
        assert_eq!(four(&[4, 11, 15], 4), found(20..24, false), "standing places");
        assert_eq!((four(&[], 9), four(&[], 0)), (None, None));
        house.close().await;
    });
}

#[test]
fn a_plan_is_imported_again_but_never_without_a_sold_seat() {
    in_system(async {
        let house = House::open(1, 0).await;
        let admin = Visitor::admin_of(&house.chain, &house.store).await;
        let mut plan = plan_file("Grand", 40);
        assert!(import(&admin, plan.to_string()).await.expect("imported").contains("Places: 2000"));
        let hall = async || house.venue(|venue, _| venue.halls().pop_last()).await.expect("a hall");
        let (id, first) = hall().await;
        let labels = Vec::from_iter(first.plan.runs[1].iter().map(|seat| first.plan.name_of(*seat)));
        assert_eq!((first.plan.runs.len(), labels), (80, (26..=50).map(|seat| format!("1-{seat}")).collect()));
        let session = house.session(id).await;
        let (sale, _) = house.sell(1, seats(session, [57])).await;
        house.agree().await;
        import(&admin, plan.to_string()).await.expect("imported again");
        assert_eq!(hall().await, (id, first));

        assert!(sale.lines[0].name.starts_with("2-43 "));
        let rows = plan["zones"][0]["rows"].as_array_mut().expect("rows");
        rows.remove(0);
        rows.reverse();
        import(&admin, plan.to_string()).await.expect("nothing is sold in the first row");
        let map = house.map(session).await;
        let shorter = hall().await.1;
        assert_eq!(
            (map.state(57), map.state(0), shorter.plan.name_of(57), shorter.plan.capacity()),
            (Some(Sold), None, "2-43".into(), 1_950)
        );
        plan["zones"][0]["rows"].as_array_mut().expect("rows").pop();
        let refusal = import(&admin, plan.to_string()).await.expect_err("a seat is sold");
        assert_eq!(refusal, "The new plan lacks seats that are sold or kept for somebody (1): 2-43.");
        house.agree().await;
        assert_eq!(house.add(1, seats(session, [0])).await, Err("tickets_no_seat".into()));
        house.close().await;
    });
}

#[test]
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
        let page = import(&admin, format!("\u{feff}{plan}")).await.expect("warnings only");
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
            let said = import(&admin, file).await.expect_err("refused");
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
            let page = import(&admin, std::fs::read(folder.join(name)).expect("a file")).await.expect("warnings only");
            assert!(page.contains(&format!("Places: {seats}")) && page.contains("Repeated ids"), "{name}");
            let (_, hall) = house.venue(|venue, _| venue.halls().pop_last()).await.expect("a hall");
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
