//! Promotions at a real till: sets, thresholds, conflicts, times, tenders, returns.

use sandbox::{check, check_and};

const THREE_FOR_TWO: &str = r#"
{"do":"promotion","id":1,"name":"3 for 2","goods":{"items":["CHOC","PASTE","SHAMPOO"]},"offer":{"x_for_y":{"count":3,"paid":2}}}
{"do":"sell","code":"CHOC"}
{"do":"sell","code":"PASTE","expect":{"due":"219.99"}}
{"do":"sell","code":"SHAMPOO","expect":{"due":"378.99"}}
{"do":"pay","id":"sold","tender":"cash","amount":"378.99","expect":{"receipt.lines.0.off":[{"by":{"promotion":1},"amount":"25.05"}],"receipt.lines.1.discount":"20.88","receipt.lines.2.discount":"54.07","receipt.lines.0.amount":"94.94","receipt.lines.1.amount":"79.12","receipt.lines.2.amount":"204.93","receipt.total":"378.99","receipt.vat.0.amount":"68.34"}}
"#;

#[test]
fn the_free_one_of_three_is_spread_and_no_line_is_zero_at_the_fiscal_device() {
    check_and(&format!(r#"{THREE_FOR_TWO}{{"do":"reprint","sequence":1}}"#), async |chain| {
        let (store, till) = chain.tills().remove(0);
        let documents = chain.emulator(&store, till).expect("a device").documents();
        let amounts: Vec<String> =
            documents.iter().flat_map(|it| &it.lines).map(|line| line.amount.to_string()).collect();
        assert_eq!(amounts, ["94.94", "79.12", "204.93"]);
        let paper = chain.emulated_devices(&store, till).expect("a till").printer.paper();
        assert_eq!(paper.iter().filter(|row| row.trim() == "3 for 2").count(), 3, "{paper:#?}");
    });
}

#[test]
fn a_part_of_a_set_comes_back_as_it_was_paid() {
    check(&format!(
        r#"{THREE_FOR_TWO}
{{"do":"return","of":"@sold","lines":[{{"line":3,"quantity":"1"}}],"tender":"cash","expect":{{"receipt.total":"204.93","receipt.vat.0.amount":"36.95"}}}}
{{"do":"return","of":"@sold","lines":[],"tender":"cash","expect":{{"receipt.lines.0.amount":"94.94","receipt.lines.1.amount":"79.12"}}}}
{{"do":"settle"}}
{{"do":"report","name":"sales","args":{{"by":"store"}},"expect":{{"rows.0.returns":"378.99"}}}}
"#
    ));
}

#[test]
fn or_what_is_kept_is_priced_again_and_no_more_is_refunded_than_was_paid() {
    check(&format!(
        r#"{{"do":"settings","section":"sale","value":{{"returns_reprice":true}}}}{THREE_FOR_TWO}
{{"do":"end_promotion","number":1}}
{{"do":"return","of":"@sold","lines":[{{"line":3,"quantity":"1"}}],"tender":"cash","expect":{{"receipt.total":"159.00"}}}}
{{"do":"return","of":"@sold","lines":[{{"line":2,"quantity":"1"}}],"tender":"cash","expect":{{"receipt.total":"100.00"}}}}
{{"do":"return","of":"@sold","lines":[],"tender":"cash","expect":{{"receipt.total":"119.99"}}}}
{{"do":"promotion","name":"20 % from 1,000","offer":{{"threshold":[{{"from":"1000","percent":"20"}}]}}}}
{{"do":"sell","code":"PASTE","quantity":"10"}}
{{"do":"pay","id":"ten","tender":"cash","amount":"800.00","expect":{{"change":"0.00"}}}}
{{"do":"return","of":"@ten","lines":[{{"line":1,"quantity":"1"}}],"tender":"cash","expect":{{"receipt.total":"0.00"}}}}
{{"do":"return","of":"@ten","lines":[{{"line":1,"quantity":"4"}}],"tender":"cash","expect":{{"receipt.total":"300.00"}}}}
{{"do":"return","of":"@ten","lines":[],"tender":"cash","expect":{{"receipt.total":"500.00"}}}}
{{"do":"settle"}}
{{"do":"report","name":"sales","args":{{"by":"store"}},"expect":{{"rows.0.net":"0.00"}}}}
"#
    ));
}

