//! The schema of every node's database, on SQLite and PostgreSQL: the list of migrations for each kind of node, and how
//! a database is opened.
//!
//! One file per step. Its SQL never changes after a release, nor does its file name, by which databases record it.
//! Entities are one file per table in [`entity`].
//! Must never: hold a trigger, a database's own sequence, or a rule of the shop.

pub mod backup;
pub mod bulk;
pub mod changes;
pub mod counters;
pub mod database;
mod ddl;
pub mod entity;
pub mod filter;
pub mod incidents;
pub mod lease;
pub mod m20261125_backoffice;
pub mod m20261125_catalogue;
pub mod m20261125_link;
pub mod m20261125_people;
pub mod m20261125_till;
pub mod m20261126_accounts;
pub mod m20261126_catalogue;
pub mod m20261126_customers;
pub mod m20261126_till;
pub mod m20261126_trade;
pub mod m20261127_scales;
pub mod m20261128_datasets;
pub mod m20261128_days;
pub mod m20261128_identity;
pub mod m20261128_recovery;
pub mod m20261129_months;
pub mod m20261220_due;
pub mod m20261225_account_terms;
pub mod m20261225_exchange;
pub mod m20261225_imports;
pub mod m20261225_licence;
pub mod m20261225_print;
pub mod m20261225_restaurant;
pub mod m20261225_user_stores;
pub mod m20261225_voids;
pub mod m20261226_access;
pub mod m20261226_dispatch;
pub mod m20261226_fleet;
pub mod m20261226_offers;
pub mod m20261226_promotions;
pub mod m20261226_receipt_days;
pub mod m20261226_sales_days;
pub mod m20261226_stock;
pub mod m20261226_tickets;
pub mod m20261227_business;
pub mod m20261227_compact_server;
pub mod m20261227_compact_till;
pub mod m20261227_guards;
pub mod m20261227_office_users;
pub mod m20261227_revocations;
pub mod m20261227_taxes;
pub mod m20261227_trail;
pub mod months;
pub mod node_settings;
#[cfg(feature = "scratch")]
pub mod scratch;
pub mod sqlite_error;
mod sqlite_options;
pub mod trail;
pub mod writes;

use sea_orm::{ConnectionTrait, QueryResult, Statement, TryGetableMany};
use sea_orm_migration::prelude::*;

use crate::database::PoolSize;

/// A statement for whichever database `on` is. Its values are `$1`, `$2` and so on.
pub fn sql(on: &impl ConnectionTrait, text: &str, values: impl IntoIterator<Item = Value>) -> Statement {
    Statement::from_sql_and_values(on.get_database_backend(), text, values)
}

/// PostgreSQL takes no text with a zero in it, and people can send one.
fn storable(value: Value) -> Value {
    match value {
        Value::String(Some(text)) if text.contains('\0') => text.replace('\0', " ").into(),
        other => other,
    }
}

/// Runs a query, and reads each row as a tuple.
pub async fn rows<T: TryGetableMany>(
    db: &impl ConnectionTrait,
    text: &str,
    values: impl IntoIterator<Item = Value>,
) -> Result<Vec<T>, DbErr> {
    let values: Vec<Value> = values.into_iter().map(storable).collect();
    db.query_all_raw(sql(db, text, values)).await?.iter().map(QueryResult::try_get_many_by_index).collect()
}

/// Runs a statement, and returns how many rows it changed.
pub async fn run(db: &impl ConnectionTrait, text: &str, values: impl IntoIterator<Item = Value>) -> Result<u64, DbErr> {
    let values: Vec<Value> = values.into_iter().map(storable).collect();
    Ok(db.execute_raw(sql(db, text, values)).await?.rows_affected())
}

/// One is for the cashier, and one for the link. A till keeps a million barcodes on disk and few of them in memory.
const TILL_READERS: PoolSize = PoolSize { connections_max: 2, cache_kib: 2 * 1024 };

/// The tables of one kind of database.
pub trait NodeSchema: MigratorTrait {
    /// The page size of a new SQLite file, in bytes. A commit writes every page that it changes in full.
    const PAGE_BYTES: u32 = 4_096;
    const READERS: PoolSize = PoolSize { connections_max: 4, cache_kib: 8 * 1024 };
}

/// The tables of a till: its journal and its outbox.
#[derive(Debug)]
pub struct TillMigrator;

