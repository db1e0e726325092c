//! Whole days of orders through tills and kitchen, to the penny.

use std::collections::BTreeMap;

use chrono::TimeDelta;
use domain::money::Money;
use futures_util::future::join_all;
use harness::effort;
use messages::v1::catalogue::Item;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use sandbox::cafe::*;
use sandbox::paper::portions;
use sandbox::{PATIENCE, in_system, numbered_without_a_gap, sales, until};

/// 350 orders an hour: half an hour of them, or three hours in the long run.
#[test]
#[ignore = "slow"]
fn a_fast_food_day_at_four_tills_and_six_stations_loses_nothing() {
    let seed = effort::first_seed();
    let rounds = effort::share(12, 263);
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

pub(crate) fn stations(basket: &[&Item]) -> usize {
    std::collections::BTreeSet::from_iter(basket.iter().map(|dish| &dish.group)).len()
}

pub(crate) async fn serve(cafe: &Cafe, till: u32, basket: &[&Item]) {
    let order = cafe.seat(till, "").await;
    cafe.send(till, order, &Vec::from_iter(basket.iter().map(|dish| dish.code.0.as_str()))).await;
    cafe.pay(till, order).await;
}
