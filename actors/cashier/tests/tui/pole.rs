//! What a customer display of 20 columns shows.

use cashier::pole::spread;

#[test]
fn a_sum_is_never_cut() {
    assert_eq!(spread("Milk 3.2 % 0.93 l", "179.80"), "Milk 3.2 % 0. 179.80");
    assert_eq!(spread("TOTAL", "232.30"), "TOTAL         232.30");
    assert_eq!(spread("x", "12345678901234567890"), "12345678901234567890");
}
