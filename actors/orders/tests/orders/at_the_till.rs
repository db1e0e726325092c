//! What cashiers do with orders, also while lines are cut.

use messages::v1::receipt::Receipt;
use reqwest::Method;
use sandbox::shop::Shop;
use sandbox::{check, in_system};
use serde_json::json;

use super::{ORDERS, address, place, report, stocked_shop, text};

const TWO_COFFEES: &str = r#"
{"do":"open_shift","till":2,"operator":"2","pin":"2222","float":"5000.00"}
{"do":"sell","code":"COFFEE","quantity":"2"}
{"do":"place_order","id":"o","kind":"layaway","customer":{"name":"Ann Lee","phone":"+44 7700 900123"},"deposit":"200.00","expect":{"order.total":"698.00","due":"200.00"}}
{"do":"pay","tender":"cash","amount":"500.00","expect":{"receipt.change":"300.00","receipt.order.balance":"498.00"}}
{"do":"settle"}
"#;

#[test]
#[ignore = "slow"]
fn a_layaway_is_paid_in_parts_keeps_its_price_and_counts_as_sold_when_it_is_collected() {
    in_system(async {
        let (mut shop, stock, admin) = stocked_shop().await;
        let level = async |field: &str| {
            stock.catch_up().await.expect("posted");
            text(&admin.json("/api/v1/stock/levels?item=COFFEE").await["levels"][0], field).to_owned()
        };
        shop.run(TWO_COFFEES).await;
        shop.run(
            r#"{"do":"item","code":"COFFEE","name":"Coffee","price":"400.00","vat":"22"}
{"do":"find_order","till":1,"text":"07700 900123","expect":{"order.deposit":"200.00"}}
{"do":"deposit","order":"@o","amount":"498.01","expect":{"ok":false,"error.code":"deposit_too_large"}}
{"do":"deposit","order":"@o","amount":"100.00"}
{"do":"sell","code":"MILK","expect":{"ok":false,"error.code":"only_money"}}
{"do":"pay","tender":"card","amount":"100.00"}
{"do":"stock_check","data":"COFFEE","expect":{"stock.stores.0.on_hand":"5","stock.stores.0.reserved":"2"}}"#,
        )
        .await;
        assert!(shop.paper(2).contains("ОТЛОЖЕННЫЙ ТОВАР") && shop.paper(2).contains("Ann Lee"), "{}", shop.paper(2));
        assert_eq!([level("quantity").await, level("available").await], ["5", "3"]);
        assert_eq!(report(&admin, "sales?by=product", &["product"]).await, [""; 0], "a deposit is not revenue");

        shop.run(
            r#"{"do":"collect","order":"@o","goods":"scanned"}
{"do":"sell","code":"COFFEE","quantity":"3","expect":{"ok":false,"error.code":"more_than_ordered"}}
{"do":"sell","code":"COFFEE","expect":{"due":"349.00"}}
{"do":"pay","tender":"cash","amount":"349.00","expect":{"receipt.order.deposit":"300.00"}}
{"do":"settle"}
{"do":"collect","till":2,"order":"@o"}
{"do":"sell","code":"BAG","expect":{"due":"56.00"}}
{"do":"pay","tender":"cash","amount":"56.00","expect":{"receipt.total":"356.00","receipt.order.deposit":"0.00"}}
{"do":"collect","order":"@o","expect":{"ok":false,"error.code":"order_ended"}}
{"do":"close_shift","counted":"5256.00","expect":{"over_short":"0.00","totals.unsold.deposits":"200.00"}}
{"do":"close_shift","till":1,"counted":"5349.00","expect":{"over_short":"0.00"}}"#,
        )
        .await;
        assert_eq!([level("quantity").await, level("available").await], ["3", "3"]);
        assert_eq!(report(&admin, "sales?by=store", &["net"]).await, ["705.00"]);
        let columns = ["held_before", "paid_at_tills", "used_for_goods", "held_after"];
        assert_eq!(report(&admin, "orders_deposits?from=2026-06-01", &columns).await, ["0.00 300.00 300.00 0.00"]);
        let checks = admin.json("/api/v1/reports/reconcile?format=json").await;
        assert!(checks.as_array().expect("rows").iter().all(|row| row.to_string().contains("\"ok\"")), "{checks}");
        assert_eq!(shop.incidents().await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn a_till_that_is_cut_off_places_an_order_and_takes_its_deposit_but_hands_nothing_over() {
    check(
        r#"
{"do":"link","between":["till","store"],"up":false}
{"do":"sell","code":"CHOC"}
{"do":"place_order","id":"o","customer":{"name":"Ann"},"deposit":"50.00"}
{"do":"pay","tender":"cash","amount":"50.00"}
{"do":"collect","order":"@o","expect":{"ok":false,"error.code":"orders_unreachable"}}
{"do":"refund_deposit","order":"@o","expect":{"ok":false,"error.code":"orders_unreachable"}}
{"do":"link","between":["till","store"],"up":true}
{"do":"settle"}
{"do":"collect","order":"@o","expect":{"due":"69.99"}}
{"do":"link","between":["store","hq"],"up":false}
{"do":"pay","tender":"cash","amount":"69.99","expect":{"ok":false,"error.code":"orders_unreachable"}}
{"do":"link","between":["store","hq"],"up":true}
{"do":"settle"}
{"do":"pay","tender":"cash","amount":"69.99","expect":{"receipt.total":"119.99"}}
"#,
    );
}

#[test]
fn an_order_that_one_till_has_handed_over_unheard_is_refused_at_the_others() {
    check(&format!(
        r#"{TWO_COFFEES}
{{"do":"collect","till":1,"order":"@o"}}
{{"do":"refund_deposit","till":2,"order":"@o"}}
{{"do":"pay","till":1,"tender":"cash","amount":"100.00"}}
{{"do":"link","between":["till","store"],"up":false}}
{{"do":"crash","node":"till"}}
{{"do":"pay","tender":"cash","amount":"398.00","expect":{{"receipt.total":"698.00"}}}}
{{"do":"crash","node":"hq"}}
{{"do":"settle"}}
{{"do":"pay","till":2,"tender":"cash","amount":"200.00","expect":{{"ok":false,"error.code":"order_held"}}}}
{{"do":"link","till":1,"between":["till","store"],"up":true}}
{{"do":"settle"}}
{{"do":"pay","till":2,"tender":"cash","amount":"200.00","expect":{{"ok":false,"error.code":"order_changed"}}}}
{{"do":"cancel"}}
{{"do":"refund_deposit","order":"@o","expect":{{"ok":false,"error.code":"refund_over_deposit"}}}}
"#
    ));
}

#[test]
fn a_cancelled_order_pays_a_fee_and_the_rest_goes_back_the_way_it_came() {
    check(
        r#"
{"do":"item","code":"FEE","name":"Cancellation fee","price":"30.00","vat":"22","service":true}
{"do":"sell","code":"COFFEE"}
{"do":"place_order","id":"o","customer":{"name":"Ann"},"deposit":"100.00"}
{"do":"pay","tender":"card","amount":"100.00"}
{"do":"cancel_order","order":"@o","approver":"2","expect":{"order.status":"cancelled","order.to_refund":"100.00"}}
{"do":"deposit","order":"@o","amount":"1.00","expect":{"ok":false,"error.code":"order_ended"}}
{"do":"collect","order":"@o","goods":"scanned"}
{"do":"sell","code":"FEE","expect":{"due":"0.00"}}
{"do":"pay","tender":"cash","amount":"0","expect":{"receipt.tenders.0.tender":"prepaid","receipt.order.deposit":"70.00"}}
{"do":"refund_deposit","order":"@o","amount":"70.01","expect":{"ok":false,"error.code":"refund_over_deposit"}}
{"do":"refund_deposit","order":"@o","approver":"2"}
{"do":"pay","tender":"card","amount":"70.00","expect":{"receipt.kind":"return","receipt.order.deposit":"0.00"}}
{"do":"close_shift","counted":"5000.00","expect":{"over_short":"0.00"}}
"#,
    );
}

#[test]
fn a_deposit_has_its_tender_corrected_once_and_cannot_be_taken_back_as_a_return() {
    check(
        r#"
{"do":"sell","code":"COFFEE"}
{"do":"place_order","id":"o","customer":{"name":"Ann"},"deposit":"100.00"}
{"do":"pay","id":"paid","tender":"cash","amount":"100.00"}
{"do":"correct_tender","tender":"card","approver":"9","expect":{"receipt.tenders.0.tender":"card","returned.total":"100.00"}}
{"do":"find_order","text":"@o","expect":{"order.deposit":"100.00"}}
{"do":"correct_tender","sequence":2,"tender":"card","approver":"9","expect":{"error.code":"not_correctable"}}
{"do":"return","of":"@paid","lines":[],"tender":"cash","approver":"9","expect":{"error.code":"money_not_returned"}}
{"do":"collect","order":"@o"}
{"do":"pay","id":"sold","tender":"cash","amount":"249.00"}
{"do":"return","of":"@sold","lines":[],"tender":"card","approver":"9","expect":{"receipt.tenders.0.amount":"100.00"}}
{"do":"find_order","text":"@o","expect":{"order.status":"collected","order.deposit":"0.00"}}
{"do":"close_shift","counted":"5000.00","expect":{"over_short":"0.00"}}
"#,
    );
}

#[test]
fn a_deposit_that_is_used_and_refunded_is_corrected_whole_and_its_goods_go_back_to_the_right_tender() {
    check(
        r#"
{"do":"sell","code":"COFFEE"}
{"do":"place_order","id":"o","customer":{"name":"Ann"},"deposit":"100.00"}
{"do":"pay","tender":"cash","amount":"100.00"}
{"do":"refund_deposit","order":"@o","amount":"30.00","approver":"9"}
{"do":"pay","tender":"cash","amount":"30.00"}
{"do":"collect","order":"@o"}
{"do":"pay","id":"sold","tender":"cash","amount":"279.00"}
{"do":"correct_tender","sequence":2,"tender":"card","approver":"9","expect":{"receipt.tenders.0.tender":"card","returned.total":"100.00"}}
{"do":"find_order","text":"@o","expect":{"order.status":"collected","order.deposit":"0.00"}}
{"do":"return","of":"@sold","lines":[],"tender":"card","approver":"9","expect":{"receipt.tenders.0.tender":"card","receipt.tenders.0.amount":"70.00"}}
{"do":"close_shift","counted":"4970.00","expect":{"over_short":"0.00"}}
"#,
    );
}

#[test]
fn a_card_that_has_had_a_part_of_its_deposit_back_is_not_corrected() {
    check(
        r#"
{"do":"sell","code":"COFFEE"}
{"do":"place_order","id":"o","customer":{"name":"Ann"},"deposit":"100.00"}
{"do":"pay","tender":"card","amount":"100.00"}
{"do":"refund_deposit","order":"@o","amount":"30.00","approver":"9"}
{"do":"pay","tender":"card","amount":"30.00"}
{"do":"correct_tender","sequence":2,"tender":"cash","approver":"9","expect":{"error.code":"not_correctable"}}
"#,
    );
}

#[test]
fn a_quote_keeps_a_discount_until_its_day_and_another_store_only_takes_deposits() {
    check(
        r#"
{"do":"sell","code":"PASTE","quantity":"3"}
{"do":"discount","amount":"10.00","reason":"trade","approver":"9"}
{"do":"place_order","id":"q","kind":"quote","customer":{"name":"Ann"},"due":"2026-06-01","expect":{"order.total":"290.00","order.lines.0.reserved":"0"}}
{"do":"sell","code":"PASTE"}
{"do":"place_order","id":"late","kind":"quote","customer":{"name":"Bob"},"due":"2026-06-01"}
{"do":"settle"}
{"do":"open_shift","store":"S2","till":1,"operator":"2","pin":"2222","float":"0"}
{"do":"collect","order":"@q","expect":{"ok":false,"error.code":"order_elsewhere"}}
{"do":"deposit","order":"@q","amount":"10.00"}
{"do":"pay","tender":"cash","amount":"10.00"}
{"do":"settle"}
{"do":"collect","store":"S1","till":1,"at":"2026-06-02T08:00:00+03:00","order":"@late","expect":{"ok":false,"error.code":"quote_expired"}}
{"do":"collect","order":"@q","goods":"scanned"}
{"do":"sell","code":"PASTE","expect":{"due":"86.67"}}
{"do":"pay","tender":"cash","amount":"86.67"}
{"do":"collect","order":"@q","expect":{"due":"193.33"}}
"#,
    );
}

#[test]
fn training_leaves_orders_alone() {
    in_system(async {
        let mut shop = Shop::open().await;
        shop.run(TWO_COFFEES).await;
        shop.run(
            r#"{"do":"train","on":true}
{"do":"open_shift","operator":"2","pin":"2222","float":"0"}
{"do":"collect","order":"@o","expect":{"ok":false,"error.code":"orders_unreachable"}}
{"do":"cancel_order","order":"@o","expect":{"ok":false}}
{"do":"sell","code":"MILK"}
{"do":"place_order","customer":{"name":"Trainee"}}
{"do":"train","on":false}"#,
        )
        .await;
        let orders = shop.visitor("admin").await.json(ORDERS).await;
        assert_eq!(
            (orders["orders"].as_array().map(Vec::len), text(&orders["orders"][0], "status")),
            (Some(1), "open")
        );
        shop.close().await;
    });
}

/// The first three have the numbers of Odoo's tests of down payments, and the last has those of ERPNext's.
#[test]
#[ignore = "slow"]
fn advances_agree_with_odoo_and_erpnext() {
    in_system(async {
        let mut shop = Shop::empty(async |options| options.has_fiscal_devices = false).await;
        shop.run(
            r#"{"do":"settings","store":"S1","till":1,"at":"2026-06-01T09:00:00+03:00","section":"tax","value":{"price_vat":"added","classes":[{"id":"both","name":"Both","taxes":[{"name":"A","rate":"15"},{"name":"B","rate":"10"}]},{"id":"a","name":"A","taxes":[{"name":"A","rate":"15"}]},{"id":"b","name":"B","taxes":[{"name":"B","rate":"10"}]},{"id":"free","name":"Free","taxes":[]}]}}
{"do":"item","code":"BOTH","name":"Both","price":"100.00","tax_class":"both"}
{"do":"item","code":"A","name":"A","price":"100.00","tax_class":"a"}
{"do":"item","code":"B","name":"B","price":"100.00","tax_class":"b"}
{"do":"item","code":"FREE","name":"Free","price":"100.00","tax_class":"free"}
{"do":"open_shift","operator":"1","float":"0"}"#,
        )
        .await;
        let admin = shop.visitor("admin").await;
        let cases: [(&[&str], &[&str], [&str; 3]); 3] = [
            (&["BOTH", "B", "B", "FREE"], &["445.00"], ["890.00", "445.00", "90.00"]),
            (&["A"], &["57.50", "57.50"], ["230.00", "115.00", "30.00"]),
            (&["A", "B", "B", "B"], &["222.50"], ["890.00", "667.50", "90.00"]),
        ];
        for (items, deposits, [total, left, tax]) in cases {
            let order =
                place(&admin, items.iter().map(|item| json!({ "item": item, "quantity": "2" })).collect()).await;
            assert_eq!(order["total"], total);
            let number = text(&order, "number");
            for amount in deposits {
                let deposit = json!({ "do": "deposit", "order": number, "amount": amount });
                shop.run(&format!("{deposit}\n{}", json!({ "do": "pay", "tender": "cash", "amount": amount }))).await;
            }
            let collect = json!({ "do": "collect", "order": number, "expect": { "due": left } });
            let paid =
                shop.run(&format!("{collect}\n{}", json!({ "do": "pay", "tender": "cash", "amount": left }))).await;
            let receipt: Receipt = {
                let mut receipt = paid["receipt"].clone();
                receipt["points"].take();
                serde_json::from_value(receipt).expect("a receipt")
            };
            assert_eq!([receipt.total.to_string(), receipt.tax_summary().added().to_string()], [total, tax]);
        }

        let order = place(&admin, json!([{ "item": "FREE", "quantity": "10" }])).await;
        let payment = json!({ "amount": "1000.00", "reference": "1" });
        let paid = admin.send_json(Method::POST, &format!("{}/deposits", address(&order)), &payment).await;
        assert_eq!([text(&paid, "deposit"), text(&paid, "balance")], ["1000.00", "0.00"]);
        let refunded = admin.send_json(Method::POST, &format!("{}/refunds", address(&order)), &payment).await;
        assert_eq!([text(&refunded, "deposit"), text(&refunded, "balance")], ["0.00", "1000.00"]);
        shop.close().await;
    });
}

#[test]
fn a_cashier_places_finds_pays_and_hands_over_a_layaway_by_keys_alone() {
    check(
        r#"
{"do":"keys","text":"4600000000039<Enter><F11>3Ann Lee<Enter>07700900123<Enter>30.06.2026<Enter>100<Enter>"}
{"do":"keys","text":"<+>","expect":{"receipt.order.deposit":"100.00"}}
{"do":"keys","text":"<F11>107700900123<Enter>","expect":{"order.due":"2026-06-30","order.customer.name":"Ann Lee"}}
{"do":"keys","text":"349<Enter><F2>","expect":{"receipt.order.balance":"200.00"}}
{"do":"keys","text":"<F11>1ann<Enter>1<+><+>","expect":{"receipt.total":"349.00","receipt.order.amount":"149.00"}}
{"do":"close_shift","counted":"5300.00","expect":{"over_short":"0.00"}}
"#,
    );
}

#[test]
fn returned_goods_go_back_to_the_card_that_paid_their_deposit() {
    check(
        r#"
{"do":"sell","code":"PASTE","quantity":"3"}
{"do":"place_order","id":"o","customer":{"name":"Ann"},"deposit":"150.00"}
{"do":"pay","tender":"card","amount":"150.00"}
{"do":"deposit","order":"@o","amount":"30.00"}
{"do":"pay","tender":"cash","amount":"30.00"}
{"do":"collect","order":"@o","goods":"scanned"}
{"do":"sell","code":"PASTE"}
{"do":"pay","id":"first","tender":"cash","amount":"0"}
{"do":"collect","order":"@o"}
{"do":"pay","id":"rest","tender":"cash","amount":"120.00"}
{"do":"return","of":"@first","lines":[],"tender":"card","expect":{"receipt.tenders.0.tender":"card","receipt.tenders.0.amount":"100.00"}}
{"do":"return","of":"@rest","lines":[],"tender":"card","expect":{"receipt.tenders.0.amount":"50.00","receipt.tenders.1.amount":"150.00"}}
{"do":"close_shift","counted":"5000.00","expect":{"over_short":"0.00"}}
"#,
    );
}

#[test]
fn a_customer_who_was_exempt_from_tax_at_the_order_is_so_at_the_collection() {
    check(
        r#"
{"do":"sell","code":"PASTE"}
{"do":"exempt","reason":"Embassy 44","approver":"9","expect":{"due":"81.97"}}
{"do":"place_order","id":"o","customer":{"name":"Ann"},"deposit":"81.97","expect":{"order.total":"81.97"}}
{"do":"pay","tender":"cash","amount":"81.97"}
{"do":"collect","order":"@o","expect":{"due":"0.00"}}
{"do":"pay","tender":"cash","amount":"0","expect":{"receipt.total":"81.97","receipt.order.deposit":"0.00","receipt.tax.exemption.reason":"Embassy 44"}}
"#,
    );
}
