//! Version 1 of everything that is sent or kept.

pub mod accounts;
pub mod business;
pub mod catalogue;
pub mod document;
pub mod exchange;
pub mod kitchen;
pub mod licence;
pub mod machines;
pub mod orders;
pub mod promotions;
pub mod receipt;
pub mod requests;
pub mod scales;
pub mod settings;
pub mod stock;
pub mod till;
pub mod view;
