//! Where the log of a binary goes: text or JSON, to standard error, or to a file while a screen owns the terminal.

use std::fs::{File, OpenOptions};
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::writer::BoxMakeWriter;

/// A log file of this size becomes `<name>.1`, so a till's disk holds two of them at most.
const LOG_FILE_MAX_BYTES: u64 = 32 * 1024 * 1024;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LogForm {
    #[default]
    Text,
    Json,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum LogTo {
    #[default]
    Stderr,
    File(PathBuf),
}

#[derive(Debug, thiserror::Error)]
pub enum LoggingError {
    #[error("the log filter \"{filter}\" is not understood: write it as \"info\" or \"info,link=debug\"")]
    Filter { filter: String },
    #[error("the log file {path} cannot be opened: {error}")]
    File { path: PathBuf, error: std::io::Error },
    #[error("the log is set up already")]
    Twice,
}

/// Set up the log of this process, once. `RUST_LOG`, when set, is used in place of `filter`.
pub fn start(filter: &str, form: LogForm, to: &LogTo) -> Result<(), LoggingError> {
    let filter = std::env::var(EnvFilter::DEFAULT_ENV).unwrap_or_else(|_| filter.to_owned());
    let parsed = EnvFilter::try_new(&filter).map_err(|_| LoggingError::Filter { filter })?;
    let (writer, colours) = match to {
        LogTo::Stderr => (BoxMakeWriter::new(io::stderr), form == LogForm::Text && io::stderr().is_terminal()),
        LogTo::File(path) => (BoxMakeWriter::new(Mutex::new(RotatingLog::open(path, LOG_FILE_MAX_BYTES)?)), false),
    };
    let builder = tracing_subscriber::fmt().with_env_filter(parsed).with_writer(writer).with_ansi(colours);
    // Its complaint about a log on a full disk would go to that disk too, and panic.
    let builder = builder.log_internal_errors(false);
    match form {
        LogForm::Text => builder.try_init(),
        LogForm::Json => builder.json().flatten_event(true).try_init(),
    }
    .map_err(|_| LoggingError::Twice)
}

/// A log file, and the previous one.
struct RotatingLog {
    path: PathBuf,
    file: File,
    bytes: u64,
    bytes_max: u64,
}

impl RotatingLog {
    fn open(path: &Path, bytes_max: u64) -> Result<RotatingLog, LoggingError> {
        let failed = |error| LoggingError::File { path: path.to_owned(), error };
        let file = open_to_append(path).map_err(failed)?;
        let bytes = file.metadata().map_err(failed)?.len();
        Ok(RotatingLog { path: path.to_owned(), file, bytes, bytes_max })
    }

    fn rotate(&mut self) -> io::Result<()> {
        let mut older = self.path.as_os_str().to_owned();
        older.push(".1");
        std::fs::rename(&self.path, older)?;
        self.file = open_to_append(&self.path)?;
        Ok(())
    }
}

fn open_to_append(path: &Path) -> io::Result<File> {
    OpenOptions::new().create(true).append(true).open(path)
}

impl Write for RotatingLog {
    fn write(&mut self, text: &[u8]) -> io::Result<usize> {
        if self.bytes >= self.bytes_max {
            // A file that cannot be rotated is written to as before; after as many bytes again the rotation is retried.
            self.bytes = 0;
            self.rotate().ok();
        }
        let written = self.file.write(text)?;
        self.bytes += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_that_is_full_leaves_one_older_file() {
        let folder = std::env::temp_dir().join(format!("log-{}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("a folder");
        let path = folder.join("till.log");
        for _ in 0..2 {
            let mut log = RotatingLog::open(&path, 100).expect("it opens");
            for line in 0..50 {
                writeln!(log, "line {line:05}").expect("it is written");
            }
        }
        let sizes: Vec<u64> = [path, folder.join("till.log.1")]
            .iter()
            .map(|file| std::fs::metadata(file).expect("there are two").len())
            .collect();
        assert!(sizes.iter().all(|size| (1..=110).contains(size)), "{sizes:?}");
        assert_eq!(std::fs::read_dir(&folder).expect("a folder").count(), 2);
        std::fs::remove_dir_all(&folder).expect("it is taken away");
    }
}
