//! Decides which of several processes owns the book. Its owner has a lease in the book's own database, checked in the
//! transaction of every block.
//!
//! A process serves no requests while it waits for the lease. If it loses the lease, because it or its database was
//! suspended, it stops answering and reloads the book when it next gets the lease.

use std::sync::Mutex;
use std::time::Duration;

use db::database::Database;
use db::lease::{self, Fence};
use migrations::AccountsMigrator;
use sea_orm::DbErr;
use tokio::time::Instant;

use crate::store::database::{DatabaseStore, POSTGRES_CONNECTIONS_MAX};

/// The lease expires unless it is renewed within this time.
pub const LEASE_LIFETIME: Duration = Duration::from_secs(10);
/// Three renewals may fail before that.
const RENEW_INTERVAL: Duration = Duration::from_secs(3);
/// How often a waiting process checks.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The book has its own schema in the sales database, because it is restored, copied and verified separately.
pub const SCHEMA: &str = "accounts";
const ROLE: &str = "root";

/// An acquired lease.
pub struct BookLease {
    database: Database,
    holder: String,
    fence: Fence,
    /// When it expires unless renewed.
    until: Mutex<Instant>,
}

/// A process that wants the lease on a PostgreSQL book.
#[derive(Clone)]
pub struct LeaseCandidate {
    pub url: String,
    /// This process's name, shown by other processes that find the book in use.
    pub holder: String,
}

impl LeaseCandidate {
    /// Connect, and create the book's tables if they are missing.
    pub async fn open(&self) -> Result<Database, DbErr> {
        let database =
            Database::open_postgres_schema::<AccountsMigrator>(&self.url, SCHEMA, POSTGRES_CONNECTIONS_MAX).await?;
        lease::offer(&database.writer, &[ROLE.to_owned()]).await?;
        Ok(database)
    }

    /// Wait until the database is reachable and the lease is free, then take it.
    pub async fn wait(&self) -> BookLease {
        let mut database = None;
        loop {
            match self.connect_and_take(&mut database).await {
                Ok(Some(taken)) => return taken,
                Ok(None) => {}
                Err(error) => tracing::warn!(%error, "the account book cannot be opened"),
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn connect_and_take(&self, opened: &mut Option<Database>) -> Result<Option<BookLease>, DbErr> {
        let database = match opened {
            Some(database) => database,
            None => opened.insert(self.open().await?),
        };
        self.try_take(database).await
    }

    /// Take the lease without waiting, or return its holder's name.
    pub async fn take_now(&self) -> Result<Result<BookLease, BookInUse>, DbErr> {
        let database = self.open().await?;
        if let Some(taken) = self.try_take(&database).await? {
            return Ok(Ok(taken));
        }
        let held = lease::all(&database.writer).await?.into_iter().find(|lease| lease.role == ROLE);
        Ok(Err(BookInUse { holder: held.map_or_else(String::new, |lease| lease.holder) }))
    }

    async fn try_take(&self, database: &Database) -> Result<Option<BookLease>, DbErr> {
        let requested_at = Instant::now();
        let taken = lease::take(&database.writer, ROLE, &self.holder, LEASE_LIFETIME, 1).await?;
        Ok(taken.into_iter().next().map(|fence| {
            tracing::info!(holder = self.holder, fence = fence.fence, "this process keeps the account book");
            let until = Mutex::new(requested_at + LEASE_LIFETIME);
            BookLease { database: database.clone(), holder: self.holder.clone(), fence, until }
        }))
    }
}

impl BookLease {
    /// The book, writable only while this lease holds.
    pub fn store(&self) -> DatabaseStore {
        DatabaseStore::new(self.database.clone()).fenced(self.fence.clone())
    }

    /// Whether this process certainly still owns the book, going by this machine's clock.
    pub fn is_held(&self) -> bool {
        Instant::now() < *self.until.lock().expect("nothing panics while holding this lock")
    }

    /// Renew it until it is lost.
    pub async fn renew_until_lost(&self) {
        loop {
            tokio::time::sleep(RENEW_INTERVAL).await;
            let requested_at = Instant::now();
            match lease::renew(&self.database.writer, &self.holder, LEASE_LIFETIME).await {
                Ok(held) if held.contains(&self.fence) => {
                    *self.until.lock().expect("nothing panics while holding this lock") = requested_at + LEASE_LIFETIME;
                }
                Ok(_) => return,
                Err(error) => tracing::warn!(%error, "the lease on the account book could not be renewed"),
            }
        }
    }

    /// Release the lease.
    pub async fn release(&self) {
        *self.until.lock().expect("nothing panics while holding this lock") = Instant::now();
        if let Err(error) = lease::release(&self.database.writer, std::slice::from_ref(&self.fence)).await {
            tracing::warn!(%error, "the lease on the account book could not be released: it will expire");
        }
    }
}

#[derive(Debug, thiserror::Error)]
#[error("{holder} is using the account book: stop it, or use its pages")]
pub struct BookInUse {
    holder: String,
}
