//! The stock of the demonstration's grocery: a supplier, and a first delivery to each store.

use chrono::{Days, NaiveDate, TimeDelta};
use domain::item::Item;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use stock::setup::Supplier;

use super::goods;
use crate::chain::Chain;

/// A demo that has run before keeps its stock.
pub(super) async fn enter(chain: &Chain, stores: &[&str]) -> anyhow::Result<()> {
    let stock = chain.hq()?.stock();
    let now = chain.clock().now();
    if stock.document(1).await.is_ok() {
        return Ok(());
    }
    let name = "Grocery wholesale".to_owned();
    let party = stock.put_supplier(Supplier { name, lead_days: 2, interval_days: 7, ..Supplier::default() }).await?;

    for store in stores {
        let items = goods::items().into_iter().zip(0..);
        let lines = items.map(|(item, index)| delivery_line(item, index, now.date_naive())).collect();
        let delivery = StockDocument {
            party: party.clone(),
            at: Some(now - TimeDelta::hours(1)),
            lines,
            ..StockDocument::new(StockDocumentKind::Delivery, *store)
        };
        stock.enter("demo", delivery).await?;
    }
    Ok(())
}

/// The item's `index` varies its cost and quantity.
fn delivery_line(item: Item, index: i64, today: NaiveDate) -> DocumentLine {
    let net = item.price.rounded() - item.vat.contained_in(item.price.rounded());
    let cost_percent = 65 + index % 20;
    let price = Some(Money::from_minor(net.minor() * cost_percent / 100).into());
    let quantity = Quantity::from_thousandths((40 + index % 7 * 20) * 1_000);
    // The first goods are dairy.
    let expires = (index < 4).then(|| today + Days::new(3 + 2 * index.unsigned_abs()));
    DocumentLine { price, expires, ..DocumentLine::new(item.code.0, quantity) }
}
