//! One test binary for every shell of the system.

mod bad_input;
mod catering;
mod demo;
#[allow(dead_code)]
mod effort;
mod faultproxy;
mod features;
mod finding;
mod licensing;
mod managing;
mod opening;
mod outages;
mod own_goods;
mod parsers;
mod poslog;
mod processes;
mod promoting;
mod public_interface;
mod random_shifts;
mod restoring;
mod sandbox;
mod saved_files;
mod scenarios;
mod schemes;
mod set_retail;
mod stocking;
mod store_list;
mod store_pages;
mod supervision;
mod taxes;
mod ticketing;
mod tidy;
mod time_zones;
mod trade_days;
mod units;
mod webhooks;
