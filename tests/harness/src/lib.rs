//! The polling loop that the tests of all crates share.

use std::time::Duration;

/// Calls `look` until it succeeds, with a pause of `interval` between calls. A zero interval only yields to other tasks.
///
/// Both durations count on tokio's clock. A paused clock advances only during a pause, so it needs an interval above zero.
///
/// # Panics
///
/// It panics after `deadline`, even if `look` hangs. The message names `what` and the last error of `look`.
pub async fn eventually<T>(
    what: &str,
    deadline: Duration,
    interval: Duration,
    mut look: impl AsyncFnMut() -> Result<T, String>,
) -> T {
    let mut last_seen = "no answer".to_owned();
    // The box keeps the futures of long tests small.
    let polling = Box::pin(async {
        loop {
            match look().await {
                Ok(found) => return found,
                Err(seen) => last_seen = seen,
            }
            if interval.is_zero() {
                tokio::task::yield_now().await;
            } else {
                tokio::time::sleep(interval).await;
            }
        }
    });
    let outcome = tokio::time::timeout(deadline, polling).await;
    outcome.unwrap_or_else(|_| panic!("waited {deadline:?} in vain for: {what}; last seen: {last_seen}"))
}
