//! Closed days keep their figures, and tax falls into the period in which it is due.

use messages::v1::licence::Product;
use reqwest::Method;
use sandbox::management::between;
use sandbox::{in_system, until};
use serde_json::json;

use super::british_shop::{self, FIRM, day, debits, listed, opening, rows, total};

const NOVEMBER: &str = "from=2026-11-01&to=2026-11-30";
const DECEMBER: &str = "from=2026-12-01&to=2026-12-31";

const HALF_CUT_OFF: &str = r#"{"do":"sell","code":"LAMP"}
{"do":"pay","tender":"card","amount":"60"}
{"do":"settle"}
{"do":"link","between":["store","hq"],"up":false}
{"do":"sell","code":"LAMP"}
{"do":"pay","tender":"card","amount":"60"}
{"do":"close_shift","counted":"500"}
{"do":"sign_on","operator":"9","pin":"9999","at":"2026-12-02T09:00:00+00:00"}"#;

#[test]
fn a_receipt_that_comes_after_the_closing_is_booked_on_the_first_open_day() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&(opening("11-29", "1") + HALF_CUT_OFF)).await;
        let owner = shop.visitor("admin").await;
        let refused = owner.try_send_json(Method::PUT, "/api/v1/closing", &json!({ "until": "2026-11-30" })).await;
        assert!(refused.unwrap_err().to_string().contains("Sales may still be missing from"));
        owner.send_json(Method::PUT, "/api/v1/closing", &json!({ "until": "2026-11-30", "anyway": true })).await;

        shop.run(r#"{"do":"link","between":["store","hq"],"up":true}"#).await;
        shop.run(r#"{"do":"settle"}"#).await;
        for period in [NOVEMBER, DECEMBER] {
            assert_eq!(total(&owner, &format!("taxes?{period}"), "tax_amount").await, "10.00", "{period}");
            assert_eq!(total(&owner, &format!("sales?{period}"), "net_sales").await, "50.00", "{period}");
            let has_tax =
                async || (total(&owner, &format!("stock_vat_sales?{period}"), "vat").await == "10.00").then_some(());
            until("the VAT book agrees", has_tax).await;
        }
        let banking = json!({ "store": "S1", "kind": "banking", "amount": "40", "at": "2026-11-30T12:00" });
        let entry = owner.send_json(Method::POST, "/api/v1/cash/entries", &banking).await;
        let saved = owner.page(&format!("/money/cash?store=S1&made={}", entry["id"].as_str().expect("an id"))).await;
        assert!(saved.contains("booked on the first open day"), "{saved}");
        let late = owner.page("/money/closing").await;
        assert!(late.contains("Receipts 1-2") && late.contains("£60.00") && late.contains("−£40.00"), "{late}");
        assert!(late.contains("−£500.00"), "the shift's bag has come late too: {late}");
        assert_eq!(rows(&owner, &format!("stock_vat_sales?{DECEMBER}")).await[0]["entry"], "late_receipts");

        owner.send_json(Method::PUT, "/api/v1/closing", &json!({ "until": "2026-11-15", "anyway": true })).await;
        assert_eq!(owner.json("/api/v1/closing").await["closed_until"], "2026-11-15");
        assert!(owner.page("/changes").await.contains("2026-11-15"), "the reopening is logged");
        assert_eq!(total(&owner, &format!("sales?{NOVEMBER}"), "net_sales").await, "100.00");
        assert_eq!(listed(&debits(&owner, DECEMBER).await), "", "all has gone back to its own day");
        assert!(!owner.page("/money/closing").await.contains("Came late"));
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_saved_report_is_made_again_when_its_receipts_come_late() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&opening("11-29", "1")).await;
        let owner = shop.visitor("admin").await;
        let form = [
            ("do", "save"),
            ("kept", r#"{"report":"sales"}"#),
            ("name", "Yesterday"),
            ("period", "yesterday"),
            ("schedule", "daily"),
            ("hour", "7"),
            ("format", "csv"),
        ];
        owner.submit("/saved-reports", &form).await;
        shop.run(HALF_CUT_OFF).await;
        let list = shop.visitor("admin").await.page("/saved-reports").await;
        let folder = shop.folder.path().join("reports").join(between(&list, "<dd>reports/", "</dd>"));
        let has_row = async |row: &str| {
            std::fs::read_to_string(folder.join("sales-2026-11-29-2026-11-29.csv")).ok()?.contains(row).then_some(())
        };
        until("the first report", async || has_row("2026-11-29,1,60.00").await).await;

        shop.run(r#"{"do":"link","between":["store","hq"],"up":true}"#).await;
        // A head office looks for late receipts when it starts, and then every ten minutes.
        shop.run("{\"do\":\"settle\"}\n{\"do\":\"crash\",\"node\":\"hq\"}").await;
        until("the second report", async || has_row("2026-11-29,2,120.00").await).await;
        shop.close().await;
    });
}

