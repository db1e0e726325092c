//! The rule of refunds on random promotions and baskets. The oracle is a real sale of the goods that are kept.

use domain::money::Money;
use harness::effort;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use sandbox::{FIXTURE, in_system, unexpected};
use serde_json::{Value, json};

use crate::promotions::refunds::{reprice, step};

/// Code, price, rate and group. Each comes in two sizes; the first has a least price, and the last is weighed.
const GOODS: [(&str, &str, &str, &str); 5] = [
    ("A", "19.99", "22", "Clothes"),
    ("B", "7.35", "22", "Clothes"),
    ("C", "10.00", "10", "Food"),
    ("D", "3.33", "none", "Food"),
    ("E", "74.90", "10", "Deli"),
];

struct RandomSale {
    /// The code and the thousandths of each line.
    lines: Vec<(&'static str, i64)>,
    /// The index of a line, or none for the whole receipt, and the percentage.
    discounts: Vec<(Option<usize>, &'static str)>,
    returns: usize,
}

fn quantity(thousandths: i64) -> String {
    format!("{}.{:03}", thousandths / 1_000, thousandths % 1_000)
}

fn promotion(random: &mut StdRng) -> String {
    let percent = *["5", "12.5", "20", "33.33"].choose(random).expect("there are some");
    let parts = json!([{"goods": {"groups": ["Clothes"]}, "count": 1}, {"goods": {"groups": ["Food"]}, "count": 1}]);
    let offers = [
        (json!({"x_for_y": {"count": random.random_range(3..5), "paid": 2}}), "best_price"),
        (json!({"mix": {"count": 2, "by": {"price": "17"}}}), "best_price"),
        (json!({"mix": {"count": 3, "by": {"price": "24"}}}), "exclusive"),
        (json!({"kit": {"parts": parts, "by": {"percent": percent}}}), "best_price"),
        (json!({"steps": [{"from": "3", "by": {"percent": percent}}]}), "best_price"),
        (json!({"off": {"percent": percent}}), "stack"),
        (json!({"off": {"amount": "0.75"}}), "stack"),
        (json!({"threshold": [{"from": "60", "amount": "9.99"}]}), "stack"),
        (json!({"threshold": [{"from": "40", "percent": percent}]}), "best_price"),
    ];
    let (offer, combine) = offers.choose(random).expect("there are some");
    let goods = [json!({}), json!({"groups": ["Clothes"]}), json!({"except_groups": ["Clothes"]})];
    step(json!({"do": "promotion", "name": "Any", "offer": offer, "combine": combine, "goods": goods.choose(random),
        "priority": random.random_range(0..2)}))
}

/// Two stores with the same goods, taxes and promotions.
fn chain(random: &mut StdRng, price_vat: &str) -> String {
    let vat_rounding = ["line", "group"].choose(random);
    let tax = json!({"price_vat": price_vat, "vat_rounding": vat_rounding});
    let mut script =
        [FIXTURE, &reprice(true), &step(json!({"do": "settings", "section": "tax", "value": tax}))].concat();
    for (code, price, vat, group) in GOODS {
        let unit = if group == "Deli" { "kg" } else { "pc" };
        for code in [code.to_owned(), format!("{code}2")] {
            script +=
                &step(json!({"do": "item", "code": code, "price": price, "vat": vat, "group": group, "unit": unit}));
        }
    }
    let least = json!([{"item": "A", "price": "15"}, {"item": "A2", "price": "15"}]);
    script += &step(json!({"do": "prices", "name": "Least", "kind": "least", "rows": least}));
    script.extend((0..5).map(|_| promotion(random)));
    script += &step(json!({"do": "sign_on", "operator": "9", "pin": "9999"}));
    script + &step(json!({"do": "open_shift", "store": "S2", "operator": "9", "pin": "9999", "float": "90000"}))
}

impl RandomSale {
    fn new(random: &mut StdRng) -> RandomSale {
        let mut lines = Vec::new();
        for _ in 0..random.random_range(2..5) {
            let (code, .., group) = *GOODS.choose(random).expect("there are some");
            lines.push((code, random.random_range(1..5) * if group == "Deli" { 137 } else { 1_000 }));
        }
        let mut discounts = vec![(Some(random.random_range(0..lines.len())), "7.5"), (None, "10")];
        discounts.retain(|_| random.random_bool(0.5));
        RandomSale { lines, discounts, returns: 0 }
    }

    /// Sells what is left of the lines, with the same discounts.
    fn sold_as(&self, id: &str) -> String {
        let mut script = String::new();
        for (code, left) in self.lines.iter().filter(|(_, left)| *left > 0) {
            script += &step(json!({"do": "sell", "store": "S1", "code": code, "quantity": quantity(*left)}));
        }
        for (index, percent) in self.discounts.iter().filter(|(index, _)| index.is_none_or(|at| self.lines[at].1 > 0)) {
            let line = index.map(|index| self.lines[..=index].iter().filter(|(_, left)| *left > 0).count());
            script += &step(json!({"do": "discount", "line": line, "percent": percent, "reason": "Any"}));
        }
        script + &step(json!({"do": "pay", "id": id, "tender": "cash", "amount": "9000"}))
    }

    fn is_empty(&self) -> bool {
        self.lines.iter().all(|(_, left)| *left == 0)
    }

    /// Takes a part of some lines, and of at least one.
    fn take_some(&mut self, random: &mut StdRng) -> Vec<Value> {
        let mut taken = Vec::new();
        while taken.is_empty() {
            for (line, (code, left)) in (1..).zip(&mut self.lines) {
                let unit = if *code == "E" { 137 } else { 1_000 };
                if *left > 0 && random.random_bool(0.6) {
                    let part = unit * random.random_range(1..=*left / unit);
                    *left -= part;
                    taken.push(json!({"line": line, "quantity": quantity(part)}));
                }
            }
        }
        taken
    }

    /// Returns it in parts at either store, and sells what is kept after each.
    fn returned_in_parts(&mut self, id: &str, random: &mut StdRng) -> String {
        let mut script = String::new();
        while !self.is_empty() {
            let lines = self.take_some(random);
            let store = ["S1", "S2"].choose(random);
            script += &step(json!({"do": "settle"}));
            script += &step(json!({"do": "return", "id": format!("{id}-back-{}", self.returns), "store": store,
                "of": format!("@{id}"), "lines": lines, "tender": "cash"}));
            if !self.is_empty() {
                script += &self.sold_as(&format!("{id}-kept-{}", self.returns));
            }
            self.returns += 1;
        }
        script
    }

    /// Sells it once more, and exchanges some of it for the other size. Nothing may be due.
    fn with_a_size_changed(&self, id: &str, random: &mut StdRng) -> String {
        let index = random.random_range(0..self.lines.len());
        let (code, sold) = self.lines[index];
        let part = quantity(if code == "E" { sold } else { 1_000 });
        let lines = json!([{"line": index + 1, "quantity": part}]);
        let exchange = step(json!({"do": "exchange", "of": format!("@{id}"), "lines": lines}));
        let sell = step(json!({"do": "sell", "code": format!("{code}2"), "quantity": part, "expect": {"due": "0.00"}}));
        [self.sold_as(id), exchange, sell, step(json!({"do": "pay", "tender": "cash", "amount": "0"}))].concat()
    }
}

async fn check_chain(seed: u64, price_vat: &str, sale_count: usize) {
    let mut random = StdRng::seed_from_u64(seed);
    let mut script = chain(&mut random, price_vat);
    let mut sales = Vec::new();
    for number in 0..sale_count {
        let id = format!("sale-{number}");
        let mut sale = RandomSale::new(&mut random);
        script += &sale.with_a_size_changed(&format!("{id}-size"), &mut random);
        script += &sale.sold_as(&id);
        script += &sale.returned_in_parts(&id, &mut random);
        sales.push((id, sale.returns));
    }

    let folder = tempfile::tempdir().expect("a folder");
    let (_, results, runner) = sandbox::run(folder.path(), &script).await;
    runner.into_chain().stop().await;
    assert_eq!(unexpected(&results), [""; 0], "seed {seed}");
    let total = |id: &str| -> Option<Money> {
        results.iter().find(|result| result["id"] == id)?["receipt"]["total"].as_str()?.parse().ok()
    };
    assert!(results.iter().any(|result| result["receipt"]["promotions"].is_object()), "seed {seed}");
    for (id, returns) in sales {
        let mut held = total(&id).expect("it was sold");
        for nth in 0..returns {
            let kept = total(&format!("{id}-kept-{nth}")).unwrap_or_default();
            let refund = total(&format!("{id}-back-{nth}")).expect("it was returned");
            assert_eq!(refund, (held - kept).max(Money::ZERO), "seed {seed}, {id}, return {nth}");
            held -= refund;
        }
        assert_eq!(held, Money::ZERO, "seed {seed}, {id}");
    }
}

#[test]
#[ignore = "slow"]
fn a_refund_is_what_was_paid_less_what_a_till_charges_for_the_kept_goods() {
    for (seed, price_vat) in (effort::first_seed()..).zip(["added", "included"].repeat(effort::share(1, 10))) {
        in_system(check_chain(seed, price_vat, effort::share(4, 20)));
    }
}
