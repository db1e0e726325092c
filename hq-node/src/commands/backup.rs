//! `hq-node backup` and `hq-node restore`: the data folder, copied while the head office runs and restored while it is
//! stopped.

use std::path::PathBuf;

use backups::commands::{self, BackupArgs, WholeTill};
use backups::machine::BackupMachine;
use backups::unpacked::EncryptedBackupArgs;
use clap::Args;
use processing::head_note::HeadNote;
use program::hq_location::{DATABASE_FILE, HqLocation};
use runtime::node_lock::NodeLock;

#[derive(Debug, Args)]
pub struct HqBackupArgs {
    #[command(flatten)]
    pub backup: BackupArgs,
    #[command(flatten)]
    pub at: HqLocation,
}

#[derive(Debug, Args)]
pub struct HqRestoreArgs {
    /// A folder that `backup` has written, or the place of encrypted backups: a folder or https://HOST/BUCKET.
    pub from: PathBuf,
    #[command(flatten)]
    pub encrypted: EncryptedBackupArgs,
    #[command(flatten)]
    pub at: HqLocation,
}

pub(super) async fn back_up(HqBackupArgs { backup, at }: HqBackupArgs) -> anyhow::Result<()> {
    let machine = || Ok(BackupMachine::head_office(at.folder()?, at.location()?));
    let report = backup.run(machine).await?;
    print!("{report}");
    Ok(())
}

pub(super) async fn restore(HqRestoreArgs { from, encrypted, at }: HqRestoreArgs) -> anyhow::Result<()> {
    let data = at.folder()?;
    let _lock = NodeLock::take(&data.join(DATABASE_FILE))?;
    let machine = BackupMachine::head_office(data.clone(), at.location()?);
    let unpacked = encrypted.unpack(&from, Some(&data), &data).await?;
    let from = unpacked.as_ref().map_or(from.as_path(), |unpacked| unpacked.folder());
    let report = commands::run_restore(&machine, from, WholeTill::Spared, &crate::rights::all()).await?;
    // Stores report what it has given since the backup.
    HeadNote::beside(&data.join(processing::FILE)).declare_restored()?;
    print!("{report}");
    Ok(())
}
