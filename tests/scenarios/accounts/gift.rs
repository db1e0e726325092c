//! The rules of gift cards, at tills and at the head office.

use domain::ids::OperatorNumber;
use domain::loyalty::gift::GiftRefusal;
use domain::tender::{TenderKind, Wallet};
use messages::v1::till::{ReturnLine, TillCommand};
use processing::desk::changes::{submit, wallet_by_number};
use processing::desk::gift::{GiftCardBatch, block, issue};
use processing::machine::InputTime;
use processing::machine::root::{DeskAction, DeskError, Root};
use processing::rules::ledger::{AccountId, OperationId};
use sandbox::{check, check_and};
use serde_json::{Value, json};

use super::steps::*;
use super::{ask, money, place};

const GIFT: &str = "2777000000000000000000019";

fn line(number: &str, price: &str, expect: Value) -> String {
    step(json!({"do": "sell", "code": "GIFT", "price": price, "expect": refusal("asks_gift")}))
        + &step(json!({"do": "answer", "gift": number, "expect": expect}))
}

fn paid(amount: &str, expect: Value) -> String {
    step(json!({"do": "pay", "tender": "cash", "amount": amount, "expect": expect}))
}

fn ok() -> Value {
    json!({"ok": true})
}

fn load(price: &str) -> String {
    line(GIFT, price, ok()) + &paid(price, ok()) + SETTLE
}

fn not_loaded(price: &str, code: &str) -> String {
    line(GIFT, price, refusal(code))
}

fn redeem(amount: &str, expect: Value) -> String {
    step(json!({"do": "pay", "id": "paid", "tender": "gift", "number": GIFT, "amount": amount, "expect": expect}))
}

#[test]
fn a_gift_card_is_sold_once_unless_it_may_be_reloaded() {
    let again = || not_loaded("100", "gift_card_sold");
    let begun = [rules(json!({}), json!({})), line(GIFT, "100", ok()), again()].concat();
    let meanwhile = [open_till("S1", 2), line(GIFT, "100", ok()), paid("100", ok()), again(), first_till()].concat();
    let emptied = [goods(1), redeem("100", ok()), has(GIFT, "0"), again(), open_till("S2", 1), again()].concat();
    check(&[begun, meanwhile, paid("100", refusal("gift_card_sold")), CANCEL.into(), emptied].concat());
}

#[test]
fn a_balance_is_checked_without_a_receipt() {
    let asked = |expect: Value| step(json!({"do": "balance_check", "number": GIFT, "expect": expect}));
    let spent = [rules(json!({}), json!({})), load("250"), goods(1), redeem("100", ok())].concat();
    let left = asked(json!({"account.wallets.0.wallet": "gift", "account.wallets.0.balance": "150.00"}));
    let nothing_to_cancel = step(json!({"do": "cancel", "expect": refusal("no_receipt")}));
    let cut_off = step(json!({"do": "link", "between": ["till", "store"], "up": false}));
    let linked = step(json!({"do": "link", "between": ["till", "store"], "up": true}));
    check(&[spent, left, nothing_to_cancel, cut_off, asked(refusal("balance_unknown")), linked].concat());
}

#[test]
fn a_gift_card_is_not_taken_for_unknown_goods() {
    let scanned = |data: &str, code| step(json!({"do": "scan", "data": data, "expect": refusal(code)}));
    let mistyped = GIFT.replace("19", "18");
    check(
        &[rules(json!({}), json!({})), scanned(GIFT, "gift_card_scanned"), scanned(&mistyped, "unknown_code")].concat(),
    );
}

#[test]
fn a_part_refund_goes_to_the_card_that_is_not_blocked() {
    let other = domain::loyalty::gift::gift_number("2777", 7);
    let loaded = [load("150"), line(&other, "50", ok()), paid("50", ok()), SETTLE.to_owned()].concat();
    let by_other = step(json!({"do": "pay", "tender": "gift", "number": other, "amount": "50"}));
    let sold = [rules(json!({}), json!({})), open_till("S1", 2), loaded, goods(2), redeem("150", ok()), by_other];
    check_and(&sold.concat(), async |chain| {
        let number = other.clone();
        let blocked = chain.hq().expect("hq").accounts().ask(Vec::new(), move |root, _| block(root, &number)).await;
        blocked.expect("an answer").expect("blocked");
        chain.settle(sandbox::PATIENCE).await.expect("the store knows");
        let till = place("S1", 2);
        let found = ask(chain, &till, TillCommand::FindSale { text: "3".to_owned() }).await.expect("the sale").found;
        let lines = vec![ReturnLine { line: 1, quantity: domain::quantity::Quantity::ONE, reason: None }];
        let refund = TillCommand::Return { of: found.map(|found| found.receipt.uid), lines, tender: TenderKind::Gift };
        let returned = ask(chain, &till, refund).await.expect("refunded").receipt.expect("a return");
        assert_eq!(Vec::from_iter(returned.accounts.iter().map(|moved| moved.number.as_str())), [GIFT]);
    });
}

