//! The backup and restore commands. Each returns a report for the operator.

use std::path::Path;

use crate::backup::{self, BackupError};
use crate::database::Location;

/// Back up a data folder, and report anything that is not included.
pub async fn make(data: &Path, database: &Location, to: &Path) -> Result<String, BackupError> {
    let files = backup::back_up(data, to).await?;
    let mut told = format!("copied {files} files from {} to {}\n", data.display(), to.display());
    if let Location::Postgres(_) = database {
        told += &format!("its database {database} is not included: copy it with pg_dump --format=custom\n");
    }
    Ok(told)
}

/// Replace a data folder by a copy, or by the folder `part` of it, and say where the replaced files are.
pub fn restore(from: &Path, part: Option<&Path>, data: &Path) -> Result<String, BackupError> {
    let aside = backup::put_back_part(from, part.unwrap_or(Path::new("")), data)?;
    let mut told = format!("restored {} from {}\n", data.display(), from.display());
    if let Some(aside) = aside {
        told += &format!("the replaced files are in {}\n", aside.display());
    }
    Ok(told)
}
