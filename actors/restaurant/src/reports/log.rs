//! The rows that reports read. They are written together with the commands that cause them.

use chrono::Timelike;
use domain::word::word_of;
use sea_orm::Value;

use crate::bill::SERVICE_CODE;
use crate::event::{OrderEvent, OrderFact, OrderIncident};
use crate::store::WriteBatch;

/// Adds the rows that an event and its incidents leave for the reports.
pub(crate) fn note(batch: &mut WriteBatch, fact: &OrderFact, event: &OrderEvent, incidents: &[OrderIncident]) {
    const SALE: &str = "INSERT INTO sale VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)";
    let day = fact.at.date_naive().to_string();
    let time = fact.at.format("%H:%M:%S").to_string();
    if let OrderEvent::Paid(payment) = event {
        let head = &payment.hold.head;
        let place = head.table.as_deref().unwrap_or(head.kind.name());
        let of_order: [Value; 6] = [
            payment.business_day.to_string().into(),
            head.opened.hour().into(),
            head.id.to_string().into(),
            (&head.waiter).into(),
            place.into(),
            head.guests.into(),
        ];
        for sold in &payment.sold {
            let kind = if sold.code.0 == SERVICE_CODE { "service" } else { "dish" };
            let quantity = sold.quantity.thousandths();
            let amount = sold.amount.minor();
            let own = [kind.into(), (&sold.code.0).into(), (&sold.name).into(), quantity.into(), amount.into()];
            batch.0.push(db::sql(SALE, of_order.iter().cloned().chain(own)));
        }
    }
    if let OrderEvent::Tipped { waiter, place, amount, is_by_card } = event {
        let kind = if *is_by_card { "card_tip" } else { "cash_tip" };
        let none = || Value::from("");
        let of_order = [(&day).into(), fact.at.hour().into(), none(), waiter.into(), place.into(), 0.into()];
        batch.0.push(db::sql(
            SALE,
            of_order.into_iter().chain([kind.into(), none(), none(), 0.into(), amount.minor().into()]),
        ));
    }
    for OrderIncident { kind, place, name, count, amount, reason } in incidents {
        let who = [(&day).into(), (&time).into(), word_of(kind).into(), (&fact.waiter).into()];
        let what = [place.into(), name.into(), (*count).into(), amount.minor().into(), reason.into()];
        batch.0.push(db::sql(
            "INSERT INTO incident VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)",
            who.into_iter().chain(what),
        ));
    }
}
