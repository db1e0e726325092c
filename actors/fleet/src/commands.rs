//! The feature's commands.

mod top;

use std::process::ExitCode;

use clap::Subcommand;
use program::commands::Run;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Watch the nodes of a running head office, or the actors of one of them.
    Top(top::Top),
}

impl Run for Command {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let Command::Top(top) = self;
        top::run(top).await.map(|()| ExitCode::SUCCESS)
    }
}
