//! Receives a file of customers and runs its rows through the root's writer, for the page and the REST API.

use std::sync::Arc;
use std::time::Duration;

use actix_web::web::{Payload, block};
use db::trail::TrailAction;
use domain::validation_error;
use futures_util::StreamExt as _;
use tempfile::{NamedTempFile, TempPath};
use tokio::io::AsyncWriteExt as _;
use web::http_error::HttpError;
use web::page::Page;
use web::texts::Localizer;

use super::{AccountsState, change, operator_of, query_root};
use crate::desk::import::{self, CustomerEntry, CustomerImportReport, FILE_BYTES_MAX, ImportChoices, explained};
use crate::desk::notation::Notation;
use crate::desk::words::as_sentence;
use crate::recovery::AREA;
use crate::rights::ChangeAccounts;

/// Rows in one turn of the writer: a few milliseconds.
const ROWS_AT_ONCE: usize = 250;
/// The longest pause within an upload.
const CHUNK_DEADLINE: Duration = Duration::from_secs(60);

pub(super) type ImportPage = Page<ChangeAccounts, AccountsState>;

/// Save the body to a file, which is deleted when the last handle is dropped.
pub(super) async fn receive(l10n: &Localizer, mut body: Payload) -> Result<Arc<TempPath>, HttpError> {
    let (file, path) = NamedTempFile::new().map_err(HttpError::internal)?.into_parts();
    let mut file = tokio::fs::File::from_std(file);
    let mut bytes = 0;
    let broken_off = || HttpError::bad_request(l10n.tr("import-broken-off"));
    while let Some(chunk) = tokio::time::timeout(CHUNK_DEADLINE, body.next()).await.map_err(|_| broken_off())? {
        let chunk = chunk.map_err(|_| broken_off())?;
        bytes += chunk.len() as u64;
        if bytes > FILE_BYTES_MAX {
            let invalid = validation_error!("", "bad-sheet-size", max = FILE_BYTES_MAX >> 20);
            return Err(HttpError::too_large(as_sentence(explained(l10n, &invalid))));
        }
        file.write_all(&chunk).await.map_err(HttpError::internal)?;
    }
    file.flush().await.map_err(HttpError::internal)?;
    Ok(Arc::new(path))
}

/// A file that was read and compared with the accounts.
pub(super) struct CheckedFile {
    entries: Vec<CustomerEntry>,
    /// This report covers only the reading of the file.
    read: CustomerImportReport,
    pub(super) preview: CustomerImportReport,
}

pub(super) async fn check(
    page: &ImportPage,
    file: Arc<TempPath>,
    choices: ImportChoices,
) -> Result<CheckedFile, HttpError> {
    let programmes = query_root(page, |root, _| root.programmes()).await?;
    let notation = Notation::of(&page.site.directory());
    let (entries, read) =
        block(move || import::read(&file, &choices, &programmes, notation)).await.map_err(HttpError::internal)?;

    let mut preview = read.clone();
    for part in entries.chunks(ROWS_AT_ONCE).map(<[CustomerEntry]>::to_vec) {
        let compared = query_root(page, move |root, _| {
            preview.preview(root, &part);
            preview
        });
        preview = compared.await?;
    }
    Ok(CheckedFile { entries, read, preview })
}

impl CheckedFile {
    /// Import the good rows. If this is interrupted, importing the same file again completes it.
    pub(super) async fn apply(self, page: &ImportPage) -> Result<CustomerImportReport, HttpError> {
        let mut report = self.read;
        for part in self.entries.chunks(ROWS_AT_ONCE).map(<[CustomerEntry]>::to_vec) {
            let person = operator_of(page);
            report =
                change(page, Vec::new(), move |root, now| report.apply(root, &part, &person, now).map(|()| report))
                    .await?;
        }

        let counts = format!("new: {}; changed: {}", report.new, report.changed);
        page.trail.note(
            TrailAction::new(AREA, "imported", super::import::PATH).by(&page.principal.name).with_details(&counts),
        );
        tracing::info!(by = %page.principal.name, new = report.new, changed = report.changed, "customers were imported");
        Ok(report)
    }
}
