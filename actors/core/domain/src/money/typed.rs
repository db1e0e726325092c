//! Amounts as people type them at a till or into a form.

/// `typed` with a decimal point and no separators of thousands: "9,50" is "9.50", and "1,300.00" or "1 300,00" is
/// "1300.00".
///
/// "1,300" is thirteen hundred in Toronto and one thirty in Kyiv. It is returned unchanged, so that parsing it fails.
/// "1,459" becomes a price with three decimals, which is taken only where one is expected.
pub fn plain_amount(typed: &str) -> String {
    let whole_part = typed.split(['.', ',']).next().unwrap_or_default();
    if let Some(space) = [' ', '\u{a0}', '\u{202f}'].into_iter().find(|space| is_grouped(whole_part, *space)) {
        return whole_part.replace(space, "") + &typed[whole_part.len()..].replace(',', ".");
    }
    let Some((whole, fraction)) = typed.rsplit_once(['.', ',']) else { return typed.to_owned() };
    let group = if typed[whole.len()..].starts_with('.') { ',' } else { '.' };
    if is_grouped(typed, ',') && typed.ends_with('0') {
        typed.to_owned()
    } else if is_grouped(whole, group) {
        format!("{}.{fraction}", whole.replace(group, ""))
    } else {
        format!("{whole}.{fraction}")
    }
}

/// Whether it is a whole number with `separator` between its thousands.
fn is_grouped(number: &str, separator: char) -> bool {
    let Some((first, rest)) = number.trim_start_matches(['-', '+']).split_once(separator) else { return false };
    let is_digits = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    let is_leading = (1..=3).contains(&first.len()) && is_digits(first) && !first.starts_with('0');
    is_leading && rest.split(separator).all(|part| part.len() == 3 && is_digits(part))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::money::{Money, Price};

    #[test]
    fn a_separator_of_thousands_is_never_taken_for_a_decimal_mark() {
        let read = |typed| plain_amount(typed).parse::<Money>().ok().map(Money::minor);
        for (typed, minor) in [
            ("28,6", 2_860),
            ("0,500", 50),
            ("1,300.00", 130_000),
            ("1.300,5", 130_050),
            ("7", 700),
            ("1 234,57", 123_457),
            ("12\u{202f}000", 1_200_000),
        ] {
            assert_eq!(read(typed), Some(minor), "{typed}");
        }
        for typed in ["1,000", "-12,500", "1,367", "1,000,000", "1,30.00", "1.2.3", "12 50"] {
            assert_eq!(read(typed), None, "{typed}");
        }
        assert!(plain_amount("1,459").parse::<Price>().is_ok() && plain_amount("1,250").parse::<Price>().is_err());
    }
}
