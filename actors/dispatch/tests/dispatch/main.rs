//! Mail and webhooks from a real head office.

mod batches;
mod failures;
mod pages;
mod partitions;
mod sending;
mod catalogue;
