//! A restaurant's check at the cashier's screen: tips, a lost answer, and unpaid orders at the end of a shift.

use messages::v1::till::{OpenCheck, TillCommand, TillReply};
use messages::v1::view::{TillMode, TillView};
use web::texts::Language;

use super::fixture::{Fingers, empty, money, pressed, sale, text, totals};
use super::terminal_notices::{answered, assert_shows};
use super::terminals::lost;

#[tokio::test]
async fn a_tip_is_keyed_shown_and_taken_back() {
    let mut fingers = pressed(TillView { pays_check: true, ..sale() }, "<+>").await;
    assert_eq!(fingers.press("20<Ctrl+T>").await, [TillCommand::Tip { amount: money("20") }]);
    fingers.press("600").await;
    assert_shows(&fingers, "tip by card 18.92");

    let mut fingers = pressed(TillView { tip: Some(money("20")), ..sale() }, "<+>").await;
    assert_shows(&fingers, "tip by card 20.00");
    assert_eq!(fingers.press("<Ctrl+T>").await, [TillCommand::Tip { amount: money("0") }]);
}

#[tokio::test]
async fn a_check_whose_answer_was_lost_is_not_offered_for_parking() {
    assert_shows(&Fingers::on(lost()), "F7");
    let mut fingers = Fingers::on(TillView { pays_check: true, ..lost() });
    assert!(!text(&fingers, Language::En).contains("F7"));
    assert_eq!(fingers.press("<F7>").await, []);
}

#[tokio::test]
async fn unpaid_orders_are_named_before_and_after_the_shift_closes() {
    let check = |table| OpenCheck { place: format!("Table {table}"), waiter: "Anna".to_owned(), amount: money("12") };
    let open_checks = (1..=30).map(check).collect();
    let reply = TillReply { totals: Some(Box::new(totals())), open_checks, ..TillReply::default() };
    let fingers = answered(Fingers::on(empty()), "<F9>47800<Enter>", reply.clone(), empty()).await;
    for shown in ["Unpaid orders: 30", "360.00", "Table 1, Table 2", "7,800.00"] {
        assert_shows(&fingers, shown);
    }
    let after = TillView { mode: TillMode::ShiftClosed, operator: None, shift: None, ..empty() };
    assert_shows(&answered(fingers, "z", reply, after).await, "Table 2, Anna");
}
