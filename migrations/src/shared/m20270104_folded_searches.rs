//! The texts by which orders, invoices and online purchases are found lose their accents, apostrophes and hyphens.

use domain::search::fold;
use sea_orm::{ConnectionTrait, Statement};
use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

const PAGE_ROWS: usize = 5_000;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        fold_column(manager, "customer_order", "id", "words").await?;
        fold_column(manager, "customer_invoice", "receipt", "words").await?;
        fold_column(manager, "ticket_purchase", "id", "search").await
    }
}

async fn fold_column(manager: &SchemaManager<'_>, table: &str, key: &str, column: &str) -> Result<(), DbErr> {
    let db = manager.get_connection();
    let backend = manager.get_database_backend();
    let select = format!("SELECT {key}, {column} FROM {table} WHERE {key} > $1 ORDER BY {key} LIMIT {PAGE_ROWS}");
    let update = format!("UPDATE {table} SET {column} = $1 WHERE {key} = $2");
    let mut last_key = String::new();
    loop {
        let rows =
            db.query_all_raw(Statement::from_sql_and_values(backend, &select, [last_key.as_str().into()])).await?;
        for row in &rows {
            last_key = row.try_get_by_index(0)?;
            let stored: String = row.try_get_by_index(1)?;
            let folded = fold(&stored);
            if folded != stored {
                let values = [folded.into(), last_key.as_str().into()];
                db.execute_raw(Statement::from_sql_and_values(backend, &update, values)).await?;
            }
        }
        if rows.len() < PAGE_ROWS {
            return Ok(());
        }
    }
}
