//! How the two sides take turns in a folder: flag files, the `#` and `@` marks, and requests for sales.

use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use anyhow::{Context, bail};
use sheets::excerpt;

use super::{Frontol, LOAD_FILE, NEW, PROCESSED};
use crate::batch::ExportPeriod;
use crate::folder;
use crate::format::IncomingKind;
use crate::values::date;

pub(super) const LOAD_FLAG: &str = "goods-flag.txt";
const REQUEST_FLAG: &str = "sales-flag.txt";
/// Enough for a header or a request, also in UTF-16.
const HEAD_BYTES: u64 = 256;

/// The first two lines of a file.
struct FileHead {
    first: String,
    second: String,
}

fn read_head(file: &Path) -> io::Result<FileHead> {
    let mut bytes = Vec::new();
    sheets::text::stream(File::open(file)?.take(HEAD_BYTES))?.read_to_end(&mut bytes)?;
    let text = String::from_utf8_lossy(&bytes);
    let line = |index| text.lines().nth(index).unwrap_or_default().trim().to_owned();
    Ok(FileHead { first: line(0), second: line(1) })
}

pub(super) fn incoming(options: &Frontol, file: &Path) -> anyhow::Result<IncomingKind> {
    if file.ends_with(options.load_flag.as_deref().unwrap_or(LOAD_FLAG)) {
        // A flag outlives its file's import if it came late, or after a crash.
        clear_flag(options, file)?;
        return Ok(IncomingKind::Ignored);
    }

    let FileHead { first, second } = read_head(file)?;
    if is_request(options, file, &first) {
        return parse_request(&first, &second);
    }

    let is_flagged = options.load_flag.as_ref().is_none_or(|flag| file.with_file_name(flag).exists());
    let is_data = match first.as_str() {
        LOAD_FILE => second != PROCESSED && is_flagged,
        // With one folder for both directions the report is our own.
        NEW => options.import_reports,
        PROCESSED | "" => false,
        // The reader refuses it, so that the journal says why nothing happens.
        _ => is_flagged && file.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("txt")),
    };
    Ok(if is_data { IncomingKind::Data } else { IncomingKind::Ignored })
}

fn is_request(options: &Frontol, file: &Path, first_line: &str) -> bool {
    file.ends_with(options.request_flag.as_deref().unwrap_or(REQUEST_FLAG))
        || (first_line.starts_with("$$$") && first_line.contains("TRANSACTIONS"))
}

fn parse_request(command: &str, range: &str) -> anyhow::Result<IncomingKind> {
    match command {
        "" | "$$$NEWTRANSACTIONS" => Ok(IncomingKind::SendNew),
        "$$$TRANSACTIONSBYDATERANGE" | "$$$TRANSACTIONSBYDATETIMERANGE" => {
            let mut days = range.split(';').map_while(date);
            let (from, to) = days.next().zip(days.next()).filter(|(from, to)| from <= to).with_context(|| {
                format!("line 2: expected dates such as 01.03.2026;31.03.2026, found \"{}\"", excerpt(range))
            })?;
            Ok(IncomingKind::Resend(ExportPeriod::days(from, to)))
        }
        _ => bail!("line 1: the request {} is not supported: ask for new transactions or for dates", excerpt(command)),
    }
}

pub(super) fn acknowledge(options: &Frontol, file: &Path) -> io::Result<()> {
    let FileHead { first, second } = read_head(file)?;
    if is_request(options, file, &first) {
        return fs::remove_file(file);
    }
    match (first.as_str(), second.as_str()) {
        (LOAD_FILE, NEW) => {
            // The first line has two hashes of its own.
            mark_processed(file, 2)?;
            clear_flag(options, file)
        }
        (NEW, _) => mark_processed(file, 0),
        (LOAD_FILE, PROCESSED) | (PROCESSED, _) => Ok(()),
        _ => folder::archive(file),
    }
}

pub(super) fn is_collected(report: &Path) -> bool {
    read_head(report).is_ok_and(|head| head.first == PROCESSED)
}

/// Turn a `#` into `@` in place. They differ by one byte in UTF-16 too.
fn mark_processed(file: &Path, hashes_before: usize) -> io::Result<()> {
    let mut file = File::options().read(true).write(true).open(file)?;
    let mut bytes = Vec::new();
    (&file).take(HEAD_BYTES).read_to_end(&mut bytes)?;
    let mut hashes = (0..bytes.len()).filter(|index| bytes[*index] == b'#');
    let position = hashes.nth(hashes_before).ok_or(io::ErrorKind::InvalidData)?;
    file.seek(SeekFrom::Start(position as u64))?;
    file.write_all(PROCESSED.as_bytes())?;
    file.sync_data()
}

/// Remove the flag in the folder of `file` once the load files there are processed.
fn clear_flag(options: &Frontol, file: &Path) -> io::Result<()> {
    let flag = file.with_file_name(options.load_flag.as_deref().unwrap_or(LOAD_FLAG));
    let Some(folder) = flag.parent() else { return Ok(()) };
    if !flag.exists() {
        return Ok(());
    }
    let heads = folder::list(folder)?.into_iter().filter_map(|(_, path)| read_head(&path).ok());
    let mut load_files = heads.filter(|head| head.first == LOAD_FILE).peekable();
    if load_files.peek().is_some() && load_files.all(|head| head.second == PROCESSED) {
        fs::remove_file(&flag)?;
    }
    Ok(())
}
