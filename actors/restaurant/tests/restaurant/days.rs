//! Whole days of orders through tills and kitchen, to the penny.

use std::collections::BTreeMap;
use std::path::Path;

use chrono::{NaiveDateTime, TimeDelta};
use domain::ids::ItemCode;
use domain::money::Money;
use domain::vat::VatRate;
use futures_util::future::join_all;
use harness::effort;
use messages::v1::catalogue::Item;
use messages::v1::till::TillCommand;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use runtime::clock::Clock;
use sandbox::cafe::*;
use sandbox::paper::portions;
use sandbox::{PATIENCE, in_system, numbered_without_a_gap, sales, until};
use serde_json::Value;

/// 350 orders an hour: half an hour of them, or three hours in the long run.
#[test]
#[ignore = "slow"]
fn a_fast_food_day_at_four_tills_and_six_stations_loses_nothing() {
    let seed = effort::first_seed();
    let rounds = effort::share(44, 263);
    in_system(async {
        let menu = numbered_dishes(30, 6);
        let mut cafe = Cafe::open(Plan::of(4, menu.clone())).await;
        let mut random = StdRng::seed_from_u64(seed);
        let mut wanted = BTreeMap::new();
        let mut total = Money::ZERO;
        let mut tickets = 0;
        for _ in 0..rounds {
            let mut basket =
                || Vec::from_iter((0..random.random_range(1..=4)).map(|_| &menu[random.random_range(0..30)]));
            let baskets = [(); 4].map(|()| basket());
            for dish in baskets.iter().flatten() {
                *wanted.entry(dish.name.clone()).or_default() += 1;
                total += dish.price.rounded();
            }
            tickets += baskets.iter().map(|basket| stations(basket)).sum::<usize>();
            join_all((1..).zip(&baskets).map(|(till, basket)| serve(&cafe, till, basket))).await;
            cafe.chain.clock().set(cafe.chain.clock().now() + TimeDelta::seconds(41));
            // The clock runs far ahead of any printer, so the kitchen gets time to keep up.
            let whole = || cafe.all_paper().iter().filter(|copy| copy.is_whole).count();
            until("the kitchen keeps up", async || (whole() + 12 >= tickets).then_some(())).await;
        }
        cafe.printed(tickets).await;
        assert_eq!(portions(&cafe.all_paper()), wanted, "seed {seed}");
        cafe.sees(0, "no open order", |view| view.floor.orders.is_empty()).await;
        cafe.chain.settle(PATIENCE).await.expect("all receipts arrive");
        assert_eq!(numbered_without_a_gap(&cafe.chain).await, 4 * rounds);
        assert_eq!(sales(&mut cafe.chain, "store").await["S1"].sales, total.to_decimal(), "seed {seed}");
        assert_eq!(cafe.report("restaurant_day").await[0]["sales"], total.to_string());
        cafe.close().await;
    });
}

fn stations(basket: &[&Item]) -> usize {
    std::collections::BTreeSet::from_iter(basket.iter().map(|dish| &dish.group)).len()
}

async fn serve(cafe: &Cafe, till: u32, basket: &[&Item]) {
    let order = cafe.seat(till, "").await;
    cafe.send(till, order, &Vec::from_iter(basket.iter().map(|dish| dish.code.0.as_str()))).await;
    cafe.pay(till, order).await;
}

fn rows(bytes: &[u8]) -> Vec<csv::StringRecord> {
    csv::Reader::from_reader(bytes).records().map(|row| row.expect("a row")).collect()
}

fn read(folder: &Path, file: &str) -> Vec<u8> {
    std::fs::read(folder.join(file)).expect("the file is there")
}

/// Two columns of a report, by a third.
fn columns(report: &[Value], [key, count, money]: [&str; 3]) -> BTreeMap<String, [String; 2]> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), |text| text.replace(":00", ""));
    report.iter().map(|row| (text(&row[key]), [text(&row[count]), text(&row[money])])).collect()
}

