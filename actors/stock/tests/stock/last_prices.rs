//! The last price of an item is that of its latest delivery, in whatever order they were entered.

use domain::stock::document::{StockDocument, StockDocumentKind};
use sandbox::books::{document, supplier};
use sandbox::in_system;
use stock::suppliers::Supplier;

use super::partitions::{hour, open};

#[test]
fn an_earlier_delivery_gives_a_last_price_only_to_a_supplier_without_a_later_one() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        books.stock.put_supplier(Supplier { name: "Farm".to_owned(), ..supplier() }).await.expect("a supplier");
        for (party, at_hour, price) in [("1", 9, "16.00"), ("1", 5, "11.11"), ("2", 6, "12.00")] {
            let delivery = document(StockDocumentKind::Delivery, "S1", hour(at_hour), &[("A", 1, price)]);
            books.enter(StockDocument { party: party.to_owned(), ..delivery }).await;
        }
        assert_eq!(books.rows::<i64>("SELECT price FROM stock_terms").await, [16_000, 16_000]);
        assert_eq!(books.rows::<i64>("SELECT last_price FROM stock_offer ORDER BY supplier").await, [16_000, 12_000]);
    });
}
