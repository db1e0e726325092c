//! Money goes back the way that it came, and an approval covers only the sum that was shown.

use expect_test::expect;
use messages::v1::licence::Product;
use reqwest::Method;
use sandbox::in_system;
use serde_json::{Value, json};

use super::british_shop::{self, balances, day, listed, opening, rows, summary};

/// Writes the tenders of each receipt that a script has closed, and each refusal.
fn outcomes(results: &[Value]) -> String {
    let tender = |paid: &Value| format!("{} {}", paid["tender"].as_str().unwrap(), paid["amount"].as_str().unwrap());
    let outcome = |result: &Value| match result["receipt"]["tenders"].as_array() {
        Some(tenders) => {
            Some(format!("{}: {}\n", result["do"].as_str()?, Vec::from_iter(tenders.iter().map(tender)).join(", ")))
        }
        None => Some(format!("{}: refused, {}\n", result["do"].as_str()?, result["error"]["code"].as_str()?)),
    };
    results.iter().filter_map(outcome).collect()
}

const WAYS_BACK: &str = r#"{"do":"sell","code":"LAMP"}
{"do":"pay","id":"cheque","tender":"named","number":"Cheque","amount":"60"}
{"do":"return","of":"@cheque","lines":[],"tender":"card"}
{"do":"sell","code":"LAMP"}
{"do":"pay","id":"card","tender":"card","amount":"60"}
{"do":"exchange","of":"@card"}
{"do":"sell","code":"LAMP"}
{"do":"pay","id":"exchanged","tender":"cash","amount":"0"}
{"do":"return","of":"@exchanged","lines":[],"tender":"cash"}
{"do":"decline"}
{"do":"return","of":"@exchanged","lines":[],"tender":"card"}
{"do":"sell","code":"LAMP"}
{"do":"card","number":"7100000002"}
{"do":"pay","id":"credit","tender":"credit","number":"7100000002","amount":"60"}
{"do":"settle"}
{"do":"return","of":"@credit","lines":[],"tender":"cash","approver":"9"}
{"do":"return","of":"@credit","lines":[],"tender":"card"}
{"do":"sell","code":"MUG"}
{"do":"pay","id":"mug","tender":"cash","amount":"11.99"}
{"do":"store_credit","of":"@mug"}
{"do":"answer","gift":"27770001"}
{"do":"settle"}
{"do":"sell","code":"MUG"}
{"do":"pay","id":"gift","tender":"gift","number":"27770001","amount":"11.99"}
{"do":"exchange","of":"@gift"}
{"do":"sell","code":"MUG"}
{"do":"pay","id":"other mug","tender":"cash","amount":"0"}
{"do":"return","of":"@other mug","lines":[],"tender":"card"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"named","number":"Cheque","amount":"6.44"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"named","number":"Cowrie","amount":"6.44"}
{"do":"pay","tender":"named","number":"card_by_hand","amount":"6.44"}
{"do":"settle"}"#;

#[test]
fn a_refund_finds_the_payment_also_through_an_exchange() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        expect![[r#"
            pay: named 60.00
            return: named 60.00
            pay: card 60.00
            pay: exchange 60.00
            return: refused, asks_approval
            return: card 60.00
            pay: credit 60.00
            return: refused, refund_to_account
            return: credit 60.00
            pay: cash 11.99
            store_credit: refused, asks_gift
            answer: exchange 11.99
            pay: gift 11.99
            pay: exchange 11.99
            return: gift 11.99
            pay: named 6.44
            pay: refused, tender_not_taken
            pay: named 6.44
        "#]]
        .assert_eq(&outcomes(&shop.try_run(WAYS_BACK).await));
        let owner = shop.visitor("admin").await;
        expect!["charged_gift_cards 11.99, charged_returns -229.97, charged_sales 242.85, paid_card 6.44, paid_cash 11.99, paid_named_way 6.44"].assert_eq(&listed(&summary(&owner, &day("11-02")).await));
        expect!["card 6.44, cash 511.99, gift_cards 11.99, named_way 6.44, safe -500.00"]
            .assert_eq(&listed(&balances(&owner, &day("11-02")).await));
        shop.close().await;
    });
}

