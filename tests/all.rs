//! Journeys across features and nodes.

mod bad_input;
mod countries;
mod demo;
mod faultproxy;
mod features;
mod hosts;
mod licensing;
mod managing;
mod mishaps;
mod outages;
mod own_goods;
mod parsers;
mod partner_goods;
mod poslog;
mod processes;
mod public_interface;
mod random_shifts;
mod records;
mod remote_replay;
mod repeats;
mod restoring;
mod saved_files;
mod scenarios;
mod schemes;
mod screens;
mod searches;
mod set_retail;
mod store_pages;
mod supervision;
mod taxes;
mod time_zones;
mod touch;
mod trade_days;
mod units;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
