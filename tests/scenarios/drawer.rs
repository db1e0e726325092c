//! Why the drawer is short: the likely causes of a difference, and their corrections.

mod slips;

use sandbox::shop::Shop;
use sandbox::{check, in_system};

#[test]
fn change_for_the_wrong_note_names_its_receipt() {
    check(
        r#"
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"100.00"}
{"do":"sell","code":"COFFEE"}
{"do":"pay","tender":"cash","amount":"5000.00"}
{"do":"count","counted":"5438.90","expect":{"over_short":"0.00","causes":null}}
{"do":"count","counted":"938.90","expect":{"causes.0.mistake.wrong_note.given":"500.00","causes.0.receipts.0":2,"causes.0.correction":null}}
"#,
    );
}

#[test]
fn a_charge_that_was_taken_for_declined_and_keyed_as_cash_comes_first() {
    check(
        r#"
{"do":"sell","code":"COFFEE"}
{"do":"pay","tender":"cash","amount":"349.00"}
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90"}
{"do":"sell","code":"COFFEE"}
{"do":"device","device":"terminal","fault":"declined"}
{"do":"pay","tender":"card","amount":"349.00","expect":{"ok":false}}
{"do":"pay","tender":"cash","amount":"349.00"}
{"do":"count","counted":"5438.90","expect":{"causes.0.mistake":"cash_was_card","causes.0.receipts.0":3,"causes.0.correction.move_cash":"-349.00"}}
"#,
    );
}

#[test]
fn a_blind_count_gives_causes_only_to_those_who_may_see_the_expected_cash() {
    check(
        r#"
{"do":"settings","section":"cash","value":{"blind_count":true}}
{"do":"cash_out","amount":"1500.00"}
{"do":"cash_out","amount":"1500.00"}
{"do":"count","counted":"3500.00","expect":{"over_short":null,"causes":null,"totals":null}}
{"do":"sign_off"}
{"do":"sign_on","operator":"2","pin":"2222"}
{"do":"count","counted":"3500.00","expect":{"over_short":"1500.00","causes.0.mistake.moved_twice.keyed":"-1500.00"}}
"#,
    );
}

#[test]
fn without_a_terminal_a_card_that_was_keyed_as_cash_is_rung_up_again() {
    in_system(async {
        // This till has no card terminal of its own.
        let till_file = serde_json::from_str(r#"{"number":1,"fiscal":"none"}"#).expect("settings");
        let mut shop = Shop::open_with(async |options| options.till_file = Some(till_file)).await;
        let script = r#"
{"do":"sell","code":"COFFEE"}
{"do":"pay","tender":"cash","amount":"349.00"}
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"100.00"}
{"do":"sign_off"}
{"do":"sign_on","operator":"2","pin":"2222"}
{"do":"count","counted":"5089.90","expect":{"causes.0.correction.correct_tender.receipt":1,"causes.0.correction.correct_tender.tender":"card"}}
{"do":"correct_tender","sequence":1,"tender":"card"}
{"do":"count","counted":"5089.90","expect":{"over_short":"0.00"}}
"#;
        shop.run(script).await;
        shop.close().await;
    });
}
