//! Databases that were restored from a backup, lost, or copied while running: a chain of a head office, a store and two
//! tills is played by a script, and at its end every node knows every document once, in order.

use crate::script::check;

#[test]
fn a_till_that_lost_its_database_takes_its_documents_back_and_goes_on_after_them() {
    check(
        "sell 1 40
         sell 2 5
         settle
         lose 1
         settle
         back 1 40
         sell 1 7
         settle",
    );
}

#[test]
#[ignore = "slow"]
fn a_store_of_yesterday_gets_its_day_back_from_above_and_from_below() {
    check(
        "sell 1 30
         settle
         save store
         sell 1 20
         sell 2 10
         settle
         cut hq
         sell 1 4
         restore store
         sell 2 3
         mend hq
         settle
         sell 1 1
         settle",
    );
}

#[test]
fn a_store_whose_note_went_back_with_it_is_found_out_by_the_head_office() {
    check(
        "sell 1 30
         settle
         save store
         sell 1 20
         settle
         restore store whole
         sell 2 3
         settle",
    );
}

#[test]
fn a_store_that_lost_everything_gets_it_back() {
    check(
        "sell 1 30
         sell 2 30
         settle
         lose store
         sell 1 2
         settle",
    );
}

/// Found by the simulator, seed 15.
#[test]
fn a_till_and_its_store_that_both_lost_everything_get_it_back_from_the_head_office() {
    check(
        "sell 1 10
         settle
         stop 1
         lose store
         settle
         lose 1
         settle
         back 1 10
         sell 1 2
         settle",
    );
}

#[test]
fn a_head_office_of_yesterday_is_sent_everything_again() {
    check(
        "sell 1 30
         settle
         save hq
         sell 1 200
         sell 2 10
         settle
         restore hq
         sell 1 4
         settle",
    );
}

#[test]
#[ignore = "slow"]
fn both_went_back_to_different_times() {
    check(
        "sell 1 10
         settle
         save store
         sell 1 10
         sell 2 10
         settle
         save hq
         sell 1 10
         sell 2 10
         settle
         cut hq
         restore store
         restore hq
         sell 1 5
         settle",
    );
    check(
        "sell 1 10
         settle
         save hq
         sell 1 10
         sell 2 10
         settle
         save store
         sell 1 10
         settle
         cut hq
         restore hq
         restore store
         sell 1 5
         settle",
    );
}

#[test]
fn a_copy_of_a_running_till_is_refused_and_named() {
    check(
        "sell 1 10
         settle
         save 1
         copy 1
         refused 1 clone
         sell 1 3
         settle
         stop 1
         settle
         sell copy 2
         settle",
    );
}

#[test]
fn a_machine_whose_place_a_copy_took_waits_for_an_operator() {
    check(
        "sell 1 10
         settle
         save 1
         sell 1 10
         settle
         stop 1
         copy 1
         settle
         sell copy 2
         settle
         start 1
         refused 1 replaced
         stop copy
         trust 1
         sell 1 3
         settle",
    );
}

#[test]
fn a_head_office_lost_during_a_stores_recovery_gets_the_recovered_documents_too() {
    check(
        "sell 1 7
         settle
         cut hq
         lose store
         jam store
         mend hq
         jammed store
         stop hq
         lose hq
         unjam store
         sell 1 3
         settle",
    );
}

/// The store has fewer, as many or more documents of the copy than it had acknowledged to the till.
#[test]
#[ignore = "slow"]
fn documents_that_a_restored_store_forgot_for_those_of_a_copy_are_sent_again() {
    for (shared, of_copy) in [(1, 9), (10, 2), (10, 6), (10, 9)] {
        check(&format!(
            "sell 1 {shared}
             settle
             save 1
             save store
             stop hq
             sell 1 6
             acknowledged 1
             stop 1
             restore store
             start hq
             copy 1
             sell copy {of_copy}
             acknowledged copy
             stop copy
             start 1
             refused 1 replaced
             trust 1
             settle
             sell 1 2
             settle"
        ));
    }
}

#[test]
fn a_till_put_back_takes_back_what_it_sent_since() {
    check(
        "sell 1 10
         settle
         save 1
         sell 1 10
         settle
         restore 1
         settle
         sell 1 2
         settle",
    );
    check(
        "sell 1 10
         settle
         save 1
         sell 1 10
         settle
         restore 1 whole
         settle
         sell 1 2
         settle",
    );
}
