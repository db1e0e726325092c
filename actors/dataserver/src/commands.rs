//! Commands for items, operators and till settings.

mod export;
mod import;
mod operators;
mod till_settings;

use std::sync::Arc;

use clap::Subcommand;
use program::directory::recorded_clock;
use program::hq_location::HqLocation;
use runtime::node::Tree;

use crate::import::records::RecordImporter;
use crate::items_in_use::ItemsInUse;
use crate::pages::PublisherHandle;
use crate::tree;

#[derive(Debug, Subcommand)]
pub enum CatalogueCommand {
    /// Import a file.
    #[command(subcommand)]
    Import(import::ImportCommand),
    /// Write the catalogue to a file.
    #[command(subcommand)]
    Export(export::ExportCommand),
    /// Manage who may sign on at the tills.
    #[command(subcommand)]
    Operator(operators::OperatorCommand),
    /// Manage how the tills behave.
    #[command(subcommand)]
    TillSettings(till_settings::TillSettingsCommand),
}

impl CatalogueCommand {
    pub async fn run(self, items_in_use: ItemsInUse) -> anyhow::Result<()> {
        match self {
            CatalogueCommand::Import(command) => import::run(command, items_in_use).await,
            CatalogueCommand::Export(command) => export::run(command).await,
            CatalogueCommand::Operator(command) => operators::run(command).await,
            CatalogueCommand::TillSettings(command) => till_settings::run(command).await,
        }
    }
}

/// Go through the publisher even though the head office is not running, so that the same rules apply.
async fn publish<T>(
    at: &HqLocation,
    work: impl AsyncFnOnce(PublisherHandle, RecordImporter) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    publish_with(at, None, work).await
}

async fn publish_with<T>(
    at: &HqLocation,
    items_in_use: Option<ItemsInUse>,
    work: impl AsyncFnOnce(PublisherHandle, RecordImporter) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let _claim = at.claim()?;
    let database = at.open().await?;
    let mut tree = Tree::new("hq");
    let clock = recorded_clock(&database.reader).await?;
    let (publisher, importer) = tree::publisher(&mut tree, &database, &clock, Arc::new(|| ()), items_in_use);
    let node = tree.start().await;
    let result = work(PublisherHandle::of(&publisher), importer).await;
    node.shutdown().await;
    database.close().await?;
    result
}