impl NodeSchema for TillMigrator {
    /// A till changes a few bytes in each of a dozen pages, often on flash memory that wears out.
    const PAGE_BYTES: u32 = 1_024;
    const READERS: PoolSize = TILL_READERS;
}

impl MigratorTrait for TillMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            Box::new(m20261125_link::Migration),
            Box::new(m20261125_till::Migration),
            Box::new(m20261126_till::Migration),
            Box::new(m20261128_recovery::Migration),
            Box::new(m20261227_compact_till::Migration),
        ]
    }
}

/// The tables of a till's copy of the catalogue, in a file of its own.
#[derive(Debug)]
pub struct CatalogueMigrator;

impl NodeSchema for CatalogueMigrator {
    const READERS: PoolSize = TILL_READERS;
}

impl MigratorTrait for CatalogueMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            Box::new(m20261125_catalogue::Migration),
            Box::new(m20261126_catalogue::Migration),
            Box::new(m20261128_datasets::Migration),
            Box::new(m20261226_offers::Migration),
            Box::new(m20261227_business::Migration),
        ]
    }
}

/// The tables of a store server and of the head office. They keep the same trade data, for one store or for all.
#[derive(Debug)]
pub struct ServerMigrator;

impl NodeSchema for ServerMigrator {}

impl MigratorTrait for ServerMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            Box::new(m20261125_link::Migration),
            Box::new(m20261125_backoffice::Migration),
            Box::new(m20261125_people::Migration),
            Box::new(m20261126_trade::Migration),
            Box::new(m20261126_customers::Migration),
            Box::new(m20261128_days::Migration),
            Box::new(m20261128_recovery::Migration),
            Box::new(m20261128_identity::Migration),
            Box::new(m20261129_months::Migration),
            Box::new(m20261220_due::Migration),
            Box::new(m20261225_imports::Migration),
            Box::new(m20261225_user_stores::Migration),
            Box::new(m20261225_voids::Migration),
            Box::new(m20261225_exchange::Migration),
            Box::new(m20261225_licence::Migration),
            Box::new(m20261226_promotions::Migration),
            Box::new(m20261226_stock::Migration),
            Box::new(m20261226_receipt_days::Migration),
            Box::new(m20261226_fleet::Migration),
            Box::new(m20261226_access::Migration),
            Box::new(m20261226_dispatch::Migration),
            Box::new(m20261226_sales_days::Migration),
            Box::new(m20261227_revocations::Migration),
            Box::new(m20261227_office_users::Migration),
            Box::new(m20261227_taxes::Migration),
            Box::new(m20261227_trail::Migration),
            Box::new(m20261227_guards::Migration),
            Box::new(m20261227_compact_server::Migration),
        ]
    }
}

/// The account book of a processing node, in a database of its own.
#[derive(Debug)]
pub struct AccountsMigrator;

impl NodeSchema for AccountsMigrator {
    /// A block can be a row of 1 MB.
    const PAGE_BYTES: u32 = 16_384;
}

impl MigratorTrait for AccountsMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![Box::new(m20261126_accounts::Migration), Box::new(m20261225_account_terms::Migration)]
    }
}

/// What a store's scales server knows of its scales, in a file of its own: an upload must not make a receipt wait.
#[derive(Debug)]
pub struct ScalesMigrator;

impl NodeSchema for ScalesMigrator {}

impl MigratorTrait for ScalesMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![Box::new(m20261127_scales::Migration)]
    }
}

/// A restaurant's orders, in a file of their own: a waiter must not wait for a receipt's commit.
#[derive(Debug)]
pub struct RestaurantMigrator;

impl NodeSchema for RestaurantMigrator {}

impl MigratorTrait for RestaurantMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![Box::new(m20261225_restaurant::Migration)]
    }
}

/// Seats, tickets and admissions, in a file of their own.
#[derive(Debug)]
pub struct TicketsMigrator;

impl NodeSchema for TicketsMigrator {}

impl MigratorTrait for TicketsMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![Box::new(m20261226_tickets::Migration)]
    }
}

/// The queue of a print server, which may run on another machine.
#[derive(Debug)]
pub struct PrintMigrator;

impl NodeSchema for PrintMigrator {}

impl MigratorTrait for PrintMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![Box::new(m20261225_print::Migration)]
    }
}
