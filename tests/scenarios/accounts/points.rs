//! Points after returns, wherever the right to spend them is, and the balance that receipts show.

use domain::tender::TenderKind;
use messages::v1::till::TillCommand;
use processing::machine::InputTime;
use processing::machine::root::{PeopleError, Root};
use sandbox::{check, check_and};
use serde_json::{Value, json};

use super::steps::*;
use super::{DEADLINE, ask, balance, place};

/// Anna earns 100 points with the sale "a", and shows her card again, so that the store gets the right to them.
fn earned(programme: Value, points_now: &str) -> String {
    let rules = rules(programme, json!({}));
    [rules, goods(10), card(ANNA), cash("a", points_now), SETTLE.into(), card(ANNA), CANCEL.into()].concat()
}

fn back(id: &str, count: u32, points_now: &str) -> String {
    let lines = json!([{"line": 1, "quantity": count.to_string()}]);
    let expect = json!({"receipt.points.balance": points_now});
    step(json!({"do": "return", "of": format!("@{id}"), "lines": lines, "tender": "cash", "expect": expect}))
}

fn burn(points: &str) -> String {
    step(json!({"do": "burn", "points": points}))
}

fn burns_at_most(points: &str) -> String {
    step(json!({"do": "burn", "expect": {"taken.amount": super::money(points)}}))
}

#[test]
#[ignore = "slow"]
fn points_of_returned_goods_cannot_be_spent_online_or_offline() {
    for (clawback, up) in [("owe", true), ("reduce_refund", false), ("forgive", false)] {
        let earned = earned(json!({"clawback": clawback}), "150");
        let spend = [goods(2), card(ANNA), burns_at_most("50"), CANCEL.into()].concat();
        check(&[earned, store_link(up), back("a", 10, "50"), spend, store_link(true), has(ANNA, "50")].concat());
    }
}

#[test]
fn points_held_by_an_open_receipt_during_a_return_elsewhere_are_not_spent_later() {
    let held = [earned(json!({}), "150"), goods(2), card(ANNA), burn("150")].concat();
    let returned = [open_till("S2", 1), back("a", 10, "50"), first_till()].concat();
    check(&[held, returned, step(json!({"do": "give_back"})), burns_at_most("50")].concat());
}

#[test]
fn points_that_are_earned_or_put_back_repay_a_debt_first() {
    let spent = [earned(json!({}), "150"), goods(2), card(ANNA), burn("150"), cash("b", "5")].concat();
    let owing = [back("a", 10, "0"), goods(3), card(ANNA), cash("c", "0")].concat();
    check(&[spent, owing, back("b", 2, "80"), has(ANNA, "80")].concat());
}

#[test]
#[ignore = "slow"]
fn receipts_show_the_points_after_a_return() {
    for up in [true, false] {
        let sold = [rules(json!({"clawback": "owe"}), json!({})), goods(10), card(ANNA), cash("a", "150")].concat();
        let later = [goods(1), card(ANNA), cash("b", "150"), back("a", 2, "130")].concat();
        check(&[sold, store_link(up), back("a", 1, "140"), later, store_link(true), has(ANNA, "130")].concat());
    }
}

#[test]
#[ignore = "slow"]
fn a_receipt_earns_only_the_budget_and_a_return_takes_no_other_points() {
    check(&[earned(json!({"activation_days": 5}), "50"), back("a", 4, "50"), has(ANNA, "50")].concat());
    let budget = json!({"campaigns": [{"id": 1, "name": "Small", "budget": "10"}]});
    let returned = step(json!({"do": "return", "of": "@a", "lines": [], "tender": "cash"}));
    check(&[earned(budget, "60"), has(ANNA, "60"), returned, has(ANNA, "50")].concat());
}

#[test]
fn every_purchase_moves_the_expiry_after_activity() {
    let earned = earned(json!({"expiry": {"after_activity_days": 10}}), "150");
    let active = [on_june(9), goods(1), card(ANNA), cash("b", "160")].concat();
    check(&[earned, active, on_june(19), has(ANNA, "160"), on_june(20), has(ANNA, "50")].concat());
}

#[test]
fn an_offline_store_rewards_a_first_purchase_once() {
    let give = json!({"receipt": {"points": "30"}});
    let welcome = json!({"earn": [{"name": "Welcome", "campaign": 1, "give": give, "when": {"first_purchase": true}}]});
    let first = [rules(welcome, json!({})), goods(1), card(ANNA), store_link(false), cash("a", "80")].concat();
    check(&[first, goods(1), card(ANNA), cash("b", "80")].concat());
}

