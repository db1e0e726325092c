//! The daily sums of postings, and net sales beside the older sums.
//!
//! Days from before this step get what their sums can tell. They are made again from their receipts in the background,
//! for as long as `sales_store.net_sales` is null.

use sea_orm_migration::prelude::*;

use crate::ddl::execute;
use crate::step::SchemaStep;

pub(crate) struct Migration;

const OF_RECEIPTS: [&str; 4] = ["sale_receipts", "net_sales", "goods_discounts", "goods_returns"];
const NEW_COLUMNS: [(&str, &[&str]); 9] = [
    ("sales_store", &OF_RECEIPTS),
    ("sales_hour", &OF_RECEIPTS),
    ("sales_cashier", &OF_RECEIPTS),
    ("sales_cashier", &["returned_discounts"]),
    ("sales_chain", &OF_RECEIPTS),
    ("sales_chain", &["tips"]),
    ("sales_tender", &["tips"]),
    ("sales_item", &["net_sales"]),
    ("sales_vat", &["net_sales"]),
];

const STATEMENTS: [&str; 9] = [
    "CREATE INDEX sales_store_unposted ON sales_store (business_day) WHERE net_sales IS NULL",
    "CREATE TABLE sales_shift (store TEXT NOT NULL, till BIGINT NOT NULL, shift BIGINT NOT NULL, business_day DATE NOT \
     NULL, receipts BIGINT NOT NULL, net_sales BIGINT NOT NULL, cash BIGINT NOT NULL, \
     PRIMARY KEY (store, till, shift, business_day)) {BY_KEY}",
    "CREATE TABLE deposit_item (code TEXT NOT NULL PRIMARY KEY)",
    "CREATE TABLE posting_sum (business_day DATE NOT NULL, store TEXT NOT NULL, side TEXT NOT NULL, account TEXT NOT \
     NULL, name TEXT NOT NULL, rate BIGINT NOT NULL, receipts BIGINT NOT NULL, amount BIGINT NOT NULL, base BIGINT NOT \
     NULL, held BIGINT NOT NULL, exempt BIGINT NOT NULL, PRIMARY KEY (business_day, store, side, account, name, rate)) \
     {BY_KEY}",
    "INSERT INTO posting_sum SELECT business_day, store, 'charged', 'sales', '', 0, receipts, returns + vat - sales, 0, \
     0, 0 FROM sales_store",
    "INSERT INTO posting_sum SELECT business_day, store, 'charged', 'tax', name, rate, receipts, -tax, base, 0, exempt \
     FROM sales_tax",
    "INSERT INTO posting_sum SELECT business_day, store, \
     CASE WHEN tender IN ('deposit_taken', 'debt_paid') THEN 'charged' ELSE 'paid' END, \
     CASE tender WHEN 'deposit_taken' THEN 'deposits' WHEN 'debt_paid' THEN 'customers' WHEN 'credit' THEN 'customers' \
     WHEN 'gift' THEN 'gift_cards' ELSE tender END, '', 0, receipts, sales - returns, 0, 0, 0 FROM sales_tender",
    "DROP TABLE sales_tax",
    "DELETE FROM sales_chain WHERE summed_by IN ('best_of_7_days', 'best_of_28_days')",
];

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        for (table, columns) in NEW_COLUMNS {
            for column in columns {
                execute(manager, &[&format!("ALTER TABLE {table} ADD COLUMN {column} BIGINT")]).await?;
            }
        }
        execute(manager, &STATEMENTS).await
    }
}