/// A quarter of a real restaurant: 5,370 orders of 32 dishes from four stations.
#[test]
#[ignore = "needs the data in OPENSTORE_SHARED"]
fn on_real_data_orders_are_cooked_once_and_reported_to_the_penny() {
    let folder = effort::real_data("restaurant_orders");
    let dish = |row: &csv::StringRecord| Item {
        group: Some(row[2].to_owned()),
        ..Item::new(
            ItemCode(row[0].to_owned()),
            row[1].to_owned(),
            row[3].parse().expect("a price"),
            VatRate::percent(10),
        )
    };
    let menu: Vec<Item> = rows(&read(&folder, "menu_items.csv")).iter().map(dish).collect();
    let mut orders = BTreeMap::<(NaiveDateTime, u32), Vec<&Item>>::new();
    for row in rows(&zstd::decode_all(&read(&folder, "order_details.csv.zst")[..]).expect("it unpacks")) {
        // A spreadsheet has swapped day and month in the dates that look like ISO. Some lines name no dish.
        let format = if row[2].contains('-') { "%Y-%d-%m %I:%M:%S %p" } else { "%m/%d/%y %I:%M:%S %p" };
        let at = NaiveDateTime::parse_from_str(&format!("{} {}", &row[2], &row[3]), format).expect("a time");
        if let Some(dish) = menu.iter().find(|dish| dish.code.0 == row[4]) {
            orders.entry((at, row[1].parse().expect("a number"))).or_default().push(dish);
        }
    }
    let reference = |name: &str, count: usize| -> BTreeMap<String, [String; 2]> {
        let of = |row: &csv::StringRecord| (row[0].to_owned(), [row[count].to_owned(), row[row.len() - 1].to_owned()]);
        rows(&read(&folder, &format!("reference/per_{name}.csv"))).iter().map(of).collect()
    };
    let money =
        |rows: BTreeMap<String, [String; 2]>| Vec::from_iter(rows.into_iter().map(|(key, [_, money])| (key, money)));
    in_system(async {
        let clock = Clock::by_hand("2023-01-01T09:00:00Z".parse().expect("a time"));
        let mut cafe = Cafe::open(Plan { clock, ..Plan::of(3, menu.clone()) }).await;
        let mut cooked = Vec::new();
        for (&(at, number), basket) in &orders {
            if at.date() != cafe.chain.clock().now().date_naive() {
                cooked.extend(tear_off(&cafe));
                cafe.chain.clock().set(at.and_utc().fixed_offset());
                for till in 1..=3 {
                    let counted = Some(Money::ZERO.into());
                    cafe.key(till, TillCommand::CloseShift { counted }).await.expect("the shift closes");
                }
                // While the store knows of an open shift, a new one joins its business day.
                cafe.chain.settle(PATIENCE).await.expect("the store learns of it");
                join_all((1..=3).map(|till| cafe.open_shift(till))).await;
            }
            cafe.chain.clock().set(at.and_utc().fixed_offset());
            let tickets = cafe.all_paper().len() + stations(basket);
            serve(&cafe, number % 3 + 1, basket).await;
            let whole = || cafe.all_paper().iter().filter(|copy| copy.is_whole).count();
            until("the kitchen has it", async || (whole() == tickets).then_some(())).await;
            cafe.sees(0, "its payment", |view| view.floor.orders.is_empty()).await;
        }
        cooked.extend(tear_off(&cafe));
        cafe.printed(cooked.len()).await;
        cafe.chain.settle(PATIENCE).await.expect("all receipts arrive");

        let dishes = reference("item", 4);
        let cooked_portions = portions(&cooked);
        assert_eq!(columns(&cafe.report("restaurant_dish").await, ["code", "portions", "sales"]), dishes);
        for dish in &menu {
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
            let at_hq =
                sales(&mut cafe.chain, by).await.into_iter().map(|(key, totals)| (key, totals.sales.to_string()));
            assert_eq!(Vec::from_iter(at_hq), money(reference(name, 1)), "at the head office");
        }
        assert_eq!(sales(&mut cafe.chain, "store").await["S1"].sales.to_string(), "159217.90");
        assert_eq!(numbered_without_a_gap(&cafe.chain).await, 5_370 - 27);
        println!("{} tickets, {} portions", cooked.len(), cooked_portions.values().sum::<i32>());
        cafe.close().await;
    });
}

/// An emulated printer keeps only so much paper.
fn tear_off(cafe: &Cafe) -> Vec<sandbox::paper::Copy> {
    let paper = cafe.all_paper();
    cafe.printers.values().for_each(|(printer, _)| printer.tear_off());
    paper
}
