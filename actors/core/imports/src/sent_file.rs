//! The bytes of an upload, in memory or on disk.

use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use actix_web::HttpRequest;
use actix_web::web::Payload;
use futures_util::StreamExt;
use sheets::FILE_BYTES_MAX;
use tokio::io::AsyncWriteExt;
use web::http_error::HttpError;
use web::routes::announces_more_than;
use web::texts::Localizer;

/// An upload that sends nothing for this long is given up.
const SILENCE_MAX: Duration = Duration::from_secs(60);

/// Clones of a file on disk share their position, so only one of them may be read at a time.
#[derive(Clone, Debug)]
pub enum SentFile {
    InMemory(Vec<u8>),
    OnDisk(Arc<File>),
}

impl From<File> for SentFile {
    fn from(file: File) -> SentFile {
        SentFile::OnDisk(Arc::new(file))
    }
}

impl SentFile {
    /// Saves the body of a request in `folder`, as a file without a name.
    ///
    /// # Errors
    /// It is empty, larger than [`FILE_BYTES_MAX`], or breaks off.
    pub async fn receive(
        l10n: &Localizer,
        folder: &Path,
        request: &HttpRequest,
        mut body: Payload,
    ) -> Result<SentFile, HttpError> {
        let l10n = l10n.with_texts(&crate::TEXTS);
        let too_large =
            || HttpError::too_large(l10n.tr_with("import-too-large", [("limit", (FILE_BYTES_MAX >> 20).into())]));
        if announces_more_than(request, FILE_BYTES_MAX) {
            return Err(too_large());
        }

        let failed = |error: io::Error| HttpError::internal(format!("upload not stored: {error}"));
        let broken_off = |why: String| HttpError::bad_request(l10n.tr_with("import-broken-off", [("why", why.into())]));
        let mut file = tokio::fs::File::from_std(tempfile::tempfile_in(folder).map_err(failed)?);
        let mut bytes = 0;
        while let Some(chunk) =
            tokio::time::timeout(SILENCE_MAX, body.next()).await.map_err(|error| broken_off(error.to_string()))?
        {
            let chunk = chunk.map_err(|error| broken_off(error.to_string()))?;
            bytes += chunk.len() as u64;
            if bytes > FILE_BYTES_MAX {
                return Err(too_large());
            }
            file.write_all(&chunk).await.map_err(failed)?;
        }
        file.flush().await.map_err(failed)?;
        if bytes == 0 {
            return Err(HttpError::bad_request(l10n.tr("import-empty")));
        }
        Ok(file.into_std().await.into())
    }

    /// Returns a handle that stands at the first byte. It blocks.
    pub fn open(&self) -> io::Result<File> {
        let mut file = match self {
            SentFile::OnDisk(file) => file.try_clone()?,
            SentFile::InMemory(bytes) => {
                let mut file = tempfile::tempfile()?;
                file.write_all(bytes)?;
                file
            }
        };
        file.rewind()?;
        Ok(file)
    }

    /// It blocks.
    pub fn into_bytes(self) -> io::Result<Vec<u8>> {
        if let SentFile::InMemory(bytes) = self {
            return Ok(bytes);
        }
        let mut bytes = Vec::new();
        self.open()?.read_to_end(&mut bytes)?;
        Ok(bytes)
    }
}
