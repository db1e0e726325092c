//! Every screen as text, in every language. `UPDATE_EXPECT=1 cargo test` writes the frames anew; read the difference.

use std::sync::Arc;
use std::time::Duration;

use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use messages::v1::receipt::ReceiptTender;
use messages::v1::till::{TillError, TillReply};
use messages::v1::view::{StatusLight, TillMode, TillView};
use ratatui::style::{Color, Modifier};
use web::texts::Language;

use super::fixture::{
    Fingers, at, check, check_sized, closed, empty, line, money, pressed, refused, sale, shown, sum, text, totals,
};

fn signed_off(shift: Option<u32>) -> TillView {
    let mode = if shift.is_some() { TillMode::SignedOff } else { TillMode::ShiftClosed };
    TillView { mode, operator: None, shift, ..empty() }
}

#[tokio::test]
async fn sign_on() {
    check("sign_on", &pressed(signed_off(Some(118)), "7<Enter>1234").await);
    check("open_shift", &pressed(signed_off(None), "7<Enter>1234<Enter>1000").await);
}

#[tokio::test]
async fn the_sale() {
    check("sale", &pressed(sale(), "3*46000000").await);
    check("sale_empty", &Fingers::on(TillView { change: Some(money("144.22")), ..empty() }));
    check("sale_selected", &pressed(sale(), "<Home><Down>").await);
    check("restored", &Fingers::on(TillView { restored: Some("restored_open_receipt".into()), ..sale() }));
    check("disk_scarce", &Fingers::on(TillView { disk_percent: Some(96), ..sale() }));
    check_sized("busy", &Fingers::on(sale()), 80, 25, Some(Duration::from_secs(3)));
    let mut dark = sale();
    dark.fiscal =
        StatusLight { works: false, since: Some(at("2026-11-25T14:04:50+03:00")), reason: Some("paper_out".into()) };
    check("lights_out", &Fingers::on(dark));
}

#[tokio::test]
async fn a_refusal_has_its_own_line() {
    let mut fingers = Fingers::on(sale());
    let unknown = refused("unknown_code", "4600000000099 is not in the catalogue");
    fingers.scan_with("4600000000099", unknown.clone()).await;
    check("refusal", &fingers);
    fingers.scan_with("4600000000098", unknown).await;
    check("refusals", &fingers);
}

#[tokio::test]
async fn returns_look_unlike_sales() {
    let view = TillView { kind: ReceiptKind::Return, ..sale() };
    check("return", &Fingers::on(view.clone()));
    check("return_payment", &pressed(view, "<+>").await);
}

#[tokio::test]
async fn payment() {
    check("payment", &pressed(sale(), "<+>").await);
    check("payment_typed", &pressed(sale(), "<+>1000").await);
    let mut part = TillView { mode: TillMode::Paying, ..sale() };
    part.tenders = vec![ReceiptTender::new(TenderKind::Card, money("300"))];
    sum(&mut part);
    check("payment_part", &pressed(part, "50").await);
}

#[tokio::test]
async fn after_payment_the_change_is_the_largest_thing() {
    let before = sale();
    let mut fingers = Fingers::on(before.clone());
    fingers.press("<+>").await;
    let after = Arc::new(TillView { sequence: 42_918, ..empty() });
    let reply = TillReply { receipt: Some(Box::new(closed(&before, "1000"))), ..TillReply::default() };
    let keys = tui::key_names::parse("1000<Enter>").unwrap();
    let send = |_| std::future::ready((Ok(reply.clone()), after.clone()));
    fingers.keyboard.press(fingers.view.clone(), keys, send).await;
    fingers.view = after.clone();
    check("change", &fingers);
    assert_eq!(fingers.press("<+>").await, [], "the key that puts the change away does nothing else");
    check("next_customer", &fingers);
}

#[tokio::test]
async fn the_menu_and_its_forms() {
    check("menu", &pressed(sale(), "<F9><Down><Down>").await);
    check("cash_in", &pressed(empty(), "<F9>11500<Enter>размен").await);
    check("close_shift", &pressed(empty(), "<F9>47841,3").await);
    check("count", &pressed(empty(), "<F9>5").await);
    check("drawer", &pressed(empty(), "<Ctrl+O>").await);
    check("ask_void", &pressed(sale(), "<->").await);
    check("ask_cancel", &pressed(sale(), "<F9>9").await);
    check("ask_leave", &pressed(sale(), "<Ctrl+Q>").await);
}

