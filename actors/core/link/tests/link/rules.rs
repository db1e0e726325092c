//! The rules of datasets and of life signs, told as scripts.

use std::collections::BTreeMap;
use std::time::Duration;

use link::datasets::DatasetRow;
use link::frame::DatasetChunk;
use link::session::clocks::Clocks;
use link::session::dataset_receiver::{COLLECTED_ROWS_MAX, DatasetPosition, DatasetReceiver, PartialChanges};
use link::session::dataset_sender::DatasetSender;
use link::session::flow_control::{CHUNKS_IN_FLIGHT_MAX, WINDOW_BYTES_MIN};
use link::session::keep_alive::{DEAD_AFTER, KeepAlive, KeepAliveAction, PING_INTERVAL, SilenceLimits};
use tokio::time::Instant;

const ITEMS: &str = "items";

fn chunk(after: u64, upto: u64, more: bool) -> DatasetChunk {
    let rows = (after + 1..=upto)
        .map(|version| DatasetRow { key: version.to_string(), version, deleted: false, body: Vec::new() })
        .collect();
    DatasetChunk { dataset: ITEMS.to_owned(), after, upto, more, rows }
}

fn taking(version: u64) -> DatasetReceiver {
    DatasetReceiver::new("hq", 1, [(ITEMS, version)], &mut PartialChanges::default())
}

#[test]
fn a_first_load_is_kept_chunk_by_chunk() {
    let mut dataset_receiver = taking(0);
    assert_eq!(dataset_receiver.on_chunk(chunk(0, 3, true)).unwrap(), None);
    let keep = dataset_receiver.next_commit().unwrap();
    assert_eq!((keep.changes.len(), keep.upto), (3, 3));
    assert_eq!(dataset_receiver.on_committed(ITEMS, 3), DatasetPosition { dataset: ITEMS, kept: 3, received: 3 });
    // The line breaks: it goes on where it was, still chunk by chunk.
    let mut dataset_receiver =
        DatasetReceiver::new("hq", 1, [(ITEMS, 3)], &mut dataset_receiver.into_partial_changes(1));
    assert_eq!(
        dataset_receiver.initial_position(ITEMS),
        Some(DatasetPosition { dataset: ITEMS, kept: 3, received: 3 })
    );
    dataset_receiver.on_chunk(chunk(3, 4, true)).unwrap();
    assert_eq!(dataset_receiver.next_commit().unwrap().upto, 4);
    dataset_receiver.on_committed(ITEMS, 4);
    dataset_receiver.on_chunk(chunk(4, 5, false)).unwrap();
    dataset_receiver.next_commit().unwrap();
    dataset_receiver.on_committed(ITEMS, 5);
    assert_eq!(dataset_receiver.synced_version(ITEMS), Some(5));
    // What comes later is a change.
    assert!(dataset_receiver.on_chunk(chunk(5, 6, true)).unwrap().is_some());
}

#[test]
fn a_change_is_collected_until_it_is_whole() {
    let mut dataset_receiver = taking(5);
    assert_eq!(
        dataset_receiver.on_chunk(chunk(5, 7, true)).unwrap(),
        Some(DatasetPosition { dataset: ITEMS, kept: 5, received: 7 })
    );
    assert_eq!((dataset_receiver.next_commit(), dataset_receiver.synced_version(ITEMS)), (None, None));
    assert_eq!(dataset_receiver.on_chunk(chunk(7, 8, false)).unwrap(), None);
    let keep = dataset_receiver.next_commit().unwrap();
    assert_eq!((keep.changes.len(), keep.upto), (3, 8));
    // Another change begins before the first is in the database: no receipt goes back.
    let next = dataset_receiver.on_chunk(chunk(8, 9, true)).unwrap();
    assert_eq!(next, Some(DatasetPosition { dataset: ITEMS, kept: 5, received: 9 }));
    assert_eq!(dataset_receiver.on_committed(ITEMS, 8), DatasetPosition { dataset: ITEMS, kept: 8, received: 9 });
}

#[test]
fn a_change_that_broke_off_is_taken_up_behind_what_was_collected() {
    let broken_off = || {
        let mut dataset_receiver = taking(5);
        dataset_receiver.on_chunk(chunk(5, 7, true)).unwrap();
        dataset_receiver.into_partial_changes(1)
    };
    let mut again = DatasetReceiver::new("hq", 1, [(ITEMS, 5)], &mut broken_off());
    assert_eq!(again.initial_position(ITEMS), Some(DatasetPosition { dataset: ITEMS, kept: 5, received: 7 }));
    again.on_chunk(chunk(7, 8, false)).unwrap();
    assert_eq!(again.next_commit().unwrap().changes.len(), 3);
    for (what, from, version) in [("another database above", 2, 5), ("another version here", 1, 6)] {
        let anew = DatasetReceiver::new("hq", from, [(ITEMS, version)], &mut broken_off());
        let whole = Some(DatasetPosition { dataset: ITEMS, kept: version, received: version });
        assert_eq!(anew.initial_position(ITEMS), whole, "{what}");
    }
}

#[test]
fn a_change_too_large_for_memory_goes_on_chunk_by_chunk() {
    let mut dataset_receiver = taking(1);
    let mut after = 1;
    while dataset_receiver.on_chunk(chunk(after, after + 10_000, true)).unwrap().is_some() {
        after += 10_000;
        assert!(after as usize <= COLLECTED_ROWS_MAX + 1);
    }
    assert_eq!(dataset_receiver.next_commit().unwrap().changes.len(), COLLECTED_ROWS_MAX + 10_000);
}

