//! Divides a process's connections to PostgreSQL between the intake of receipts and everything else.
//!
//! Receipts get a few of their own, so that slow pages and reports cannot hold up the stores that are linked.

use db::Executor;
use db::database::{Database, POSTGRES_CONNECTIONS_MAX};
use link::intake::POSTGRES_GROUPS_MAX;
use sea_orm::{DatabaseConnection, DbBackend, DbErr};

const INTAKE_CONNECTIONS_MAX: u32 = POSTGRES_GROUPS_MAX as u32;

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