#[test]
fn the_screen_gives_store_credit() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        let keys = ["MUG<Enter><+><+>", "<F8>11<Enter><Enter><+><F5>", "27770001<Enter>"];
        let script = keys.map(|text| json!({ "do": "keys", "text": text }).to_string()).join("\n");
        let results = shop.try_run(&format!("{script}\n{}", r#"{"do":"settle"}"#)).await;
        let balances = balances(&shop.visitor("admin").await, &day("11-02")).await;
        assert_eq!(balances.get("gift_cards").map(ToString::to_string).as_deref(), Some("11.99"), "{results:?}");
        shop.close().await;
    });
}

#[test]
fn gift_cards_that_are_given_away_are_an_expense() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        let owner = shop.visitor("admin").await;
        for (label, value, given_away) in [("Prizes", "5.00", "true"), ("Sold to a firm", "20.00", "false")] {
            let batch =
                [("do", "issue"), ("label", label), ("count", "2"), ("value", value), ("given_away", given_away)];
            owner.submit("/accounts/gift", &batch).await;
        }
        let booked = async || {
            let sums = listed(&british_shop::debits(&owner, &day("11-02")).await);
            if sums == "cash 500.00, gift_cards -50.00, goodwill 10.00, outside 40.00, safe -500.00" {
                Ok(())
            } else {
                Err(sums)
            }
        };
        harness::eventually("both batches", sandbox::PATIENCE, std::time::Duration::from_millis(100), booked).await;
        shop.close().await;
    });
}

const GROWING_DISCOUNT: &str = r#"{"do":"sell","code":"MUG"}
{"do":"discount","percent":"50","reason":"chipped","approver":"9"}
{"do":"sell","code":"LAMP","quantity":"10"}
{"do":"pay","tender":"cash","amount":"310"}
{"do":"approve","operator":"9","pin":"9999"}"#;

#[test]
fn a_discount_that_has_grown_is_approved_again() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        expect![[r#"
            pay: refused, asks_approval
            approve: cash 310.00
        "#]]
        .assert_eq(&outcomes(&shop.try_run(GROWING_DISCOUNT).await));
        shop.close().await;
    });
}

const DEBT_PAID_TWICE: &str = r#"{"do":"sell","code":"LAMP"}
{"do":"card","number":"7100000002"}
{"do":"pay","tender":"credit","number":"7100000002","amount":"60"}
{"do":"settle"}
{"do":"pay_debt","number":"7100000002","amount":"60"}
{"do":"open_shift","till":2,"operator":"2","pin":"2222","float":"0"}
{"do":"settle"}
{"do":"pay_debt","number":"7100000002","amount":"60"}
{"do":"pay","tender":"cash","amount":"60"}
{"do":"settle"}
{"do":"pay","till":1,"tender":"cash","amount":"60"}"#;

#[test]
fn a_debt_that_another_till_has_taken_is_not_taken_again() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        expect![[r#"
            pay: credit 60.00
            pay: cash 60.00
            pay: refused, no_debt
        "#]]
        .assert_eq(&outcomes(&shop.try_run(DEBT_PAID_TWICE).await));
        shop.close().await;
    });
}

const CREDIT_WITHOUT_CUSTOMER: &str = r#"{"do":"sell","code":"LAMP","quantity":"2"}
{"do":"pay","id":"lamps","tender":"credit","amount":"120"}
{"do":"return","of":"@lamps","lines":[{"line":1,"quantity":"1"}],"tender":"credit"}
{"do":"settle"}"#;

#[test]
fn credit_without_a_customer_is_no_debt_of_the_customers_and_a_payout_clears_it() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&(opening("11-02", "9") + CREDIT_WITHOUT_CUSTOMER)).await;
        let owner = shop.visitor("admin").await;
        let owed = balances(&owner, &day("11-02")).await;
        assert_eq!(owed["anonymous_credit"].to_string(), "60.00");
        assert!(!owed.contains_key("customers"));

        let payout = json!({ "account": "anonymous_credit", "day": "2026-11-02", "amount": "50" });
        owner.send_json(Method::POST, "/api/v1/payouts", &payout).await;
        assert_eq!(balances(&owner, &day("11-02")).await["anonymous_credit"].to_string(), "10.00");
        shop.close().await;
    });
}

