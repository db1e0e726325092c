//! Corrects scans from a keyboard-wedge scanner when the keyboard layout is Cyrillic, by mapping each key back to
//! Latin.
//!
//! Only scans that contain a Cyrillic letter are converted. Punctuation then moves too ("?" is "&", "." is "/"); digits
//! do not. What people type by hand is never changed.

/// The characters of each layout on the keys from "q" to "/" and the key left of "1", without and with Shift.
pub const LATIN: &str = "qwertyuiop[]asdfghjkl;'zxcvbnm,./`QWERTYUIOP{}ASDFGHJKL:\"ZXCVBNM<>?~@#$^&|\\";
pub const RUSSIAN: &str = "йцукенгшщзхъфывапролджэячсмитьбю.ёЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮ,Ё\"№;:?/\\";
pub const UKRAINIAN: &str = "йцукенгшщзхїфівапролджєячсмитьбю.'ЙЦУКЕНГШЩЗХЇФІВАПРОЛДЖЄЯЧСМИТЬБЮ,₴\"№;:?/\\";
/// Ґ is on a key that Latin keyboards of shops do not have, or with AltGr.
const UKRAINIAN_ONLY: &str = "іїєґІЇЄҐ";

/// `typed` as a Latin layout would have typed it; unchanged if it holds nothing of a Cyrillic one.
pub fn latin(typed: &str) -> String {
    if !typed.chars().any(|c| is_cyrillic(c) || c == '№') {
        return typed.to_owned();
    }
    let layout = if typed.chars().any(|c| UKRAINIAN_ONLY.contains(c)) { UKRAINIAN } else { RUSSIAN };
    typed.chars().map(|c| on_latin(c, layout)).collect()
}

fn is_cyrillic(c: char) -> bool {
    matches!(c, '\u{400}'..='\u{4FF}')
}

fn on_latin(typed: char, layout: &str) -> char {
    match typed {
        'ґ' => '`',
        'Ґ' => '~',
        _ => {
            let place = layout.chars().position(|c| c == typed);
            place.and_then(|place| LATIN.chars().nth(place)).unwrap_or(typed)
        }
    }
}
