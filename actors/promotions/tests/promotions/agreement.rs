//! Till, store and head office have the same promotions, the same time, and the same sums.

use std::collections::BTreeMap;

use chrono::TimeDelta;
use domain::ids::TillId;
use domain::promotion::PromotionShare;
use harness::effort;
use messages::v1::promotions::{PROMOTIONS, rules_of};
use messages::v1::receipt::Receipt;
use migrations::link::dataset_row;
use migrations::trade::receipt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use runtime::clock::Clock;
use sandbox::shop::Shop;
use sandbox::{PATIENCE, in_system};
use sea_orm::{ColumnTrait, DatabaseConnection, EntityTrait, QueryFilter, QueryOrder};
use serde_json::{Value, json};

const ITEMS: [&str; 9] = ["MILK", "BREAD", "COFFEE", "CHOC", "BAG", "JUICE", "SHAMPOO", "PASTE", "CHEESE"];
const CONDITIONS: [&str; 6] =
    ["member", "sum 600", "tender card", "code X or receipt 3", "not with BAG", "position 1 2"];

fn promotion(random: &mut StdRng) -> Value {
    let mut goods = || json!({ "items": ITEMS.sample(random, 3).collect::<Vec<_>>() });
    let own = goods();
    let first = goods();
    let second = goods();
    let percent = format!("{}.{}", random.random_range(1..60), random.random_range(0..10));
    let parts = json!([{ "goods": first, "count": 1 }, { "goods": second, "count": 2 }]);
    let offers = [
        (json!({ "price": random.random_range(30..300).to_string() }), "exclusive"),
        (json!({ "off": { "percent": percent } }), "stack"),
        (json!({ "off": { "amount": percent } }), "best_price"),
        (json!({ "steps": [{ "from": "2", "by": { "percent": percent } }] }), "best_price"),
        (json!({ "mix": { "count": 3, "by": { "price": "199.99" } } }), "best_price"),
        (json!({ "x_for_y": { "count": 2, "paid": 1, "percent": percent } }), "best_price"),
        (json!({ "kit": { "parts": parts, "by": { "percent": percent } } }), "exclusive"),
        (json!({ "gift": { "count": 2, "gift": first } }), "best_price"),
        (json!({ "threshold": [{ "from": "300", "amount": "33.33" }] }), "stack"),
    ];
    let (offer, combine) = offers.choose(random).expect("there are some");
    let when = CONDITIONS.get(random.random_range(0..2 * CONDITIONS.len()));
    let priority = random.random_range(0..2);
    json!({ "do": "promotion", "name": "Any", "goods": own, "offer": offer, "combine": combine, "when": when, "priority": priority })
}

fn basket(random: &mut StdRng) -> Vec<Value> {
    let mut steps = Vec::new();
    for _ in 0..random.random_range(1..9) {
        let code = *ITEMS.choose(random).expect("there are some");
        let count = random.random_range(1..5);
        let quantity = if code == "CHEESE" { format!("0.{count}37") } else { count.to_string() };
        steps.push(json!({ "do": "sell", "code": code, "quantity": quantity }));
    }
    let more = [
        json!({ "do": "card", "number": "7000000001" }),
        json!({ "do": "scan", "data": "X" }),
        json!({ "do": "sell", "code": "BATT" }),
        json!({ "do": "void", "line": 1, "approver": "9" }),
    ];
    let has_several = steps.len() > 1;
    let mut is_done = || random.random_ratio(1, 3);
    steps.extend(more.into_iter().filter(|step| is_done() && (has_several || step["do"] != "void")));
    steps
}

/// Each stored sale, with what this node's own copy of the promotions takes off it.
async fn recomputed(reader: &DatabaseConnection) -> Vec<(Receipt, Vec<PromotionShare>)> {
    let rows = dataset_row::Entity::find().filter(dataset_row::Column::Dataset.eq(PROMOTIONS)).all(reader).await;
    let (rules, unusable) = rules_of(rows.expect("rows").into_iter().map(|row| (row.key, row.body)));
    assert_eq!(unusable, [""; 0]);
    let stored = receipt::Entity::find().order_by_asc(receipt::Column::Sequence).all(reader).await.expect("receipts");
    let again = |row: receipt::Model| {
        let receipt = Receipt::from_stored(&row.body).expect("a receipt");
        let shares = rules.apply(&receipt.store, &receipt.basket()).shares;
        (receipt, shares)
    };
    stored.into_iter().map(again).collect()
}

