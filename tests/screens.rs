//! The cashier's screen together with other features: the till, its node, promotions and the licence.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on stops where it stands")]

mod customer_display;
#[allow(dead_code, reason = "the cashier's own tests use the rest")]
#[path = "../actors/cashier/tests/tui/fixture.rs"]
mod fixture;
mod licence_banners;
mod promotions;
mod shift;
mod stopped;

use std::time::Duration;

/// The recorded frames lie in this folder of the package.
const FRAMES: &str = "screens/frames";
const PATIENCE: Duration = Duration::from_secs(20);

fn run(test: impl Future<Output = ()>) {
    actix::System::new().block_on(test);
}
