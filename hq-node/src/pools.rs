//! Divides a process's connections to PostgreSQL between the intake of receipts and everything else.
//!
//! A pool hands out its connections in turn, and PostgreSQL plans each statement anew on each of them. So receipts get a
//! few of their own, which slow pages cannot use up either.

use db::Executor;
use db::database::{Database, POSTGRES_CONNECTIONS_MAX};
use sea_orm::{DatabaseConnection, DbBackend, DbErr};

/// The intake commits this many groups of receipts at once.
const INTAKE_CONNECTIONS_MAX: u32 = 4;

/// For a file, which has only one writer, both are the same.
#[derive(Clone)]
pub struct DatabasePools {
    pub general: Database,
    pub intake: Database,
}

impl DatabasePools {
    /// Nobody may use `database` afterwards.
    pub async fn divide(database: Database) -> Result<DatabasePools, DbErr> {
        if database.writer.backend() != DbBackend::Postgres {
            return Ok(DatabasePools { general: database.clone(), intake: database });
        }
        let general = smaller_pool(&database, POSTGRES_CONNECTIONS_MAX - INTAKE_CONNECTIONS_MAX);
        let intake = smaller_pool(&database, INTAKE_CONNECTIONS_MAX);
        database.close().await?;
        Ok(DatabasePools { general, intake })
    }

    pub async fn close(self) -> Result<(), DbErr> {
        self.intake.close().await.and(self.general.close().await)
    }
}

fn smaller_pool(database: &Database, connections_max: u32) -> Database {
    let whole = database.writer.get_postgres_connection_pool();
    let options = whole.options().clone().max_connections(connections_max);
    let pool = DatabaseConnection::from(options.connect_lazy_with(whole.connect_options().as_ref().clone()));
    Database { writer: pool.clone(), reader: pool }
}
