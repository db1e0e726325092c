//! The taps that the cashier's buttons send.

use tui::tap::ScreenTap;
pub(super) use tui::touch::tap_json;

use crate::actions::{self, CashierAction};

pub(super) fn action_tap(action: CashierAction, argument: &str) -> ScreenTap {
    ScreenTap::Action { name: actions::of(action).name.to_owned(), argument: argument.to_owned() }
}

pub(super) fn key_tap(name: &str) -> ScreenTap {
    ScreenTap::Key(name.to_owned())
}
