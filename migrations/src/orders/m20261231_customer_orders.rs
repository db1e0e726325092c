//! Customers' orders with their entries and reservations, the receipts that are about them, and invoices.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 17] = [
    "CREATE TABLE customer_order (id TEXT NOT NULL PRIMARY KEY, number TEXT NOT NULL, store TEXT NOT NULL, \
     stage TEXT NOT NULL, placed_ms BIGINT NOT NULL, due DATE, deposit BIGINT NOT NULL, words TEXT NOT NULL, \
     fingerprint TEXT NOT NULL, body TEXT NOT NULL, summary TEXT NOT NULL)",
    "CREATE INDEX customer_order_number ON customer_order (number)",
    "CREATE INDEX customer_order_stage ON customer_order (stage, placed_ms, id)",
    // Counts and searches read these alone, and so need not pass over the bodies.
    "CREATE INDEX customer_order_totals ON customer_order (stage, due, store, deposit)",
    "CREATE INDEX customer_order_search ON customer_order (placed_ms, id, store, words)",
    "CREATE TABLE customer_order_entry (id TEXT NOT NULL PRIMARY KEY, order_id TEXT NOT NULL, at_ms BIGINT NOT NULL, \
     day DATE NOT NULL, store TEXT NOT NULL, kind TEXT NOT NULL, amount BIGINT NOT NULL, body TEXT NOT NULL)",
    "CREATE INDEX customer_order_entry_order ON customer_order_entry (order_id)",
    "CREATE TABLE customer_order_reservation (order_id TEXT NOT NULL, item TEXT NOT NULL, store TEXT NOT NULL, \
     quantity BIGINT NOT NULL, PRIMARY KEY (order_id, item))",
    "CREATE INDEX customer_order_reservation_item ON customer_order_reservation (item, store)",
    "CREATE INDEX customer_order_reservation_store ON customer_order_reservation (store)",
    "CREATE TABLE customer_order_receipt (receipt TEXT NOT NULL PRIMARY KEY, order_id TEXT NOT NULL, \
     place TEXT NOT NULL, at_ms BIGINT NOT NULL, is_ended BOOLEAN NOT NULL)",
    "CREATE INDEX customer_order_receipt_open ON customer_order_receipt (is_ended, order_id)",
    "CREATE TABLE customer_order_lock (id BIGINT NOT NULL PRIMARY KEY)",
    "INSERT INTO customer_order_lock (id) VALUES (1)",
    "CREATE TABLE customer_invoice (receipt TEXT NOT NULL PRIMARY KEY, number BIGINT NOT NULL, store TEXT NOT NULL, \
     words TEXT NOT NULL, body TEXT NOT NULL)",
    "CREATE INDEX customer_invoice_number ON customer_invoice (number)",
    "CREATE INDEX customer_invoice_store ON customer_invoice (store, number)",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &STATEMENTS).await
    }
}
