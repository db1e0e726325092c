//! Replaces a small file in one step.

use std::io::{self, Write};
use std::path::Path;

/// After a power cut the file has its old content or the new one.
pub(crate) fn replace_file(file: &Path, content: &[u8]) -> io::Result<()> {
    let fresh = file.with_extension("fresh");
    let mut writing = std::fs::File::create(&fresh)?;
    writing.write_all(content)?;
    writing.sync_all()?;
    std::fs::rename(fresh, file)?;
    if let Some(folder) = file.parent() {
        std::fs::File::open(folder)?.sync_all()?;
    }
    Ok(())
}
