//! A store's side of the chain's menu. The crate `restaurant_office` keeps that menu at the head office.

pub mod log;
pub mod menus;
pub mod offer;

/// The head office edits the chain's dishes on this page.
pub const PATH: &str = "/menu";
