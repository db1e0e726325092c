//! A quarter of a real restaurant: 5,370 orders of 32 dishes from four stations.

use std::collections::BTreeMap;

use chrono::{NaiveDateTime, Timelike};
use domain::ids::ItemCode;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::StockDocumentKind;
use domain::vat::VatRate;
use futures_util::future::join_all;
use harness::effort;
use messages::v1::catalogue::Item;
use messages::v1::till::TillCommand;
use restaurant::order::OrderId;
use runtime::clock::Clock;
use sandbox::books::{document, supplier};
use sandbox::cafe::*;
use sandbox::paper::{Copy, portions};
use sandbox::{PATIENCE, in_system, numbered_without_a_gap, sales, until};
use serde_json::{Value, json};
use stock::rules::recipe::Recipe;

use crate::restaurant::days::{serve, stations};
use crate::restaurant::online::{ORDERS, OrderingSite};

const INGREDIENT_CENTS: i64 = 13;

struct RealOrder<'a> {
    at: NaiveDateTime,
    number: u32,
    basket: Vec<&'a Item>,
}

fn rows(bytes: &[u8]) -> Vec<csv::StringRecord> {
    csv::Reader::from_reader(bytes).records().map(|row| row.expect("a row")).collect()
}

fn read(file: &str) -> Vec<u8> {
    std::fs::read(effort::real_data("restaurant_orders").join(file)).expect("the file is there")
}

/// Two columns of a report, by a third.
fn columns(report: &[Value], [key, count, money]: [&str; 3]) -> BTreeMap<String, [String; 2]> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), |text| text.replace(":00", ""));
    report.iter().map(|row| (text(&row[key]), [text(&row[count]), text(&row[money])])).collect()
}

fn menu() -> Vec<Item> {
    let dish = |row: &csv::StringRecord| Item {
        group: Some(row[2].to_owned()),
        ..Item::new(
            ItemCode(row[0].to_owned()),
            row[1].to_owned(),
            row[3].parse().expect("a price"),
            VatRate::percent(10),
        )
    };
    rows(&read("menu_items.csv")).iter().map(dish).collect()
}

fn orders(menu: &[Item]) -> Vec<RealOrder<'_>> {
    let mut orders = BTreeMap::<(NaiveDateTime, u32), Vec<&Item>>::new();
    for row in rows(&zstd::decode_all(&read("order_details.csv.zst")[..]).expect("it unpacks")) {
        // A spreadsheet has swapped day and month in the dates that look like ISO. Some lines name no dish.
        let format = if row[2].contains('-') { "%Y-%d-%m %I:%M:%S %p" } else { "%m/%d/%y %I:%M:%S %p" };
        let at = NaiveDateTime::parse_from_str(&format!("{} {}", &row[2], &row[3]), format).expect("a time");
        if let Some(dish) = menu.iter().find(|dish| dish.code.0 == row[4]) {
            orders.entry((at, row[1].parse().expect("a number"))).or_default().push(dish);
        }
    }
    orders.into_iter().map(|((at, number), basket)| RealOrder { at, number, basket }).collect()
}

/// Returns the column `count` and the sales, by the first column.
fn reference(name: &str, count: usize) -> BTreeMap<String, [String; 2]> {
    let of = |row: &csv::StringRecord| (row[0].to_owned(), [row[count].to_owned(), row[row.len() - 1].to_owned()]);
    rows(&read(&format!("reference/per_{name}.csv"))).iter().map(of).collect()
}

async fn open(menu: &[Item]) -> Cafe {
    let clock = Clock::by_hand("2023-01-01T09:00:00Z".parse().expect("a time"));
    Cafe::open(Plan { clock, ..Plan::of(3, menu.to_vec()) }).await
}