#[test]
fn a_kit_and_three_for_a_hundred() {
    check(
        r#"
{"do":"item","code":"YOGHURT","price":"39.90","vat":"10"}
{"do":"promotion","name":"Kit","offer":{"kit":{"by":{"price":"399.00"},"parts":[{"goods":{"items":["COFFEE"]},"count":1},{"goods":{"items":["CHOC"]},"count":1}]}}}
{"do":"promotion","name":"3 for 100","goods":{"items":["YOGHURT"]},"offer":{"mix":{"count":3,"by":{"price":"100.00"}}}}
{"do":"receipt","lines":[{"code":"COFFEE","quantity":"1"},{"code":"CHOC","quantity":"1"}],"tenders":[{"tender":"cash","amount":"399.00"}],"expect":{"receipt.lines.0.discount":"52.08","receipt.lines.1.discount":"17.91","receipt.lines.0.amount":"296.92","receipt.lines.1.amount":"102.08"}}
{"do":"sell","code":"YOGHURT","quantity":"2"}
{"do":"quantity","line":1,"quantity":"3","expect":{"due":"100.00"}}
{"do":"pay","id":"sold","tender":"cash","amount":"100.00"}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"33.33"}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"33.33"}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"33.34"}}
"#,
    );
}

#[test]
fn a_threshold_counts_all_goods_and_reduces_those_that_allow_it() {
    check(
        r#"
{"do":"promotion","name":"5 % from 1,000","offer":{"threshold":[{"from":"1000","percent":"5"}]},"combine":"stack"}
{"do":"sell","code":"COFFEE","quantity":"2"}
{"do":"sell","code":"SHAMPOO"}
{"do":"sell","code":"BEER","quantity":"2","expect":{"error.code":"asks_age"}}
{"do":"answer","old_enough":true,"expect":{"due":"1107.15"}}
{"do":"explain","expect":{"explained.lines.0.discount":"34.90","explained.lines.1.discount":"12.95","explained.considered.1.verdict":"not_discountable","explained.considered.1.lines":[3]}}
{"do":"void","line":2,"approver":"9","expect":{"due":"896.00"}}
"#,
    );
}

#[test]
fn the_best_price_wins_and_says_so_down_to_the_least_price() {
    check(
        r#"
{"do":"promotion","id":1,"name":"A","goods":{"items":["COFFEE"]},"offer":{"off":{"percent":"10"}}}
{"do":"promotion","id":2,"name":"B","goods":{"items":["COFFEE"]},"offer":{"price":"299.00"},"combine":"exclusive"}
{"do":"sell","code":"COFFEE"}
{"do":"pay","tender":"cash","amount":"299.00","expect":{"receipt.total":"299.00","receipt.promotions.considered.1":{"promotion":1,"name":"A","verdict":{"worse":{"than":2}},"lines":[1]}}}
{"do":"prices","name":"Least","kind":"least","rows":[{"item":"COFFEE","price":"320.00"}]}
{"do":"sell","code":"COFFEE","expect":{"due":"320.00"}}
"#,
    );
}

#[test]
fn a_happy_hour_ends_by_the_time_of_the_receipt_or_of_each_line() {
    for (line_time, total) in [(false, "160.00"), (true, "180.00")] {
        check(&format!(
            r#"
{{"do":"promotion","name":"Happy hour","offer":{{"off":{{"percent":"20"}}}},"when":"hours 18:00-20:00","line_time":{line_time}}}
{{"do":"sell","code":"PASTE","at":"2026-06-01T19:59:50"}}
{{"do":"sell","code":"PASTE","at":"2026-06-01T20:00:05"}}
{{"do":"pay","tender":"cash","amount":"200.00","at":"2026-06-01T20:01:00","expect":{{"receipt.total":"{total}"}}}}
{{"do":"sell","code":"PASTE","expect":{{"due":"100.00"}}}}
"#
        ));
    }
}

