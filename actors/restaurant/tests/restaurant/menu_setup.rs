//! A store's own set-up through its forms: what dishes inherit, times, dining options, tables and the floor plan.

use domain::ids::ItemCode;
use domain::quantity::Unit;
use machine::nodes::store_folder;
use messages::codec::to_body;
use restaurant::menu::{DiningOption, Dish};
use restaurant::setup::{ModifierGroup, TablePlace};
use sandbox::browser::Browser;
use sandbox::cafe::*;
use sandbox::in_system;
use sandbox::visitor::{PASSWORD, Visitor};
use serde_json::json;

const MENU: &str = "/restaurant/menu";
const ENTRY_COLUMNS: &str = "what|station|course|half|groups";

pub(super) type Pairs = Vec<(String, String)>;

/// Cells are separated by bars, and those missing at the end of a row are empty.
pub(super) fn grid(table: &str, columns: &str, rows: &[&str]) -> Pairs {
    let cells = rows.iter().flat_map(|row| columns.split('|').zip(row.split('|').chain(std::iter::repeat(""))));
    cells.map(|(column, text)| (format!("{table}.{column}"), text.to_owned())).collect()
}

pub(super) async fn save(
    visitor: &Visitor,
    path: &str,
    fields: &[(&str, &str)],
    grids: &[Pairs],
) -> Result<String, String> {
    let cells = grids.iter().flatten().map(|(name, text)| (name.as_str(), text.as_str()));
    visitor.post(path, &Vec::from_iter(fields.iter().copied().chain(cells).chain([("do", "save")]))).await
}

async fn open(plan: Plan) -> (Cafe, Visitor) {
    let cafe = Cafe::open(plan).await;
    cafe.sees(0, "the catalogue", |view| !view.menu.dishes.is_empty()).await;
    let admin = Visitor::admin(&cafe).await;
    (cafe, admin)
}

fn dish(cafe: &Cafe, code: &str) -> Dish {
    cafe.server().menu.borrow().menu.dish(&ItemCode(code.to_owned())).expect("it is on the menu").clone()
}

/// Returns what holds for a dish, in the form of its row.
fn row(cafe: &Cafe, code: &str) -> String {
    let Dish { station, course, half_percent, groups, .. } = dish(cafe, code);
    format!("{}|{course}|{}|{}", station.unwrap_or_default(), half_percent.unwrap_or(0), groups.join(","))
}

#[test]
fn a_dish_takes_from_its_group_what_its_row_leaves_empty() {
    in_system(async {
        let (cafe, admin) = open(Plan::cafe(0)).await;
        let rows = [
            "22||||toppings",
            "drinks|bar",
            "GRILL|grill|2|60|Side",
            "Combos|Grill",
            "21||||Doneness, Side",
            "23|-|1|-|-",
            "61|-|||Combo burger, Combo drink",
            "52|BAR",
        ];
        save(&admin, MENU, &[], &[grid("entries", ENTRY_COLUMNS, &rows)]).await.unwrap();
        assert_eq!(row(&cafe, BURGER), "grill|2|60|Toppings");
        assert_eq!(row(&cafe, "21"), "grill|2|60|Doneness,Side");
        assert_eq!(row(&cafe, SALMON), "|1|0|");
        assert_eq!(row(&cafe, "61"), "|1|0|Combo burger,Combo drink");
        assert_eq!(row(&cafe, "52"), "bar|1|0|");

        let mut headings =
            Vec::from_iter(cafe.server().menu.borrow().menu.dishes.iter().filter_map(|dish| dish.section.clone()));
        headings.dedup();
        assert_eq!(headings, ["Drinks", "Grill", "Combos"]);
        assert!(admin.page("/").await.contains("Open orders"));
        cafe.close().await;
    });
}

#[derive(serde::Serialize)]
struct EarlierSetup {
    entries: serde_json::Value,
    groups: Vec<ModifierGroup>,
}

