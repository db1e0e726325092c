//! A task that works whenever a dataset has changed.

use std::cell::RefCell;
use std::fmt::Display;
use std::time::Duration;

use link::notifier::{Listener, Notifier};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;

/// A process that has missed the bell catches up after this long.
const POLL_INTERVAL: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// Returns the task that runs `work` at the start, and then after each ring of `changed`. Changes within `pause` are
/// handled together. Work that fails is tried again after five seconds.
pub fn follower<E: Display + 'static>(
    path: &str,
    changed: &Notifier,
    pause: Duration,
    work: impl AsyncFn() -> Result<(), E> + 'static,
) -> ChildSpec<PeriodicTask> {
    let changed = changed.clone();
    let waiting = RefCell::new(None::<(Listener, Duration)>);
    PeriodicTask::spec(path, pause, pause, async move || {
        if let Some((mut listener, wait_max)) = waiting.take() {
            tokio::time::timeout(wait_max, listener.notified()).await.ok();
        }
        let listener = changed.listen();
        let result = work().await;
        waiting.replace(Some((listener, if result.is_ok() { POLL_INTERVAL } else { RETRY_INTERVAL })));
        result
    })
}
