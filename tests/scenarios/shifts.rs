//! Shifts: cash counts, differences, shifts that nobody closed, training, and reconciliation.

use domain::ids::{StoreId, TillId};
use sandbox::{check, check_and};

#[test]
fn the_count_says_over_and_short() {
    check(
        r#"
{"do":"settings","section":"cash","value":{"blind_count":true,"difference_max":"30.00"}}
{"do":"sell","code":"ANY","price":"48730.00","quantity":"1","vat":"22"}
{"do":"pay","tender":"cash","amount":"48730.00"}
{"do":"receipt","kind":"return","of":null,"lines":[{"code":"ANY","name":"Any","quantity":"1","price":"830.00","vat":"22"}],"tenders":[{"tender":"cash","amount":"830.00"}]}
{"do":"cash_out","amount":"20000.00","reason":"to the safe","kind":"pickup"}
{"do":"x_report","expect":{"ok":false,"error.code":"asks_approval"}}
{"do":"decline"}
{"do":"count","counted":{"5000":3,"2000":2,"1000":7,"500":9,"200":4,"100":11,"50":6,"10":12,"5":3,"2":4,"1":7},"expect":{"over_short":null}}
{"do":"close_shift","counted":{"5000":3,"2000":2,"1000":7,"500":9,"200":4,"100":11,"50":6,"10":12,"5":3,"2":4,"1":7},"expect":{"ok":false,"error.code":"asks_approval"}}
{"do":"approve","operator":"2","pin":"2222","reason":"found later","expect":{"over_short":"-50.00","totals.cash_expected":"32900.00"}}
{"do":"settle"}
{"do":"report","name":"shifts","expect":{"rows.0.over_short":"-50.00"}}
"#,
    );
}

#[test]
fn a_forgotten_shift_is_closed_with_one_word() {
    check(
        r#"
{"do":"scan","data":"4600000000015"}
{"do":"park","name":"tomorrow"}
{"do":"scan","data":"4600000000015"}
{"do":"pay","tender":"cash","amount":"89.90"}
{"do":"close_shift","expect":{"ok":false,"error.code":"not_counted"}}
{"do":"scan","at":"2026-06-02T09:02:00","data":"4600000000015","expect":{"ok":false,"error.code":"shift_expired"}}
{"do":"close_shift","expect":{"totals.business_day":"2026-06-01","totals.sales":"89.90"}}
{"do":"open_shift","operator":"1","pin":"1111","float":"0.00"}
{"do":"recall","expect":{"due":"89.90"}}
{"do":"pay","tender":"cash","amount":"89.90","expect":{"receipt.business_day":"2026-06-02"}}
"#,
    );
}

#[test]
fn the_store_keeps_the_business_day() {
    check(
        r#"
{"do":"settle","at":"2026-06-01T22:00:00"}
{"do":"open_shift","till":2,"at":"2026-06-02T00:30:00","operator":"2","pin":"2222","float":"0.00"}
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90","expect":{"receipt.business_day":"2026-06-01"}}
"#,
    );
}

#[test]
fn tills_that_are_cashed_up_in_turn_do_not_stop_the_day() {
    check(
        r#"
{"do":"open_shift","till":2,"at":"2026-06-01T22:00:00","operator":"2","pin":"2222","float":"0.00"}
{"do":"settle"}
{"do":"close_shift","till":1,"counted":"5000.00"}
{"do":"open_shift","at":"2026-06-02T05:00:00","operator":"1","pin":"1111","float":"0.00"}
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90","expect":{"receipt.business_day":"2026-06-01"}}
{"do":"sell","at":"2026-06-02T16:00:00","code":"MILK"}
{"do":"pay","tender":"card","amount":"89.90","expect":{"receipt.business_day":"2026-06-02"}}
{"do":"close_shift","till":2,"counted":"0.00"}
{"do":"settle"}
{"do":"open_shift","operator":"2","pin":"2222","float":"0.00"}
{"do":"close_shift","counted":"0.00","expect":{"totals.business_day":"2026-06-02"}}
{"do":"close_shift","till":1,"counted":"89.90","expect":{"totals.business_day":"2026-06-01"}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"day"},"expect":{"rows.0.net":"89.90","rows.1.day":"2026-06-02","rows.1.net":"89.90"}}
{"do":"report","name":"four_way","args":{"to":"2026-06-01","only":"differences"},"expect":{"rows":[]}}
"#,
    );
}

