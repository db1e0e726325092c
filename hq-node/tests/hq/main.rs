//! A head office, tested over HTTP as browsers and machines use it, and the texts and forms of its pages.

#![allow(clippy::unwrap_used, reason = "a test binary: a failed step is a failed test")]

mod accounts;
mod cluster;
mod damage;
mod export;
mod intake;
mod licensing;
mod pages;
mod rights;
mod settings;
mod tills;
mod words;
