//! The till's own rules for a self-checkout, whatever its screen sends.

use sandbox::check;

#[test]
fn an_age_check_holds_up_the_payment_even_across_a_restart() {
    check(
        r#"
{"do":"self_scan","data":"4600000000091"}
{"do":"device","device":"scale","fault":"weight:0.500"}
{"do":"self_pick","code":"APPLE","expect":{"due":"163.95"}}
{"do":"crash","node":"till"}
{"do":"self_pay","expect":{"ok":false,"error.code":"age_not_checked"}}
{"do":"pay","tender":"cash","amount":"163.95","expect":{"ok":false,"error.code":"asks_age"}}
{"do":"attend","operator":"2","pin":"0000","task":{"confirm_age":{"years":18}},"expect":{"ok":false,"error.code":"wrong_pin"}}
{"do":"attend","operator":"2","pin":"2222","task":{"confirm_age":{"years":16}}}
{"do":"self_pay","expect":{"ok":false,"error.code":"age_not_checked"}}
{"do":"attend","operator":"card-of-pavel","task":{"confirm_age":{"years":18}}}
{"do":"self_pay","expect":{"receipt.total":"163.95","receipt.tenders.0.tender":"card"}}
{"do":"self_scan","data":"4600000000091"}
{"do":"self_pay","expect":{"ok":false,"error.code":"age_not_checked"}}
{"do":"settle"}
{"do":"report","name":"audit","args":{"kind":"approved"},"expect":{"rows.0.approver":"2"}}
"#,
    );
}

#[test]
#[ignore = "slow"]
fn a_buyer_who_is_too_young_keeps_the_other_goods() {
    check(
        r#"
{"do":"self_scan","data":"4600000000091"}
{"do":"self_scan","data":"4600000000015"}
{"do":"self_scan","data":"4600000000091"}
{"do":"attend","operator":"1","pin":"1111","task":"refuse_age"}
{"do":"self_pay","expect":{"receipt.total":"89.90"}}
"#,
    );
}

#[test]
fn a_void_over_the_limit_needs_an_attendant_who_is_a_supervisor() {
    check(
        r#"
{"do":"item","code":"TV","name":"Television","price":"3000.00","vat":"22"}
{"do":"self_pick","code":"TV"}
{"do":"self_pick","code":"BAG"}
{"do":"attend","operator":"1","pin":"1111","task":{"void":{"line":1}},"expect":{"ok":false}}
{"do":"attend","operator":"9","pin":"9999","task":{"void":{"line":1}}}
{"do":"self_pay","expect":{"receipt.total":"7.00"}}
"#,
    );
}

#[test]
fn an_attendant_who_takes_over_has_their_own_rights() {
    check(
        r#"
{"do":"attend","operator":"9","pin":"9999","task":"take_over"}
{"do":"self_pick","code":"COFFEE"}
{"do":"discount","line":1,"percent":"20"}
{"do":"attend","operator":"1","pin":"1111","task":"take_over"}
{"do":"discount","line":1,"percent":"30","expect":{"ok":false,"error.code":"asks_approval"}}
"#,
    );
}

#[test]
#[ignore = "slow"]
fn a_sale_that_was_left_is_cancelled_without_a_right_unless_it_is_partly_paid() {
    check(
        r#"
{"do":"self_scan","data":"4600000000091"}
{"do":"attend","operator":"2","pin":"2222","task":{"confirm_age":{"years":18}}}
{"do":"self_abandon"}
{"do":"self_scan","data":"4600000000091"}
{"do":"self_pay","expect":{"ok":false,"error.code":"age_not_checked"}}
{"do":"attend","operator":"2","pin":"2222","task":{"confirm_age":{"years":18}}}
{"do":"pay","tender":"card","amount":"50.00"}
{"do":"self_abandon","expect":{"ok":false,"error.code":"payment_begun"}}
{"do":"settle"}
{"do":"report","name":"cancelled","expect":{"rows.0.total":"99.00","rows.1":null}}
"#,
    );
}
