//! Moves a business in from another till: its items, stock, customers, gift cards, sales and pictures, from the files
//! that the other till exports.
//!
//! Files wait in the database. A `survey` reads them all, changes nothing, and rings recent receipts up again for the
//! `proof`. The `mover` then hands each file to the feature that owns its data, through [`ports`].
//!
//! - MI-1 Nothing is moved while a file has an open question, or a bad row that nobody has agreed to leave out.
//! - MI-2 Every stage can be repeated and doubles nothing, so an interrupted move simply begins again.
//! - MI-3 Sales history has no postings: it moves no stock, points or money, and is in no tax return or journal.
//! - MI-4 All can be undone until the first sale after the move.
//!
//! Must never: fetch a picture that the owner has not agreed to, or from an address that is not public.

mod catalogue;
mod customers;
mod files;
mod mover;
mod opening_stock;
mod origins;
mod pages;
mod pictures;
mod places;
pub mod ports;
pub mod proof;
mod recognition;
pub mod rights;
mod sales;
mod state;
mod survey;
mod tally;
mod worker;

use std::sync::{Arc, LazyLock};

use program::feature::{NodeContext, Registration};
use program::recovery::FeatureRecovery;
use web::texts::Texts;

pub use catalogue::ItemLookup;

pub const RECOVERY: FeatureRecovery =
    FeatureRecovery { area: "move-in", comes_back: &[], jumps: &[], loses: &["move-in"], own_routes: &[] };

static TEXTS: LazyLock<Texts> = web::locales!("move-in.ftl", "proof.ftl", "files.ftl");

pub fn register(context: &mut NodeContext, ports: Arc<dyn ports::MovePorts>) -> Registration {
    Ok(Some(pages::pages(worker::MoveDesk::register(context, ports))))
}