async fn begin_day(cafe: &Cafe, at: NaiveDateTime) {
    cafe.chain.clock().set(at.and_utc().fixed_offset());
    for till in 1..=3 {
        let counted = Some(Money::ZERO.into());
        cafe.key(till, TillCommand::CloseShift { counted }).await.expect("the shift closes");
    }
    // While the store knows of an open shift, a new one joins its business day.
    cafe.chain.settle(PATIENCE).await.expect("the store learns of it");
    join_all((1..=3).map(|till| cafe.open_shift(till))).await;
}

/// Waits for this many tickets and takes them, because an emulated printer keeps only so much paper.
async fn tear_off(cafe: &Cafe, tickets: usize) -> Vec<Copy> {
    let is_complete = |paper: &Vec<Copy>| paper.iter().filter(|copy| copy.is_whole).count() == tickets;
    let paper = until("the kitchen has it", async || Some(cafe.all_paper()).filter(is_complete)).await;
    cafe.printers.values().for_each(|(printer, _)| printer.tear_off());
    paper
}

async fn assert_reference(cafe: &mut Cafe, menu: &[Item], cooked: &[Copy]) {
    let money =
        |rows: BTreeMap<String, [String; 2]>| Vec::from_iter(rows.into_iter().map(|(key, [_, money])| (key, money)));
    cafe.sees(0, "all payments", |view| view.floor.orders.is_empty()).await;
    cafe.printed(cooked.len()).await;
    cafe.chain.settle(PATIENCE).await.expect("all receipts arrive");

    let dishes = reference("item", 4);
    let cooked_portions = portions(cooked);
    assert_eq!(columns(&cafe.report("restaurant_dish").await, ["code", "portions", "sales"]), dishes);
    for dish in menu {
        // A long name goes on in the next line.
        let printed =
            cooked_portions.iter().filter(|(name, _)| dish.name.starts_with(*name)).max_by_key(|it| it.0.len());
        assert_eq!(
            printed.map(|(_, count)| count.to_string()).as_ref(),
            Some(&dishes[&dish.code.0][0]),
            "{}",
            dish.name
        );
    }
    // The reference also counts 27 orders without any dish, so only its money is compared.
    for (report, by) in [("restaurant_day", "day"), ("restaurant_hour", "hour")] {
        assert_eq!(money(columns(&cafe.report(report).await, [by, "orders", "sales"])), money(reference(by, 1)));
    }
    for (by, name) in [("day", "day"), ("product", "item")] {
        let at_hq = sales(&mut cafe.chain, by).await.into_iter().map(|(key, totals)| (key, totals.sales.to_string()));
        assert_eq!(Vec::from_iter(at_hq), money(reference(name, 1)), "at the head office");
    }
    assert_eq!(sales(&mut cafe.chain, "store").await["S1"].sales.to_string(), "159217.90");
    assert_eq!(numbered_without_a_gap(&cafe.chain).await, 5_370 - 27);
}

#[test]
#[ignore = "needs the data in OPENSTORE_SHARED"]
fn on_real_data_orders_are_cooked_once_and_reported_to_the_penny() {
    let menu = menu();
    in_system(async {
        let mut cafe = open(&menu).await;
        let mut cooked = Vec::new();
        for day in orders(&menu).chunk_by(|a, b| a.at.date() == b.at.date()) {
            begin_day(&cafe, day[0].at).await;
            for RealOrder { at, number, basket } in day {
                cafe.chain.clock().set(at.and_utc().fixed_offset());
                serve(&cafe, number % 3 + 1, basket).await;
                cooked.extend(tear_off(&cafe, stations(basket)).await);
                cafe.sees(0, "its payment", |view| view.floor.orders.is_empty()).await;
            }
        }
        assert_reference(&mut cafe, &menu, &cooked).await;
        cafe.close().await;
    });
}

/// The data has no recipes, so dish 101 is given one piece of an ingredient, dish 102 two, and so on.
fn ingredients_of(code: &str) -> i64 {
    code.parse::<i64>().expect("a number") - 100
}

