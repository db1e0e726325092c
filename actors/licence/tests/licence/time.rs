//! Trusted time and the grace ladder.

use licence::documents::{AfterGrace, Licence};
use licence::grace::{GraceStage, LicenceFault, fault};
use licence::reason::LicenceReason;
use licence::time::LicenceTime;
use proptest::prelude::*;
use runtime::clock::{DAY_MS, MINUTE_MS};

use crate::chain::{START_MS, SeatModel, cases, terms};

fn day(number: i64) -> i64 {
    START_MS + number * DAY_MS
}

fn trusted_days<const N: usize>(clock_days: [i64; N]) -> [i64; N] {
    let mut time = LicenceTime::default();
    clock_days.map(|number| (time.tick(day(number)) - START_MS) / DAY_MS)
}

proptest! {
    #![proptest_config(cases(256))]

    #[test]
    fn invariant_il4_no_clock_or_fiscal_document_turns_time_back(
        readings in prop::collection::vec((day(-2_000)..day(2_000), any::<bool>()), 1..40),
    ) {
        let mut time = LicenceTime::default();
        for (at_ms, is_fiscal) in readings {
            let before_ms = time.now_ms();
            if is_fiscal { time.witness(at_ms) } else { _ = time.tick(at_ms) }
            prop_assert!(time.now_ms() >= before_ms);
        }
    }

    #[test]
    fn invariant_il4_a_clock_set_back_400_days_extends_nothing(steps in prop::collection::vec(0..40 * DAY_MS, 1..40)) {
        let mut time = LicenceTime::default();
        let mut real_ms = START_MS;
        time.tick(real_ms);
        for step_ms in [0].into_iter().chain(steps) {
            real_ms += step_ms;
            prop_assert_eq!(time.tick(real_ms - 400 * DAY_MS), real_ms);
        }
        prop_assert_eq!(time.tick(real_ms), real_ms, "and correcting it costs nothing");
    }
}

#[test]
fn an_absurd_clock_only_counts_the_time_that_passes() {
    assert_eq!(trusted_days([0, 9_000, 9_002, 2, 3]), [0, 0, 2, 2, 3]);
    assert_eq!(trusted_days([-20_000, 0, -20_000, 1]), [-20_000, 0, 0, 1]);
}

#[test]
fn two_processes_whose_clocks_differ_do_not_speed_time_up() {
    let mut time = LicenceTime::default();
    time.tick(day(2));
    for minute in 0..=100 {
        time.tick(day(0) + minute * MINUTE_MS);
        time.tick(day(0) + (minute - 180) * MINUTE_MS);
    }
    assert_eq!(time.now_ms(), day(2) + 100 * MINUTE_MS);
}

#[test]
fn a_store_recovers_from_a_clock_that_was_ahead_once_two_sources_agree() {
    let mut time = LicenceTime::default();
    time.tick(day(365));
    time.confirm(day(0), day(-400), DAY_MS);
    assert_eq!(time.now_ms(), day(365));
    time.confirm(day(0), day(0) - MINUTE_MS, DAY_MS);
    assert_eq!(time.now_ms(), day(0));
}

#[test]
fn a_head_office_recovers_from_a_clock_that_was_ahead_with_a_new_licence() {
    let licence = |serial| Licence { expires: "2027-12-31".parse().ok(), ..terms(serial, 2) };
    let mut chain = SeatModel::new(&licence(1));
    chain.wait(365 * DAY_MS);
    chain.run(0, 1);
    chain.pool.start();
    chain.wait(-365 * DAY_MS);
    assert_eq!(chain.install(&licence(1)), Err(LicenceReason::Expired));
    chain.install(&licence(2)).unwrap();
    assert_eq!((chain.run(0, 2), chain.reason(), chain.pool.now_ms()), (2, None, START_MS));
    assert!(chain.shares[0].until_ms < Some(day(32)));
}

#[test]
fn the_ladder_steps_on_days_1_8_24_and_31() {
    let ladder = [
        (1, GraceStage::Administrator),
        (7, GraceStage::Administrator),
        (8, GraceStage::Cashier),
        (23, GraceStage::Cashier),
    ];
    for (after_grace, last) in [(AfterGrace::Sell, GraceStage::Marked), (AfterGrace::Refuse, GraceStage::Refused)] {
        let perpetual = Licence { after_grace, ..terms(1, 1) };
        let ending = Licence { expires: Some(perpetual.issued), ..perpetual.clone() };
        for (number, stage) in
            ladder.into_iter().chain([(24, GraceStage::Supervisor), (30, GraceStage::Supervisor), (31, last)])
        {
            let now_ms = day(number.into());
            let expected =
                |reason| Some(LicenceFault { reason, stage, days_left: (number < 31).then(|| 31u32 - number) });
            assert_eq!(fault(&perpetual, None, day(0), now_ms), expected(LicenceReason::Overdue));
            assert_eq!(fault(&ending, None, day(0), now_ms), expected(LicenceReason::Expired));
            assert_eq!(fault(&ending, Some(day(0)), day(0), now_ms), expected(LicenceReason::Removed));
        }
    }
}

#[test]
fn expiry_is_announced_and_a_short_grace_does_not_shorten_an_outage() {
    let licence = Licence { expires: "2027-03-16".parse().ok(), grace_days: 0, ..terms(1, 1) };
    let on = |number| fault(&licence, None, day(number), day(number)).map(|fault| (fault.reason, fault.days_left));
    let expiring = |days| Some((LicenceReason::Expiring, Some(days)));
    assert_eq!([0, 1, 15, 16].map(on), [None, expiring(15), expiring(1), Some((LicenceReason::Expired, None))]);
    assert_eq!(fault(&licence, None, day(-30), day(0)).unwrap().stage, GraceStage::Supervisor);
}
