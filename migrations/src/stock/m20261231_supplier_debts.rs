//! What is owed to suppliers, their prices, the requests that were carried out, and the products of indexed items.
//!
//! Documents that were posted before this step get no debt: they were paid outside these books.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const STATEMENTS: [&str; 16] = [
    "ALTER TABLE stock_supplier ADD COLUMN email TEXT NOT NULL DEFAULT ''",
    "ALTER TABLE stock_supplier ADD COLUMN address TEXT NOT NULL DEFAULT ''",
    "ALTER TABLE stock_supplier ADD COLUMN payment_days BIGINT",
    "ALTER TABLE stock_supplier ADD COLUMN balance BIGINT NOT NULL DEFAULT 0",
    "CREATE TABLE stock_debt (id BIGINT NOT NULL PRIMARY KEY, supplier TEXT NOT NULL, store TEXT NOT NULL, \
     kind TEXT NOT NULL, day DATE NOT NULL, pay_by DATE NOT NULL, amount BIGINT NOT NULL, document BIGINT, \
     settles BIGINT, reference TEXT NOT NULL, note TEXT NOT NULL, who TEXT NOT NULL, voided_by TEXT)",
    "CREATE INDEX stock_debt_day ON stock_debt (supplier, day)",
    "CREATE INDEX stock_debt_pay_by ON stock_debt (supplier, pay_by, id)",
    "CREATE UNIQUE INDEX stock_debt_document ON stock_debt (document)",
    "CREATE INDEX stock_debt_settles ON stock_debt (settles)",
    "CREATE TABLE stock_offer (item TEXT NOT NULL, supplier TEXT NOT NULL, agreed_price BIGINT, last_price BIGINT, \
     PRIMARY KEY (item, supplier)) {BY_KEY}",
    "CREATE INDEX stock_offer_supplier ON stock_offer (supplier, item)",
    "CREATE INDEX stock_article_item ON stock_article (item)",
    "CREATE TABLE stock_request (key TEXT NOT NULL PRIMARY KEY, fingerprint TEXT NOT NULL, subject BIGINT NOT NULL, \
     at_ms BIGINT NOT NULL)",
    "CREATE INDEX stock_request_at ON stock_request (at_ms)",
    "ALTER TABLE stock_item ADD COLUMN product TEXT",
    "CREATE INDEX stock_item_product ON stock_item (product) WHERE product IS NOT NULL",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        execute(manager, &STATEMENTS).await
    }
}
