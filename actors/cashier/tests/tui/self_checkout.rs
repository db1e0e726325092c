//! What a self-checkout does when nobody touches it, and when it is closed.

use cashier::screen::{AttendantCall, KioskStage, Screen};
use messages::v1::till::{SelfServiceCommand, TillCommand};
use messages::v1::view::{OwedAgeCheck, TillMode, TillView};
use tui::input::{ScreenEffect, ScreenInput};
use tui::tap::{ScreenTap, SeenTap};

use super::fixture::sale;

fn kiosk() -> Screen {
    let mut screen = Screen::default();
    screen.set_self_service(true);
    screen
}

fn shopping() -> TillView {
    let mut view = sale();
    view.counter.has_card_terminal = true;
    view
}

/// Returns the first thing that the screen does by itself within these seconds.
fn left_alone(screen: &mut Screen, view: &TillView, seconds: u32) -> Option<ScreenEffect> {
    (0..seconds).find_map(|_| screen.second_passed(view))
}

fn tap(screen: &mut Screen, view: &TillView, tap: ScreenTap) -> Option<ScreenEffect> {
    let seen = SeenTap { tap, scene: screen.scene(view), at_ms: 0, scene_age_ms: 1_000 };
    screen.reduce(view, ScreenInput::Tap(seen))
}

#[test]
fn a_receipt_that_is_left_is_cancelled_half_a_minute_after_the_question() {
    let view = shopping();
    let mut screen = kiosk();
    assert_eq!(left_alone(&mut screen, &view, 89), None);
    assert_eq!(screen.kiosk_stage(&view), Some(KioskStage::StillThere));

    tap(&mut screen, &view, ScreenTap::Dismiss);
    assert_eq!(left_alone(&mut screen, &view, 59), None);
    assert_eq!(screen.kiosk_stage(&view), Some(KioskStage::Shopping));
    assert_eq!(
        left_alone(&mut screen, &view, 31),
        Some(ScreenEffect::Send(TillCommand::SelfService(SelfServiceCommand::Abandon)))
    );
}

#[test]
fn nothing_is_cancelled_while_the_customer_waits_for_the_attendant_or_has_paid_a_part() {
    let age_check = Some(Box::new(OwedAgeCheck { years: 18, lines: vec![1] }));
    for (view, call) in [
        (TillView { age_check, ..shopping() }, AttendantCall::Age { years: 18 }),
        (TillView { mode: TillMode::Paying, ..shopping() }, AttendantCall::Stuck),
    ] {
        let mut screen = kiosk();
        assert_eq!(left_alone(&mut screen, &view, 600), None);
        tap(&mut screen, &view, ScreenTap::Help(false));
        assert_eq!(screen.attendant_call(&view), Some(call));
    }
}

#[test]
fn it_is_closed_without_a_card_terminal_or_a_cashier_who_is_signed_on() {
    for view in [sale(), TillView { mode: TillMode::Locked, ..shopping() }, TillView { training: true, ..shopping() }] {
        let mut screen = kiosk();
        assert_eq!(screen.kiosk_stage(&view), Some(KioskStage::Closed));
        assert_eq!(tap(&mut screen, &view, ScreenTap::Next), None);
    }
}

#[test]
fn a_customer_cannot_send_the_taps_of_a_cashier() {
    let view = shopping();
    let action = |name: &str| ScreenTap::Action { name: name.to_owned(), argument: String::new() };
    let mut screen = kiosk();
    for sent in [
        action("total"),
        action("cash"),
        action("drawer"),
        ScreenTap::Key("F9".to_owned()),
        ScreenTap::Percent { line: None, hundredths: 500 },
        ScreenTap::Quantity { line: 1, quantity: super::fixture::quantity("0.001") },
    ] {
        assert_eq!(tap(&mut screen, &view, sent), None);
        assert_eq!(screen.kiosk_stage(&view), Some(KioskStage::Shopping));
    }
}
