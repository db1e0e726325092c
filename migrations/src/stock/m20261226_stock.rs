//! The stock ledger with its sums, its documents, and what is known about items and suppliers.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, STATEMENTS).await
    }
}

const STATEMENTS: &[&str] = &[
    "CREATE TABLE stock_setting (key TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    "CREATE TABLE stock_store (store TEXT NOT NULL PRIMARY KEY, since_ms BIGINT, average BIGINT NOT NULL, \
     fifo BIGINT NOT NULL, in_stock BIGINT NOT NULL, negative BIGINT NOT NULL)",
    "CREATE TABLE stock_cursor (store TEXT NOT NULL, till BIGINT NOT NULL, version BIGINT NOT NULL, \
     seen TEXT NOT NULL, posted TEXT NOT NULL, PRIMARY KEY (store, till))",
    "CREATE TABLE stock_movement (store TEXT NOT NULL, item TEXT NOT NULL, at_ms BIGINT NOT NULL, \
     till BIGINT NOT NULL, number BIGINT NOT NULL, line BIGINT NOT NULL, kind TEXT NOT NULL, day DATE NOT NULL, \
     place TEXT NOT NULL, given BIGINT NOT NULL, expires DATE, about TEXT NOT NULL, cost_average BIGINT, \
     cost_fifo BIGINT, quantity BIGINT NOT NULL, average BIGINT NOT NULL, fifo BIGINT NOT NULL, \
     shortfall_average BIGINT NOT NULL, shortfall_fifo BIGINT NOT NULL, balance {BYTES}, \
     PRIMARY KEY (store, item, at_ms, till, number, line)) {BY_KEY}",
    "CREATE INDEX stock_movement_document ON stock_movement (number) WHERE till = 0",
    "CREATE TABLE stock_balance (store TEXT NOT NULL, item TEXT NOT NULL, quantity BIGINT NOT NULL, \
     average BIGINT NOT NULL, fifo BIGINT NOT NULL, idle_since_ms BIGINT NOT NULL, expires DATE, \
     balance {BYTES} NOT NULL, PRIMARY KEY (store, item)) {BY_KEY}",
    "CREATE TABLE stock_day (store TEXT NOT NULL, day DATE NOT NULL, kind TEXT NOT NULL, item TEXT NOT NULL, \
     about TEXT NOT NULL, quantity BIGINT NOT NULL, average BIGINT NOT NULL, fifo BIGINT NOT NULL, \
     sold BIGINT NOT NULL, revenue BIGINT NOT NULL, PRIMARY KEY (store, day, kind, item, about)) {BY_KEY}",
    "CREATE TABLE stock_revaluation (store TEXT NOT NULL, day DATE NOT NULL, item TEXT NOT NULL, \
     document BIGINT NOT NULL, movements BIGINT NOT NULL, average BIGINT NOT NULL, fifo BIGINT NOT NULL, \
     PRIMARY KEY (store, day, item, document))",
    "CREATE INDEX stock_revaluation_document ON stock_revaluation (document) WHERE document > 0",
    "CREATE TABLE stock_vat (store TEXT NOT NULL, day DATE NOT NULL, rate BIGINT NOT NULL, late BIGINT NOT NULL, \
     gross BIGINT NOT NULL, vat BIGINT NOT NULL, PRIMARY KEY (store, day, rate, late))",
    "CREATE TABLE stock_document (id BIGINT NOT NULL PRIMARY KEY, store TEXT NOT NULL, kind TEXT NOT NULL, \
     number BIGINT NOT NULL, state TEXT NOT NULL, day DATE NOT NULL, party TEXT NOT NULL, reference TEXT NOT NULL, \
     basis BIGINT NOT NULL, replaces BIGINT NOT NULL, is_open BOOLEAN NOT NULL, lines BIGINT NOT NULL, \
     amount BIGINT NOT NULL, body TEXT NOT NULL)",
    "CREATE INDEX stock_document_number ON stock_document (store, kind, number)",
    "CREATE INDEX stock_document_day ON stock_document (store, day)",
    "CREATE INDEX stock_document_party ON stock_document (party, kind)",
    "CREATE INDEX stock_document_open ON stock_document (kind) WHERE is_open",
    "CREATE INDEX stock_document_basis ON stock_document (basis)",
    "CREATE INDEX stock_document_replaces ON stock_document (replaces)",
    "CREATE TABLE stock_change (document BIGINT NOT NULL, number BIGINT NOT NULL, at_ms BIGINT NOT NULL, \
     who TEXT NOT NULL, action TEXT NOT NULL, detail TEXT NOT NULL, PRIMARY KEY (document, number))",
    "CREATE TABLE stock_scan (id TEXT NOT NULL PRIMARY KEY, document BIGINT NOT NULL, code TEXT NOT NULL, \
     quantity BIGINT NOT NULL, at_ms BIGINT NOT NULL, who TEXT NOT NULL)",
    "CREATE TABLE stock_item (code TEXT NOT NULL PRIMARY KEY, name TEXT NOT NULL, search TEXT NOT NULL, \
     item_group TEXT NOT NULL, barcodes TEXT NOT NULL) {BY_KEY}",
    "CREATE TABLE stock_barcode (item TEXT NOT NULL, barcode TEXT NOT NULL, PRIMARY KEY (item, barcode)) {BY_KEY}",
    "CREATE INDEX stock_barcode_barcode ON stock_barcode (barcode)",
    "CREATE TABLE stock_recipe (item TEXT NOT NULL, from_ms BIGINT NOT NULL, body TEXT NOT NULL, \
     PRIMARY KEY (item, from_ms))",
    "CREATE TABLE stock_supplier (id TEXT NOT NULL PRIMARY KEY, name TEXT NOT NULL, tax_number TEXT NOT NULL, \
     contact TEXT NOT NULL, lead_days BIGINT NOT NULL, interval_days BIGINT NOT NULL)",
    "CREATE TABLE stock_article (supplier TEXT NOT NULL, article TEXT NOT NULL, item TEXT NOT NULL, \
     PRIMARY KEY (supplier, article))",
    "CREATE TABLE stock_terms (store TEXT NOT NULL, item TEXT NOT NULL, supplier TEXT, price BIGINT, pack BIGINT, \
     least_stock BIGINT, PRIMARY KEY (store, item))",
];
