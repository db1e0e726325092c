//! Receives a file of customers and runs its rows through the root's writer, for the page and the REST API.

use std::sync::Arc;
use std::time::Duration;

use actix_web::web::{Payload, block};
use domain::mistake;
use futures_util::StreamExt as _;
use migrations::trail::Action;
use tempfile::{NamedTempFile, TempPath};
use tokio::io::AsyncWriteExt as _;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ChangeAccounts;
use web::texts::Words;

use super::{Accounts, by, change, look};
use crate::desk::import::{self, Choices, Entry, FILE_BYTES_MAX, Report, explained};
use crate::desk::notation::Notation;
use crate::desk::words::sentence;
use crate::recovery::AREA;

/// Rows in one turn of the writer: a few milliseconds.
const ROWS_AT_ONCE: usize = 250;
/// The longest pause within an upload.
const CHUNK_DEADLINE: Duration = Duration::from_secs(60);

pub(super) type Importer = Page<ChangeAccounts, Accounts>;

/// Save the body to a file, which is deleted when the last handle is dropped.
pub(super) async fn receive(words: &Words, mut body: Payload) -> Result<Arc<TempPath>, Refusal> {
    let (file, path) = NamedTempFile::new().map_err(Refusal::failed)?.into_parts();
    let (mut file, mut bytes) = (tokio::fs::File::from_std(file), 0);
    let broken_off = || Refusal::bad_request(words.say("import-broken-off"));
    while let Some(chunk) = tokio::time::timeout(CHUNK_DEADLINE, body.next()).await.map_err(|_| broken_off())? {
        let chunk = chunk.map_err(|_| broken_off())?;
        bytes += chunk.len() as u64;
        if bytes > FILE_BYTES_MAX {
            let mistake = mistake!("", "bad-sheet-size", max = FILE_BYTES_MAX >> 20);
            return Err(Refusal::too_large(sentence(explained(words, &mistake))));
        }
        file.write_all(&chunk).await.map_err(Refusal::failed)?;
    }
    file.flush().await.map_err(Refusal::failed)?;
    Ok(Arc::new(path))
}

/// A file that was read and compared with the accounts.
pub(super) struct Checked {
    entries: Vec<Entry>,
    /// Of the reading alone.
    read: Report,
    pub(super) preview: Report,
}

pub(super) async fn check(page: &Importer, file: Arc<TempPath>, choices: Choices) -> Result<Checked, Refusal> {
    let programmes = look(page, |root, _| root.programmes()).await?;
    let notation = Notation::of(&page.site.directory());
    let (entries, read) =
        block(move || import::read(&file, &choices, &programmes, notation)).await.map_err(Refusal::failed)?;
    let mut preview = read.clone();
    for part in entries.chunks(ROWS_AT_ONCE).map(<[Entry]>::to_vec) {
        let compared = look(page, move |root, _| {
            preview.preview(root, &part);
            preview
        });
        preview = compared.await?;
    }
    Ok(Checked { entries, read, preview })
}

impl Checked {
    /// Import the good rows. If this is interrupted, importing the same file again completes it.
    pub(super) async fn apply(self, page: &Importer) -> Result<Report, Refusal> {
        let mut report = self.read;
        for part in self.entries.chunks(ROWS_AT_ONCE).map(<[Entry]>::to_vec) {
            let person = by(page);
            report =
                change(page, Vec::new(), move |root, now| report.apply(root, &part, &person, now).map(|()| report))
                    .await?;
        }
        let counts = format!("new: {}; changed: {}", report.new, report.changed);
        page.trail
            .note(Action::new(AREA, "imported", super::import::PATH).by(&page.visitor.name).with_details(&counts));
        tracing::info!(by = %page.visitor.name, new = report.new, changed = report.changed, "customers were imported");
        Ok(report)
    }
}
