//! A head office restored from yesterday's backup.

use licence::pool::RECOUNT_MS;
use licence::reason::LicenceReason;
use proptest::prelude::*;
use runtime::clock::DAY_MS;

use crate::chain::{SeatModel, cases, terms};

/// The backup has 4 seats, of which store 0 holds 2. Since then the licence grew to 6, and a new store 1 took 3.
fn restored() -> SeatModel {
    let mut chain = SeatModel::new(&terms(1, 4));
    chain.run(0, 2);
    let backup = chain.backup();
    chain.wait(DAY_MS);
    chain.install(&terms(2, 6)).unwrap();
    assert_eq!([chain.run(1, 3), chain.check_in(0)], [3, 2]);
    chain.restore(backup);
    chain
}

#[test]
fn stores_bring_back_the_newer_licence_and_their_seats() {
    let mut chain = restored();
    assert_eq!([chain.run(2, 2), chain.run(0, 4)], [0, 2]);
    assert_eq!(chain.pool.terms(), Some(&terms(2, 6)));
    chain.wait(5 * DAY_MS);
    chain.pool.start();
    chain.wait(DAY_MS);
    assert_eq!([chain.check_in(2), chain.check_in(0)], [0, 2], "store 1 is forgotten and offline");
    assert_eq!([chain.stores[0].remark(), chain.stores[2].remark()], [Some(LicenceReason::Recounting); 2]);
    assert_eq!([1, 0, 2].map(|store| chain.check_in(store)), [3, 3, 0]);
    assert_eq!(chain.stores[2].remark(), None);
}

#[test]
fn a_forgotten_store_is_awaited_until_its_allotment_has_ended() {
    let mut chain = restored();
    for (days, seats) in [(0, 2), (31, 2), (1, 6)] {
        chain.wait(days * DAY_MS);
        assert_eq!(chain.run(0, 6), seats);
    }
}

#[test]
fn a_backup_from_before_the_first_licence_does_not_make_the_chain_unlicensed() {
    let mut chain = SeatModel::unlicensed();
    let backup = chain.backup();
    chain.install(&terms(1, 4)).unwrap();
    assert_eq!([chain.run(1, 3), chain.run(0, 1)], [3, 1]);
    chain.restore(backup);
    assert_eq!([chain.run(0, 4), chain.check_in(1), chain.check_in(0)], [1, 3, 1]);
}

#[test]
fn a_mere_restart_waits_only_briefly_for_an_offline_store() {
    let mut chain = SeatModel::new(&terms(1, 9));
    assert_eq!([chain.run(0, 1), chain.run(1, 1)], [1, 1]);
    chain.pool.start();
    assert_eq!([chain.run(0, 2), chain.run(1, 2)], [1, 2]);
    chain.pool.start();
    assert_eq!((chain.check_in(0), chain.reason()), (1, None));
    chain.wait(RECOUNT_MS);
    assert_eq!(chain.check_in(0), 2);
}

#[test]
fn a_seat_given_twice_for_want_of_a_witness_is_taken_back() {
    let mut chain = restored();
    chain.wait(RECOUNT_MS);
    assert_eq!([chain.run(2, 2), chain.seats_out()], [2, 7]);
    for turn in 0..6 {
        chain.check_in(turn % 3);
    }
    assert_eq!(chain.seats_out(), 6);
}

proptest! {
    #![proptest_config(cases(24))]

    #[test]
    #[ignore = "slow"]
    fn invariant_il2_a_restore_neither_takes_a_seat_in_use_nor_gives_one_twice(
        before in prop::collection::vec((0..3usize, 0..4u32), 0..4),
        lost in prop::collection::vec((0..4usize, 0..6u32), 1..8),
        after in prop::collection::vec((0..5usize, 0..8u32), 12),
    ) {
        let mut chain = SeatModel::new(&terms(1, 8));
        for (store, tills) in before {
            chain.run(store, tills);
        }
        let backup = chain.backup();
        chain.wait(DAY_MS);
        for &(store, tills) in &lost {
            chain.run(store, tills);
        }
        chain.restore(backup);
        // One store that was online to the end is enough.
        for (store, tills) in lost.last().copied().into_iter().chain(after) {
            let had = chain.stores[store].seats(chain.clock_ms);
            prop_assert!(chain.run(store, tills) >= had.min(tills));
            prop_assert!(chain.seats_out() <= 8);
            chain.wait(DAY_MS);
        }
    }
}
