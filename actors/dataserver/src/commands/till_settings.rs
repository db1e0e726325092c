//! `hq-node till-settings`: shows how the tills behave, and changes it in a head office that is not running.

use std::path::PathBuf;

use anyhow::Context;
use clap::Subcommand;
use domain::ids::StoreId;
use program::hq_location::HqLocation;

use super::publish;
use crate::pages::till_settings::for_programs;
use crate::requests::{PutTillSettings, RemoveTillSettings, SettingsKey};
use crate::{browse, sections};

#[derive(Debug, Subcommand)]
pub enum TillSettingsCommand {
    /// Set a section from a JSON file; see docs/reference/till-settings.md.
    Put {
        /// roles, cash, sale, limits, tax, quick_keys, bindings, receipt_text, loyalty or scales.
        section: String,
        file: PathBuf,
        /// Only for this store.
        #[arg(long)]
        store: Option<StoreId>,
        #[command(flatten)]
        at: HqLocation,
    },
    /// Remove a section: a store falls back to the chain's settings, the chain to the built-in ones.
    Remove {
        section: String,
        #[arg(long)]
        store: Option<StoreId>,
        #[command(flatten)]
        at: HqLocation,
    },
    /// List the sections that were set.
    List {
        #[command(flatten)]
        at: HqLocation,
    },
    /// Print the effective settings of a section as JSON.
    Show {
        section: String,
        #[arg(long)]
        store: Option<StoreId>,
        #[command(flatten)]
        at: HqLocation,
    },
}

pub(super) async fn run(command: TillSettingsCommand) -> anyhow::Result<()> {
    match command {
        TillSettingsCommand::Put { section, file, store, at } => {
            let json = sheets::text::read(&file).with_context(|| format!("{} cannot be read", file.display()))?;
            let key = SettingsKey { section, store };
            let put = PutTillSettings { key: key.clone(), json };
            let summary = publish(&at, async |publisher, _| Ok(publisher.put_till_settings.ask(put).await??)).await?;
            println!("{key}: {}", if summary.changed > 0 { "changed" } else { "unchanged" });
            Ok(())
        }
        TillSettingsCommand::Remove { section, store, at } => {
            let key = SettingsKey { section, store };
            let remove = RemoveTillSettings { key: key.clone() };
            let summary =
                publish(&at, async |publisher, _| Ok(publisher.remove_till_settings.ask(remove).await??)).await?;
            println!("{key}: {}", if summary.changed > 0 { "removed" } else { "was not there" });
            Ok(())
        }
        TillSettingsCommand::List { at } => list(&at).await,
        TillSettingsCommand::Show { section, store, at } => {
            let kind = sections::find(&section)?;
            let database = at.existing().await?;
            let value = for_programs(&database.reader, kind, store.as_ref()).await?;
            println!("{value:#}");
            Ok(database.close().await?)
        }
    }
}

async fn list(at: &HqLocation) -> anyhow::Result<()> {
    let database = at.existing().await?;
    let mut after: Option<String> = None;
    loop {
        let keys = browse::till_settings(&database.reader, after.as_deref(), browse::PAGE_ROWS_MAX).await?;
        for key in &keys {
            println!("{key}");
        }
        if keys.len() < browse::PAGE_ROWS_MAX {
            return Ok(database.close().await?);
        }
        after = keys.last().cloned();
    }
}
