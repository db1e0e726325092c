//! The stock of the demonstration's grocery: a supplier, and a delivery to each store every week.

use std::collections::HashMap;

use chrono::{DateTime, Days, FixedOffset, NaiveDate};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use messages::v1::catalogue::Item;
use messages::v1::receipt::Receipt;
use stock::debts::NewDebtEntry;
use stock::rules::debts::DebtKind;
use stock::suppliers::Supplier;

const PAYMENT_DAYS: u32 = 14;

pub(super) fn supplier() -> Supplier {
    Supplier {
        name: "Valley Wholesale".to_owned(),
        email: "orders@wholesale.example".to_owned(),
        lead_days: 2,
        interval_days: 7,
        payment_days: Some(PAYMENT_DAYS),
        ..Supplier::default()
    }
}

/// Returns the payment of a delivery, if it was due by `today`.
pub(super) fn payment(delivery: &StockDocument, today: NaiveDate) -> Option<NewDebtEntry> {
    let day = delivery.at?.date_naive() + Days::new(PAYMENT_DAYS.into());
    (day <= today).then(|| NewDebtEntry {
        kind: DebtKind::Payment,
        amount: delivery.gross_amount(),
        day: Some(day),
        pay_by: None,
        settles: None,
        reference: delivery.reference.clone(),
        note: String::new(),
    })
}

/// Brings what `receipts` will sell, and a little more. That of week 0 also fills the shelves.
pub(super) fn covering(
    items: &[Item],
    receipts: &[Receipt],
    store: &str,
    supplier: &str,
    at: DateTime<FixedOffset>,
    week: u64,
) -> StockDocument {
    let mut sold = HashMap::<&str, i64>::new();
    for line in receipts.iter().flat_map(|receipt| &receipt.lines) {
        *sold.entry(&line.code.0).or_default() += line.quantity.thousandths();
    }

    let mut lines = Vec::new();
    // The item's index varies its cost and its reserve.
    for (item, index) in items.iter().zip(0_i64..) {
        let net = item.price.rounded() - item.vat.contained_in(item.price.rounded());
        let price = Some(Money::from_minor(net.minor() * (65 + index % 20) / 100).into());
        let reserve = if week == 0 { index % 11 * 8 } else { 0 };
        let units = sold.get(item.code.0.as_str()).map_or(0, |thousandths| thousandths / 1_000) + 1 + reserve;
        // The first goods are dairy.
        let expires = (index < 2).then(|| at.date_naive() + Days::new(16));
        lines.push(DocumentLine {
            price,
            expires,
            ..DocumentLine::new(item.code.0.clone(), Quantity::from_thousandths(units * 1_000))
        });
    }
    StockDocument {
        party: supplier.to_owned(),
        reference: format!("VW-{store}-{}", 4_100 + week),
        at: Some(at),
        lines,
        ..StockDocument::new(StockDocumentKind::Delivery, store)
    }
}
