//! The pool in a database that several processes share.

use std::path::Path;

use chrono::{DateTime, TimeDelta};
use db::scratch;
use futures_util::future::join_all;
use licence::documents::RETAIL;
use licence::registry::Registry;
use runtime::clock::{Clock, DAY_MS};

use crate::chain::{START_MS, Store, signed, terms};

/// With its own connections, as another process would have.
async fn open(folder: &Path, day: i64) -> Registry {
    let now = DateTime::from_timestamp_millis(START_MS).unwrap() + TimeDelta::days(day);
    Registry::new(scratch::open(folder, "hq.sqlite").await, Clock::by_hand(now.fixed_offset()))
}

async fn seats(registry: &Registry, mut store: Store) -> u32 {
    store.accept(registry.check_in(&store.id, &store.report()).await.unwrap());
    store.seats(START_MS)
}

#[tokio::test]
#[ignore = "slow"]
async fn invariant_il1_200_stores_asking_two_processes_at_once_get_exactly_40_seats() {
    let folder = tempfile::tempdir().unwrap();
    let processes = [open(folder.path(), 0).await, open(folder.path(), 0).await];
    processes[0].install(&signed(&terms(1, 40))).await.unwrap();
    let granted = join_all((0..200).map(|number| seats(&processes[number % 2], Store::new(number, 1)))).await;
    assert_eq!(granted.iter().sum::<u32>(), 40);
    let usage = processes[1].pool().await.unwrap().totals().usage(RETAIL);
    assert_eq!((usage.held, usage.waiting), (40, 160));
}

#[tokio::test]
async fn lapsed_seats_are_swept_on_request_even_with_the_clock_set_back() {
    let folder = tempfile::tempdir().unwrap();
    let registry = open(folder.path(), 0).await;
    registry.install(&signed(&terms(1, 2))).await.unwrap();
    assert_eq!(seats(&registry, Store::new(1, 2)).await, 2);
    assert_eq!(open(folder.path(), -400).await.pool().await.unwrap().now_ms(), START_MS);
    let later = open(folder.path(), -368).await;
    assert_eq!(seats(&later, Store::new(2, 2)).await, 2);
    assert_eq!(later.pool().await.unwrap().now_ms(), START_MS + 32 * DAY_MS);
    assert_eq!(later.stores().await.unwrap().len(), 1);
}