#[test]
fn the_stored_menu_of_an_earlier_release_keeps_its_meaning() {
    in_system(async {
        let (mut cafe, _) = open(Plan::cafe(0)).await;
        let entries = json!([
            { "what": "*", "station": "grill", "course": 2, "half_percent": 60, "groups": ["Milk"] },
            { "what": WATER },
            { "what": BURGER, "groups": ["Toppings"] },
            { "what": "61", "groups": ["Doneness", "Side"] },
        ]);
        let stored = EarlierSetup { entries, groups: Plan::cafe(0).setup.groups };
        cafe.chain.kill_store(&cafe.store).await.unwrap();
        let file =
            rusqlite::Connection::open(store_folder(cafe.folder.path(), &cafe.store).join(restaurant::FILE)).unwrap();
        file.execute("UPDATE record SET body = ?1 WHERE kind = 'setup'", [to_body(&stored)]).unwrap();
        cafe.chain.crash_store(&cafe.store).await.unwrap();
        assert_eq!(row(&cafe, WATER), "|1|0|");
        assert_eq!(row(&cafe, "61"), "|1|0|Doneness,Side");
        assert_eq!(row(&cafe, BURGER), "grill|1|0|Toppings");
        cafe.close().await;
    });
}

#[test]
fn times_and_dining_terms_hold_and_outlive_an_earlier_form() {
    in_system(async {
        let (cafe, admin) = open(Plan::cafe(0)).await;
        let entries = grid("entries", ENTRY_COLUMNS, &["Grill|grill", "Drinks|bar", "22", "23"]);
        let columns = "what|hours|days|takeaway_price|takeaway_tax|delivery_price";
        let terms = grid("terms", columns, &["Drinks|22:00-02:00|Fri-Sun", "Grill||||10", "22|||550||620", "23||||-"]);
        save(&admin, MENU, &[], &[entries.clone(), terms]).await.unwrap();
        let refused = save(&admin, MENU, &[], &[grid("terms", columns, &["Grill|noon"])]).await;
        assert!(refused.unwrap_err().contains("are not hours"));
        save(&admin, MENU, &[], &[entries]).await.unwrap();

        let terms = |code| {
            [DiningOption::EatIn, DiningOption::Takeaway, DiningOption::Delivery]
                .map(|option| dish(&cafe, code).terms(option))
                .map(|terms| format!("{} {}", terms.price, terms.vat))
        };
        assert_eq!(terms(BURGER), ["590.00 22", "550.00 10", "620.00 10"]);
        assert_eq!(terms(SALMON), ["990.00 22"; 3]);

        // The first of June is a Monday.
        let is_sold = |at: &str| dish(&cafe, TEA).is_sold_at(format!("2026-06-{at}:00").parse().unwrap());
        assert_eq!(
            ["01T01:59", "01T02:00", "01T23:00", "05T01:00", "05T22:00"].map(is_sold),
            [true, false, false, false, true]
        );
        cafe.sees(0, "the new menu", |view| view.menu.dishes.len() == 9).await;
        let order = cafe.seat(0, "1").await;
        assert_eq!(cafe.ask(0, add(order, TEA, 1)).await.unwrap_err().code(), "not_sold_now");
        cafe.close().await;
    });
}

#[test]
fn a_modifier_may_lower_the_price_and_must_name_a_piece_that_exists() {
    in_system(async {
        let mut items = numbered_dishes(2, 1);
        items[1].unit = Unit::Kilogram;
        let (cafe, admin) = open(Plan::of(0, items)).await;
        let put = async |row| {
            let grids = [grid("groups", "group", &["Size"]), grid("modifiers", "group|name|price|item", &[row])];
            save(&admin, MENU, &[("tab", "modifiers")], &grids).await
        };
        let (unknown, weighed) = tokio::join!(put("Size|Small||X9"), put("Size|Small||1"));
        assert!(unknown.unwrap_err().contains("The catalogue has no"));
        assert!(weighed.unwrap_err().contains("Dish 1 is not sold by the piece"));
        put("size|Small|-1,50|0").await.unwrap();
        assert_eq!(cafe.server().menu.borrow().menu.groups["Size"].modifiers[0].price.to_string(), "-1.50");
        cafe.close().await;
    });
}

