//! `hq-node backup` and `hq-node restore`: the data folder, copied while the head office runs and restored while it is
//! stopped.

use std::path::PathBuf;

use backups::commands::{self, BackupArgs, WholeTill};
use backups::machine::Machine;
use clap::Args;
use processing::seen::Seen;
use program::office::{DATABASE_FILE, Office};
use runtime::claim::Claim;

#[derive(Debug, Args)]
pub struct Backup {
    #[command(flatten)]
    pub backup: BackupArgs,
    #[command(flatten)]
    pub at: Office,
}

#[derive(Debug, Args)]
pub struct Restore {
    /// A folder that `backup` has written.
    pub from: PathBuf,
    #[command(flatten)]
    pub at: Office,
}

pub(super) async fn back_up(Backup { backup, at }: Backup) -> anyhow::Result<()> {
    print!("{}", backup.run(|| Ok(Machine::head_office(at.folder()?, at.location()?))).await?);
    Ok(())
}

pub(super) async fn restore(Restore { from, at }: Restore) -> anyhow::Result<()> {
    let data = at.folder()?;
    let _claim = Claim::take(&data.join(DATABASE_FILE))?;
    let machine = Machine::head_office(data.clone(), at.location()?);
    let report = commands::restore(&machine, &from, WholeTill::Spared).await?;
    // Stores report what it has given since the backup.
    Seen::beside(&data.join(processing::FILE)).declare_restored()?;
    print!("{report}");
    Ok(())
}
