//! The stock of the demonstration's grocery: a supplier, and a first delivery to each store.

use chrono::{Days, TimeDelta};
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
    let line = |(item, nth): (Item, i64)| {
        let net = item.price.rounded() - item.vat.contained_in(item.price.rounded());
        let price = Some(Money::from_minor(net.minor() * (65 + nth % 20) / 100).into());
        // The first goods are dairy.
        let expires = (nth < 4).then(|| now.date_naive() + Days::new(3 + 2 * nth.unsigned_abs()));
        DocumentLine {
            price,
            expires,
            ..DocumentLine::new(item.code.0, Quantity::from_thousandths((40 + nth % 7 * 20) * 1_000))
        }
    };
    for store in stores {
        let lines = goods::items().into_iter().zip(0..).map(line).collect();
        let at = Some(now - TimeDelta::hours(1));
        stock
            .enter(
                "demo",
                StockDocument {
                    party: party.clone(),
                    at,
                    lines,
                    ..StockDocument::new(StockDocumentKind::Delivery, *store)
                },
            )
            .await?;
    }
    Ok(())
}
