//! An item keeps the suppliers that it has had, each with its last day. An empty store is the chain.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

const STATEMENTS: &[&str] =
    &["CREATE TABLE stock_former_supplier (item TEXT NOT NULL, store TEXT NOT NULL, last_day DATE NOT NULL, \
     supplier TEXT NOT NULL, PRIMARY KEY (item, store, last_day))"];

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();
    const UNDO: Option<&[&str]> = Some(&["DROP TABLE stock_former_supplier"]);

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, STATEMENTS).await
    }
}
