//! The feature's commands.

pub mod users;

use std::process::ExitCode;

use clap::Subcommand;
use program::commands::RunCommand;
use program::hq_location::HqLocation;

#[derive(Debug, Subcommand)]
pub enum AccessCommand {
    /// Manage who may sign in to the pages.
    #[command(subcommand)]
    User(users::UserCommand<HqLocation>),
}

impl RunCommand for AccessCommand {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let AccessCommand::User(command) = self;
        users::run(command).await.map(|()| ExitCode::SUCCESS)
    }
}
