//! Numbers jump after a restore.

use db::counters::jump_after;

#[test]
fn a_later_restore_of_one_backup_clears_the_numbers_of_an_earlier_one() {
    const DAY_MS: i64 = 86_400_000;
    assert_eq!([-DAY_MS, 0, 3_600_000, 42 * DAY_MS].map(jump_after), [1_000, 1_000, 2_800, 58_120]);
    for (first_ms, later_ms, given) in
        [(2_000, 9_000, 30), (DAY_MS, 2 * DAY_MS, 3_000), (400 * DAY_MS, 401 * DAY_MS, 200)]
    {
        assert!(jump_after(first_ms) + given <= jump_after(later_ms), "{first_ms} and {later_ms}");
    }
    assert!(jump_after(i64::MAX) < 600_000);
}
