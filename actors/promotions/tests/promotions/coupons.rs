//! Coupons and limits, which only the head office counts.

use domain::ids::ReceiptId;
use domain::promotion::PromotionUse;
use link::apply::{Peer, PeerRole};
use link::requests::Responder;
use messages::v1::promotions::ClaimUses;
use promotions::counters::UsageCounters;
use sandbox::in_system;
use sandbox::shop::Shop;
use uuid::Uuid;

const COUPON: &str = r#""name":"30 off","offer":{"threshold":[{"from":"0","amount":"30"}]},"when":"coupon""#;
const SECOND_TILL: &str = r#"{"do":"open_shift","till":2,"operator":"1","pin":"1111"}"#;

#[test]
#[ignore = "slow"]
fn a_coupon_is_printed_with_a_sale_and_taken_once_in_the_whole_chain() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let script = format!(
            r#"{{"do":"promotion",{COUPON},"issue":"sum 300"}}
{{"do":"sell","code":"PASTE"}}
{{"do":"pay","tender":"cash","amount":"100.00"}}"#
        );
        assert!(shop.run(&script).await["receipt"]["promotions"]["coupons"].is_null());
        let sale = "{\"do\":\"sell\",\"code\":\"COFFEE\"}\n{\"do\":\"pay\",\"tender\":\"cash\",\"amount\":\"349.00\"}";
        let sold = shop.run(sale).await;
        let code = sold["receipt"]["promotions"]["coupons"][0][1].as_str().expect("a coupon").to_owned();
        assert!(shop.paper(1).contains(&format!("[QR: {code}]")), "{}", shop.paper(1));
        let misread = format!("{}{}", &code[..23], if code.ends_with('0') { 1 } else { 0 });
        let other = shop.coupon(1, 7).await;
        shop.run(&format!(
            r#"{{"do":"scan","data":"{misread}","expect":{{"error.code":"coupon_unknown"}}}}
{{"do":"scan","data":"{code}","expect":{{"promotion":"30 off"}}}}
{{"do":"scan","data":"{other}","expect":{{"error.code":"coupon_twice"}}}}
{{"do":"sell","code":"PASTE","expect":{{"due":"70.00"}}}}
{{"do":"open_shift","store":"S2","operator":"1","pin":"1111"}}
{{"do":"sell","code":"PASTE"}}
{{"do":"scan","data":"{code}","expect":{{"error.code":"coupon_used"}}}}
{{"do":"crash","store":"S1","node":"hq"}}
{{"do":"crash","node":"till"}}
{{"do":"pay","tender":"cash","amount":"70.00","expect":{{"receipt.total":"70.00"}}}}
{{"do":"settle"}}
{{"do":"scan","store":"S2","data":"{code}","expect":{{"error.code":"coupon_used"}}}}
{{"do":"scan","data":"{other}","expect":{{"due":"70.00"}}}}"#
        ))
        .await;
        assert_eq!(shop.incidents().await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn a_coupon_that_gave_nothing_stays_the_customers() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(&format!(r#"{{"do":"promotion",{COUPON},"goods":{{"items":["PASTE"]}}}}"#)).await;
        let code = shop.coupon(1, 1).await;
        for (item, end) in [
            ("PASTE", r#"{"do":"cancel","approver":"9"}"#),
            ("BREAD", r#"{"do":"pay","tender":"cash","amount":"45.50"}"#),
            ("PASTE", r#"{"do":"park"}"#),
        ] {
            let begun = format!("{{\"do\":\"sell\",\"code\":\"{item}\"}}\n{{\"do\":\"scan\",\"data\":\"{code}\"}}");
            shop.run(&format!("{begun}\n{end}")).await;
        }
        shop.run(&format!(
            r#"{{"do":"recall","expect":{{"due":"70.00"}}}}
{{"do":"pay","tender":"cash","amount":"70.00"}}
{{"do":"settle"}}
{{"do":"scan","data":"{code}","expect":{{"error.code":"coupon_used"}}}}"#
        ))
        .await;
        assert_eq!(shop.incidents().await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn two_tills_that_are_cut_off_do_not_both_take_a_coupon() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(&format!("{{\"do\":\"promotion\",{COUPON}}}\n{SECOND_TILL}")).await;
        let held = shop.coupon(1, 1).await;
        let free = shop.coupon(1, 2).await;
        shop.run(&format!(
            r#"{{"do":"sell","till":1,"code":"PASTE"}}
{{"do":"scan","data":"{held}","expect":{{"due":"70.00"}}}}
{{"do":"link","between":["till","store"],"up":false}}
{{"do":"pay","tender":"cash","amount":"70.00"}}
{{"do":"scan","data":"{free}","expect":{{"error.code":"coupon_unchecked"}}}}
{{"do":"sell","till":2,"code":"PASTE"}}
{{"do":"scan","data":"{held}","expect":{{"error.code":"coupon_used"}}}}
{{"do":"link","between":["store","hq"],"up":false}}
{{"do":"scan","data":"{held}","expect":{{"error.code":"coupon_unchecked"}}}}
{{"do":"scan","data":"{free}","expect":{{"error.code":"coupon_unchecked"}}}}
{{"do":"link","between":["store","hq"],"up":true}}
{{"do":"link","till":1,"between":["till","store"],"up":true}}
{{"do":"settle"}}
{{"do":"scan","till":2,"data":"{free}","expect":{{"due":"70.00"}}}}"#
        ))
        .await;
        assert_eq!(shop.incidents().await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn a_chain_that_takes_coupons_unchecked_is_told_which_was_taken_twice() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(&format!("{{\"do\":\"promotion\",{COUPON},\"limits\":{{\"unchecked\":true}}}}\n{SECOND_TILL}")).await;
        let code = shop.coupon(1, 1).await;
        for till in [1, 2] {
            shop.run(&format!(
                r#"{{"do":"link","till":{till},"between":["till","store"],"up":false}}
{{"do":"sell","code":"PASTE"}}
{{"do":"scan","data":"{code}"}}
{{"do":"pay","tender":"cash","amount":"70.00","expect":{{"receipt.total":"70.00"}}}}"#
            ))
            .await;
        }
        for till in [1, 2] {
            shop.run(&format!(r#"{{"do":"link","till":{till},"between":["till","store"],"up":true}}"#)).await;
        }
        let text = format!(
            "Receipt S1/2-1 took 1/coupon/{code} without the head office, past its limit of 1. It was also taken by S1/1-1."
        );
        assert_eq!(shop.incidents().await, [text]);
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn limits_of_a_customer_a_day_and_in_all_are_counted_over_all_tills() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(&format!(
            r#"{{"do":"account","card":"7000000001"}}
{{"do":"account","card":"7000000002"}}
{{"do":"account","card":"7000000003"}}
{{"do":"promotion","name":"Half","offer":{{"off":{{"percent":"50"}}}},"limits":{{"customer":2,"customer_day":1,"day":2,"total":5}}}}
{SECOND_TILL}
{{"do":"sell","code":"PASTE","expect":{{"due":"100.00"}}}}
{{"do":"explain","expect":{{"explained.considered.0.verdict.unmet.check":"member"}}}}
{{"do":"cancel","approver":"9"}}"#
        ))
        .await;
        // The hour since the first morning, the customer, and what is paid.
        let visits = [(1, 1, 50), (2, 1, 100), (3, 2, 50), (4, 3, 100), (17, 1, 50)];
        let later = [(41, 1, 100), (42, 3, 50), (43, 2, 50), (65, 3, 100)];
        for (nth, (hour, customer, paid)) in visits.into_iter().chain(later).enumerate() {
            let till = 1 + nth % 2;
            let at = format!("2026-06-{:02}T{:02}:00:00", 1 + (9 + hour) / 24, (9 + hour) % 24);
            shop.run(&format!(
                r#"{{"do":"close_shift","till":{till},"counted":"0","approver":"9"}}
{{"do":"open_shift","at":"{at}","operator":"1","pin":"1111"}}
{{"do":"sell","code":"PASTE"}}
{{"do":"card","number":"700000000{customer}"}}
{{"do":"pay","tender":"card","amount":"{paid}.00","expect":{{"receipt.total":"{paid}.00"}}}}"#
            ))
            .await;
        }
        assert_eq!(shop.incidents().await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn a_coupon_is_good_until_its_sale_is_returned_in_full() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(&format!(r#"{{"do":"promotion",{COUPON},"issue":"sum 300"}}"#)).await;
        let mut codes = Vec::new();
        for id in ["a", "b"] {
            let sale = format!(
                r#"{{"do":"sell","code":"COFFEE","quantity":"2"}}
{{"do":"pay","id":"{id}","tender":"cash","amount":"698.00"}}"#
            );
            let sold = shop.run(&sale).await;
            codes.push(sold["receipt"]["promotions"]["coupons"][0][1].as_str().expect("a coupon").to_owned());
        }
        let [first, second] = &codes[..] else { panic!("two coupons") };
        shop.run(&format!(
            r#"{{"do":"correct_tender","id":"corrected","tender":"card","approver":"9"}}
{{"do":"return","of":"@corrected","lines":[{{"line":1,"quantity":"1"}}],"tender":"card"}}
{{"do":"return","of":"@a","lines":[{{"line":1,"quantity":"1"}}],"tender":"cash"}}
{{"do":"return","of":"@a","lines":[],"tender":"cash"}}
{{"do":"scan","data":"{first}","expect":{{"error.code":"coupon_used"}}}}
{{"do":"settle"}}
{{"do":"scan","data":"{first}","expect":{{"error.code":"coupon_used"}}}}
{{"do":"scan","data":"{second}"}}
{{"do":"sell","code":"PASTE"}}
{{"do":"pay","tender":"cash","amount":"70.00","expect":{{"receipt.total":"70.00"}}}}"#
        ))
        .await;
        assert_eq!(shop.incidents().await, [""; 0]);
        shop.run(r#"{"do":"return","of":"@corrected","lines":[],"tender":"card"}"#).await;
        let incidents = shop.incidents().await;
        assert!(incidents.len() == 1 && incidents[0].ends_with("had used that coupon already."), "{incidents:?}");
        shop.close().await;
    });
}

#[test]
fn a_refused_claim_counts_nothing_and_is_refused_again() {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let counters = UsageCounters { database: db::scratch::open(folder.path(), "hq.sqlite").await };
        let store = Peer { name: "S1".to_owned(), role: PeerRole::Store };
        let claim = async |receipt: u128, coupon: &str| {
            let uses = vec![
                PromotionUse { key: "1/all".to_owned(), max: 2 },
                PromotionUse { key: format!("1/coupon/{coupon}"), max: 1 },
            ];
            counters.respond(&store, ClaimUses { receipt: ReceiptId(Uuid::from_u128(receipt)), uses }).await
        };
        for _ in 0..2 {
            assert_eq!(claim(1, "7").await, Ok(true));
            assert_eq!(claim(2, "7").await, Ok(false));
        }
        assert_eq!(claim(3, "8").await, Ok(true), "the refused receipt holds none of the two uses");
        assert_eq!(claim(4, "9").await, Ok(false));
    });
}
