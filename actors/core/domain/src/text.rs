//! People's texts as they are compared, shortened and hidden. Searches go by [`crate::search`].

pub(crate) const APOSTROPHES: [char; 5] = ['\'', '’', '‘', 'ʼ', '`'];
const DIGITS_SHOWN: usize = 4;

/// Two names are the same if this form of them is: their [`word_form`], with one kind of apostrophe. Accents count.
pub fn name_form(text: &str) -> String {
    word_form(text).replace(APOSTROPHES, "'")
}

/// Tells whether people would take two names for one. An acute accent by itself counts as an apostrophe.
pub fn is_same_name(one: &str, other: &str) -> bool {
    name_form(&one.replace('´', "'")) == name_form(&other.replace('´', "'"))
}

/// Returns the text in lower case, with "ё" as "е", without invisible characters, and with one plain space between words.
/// Indexes store this form, so it must not change.
pub fn word_form(text: &str) -> String {
    let mut form = String::with_capacity(text.len());
    for letter in text.to_lowercase().chars() {
        match letter {
            '\u{ad}' | '\u{200b}' | '\u{2060}' | '\u{feff}' => {}
            'ё' => form.push('е'),
            _ if !letter.is_whitespace() => form.push(letter),
            _ if form.is_empty() || form.ends_with(' ') => {}
            _ => form.push(' '),
        }
    }
    form.truncate(form.trim_end().len());
    form
}

/// Returns the first `chars_max` characters, and an ellipsis after them if there are more.
pub fn shortened(text: &str, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// Does what [`shortened`] does, with spaces for line breaks and other control characters.
pub fn shortened_line(text: &str, chars_max: usize) -> String {
    shortened(text, chars_max).replace(char::is_control, " ")
}

/// Says "…0789" of a card or a phone. A gift card's whole number is enough to spend it.
pub fn masked(number: &str) -> String {
    match number.char_indices().nth_back(DIGITS_SHOWN - 1) {
        Some((start @ 1.., _)) => format!("…{}", &number[start..]),
        _ => number.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_loses_case_odd_spaces_and_invisible_characters() {
        assert_eq!(word_form("\u{feff} ЁЛ\u{ad}КА\u{a0}\u{200b}\t ΟΔΟΣ М’ЯСО \n"), "елка οδος м’ясо");
        assert_eq!(name_form("М’ЯСО  `1`"), "м'ясо '1'");
        assert_eq!(name_form(" \u{2060} "), "");
    }

    #[test]
    fn texts_are_cut_between_characters() {
        assert_eq!([shortened("мёд", 3), shortened("мёд", 2), shortened_line("a\nbc", 3)], ["мёд", "мё…", "a b…"]);
        assert_eq!(["2000789", "карта", "0789", ""].map(masked), ["…0789", "…арта", "0789", ""]);
    }
}
