//! `hq-node backup` and `hq-node restore`: the data folder, copied while the head office runs and restored while it is
//! stopped.

use std::path::PathBuf;

use clap::Args;
use migrations::copies;
use migrations::database::Location;
use processing::seen::Seen;
use program::office::{DATABASE_FILE, Office};
use runtime::claim::Claim;

#[derive(Debug, Args)]
pub struct Backup {
    /// A new folder. It will contain keys: protect it like the data itself.
    pub to: PathBuf,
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

pub(super) async fn back_up(Backup { to, at }: Backup) -> anyhow::Result<()> {
    print!("{}", copies::make(&at.folder()?, &at.location()?, &to).await?);
    Ok(())
}

pub(super) async fn restore(Restore { from, at }: Restore) -> anyhow::Result<()> {
    let data = at.folder()?;
    let _claim = Claim::take(&data.join(DATABASE_FILE))?;
    // The backup of a whole shop has the head office's folder inside it.
    let mut tails = data.ancestors().filter_map(|outer| data.strip_prefix(outer).ok());
    let part = tails.find(|tail| from.join(tail).join(DATABASE_FILE).is_file());
    print!("{}", copies::restore(&from, part, &data)?);
    // Stores report what it has given since the backup.
    Seen::beside(&data.join(processing::FILE)).declare_restored()?;
    if let Location::Postgres(_) = at.location()? {
        println!("after restoring its database {} as well, run `hq-node accounts restored`", at.location()?);
    }
    Ok(())
}