async fn stock_up(cafe: &Cafe, menu: &[Item]) {
    let cost = Money::from_minor(INGREDIENT_CENTS);
    let ingredient = Item::new(ItemCode("food".to_owned()), "Food".to_owned(), cost, VatRate::percent(0));
    cafe.chain.put_items(vec![ingredient]).await.expect("it is published");
    let stock = cafe.chain.hq().expect("it runs").stock();
    stock.put_supplier(supplier()).await.expect("a supplier");
    for dish in menu {
        let parts = vec![("food".to_owned(), ingredients_of(&dish.code.0).to_string().parse().expect("a quantity"))];
        stock
            .put_recipe(&dish.code.0, Recipe { is_made_to_order: true, yields: Quantity::ONE, parts })
            .await
            .expect("a recipe");
    }
    for _ in 0..3 {
        let delivery = document(
            StockDocumentKind::Delivery,
            "S1",
            cafe.chain.clock().now(),
            &[("food", 90_000, &cost.to_string())],
        );
        stock.enter("test", delivery).await.expect("it is posted");
    }
}

/// Each order is due half an hour after the first of its hour, so the restaurant gets them all at that first one's time.
async fn place_hour(site: &OrderingSite, hour: &[RealOrder<'_>]) -> Vec<OrderId> {
    let due = (hour[0].at + chrono::TimeDelta::minutes(30)).and_utc();
    let mut ids = Vec::new();
    for order in hour {
        let lines = Vec::from_iter(order.basket.iter().map(|dish| json!({ "dish": dish.code, "count": 1 })));
        let body = json!({ "dining": "eat_in", "due": due, "lines": lines });
        let key = order.number.to_string();
        let id = site.place(&key, &body).await;
        assert_eq!(site.place(&key, &body).await, id);
        ids.push(OrderId(id));
    }
    ids
}

async fn pay_all(cafe: &Cafe, orders: Vec<OrderId>) {
    for order in orders {
        cafe.sees(1, "the order", |view| view.floor.orders.contains_key(&order)).await;
        cafe.pay(1, order).await;
    }
}

#[test]
#[ignore = "needs the data in OPENSTORE_SHARED"]
fn on_real_data_online_orders_are_reported_to_the_penny_with_their_food_cost() {
    let menu = menu();
    in_system(async {
        let mut cafe = open(&menu).await;
        let site = OrderingSite::connect(&cafe, &crate::restaurant::menu_chain::owner(&cafe).await, "site").await;
        stock_up(&cafe, &menu).await;
        let mut cooked = Vec::new();
        for day in orders(&menu).chunk_by(|a, b| a.at.date() == b.at.date()) {
            begin_day(&cafe, day[0].at - chrono::TimeDelta::minutes(1)).await;
            let mut unpaid = Vec::new();
            for hour in day.chunk_by(|a, b| a.at.hour() == b.at.hour()) {
                let placed = place_hour(&site, hour).await;
                cafe.chain.clock().set(hour[0].at.and_utc().fixed_offset());
                // A restaurant that has payments to report fetches the next orders at once.
                pay_all(&cafe, std::mem::replace(&mut unpaid, placed)).await;
                cooked.extend(tear_off(&cafe, hour.iter().map(|order| stations(&order.basket)).sum()).await);
            }
            pay_all(&cafe, unpaid).await;
        }
        assert_reference(&mut cafe, &menu, &cooked).await;
        site.sees(&format!("{ORDERS}?status=accepted"), |list| list["orders"] == json!([])).await;

        let office = cafe.chain.hq().expect("it runs");
        office.stock().catch_up().await.expect("the sales are posted");
        let report = office.site().reports.find("stock_food_cost").expect("a report");
        let table = report.run(&Default::default()).await.expect("it runs");
        let costs = BTreeMap::from_iter(table.rows.iter().map(|row| (row[0].to_string(), row[5].to_string())));
        let expected = reference("item", 4).into_iter().map(|(code, [sold, _])| {
            let cents = sold.parse::<i64>().expect("a number") * ingredients_of(&code) * INGREDIENT_CENTS;
            (code, Money::from_minor(cents).to_string())
        });
        assert_eq!(costs, expected.collect());
        cafe.close().await;
    });
}