#[test]
fn rooms_may_share_numbers_and_have_their_own_service_charge() {
    in_system(async {
        let (cafe, admin) = open(Plan::cafe(0)).await;
        let fields =
            [("tab", "tables"), ("service", "10"), ("vat", "22"), ("guests", "2"), ("before_discounts", "true")];
        let rooms = grid("rooms", "room|tables", &["Hall|1-2, T9-T11, 08-10, A-1", "Terrace|1-2", "Bar|1"]);
        save(&admin, MENU, &fields, &[rooms.clone(), grid("rates", "room|service", &["terrace|12.5", "Bar|0"])])
            .await
            .unwrap();
        save(&admin, MENU, &fields[..3], &[rooms]).await.unwrap();
        cafe.sees(0, "the rooms", |view| view.menu.rooms.len() == 3).await;
        let menu = cafe.server().menu.borrow().menu.clone();
        let tables = Vec::from_iter(menu.rooms.iter().map(|room| room.tables.join(",")));
        assert_eq!(tables, ["1,2,T9,T10,T11,08,09,10,A-1", "Terrace 1,Terrace 2", "Bar 1"]);
        assert!(admin.page("/restaurant/menu?tab=tables").await.contains("\"1-2, T9-T11, 08-10, A-1\""));

        for (table, hundredths) in [("1", Some(1_000)), ("t1", Some(1_250)), ("bar 1", None)] {
            let mut order = cafe.order(0, cafe.seat(0, table).await);
            let service = order.checks[0].terms.service.filter(|service| service.is_before_discounts);
            assert_eq!(service.map(|service| service.hundredths), hundredths, "{table}");
            order.head.guests = 1;
            assert_eq!(menu.service_for(&order.head), None);
        }

        let place = async |rows| {
            save(&admin, "/restaurant/floor?room=Bar", &[], &[grid("places", "table|x|y|width|height", rows)]).await
        };
        assert!(place(&["B1|0|0|4|4", "B2|3|3|4|4"][..]).await.unwrap_err().contains("Tables B1 and B2 overlap"));
        assert!(place(&["B1|255|0|4|4"]).await.unwrap_err().contains("lie within 48 by 32"));
        place(&["B1|0|0|4|4", "B2|4|0|4|4"]).await.unwrap();
        save(&admin, MENU, &fields, &[grid("rooms", "room|tables", &["Lounge|B2-B3"])]).await.unwrap();
        assert_eq!(Vec::from_iter(cafe.server().menu.borrow().menu.rooms[0].plan.keys()), ["B2"]);
        cafe.close().await;
    });
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn tables_are_placed_by_mouse_finger_and_keyboard() {
    const ARROW_DOWN: &str = "\u{e015}";
    in_system(async {
        let (cafe, admin) = open(Plan::cafe(0)).await;
        admin.submit("/restaurant/floor", &[("do", "add"), ("name", "Yard"), ("tables", "Y1-Y3")]).await;
        let browser = Browser::open_with(cafe.folder.path(), &["--window-size=1280,1000"]).await;
        browser.go(&format!("{}/restaurant/floor?room=Yard", admin.at)).await;
        browser.key_in("[name=name]", "admin").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        browser.holds("document.querySelectorAll('.plan-table').length == 3").await;
        let floor = browser.value("document.querySelector('.plan-floor').getBoundingClientRect().toJSON()").await;
        let pixel =
            |axis: &str, cells: f64| floor[axis].as_f64().unwrap() + cells * floor["width"].as_f64().unwrap() / 48.0;

        for (kind, at) in [("mousePressed", 5.0), ("mouseMoved", 15.0), ("mouseReleased", 15.0)] {
            let event =
                json!({ "type": kind, "button": "left", "buttons": 1, "x": pixel("x", at), "y": pixel("y", at) });
            browser.devtools("Input.dispatchMouseEvent", event).await;
        }
        browser.click("[data-cell=round]").await;
        for (kind, x, y) in [("touchStart", 14.0, 5.0), ("touchMove", 34.0, 14.0), ("touchEnd", 34.0, 14.0)] {
            let event = json!({ "type": kind, "touchPoints": [{ "x": pixel("x", x), "y": pixel("y", y) }] });
            browser.devtools("Input.dispatchTouchEvent", event).await;
        }
        browser.key_in(".plan-table:nth-child(3)", ARROW_DOWN).await;
        browser.click("#plan-add").await;
        browser.click("[value=save]").await;
        browser.text(".done").await;

        let plan = cafe.server().menu.borrow().menu.rooms[2].plan.clone();
        let at = |x, y| TablePlace { x, y, width: 6, height: 6, is_round: false, seats: 4 };
        assert_eq!(
            ["Y1", "Y2", "Y3", "Y4"].map(|table| plan[table]),
            [TablePlace { is_round: true, ..at(13, 13) }, at(32, 12), at(21, 4), at(1, 1)]
        );
        browser.close().await;
        cafe.close().await;
    });
}
