//! Journeys across features and nodes, and the house rules.

mod bad_input;
mod demo;
mod faultproxy;
mod features;
mod licensing;
mod managing;
mod outages;
mod own_goods;
mod parsers;
mod poslog;
mod processes;
mod public_interface;
mod random_shifts;
mod restoring;
mod saved_files;
mod scenarios;
mod schemes;
mod screens;
mod set_retail;
mod store_pages;
mod supervision;
mod taxes;
mod tidy;
mod time_zones;
mod trade_days;
mod units;
