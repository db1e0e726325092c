//! Business days that a store has closed, and what was known of each till then.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::{big_integer, boolean, date, string};

use crate::ddl::table;
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        manager.create_table(closed_day()).await?;
        manager.create_table(closed_day_till()).await
    }
}

fn closed_day() -> TableCreateStatement {
    table("closed_day")
        .col(string("store"))
        .col(date("day"))
        .col(big_integer("closed_ms"))
        .col(string("closed_by"))
        .primary_key(Index::create().col("store").col("day"))
        .to_owned()
}

fn closed_day_till() -> TableCreateStatement {
    table("closed_day_till")
        .col(string("store"))
        .col(date("day"))
        .col(big_integer("till"))
        .col(boolean("reported"))
        .col(big_integer("receipts"))
        .col(big_integer("sales"))
        .col(big_integer("returns"))
        .primary_key(Index::create().col("store").col("day").col("till"))
        .to_owned()
}