#[tokio::test]
async fn reports() {
    let mut fingers = Fingers::on(empty());
    let reply = TillReply { totals: Some(Box::new(totals())), ..TillReply::default() };
    fingers.press_with("<F9>3", Ok(reply.clone())).await;
    check("report_x", &fingers);
    let short = TillReply { over_short: Some(money("-41.30")), ..reply };
    fingers.press_with("<Esc><F9>57800<Enter>", Ok(short.clone())).await;
    check("report_count", &fingers);
    fingers.press_with("<Esc><F9>47800<Enter>z", Ok(short)).await;
    check("report_z", &fingers);
}

#[tokio::test]
async fn waiting_for_the_fiscal_device() {
    let view = TillView { mode: TillMode::WaitingForFiscal, ..sale() };
    let mut fingers = Fingers::on(view);
    fingers.press_with("R", Err(TillError::Waiting { reason: "no_answer".into() })).await;
    check("waiting", &fingers);
}

#[tokio::test]
async fn help_of_the_mode() {
    check("help_sale", &pressed(sale(), "<F1>").await);
    check("help_payment", &pressed(sale(), "<+><F1>").await);
    check("help_waiting", &pressed(TillView { mode: TillMode::WaitingForFiscal, ..sale() }, "<F1>").await);
}

#[tokio::test]
async fn a_larger_window_shows_more_of_the_receipt_and_a_smaller_one_says_so() {
    let mut long = empty();
    long.lines = (1..=60).map(|n| line(n, "Печенье «Юбилейное» молочное 112 г, с глазурью", "1", "74.99")).collect();
    long.lines[58].name = "牛乳 1リットル".into();
    sum(&mut long);
    let fingers = Fingers::on(long.clone());
    check("long", &fingers);
    check_sized("long_120x40", &fingers, 120, 40, None);
    check("long_home", &pressed(long, "<Home>").await);
    check_sized("too_small", &fingers, 79, 24, None);
    check_sized("much_too_small", &fingers, 10, 3, None);
}

#[tokio::test]
async fn figures_of_any_size_stay_inside() {
    let mut large = empty();
    large.lines = vec![line(1, "Золото", "999.999", "99999.99"), line(2, "Серебро", "1234", "9876.54")];
    sum(&mut large);
    check("large", &Fingers::on(large.clone()));
    check("large_payment", &pressed(large, "<+>999999999").await);
}

#[test]
fn voided_lines_are_struck_through_and_colours_are_not_alone() {
    let frame = shown(&Fingers::on(sale()), Language::Ru, 80, 25, None);
    let struck = |row: u16, column: u16| frame.buffer[(column, row)].modifier.contains(Modifier::CROSSED_OUT);
    assert!(struck(4, 8) && !struck(3, 8), "the third line is voided, the second is not");
    assert!(frame.text().contains("сторно"));
    assert!(frame.text().contains("ККТ ●") && frame.text().contains("сервер ○"));
}

#[tokio::test]
async fn nothing_is_white_or_grey_on_the_terminals_own_background() {
    for keys in ["", "<F9>", "+500", "*"] {
        let frame = shown(&pressed(sale(), keys).await, Language::En, 132, 43, None);
        let mut plain = frame.buffer.content.iter().filter(|cell| cell.bg == Color::Reset);
        assert!(plain.all(|cell| !matches!(cell.fg, Color::White | Color::Gray | Color::Black)), "{keys}");
    }
}

#[test]
fn a_till_without_a_fiscal_device_does_not_show_a_working_one() {
    let fiscal = StatusLight { works: true, since: None, reason: Some("none_here".into()) };
    assert!(text(&Fingers::on(TillView { fiscal, ..sale() }), Language::Uk).contains("РРО ○ немає"));
}

#[test]
fn no_frame_is_wider_than_its_window() {
    for width in [80, 81, 100, 200] {
        let text = shown(&Fingers::on(sale()), Language::Ru, width, 25, None).text();
        let widths: Vec<usize> = text.lines().map(|line| line.chars().count()).collect();
        assert!(widths.iter().all(|of| *of == usize::from(width)), "{widths:?}");
    }
}
