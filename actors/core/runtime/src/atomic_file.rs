//! Replaces a file in one step.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

/// A power cut may leave a file with this extension beside the one that was being replaced.
pub const UNFINISHED_EXTENSION: &str = "fresh";

/// After a power cut the file has its old content or the new one.
pub fn replace_file(file: &Path, content: &[u8]) -> io::Result<()> {
    replace_with_mode(file, content, 0o666)
}

/// Replaces a file that only its owner may read. After a power cut it has its old content or the new one.
pub fn replace_private_file(file: &Path, content: &[u8]) -> io::Result<()> {
    replace_with_mode(file, content, 0o600)
}

fn replace_with_mode(file: &Path, content: &[u8], mode: u32) -> io::Result<()> {
    let fresh = file.with_extension(UNFINISHED_EXTENSION);
    let mut writing = File::options().write(true).create(true).truncate(true).mode(mode).open(&fresh)?;
    let replaced = writing.write_all(content).and_then(|()| writing.sync_all()).and_then(|()| fs::rename(&fresh, file));
    if replaced.is_err() {
        fs::remove_file(&fresh).ok();
    }
    replaced?;
    File::open(file.with_file_name("."))?.sync_all()
}
