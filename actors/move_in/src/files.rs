//! Takes the files of a move in, and keeps them in the database in compressed parts.

use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

use db::database::Database;
use db::{Executor, QueryExt};
use domain::validation::ValidationError;
use domain::{require, validation_error};
use imports::{FileOptions, FlowError, ImportWords, SentFile};
use sea_orm::DbErr;
use sha2::{Digest, Sha256};
use sheets::FILE_BYTES_MAX;
use web::http_error::HttpError;
use zip::ZipArchive;

use crate::pictures::is_picture_name;
use crate::recognition::{self, FileKind};
use crate::sales::SALES;
use crate::state::{MoveFile, MoveState};

/// The tills' receipts wait while one part is written.
const PART_BYTES: u64 = 1 << 20;
const FILES_MAX: usize = 60;
const TOTAL_BYTES_MAX: u64 = 2 << 30;
const NAME_CHARS_MAX: usize = 80;
const ZIP_ENTRIES_MAX: usize = 50_000;
const TABLE_ENDINGS: [&str; 5] = [".csv", ".tsv", ".txt", ".xlsx", ".xls"];

/// Runs work that blocks on another thread.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, ValidationError> + Send + 'static,
) -> Result<T, FlowError> {
    Ok(tokio::task::spawn_blocking(work).await.map_err(HttpError::internal)??)
}

pub(crate) fn unreadable(error: impl std::fmt::Display) -> ValidationError {
    validation_error!("", "bad-sheet-unreadable", why = error)
}

pub(crate) async fn store(database: &Database, id: &str, content: &SentFile) -> Result<(), FlowError> {
    let insert = "INSERT INTO move_file_part (file, number, content) VALUES ($1, $2, $3) \
                  ON CONFLICT (file, number) DO UPDATE SET content = $3";
    let mut file = content.open().map_err(unreadable)?;
    for number in 0_i64.. {
        let pack = move || {
            let mut part = Vec::new();
            Read::by_ref(&mut file).take(PART_BYTES).read_to_end(&mut part).map_err(unreadable)?;
            let packed = (!part.is_empty()).then(|| zstd::bulk::compress(&part, 1)).transpose().map_err(unreadable)?;
            Ok((packed, file))
        };
        let (Some(packed), rest) = blocking(pack).await? else { break };
        file = rest;
        db::sql(insert, [id.into(), number.into(), packed.into()]).execute(&database.writer).await?;
    }
    Ok(())
}

/// Returns an empty file if nothing is stored under this id.
pub(crate) async fn load(db: &dyn Executor, scratch: &Path, id: &str) -> Result<SentFile, FlowError> {
    let select = "SELECT content FROM move_file_part WHERE file = $1 AND number = $2";
    let mut file = tempfile::tempfile_in(scratch).map_err(unreadable)?;
    for number in 0_i64.. {
        let Some(packed) = db::sql(select, [id.into(), number.into()]).fetch_value::<Vec<u8>>(db).await? else { break };
        let unpack = move || {
            let part = zstd::bulk::decompress(&packed, PART_BYTES as usize).map_err(unreadable)?;
            file.write_all(&part).map_err(unreadable).map(|()| file)
        };
        file = blocking(unpack).await?;
    }
    Ok(file.into())
}

pub(crate) async fn load_bytes(db: &dyn Executor, scratch: &Path, id: &str) -> Result<Vec<u8>, FlowError> {
    let file = load(db, scratch, id).await?;
    blocking(|| file.into_bytes().map_err(unreadable)).await
}

/// It takes one part at a time, for the same reason for which there are parts.
pub(crate) async fn delete(database: &Database, id: &str) -> Result<(), DbErr> {
    let last = "DELETE FROM move_file_part WHERE file = $1 \
                AND number = (SELECT MAX(number) FROM move_file_part WHERE file = $1)";
    while db::sql(last, [id.into()]).execute(&database.writer).await? > 0 {}
    Ok(())
}

struct NewFile {
    record: MoveFile,
    content: SentFile,
}

impl NewFile {
    fn of(name: &str, content: SentFile, kind: Option<FileKind>, added_ms: i64) -> Result<NewFile, ValidationError> {
        let mut file = content.open().map_err(unreadable)?;
        let mut hasher = Sha256::new();
        let mut buffer = vec![0; 1 << 16];
        let mut bytes = 0;
        while let length @ 1.. = file.read(&mut buffer).map_err(unreadable)? {
            hasher.update(&buffer[..length]);
            bytes += length as u64;
        }
        let record = MoveFile {
            id: hasher.finalize().iter().take(12).map(|byte| format!("{byte:02x}")).collect(),
            name: name.chars().filter(|letter| !letter.is_control()).take(NAME_CHARS_MAX).collect(),
            bytes,
            added_ms,
            kind,
            options: FileOptions::default(),
            stock_options: FileOptions::default(),
            moved: None,
        };
        Ok(NewFile { record, content })
    }

    fn of_table(name: &str, content: SentFile, added_ms: i64) -> Result<NewFile, ValidationError> {
        let kind = recognition::kind_of(content.open().map_err(unreadable)?)?;
        NewFile::of(name, content, kind, added_ms)
    }
}

/// Returns `None` for a workbook, which is an archive too, and for any file that is no archive.
pub(crate) fn open_archive(content: &SentFile) -> Result<Option<ZipArchive<File>>, ValidationError> {
    let Ok(archive) = ZipArchive::new(content.open().map_err(unreadable)?) else { return Ok(None) };
    require!(archive.len() <= ZIP_ENTRIES_MAX, "", "move-zip-entries", max = ZIP_ENTRIES_MAX);
    let is_document = ["[Content_Types].xml", "mimetype"].iter().any(|name| archive.index_for_name(name).is_some());
    Ok((!is_document).then_some(archive))
}

