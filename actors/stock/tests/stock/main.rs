//! Stock and its cost: the ledger against a model, the scenarios through a chain, and the pages.

mod costs;
mod month;
mod pages;
mod phone;
mod scenarios;
