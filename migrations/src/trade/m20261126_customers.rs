//! Sums of what customers bought, by card or phone: tiers are based on them.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::{big_integer, boolean, date, string};

use crate::ddl::{key, table};
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let mut made = table("sales_customer");
        made.col(string("number")).col(big_integer("asset")).col(date("business_day")).col(string("store"));
        made.col(big_integer("receipts")).col(big_integer("sales")).col(big_integer("returns")).col(boolean("is_due"));
        made.primary_key(&mut key(&["number", "asset", "business_day", "store"]));
        manager.create_table(made).await?;
        // Few are due at any time.
        let due = "CREATE INDEX sales_customer_due ON sales_customer (number) WHERE is_due";
        manager.get_connection().execute_unprepared(due).await?;
        Ok(())
    }
}
