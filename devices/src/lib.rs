//! Devices of a shop: fiscal registrars, payment terminals, scales, label scales, scanners, printers, displays, cash
//! drawers, and providers of online payments. The crate `emulators` has their counterparts, which speak the same bytes.
//!
//! Layers, each usable alone: [`port`] moves bytes, a codec turns bytes into frames and back without any I/O, a driver
//! sends commands and recovers from errors, and a trait (such as [`fiscal::FiscalDevice`]) is all that a till sees. A
//! protocol is a driver, an emulator and one row in the family's list.
//!
//! Invariants: a command that may have changed the device is never sent twice blindly; every wait for an answer has a
//! deadline.
//!
//! Must never: know a receipt's rules, a database, an actor, a screen or an emulator. Only value types of `domain` are
//! used.

pub mod access;
pub mod checkout;
pub mod choice;
pub mod display;
pub mod fiscal;
pub mod frames;
pub mod label_printer;
pub mod label_scale;
pub mod permits;
pub mod port;
pub mod printer;
pub mod scale;
pub mod scanner;
pub mod terminal;
pub mod text;
pub mod web_client;

mod stripe_api;