/// The order has a tax of 0.22, and each of its three parts would have 0.07 by itself.
const ORDER_IN_PARTS: &str = r#"{"do":"settings","section":"tax","for":"S1","value":{"price_vat":"added","classes":[{"id":"standard","name":"Taxable","taxes":[{"name":"Tax","rate":"7.25"}]}]}}
{"do":"item","code":"PEN","price":"1.01","tax_class":"standard"}
{"do":"settle"}
{"do":"sell","code":"PEN","quantity":"3"}
{"do":"place_order","id":"pens","customer":{"name":"Lay"},"deposit":"3.25"}
{"do":"pay","tender":"card","amount":"3.25"}
"#;
const ONE_PART: &str = r#"{"do":"settle"}
{"do":"collect","order":"@pens","goods":"scanned"}
{"do":"sell","code":"PEN","expect":{"due":"0.00"}}
{"do":"pay","tender":"cash","amount":"0"}
"#;

#[test]
fn an_order_that_is_paid_and_collected_in_parts_leaves_no_cent() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&[&opening("11-02", "9"), ORDER_IN_PARTS, &ONE_PART.repeat(3), r#"{"do":"settle"}"#].concat()).await;
        let balances = balances(&shop.visitor("admin").await, &day("11-02")).await;
        assert_eq!(balances["deposits"].to_string(), "0.00");
        shop.close().await;
    });
}

const GIFT_CARDS: &str = r#"{"do":"sell","code":"GIFT"}
{"do":"answer","gift":"27770001"}
{"do":"sell","code":"MUG"}
{"do":"pay","tender":"cash","amount":"71.99"}
{"do":"correct_tender","id":"cheque","tender":"named","number":"Cheque"}
{"do":"correct_tender","tender":"named","number":"Cheque"}
{"do":"sell","code":"GIFT"}
{"do":"answer","gift":"27770002"}
{"do":"pay","id":"used","tender":"card","amount":"60"}
{"do":"settle"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"gift","number":"27770002","amount":"6.44"}
{"do":"settle"}
{"do":"return","of":"@used","lines":[{"line":1,"quantity":"1"}],"tender":"card"}
{"do":"answer","gift":"27770002"}
{"do":"return","of":"@cheque","lines":[{"line":1,"quantity":"1"},{"line":2,"quantity":"1"}],"tender":"card"}
{"do":"card","number":"27770001"}
{"do":"return","of":"@cheque","lines":[{"line":1,"quantity":"1"}],"tender":"card"}
{"do":"answer","gift":"27770002"}
{"do":"return","of":"@cheque","lines":[{"line":1,"quantity":"1"}],"tender":"card"}
{"do":"answer","gift":"27770001"}
{"do":"return","of":"@cheque","lines":[],"tender":"card"}
{"do":"settle"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"gift","number":"27770001","amount":"6.44"}
{"do":"card","number":"7100000002"}
{"do":"pay","id":"credit","tender":"credit","number":"7100000002","amount":"6.44"}
{"do":"settle"}
{"do":"store_credit","of":"@credit"}
{"do":"pay_debt","number":"7100000002","amount":"6.44"}
{"do":"pay","tender":"cash","amount":"6.44"}
{"do":"correct_tender","tender":"card"}
{"do":"settle"}"#;

#[test]
fn a_gift_card_is_corrected_and_refunded_only_while_it_is_unused() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        expect![[r#"
            sell: refused, asks_gift
            pay: cash 71.99
            correct_tender: named 71.99
            correct_tender: refused, same_tender
            sell: refused, asks_gift
            pay: card 60.00
            pay: gift 6.44
            return: refused, asks_gift
            answer: refused, gift_card_used
            return: refused, load_not_returned
            return: refused, asks_gift
            answer: refused, other_gift_card
            return: refused, asks_gift
            answer: named 60.00
            return: named 11.99
            pay: refused, not_enough
            pay: credit 6.44
            store_credit: refused, refund_to_account
            pay: cash 6.44
            correct_tender: card 6.44
        "#]]
        .assert_eq(&outcomes(&shop.try_run(GIFT_CARDS).await));
        let owner = shop.visitor("admin").await;
        expect!["charged_customers 6.44, charged_gift_cards 60.00, charged_returns -9.99, charged_sales 22.87, paid_card 66.44, paid_customers 6.44, paid_gift_cards 6.44"].assert_eq(&listed(&summary(&owner, &day("11-02")).await));
        expect!["card 66.44, cash 500.00, gift_cards 53.56, safe -500.00"]
            .assert_eq(&listed(&balances(&owner, &day("11-02")).await));
        shop.close().await;
    });
}

