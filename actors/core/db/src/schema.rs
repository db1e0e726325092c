//! How each kind of database is laid out and cached when it is a SQLite file.

use migrations::{
    AccountsMigrator, CatalogueMigrator, PrintMigrator, RestaurantMigrator, ScalesMigrator, ServerMigrator,
    TicketsMigrator, TillMigrator,
};
use sea_orm_migration::MigratorTrait;

use crate::database::PoolSize;

/// One is for the cashier, and one for the link. A till keeps a million barcodes on disk and few of them in memory.
const TILL_READERS: PoolSize = PoolSize { connections_max: 2, cache_kib: 2 * 1024 };

/// The tables of one kind of database.
pub trait NodeSchema: MigratorTrait {
    /// The page size of a new SQLite file, in bytes. A commit writes every page that it changes in full.
    const PAGE_BYTES: u32 = 4_096;
    const READERS: PoolSize = PoolSize { connections_max: 4, cache_kib: 8 * 1024 };
    /// No step stores a random value, so tests may start several nodes from copies of one new file.
    const STARTS_IDENTICAL: bool = false;
}

impl NodeSchema for TillMigrator {
    /// A till changes a few bytes in each of a dozen pages, often on flash memory that wears out.
    const PAGE_BYTES: u32 = 1_024;
    const READERS: PoolSize = TILL_READERS;
    const STARTS_IDENTICAL: bool = true;
}

impl NodeSchema for CatalogueMigrator {
    const READERS: PoolSize = TILL_READERS;
    const STARTS_IDENTICAL: bool = true;
}

impl NodeSchema for ServerMigrator {
    const STARTS_IDENTICAL: bool = true;
}

impl NodeSchema for AccountsMigrator {
    /// A block can be a row of 1 MB.
    const PAGE_BYTES: u32 = 16_384;
}

impl NodeSchema for ScalesMigrator {}

impl NodeSchema for RestaurantMigrator {}

impl NodeSchema for TicketsMigrator {}

impl NodeSchema for PrintMigrator {}
