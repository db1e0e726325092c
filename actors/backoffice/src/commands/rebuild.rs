//! `hq-node rebuild`: recompute the sums of reports from the receipts and compare.

use anyhow::bail;
use clap::Args;
use program::hq_location::HqLocation;

use crate::rebuild::{RebuildScope, rebuild};

#[derive(Debug, Args)]
pub struct RebuildArgs {
    /// Only compare: change nothing, and fail if something differs.
    #[arg(long)]
    pub check: bool,
    /// Also remove the sums of months without receipts. By default they stay, because their receipts were archived.
    #[arg(long)]
    pub also_without_receipts: bool,
    #[command(flatten)]
    pub at: HqLocation,
}

pub(super) async fn run(command: RebuildArgs) -> anyhow::Result<()> {
    let database = command.at.existing().await?;
    let scope = if command.also_without_receipts { RebuildScope::Everything } else { RebuildScope::MonthsWithReceipts };
    let summary = rebuild(&database, !command.check, scope).await?;
    database.close().await?;

    if !summary.archived_months.is_empty() {
        println!("left unchanged, because their receipts are not here: {}", summary.archived_months.join(", "));
    }
    for sentence in &summary.told {
        println!("{sentence}");
    }
    let checked = format!("{} receipts of {} stores", summary.receipts, summary.stores);
    match (summary.differences, command.check) {
        (0, _) => println!("{checked}: every sum matches its receipts"),
        (count, false) => println!("{checked}: {count} sums differed and were corrected"),
        (count, true) => bail!("{checked}: {count} sums differ; run it without --check to correct them"),
    }
    Ok(())
}
