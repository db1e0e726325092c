//! Gift cards, phone numbers and the limits of a cashier.

use domain::loyalty::gift::{GiftCard, GiftRefusal, GiftRules, gift_number, number_is_well_formed};
use domain::loyalty::limits::{CashierLimits, CashierOperation, LimitReached, SoFar, within};
use domain::loyalty::phone;
use proptest::prelude::*;

use crate::loyalty::{day, money};

fn rules() -> GiftRules {
    GiftRules { prefix: "2777".to_owned(), valid_days: Some(365), reload: true, ..GiftRules::default() }
}

#[test]
fn a_gift_card_is_sold_and_loaded() {
    let rules = rules();
    let today = day("2026-11-26");
    let card = |balance, last| GiftCard { balance: money(balance), valid_until: Some(day(last)) };
    assert_eq!(rules.load(None, money("250"), today), Ok(card("250", "2027-11-26")));
    let sold = Some(card("250", "2027-11-26"));
    assert_eq!(rules.load(sold, money("14750"), day("2027-11-26")), Ok(card("15000", "2027-11-26")));
    assert_eq!(rules.load(sold, money("14750.01"), today), Err(GiftRefusal::BalanceTooHigh { max: money("15000") }));
    assert_eq!(rules.load(sold, money("0.99"), today), Err(GiftRefusal::LoadTooSmall { min: money("1") }));
    assert_eq!(rules.load(sold, money("1"), day("2027-11-27")), Err(GiftRefusal::Expired));
    let renewing = GiftRules { reload_renews: true, ..rules.clone() };
    assert_eq!(renewing.load(sold, money("10"), day("2027-01-01")), Ok(card("260", "2028-01-01")));
    assert_eq!(renewing.load(sold, money("10"), day("2029-01-01")), Ok(card("10", "2030-01-01")));
    assert_eq!(GiftRules { reload: false, ..rules }.load(sold, money("10"), today), Err(GiftRefusal::Sold));
}

#[test]
fn a_gift_card_number_has_its_prefix_length_and_check_digit() {
    // The check digit by hand: 7992739871 has 3.
    assert_eq!(gift_number("", 7_992_739_871), "000000000079927398713");
    assert_eq!(gift_number("2777", u64::MAX).len(), 25);
    assert!(number_is_well_formed("2777", &gift_number("2777", u64::MAX)));
    let beyond = "2777184467440737095516160";
    assert!((0..10).all(|digit| !number_is_well_formed("2777", &format!("{}{digit}", &beyond[..24]))));
    for wrong in ["", "2777", "27770000000000799273987", "2777 000000000079927398713", "2777٠٠٠٠٠٠٠٠٠٠"] {
        assert!(!number_is_well_formed("2777", wrong), "{wrong}");
    }
}

#[test]
fn a_phone_is_the_same_in_all_its_forms_and_never_another_number() {
    let numbers: [&[&str]; 12] = [
        &["+7 916 123-45-67", "8 (916) 123-45-67", "9161234567", "79161234567", "\u{202a}+7\u{a0}916 123‑45‑67"],
        &["+380 67 123 45 67", "(067) 123-45-67", "380671234567", "80671234567", "671234567", "00380671234567"],
        &["+1 (415) 555-2671", "415.555.2671", "1-415-555-2671"],
        &["+44 (0)20 7946 0958", "020 7946 0958", "442079460958"],
        &["+49 151 12345678", "0151/12345678", "0049 151 12345678"],
        &["2900000000018", "2 900000 000018"],
        &["70000000018"],
        &["80000000018"],
        &["0018"],
        &["18"],
        &["A-18"],
        &["+"],
    ];
    let all = || numbers.iter().enumerate().flat_map(|(at, forms)| forms.iter().map(move |form| (at, *form)));
    for ((at, one), (other_at, other)) in all().flat_map(|one| all().map(move |other| (one, other))) {
        assert_eq!(phone::same(one, other), at == other_at, "{one} and {other}");
        assert!(at != other_at || phone::ending(one) == phone::ending(other), "{one} and {other}");
    }
    for (at, form) in all() {
        assert!(phone::digits(form).is_none_or(|typed| phone::spellings(numbers[at][0]).contains(&typed)), "{form}");
    }
    assert!(!phone::same("+7 916 123 4567", "+1 916 123 4567"));
}

#[test]
fn a_cashier_gives_so_much_of_a_day() {
    let limits = CashierLimits {
        by_hand_day_max: None,
        put_back_day_max: Some(money("500")),
        gift_load_day_max: None,
        operations_day_max: Some(3),
    };
    let first = within(&limits, &SoFar::default(), CashierOperation::PutBack(money("470"))).expect("470 of 500");
    let more = within(&limits, &first, CashierOperation::PutBack(money("30.01")));
    assert_eq!(more, Err(LimitReached::PutBack { left: money("30") }));
    let second = within(&limits, &first, CashierOperation::PutBack(money("30"))).expect("all 500");
    let third = within(&limits, &second, CashierOperation::GiftLoad(money("100000"))).expect("no limit");
    assert_eq!(third, SoFar { put_back: money("500"), gift_load: money("100000"), operations: 3 });
    let fourth = within(&limits, &third, CashierOperation::GiftLoad(money("1")));
    assert_eq!(fourth, Err(LimitReached::Operations { operations: 3 }));
}

proptest! {
    #[test]
    fn one_wrong_digit_is_seen(random in any::<u64>(), place in 0_usize..25, by in 1_u8..10) {
        let number = gift_number("2777", random);
        prop_assert!(number_is_well_formed("2777", &number));
        let mut digits = number.into_bytes();
        digits[place] = b'0' + (digits[place] - b'0' + by) % 10;
        prop_assert!(!number_is_well_formed("2777", &String::from_utf8(digits).unwrap()));
    }

    #[test]
    fn a_guess_has_no_form_nine_times_of_ten(random in any::<u64>(), digit in 0_u8..10) {
        let number = gift_number("2777", random);
        let guess = format!("{}{digit}", &number[..24]);
        prop_assert_eq!(number_is_well_formed("2777", &guess), guess == number);
    }
}
