//! The basic days that everything else builds on: sales, returns, cash counts, failing devices and nodes.

use domain::ids::{StoreId, TillId};
use sandbox::{FIXTURE, check, heads, in_system, parse, run};

#[test]
#[ignore = "slow"]
fn cash_sale_with_change() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"quantity","line":1,"quantity":"2"}
{"do":"scan","data":"4600000000022"}
{"do":"scan","data":"4600000000077","expect":{"due":"232.30"}}
{"do":"pay","tender":"cash","amount":"500.00","expect":{"receipt.total":"232.30","receipt.change":"267.70","receipt.sequence":1,"receipt.vat.0.amount":"20.49","receipt.vat.1.amount":"1.26","receipt.lines.0.amount":"179.80"}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"store"},"expect":{"rows.0.sales":"232.30","rows.0.receipts":1}}
"#,
    );
}

#[test]
fn quantity_before_and_after_the_line() {
    check(
        r#"
{"do":"keys","text":"3*4600000000046<Enter>","expect":{"due":"359.97"}}
{"do":"keys","text":"2*<Enter>","expect":{"due":"239.98"}}
{"do":"pay","tender":"cash","amount":"239.98","expect":{"receipt.total":"239.98","receipt.lines.0.quantity":"2"}}
"#,
    );
}

#[test]
fn a_weight_barcode_gives_the_quantity() {
    check(
        r#"
{"do":"scan","data":"2200123012500","expect":{"due":"162.38"}}
{"do":"pay","tender":"cash","amount":"162.38","expect":{"receipt.lines.0.quantity":"1.25","receipt.lines.0.vat":"14.76"}}
"#,
    );
}

#[test]
fn bad_check_digit_adds_nothing() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"scan","data":"2200123012501","expect":{"ok":false,"error.code":"bad_check_digit"}}
{"do":"pay","tender":"cash","amount":"89.90","expect":{"receipt.total":"89.90"}}
"#,
    );
}

#[test]
fn price_barcode_keeps_the_sum_of_the_label() {
    check(
        r#"
{"do":"scan","data":"2400456356122","expect":{"due":"356.12"}}
{"do":"pay","tender":"card","amount":"356.12","expect":{"receipt.total":"356.12","receipt.lines.0.quantity":"0.475","receipt.change":"0.00"}}
"#,
    );
}

#[test]
fn a_void_stays_visible_and_happens_once() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"quantity","line":1,"quantity":"2"}
{"do":"scan","data":"4600000000022"}
{"do":"scan","data":"4600000000077"}
{"do":"void","line":3,"expect":{"due":"225.30"}}
{"do":"void","line":3,"expect":{"ok":false}}
{"do":"void","line":1,"quantity":"3","expect":{"ok":false}}
{"do":"pay","tender":"cash","amount":"225.30","expect":{"receipt.total":"225.30","receipt.lines.2.voided":true}}
"#,
    );
}

#[test]
fn a_cancelled_receipt_spends_its_number() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"quantity","line":1,"quantity":"2"}
{"do":"scan","data":"4600000000022"}
{"do":"scan","data":"4600000000077"}
{"do":"cancel","expect":{"ok":false,"error.code":"asks_approval"}}
{"do":"cancel","approver":"9","approver_pin":"9999","expect":{"receipt.total":"232.30"}}
{"do":"scan","data":"4600000000015"}
{"do":"pay","tender":"cash","amount":"100.00","expect":{"receipt.sequence":2,"receipt.change":"10.10","receipt.fiscal.number":2}}
{"do":"x_report","expect":{"totals.cancelled_count":1,"totals.cancelled":"232.30","totals.sales":"89.90"}}
{"do":"settle"}
{"do":"report","name":"cancelled","expect":{"rows.0.total":"232.30","rows.0.approver":"9"}}
"#,
    );
}

#[test]
fn a_price_change_leaves_the_open_receipt_alone() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"item","code":"MILK","name":"Milk","price":"94.90","vat":"10","barcodes":["4600000000015"]}
{"do":"settle"}
{"do":"quantity","line":1,"quantity":"2","expect":{"due":"179.80"}}
{"do":"pay","tender":"cash","amount":"179.80","expect":{"receipt.total":"179.80"}}
{"do":"scan","data":"4600000000015","expect":{"due":"94.90"}}
{"do":"pay","tender":"cash","amount":"94.90"}
"#,
    );
}

#[test]
fn never_more_comes_back_than_was_sold() {
    check(
        r#"
{"do":"receipt","id":"sold","lines":[{"code":"CHOC","quantity":"3"}],"tenders":[{"tender":"cash","amount":"359.97"}]}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"2"}],"tender":"cash","expect":{"receipt.total":"239.98","receipt.kind":"return"}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"2"}],"tender":"cash","expect":{"ok":false}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"119.99"}}
{"do":"close_shift","counted":"5000.00","expect":{"over_short":"0.00","totals.returns":"359.97"}}
"#,
    );
}

#[test]
fn goods_come_back_at_another_till_of_the_store() {
    check(
        r#"
{"do":"receipt","id":"sold","lines":[{"code":"COFFEE","quantity":"1"}],"tenders":[{"tender":"cash","amount":"349.00"}]}
{"do":"settle"}
{"do":"open_shift","till":2,"operator":"1","pin":"1111","float":"1000.00"}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"349.00","receipt.vat.0.amount":"62.93"}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"till"},"expect":{"rows.0.net":"349.00","rows.1.net":"-349.00"}}
"#,
    );
}

