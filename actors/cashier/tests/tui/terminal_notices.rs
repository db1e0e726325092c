//! What a terminal did beside the answer is said on whichever screen comes next.

use std::sync::Arc;

use domain::reason::{Reason, ReasonKind};
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::v1::receipt::ReceiptTender;
use messages::v1::till::{TerminalNotice, TillReply};
use messages::v1::view::{TillMode, TillView};
use web::texts::Language;

use super::fixture::{Fingers, check, closed, empty, money, pressed, refused_by, sale, sum, text, totals};
use super::terminals::lost;

/// Presses keys whose command gets this reply and leaves this view.
pub(crate) async fn answered(mut fingers: Fingers, keys: &str, reply: TillReply, after: TillView) -> Fingers {
    let after = Arc::new(after);
    let send = |_| std::future::ready((Ok(reply.clone()), after.clone()));
    fingers.keyboard.press(fingers.view.clone(), tui::key_names::parse(keys).unwrap(), send).await;
    fingers.view = after.clone();
    fingers
}

pub(crate) fn assert_shows(fingers: &Fingers, sentence: &str) {
    let frame = text(fingers, Language::En);
    assert!(frame.contains(sentence), "{frame}");
}

#[tokio::test]
async fn a_partial_approval_is_said_on_the_payment_screen() {
    let mut part = TillView { mode: TillMode::Paying, ..sale() };
    part.tenders = vec![ReceiptTender::new(TenderKind::Card, money("300"))];
    sum(&mut part);
    let terminal_notices = vec![TerminalNotice::PartApproved(money("300"))];
    let reply = TillReply { terminal_notices, ..TillReply::default() };
    let fingers = answered(pressed(sale(), "<+>").await, "<F2>", reply, part).await;
    assert_shows(&fingers, "The bank approved only 300.00");
    check("part_approved", &fingers);
}

#[tokio::test]
async fn a_charge_that_was_found_is_said_over_the_closed_receipt_before_a_missing_slip() {
    let mut receipt = closed(&sale(), "581.08");
    receipt.tenders[0].tender = TenderKind::Card;
    let terminal_notices = vec![TerminalNotice::FoundCharged(money("581.08")), TerminalNotice::SlipNotPrinted];
    let reply = TillReply { receipt: Some(Box::new(receipt)), terminal_notices, ..TillReply::default() };
    let mut fingers = answered(Fingers::on(lost()), "r", reply, TillView { sequence: 42_918, ..empty() }).await;
    assert_shows(&fingers, "The card was charged 581.08");
    check("found_charged", &fingers);
    fingers.press("<Esc>").await;
    assert_shows(&fingers, "slip was not printed");
}

#[tokio::test]
async fn a_day_that_is_not_settled_is_said_under_the_z_report() {
    let counted = TillReply { totals: Some(Box::new(totals())), over_short: Some(money("0")), ..TillReply::default() };
    let fingers = answered(Fingers::on(empty()), "<F9>47800<Enter>", counted.clone(), empty()).await;
    let reply = TillReply { terminal_notices: vec![TerminalNotice::NotSettled], ..counted };
    let after = TillView { mode: TillMode::ShiftClosed, operator: None, shift: None, ..empty() };
    let fingers = answered(fingers, "z", reply, after).await;
    assert_shows(&fingers, "The shift is closed");
    assert_shows(&fingers, "day is not closed");
    check("not_settled", &fingers);
}

#[tokio::test]
async fn a_card_that_was_not_charged_is_said_plainly() {
    let mut fingers = pressed(sale(), "<+>").await;
    let reason = Reason::new(ReasonKind::NotCharged, "the card was not charged");
    fingers.press_with("<F2>", refused_by(SaleError::Terminal(reason))).await;
    assert_shows(&fingers, "the card was not charged");
    check("not_charged", &fingers);
}
