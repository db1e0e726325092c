//! How much the tests cover. The short run does the same part on every commit; the long run does everything.
//!
//! `OPENSTORE_TEST_LONG=1` selects the long run. `OPENSTORE_TEST_SEED` is the first seed of all random tests;
//! it is 1 unless `tests/run long` draws another. A failure names its seed.

use std::path::PathBuf;
use std::str::FromStr;

/// The value of the variable, if it is set and not empty.
pub fn setting<T: FromStr>(name: &str) -> Option<T> {
    let text = std::env::var(name).ok().filter(|text| !text.is_empty())?;
    Some(text.parse().unwrap_or_else(|_| panic!("{name} cannot be {text:?}")))
}

pub fn is_long() -> bool {
    std::env::var_os("OPENSTORE_TEST_LONG").is_some()
}

/// `short` in the short run, `long` in the long run.
pub fn share<T>(short: T, long: T) -> T {
    if is_long() { long } else { short }
}

pub fn first_seed() -> u64 {
    setting("OPENSTORE_TEST_SEED").unwrap_or(1)
}

/// In the short run, `short` of `all`, chosen by the first seed; in the long run, all.
pub fn some_of<T: Clone>(all: &[T], short: usize) -> Vec<T> {
    let first = usize::try_from(first_seed() % all.len() as u64).unwrap_or_default();
    all.iter().cycle().skip(first).take(share(short.min(all.len()), all.len())).cloned().collect()
}

/// Returns the folder of a set of real data, which is not part of the project. The test fails if it is absent, so it must
/// be marked as ignored, and its name must begin with `on_real_data_`.
pub fn real_data(name: &str) -> PathBuf {
    let shared: PathBuf = setting("OPENSTORE_SHARED").expect("OPENSTORE_SHARED is set");
    let folder = shared.join("data").join(name);
    assert!(folder.is_dir(), "{} is absent", folder.display());
    folder
}
