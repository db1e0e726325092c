//! What is owed to suppliers: due days, payments, credits, the statement and the ageing report.

use chrono::TimeDelta;
use domain::money::Money;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::vat::VatRate;
use reqwest::Method;
use sandbox::books::{Moment, SUPPLIER, document, pieces, supplier};
use sandbox::in_system;
use sandbox::management::{between, status, user};
use sandbox::shop::Shop;
use sandbox::stock_room::{self, at, enter};
use sandbox::visitor::Visitor;
use serde_json::{Value, json};
use stock::Stock;
use stock::suppliers::Supplier;
use web::rights::Role;

use crate::stock::drafts::{DraftForm, cells};

const ACCOUNT: &str = "/stock/debts?supplier=1";
pub(super) const ENTRIES: &str = "/api/v1/stock/suppliers/1/entries";
const AGES: [&str; 7] = ["owed", "not_due", "overdue_30", "overdue_60", "overdue_90", "overdue_longer", "advance"];

/// A line without a rate gets that of its item, so milk is free of VAT here.
async fn open() -> (Shop, Stock, Visitor) {
    let (mut shop, stock, admin) = stock_room::open().await;
    shop.run(r#"{"do":"item","code":"MILK","name":"Milk","price":"89.90","vat":"none"}"#).await;
    (shop, stock, admin)
}

pub(super) fn days_ago(days: i64) -> Moment {
    at("08:00") - TimeDelta::days(days)
}

fn invoice(days: i64, reference: &str, price: &str) -> StockDocument {
    let delivery = document(StockDocumentKind::Delivery, "S1", days_ago(days), &[("MILK", 1, price)]);
    StockDocument { reference: reference.to_owned(), ..delivery }
}

pub(super) async fn give_terms(stock: &Stock, days: u32) {
    let terms = Supplier { id: SUPPLIER.to_owned(), payment_days: Some(days), ..supplier() };
    stock.put_supplier(terms).await.expect("saved");
}

pub(super) fn money(value: &Value) -> Money {
    value.as_str().and_then(|text| text.parse().ok()).expect("an amount")
}

/// Returns the reference and the unpaid part of each invoice.
async fn unpaid(visitor: &Visitor) -> Vec<String> {
    let account = visitor.json(ENTRIES).await;
    let text = |entry: &Value| format!("{} {}", entry["reference"].as_str().expect("a text"), money(&entry["unpaid"]));
    account["unpaid"].as_array().expect("a list").iter().map(text).collect()
}

async fn entry_of(visitor: &Visitor, document: i64) -> Value {
    let account = visitor.json(ENTRIES).await;
    let mut entries = account["entries"].as_array().expect("a list").iter();
    entries.find(|entry| entry["document"] == document).expect("an entry").clone()
}

#[test]
fn invoices_age_from_their_due_day_and_a_payment_goes_to_the_one_it_names_or_else_to_the_oldest() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        give_terms(&stock, 30).await;
        enter(&stock, invoice(121, "A", "1000.00")).await;
        enter(&stock, invoice(120, "B", "200.00")).await;
        let third = enter(&stock, invoice(31, "C", "30.00")).await;
        enter(&stock, invoice(30, "D", "4.00")).await;
        // The terms count from the invoice's own date, and a day that it names wins over them.
        let dated = StockDocument { invoice_day: Some(days_ago(61).date_naive()), ..invoice(1, "E", "0.50") };
        enter(&stock, dated).await;
        enter(&stock, StockDocument { pay_by: Some(days_ago(-60).date_naive()), ..invoice(100, "F", "0.06") }).await;
        assert_eq!(cells(&admin, "/stock/debts?", &AGES).await, ["1234.56 4.06 30.00 0.50 200.00 1000.00 0.00"]);

        let settles = entry_of(&admin, third.id).await["id"].to_string();
        let page = admin.page(ACCOUNT).await;
        let form_id = between(&page, "name=\"form_id\" value=\"", "\"");
        let payment = [("do", "enter"), ("form_id", form_id), ("entry_kind", "payment"), ("paper", "=1+1")];
        // A second click pays nothing.
        for _ in 0..2 {
            admin.submit(ACCOUNT, &[&payment[..], &[("amount", "20"), ("settles", &settles)]].concat()).await;
        }
        admin.submit(ACCOUNT, &[&payment[..], &[("amount", "1,100.00")]].concat()).await;
        assert_eq!(unpaid(&admin).await, ["B 100.00", "E 0.50", "C 10.00", "D 4.00", "F 0.06"]);
        let yesterday = format!("/api/v1/reports/stock_debts?to={}", days_ago(1).date_naive());
        assert_eq!(cells(&admin, &yesterday, &["owed", "not_due"]).await, ["1234.56 34.06"]);

        let statement = cells(&admin, ACCOUNT, &["paper", "owed"]).await;
        assert_eq!(statement, [" 1200.06", "C 1230.06", "D 1234.06", "E 1234.56", "=1+1 1214.56", "=1+1 114.56"]);

        let too_much = admin.send_json(Method::POST, ENTRIES, &json!({ "kind": "payment", "amount": "200.00" })).await;
        assert_eq!(cells(&admin, "/stock/debts?", &AGES).await, ["-85.44 0.00 0.00 0.00 0.00 0.00 85.44"]);
        admin.submit(ACCOUNT, &[("do", "void"), ("entry", &too_much["id"].to_string())]).await;
        assert_eq!(cells(&admin, "/stock/debts?", &["owed"]).await, ["114.56"]);
        assert!(admin.page(ACCOUNT).await.contains("200.00"));
        shop.close().await;
    });
}

