//! The cashier's screen, its scanner, and the customer's display.
//!
//! Data flows one way. A key or a scan goes through [`tui::wedge`], which tells scanning from typing; [`screen`]
//! reduces it against the till's view to at most one action; a command is sent and awaited before the next input is
//! handled; [`model`] builds the texts and figures to show, and [`tui::draw`] puts them into cells. [`CashierScreen`]
//! is the supervised actor around it; [`keyboard`] runs the same reducers for scripts, without a terminal. [`touch`]
//! draws the same state as pages for browsers, whose taps go into the same queue as keys.
//!
//! Invariants:
//! - UI-1 What a scanner sends never confirms anything and never acknowledges a refusal.
//! - UI-2 Inputs are handled one at a time and in order, never while an earlier one is still changing the receipt.
//! - UI-3 Drawing is a pure function of the view-model; every screen looks the same in a test and in a shop.
//! - UI-4 A refusal is dismissed only by Esc, or by a typed correction that the till accepts.
//! - UI-5 While a payment terminal is busy, all keys are ignored except Esc, which at once asks it to stop.
//! - UI-6 A barcode is told by its length, its check digit and the catalogue, not only by its speed: its digits never
//!   become an amount or a quantity.
//! - UI-7 A key that repeats within 300 ms takes no payment and answers no question.
//! - UI-8 A tap acts once, and only on the scene that the finger saw for at least 300 ms.
//! - UI-9 Only a paired browser sees a till, and only one screen at a time controls it.
//!
//! Must never: compute a price, a total or a right. The till's view gives the state; its answers say what is allowed.

pub mod actions;
pub mod cashier_screen;
pub mod keyboard;
pub mod model;
pub mod pole;
pub mod promotion_texts;
pub mod scanner;
pub mod screen;
pub mod shop;
pub mod texts;
pub mod touch;

pub use cashier_screen::{CashierScreen, GoodsFinder, Scanned, ScreenOptions, SettingSource};
