//! A shop that keeps stock.

use domain::stock::document::StockDocument;
use stock::Stock;

use crate::books::{Moment, supplier};
use crate::shop::Shop;
use crate::visitor::Visitor;

pub fn at(time: &str) -> Moment {
    format!("2026-06-01T{time}:00+03:00").parse().expect("a time")
}

/// A shop with a supplier, its ledger, and the head office's administrator.
pub async fn open() -> (Shop, Stock, Visitor) {
    let mut shop = Shop::open_on_server().await;
    let stock = shop.chain().hq().expect("it runs").stock();
    stock.put_supplier(supplier()).await.expect("a supplier");
    let admin = shop.visitor("admin").await;
    (shop, stock, admin)
}

pub async fn enter(stock: &Stock, document: StockDocument) -> StockDocument {
    stock.enter("test", document).await.unwrap_or_else(|error| panic!("not posted: {error}"))
}