#[test]
fn only_accepted_goods_are_owed_and_a_payment_stays_with_its_invoice_through_a_correction() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        enter(&stock, invoice(9, "OLD", "500.00")).await;
        let short = DocumentLine {
            expected: Some(pieces(12)),
            damaged: pieces(1),
            price: "10.00".parse().ok(),
            vat: Some(VatRate::percent(20)),
            ..DocumentLine::new("MILK", pieces(11))
        };
        let delivery = enter(&stock, StockDocument { lines: vec![short], ..invoice(5, "NEW", "") }).await;
        let settles = entry_of(&admin, delivery.id).await["id"].clone();
        admin
            .send_json(Method::POST, ENTRIES, &json!({ "kind": "payment", "amount": "100", "settles": settles }))
            .await;
        assert_eq!(unpaid(&admin).await, ["OLD 500.00", "NEW 20.00"]);

        let mut correction = stock.correct("test", delivery.id).await.expect("a draft");
        correction.lines[0].price = "11.00".parse().ok();
        let corrected = enter(&stock, correction).await;
        assert_eq!(unpaid(&admin).await, ["OLD 500.00", "NEW 32.00"]);

        let mut note = stock.credit("test", corrected.id).await.expect("a draft");
        note.lines[0].price = "1.00".parse().ok();
        enter(&stock, note).await;
        assert_eq!(unpaid(&admin).await, ["OLD 500.00", "NEW 20.00"]);
        enter(&stock, document(StockDocumentKind::SupplierReturn, "S1", at("08:00"), &[("MILK", 1, "50.00")])).await;
        assert_eq!(unpaid(&admin).await, ["OLD 450.00", "NEW 20.00"]);

        // ERPNext's test of a rounded invoice owes 1512.00 for these lines.
        let rounded = |total: &str| StockDocument { invoice_total: total.parse().ok(), ..invoice(1, "R", "1512.30") };
        let refusal = stock.enter("test", rounded("1521.30")).await.expect_err("a typing error").to_string();
        assert!(refusal.contains("1512.30") || refusal.contains("1,512.30"), "{refusal}");
        let posted = enter(&stock, rounded("1512.00")).await;
        assert_eq!(entry_of(&admin, posted.id).await["amount"], "1512.00");
        shop.close().await;
    });
}

#[test]
fn a_return_lowers_its_own_invoice_and_a_credit_note_is_told_what_is_not_owed_anyway() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        enter(&stock, invoice(9, "OLD", "500.00")).await;
        let mut short = invoice(5, "NEW", "10.00");
        short.lines[0] = DocumentLine { quantity: pieces(4), expected: Some(pieces(7)), ..short.lines[0].clone() };
        let delivery = enter(&stock, short).await;
        let address = format!("/stock/document?id={}", delivery.id);

        let note = stock.credit("test", delivery.id).await.expect("a draft").id;
        let page = admin.page(&format!("/stock/document?id={note}")).await;
        assert!(page.contains("it would count twice") && page.contains("Milk: 30.00"), "{page}");
        let for_missing = DraftForm::open(&admin, note).await.row(0, &[("quantity", "3"), ("price", "10.00")]);
        assert!(for_missing.press(&admin, "post").await.expect_err("a question").contains("saved but not posted"));
        let by_hand = [("do", "enter"), ("form_id", "1"), ("entry_kind", "other_credit"), ("amount", "30")];
        assert!(admin.post(ACCOUNT, &by_hand).await.expect_err("a question").contains("would count twice"));
        assert_eq!(unpaid(&admin).await, ["OLD 500.00", "NEW 40.00"]);

        admin.submit(&address, &[("do", "send_back")]).await;
        let draft = stock.send_back("test", delivery.id).await.expect("the same draft").id;
        DraftForm::open(&admin, draft).await.row(0, &[("quantity", "3")]).press(&admin, "post").await.expect("posted");
        assert_eq!(unpaid(&admin).await, ["OLD 500.00", "NEW 10.00"]);
        assert!(
            admin
                .post(&address, &[("do", "correct")])
                .await
                .expect_err("it has a return")
                .contains("reverse that first")
        );

        // The return is no cost of its delivery when that is valued again.
        let for_kept = DraftForm::open(&admin, note).await.row(0, &[("quantity", "1"), ("price", "1.00")]);
        for_kept.with("is_for_kept_goods", "true").press(&admin, "post").await.expect("posted");
        assert_eq!(cells(&admin, "/stock?store=S1&q=milk&method=fifo", &["quantity", "value"]).await, ["2 509.00"]);
        shop.close().await;
    });
}

