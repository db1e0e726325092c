//! `store-node run`: this machine as its settings say, or in a folder without any, a new shop.

use std::io::{IsTerminal, Write};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Context;
use clap::Args;
use machine::join::{self, JOINED_FOLDER};
use machine::run::TerminalScreen;
use machine::settings::{self, FETCHED_BACKUP, FILE_IN_FOLDER, first_run};

#[derive(Debug, Args)]
pub(crate) struct RunMachine {
    /// The settings. By default they are deploy/store.toml, or else store.toml; with neither, a new shop is set up here.
    #[arg(long)]
    pub config: Option<PathBuf>,
    /// Work in this folder in place of the current one. It is made if it is missing.
    #[arg(long, conflicts_with = "config")]
    pub folder: Option<PathBuf>,
    /// Where a new shop serves its pages, in place of 0.0.0.0:7700. Its tills link 100 ports higher.
    #[arg(long, value_name = "ADDRESS", conflicts_with = "config")]
    pub listen: Option<SocketAddr>,
    /// Show the till's screen in this terminal. The whole process stops when the cashier leaves.
    #[arg(long)]
    pub screen: bool,
    /// With --screen: the server runs on when the cashier leaves. The store.toml of a folder does both by itself.
    #[arg(long, requires = "screen")]
    pub keep_running: bool,
    /// Never show the till's screen.
    #[arg(long, conflicts_with = "screen")]
    pub no_screen: bool,
}

pub(super) async fn run(command: RunMachine) -> anyhow::Result<()> {
    if let Some(folder) = &command.folder {
        let entered = std::fs::create_dir_all(folder).and_then(|()| std::env::set_current_dir(folder));
        entered.with_context(|| format!("cannot work in the folder {}", folder.display()))?;
    }

    let is_named = command.config.is_some();
    let file = command.config.unwrap_or_else(settings::default_file);
    let uses_folder_settings = !is_named && file == Path::new(FILE_IN_FOLDER);
    let has_fetched_backup = || uses_folder_settings && Path::new(FETCHED_BACKUP).is_dir();
    if has_fetched_backup() {
        super::backup::restore_fetched().await?;
    } else if uses_folder_settings {
        // A power cut at the end of a restore leaves this copy, which is not encrypted.
        std::fs::remove_dir_all(Path::new(FETCHED_BACKUP).with_extension(platform::files::UNFINISHED_EXTENSION)).ok();
    }
    let has_joined = || uses_folder_settings && Path::new(JOINED_FOLDER).is_dir();
    if has_joined() {
        join::take_joined().context("the joined machine cannot take the place of the new shop")?;
    }
    if uses_folder_settings && !file.exists() {
        first_run::write(command.listen)?;
    } else if command.listen.is_some() {
        writeln!(std::io::stderr(), "--listen is only for a new shop; this one listens where its settings files say")
            .ok();
    }

    let settings = settings::read(&file)?;
    let is_at_terminal = std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    let shows_by_itself = uses_folder_settings && is_at_terminal && settings.own_till().is_some() && !command.no_screen;
    let screen = if command.screen && !command.keep_running {
        TerminalScreen::EndsProcess
    } else if command.screen || shows_by_itself {
        TerminalScreen::Closable
    } else {
        TerminalScreen::Off
    };
    machine::run::machine(settings, screen).await?;

    if has_fetched_backup() || has_joined() {
        let error = platform::process::replace_with(Command::new(std::env::current_exe()?).args(screen.command()));
        return Err(error).context("start `store-node run` again to go on");
    }
    Ok(())
}
