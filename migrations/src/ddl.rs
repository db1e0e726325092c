//! Shorthands that the migrations share. Released migrations depend on the exact SQL that these produce.

use sea_orm_migration::prelude::*;

pub(crate) fn table(name: &'static str) -> TableCreateStatement {
    Table::create().table(name).to_owned()
}

/// A primary key or an index over these columns.
pub(crate) fn key(columns: &[&'static str]) -> IndexCreateStatement {
    let mut index = Index::create();
    for column in columns {
        index.col(*column);
    }
    index
}

/// Run statements in order, with `{BYTES}` replaced by the backend's binary type. `{BY_KEY}` after a table makes SQLite
/// keep its rows in the order of their key.
pub(crate) async fn execute(manager: &SchemaManager<'_>, statements: &[&str]) -> Result<(), DbErr> {
    let is_postgres = manager.get_database_backend() == sea_orm::DbBackend::Postgres;
    let (bytes, by_key) = if is_postgres { ("BYTEA", "") } else { ("BLOB", "WITHOUT ROWID") };
    for statement in statements {
        let statement = statement.replace("{BYTES}", bytes).replace("{BY_KEY}", by_key);
        manager.get_connection().execute_unprepared(&statement).await?;
    }
    Ok(())
}

/// Makes a SQLite table anew with `statements`, which must give it the same columns. A table that has rows keeps its
/// layout: a copy of years of rows would hold up the start, and might not fit on the disk.
pub(crate) async fn recreate_if_empty(
    manager: &SchemaManager<'_>,
    table: &str,
    statements: &[&str],
) -> Result<(), DbErr> {
    if manager.get_database_backend() != sea_orm::DbBackend::Sqlite {
        return Ok(());
    }
    let first_row = Query::select().expr(Expr::val(1)).from(table.to_owned()).limit(1).to_owned();
    if manager.get_connection().query_one(&first_row).await?.is_some() {
        return Ok(());
    }
    execute(manager, &[&format!("DROP TABLE {table}")]).await?;
    execute(manager, statements).await
}
