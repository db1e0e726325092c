//! The cashier's screen together with other features: the till, its node and the licence.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on stops where it stands")]

mod customer_display;
#[allow(dead_code, reason = "the cashier's own tests use the rest")]
#[path = "../actors/cashier/tests/tui/fixture.rs"]
mod fixture;
mod licence_banners;
mod shift;
mod stopped;

use std::time::Duration;

const PATIENCE: Duration = Duration::from_secs(20);

fn run(test: impl Future<Output = ()>) {
    actix::System::new().block_on(test);
}
