//! How many keys a receipt takes after its goods are scanned.

use sandbox::terminal::{BAG, CARD};

use super::Desk;
use super::day::BADGE;

/// Each stroke is one key or one scan, with what is on the screen after it.
pub(super) async fn usual_receipts(desk: &mut Desk) {
    let badge = format!("{BADGE}\r");
    let total = ("+", " PAYMENT ");
    let cash = ("+", "paid: cash");
    let approved =
        [("2", "▸ 2"), ("0", "▸ 20"), ("%", "Over your limit of 5 %"), (&badge, "3 Bag 1 7.00 5.60"), total, cash];
    for (items, strokes, count, sum) in [
        (1, &[total, cash][..], 2, "7.00"),
        (10, &[total, (CARD, "paid: card")], 2, "70.00"),
        (3, &[("5", "▸ 5"), ("%", "discount −1.05"), total, cash], 4, "19.95"),
        (3, &approved, 6, "16.80"),
    ] {
        desk.till.press(&format!("{BAG}\r").repeat(items)).await;
        desk.till.shows(&format!(", {items} piece")).await;
        let before = desk.till.strokes;
        for &(key, seen) in strokes {
            if (key, seen) == cash {
                desk.till.read().await;
            }
            desk.till.press(key).await;
            desk.till.shows(seen).await;
        }
        desk.closed(sum).await;
        assert_eq!(desk.till.strokes - before, count, "{items} items for {sum}");
    }
}
