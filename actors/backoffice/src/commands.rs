//! The command that repairs the sums of sales reports.

mod rebuild;

use std::process::ExitCode;

use clap::Subcommand;
use program::commands::RunCommand;

#[derive(Debug, Subcommand)]
pub enum TradeCommand {
    /// Recompute the sums of reports from the receipts, and correct what differs.
    Rebuild(rebuild::RebuildArgs),
}

impl RunCommand for TradeCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        match self {
            TradeCommand::Rebuild(command) => rebuild::run(command).await,
        }?;
        Ok(ExitCode::SUCCESS)
    }
}
