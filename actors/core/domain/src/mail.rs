//! Mail addresses that people type.

const ADDRESS_BYTES_MAX: usize = 254;
const USER_BYTES_MAX: usize = 64;
const LABEL_BYTES_MAX: usize = 63;

/// Tells whether the text is one bare address to which mail can go over the internet.
pub fn is_address(text: &str) -> bool {
    let Some((user, host)) = text.split_once('@') else { return false };
    let is_user_sign = |sign: char| sign.is_alphanumeric() || "!#$%&'*+-/=?^_`{|}~".contains(sign);
    let is_user_part = |part: &str| !part.is_empty() && part.chars().all(is_user_sign);
    let is_label = |label: &str| {
        let has_letters = label.chars().all(|sign| sign.is_alphanumeric() || sign == '-');
        (1..=LABEL_BYTES_MAX).contains(&label.len()) && has_letters && label.trim_matches('-') == label
    };
    let is_user = user.len() <= USER_BYTES_MAX && user.split('.').all(is_user_part);
    text.len() <= ADDRESS_BYTES_MAX && is_user && host.contains('.') && host.split('.').all(is_label)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_has_a_user_and_a_public_host() {
        for address in ["o'brien+till@mail.example.co.uk", "a@b.c", "иван@пример.рф"] {
            assert!(is_address(address), "{address}");
        }
        for text in ["", "a@b", "@b.c", "a@b..c", "a@b.c.", "a.@b.c", "a b@c.d", "a@b.c,d@e.f", "<a@b.c>", "a@-b.c"] {
            assert!(!is_address(text), "{text}");
        }
    }
}
