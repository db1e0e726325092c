//! What scanners type on keyboards of other layouts.

use tui::layout::{LATIN, RUSSIAN, UKRAINIAN, latin};

#[test]
fn layouts_have_a_character_for_each_key() {
    let keys = LATIN.chars().count();
    assert_eq!((RUSSIAN.chars().count(), UKRAINIAN.chars().count()), (keys, keys));
}

#[test]
fn a_code_is_what_its_keys_say_in_any_layout() {
    for (typed, meant) in [
        ("4600000000015", "4600000000015"),
        ("ЙЦУКЕН123йц", "QWERTY123qw"),
        ("фівапр", "asdfgh"),
        ("е=20261125Е1405?ы=581ю08?ат=9999?ш=7", "t=20261125T1405&s=581.08&fn=9999&i=7"),
        ("0104600000000015215Шф.Ч\u{1d}93кеке", "0104600000000015215Ia/X\u{1d}93rtrt"),
        ("AB.1?c", "AB.1?c"),
    ] {
        assert_eq!(latin(typed), meant, "{typed}");
    }
}
