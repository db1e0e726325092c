//! The processing centre: its rules, its storage, and whole chains on simulated time.

mod bad_input;
#[path = "journal/store.rs"]
#[allow(dead_code)]
mod journal_store;
mod points;
mod power;
mod rules;
mod sim;
mod store;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
