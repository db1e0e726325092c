//! The feature's commands.

mod users;

use std::process::ExitCode;

use clap::Subcommand;
use program::commands::Run;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Manage who may sign in to the pages.
    #[command(subcommand)]
    User(users::What),
}

impl Run for Command {
    async fn run(self) -> anyhow::Result<ExitCode> {
        let Command::User(what) = self;
        users::run(what).await.map(|()| ExitCode::SUCCESS)
    }
}
