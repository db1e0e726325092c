//! The customer's display writes money as the till's paper does.

use cashier::pole;
use messages::v1::view::TillView;
use receipt_text::money_in;

use super::fixture::{line, money, place, sale};

#[test]
fn the_customer_display_has_the_language_and_the_currency() {
    let shown = |place| {
        let lines = vec![line(1, "Crème œuf", "1", "1234.50")];
        pole::lines(&TillView { place, lines, last_line: Some(1), total: money("1234.50"), ..sale() }, money_in)
    };
    assert_eq!(shown(Box::default()), ["Creme oeuf   1234.50", "TOTAL        1234.50"]);
    assert_eq!(shown(place("GB", "GBP", "en")), ["Creme oeuf  1,234.50", "TOTAL   GBP 1,234.50"]);
    assert_eq!(shown(place("US", "USD", "en"))[1], "TOTAL      $1,234.50");
    assert_eq!(shown(place("UA", "UAH", "uk"))[1], "РАЗОМ   1 234,50 грн");
}