const DEPOSIT: &str = r#"{"do":"sell","code":"LAMP","quantity":"3"}
{"do":"place_order","id":"order","customer":{"name":"Later"},"deposit":"120"}
{"do":"pay","tender":"card","amount":"120"}
{"do":"close_shift","at":"2026-11-23T09:05:00+00:00"}
"#;
const COLLECTION: &str = r#"{"do":"collect","order":"@order"}
{"do":"pay","tender":"card","amount":"60"}
{"do":"close_shift","counted":"500"}
{"do":"settings","section":"tax","for":"BC","value":{"price_vat":"added","classes":[{"id":"standard","name":"Taxable","taxes":[{"name":"GST","rate":"5"},{"name":"PST","rate":"7"}]}]}}
{"do":"open_shift","store":"BC","at":"2026-12-04T09:00:00+00:00","operator":"9","pin":"9999","float":"500"}
{"do":"settle"}
{"do":"sell","code":"LAMP"}
{"do":"exempt","reason":"PST-1234-5678"}
{"do":"pay","tender":"cash","amount":"100","expect":{"receipt.total":"63.00"}}
{"do":"settle"}"#;

#[test]
fn tax_is_due_on_a_deposit_and_an_exemption_may_be_from_one_tax() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&[&opening("11-22", "1"), DEPOSIT, &opening("12-03", "1"), COLLECTION].concat()).await;
        let owner = shop.visitor("admin").await;
        let days = [(day("11-22"), "20.00", ["0.00", "20.00"]), (day("12-03"), "10.00", ["30.00", "-20.00"])];
        for (period, due, vat_book) in days {
            assert_eq!(total(&owner, &format!("taxes?{period}"), "tax_amount").await, due);
            let in_book = async |column| total(&owner, &format!("stock_vat_sales?{period}"), column).await;
            assert_eq!([in_book("vat").await, in_book("deposit_tax").await], vat_book);
            let figures = owner.json(&format!("/api/v1/tax-return?{period}")).await;
            assert_eq!(figures["figures"][0], json!({ "figure": "tax_on_sales", "boxes": ["1", "3"], "amount": due }));
        }
        assert_eq!(total(&owner, &format!("taxes?{}", day("12-04")), "tax_amount").await, "3.00");

        let uncounted = rows(&owner, &format!("shifts?{}", day("11-22"))).await;
        assert_eq!([&uncounted[0]["counted"], &uncounted[0]["over_short"]], [""; 2]);
        shop.close().await;
    });
}

const NIGHT: &str = r#"{"do":"sell","code":"LAMP"}
{"do":"sell","code":"MUG"}
{"do":"void","line":2}
{"do":"card","number":"7100000002"}
{"do":"pay","tender":"credit","number":"7100000002","amount":"60"}
{"do":"cash_out","kind":"paid_out","amount":"7","reason":"taxi","at":"2026-12-01T00:30:00+00:00"}
{"do":"close_shift","counted":"393","approver":"9"}
{"do":"settle","at":"2026-12-03T09:00:00+00:00"}"#;

#[test]
fn what_follows_midnight_or_is_entered_later_counts_for_its_own_day() {
    in_system(async {
        let mut shop = british_shop::open(Product::Store).await;
        shop.run(&(opening("11-30", "1") + NIGHT)).await;
        let owner = shop.visitor("admin").await;
        assert_eq!(total(&owner, &format!("cashier_actions?{NOVEMBER}"), "amount").await, "18.99");
        let checks = owner.json(&format!("/api/v1/closing?{NOVEMBER}")).await.to_string();
        assert!(checks.contains("Drawers are unexplained"), "{checks}");

        let owes = async |day: &str| owner.json(&format!("/api/v1/customer-debts?day={day}")).await.to_string();
        until("the debt is summed", async || owes("2026-12-03").await.contains("60.00").then_some(())).await;
        let customer = owner.json(&format!("/api/accounts/customers/{FIRM}")).await;
        let address = format!("/accounts/{}", customer["owner"].to_string().trim_matches('"'));
        let page = owner.page(&address).await;
        let form = page.split("Debt paid by transfer").last().unwrap();
        let hidden = |name: &str| between(form, &format!("name=\"{name}\" value=\""), "\"");
        let paid =
            [("do", "pay_debt"), ("operation", hidden("operation")), ("wallet", hidden("wallet")), ("amount", "25")];
        let refusal = owner.post(&address, &[&paid[..], &[("paid_on", "2026-12-30")]].concat()).await.unwrap_err();
        assert!(refusal.contains("within the last year"), "{refusal}");
        owner.submit(&address, &[&paid[..], &[("paid_on", "2026-12-01")]].concat()).await;
        let is_booked = async || listed(&debits(&owner, &day("12-01")).await) == "customers -25.00, outside 25.00";
        until("the transfer is booked", async || is_booked().await.then_some(())).await;
        shop.close().await;
    });
}