#[test]
fn training_leaves_nothing() {
    let store = StoreId::new("S1").expect("a store");
    check_and(
        r#"
{"do":"train","on":true}
{"do":"open_shift","operator":"1","pin":"1111","float":"100.00"}
{"do":"scan","data":"4600000000015"}
{"do":"pay","tender":"card","amount":"89.90","expect":{"receipt.sequence":1,"receipt.fiscal.number":2}}
{"do":"reprint"}
{"do":"scan","data":"4600000000022"}
{"do":"park","name":"left over"}
{"do":"train","on":false}
{"do":"recall","expect":{"ok":false,"error.code":"nothing_parked"}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"store"},"expect":{"rows":[]}}
{"do":"scan","data":"4600000000015"}
{"do":"pay","tender":"cash","amount":"89.90","expect":{"receipt.sequence":1,"receipt.fiscal.number":2}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"store"},"expect":{"rows.0.receipts":1,"rows.0.net":"89.90"}}
"#,
        async |chain| {
            let desk = chain.emulated_devices(&store, TillId(1)).expect("a till");
            assert!(desk.card_terminal.charges().is_empty(), "the real terminal was not asked");
            let documents = chain.emulator(&store, TillId(1)).expect("a till").documents();
            assert_eq!(documents.len(), 2, "the opening of the shift and one sale: {documents:?}");
            let paper = desk.printer.paper().join("\n");
            assert!(paper.contains("УЧЕБНЫЙ"), "{paper}");
        },
    );
}

/// Points that expire today are valid until the day has ended in Moscow, hours after Vladivostok and Yekaterinburg.
#[test]
#[ignore = "slow"]
fn a_day_ends_in_three_zones_one_after_the_other() {
    check(
        r#"
{"do":"settings","section":"loyalty","value":{"programmes":[{"asset":1,"name":"Points of the day","from":"2026-01-01","campaigns":[{"id":1,"name":"Today"}],"earn":[{"name":"A point for 10","campaign":1,"give":{"per_step":{"step":"10","points":"1"}}}],"expiry":{"after_days":0}}]}}
{"do":"account","card":"2900000000018","name":"Anna","opening":{"points":"0"}}
{"do":"open_shift","store":"S2","till":1,"at":"2026-06-01T17:00:00+10:00","operator":"2","pin":"2222","float":"0.00"}
{"do":"open_shift","store":"S3","till":1,"at":"2026-06-01T12:10:00+05:00","operator":"2","pin":"2222","float":"0.00"}
{"do":"card","store":"S1","till":1,"at":"2026-06-01T10:30:00+03:00","number":"2900000000018"}
{"do":"sell","code":"ANY","price":"1000.00","quantity":"1","vat":"22"}
{"do":"pay","tender":"cash","amount":"1000.00","expect":{"receipt.points.earned":"100"}}
{"do":"settle"}
{"do":"sell","store":"S2","till":1,"at":"2026-06-01T23:50:00+10:00","code":"ANY","price":"10.00","quantity":"1","vat":"22"}
{"do":"pay","tender":"cash","amount":"10.00","expect":{"receipt.business_day":"2026-06-01"}}
{"do":"close_shift","counted":"10.00","expect":{"over_short":"0.00"}}
{"do":"settle"}
{"do":"open_shift","at":"2026-06-02T00:10:00+10:00","operator":"2","pin":"2222","float":"0.00"}
{"do":"sell","code":"ANY","price":"20.00","quantity":"1","vat":"22"}
{"do":"pay","tender":"cash","amount":"20.00","expect":{"receipt.business_day":"2026-06-02"}}
{"do":"sell","store":"S3","till":1,"at":"2026-06-01T23:50:00+05:00","code":"ANY","price":"40.00","quantity":"1","vat":"22"}
{"do":"pay","tender":"cash","amount":"40.00","expect":{"receipt.business_day":"2026-06-01"}}
{"do":"settle"}
{"do":"card","store":"S1","till":1,"at":"2026-06-01T23:30:00+03:00","number":"2900000000018"}
{"do":"sell","code":"ANY","price":"80.00","quantity":"1","vat":"22"}
{"do":"burn","points":"50"}
{"do":"pay","tender":"cash","amount":"30.00","expect":{"receipt.points.burned":"50"}}
{"do":"close_shift","counted":"6030.00","expect":{"over_short":"0.00"}}
{"do":"settle"}
{"do":"open_shift","at":"2026-06-02T00:20:00+03:00","operator":"1","pin":"1111","float":"0.00"}
{"do":"card","number":"2900000000018"}
{"do":"sell","code":"ANY","price":"160.00","quantity":"1","vat":"22"}
{"do":"burn","points":"50","expect":{"ok":false}}
{"do":"pay","tender":"cash","amount":"160.00","expect":{"receipt.business_day":"2026-06-02"}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"day"},"expect":{"rows.0.day":"2026-06-01","rows.0.net":"1080.00","rows.1.day":"2026-06-02","rows.1.net":"180.00"}}
"#,
    );
}