#[test]
fn what_is_refused_leaves_the_till_selling() {
    check(
        r#"
{"do":"scan","data":"4099999999996","expect":{"ok":false,"error.code":"unknown_code"}}
{"do":"open_shift","operator":"1","pin":"1111","float":"0.00","expect":{"ok":false,"error.code":"shift_open"}}
{"do":"pay","tender":"cash","amount":"1.00","expect":{"ok":false}}
{"do":"scan","data":"4600000000015"}
{"do":"close_shift","counted":"0.00","expect":{"ok":false}}
{"do":"pay","tender":"cash","amount":"89.90","expect":{"receipt.total":"89.90"}}
"#,
    );
}

#[test]
fn the_fiscal_device_out_of_paper_holds_the_paid_receipt() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"device","device":"fiscal","fault":"paper_out"}
{"do":"pay","tender":"cash","amount":"100.00","expect":{"ok":false,"error.code":"waiting_for_fiscal"}}
{"do":"scan","data":"4600000000022","expect":{"ok":false}}
{"do":"device","device":"fiscal","fault":"none"}
{"do":"keys","text":"<Enter>","expect":{"receipt.total":"89.90","receipt.change":"10.10","receipt.fiscal.number":2}}
"#,
    );
}

#[test]
fn an_answer_lost_after_the_document_makes_no_second_one() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"device","device":"fiscal","fault":"no_answer_after_commit"}
{"do":"pay","tender":"cash","amount":"100.00","expect":{"receipt.total":"89.90","receipt.fiscal.number":2}}
{"do":"receipt","lines":[{"code":"BREAD","quantity":"1"}],"tenders":[{"tender":"cash","amount":"45.50"}],"expect":{"receipt.fiscal.number":3,"receipt.sequence":2}}
"#,
    );
}

#[test]
fn a_till_sells_for_days_with_its_store_away() {
    check(
        r#"
{"do":"link","between":["till","store"],"up":false}
{"do":"receipt","lines":[{"code":"MILK","quantity":"1"}],"tenders":[{"tender":"cash","amount":"89.90"}]}
{"do":"close_shift","at":"2026-06-01T22:00:00","counted":"5089.90","expect":{"over_short":"0.00"}}
{"do":"open_shift","at":"2026-06-02T08:00:00","operator":"1","pin":"1111","float":"0.00"}
{"do":"receipt","lines":[{"code":"BREAD","quantity":"2"}],"tenders":[{"tender":"cash","amount":"91.00"}]}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"day"},"expect":{"rows":[]}}
{"do":"link","between":["till","store"],"up":true}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"day"},"expect":{"rows.0.net":"89.90","rows.1.net":"91.00"}}
"#,
    );
}

#[test]
fn a_replaced_till_goes_on_after_the_last_number_and_names_what_is_missing() {
    const BEFORE: &str = r#"
{"do":"receipt","lines":[{"code":"MILK","quantity":"1"}],"tenders":[{"tender":"cash","amount":"100.00"}],"expect":{"receipt.sequence":1}}
{"do":"receipt","id":"sold","lines":[{"code":"CHOC","quantity":"2"}],"tenders":[{"tender":"card","amount":"239.98"}]}
{"do":"settle"}
{"do":"link","between":["till","store"],"up":false}
{"do":"receipt","lines":[{"code":"BREAD","quantity":"1"}],"tenders":[{"tender":"cash","amount":"45.50"}],"expect":{"receipt.sequence":3}}
{"do":"receipt","lines":[{"code":"BAG","quantity":"1"}],"tenders":[{"tender":"cash","amount":"7.00"}],"expect":{"receipt.sequence":4,"receipt.fiscal.number":5}}
"#;
    // The drawer has the float, 89.90, and 7.00 + 45.50 that nobody remembers: the count is 52.50 over.
    const AFTER: &str = r#"
{"do":"settle","store":"S1","till":1,"at":"2026-06-01T10:00:00+03:00"}
{"do":"sign_on","operator":"1","pin":"1111"}
{"do":"receipt","lines":[{"code":"MILK","quantity":"1"}],"tenders":[{"tender":"cash","amount":"89.90"}],"expect":{"receipt.sequence":5,"receipt.shift":1,"receipt.fiscal.number":6}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"card","expect":{"receipt.total":"119.99"}}
{"do":"settle"}
{"do":"report","name":"audit","args":{"kind":"receipt_missing"},"expect":{"rows.0.subject":"3","rows.0.amount":"45.50","rows.1.subject":"4","rows.1.amount":"7.00"}}
{"do":"close_shift","counted":"5232.30","expect":{"over_short":"52.50","totals.sales":"419.78","totals.returns":"119.99"}}
{"do":"settle"}
"#;
    in_system(async {
        let data = tempfile::tempdir().expect("a temporary folder");
        let (summary, _, mut runner) = run(data.path(), &format!("{FIXTURE}{BEFORE}")).await;
        assert!(summary.all_met());
        let store = StoreId::new("S1").expect("a code");
        let till = TillId(1);
        runner.chain().set_till_link(&store, till, true).await.expect("there is a till");
        runner.chain().lose_till(&store, till).await.expect("another machine starts");
        let mut out = Vec::new();
        let summary = runner.run(&parse(AFTER), &mut out, |_| {}).await.expect("no node fails");
        let told = String::from_utf8(out).expect("lines of JSON");
        let heads = heads(runner.chain(), &store, till).await;
        runner.into_chain().stop().await;
        assert!(summary.all_met(), "not as expected:\n{told}");
        assert!(heads[0].is_some() && heads[0] == heads[1] && heads[1] == heads[2], "{heads:?}");
    });
}
