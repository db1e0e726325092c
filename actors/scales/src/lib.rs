//! The scales server: loads each label scale in a shop with its goods and keeps it up to date. It also tracks whether
//! tills, scales and shelf labels all show the same prices.
//!
//! Goods, barcode rules and the department plan arrive over the link. The [`Planner`](planner::Planner) holds the part
//! that concerns scales. Each scale has a [`ScaleKeeper`](keeper::ScaleKeeper), which compares the desired contents
//! with the confirmed ones and sends the difference. The [`ShopWatch`](shop::ShopWatch) tracks the whole shop's
//! progress. [`register`] adds these actors to a store's tree, and [`pages`] shows their state.
//! [`printing`] makes barcode labels and shelf labels on label printers.
//!
//! Invariants:
//! - SC-1 An article is recorded as unknown before it is sent, and as known once the scale confirms it. A crash at any
//!   moment costs one resent batch, and never leaves a wrong price recorded as correct.
//! - SC-2 An item whose label the tills would not read never reaches a scale; it is left out with its reason.
//! - SC-3 One article that a scale refuses is set aside with its reason; the others go on.
//! - SC-4 A failing scale does not delay the others, and is retried automatically with back-off.
//! - SC-5 A scale whose department has no plan keeps what it has.
//! - SC-6 Labels that may have reached a printer are sent again only if somebody asks for that.
//!
//! Must never: change a price, or apply a stale difference to a scale that somebody has emptied.

pub mod coherence;
pub mod goods;
pub mod keeper;
mod label;
pub mod pages;
pub mod plan;
pub mod planner;
pub mod printing;
pub mod reconciler;
mod records;
pub mod requests;
pub mod rights;
pub mod roster;
pub mod settings;
pub mod shelf_labels;
pub mod shop;
mod tree;
pub mod view;

use program::recovery::FeatureRecovery;

pub use tree::{ScalesGround, StoreScales, register};

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "scales",
    comes_back: &[],
    jumps: &[],
    loses: &["scales"],
    // Printing changes nothing lasting.
    own_routes: &[pages::printing::PATH],
};