/// A file of an archive, named without its folders.
pub(crate) struct ArchiveEntry {
    pub(crate) index: usize,
    pub(crate) name: String,
}

/// Leaves out the hidden files that macOS adds.
pub(crate) fn entries(archive: &mut ZipArchive<File>) -> Vec<ArchiveEntry> {
    let count = archive.len();
    let entry = |index| {
        let path = String::from_utf8_lossy(archive.by_index_raw(index).ok()?.name_raw()).into_owned();
        let name = path.rsplit(['/', '\\']).next().filter(|name| !name.is_empty() && !name.starts_with('.'))?;
        Some(ArchiveEntry { index, name: name.to_owned() })
    };
    (0..count).filter_map(entry).collect()
}

/// The size that an archive states is not trusted.
pub(crate) fn unpack(
    archive: &mut ZipArchive<File>,
    index: usize,
    bytes_max: u64,
    into: &mut impl Write,
) -> Result<u64, ValidationError> {
    let damaged = || validation_error!("", "move-zip-damaged");
    let entry = archive.by_index(index).map_err(|_| damaged())?;
    require!(entry.size() <= bytes_max, "", "bad-sheet-size", max = bytes_max >> 20);
    let bytes = io::copy(&mut entry.take(bytes_max + 1), into).map_err(|_| damaged())?;
    require!(bytes <= bytes_max, "", "bad-sheet-size", max = bytes_max >> 20);
    Ok(bytes)
}

/// An archive gives its tables, and itself if it has pictures. The field of an error is the name of a file within it.
fn files_in(name: &str, content: SentFile, scratch: &Path, now_ms: i64) -> Result<Vec<NewFile>, ValidationError> {
    require!(!is_picture_name(name), "", "move-loose-picture");
    let Some(mut archive) = open_archive(&content)? else {
        require!(!name.to_lowercase().ends_with(".zip"), "", "move-zip-damaged");
        return Ok(vec![NewFile::of_table(name, content, now_ms)?]);
    };
    let entries = entries(&mut archive);
    if let Some(inner) = entries.iter().find(|entry| entry.name.to_lowercase().ends_with(".zip")) {
        return Err(validation_error!("", "move-zip-nested", name = sheets::excerpt(&inner.name)));
    }
    let is_table = |entry: &&ArchiveEntry| TABLE_ENDINGS.iter().any(|end| entry.name.to_lowercase().ends_with(end));
    let mut files = Vec::new();
    let mut total = 0;
    for entry in entries.iter().filter(is_table) {
        require!(files.len() < FILES_MAX && total <= TOTAL_BYTES_MAX, "", "move-many-files", max = FILES_MAX);
        let mut table = tempfile::tempfile_in(scratch).map_err(unreadable)?;
        let named = |invalid| ValidationError { field: entry.name.clone(), ..invalid };
        total += unpack(&mut archive, entry.index, FILE_BYTES_MAX, &mut table).map_err(named)?;
        files.push(NewFile::of_table(&entry.name, table.into(), now_ms).map_err(named)?);
    }
    if entries.iter().any(|entry| is_picture_name(&entry.name)) {
        files.push(NewFile::of(name, content, Some(FileKind::Pictures), now_ms)?);
    }
    require!(!files.is_empty(), "", "move-zip-empty");
    Ok(files)
}

/// Adds an upload to the move. A file that it has already stays as it is.
///
/// # Errors
/// The file is no table and no archive of tables or pictures, or the move is full. Nothing was added.
pub(crate) async fn add(
    database: &Database,
    scratch: &Path,
    name: String,
    content: SentFile,
    now_ms: i64,
) -> Result<(), FlowError> {
    let folder = scratch.to_owned();
    let own_name = name.clone();
    let found = blocking(move || Ok(files_in(&own_name, content, &folder, now_ms))).await?;
    let new = found.map_err(|invalid| {
        let file = sheets::excerpt(if invalid.field.is_empty() { &name } else { &invalid.field });
        let why = |words: &ImportWords| words.text(invalid.key, &invalid.args);
        FlowError::Stopped(
            SALES.phrase(|words| words.text("form-field", &[("field", file.clone()), ("why", why(words))])),
        )
    })?;
    let list = |state: &mut MoveState| {
        for NewFile { record, .. } in &new {
            if state.files.iter().all(|known| known.id != record.id) {
                state.files.push(record.clone());
            }
        }
        let is_kept = |file: &&MoveFile| file.moved.as_ref().is_none_or(|moved| moved.is_kept);
        let kept = state.files.iter().filter(is_kept);
        if kept.clone().count() > FILES_MAX || kept.map(|file| file.bytes).sum::<u64>() > TOTAL_BYTES_MAX {
            return Err(validation_error!("", "move-many-files", max = FILES_MAX).into());
        }
        // Only the figures of the earliest files are left, and they make room.
        while state.files.len() > 2 * FILES_MAX
            && let Some(oldest) = state.files.iter().position(|file| !is_kept(&file))
        {
            state.files.remove(oldest);
        }
        Ok(())
    };
    let before = MoveState::read(&database.reader).await?;
    list(&mut before.clone())?;
    let unknown = Vec::from_iter(new.iter().filter(|new| before.files.iter().all(|known| known.id != new.record.id)));
    for NewFile { record, content } in &unknown {
        store(database, &record.id, content).await?;
    }
    let listed = MoveState::change_at_rest(database, list).await;
    for NewFile { record, .. } in unknown.iter().filter(|_| listed.is_err()) {
        delete(database, &record.id).await?;
    }
    listed.map(drop)
}