const ON_ACCOUNT: &str = r#"{"do":"sell","code":"MUG"}
{"do":"pay","tender":"cash","amount":"11.99"}
{"do":"correct_tender","tender":"credit"}
{"do":"sell","code":"LAMP"}
{"do":"card","number":"7100000002"}
{"do":"pay","tender":"credit","number":"7100000002","amount":"60"}
{"do":"correct_tender","tender":"card"}
{"do":"sell","code":"BREAD"}
{"do":"card","number":"7100000002"}
{"do":"pay","tender":"cash","amount":"6.44"}
{"do":"correct_tender","tender":"credit"}
{"do":"settle"}"#;

#[test]
fn a_sale_is_corrected_from_and_to_its_customers_account() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        expect![[r#"
            pay: cash 11.99
            correct_tender: refused, tender_not_taken
            pay: credit 60.00
            correct_tender: card 60.00
            pay: cash 6.44
            correct_tender: credit 6.44
        "#]]
        .assert_eq(&outcomes(&shop.try_run(ON_ACCOUNT).await));
        let owner = shop.visitor("admin").await;
        let balances = balances(&owner, &day("11-02")).await;
        assert_eq!(["card", "cash", "customers"].map(|name| balances[name].to_string()), ["60.00", "511.99", "6.44"]);
        let firm = shop.chain().customer_accounts("7100000002").await.expect("an answer").expect("an account");
        assert_eq!(firm[0]["balance"], "-6.44");
        shop.close().await;
    });
}

const SWAPS: &str = r#"{"do":"sell","code":"LAMP","quantity":"4"}
{"do":"pay","id":"lamps","tender":"cash","amount":"240"}
{"do":"exchange","of":"@lamps"}
{"do":"sell","code":"LAMP","quantity":"4"}
{"do":"pay","id":"swapped","tender":"cash","amount":"0"}
{"do":"exchange","of":"@swapped"}
{"do":"sell","code":"MUG"}
{"do":"pay","tender":"cash","amount":"0"}
{"do":"approve","operator":"9","pin":"9999"}
{"do":"settle"}"#;

#[test]
fn an_exchange_needs_an_approval_only_for_what_it_pays_out() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-02", "1")).await;
        expect![[r#"
            pay: cash 240.00
            pay: exchange 240.00
            pay: refused, asks_approval
            approve: exchange 11.99
        "#]]
        .assert_eq(&outcomes(&shop.try_run(SWAPS).await));
        let actions = rows(&shop.visitor("admin").await, &format!("cashier_actions?{}", day("11-02"))).await;
        assert_eq!([&actions[0]["amount"], &actions[0]["unapproved"]], ["228.01", "0.00"]);
        shop.close().await;
    });
}

const ROUNDED_REFUND: &str = r#"{"do":"settings","section":"cash","value":{"round_to":"0.05","round":"nearest"}}
{"do":"item","code":"TAPE","name":"Tape","price":"3.99","vat":"20"}
{"do":"settle"}
{"do":"sell","code":"TAPE"}
{"do":"pay","id":"tape","tender":"cash","amount":"5","expect":{"receipt.total":"4.00"}}
{"do":"return","of":"@tape","lines":[],"tender":"cash"}
{"do":"settle"}"#;

#[test]
fn the_refund_of_a_rounded_sale_leaves_no_cent_in_the_books() {
    in_system(async {
        let mut shop = sandbox::shop::Shop::open().await;
        shop.run(ROUNDED_REFUND).await;
        let report = shop.visitor("admin").await.json("/api/v1/reports/sales?by=store&from=2026-06-01").await;
        assert_eq!([&report[0]["net_sales"], &report[0]["tax"]], ["0.00", "0.00"]);
        shop.close().await;
    });
}
