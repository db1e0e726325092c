//! Commands for sales reports.

mod rebuild;
mod report;

use std::process::ExitCode;

use clap::Subcommand;
use program::commands::RunCommand;

#[derive(Debug, Subcommand)]
pub enum TradeCommand {
    /// Print a report.
    Report(report::ReportArgs),
    /// Recompute the sums of reports from the receipts, and correct what differs.
    Rebuild(rebuild::RebuildArgs),
}

impl RunCommand for TradeCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        match self {
            TradeCommand::Report(command) => report::run(command).await,
            TradeCommand::Rebuild(command) => rebuild::run(command).await,
        }?;
        Ok(ExitCode::SUCCESS)
    }
}
