//! The files that 1C has uploaded since its last `init`. They are stored under hashes, never under the caller's names.

use std::fs::{self, File};
use std::io::{self, BufReader, ErrorKind, Read, Seek};
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use uuid::Uuid;
use zip::ZipArchive;

use super::has_extension;
use crate::partner::Partner;

const FILES_MAX: usize = 5_000;
/// Extensions: a file as it came, one that is known not to be an archive, and the journal key of its import.
const UPLOADED: &str = "uploaded";
const READY: &str = "xml";
const KEY: &str = "key";

/// Every method blocks.
pub(super) struct UploadFolder {
    folder: PathBuf,
    /// The limit is for all waiting files together.
    bytes_max: u64,
}

pub(super) struct TakenUpload {
    /// The key of its import in the journal.
    pub(super) key: String,
    /// The file is handed out only once.
    pub(super) file: Option<File>,
}

impl UploadFolder {
    pub(super) fn of(partner: &Partner) -> UploadFolder {
        UploadFolder { folder: partner.spool.join("uploads"), bytes_max: partner.settings.file_bytes_max() }
    }

    pub(super) fn clear(&self) -> anyhow::Result<()> {
        Ok(self.files()?.iter().try_for_each(fs::remove_file)?)
    }

    pub(super) fn append(&self, name: &str, mut chunk: File) -> anyhow::Result<()> {
        self.check_room(chunk.metadata()?.len())?;
        chunk.rewind()?;
        let mut upload = File::options().create(true).append(true).open(self.path(name, UPLOADED))?;
        io::copy(&mut chunk, &mut upload)?;
        Ok(())
    }

    pub(super) fn take(&self, name: &str) -> anyhow::Result<TakenUpload> {
        for upload in self.files()?.iter().filter(|file| has_extension(file, UPLOADED)) {
            self.unpack(upload).context("the archive cannot be unpacked")?;
        }

        let ready = self.path(name, READY);
        let key_file = self.path(name, KEY);
        let file = match File::open(&ready) {
            Err(error) if error.kind() == ErrorKind::NotFound => {
                let key = fs::read_to_string(key_file).ok().context("the file was not uploaded")?;
                return Ok(TakenUpload { key, file: None });
            }
            file => file?,
        };

        // 1C uses the same names in every session, and yesterday's prices may come back.
        let key = Uuid::now_v7().to_string();
        fs::write(key_file, &key)?;
        fs::remove_file(ready)?;
        Ok(TakenUpload { key, file: Some(file) })
    }

    /// Pictures stay packed, and go with the archive.
    fn unpack(&self, upload: &Path) -> anyhow::Result<()> {
        let mut file = File::open(upload)?;
        let mut magic = [0; 2];
        if file.read_exact(&mut magic).is_err() || &magic != b"PK" {
            return Ok(fs::rename(upload, upload.with_extension(READY))?);
        }

        fs::remove_file(upload)?;
        let mut archive = ZipArchive::new(BufReader::new(file))?;
        for index in 0..archive.len() {
            let entry = archive.by_index(index)?;
            let name = String::from_utf8_lossy(entry.name_raw()).into_owned();
            let bytes = entry.size();
            if has_extension(&name, "xml") {
                self.check_room(bytes)?;
                let mut unpacked = tempfile::NamedTempFile::new_in(&self.folder)?;
                // The checksum is verified only by a read at the end.
                ensure!(io::copy(&mut entry.take(bytes + 1), &mut unpacked)? == bytes, "a file has the wrong size");
                unpacked.persist(self.path(&name, READY))?;
            }
        }
        Ok(())
    }

    fn check_room(&self, bytes: u64) -> anyhow::Result<()> {
        let files = self.files()?;
        ensure!(files.len() < FILES_MAX, "limit reached: {FILES_MAX} files in one session");
        let used: u64 = files.iter().filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum();
        ensure!(used.saturating_add(bytes) <= self.bytes_max, "limit reached: the files exceed file_mb_max");
        Ok(())
    }

    fn files(&self) -> io::Result<Vec<PathBuf>> {
        fs::create_dir_all(&self.folder)?;
        fs::read_dir(&self.folder)?.map(|entry| Ok(entry?.path())).collect()
    }

    /// 1C on Linux puts its own temporary folder before a name.
    fn path(&self, name: &str, extension: &str) -> PathBuf {
        let name = name.rsplit(['/', '\\']).next().unwrap_or(name).to_lowercase();
        self.folder.join(format!("{}.{extension}", Uuid::new_v5(&Uuid::NAMESPACE_URL, name.as_bytes())))
    }
}