#[test]
fn nothing_is_refunded_to_a_blocked_card() {
    let sold = [rules(json!({}), json!({})), open_till("S1", 2), load("100"), goods(1), redeem("100", ok())].concat();
    check_and(&sold, async |chain| {
        let blocked = chain.hq().expect("hq").accounts().ask(Vec::new(), |root, _| block(root, GIFT)).await;
        blocked.expect("an answer").expect("blocked");
        let till = place("S1", 2);
        let found = ask(chain, &till, TillCommand::FindSale { text: "2".to_owned() }).await.expect("the sale").found;
        let of = found.map(|found| found.receipt.uid);
        let refund = TillCommand::Return { of, lines: Vec::new(), tender: TenderKind::Gift };
        assert_eq!(ask(chain, &till, refund).await.expect_err("a refusal").code(), "refund_to_blocked_card");

        // Nor is the surplus of an exchange, whose return then waits for another way.
        ask(chain, &till, TillCommand::Exchange { of: of.expect("a sale"), lines: Vec::new() }).await.expect("begun");
        super::sell(chain, &till, "60").await;
        let nothing = TillCommand::Pay { tender: TenderKind::Cash, amount: money("0"), number: None };
        assert_eq!(ask(chain, &till, nothing).await.expect_err("a refusal").code(), "refund_to_blocked_card");
        let by_hand = TillCommand::Pay { tender: TenderKind::Gift, amount: money("40"), number: None };
        assert_eq!(ask(chain, &till, by_hand).await.expect_err("a refusal").code(), "refund_to_blocked_card");
        let in_cash = TillCommand::Return { of, lines: Vec::new(), tender: TenderKind::Cash };
        let returned = ask(chain, &till, in_cash).await.expect("refunded").returned.expect("a return");
        assert_eq!(
            returned.tenders.last().map(|paid| (paid.tender, paid.amount)),
            Some((TenderKind::Cash, money("40")))
        );
    });
}

#[test]
fn a_batch_has_the_prefix_that_the_tills_take() {
    let work = |root: &mut Root, now: InputTime| {
        let by = OperatorNumber("anna".to_owned());
        let batch = |prefix| GiftCardBatch::read("June", prefix, "1", "0", "").expect("a batch");
        let other = issue(root, &batch("77"), &[1], &by, now).expect_err("another prefix");
        assert_eq!(other.to_string(), "the tills take only cards with the prefix 2777");
        assert_eq!(issue(root, &batch(""), &[1], &by, now).expect("issued")[0].customer.cards[0].number, GIFT);
    };
    check_and(&rules(json!({}), json!({"prefix": "2777"})), async |chain| {
        chain.hq().expect("hq").accounts().ask(Vec::new(), work).await.expect("all as expected");
    });
}

#[test]
fn an_offline_till_knows_its_own_cards_and_the_head_office_reports_others() {
    let link = |up| step(json!({"do": "link", "between": ["till", "store"], "up": up}));
    let elsewhere = [rules(json!({}), json!({})), open_till("S1", 2), load("100"), first_till()].concat();
    let script = [elsewhere, link(false), load("70"), not_loaded("70", "gift_card_sold"), link(true), has(GIFT, "170")];
    check_and(&script.concat(), async |chain| {
        let alerts = chain.hq().expect("hq").accounts().ask(Vec::new(), |root, _| root.last_alerts(9)).await;
        let [alert] = &alerts.expect("alerts")[..] else { panic!("one alert") };
        assert!(alert.sentence.starts_with("70.00 was loaded") && alert.sentence.contains("already sold"), "{alert:?}");
    });
}

#[test]
fn loads_keep_to_the_minimum_and_the_highest_balance() {
    let rules = rules(json!({}), json!({"reload": true, "load_min": "50", "balance_max": "300"}));
    let new = [not_loaded("49.99", "gift_load_too_small"), not_loaded("300.01", "gift_balance_too_high")].concat();
    let doubled = step(json!({"do": "quantity", "line": 1, "quantity": "2", "expect": refusal("one_unit")}));
    let both =
        [line(GIFT, "50", ok()), doubled, not_loaded("50.01", "gift_balance_too_high"), paid("50", ok())].concat();
    check(&[rules, new, load("200"), both, goods(1), redeem("100", ok()), load("150"), has(GIFT, "300")].concat());
}

#[test]
#[ignore = "slow"]
fn a_gift_card_expires_and_only_a_renewing_reload_extends_it() {
    for (renews, last_day, reload) in [(false, 11, refusal("gift_card_expired")), (true, 16, ok())] {
        let rules = rules(json!({}), json!({"valid_days": 10, "reload": true, "reload_renews": renews}));
        let last = [on_june(last_day), goods(3), redeem("300", json!({"receipt.accounts.0.left": "100.00"}))].concat();
        let late =
            [on_june(last_day + 1), store_link(false), goods(1), redeem("1", refusal("not_enough_here"))].concat();
        check(&[rules, load("200"), on_june(6), load("200"), last, late, line(GIFT, "100", reload)].concat());
    }
}

