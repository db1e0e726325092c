//! The till as a whole: real commands, a real database file, the simulated registrar's bytes, supervised as in a shop.

mod accounts;
mod accounts_random;
mod agreement;
mod cash;
mod change;
mod clawback;
mod codes;
mod compression;
mod crashes;
mod disks;
mod earlier_releases;
#[path = "../../../../tests/effort.rs"]
#[allow(dead_code)]
mod effort;
mod exchange;
mod faults;
mod goods;
mod lately;
mod limits;
mod marks;
mod no_device;
mod paper;
mod parking;
mod participants;
mod people;
mod prices;
mod random;
mod recovery;
mod refunds;
mod returns;
mod reversals;
mod rights;
mod sales;
mod settings;
mod settling;
mod shop;
mod skew;
mod slips;
mod split_refunds;
mod terminals;
mod units;
mod vat_rates;
