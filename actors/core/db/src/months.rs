//! Creates the monthly partitions of [`migrations::months`] ahead of time.

use chrono::NaiveDate;
use migrations::months;
use sea_orm::{DatabaseConnection, DbBackend, DbErr};

use crate::database::begin_deferred;

/// Creates the partitions that are missing around the database's own date, and returns how many. SQLite has none.
pub async fn create_partitions(database: &DatabaseConnection) -> Result<u32, DbErr> {
    if database.get_database_backend() != DbBackend::Postgres {
        return Ok(0);
    }
    let today = months::today(database).await?;
    create_partitions_around(database, today).await
}

/// Like [`create_partitions`], for a given date.
pub async fn create_partitions_around(database: &DatabaseConnection, today: NaiveDate) -> Result<u32, DbErr> {
    let mut created = 0;
    for partition in months::missing(database, today).await? {
        // Each has a transaction of its own, because it locks its table against writers.
        let transaction = begin_deferred(database).await?;
        created += u32::from(months::create(&transaction, partition).await?);
        transaction.commit().await?;
    }
    Ok(created)
}
