//! Exchanges of promoted goods: the kept and the new ones are one basket.

use sandbox::check;
use serde_json::json;

use crate::promotions::refunds::{add_tax, back, discount, offer, pay, reprice, sell, step};

/// Three shirts for the price of two. All cost 30.00, except the largest.
fn shirts() -> String {
    let item =
        |(code, price)| step(json!({"do": "item", "code": code, "price": price, "vat": "22", "group": "Shirts"}));
    let three_for_two = json!({"x_for_y": {"count": 3, "paid": 2}});
    let promotion =
        json!({"do": "promotion", "name": "3 for 2", "offer": three_for_two, "goods": {"groups": ["Shirts"]}});
    [("S", "30"), ("M", "30"), ("L", "30"), ("XL", "35")].map(item).concat() + &step(promotion)
}

/// One piece of the first line of the sale `id` comes back.
fn exchange(id: &str) -> String {
    step(json!({"do": "exchange", "of": format!("@{id}"), "lines": [{"line": 1, "quantity": "1"}]}))
}

/// Closes the exchange `id` with the totals of its sale and its return, and exactly `due` in cash.
fn settle(id: &str, due: &str, [sale, returned]: [&str; 2]) -> String {
    let expect = json!({"change": "0.00", "receipt.kind": "sale", "receipt.total": sale, "returned.total": returned,
        "returned.tenders.0.tender": "exchange"});
    step(json!({"do": "pay", "id": id, "tender": "cash", "amount": due, "expect": expect}))
}

#[test]
#[ignore = "slow"]
fn changing_a_size_is_free_again_and_again_and_after_the_promotion() {
    for is_on in [false, true] {
        let free = |id: &str| settle(id, "0", ["20.00", "20.00"]);
        let script = [
            [reprice(is_on), shirts(), sell(3, "S"), pay("a", "60.00")],
            [sell(1, "L"), exchange("a"), step(json!({"do": "crash", "node": "till"})), free("b")],
            [step(json!({"do": "end_promotion", "number": 1})), exchange("a"), sell(1, "M"), free("c")],
            [exchange("b"), sell(1, "M"), free("d"), back("d", 1, "20.00")],
        ];
        check(&(script.concat().concat() + &back("a", 1, "20.00")));
    }
}

#[test]
fn a_cashiers_discount_goes_with_the_size_until_the_exchange_is_given_up() {
    let sold = [add_tax(), shirts(), sell(3, "S"), discount("percent", "10"), pay("a", "65.88")].concat();
    let given_up = [exchange("a"), sell(1, "L"), step(json!({"do": "cancel_exchange", "expect": {"due": "36.60"}}))];
    check(&[sold, given_up.concat(), exchange("a"), settle("b", "0", ["21.96", "21.96"])].concat());
}

#[test]
#[ignore = "slow"]
fn other_goods_cost_what_they_add_to_the_basket() {
    for (is_on, due, refund) in [(false, "80", "20.00"), (true, "100", "0.00")] {
        let sold = |id: &str| [sell(3, "S"), pay(id, "60.00"), exchange(id)].concat();
        let dearer = [sold("a"), sell(1, "XL"), settle("x", "5", ["25.00", "20.00"])].concat();
        let unrelated = [sold("b"), sell(1, "PASTE"), settle("y", due, ["100.00", refund])].concat();
        let six_for_four = [sold("c"), sell(4, "L"), settle("z", "60", ["80.00", "20.00"])].concat();
        check(&[reprice(is_on), shirts(), dearer, unrelated, six_for_four].concat());
    }
}

#[test]
fn new_goods_keep_todays_promotions_and_get_no_more_of_an_ended_one() {
    let coffee =
        json!({"do": "promotion", "name": "Coffee", "offer": {"price": "300"}, "goods": {"items": ["COFFEE"]}});
    let mixed = [sell(3, "S"), pay("a", "60.00"), step(coffee), exchange("a"), sell(1, "L"), sell(1, "COFFEE")];
    let half = [offer(json!({"off": {"percent": "50"}})), sell(2, "PASTE"), pay("b", "100.00")];
    let ended = [step(json!({"do": "end_promotion", "number": 3})), exchange("b"), sell(10, "PASTE")];
    let first = mixed.concat() + &settle("x", "300", ["320.00", "20.00"]);
    let second = half.concat() + &ended.concat() + &settle("y", "900", ["950.00", "50.00"]);
    check(&[reprice(true), shirts(), first, second].concat());
}

#[test]
fn odd_pennies_do_not_make_a_size_cost_anything() {
    let free = step(json!({"do": "pay", "tender": "cash", "amount": "0", "expect": {"returned.kind": "return"}}));
    let discounted = [sell(3, "CHOC"), discount("amount", "1"), pay("a", "358.97"), exchange("a"), sell(1, "CHOC")];
    let taxed = [add_tax(), sell(3, "CHOC"), pay("b", "439.16"), exchange("b"), sell(1, "CHOC")];
    check(&[discounted.concat(), free.clone(), taxed.concat(), free].concat());
}
