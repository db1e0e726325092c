//! `hq-node import items`: imports a file of items into the catalogue of a head office that is not running.
//!
//! It goes through the same publisher as the page and the API, so the same rules apply.

use std::path::PathBuf;

use anyhow::{Context, bail};
use clap::Subcommand;
use program::office::Office;

use super::publish;
use crate::requests::{ImportItems, ImportPhase};

#[derive(Debug, Subcommand)]
pub enum What {
    /// Items from a CSV file: code, name, price, vat and more columns.
    Items {
        file: PathBuf,
        /// Import the good rows and skip the bad ones.
        #[arg(long)]
        skip_bad: bool,
        #[command(flatten)]
        at: Office,
    },
}

pub(super) async fn run(What::Items { file, skip_bad, at }: What) -> anyhow::Result<()> {
    let name = file.file_name().map_or_else(|| file.display().to_string(), |name| name.to_string_lossy().into_owned());
    let import = ImportItems { file, name, skip_bad };
    let view = publish(&at, async |change, mut imports| {
        change.import_items.ask(import).await??;
        let ended = imports.wait_for(|view| view.phase != ImportPhase::None && !view.phase.is_running()).await;
        Ok(ended.context("the import was interrupted")?.clone())
    })
    .await?;
    for row in &view.bad {
        eprintln!("{row}");
    }
    if view.bad_rows > view.bad.len() as u64 {
        eprintln!("and {} more bad rows", view.bad_rows - view.bad.len() as u64);
    }
    match view.phase {
        ImportPhase::Done => {
            println!("{}: {} items changed, {} unchanged", view.name, view.changed, view.unchanged);
            Ok(())
        }
        _ => bail!(
            "{} was not imported: {}",
            view.name,
            view.failure.unwrap_or_else(|| format!("{} rows cannot be used, nothing was changed", view.bad_rows))
        ),
    }
}
