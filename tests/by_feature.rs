//! The tests of each feature that runs within whole nodes. They lie in their features' folders, and are one program so
//! that the product is linked once.

#[path = "../actors/access/tests/access/main.rs"]
mod access;
#[path = "../actors/backups/tests/backups/main.rs"]
mod backups;
#[path = "../actors/business/tests/business/main.rs"]
mod business;
#[path = "../actors/dispatch/tests/dispatch/main.rs"]
mod dispatch;
#[path = "../actors/fleet/tests/fleet/main.rs"]
mod fleet;
#[path = "../actors/hours/tests/hours/main.rs"]
mod hours;
#[path = "../hq-node/tests/hq/main.rs"]
mod hq;
#[path = "../actors/move_in/tests/move_in/main.rs"]
mod move_in;
#[path = "../actors/orders/tests/orders/main.rs"]
mod orders;
#[path = "../actors/print/tests/print/main.rs"]
mod print;
#[path = "../actors/promotions/tests/promotions/main.rs"]
mod promotions;
#[path = "../actors/public_site/tests/public_site.rs"]
mod public_site;
#[path = "../actors/receipts/tests/receipts/main.rs"]
mod receipts;
#[path = "../actors/restaurant/tests/restaurant/main.rs"]
mod restaurant;
#[path = "../actors/rollout/tests/rollout/main.rs"]
mod rollout;
#[path = "../actors/scales/tests/scales/main.rs"]
mod scales;
#[path = "../actors/stock/tests/stock/main.rs"]
mod stock;
#[path = "../actors/tickets/tests/tickets/main.rs"]
mod tickets;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
