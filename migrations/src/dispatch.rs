//! Mail and webhooks that wait for delivery, and saved reports.

pub(crate) mod m20261226_dispatch;

pub mod delivery;
pub mod delivery_pause;
pub mod saved_report;
