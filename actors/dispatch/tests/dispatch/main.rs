//! Mail and webhooks from a real head office.

mod failures;
mod pages;
mod sending;