#[test]
fn a_return_finds_the_points_after_a_merge_which_can_be_undone_for_30_days() {
    let other = step(json!({"do": "account", "card": "5001", "opening": {"points": "7"}}));
    check_and(&(earned(json!({}), "150") + &other), async |chain| {
        let accounts = chain.hq().expect("hq").accounts();
        let till = place("S1", 1);
        let merge = accounts.ask(Vec::new(), |root, now| root.merge_customers(1, 2, now)).await;
        let merge = merge.expect("an answer").expect("merged");
        let sales = till::records::receipts(&chain.till(&till.0, till.1).expect("a till").database, 0, 1).await;
        let of = Some(sales.expect("the sale")[0].receipt.uid);
        ask(chain, &till, TillCommand::Return { of, lines: Vec::new(), tender: TenderKind::Cash }).await.expect("back");
        chain.settle(DEADLINE).await.expect("settled");
        assert_eq!(balance(chain, "5001").await, "57.00");
        for (days, expected) in [(31, Err(PeopleError::TooLate)), (30, Ok(()))] {
            let undo = move |root: &mut Root, mut now: InputTime| {
                now.moment.day += days;
                root.unmerge(merge, now)
            };
            assert_eq!(accounts.ask(Vec::new(), undo).await.expect("an answer"), expected);
        }
    });
}

#[test]
fn points_of_exchanged_goods_do_not_pay_for_the_new_ones() {
    let exchange = step(json!({"do": "exchange", "of": "@a", "lines": []}));
    let sale = [goods(12), card(ANNA), burns_at_most("50"), cash("b", "115")].concat();
    check(&[earned(json!({}), "150"), exchange, sale, has(ANNA, "115")].concat());
}

#[test]
fn points_that_paid_for_exchanged_goods_pay_for_the_new_ones_and_come_back_with_them() {
    let spent = [earned(json!({}), "150"), goods(2), card(ANNA), burn("150"), cash("b", "5")].concat();
    let exchange = step(json!({"do": "exchange", "of": "@b", "lines": []}));
    let all_points = step(json!({"do": "burn", "expect": {"due": "0.00"}}));
    let finish = json!({"do": "pay", "id": "c", "tender": "cash", "amount": "0", "expect": {"receipt.total": "50.00"}});
    let undone = [burn("100"), step(json!({"do": "give_back"}))].concat();
    let swap = [exchange, goods(2), card(ANNA), undone, all_points, step(finish), has(ANNA, "5")].concat();
    check(&[spent, swap, back("c", 2, "150"), has(ANNA, "150")].concat());
}

#[test]
fn the_first_customer_of_a_store_that_has_just_started_is_known() {
    check(&[rules(json!({}), json!({})), open_till("S2", 1), card(ANNA), goods(1), cash("a", "60")].concat());
}

#[test]
fn a_line_that_leaves_a_return_moves_no_points() {
    let steps = r#"
{"do":"sell","code":"BAG"}
{"do":"pay","id":"a","tender":"card","amount":"107"}
{"do":"device","device":"fiscal","fault":"refuse:33"}
{"do":"return","of":"@a","lines":[],"tender":"cash","expect":{"ok":false,"error.code":"waiting_for_fiscal"}}
{"do":"device","device":"fiscal","fault":"none"}
{"do":"take_out","line":1,"expect":{"ok":false,"error.code":"payment_begun"}}
{"do":"cancel"}
{"do":"device","device":"terminal","fault":"declined"}
{"do":"return","of":"@a","lines":[],"tender":"card","expect":{"ok":false,"error.code":"terminal"}}
{"do":"void","line":1}
{"do":"pay","tender":"cash","amount":"7","expect":{"receipt.total":"7.00"}}
"#;
    let begun = [rules(json!({}), json!({})), open_till("S1", 2), goods(1), card(ANNA)].concat();
    check(&(begun + steps + &has(ANNA, "60")));
}

#[test]
fn a_corrected_sale_shows_the_same_balance() {
    let expect = json!({"returned.points.balance": "50", "receipt.points.balance": "60"});
    let correct = step(json!({"do": "correct_tender", "tender": "card", "expect": expect}));
    check(&[rules(json!({}), json!({})), goods(1), card(ANNA), cash("a", "60"), correct, has(ANNA, "60")].concat());
}

#[test]
#[ignore = "slow"]
fn a_receipt_does_not_count_points_that_have_expired() {
    let earned = earned(json!({"expiry": {"after_days": 10}}), "150") + &on_june(20);
    let buys = |points_now: &str| [goods(1), card(ANNA), cash("b", points_now)].concat();
    let here = buys("60");
    let cut_off = [store_link(false), buys("60"), store_link(true)].concat();
    // The first store learns of the other one's points only when they have reached the root.
    let elsewhere =
        [store_link(false), open_till("S2", 1), buys("60"), first_till(), store_link(true), SETTLE.into()].concat();
    for visit in [here, cut_off, elsewhere] {
        check(&[earned.clone(), visit, goods(1), card(ANNA), cash("c", "70")].concat());
    }
}

#[test]
fn a_receipt_counts_points_that_a_purchase_has_renewed() {
    let earned = earned(json!({"expiry": {"after_activity_days": 10}}), "150");
    let active = [on_june(3), goods(1), card(ANNA), cash("b", "160")].concat();
    check(&[earned, active, on_june(12), goods(1), card(ANNA), cash("c", "170")].concat());
}
