//! Performance figures, each next to a theoretical limit measured in the same run: `cargo bench --workspace --bench
//! figures`, all or by name, as in `… -- till screen`. Nothing passes or fails here: a busy machine slows down both
//! sides.

mod backlog;
mod backup_sizes;
mod bare;
mod books;
mod catalogue;
mod chain_load;
mod cluster;
mod console;
mod counter;
mod estate;
mod finding_customers;
mod kitchen;
mod ledger;
mod online_orders;
mod promoting;
mod replay;
mod reporting;
mod scaling;
mod screen;
mod searching;
mod seats;
mod stocking;
mod sustained;
mod table;
mod tap;
mod ticket_rush;
mod till_steps;
mod touch;
mod turns;
mod variants;
mod visits;

use std::time::{Duration, Instant};

use chain_load::ReceiptFollowers;
use table::Table;

/// The same allocator as in the programs.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NAMES: [&str; 30] = [
    "till",
    "ledger",
    "screen",
    "touch",
    "catalogue",
    "customers",
    "replay",
    "backlog",
    "backups",
    "tap",
    "kitchen",
    "kitchen-memory",
    "online-orders",
    "seats",
    "plans",
    "rush",
    "rush-large",
    "promotions",
    "stock",
    "receipts",
    "console",
    "books",
    "variants",
    "stores",
    "history",
    "repricing",
    "cluster",
    "sustained",
    "scaling",
    "scaling-full",
];
/// How long to wait for a process, or for what is expected of it.
const PATIENCE: Duration = Duration::from_secs(120);

fn main() {
    // Cargo adds "--bench".
    let wanted: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    if let Some(stranger) = wanted.iter().find(|word| !NAMES.contains(&word.as_str())) {
        eprintln!("there are no figures of \"{stranger}\"; there are those of {}", NAMES.join(", "));
        std::process::exit(2);
    }
    let began = Instant::now();
    let mut table = Table::open();
    for name in NAMES.into_iter().filter(|name| wanted.is_empty() || wanted.iter().any(|word| word == name)) {
        let system = actix::System::new();
        match name {
            "till" => system.block_on(till_steps::measure(&mut table)),
            "ledger" => system.block_on(ledger::measure(&mut table)),
            "screen" => system.block_on(screen::measure(&mut table)),
            "touch" => system.block_on(touch::measure(&mut table)),
            "catalogue" => system.block_on(catalogue::measure(&mut table)),
            "customers" => system.block_on(finding_customers::measure(&mut table)),
            "replay" => system.block_on(replay::measure(&mut table)),
            "backlog" => system.block_on(backlog::measure(&mut table)),
            "backups" => system.block_on(backup_sizes::measure(&mut table)),
            "tap" => system.block_on(tap::measure(&mut table)),
            "kitchen" => system.block_on(kitchen::measure(&mut table)),
            "kitchen-memory" => system.block_on(kitchen::measure_memory(&mut table)),
            "online-orders" => system.block_on(online_orders::measure(&mut table)),
            "seats" => system.block_on(seats::measure(&mut table)),
            "plans" => system.block_on(seats::measure_plans(&mut table)),
            "rush" => system.block_on(ticket_rush::measure(&mut table, 1_000)),
            "rush-large" => system.block_on(ticket_rush::measure(&mut table, 10_000)),
            "promotions" => system.block_on(promoting::measure(&mut table)),
            "stock" => system.block_on(stocking::measure(&mut table)),
            "receipts" => system.block_on(visits::receipts(&mut table)),
            "books" => system.block_on(books::pages(&mut table)),
            "console" => system.block_on(console::pages(&mut table)),
            "variants" => system.block_on(variants::measure(&mut table)),
            "stores" => system.block_on(estate::measure(&mut table)),
            "history" => system.block_on(chain_load::moving_in::history(&mut table)),
            "repricing" => system.block_on(chain_load::moving_in::repricing(&mut table)),
            "sustained" => system.block_on(sustained::measure(&mut table)),
            "scaling" => system.block_on(scaling::measure(&mut table, ReceiptFollowers::None)),
            "scaling-full" => system.block_on(scaling::measure(&mut table, ReceiptFollowers::All)),
            _ => system.block_on(cluster::measure(&mut table)),
        }
    }
    println!("\nmeasured in {} s", began.elapsed().as_secs());
}
