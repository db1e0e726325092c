//! Replaces a small file in one step.

use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

/// After a power cut the file has its old content or the new one.
pub(crate) fn replace_file(file: &Path, content: &[u8]) -> io::Result<()> {
    replace_with_mode(file, content, 0o666)
}

/// Replaces a file that only its owner may read. After a power cut it has its old content or the new one.
pub fn replace_private_file(file: &Path, content: &[u8]) -> io::Result<()> {
    replace_with_mode(file, content, 0o600)
}

fn replace_with_mode(file: &Path, content: &[u8], mode: u32) -> io::Result<()> {
    let fresh = file.with_extension("fresh");
    let mut writing = std::fs::File::options().write(true).create(true).truncate(true).mode(mode).open(&fresh)?;
    writing.write_all(content)?;
    writing.sync_all()?;
    std::fs::rename(fresh, file)?;
    if let Some(folder) = file.parent() {
        std::fs::File::open(folder)?.sync_all()?;
    }
    Ok(())
}
