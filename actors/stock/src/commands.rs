//! `hq-node stock rebuild`.

use std::io::Write;
use std::process::ExitCode;

use clap::Subcommand;
use program::commands::RunCommand;
use program::directory::recorded_clock;
use program::hq_location::HqLocation;

use crate::Stock;

#[derive(Debug, Subcommand)]
pub enum StockCommand {
    /// The stock ledger.
    #[command(subcommand)]
    Stock(StockAction),
}

#[derive(Debug, Subcommand)]
pub enum StockAction {
    /// Compute stock and cost again from receipts and documents, and say what differed. Stop the head office first.
    Rebuild(HqLocation),
}

impl RunCommand for StockCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let StockCommand::Stock(StockAction::Rebuild(at)) = self;
        let database = at.existing().await?;
        let _claim = at.claim()?;
        let clock = recorded_clock(&database.reader).await?;
        let (all, differed) = Stock::new(database.clone(), clock).rebuild().await?;
        writeln!(std::io::stdout(), "{all} balances were computed again; {differed} differed")?;
        database.close().await?;
        Ok(ExitCode::SUCCESS)
    }
}
