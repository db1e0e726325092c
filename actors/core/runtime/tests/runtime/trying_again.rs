//! How long it takes until something is tried again.

use std::time::Duration;

use runtime::spec::Backoff;

#[test]
fn jitter_stays_in_its_bounds() {
    let backoff = Backoff { min: Duration::from_secs(1), max: Duration::from_secs(3), factor: 2, jitter_percent: 20 };
    for failures in 0..40 {
        let delay = backoff.delay(failures);
        assert!(delay >= Duration::from_millis(800) && delay <= Duration::from_millis(3_600), "{delay:?}");
    }
}