#[test]
fn an_open_receipt_keeps_its_promotions_and_a_crash_or_a_parking_does_not_lose_them() {
    check(
        r#"
{"do":"promotion","id":1,"name":"Summer","offer":{"off":{"percent":"10"}},"when":"code summer"}
{"do":"scan","data":"WINTER","expect":{"error.code":"unknown_code"}}
{"do":"scan","data":"Summer","expect":{"promotion":"Summer"}}
{"do":"scan","data":"SUMMER","expect":{"error.code":"coupon_twice"}}
{"do":"sell","code":"PASTE","expect":{"due":"90.00"}}
{"do":"crash","node":"till"}
{"do":"sell","code":"PASTE","expect":{"due":"180.00"}}
{"do":"park"}
{"do":"recall","expect":{"due":"180.00"}}
{"do":"end_promotion","number":1}
{"do":"promotion","name":"Half","offer":{"off":{"percent":"50"}}}
{"do":"sell","code":"PASTE","expect":{"due":"270.00"}}
{"do":"pay","tender":"cash","amount":"270.00"}
{"do":"scan","data":"summer","expect":{"error.code":"coupon_not_now"}}
{"do":"sell","code":"PASTE","expect":{"due":"50.00"}}
"#,
    );
}

#[test]
fn a_cashier_discounts_what_promotions_leave_and_a_changed_price_takes_none() {
    check(
        r#"
{"do":"promotion","id":1,"name":"Half","offer":{"off":{"percent":"50"}}}
{"do":"sell","code":"PASTE"}
{"do":"discount","percent":"5","expect":{"due":"47.50"}}
{"do":"quantity","line":1,"quantity":"2","expect":{"due":"95.00"}}
{"do":"sell","code":"SHAMPOO"}
{"do":"price","line":2,"price":"200.00","approver":"9","expect":{"due":"285.00"}}
{"do":"pay","tender":"cash","amount":"285.00","expect":{"receipt.lines.0.off":[{"by":{"promotion":1},"amount":"100.00"},{"by":"hand","amount":"5.00"}]}}
{"do":"correct_tender","tender":"card","approver":"9","expect":{"receipt.total":"285.00","receipt.lines.0.off.0.amount":"100.00"}}
"#,
    );
}

#[test]
fn a_tender_or_points_make_it_cheaper_only_if_the_customer_pays_so() {
    check(
        r#"
{"do":"settings","section":"loyalty","value":{"programmes":[{"asset":1,"name":"Points","from":"2026-01-01"}]}}
{"do":"account","card":"7000000001","opening":{"points":"500"}}
{"do":"promotion","name":"By card","offer":{"threshold":[{"from":"0","percent":"5"}]},"when":"tender card","combine":"stack"}
{"do":"promotion","name":"For points","goods":{"items":["COFFEE"]},"offer":{"price":"250.00"},"when":"points 50"}
{"do":"sell","code":"PASTE","quantity":"2","expect":{"due":"200.00"}}
{"do":"device","device":"terminal","fault":"declined"}
{"do":"pay","tender":"card","amount":"200.00","expect":{"ok":false}}
{"do":"device","device":"terminal","fault":"none"}
{"do":"explain","expect":{"explained.lines.0.amount":"200.00"}}
{"do":"pay","tender":"card","amount":"200.00","expect":{"receipt.total":"190.00","receipt.tenders.0.amount":"190.00"}}
{"do":"sell","code":"PASTE","quantity":"2"}
{"do":"pay","tender":"card","amount":"100.00","expect":{"due":"100.00"}}
{"do":"pay","tender":"cash","amount":"100.00","expect":{"receipt.total":"200.00"}}
{"do":"sell","code":"COFFEE"}
{"do":"card","number":"7000000001"}
{"do":"burn","points":"49","expect":{"due":"300.00"}}
{"do":"give_back"}
{"do":"burn","points":"50","expect":{"due":"200.00"}}
{"do":"give_back","expect":{"due":"349.00"}}
"#,
    );
}

#[test]
fn goods_are_marked_down_by_the_date_in_their_code_also_with_vat_on_top() {
    check(
        r#"
{"do":"settings","section":"tax","value":{"price_vat":"added"}}
{"do":"promotion","name":"Last day","offer":{"off":{"percent":"30"}},"when":"expires 1"}
{"do":"scan","data":"]C1010460000000013817260603","expect":{"due":"122.00"}}
{"do":"scan","data":"]C1010460000000013817260602","expect":{"due":"207.40"}}
{"do":"pay","tender":"cash","amount":"207.40","expect":{"receipt.lines.1.facts.expires":"2026-06-02","change":"0.00"}}
"#,
    );
}
