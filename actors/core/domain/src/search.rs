//! The one way in which typed words find a text: whatever the case, accents, apostrophes and hyphens of either.

use std::borrow::Cow;

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::{decompose_canonical, is_combining_mark};

use crate::text::{APOSTROPHES, word_form};

/// Only this much of what was typed counts.
const TYPED_CHARS_MAX: usize = 200;
const WORDS_MAX: usize = 12;
const HYPHENS: [char; 5] = ['-', '\u{2010}', '\u{2011}', '–', '—'];

/// What somebody has typed to find something. A text is found if it has all the words, in any order.
#[derive(Clone, Debug)]
pub struct SearchText {
    typed: String,
    words: Vec<String>,
}

impl SearchText {
    pub fn new(typed: &str) -> SearchText {
        let typed = String::from_iter(typed.trim().chars().take(TYPED_CHARS_MAX)).replace(char::is_control, " ");
        // "coca-cola" must also find "Coca Cola", but "A-12" is a code.
        let is_name = |word: &str| !word.contains(char::is_numeric);
        let parts = typed.split_whitespace().flat_map(|word| word.split(move |sign| is_name(word) && is_hyphen(sign)));
        let mut words = Vec::from_iter(parts.map(fold).filter(|word| !word.is_empty()).take(WORDS_MAX));
        if words.is_empty() {
            // Signs alone must not find everything.
            words.extend(typed.split_whitespace().next().map(str::to_owned));
        }
        SearchText { typed, words }
    }

    /// Returns the words as [`fold`] makes them.
    pub fn words(&self) -> &[String] {
        &self.words
    }

    /// Returns what was typed.
    pub fn as_str(&self) -> &str {
        &self.typed
    }

    /// An empty search matches every text.
    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }

    pub fn matches(&self, text: &str) -> bool {
        let text = if is_folded(text) { Cow::Borrowed(text) } else { Cow::Owned(fold(text)) };
        self.words.iter().all(|word| text.contains(word.as_str()))
    }
}

pub fn is_hyphen(sign: char) -> bool {
    HYPHENS.contains(&sign)
}

/// Most entries of an index need no folding, and a search reads all of them.
fn is_folded(text: &str) -> bool {
    text.chars().all(|sign| matches!(sign, 'a'..='z' | '0'..='9' | 'а'..='я' | 'і' | 'ї' | 'є' | ' ' | '.' | ',' | '%'))
}

/// Returns the form in which searches compare texts. A hyphen stays only between digits, where it tells numbers apart.
///
/// Indexes store this form, so a change to it needs a migration.
pub fn fold(text: &str) -> String {
    let form = if text.is_ascii() { word_form(text) } else { word_form(&String::from_iter(text.nfc())) };
    let mut folded = String::with_capacity(form.len());
    let mut signs = form.chars().peekable();
    while let Some(sign) = signs.next() {
        let is_digit = |sign: char| sign.is_ascii_digit();
        match sign {
            _ if is_hyphen(sign) => {
                let is_in_number = folded.ends_with(is_digit) && signs.peek().copied().is_some_and(is_digit);
                folded.extend(is_in_number.then_some('-'));
            }
            // Many keyboards have the acute accent where people look for the apostrophe.
            _ if APOSTROPHES.contains(&sign) || sign == '´' => {}
            _ => push_plain(&mut folded, sign),
        }
    }
    folded
}

/// Cyrillic letters keep their marks, because й and ї are letters of their own.
fn push_plain(folded: &mut String, letter: char) {
    match letter {
        '\0'..='\u{7f}' | '\u{400}'..='\u{4ff}' => folded.push(letter),
        'ß' => folded.push_str("ss"),
        'æ' => folded.push_str("ae"),
        'œ' => folded.push_str("oe"),
        'ø' => folded.push('o'),
        'ł' => folded.push('l'),
        'đ' => folded.push('d'),
        'ı' => folded.push('i'),
        'ς' => folded.push('σ'),
        '\u{c0}'..='\u{3ff}' | '\u{1e00}'..='\u{1fff}' => {
            decompose_canonical(letter, |part| folded.extend((!is_combining_mark(part)).then_some(part)));
        }
        _ => folded.push(letter),
    }
}

/// Returns a folded text that sorts by the alphabet, and is unfit for showing.
pub fn sort_key(text: &str) -> String {
    in_alphabet_order(&fold(text))
}

/// Unicode has the Ukrainian ґ, є, і and ї behind я. A folded text has no capitals, so their numbers are free.
pub fn in_alphabet_order(folded: &str) -> String {
    const ALPHABET: &str = "абвгґдеєжзиіїйклмнопрстуфхцчшщъыьэюя";
    let renumbered =
        |letter: char| ALPHABET.chars().zip('\u{400}'..).find(|(own, _)| *own == letter).map(|(_, new)| new);
    folded.chars().map(|letter| if letter < 'а' { letter } else { renumbered(letter).unwrap_or(letter) }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letters_of_their_own_and_numbers_stay_apart() {
        for (typed, text) in [("мои", "мой"), ("іжа", "їжа"), ("S1-12", "S11-2"), ("A-12", "Apples 12"), ("-", "Tea")]
        {
            assert!(!SearchText::new(typed).matches(text), "{typed} finds {text}");
        }
    }

    #[test]
    fn folding_a_stored_form_gives_the_same() {
        for text in ["Crème  BRÛLÉE", "O’Brien-Smith", "Straße 1–2", "Nguye\u{302}\u{303}n", "ΟΔΌΣ", "İzmir", "Ёж"]
        {
            assert_eq!(fold(&crate::text::name_form(text)), fold(text));
            assert_eq!(fold(&fold(text)), fold(text));
        }
        assert_eq!(fold("Crème O’Brien-Smith Straße 1–2 İzmir"), "creme obriensmith strasse 1-2 izmir");
    }
}