#[test]
fn rows_out_of_order_or_unasked_are_refused() {
    let sentence = |chunk| taking(5).on_chunk(chunk).unwrap_err().to_string();
    assert_eq!(sentence(chunk(6, 7, false)), "hq breaks the protocol: it sends items from 6 to 7, received was 5");
    let unasked = DatasetChunk { dataset: "secrets".to_owned(), ..chunk(5, 6, false) };
    assert_eq!(sentence(unasked), "hq breaks the protocol: it sends secrets, which was not asked for");
}

#[test]
fn chunks_on_the_way_are_bounded_and_changes_start_again() {
    let mut sender = DatasetSender::new("S1");
    let now = Instant::now();
    let heads = |version| BTreeMap::from([(ITEMS, version)]);
    assert_eq!(sender.next(), None);
    sender.on_have(ITEMS, 0, 0, now).unwrap();
    sender.on_heads(&heads(100_000)).unwrap();
    let mut sent = 0;
    while let Some(wanted) = sender.next() {
        assert_eq!((wanted.dataset, wanted.after, wanted.head), (ITEMS, sent, 100_000));
        assert_eq!(wanted.bytes, WINDOW_BYTES_MIN / CHUNKS_IN_FLIGHT_MAX);
        sender.begin_read(ITEMS);
        sent += 3;
        sender.on_chunk_sent(ITEMS, sent, true, wanted.bytes, now);
    }
    assert_eq!(sent, 3 * CHUNKS_IN_FLIGHT_MAX as u64);
    sender.on_have(ITEMS, 3, 3, now).unwrap();
    assert_eq!(sender.next().unwrap().after, sent);
    sender.begin_read(ITEMS);
    assert_eq!(sender.next(), None, "what is being read is not read twice");
    sender.on_heads(&heads(100_001)).unwrap();
    assert_eq!(sender.next().unwrap().after, sent, "a change during the reading is not lost");
    sender.on_have(ITEMS, 3, sent, now).unwrap();
    sender.begin_read(ITEMS);
    sender.on_chunk_sent(ITEMS, 100_001, false, 1, now);
    assert_eq!((sender.next(), sender.synced_version(ITEMS)), (None, None));
    sender.on_have(ITEMS, 100_001, 100_001, now).unwrap();
    assert_eq!(sender.synced_version(ITEMS), Some(100_001));
    assert!(sender.on_have(ITEMS, 0, 200_000, now).is_err());
}

#[test]
fn a_peer_ahead_of_a_database_that_was_set_back_is_seen() {
    let mut sender = DatasetSender::new("S1");
    let now = Instant::now();
    sender.on_have(ITEMS, 100, 100, now).unwrap();
    sender.on_have("prices", 7, 7, now).unwrap();
    let seen = BTreeMap::from([(ITEMS, 100), ("prices", 7)]);
    assert_eq!(sender.on_heads(&BTreeMap::from([(ITEMS, 80)])).unwrap(), seen);
    assert!(sender.on_heads(&seen).unwrap().is_empty());
    assert_eq!(sender.synced_version(ITEMS), Some(100));
    let mut liar = DatasetSender::new("S2");
    liar.on_have(ITEMS, u64::MAX, u64::MAX, now).unwrap();
    assert!(liar.on_heads(&BTreeMap::from([(ITEMS, 80)])).is_err());
}

#[test]
fn a_silent_peer_is_asked_and_then_given_up() {
    let start = Instant::now();
    let mut alive = KeepAlive::new(start, SilenceLimits::default());
    let later = |elapsed: Duration| start + elapsed;
    assert_eq!(alive.due(later(PING_INTERVAL - Duration::from_millis(1))), KeepAliveAction::Nothing);
    assert_eq!(alive.next(), later(PING_INTERVAL));
    assert_eq!(alive.due(later(PING_INTERVAL)), KeepAliveAction::Ping(1));
    alive.pong(1, later(PING_INTERVAL + Duration::from_millis(30)));
    assert_eq!(alive.round_trip(), Some(Duration::from_millis(30)));
    assert_eq!(alive.due(later(PING_INTERVAL * 2)), KeepAliveAction::Ping(2));
    assert_eq!(alive.due(later(DEAD_AFTER)), KeepAliveAction::Dead);
    alive.on_frame(later(DEAD_AFTER));
    assert_eq!(alive.due(later(DEAD_AFTER)), KeepAliveAction::Nothing);
}

#[test]
fn a_clock_is_judged_by_documents_that_were_made_meanwhile() {
    const MINUTE: i64 = 60 * 1000;
    const YEAR: i64 = 365 * 24 * 60 * MINUTE;
    let begun = 1_000 * MINUTE;
    let now = 1_010 * MINUTE;
    let till = Clocks::new(begun, 7, true);
    let relay = Clocks::new(begun, 7, false);
    for (clocks, sequence, created, wanted) in [
        // Made while we listened: within the session, or wrong.
        (till, 8, begun + MINUTE, Some(0)),
        (till, 8, begun - 2 * MINUTE, Some(0)),
        (till, 8, begun - YEAR, Some(-YEAR)),
        (till, 8, now + YEAR, Some(YEAR)),
        // One that waited may be of any age, but not from the future.
        (till, 7, begun - YEAR, None),
        (till, 7, now + YEAR, Some(YEAR)),
        // So may one that is only passed on.
        (relay, 8, begun - YEAR, None),
        (relay, 8, now, None),
        (relay, 8, now + 3 * MINUTE, Some(3 * MINUTE)),
    ] {
        assert_eq!(clocks.ahead_ms(sequence, created, now), wanted, "document {sequence} of {created}");
    }
}
