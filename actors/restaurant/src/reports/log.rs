//! The rows that reports read. They are written together with the commands that cause them.

use chrono::Timelike;
use domain::word::word_of;

use crate::bill::SERVICE_CODE;
use crate::command::CheckPayment;
use crate::event::{OrderEvent, OrderFact, OrderIncident};
use crate::store::WriteBatch;

/// A row of the table `sale` is a dish, a service charge or a tip. A tip has no order, guests or item.
#[derive(Default)]
struct SaleRow<'a> {
    day: &'a str,
    hour: u32,
    order_id: &'a str,
    waiter: &'a str,
    place: &'a str,
    guests: u8,
    kind: &'a str,
    code: &'a str,
    name: &'a str,
    thousandths: i64,
    amount: i64,
}

/// Adds the rows that an event and its incidents leave for the reports.
pub(crate) fn log_event(batch: &mut WriteBatch, fact: &OrderFact, event: &OrderEvent, incidents: &[OrderIncident]) {
    let day = fact.at.date_naive().to_string();
    match event {
        OrderEvent::Paid(payment) => log_payment(batch, payment),
        OrderEvent::Tipped { waiter, place, amount, is_by_card } => {
            let tip = SaleRow {
                day: &day,
                hour: fact.at.hour(),
                waiter,
                place,
                kind: if *is_by_card { "card_tip" } else { "cash_tip" },
                amount: amount.minor(),
                ..SaleRow::default()
            };
            insert_sale(batch, &tip);
        }
        _ => {}
    }

    let time = fact.at.format("%H:%M:%S").to_string();
    for OrderIncident { kind, place, name, count, amount, reason, .. } in incidents {
        let values = [
            day.as_str().into(),
            time.as_str().into(),
            word_of(kind).into(),
            fact.waiter.as_str().into(),
            place.into(),
            name.into(),
            (*count).into(),
            amount.minor().into(),
            reason.into(),
        ];
        let insert = "INSERT INTO restaurant_entry VALUES (NULL, random(), hex(randomblob(16)), $1, 0, $2, 0, 0, \
                      TRUE, $3, '', $4, '', $5, 0, '', $6, '', $7 * 1000, $8, $9, '', FALSE)";
        batch.push(db::sql(insert, values));
    }
}

fn log_payment(batch: &mut WriteBatch, payment: &CheckPayment) {
    let head = &payment.hold.head;
    let day = payment.business_day.to_string();
    let order_id = head.id.to_string();
    for sold in &payment.sold {
        let row = SaleRow {
            day: &day,
            hour: head.opened.hour(),
            order_id: &order_id,
            waiter: &head.waiter,
            place: head.table.as_deref().unwrap_or(head.kind.name()),
            guests: head.guests,
            kind: if sold.code.0 == SERVICE_CODE { "service" } else { "dish" },
            code: &sold.code.0,
            name: &sold.name,
            thousandths: sold.quantity.thousandths(),
            amount: sold.amount.minor(),
        };
        insert_sale(batch, &row);
    }
}

fn insert_sale(batch: &mut WriteBatch, row: &SaleRow<'_>) {
    let values = [
        row.day.into(),
        row.hour.into(),
        row.order_id.into(),
        row.waiter.into(),
        row.place.into(),
        row.guests.into(),
        row.kind.into(),
        row.code.into(),
        row.name.into(),
        row.thousandths.into(),
        row.amount.into(),
    ];
    let insert = "INSERT INTO restaurant_entry VALUES (NULL, random(), hex(randomblob(16)), $1, $2, '', 0, 0, FALSE, \
                  $7, $3, $4, $4, $5, $6, $8, $9, '', $10, $11, '', '', FALSE)";
    batch.push(db::sql(insert, values));
}
