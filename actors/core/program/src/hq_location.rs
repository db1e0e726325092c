//! Where the data of a head office is, for commands.

use std::path::PathBuf;

use anyhow::Context;
use clap::Args;
use db::database::{Database, Location};
use runtime::clock::{Clock, ClockGuard};
use runtime::node_lock::NodeLock;
use sea_orm::DatabaseConnection;
use serde::Deserialize;

use crate::directory::recorded_clock;
use crate::{server_database, settings};

/// The database file in the data folder.
pub const DATABASE_FILE: &str = "hq.sqlite";
/// Begins the names of variables that override the settings of a head office.
pub const PREFIX: &str = "OPENSTORE_HQ";

/// Which head office a command is for, given by its settings or its data folder.
#[derive(Clone, Debug, Default, Args)]
pub struct HqLocation {
    /// Settings of the head office, which say where its data and its database are.
    #[arg(long = "config", value_name = "FILE", global = true, conflicts_with = "data")]
    pub settings: Option<PathBuf>,
    /// Data folder of the head office; "data" if neither this nor --config is given.
    #[arg(long, global = true)]
    pub data: Option<PathBuf>,
    /// Address of its database, if its settings have one.
    #[arg(long, env = "OPENSTORE_HQ__DATABASE", hide_env_values = true, global = true)]
    pub database: Option<String>,
}

/// The settings that matter here.
#[derive(Deserialize)]
struct LocationSettings {
    data: PathBuf,
    database: Option<String>,
}

impl HqLocation {
    /// The head office in this folder, or in this database.
    pub fn of(data: Option<PathBuf>, database: Option<String>) -> HqLocation {
        HqLocation { settings: None, data, database }
    }

    fn place(&self) -> anyhow::Result<LocationSettings> {
        let told = match &self.settings {
            Some(file) => settings::read(file, PREFIX, &[])?.0,
            None => {
                LocationSettings { data: self.data.clone().unwrap_or_else(|| PathBuf::from("data")), database: None }
            }
        };
        Ok(LocationSettings { database: self.database.clone().or(told.database), ..told })
    }

    pub fn folder(&self) -> anyhow::Result<PathBuf> {
        Ok(self.place()?.data)
    }

    pub fn location(&self) -> anyhow::Result<Location> {
        let LocationSettings { data, database } = self.place()?;
        Ok(Location::of(database.as_deref(), data.join(DATABASE_FILE))?)
    }

    /// The database. It is created only in a folder that was named: anywhere else it would be a second head office.
    pub async fn open(&self) -> anyhow::Result<Database> {
        let at = self.location()?;
        if matches!(at, Location::File(_)) {
            if self.data.is_none() {
                self.must_exist()?;
            }
            let folder = self.folder()?;
            std::fs::create_dir_all(&folder)
                .with_context(|| format!("the data folder {} cannot be created", folder.display()))?;
        }
        server_database::open_for_command(&at, &self.folder()?).await
    }

    /// The database, which must exist.
    pub async fn existing(&self) -> anyhow::Result<Database> {
        self.must_exist()?;
        self.open().await
    }

    /// The database, which must exist and is not changed.
    pub async fn read_only(&self) -> anyhow::Result<DatabaseConnection> {
        self.must_exist()?;
        server_database::open_read_only(&self.location()?, &self.folder()?).await
    }

    /// The machine's clock in the zone of the business. A head office that has no database yet has no zone either.
    pub async fn clock(&self) -> anyhow::Result<Clock> {
        ClockGuard::install(&self.folder()?);
        if matches!(self.location()?, Location::File(file) if !file.is_file()) {
            return Ok(Clock::system());
        }
        let reader = self.read_only().await?;
        let clock = recorded_clock(&reader).await.context("the time zone of the business cannot be read")?;
        reader.close().await?;
        Ok(clock)
    }

    fn must_exist(&self) -> anyhow::Result<()> {
        match self.location()? {
            Location::File(file) if !file.is_file() => {
                anyhow::bail!(
                    "there is no {}: name the head office with --config or --data, or start it for the first time",
                    file.display()
                )
            }
            _ => Ok(()),
        }
    }

    /// Keep other processes from opening the file. On PostgreSQL several may: leases and transactions keep them apart.
    pub fn claim(&self) -> anyhow::Result<Option<NodeLock>> {
        match self.location()? {
            Location::File(file) => Ok(Some(NodeLock::take(&file)?)),
            Location::Postgres(_) => Ok(None),
        }
    }
}
