//! What a simulated device remembers across a restart: a file of events, one line of JSON each.

use std::fs::{File, OpenOptions};
use std::io::{self, BufRead, BufReader, Write};
use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// Open the file and replay its events.
pub(super) fn restore<E: DeserializeOwned>(path: &Path, mut apply: impl FnMut(E)) -> io::Result<File> {
    let file = OpenOptions::new().read(true).append(true).create(true).open(path)?;
    let mut reader = BufReader::new(&file);
    let mut line = Vec::new();
    let mut complete_bytes = 0;
    while reader.read_until(b'\n', &mut line)? > 0 {
        if line.last() != Some(&b'\n') {
            // The process was killed while writing it, so its answer was never sent.
            tracing::warn!("removing the incomplete last line of the memory file");
            file.set_len(complete_bytes)?;
            break;
        }
        apply(serde_json::from_slice(&line)?);
        complete_bytes += line.len() as u64;
        line.clear();
    }
    Ok(file)
}

/// Save events before their answer is sent. A device that cannot write logs it and goes on.
pub(super) fn save<E: Serialize>(file: &mut File, events: &mut Vec<E>) {
    for event in events.drain(..) {
        if let Err(error) = append(file, &event) {
            tracing::error!(%error, "the memory file cannot be written");
        }
    }
}

fn append(file: &mut File, event: &impl Serialize) -> io::Result<()> {
    let mut line = serde_json::to_vec(event)?;
    line.push(b'\n');
    file.write_all(&line)
}