#[test]
#[ignore = "slow"]
fn till_store_and_head_office_agree_on_random_baskets() {
    let seed = effort::first_seed();
    let baskets = effort::share(40, 600);
    let mut random = StdRng::seed_from_u64(seed);
    in_system(async {
        let mut shop = Shop::open().await;
        let lines = |steps: Vec<Value>| steps.iter().map(Value::to_string).collect::<Vec<_>>().join("\n");
        shop.run(
            r#"{"do":"account","card":"7000000001"}
{"do":"prices","name":"Cards","kind":"member","rows":[{"item":"COFFEE","price":"319.00"}]}
{"do":"prices","name":"Least","kind":"least","rows":[{"item":"SHAMPOO","price":"200.00"}]}
{"do":"promotion","name":"Code","offer":{"off":{"percent":"3"}},"when":"code X","combine":"stack"}"#,
        )
        .await;
        shop.run(&lines((0..12).map(|_| promotion(&mut random)).collect())).await;
        let mut sold = Vec::new();
        for _ in 0..baskets {
            let mut steps = basket(&mut random);
            steps.push(json!({ "do": "sell", "code": "BATT" }));
            let due = shop.run(&lines(steps)).await["due"].take();
            let tender = ["cash", "card"].choose(&mut random);
            let paid = shop.run(&json!({ "do": "pay", "tender": tender, "amount": due }).to_string()).await;
            sold.push(paid["receipt"].clone());
        }
        let store = shop.store.clone();
        let chain = shop.chain();
        for database in [&chain.store(&store).expect("it runs").database, chain.hq().expect("it runs").database()] {
            let all = recomputed(&database.reader).await;
            assert_eq!(all.len(), baskets, "seed {seed}");
            assert!(all.iter().filter(|(_, shares)| !shares.is_empty()).count() > baskets / 4, "seed {seed}");
            for ((receipt, shares), at_till) in all.into_iter().zip(&sold) {
                assert_eq!(json!(receipt.total), at_till["total"], "seed {seed}");
                let mut given = Vec::new();
                for line in receipt.lines.iter().filter(|line| !line.voided) {
                    given.extend(line.promotions().map(|(promotion, amount)| PromotionShare {
                        line: line.line,
                        promotion,
                        amount,
                    }));
                }
                given.sort();
                assert_eq!(shares, given, "seed {seed}, receipt {}", receipt.sequence);
            }
        }
        shop.close().await;
    });
}

#[test]
fn a_till_whose_clock_is_three_hours_ahead_follows_the_store_and_raises_an_alarm() {
    in_system(async {
        let mut shop = Shop::open_with(async |options| {
            let ahead = Clock::by_hand(options.clock.now() + TimeDelta::hours(3));
            options.till_clocks = BTreeMap::from([(TillId(1), ahead)]);
        })
        .await;
        shop.run(
            r#"{"do":"promotion","name":"Morning","offer":{"off":{"percent":"20"}},"when":"hours 09:00-10:00"}
{"do":"prices","name":"From noon","from":"2026-06-01T12:00:00","rows":[{"item":"PASTE","price":"150.00"}]}"#,
        )
        .await;
        // The till asks for the store's time in the background, after any command.
        let alarmed = async {
            while shop.incidents().await.is_empty() {
                shop.run(r#"{"do":"price_check","data":"MILK"}"#).await;
            }
        };
        tokio::time::timeout(PATIENCE, alarmed).await.expect("an alarm");
        let alarms = shop.incidents().await;
        assert!(alarms.len() == 1 && alarms[0].starts_with("The clock of till 1 is off by +1"), "{alarms:?}");
        shop.run(r#"{"do":"sell","code":"PASTE","expect":{"due":"80.00"}}"#).await;
        shop.close().await;
    });
}

#[test]
fn the_engine_runs_only_when_the_basket_has_changed() {
    in_system(async {
        let mut shop = Shop::open().await;
        let mut runs_after = async |script: &str| {
            shop.run(script).await;
            let store = domain::ids::StoreId::new("S1").expect("a code");
            let till = shop.chain().till(&store, TillId(1)).expect("it runs");
            let tree = till.node.inspect().await.expect("it answers");
            let view = tree.children.into_iter().find(|child| child.path == "sales/till").expect("a till");
            view.state.expect("it shows its state")["promotion_runs"].as_u64().expect("a number")
        };
        runs_after(r#"{"do":"promotion","name":"30 off","offer":{"threshold":[{"from":"200","amount":"30"}]}}"#).await;
        assert_eq!(runs_after(r#"{"do":"sell","code":"PASTE","expect":{"due":"100.00"}}"#).await, 1);
        assert_eq!(runs_after(r#"{"do":"sell","code":"PASTE","expect":{"due":"170.00"}}"#).await, 2);
        assert_eq!(runs_after(r#"{"do":"scan","data":"4006381333931","expect":{"ok":false}}"#).await, 2);
        shop.close().await;
    });
}
