//! What ties a movement to its origin: the sale of a return, the goods of a transfer that are on the way, and deposits.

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
    "ALTER TABLE stock_movement ADD COLUMN details TEXT",
    "CREATE TABLE stock_return (sale TEXT NOT NULL, store TEXT NOT NULL, till BIGINT NOT NULL, \
     number BIGINT NOT NULL, line BIGINT NOT NULL, item TEXT NOT NULL, at_ms BIGINT NOT NULL, sale_line BIGINT, \
     PRIMARY KEY (sale, store, till, number, line)) {BY_KEY}",
    "CREATE TABLE stock_transit (transfer BIGINT NOT NULL, item TEXT NOT NULL, day DATE NOT NULL, \
     store TEXT NOT NULL, quantity BIGINT NOT NULL, average BIGINT NOT NULL, fifo BIGINT NOT NULL, \
     PRIMARY KEY (transfer, item, day, store)) {BY_KEY}",
    "CREATE INDEX stock_transit_day ON stock_transit (day)",
    "INSERT INTO stock_transit SELECT CASE WHEN d.kind = 'arrival' THEN d.basis ELSE d.id END, m.item, m.day, m.store, \
     -SUM(m.quantity), -SUM(m.average), -SUM(m.fifo) \
     FROM stock_document d CROSS JOIN stock_movement m WHERE m.till = 0 AND m.number = d.id \
     AND d.kind IN ('transfer', 'arrival') AND m.kind IN ('dispatch', 'arrival') GROUP BY 1, 2, 3, 4",
    "ALTER TABLE stock_item ADD COLUMN deposit TEXT",
    "CREATE INDEX stock_item_deposit ON stock_item (deposit) WHERE deposit IS NOT NULL",
    // The index of the catalogue is made again, with the deposits.
    "DELETE FROM stock_setting WHERE key = 'catalogue'",
];
