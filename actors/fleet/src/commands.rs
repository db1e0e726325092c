//! The feature's commands.

mod top;

use std::process::ExitCode;

use clap::Subcommand;
use program::commands::RunCommand;

#[derive(Debug, Subcommand)]
pub enum FleetCommand {
    /// Watch the nodes of a running head office, or the actors of one of them.
    Top(top::TopArgs),
}

impl RunCommand for FleetCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let FleetCommand::Top(top) = self;
        top::run(top).await.map(|()| ExitCode::SUCCESS)
    }
}
