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

/// Run statements in order, with `{BYTES}` replaced by the backend's binary type.
pub(crate) async fn execute(manager: &SchemaManager<'_>, statements: &[&str]) -> Result<(), DbErr> {
    let bytes = if manager.get_database_backend() == sea_orm::DbBackend::Postgres { "BYTEA" } else { "BLOB" };
    for statement in statements {
        manager.get_connection().execute_unprepared(&statement.replace("{BYTES}", bytes)).await?;
    }
    Ok(())
}
