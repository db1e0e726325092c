//! `hq-node export items`: writes the catalogue to a file, also while the head office runs.

use std::fs::File;
use std::path::PathBuf;

use anyhow::{Context, bail};
use clap::Subcommand;
use program::hq_location::HqLocation;
use sheets::write::SheetFormat;

#[derive(Debug, Subcommand)]
pub enum ExportCommand {
    /// All items, in a file that can be edited and imported again.
    Items {
        /// Its name ends in .csv or .xlsx.
        file: PathBuf,
        #[command(flatten)]
        at: HqLocation,
    },
}

pub(super) async fn run(ExportCommand::Items { file, at }: ExportCommand) -> anyhow::Result<()> {
    let extension = file.extension().unwrap_or_default().to_string_lossy().to_ascii_lowercase();
    let Some(format) = SheetFormat::of_extension(&extension) else {
        bail!("{}: the name must end in .csv or .xlsx", file.display());
    };
    let db = at.read_only().await?;
    let out = File::create(&file).with_context(|| format!("{} cannot be written", file.display()))?;
    let count = crate::export::items(&db, format, out).await?.item_count;
    println!("{}: {count} items", file.display());
    Ok(db.close().await?)
}