#[test]
fn a_refund_to_an_expired_card_can_be_spent() {
    let sold = [rules(json!({}), json!({"valid_days": 3})), load("150"), goods(1), redeem("100", ok())].concat();
    let returned = step(json!({"do": "return", "of": "@paid", "lines": [], "tender": "card"}));
    check(&[sold, on_june(9), returned, on_june(12), goods(1), redeem("100", ok())].concat());
}

#[test]
fn the_remainder_of_a_card_that_is_redeemed_once_is_lost_but_a_refund_is_not() {
    let rules = rules(json!({}), json!({"remainder_to_breakage": true}));
    let other_till = [open_till("S1", 2), goods(1), redeem("100", refusal("not_enough")), first_till()].concat();
    let first = [goods(1), redeem("60", ok()), other_till, store_link(false)].concat();
    let closed = redeem("40", json!({"receipt.accounts.1.left": "0.00", "receipt.accounts.2.amount": "400.00"}));
    let returned = step(json!({"do": "return", "of": "@paid", "lines": [], "tender": "card"}));
    let again = step(json!({"do": "pay", "till": 2, "tender": "gift", "number": GIFT, "amount": "1",
        "expect": refusal("not_enough_here")}));
    let after = [SETTLE.into(), again, store_link(true), has(GIFT, "0"), first_till(), returned, has(GIFT, "100")];
    check(&[rules, load("500"), first, closed, after.concat()].concat());
}

#[test]
fn the_closed_receipt_has_the_whole_balance_left_on_the_card() {
    // More than a store is given the right to.
    let issued = step(json!({"do": "account", "card": GIFT, "opening": {"gift": "9000"}}));
    let crash = step(json!({"do": "crash", "node": "till"}));
    let closed = paid("50", json!({"receipt.accounts.1.left": "8950.00"}));
    check(&[issued, goods(1), redeem("30", ok()), redeem("20", ok()), crash, closed].concat());
}

#[test]
fn a_top_up_opens_the_prepaid_wallet_that_the_customer_lacked() {
    let topped = [rules(json!({}), json!({})), card(ANNA), line(ANNA, "100", ok()), paid("100", ok())].concat();
    let spent = step(json!({"do": "pay", "tender": "prepaid", "amount": "100"}));
    check(&[topped, SETTLE.into(), goods(1), card(ANNA), spent].concat());
}

#[test]
fn the_head_office_keeps_to_the_rules_of_gift_cards() {
    let gift = json!({"valid_days": 10, "load_min": "50", "balance_max": "300", "remainder_to_breakage": true});
    let work = |root: &mut Root, now: InputTime| {
        let by = OperatorNumber("anna".to_owned());
        let batch = |value| GiftCardBatch::read("June", "2777", "1", value, "").expect("a batch");
        let too_high = issue(root, &batch("300.01"), &[1], &by, now).expect_err("above the limit");
        assert_eq!(too_high.to_string(), "a gift card may hold at most 300.00");
        issue(root, &batch("0"), &[1], &by, now).expect("a blank card");
        let account: AccountId = wallet_by_number(root, GIFT, Wallet::Gift, None).expect("its wallet");
        let ask = |root: &mut Root, n: u128, what| submit(root, OperationId(n << 4), by.clone(), what, now).map(drop);
        let top_up = |amount| DeskAction::TopUp { account, amount, tender: 0, lot: None };
        assert_eq!(ask(root, 1, top_up(4_999)), Err(GiftRefusal::LoadTooSmall { min: money("50") }.into()));
        assert_eq!([ask(root, 2, top_up(20_000)), ask(root, 2, top_up(20_000))], [Ok(()), Ok(())], "a repeat");
        assert_eq!(ask(root, 3, top_up(5_000)), Err(DeskError::Gift(GiftRefusal::Sold)));
        let today = now.moment.day;
        assert_eq!(root.wallets_now(account.owner(), today)[0].expiring(today), Some((20_000, today + 10)));
        assert_eq!(ask(root, 4, DeskAction::Spend { account, amount: 100 }), Ok(()));
        assert_eq!((root.total(account), root.net_balance(account)), (0, 0));
    };
    check_and(&rules(json!({}), gift), async |chain| {
        chain.hq().expect("hq").accounts().ask(Vec::new(), work).await.expect("all as expected");
    });
}

#[test]
fn a_store_without_its_head_office_does_not_call_a_card_unknown() {
    let link = |up| step(json!({"do": "link", "between": ["store", "hq"], "up": up}));
    let begun = [rules(json!({}), json!({})), goods(1), redeem("100", refusal("unknown_card"))].concat();
    check(
        &[
            begun,
            link(false),
            redeem("100", refusal("card_not_checked")).replace("\"paid\"", "\"again\""),
            link(true),
            CANCEL.into(),
        ]
        .concat(),
    );
}
