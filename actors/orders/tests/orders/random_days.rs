//! Two tills work on the same orders at random, while lines are cut and nodes are killed. The restores are in
//! `restoring`.

use std::collections::BTreeMap;

use domain::money::Money;
use harness::effort;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use sandbox::in_system;
use sandbox::shop::Shop;
use serde_json::{Value, json};

use super::{ORDERS, report, text};

const ORDER_COUNT: usize = 4;
const STEPS: usize = 130;
const PIECES: usize = 3;

/// Returns the lines of one job at a till. Any of them may be refused.
fn job(random: &mut StdRng) -> Vec<Value> {
    let order = format!("@o{}", random.random_range(0..ORDER_COUNT));
    let amount = Money::from_minor(random.random_range(1..9_000));
    let pay = |tender: &str, amount: Money| json!({ "do": "pay", "tender": tender, "amount": amount, "approver": "9" });
    let tender = *["cash", "card"].choose(random).expect("there are tenders");
    let mut lines = match random.random_range(0..20) {
        0..8 => vec![json!({ "do": "deposit", "order": order, "amount": amount }), pay(tender, amount)],
        8..13 => vec![
            json!({ "do": "collect", "order": order, "goods": "scanned" }),
            json!({ "do": "sell", "code": "PASTE" }),
            pay("cash", Money::ZERO),
            pay("cash", Money::from_minor(100)),
            pay("cash", Money::from_minor(10_000)),
        ],
        13..19 => {
            let amount = Money::from_minor(amount.minor() / 2 + 1);
            vec![
                json!({ "do": "refund_deposit", "order": order, "amount": amount, "approver": "9" }),
                pay("cash", amount),
            ]
        }
        _ => vec![json!({ "do": "cancel_order", "order": order, "approver": "9" })],
    };
    lines.push(json!({ "do": "cancel", "approver": "9" }));
    lines.reverse();
    lines
}

fn link(till: usize, between: [&str; 2], up: bool) -> Value {
    json!({ "do": "link", "till": till, "between": between, "up": up })
}

fn mend_links() -> [Value; 4] {
    let to_store = |till| link(till, ["till", "store"], true);
    [to_store(1), to_store(2), link(1, ["store", "hq"], true), json!({ "do": "settle" })]
}

fn script(random: &mut StdRng) -> String {
    let mut lines = vec![json!({ "do": "open_shift", "till": 2, "operator": "2", "pin": "2222", "float": "5000.00" })];
    for index in 0..ORDER_COUNT {
        let kind = ["order", "layaway"][index % 2];
        lines.push(json!({ "do": "sell", "code": "PASTE", "quantity": PIECES.to_string() }));
        lines.push(
            json!({ "do": "place_order", "id": format!("o{index}"), "kind": kind, "customer": { "name": "Ann" } }),
        );
    }
    let mut jobs = [Vec::new(), Vec::new()];
    for _ in 0..STEPS {
        let till = random.random_range(1..=2);
        match random.random_range(0..40) {
            0 | 1 => lines.push(link(till, ["till", "store"], false)),
            2 => lines.push(link(till, ["store", "hq"], false)),
            3 => {
                let node = ["till", "store", "hq"].choose(random);
                lines.extend([json!({ "do": "crash", "till": till, "node": node }), json!({ "do": "settle" })]);
            }
            4..12 => lines.extend(mend_links()),
            _ => {}
        }
        if jobs[till - 1].is_empty() {
            jobs[till - 1] = job(random);
        }
        let mut line = jobs[till - 1].pop().expect("a job has lines");
        line["till"] = till.into();
        lines.push(line);
    }
    lines.extend(mend_links());
    Vec::from_iter(lines.iter().map(Value::to_string)).join("\n")
}

#[derive(Debug, Default, PartialEq)]
struct SeenAtTills {
    held: Money,
    pieces: usize,
}

fn money(value: &Value, field: &str) -> Money {
    text(value, field).parse().expect("an amount")
}

fn paid_receipts(results: &[Value]) -> impl Iterator<Item = &Value> {
    let payments = results.iter().filter(|result| result["do"] == "pay");
    payments.map(|result| &result["receipt"]).filter(|receipt| receipt["order"].is_object())
}

/// It goes by the tenders alone, and not by what the receipts say of their orders' deposits.
fn by_receipts(results: &[Value]) -> BTreeMap<String, SeenAtTills> {
    let mut orders = BTreeMap::<String, SeenAtTills>::new();
    for receipt in paid_receipts(results) {
        let seen = orders.entry(text(&receipt["order"], "id").to_owned()).or_default();
        let tenders = receipt["tenders"].as_array().expect("tenders").iter();
        let paid: Money = tenders.clone().map(|tender| money(tender, "amount")).sum();
        match text(&receipt["order"], "step") {
            "deposit" => seen.held += paid - money(receipt, "change"),
            "refund" => seen.held -= paid,
            _ => {
                seen.held -= tenders.filter(|it| it["tender"] == "prepaid").map(|it| money(it, "amount")).sum();
                seen.pieces += receipt["order"]["lines"].as_array().map_or(0, Vec::len);
            }
        }
        assert!(!seen.held.is_negative() && seen.pieces <= PIECES, "it was given twice: {receipt}");
    }
    orders
}

#[test]
#[ignore = "slow"]
fn the_deposits_that_are_held_equal_the_payments_and_nothing_is_given_twice() {
    let first = effort::first_seed();
    for seed in first..first + effort::share(1, 60) {
        in_system(async {
            let mut shop = Shop::open_on_server().await;
            let results = shop.try_run(&script(&mut StdRng::seed_from_u64(seed))).await;
            let seen = by_receipts(&results);
            let admin = shop.visitor("admin").await;
            for (id, at_tills) in &seen {
                let order = admin.json(&format!("{ORDERS}/{id}")).await;
                let pieces = text(&order["lines"][0], "collected").parse().expect("a number");
                assert_eq!(SeenAtTills { held: money(&order, "deposit"), pieces }, *at_tills, "seed {seed}: {order}");
            }
            let rows = report(&admin, "orders_deposits?from=2026-06-01", &["held_after"]).await;
            let reported: Money = rows.iter().map(|held| held.parse::<Money>().expect("an amount")).sum();
            assert_eq!(reported, seen.values().map(|order| order.held).sum(), "seed {seed}");
            assert_eq!(shop.incidents().await, [""; 0], "seed {seed}");
            let closed = paid_receipts(&results).count();
            assert!(closed >= 5, "seed {seed} has tried too little: {closed} receipts");
            shop.close().await;
        });
    }
}
