//! A large catalogue: if a till dies while prices change, they are either all old or all new; withdrawn items cannot be
//! sold. The times of scenario 55 are measured by the benchmark (`cargo bench --workspace --bench figures`), next to a
//! bare look-up in the same run.

use std::time::Duration;

use demo::chain::Chain;
use domain::ids::{ItemCode, StoreId, TillId};
use domain::money::{Money, Price};
use domain::vat::VatRate;
use harness::effort;
use messages::v1::catalogue::Item;
use runtime::clock::Clock;
use sandbox::{FIXTURE, in_system, options, parse};

const PATIENCE: Duration = Duration::from_secs(60);

/// So many prices change in one delivery, which is always more than a chunk of 2,000 rows.
fn goods_count() -> usize {
    effort::share(2_100, 10_000)
}

fn goods(price: i64) -> Vec<Item> {
    let make = |number: usize| {
        let code = ItemCode(format!("G{number:05}"));
        Item::new(code.clone(), code.0, Money::from_minor(price), VatRate::percent(22))
    };
    (0..goods_count()).map(make).collect()
}

#[test]
#[ignore = "slow"]
fn a_till_that_dies_in_the_middle_of_a_price_change_has_the_old_or_the_new_prices() {
    in_system(async {
        let store = StoreId::new("S1").expect("a store");
        let till = TillId(1);
        let data = tempfile::tempdir().expect("a temporary folder");
        let clock = Clock::by_hand(parse(FIXTURE)[0].at);
        let mut chain = Chain::start(options(data.path(), clock)).await.expect("a chain");
        chain.put_items(goods(100)).await.expect("goods");
        chain.ensure_till(&store, till).await.expect("a till");
        first_load(&chain, &store, till).await;
        let mut seen = Vec::new();
        for round in 1..=effort::share(2_i64, 6) {
            let price = 100 + round;
            chain.put_items(goods(price)).await.expect("prices");
            // The till dies a little later each time, somewhere in the delivery.
            let until = tokio::time::Instant::now() + Duration::from_millis(u64::try_from(round).expect("small") * 25);
            tokio::time::sleep_until(until).await;
            chain.crash_till(&store, till).await.expect("it comes back");
            let prices = prices(&chain, &store, till).await;
            assert!(prices.iter().all(|other| *other == prices[0]), "round {round}: a mix of prices");
            seen.push(prices[0]);
            chain.settle_catalogue(&store, till, PATIENCE).await.expect("a catalogue");
            let prices = self::prices(&chain, &store, till).await;
            assert!(prices.iter().all(|now| *now == Money::from_minor(price)), "round {round}: all are new at last");
        }
        println!("prices that the till had when it was back: {seen:?}");
        chain.stop().await;
    });
}

#[test]
fn an_item_that_is_taken_off_sale_is_not_sold_within_five_seconds_or_after_reconnect() {
    in_system(async {
        let store = StoreId::new("S1").expect("a store");
        let online = TillId(1);
        let offline = TillId(2);
        let data = tempfile::tempdir().expect("a temporary folder");
        let clock = Clock::by_hand(parse(FIXTURE)[0].at);
        let mut chain = Chain::start(options(data.path(), clock)).await.expect("a chain");
        chain.put_items(goods(100)[..2].to_vec()).await.expect("goods");
        for till in [online, offline] {
            chain.ensure_till(&store, till).await.expect("a till");
            chain.settle_catalogue(&store, till, PATIENCE).await.expect("a catalogue");
        }
        chain.set_till_link(&store, offline, false).await.expect("a line");
        chain.remove_item(ItemCode("G00001".to_owned())).await.expect("it is removed");
        chain.settle_catalogue(&store, online, Duration::from_secs(5)).await.expect("within five seconds");
        assert_eq!(sold(&chain, &store, online).await, ["G00000"]);
        assert_eq!(sold(&chain, &store, offline).await, ["G00000", "G00001"], "nobody could tell it");
        chain.set_till_link(&store, offline, true).await.expect("a line");
        chain.settle_catalogue(&store, offline, PATIENCE).await.expect("a catalogue");
        assert_eq!(sold(&chain, &store, offline).await, ["G00000"]);
        chain.stop().await;
    });
}

/// A first load commits every chunk, and a busy node is sent smaller chunks on purpose. So only a load that stands still
/// is a failure.
async fn first_load(chain: &Chain, store: &StoreId, till: TillId) {
    let versions = async || chain.till_status(store, till).await.expect("a status").datasets;
    let mut before = versions().await;
    while let Err(error) = chain.settle_catalogue(store, till, PATIENCE).await {
        assert!(error.is::<tokio::time::error::Elapsed>(), "{error:#}");
        let now = versions().await;
        assert_ne!(now, before, "the catalogue stands still");
        before = now;
    }
}

async fn sold(chain: &Chain, store: &StoreId, till: TillId) -> Vec<&'static str> {
    let catalogue = &chain.till(store, till).expect("a till").catalogue;
    let mut sold = Vec::new();
    for code in ["G00000", "G00001"] {
        if catalogue.by_code(&ItemCode(code.to_owned())).await.expect("a catalogue").is_some() {
            sold.push(code);
        }
    }
    sold
}

async fn prices(chain: &Chain, store: &StoreId, till: TillId) -> Vec<Price> {
    let catalogue = &chain.till(store, till).expect("a till").catalogue;
    let mut prices = Vec::with_capacity(goods_count() / 50);
    for number in (0..goods_count()).step_by(50) {
        let code = ItemCode(format!("G{number:05}"));
        prices.push(catalogue.by_code(&code).await.expect("a catalogue").expect("goods").price);
    }
    prices
}
