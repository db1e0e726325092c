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

#[tokio::test]
async fn earlier_scans_of_one_item_share_a_row_and_a_discounted_line_adds_up() {
    use super::fixture::{Fingers, empty, line, money, sum, text};
    let mut view = empty();
    view.lines = vec![line(1, "Milk", "1", "10.00"); 3];
    view.lines.iter_mut().zip(1..).for_each(|(milk, number)| milk.line = number);
    view.lines.push(line(4, "Yoghurt", "3", "64.90"));
    view.lines[3].discount = money("64.90");
    view.lines[3].amount = money("129.80");
    sum(&mut view);

    let mut fingers = Fingers::on(view);
    let words =
        |fingers: &Fingers| Vec::from_iter(text(fingers, web::texts::Language::En).split_whitespace()).join(" ");
    for part in ["1+ Milk 3 10.00 30.00", "3 × 64.90 − 64.90 = 129.80", "TOTAL 159.80"] {
        assert!(words(&fingers).contains(part), "{part}: {}", words(&fingers));
    }
    fingers.press("<Up>").await;
    assert!(words(&fingers).contains("2 Milk 1 10.00 10.00"));
}
