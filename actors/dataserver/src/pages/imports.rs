//! The import page: file upload and live progress.

use std::path::PathBuf;
use std::time::Duration;

use actix_web::HttpResponse;
use actix_web::web::{Payload, Query};
use askama::Template;
use domain::item::FIELDS;
use futures_util::StreamExt;
use serde::Deserialize;
use tokio::fs::File;
use tokio::io::AsyncWriteExt;
use uuid::Uuid;
use web::live::Fragment;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ChangeCatalogue;
use web::texts::Words;

use super::changes::answered;
use super::{Answer, Catalogue, catalogue};
use crate::requests::{ImportItems, ImportPhase, ImportView};

pub const PATH: &str = "/catalogue/import";
pub const LIVE: &str = "/live/import";
/// Largest file, in bytes: a million items of about 200 bytes.
const FILE_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// File names are cut to this length in messages.
const NAME_CHARS_MAX: usize = 80;
const DEFAULT_NAME: &str = "items.csv";

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Asked {
    name: String,
    skip_bad: bool,
}

/// An uploaded file, deleted on drop. An import that has it open can still read it.
struct Upload {
    path: PathBuf,
}

impl Drop for Upload {
    fn drop(&mut self) {
        if let Err(error) = std::fs::remove_file(&self.path) {
            tracing::warn!(path = %self.path.display(), error = %error, "an imported file was not removed");
        }
    }
}

async fn store(catalogue: &Catalogue, words: &Words, mut body: Payload) -> Result<Upload, Refusal> {
    let failed = |error: std::io::Error| Refusal::failed(format!("upload not stored: {error}"));
    let upload = Upload { path: catalogue.data.join(format!("import-{}.csv", Uuid::now_v7())) };
    let mut file = File::create(&upload.path).await.map_err(failed)?;
    let mut bytes = 0_u64;
    while let Some(chunk) = body.next().await {
        let broken_off = |why: String| Refusal::bad_request(words.with("import-broken-off", [("why", why.into())]));
        let chunk = chunk.map_err(|error| broken_off(error.to_string()))?;
        bytes += chunk.len() as u64;
        if bytes > FILE_BYTES_MAX {
            let limit = FILE_BYTES_MAX / (1024 * 1024);
            return Err(Refusal::too_large(words.with("import-too-large", [("limit", limit.into())])));
        }
        file.write_all(&chunk).await.map_err(failed)?;
    }
    file.flush().await.map_err(failed)?;
    if bytes == 0 {
        return Err(Refusal::bad_request(words.say("import-empty")));
    }
    Ok(upload)
}

/// Save the upload and start importing it.
pub(super) async fn begin(catalogue: &Catalogue, words: &Words, asked: &Asked, body: Payload) -> Result<(), Refusal> {
    let upload = store(catalogue, words, body).await?;
    let name: String = asked.name.chars().filter(|c| !c.is_control()).take(NAME_CHARS_MAX).collect();
    let name = if name.trim().is_empty() { DEFAULT_NAME.to_owned() } else { name };
    let import = ImportItems { file: upload.path.clone(), name, skip_bad: asked.skip_bad };
    answered(words, catalogue.change.import_items.ask(import).await)
}

/// Wait up to `patience` for the import to end, and return its state.
pub(super) async fn ended(catalogue: &Catalogue, patience: Duration) -> ImportView {
    let mut imports = catalogue.imports.clone();
    tokio::time::timeout(patience, imports.wait_for(|view| !view.phase.is_running())).await.ok();
    imports.borrow().clone()
}

#[derive(Template)]
#[template(path = "import.html")]
struct Body<'a> {
    words: &'a Words,
    /// The names of the required columns, and of the optional ones.
    columns: [String; 2],
    progress: String,
}

#[derive(Template)]
#[template(path = "import_progress.html")]
struct Progress {
    /// The CSS class of the sentence.
    tone: &'static str,
    sentence: String,
    addition: Option<String>,
    /// Set while the import runs.
    percent: Option<u64>,
    bad: Vec<String>,
    more_bad: Option<String>,
}

fn fragments(words: &Words, view: &ImportView) -> Vec<Fragment> {
    let name = ("name", view.name.as_str().into());
    let (rows, bad) = (("rows", words.count(view.rows).into()), ("bad", words.count(view.bad_rows).into()));
    let (tone, sentence, addition) = match view.phase {
        ImportPhase::None => ("quiet", words.say("import-none"), None),
        ImportPhase::Checking | ImportPhase::Applying => ("", words.with("import-running", [name, rows]), None),
        ImportPhase::Refused => ("refusal", words.with("import-refused", [name, rows, bad]), None),
        ImportPhase::Failed => ("refusal", words.with("import-failed", [name]), view.failure.clone()),
        ImportPhase::Done => {
            let changed = ("changed", words.count(view.changed).into());
            let unchanged = ("unchanged", words.count(view.unchanged).into());
            let left_out = (view.bad_rows > 0).then(|| words.with("import-left-out", [bad]));
            ("done", words.with("import-done", [name, changed, unchanged]), left_out)
        }
    };
    let percent = (view.bytes_done * 100).checked_div(view.bytes_total).unwrap_or(0).min(100);
    let more_bad = view.bad_rows.saturating_sub(view.bad.len() as u64);
    let progress = Progress {
        tone,
        sentence,
        addition,
        percent: view.phase.is_running().then_some(percent),
        bad: view.bad.iter().map(|row| row.said(words)).collect(),
        more_bad: (more_bad > 0).then(|| words.with("import-more-bad", [("n", words.count(more_bad).into())])),
    };
    vec![Fragment { name: "import", html: progress.render().unwrap_or_default() }]
}

pub async fn page(page: Page<ChangeCatalogue, Catalogue>) -> Answer {
    let view = page.imports.borrow().clone();
    let progress = fragments(&page.words, &view).pop().map(|fragment| fragment.html).unwrap_or_default();
    let columns = [true, false].map(|needed| {
        let fields = FIELDS.iter().filter(|field| field.needed == needed);
        fields.flat_map(|field| field.columns()).copied().collect::<Vec<_>>().join(", ")
    });
    page.draw_live(&page.say("import-title"), catalogue::PATH, LIVE, &Body { words: &page.words, columns, progress })
}

pub async fn upload(page: Page<ChangeCatalogue, Catalogue>, asked: Query<Asked>, body: Payload) -> Answer {
    // The page's script sends the file and shows the sentence.
    begin(&page, &page.words, &asked, body).await.map_err(Refusal::as_json)?;
    Ok(HttpResponse::Accepted().finish())
}

pub async fn live(page: Page<ChangeCatalogue, Catalogue>) -> Answer {
    page.stream(page.imports.clone(), fragments)
}
