//! Barcode labels and shelf labels on label printers.
//!
//! [`content`] says what an item's label shows and [`layout`] where it stands; both are pure. [`printers`] keeps the
//! store's printers, and [`jobs`] sends to them and remembers what came of it.

pub mod content;
pub mod jobs;
pub mod layout;
pub mod list;
pub mod printers;
pub(crate) mod search;
mod sent_jobs;
pub mod sheets;
