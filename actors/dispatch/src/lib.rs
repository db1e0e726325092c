//! What the head office sends out by itself: mail, webhooks, and saved reports on their schedules.
//!
//! Invariants:
//! - DI-1 A delivery is queued in the transaction of what it tells about, so a crash loses none.
//! - DI-2 It is sent at least once, under one id, and in no promised order.
//! - DI-3 A saved report is made with the rights that its owner has at that moment.
//!
//! Must never: make a receipt wait for somebody else's server, or send to a URL that is not in the settings.

mod channel;
mod outbox;
mod pages;
pub mod saved;
mod sender;
pub mod settings;
mod trade;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use program::feature::{Grown, Host};
use program::recovery::Recovery;
use runtime::chore::Chore;
use runtime::clock::Clock;
use runtime::concerns::Concern;
use runtime::spec::Strategy;
use web::texts::Texts;

pub use outbox::{Alarm, Outbox};
use saved::{Reports, Saved};

pub const RECOVERY: Recovery = Recovery {
    area: "saved_reports",
    comes_back: &[],
    jumps: &[],
    loses: &["saved-reports"],
    own_routes: &["/saved-reports", "/deliveries"],
};

static TEXTS: LazyLock<Texts> = web::locales!("dispatch.ftl");

const LOOK_EVERY: Duration = Duration::from_secs(1);
const SCHEDULE_EVERY: Duration = Duration::from_secs(20);
const PRUNE_EVERY: Duration = Duration::from_secs(60);

/// Retries go by the machine's clock, even where a script sets that of the shop.
fn now_ms() -> i64 {
    Clock::system().now_ms()
}

/// It must come before the links. Only a process that `works` gets actors; several may.
///
/// | path | what it is | while it is down |
/// | --- | --- | --- |
/// | `dispatch/mail`, `dispatch/webhook-NAME` | sends what is due on one channel | deliveries wait |
/// | `dispatch/failures` | raises the alarm about deliveries that were given up | it stays as it is |
/// | `dispatch/reports` | makes the saved reports that are due | each is made once when it is back |
/// | `dispatch/prune` | deletes deliveries after a week | they stay longer |
pub fn grow(host: &mut Host, reports: Arc<dyn Reports>, works: bool) -> Grown {
    let outbox = Outbox::of(host);
    outbox.settings.check()?;
    host.apply = trade::watching(&outbox, host.apply.clone());
    let saved =
        Saved { outbox: outbox.clone(), reports, folder: host.folder.join("reports"), clock: host.clock.clone() };
    if works {
        let tree = host.tree.group("dispatch", Strategy::OneForOne);
        for channel in channel::Channel::all(&outbox.settings)? {
            let (path, database) = (format!("dispatch/{}", channel.name()), outbox.database.clone());
            tree.child(Chore::spec(&path, Duration::ZERO, LOOK_EVERY, async move || {
                sender::send_due(&channel, &database).await
            }));
        }
        let watched = outbox.clone();
        let concerns = tree.concerns();
        tree.child(Chore::spec("dispatch/failures", LOOK_EVERY, LOOK_EVERY * 3, async move || {
            sender::failures(&watched).await.map(|failures| concerns.set(Concern::DeliveryFailed, failures))
        }));
        let saved = saved.clone();
        tree.child(Chore::spec("dispatch/reports", SCHEDULE_EVERY, SCHEDULE_EVERY, async move || {
            saved.make_due().await
        }));
        tree.child(Chore::spec("dispatch/prune", PRUNE_EVERY, PRUNE_EVERY, async move || outbox.prune().await));
    }
    Ok(Some(pages::pages(saved)))
}
