//! Mail and webhooks that wait for delivery, and saved reports.

pub(crate) mod m20261226_dispatch;
pub(crate) mod m20270101_webhook_packs;
pub(crate) mod m20270102_plain_packs;

pub mod delivery;
pub mod delivery_pause;
pub mod saved_report;
pub mod webhook_pack;
