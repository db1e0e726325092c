//! The cashier's screen, seen from outside: its frames, its keys, its texts, and its life as an actor.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on stops where it stands")]

mod accounts;
mod barcodes;
mod causes;
mod check_payment;
mod fiscal_forms;
mod fixture;
mod frames;
mod goods;
mod impatient;
mod keyboard;
mod layout;
mod licensing;
mod lists;
mod live;
mod mistakes;
mod orders;
mod pages;
mod paper;
mod pole;
mod questions;
mod scanner;
mod scripted;
mod self_checkout;
mod taxes;
mod terminal_notices;
mod terminals;
mod texts;
mod variants;
mod wedge;
mod words;

/// The recorded frames lie in this folder of the package.
const FRAMES: &str = "tests/tui/frames";