#[test]
fn a_payment_far_above_the_debt_is_questioned_and_a_second_click_is_not() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        enter(&stock, invoice(2, "A", "100.00")).await;
        let payment = |amount| [("do", "enter"), ("form_id", "1"), ("entry_kind", "payment"), ("amount", amount)];
        let question = admin.post(ACCOUNT, &payment("1000")).await.expect_err("a zero too many");
        assert!(question.contains("100.00") && question.contains("name=\"is_amount_right\""), "{question}");
        for _ in 0..2 {
            admin.submit(ACCOUNT, &payment("105")).await;
        }
        admin.submit(ACCOUNT, &[&payment("1000")[..], &[("is_amount_right", "true")]].concat()).await;
        assert_eq!(cells(&admin, "/stock/debts?", &["advance"]).await, ["1005.00"]);
        shop.close().await;
    });
}

#[test]
fn a_wrong_entry_is_refused_with_its_cause_and_a_store_sees_no_debts() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let delivery = enter(&stock, invoice(20, "A", "10.00")).await;
        stock.close("test", days_ago(10).date_naive()).await.expect("closed");
        let payment = [("do", "enter"), ("entry_kind", "payment"), ("amount", "5")];
        for (change, cause) in [
            (("amount", "0"), "above zero"),
            (("amount", "five"), "five"),
            (("day", "2026-05-15"), "closed"),
            (("day", "2026-07-01"), "future"),
            (("settles", "77"), "no such invoice"),
            (("entry_kind", "delivery"), "by its stock document"),
        ] {
            let page = admin.post(ACCOUNT, &[&[change], &payment[..]].concat()).await.expect_err(cause);
            assert!(between(&page, "role=\"alert\">", "</p>").contains(cause), "{cause}: {page}");
        }
        let void = format!("{ENTRIES}/{}/void", entry_of(&admin, delivery.id).await["id"]);
        admin.try_send_json(Method::POST, &void, &Value::Null).await.expect_err("it belongs to a document");
        assert_eq!(unpaid(&admin).await, ["A 10.00"]);

        let manager = user(&mut shop, "manager", Role::StoreAdmin, &["S1"]).await;
        for path in [ACCOUNT, ENTRIES, "/api/v1/reports/stock_debts"] {
            assert_eq!(status(&manager, path).await, 403, "{path}");
        }
        let analyst = user(&mut shop, "analyst", Role::HqAnalyst, &[]).await;
        assert_eq!(status(&analyst, ACCOUNT).await, 200);
        assert!(analyst.post(ACCOUNT, &payment).await.is_err());
        shop.close().await;
    });
}

#[test]
fn a_payment_is_voided_once_whoever_asks_again() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let colleague = user(&mut shop, "colleague", Role::HqAdmin, &[]).await;
        enter(&stock, invoice(5, "A", "100.00")).await;
        let payment = admin.send_json(Method::POST, ENTRIES, &json!({ "kind": "payment", "amount": "30.00" })).await;
        assert_eq!(cells(&admin, "/stock/debts?", &["owed"]).await, ["70.00"]);

        let void = format!("{ENTRIES}/{}/void", payment["id"]);
        for visitor in [&admin, &admin, &colleague] {
            visitor.send_json(Method::POST, &void, &Value::Null).await;
            assert_eq!(money(&admin.json(ENTRIES).await["closing"]), Money::from_minor(10_000));
        }
        shop.close().await;
    });
}
