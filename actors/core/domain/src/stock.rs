//! The part of stock that features share. Its rules are in `stock::rules`.

pub mod document;
