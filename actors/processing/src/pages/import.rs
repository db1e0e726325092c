//! The page that imports customers: upload, preview, choice of columns, and apply.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

use actix_web::web::Payload;
use sheets::Options;
use strum::VariantArray as _;
use tempfile::TempPath;
use uuid::Uuid;
use web::forms::{self, ACTION, Filled, Form, Kind, button, text};
use web::refusal::Refusal;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::upload::{Importer, check, receive};
use super::{Answer, choices, draw, field, given, list};
use crate::desk::import::{Choices, Field, Report, explained};
use crate::desk::words::sentence;

pub(super) const PATH: &str = "/accounts/import";
/// Most users whose last upload is kept.
const UPLOADS_MAX: usize = 8;

#[derive(Clone)]
struct Upload {
    /// Changes with each preview, so that a form applies only the one that it showed.
    id: Uuid,
    /// `None` once it is applied.
    file: Option<Arc<TempPath>>,
    choices: Choices,
    report: Report,
}

/// The last upload of each user. A restart forgets them.
#[derive(Clone, Default)]
pub struct Uploads(Arc<Mutex<VecDeque<(String, Upload)>>>);

fn last_upload(page: &Importer) -> Option<Upload> {
    let all = page.uploads.0.lock().unwrap_or_else(PoisonError::into_inner);
    all.iter().find(|(user, _)| *user == page.visitor.name).map(|(_, upload)| upload.clone())
}

fn keep(page: &Importer, file: Option<Arc<TempPath>>, choices: Choices, report: Report) {
    let mut all = page.uploads.0.lock().unwrap_or_else(PoisonError::into_inner);
    all.retain(|(user, _)| *user != page.visitor.name);
    all.push_front((page.visitor.name.clone(), Upload { id: Uuid::now_v7(), file, choices, report }));
    all.truncate(UPLOADS_MAX);
}

pub(super) async fn page(page: Importer) -> Answer {
    shown(&page, Told::default())
}

fn shown(page: &Importer, mut told: Told) -> Answer {
    let words = &page.words;
    let mut sections = vec![Section::new(words.say("import-file")).note(words.say("import-note"))];
    sections[0].upload = Some("/accounts/import/file".to_owned());
    if let Some(upload) = last_upload(page) {
        let (report, is_applied) = (&upload.report, upload.file.is_none());
        let mut summary = Section::new(words.say(if is_applied { "import-applied" } else { "import-preview" }));
        if let Some(mistake) = &report.failure {
            told.refusal.get_or_insert(Refusal::against_rules(sentence(explained(words, mistake))));
        } else {
            summary.facts = report.summary(words);
        }
        if !is_applied {
            summary.forms.push(columns_form(words, &upload));
            summary.forms.extend((report.new + report.changed > 0).then(|| apply_form(words, &upload)));
        }
        sections.push(summary);
        for (title, table) in
            [("import-bad-list", report.bad_table(words)), ("import-changes", report.changes_table(words))]
        {
            sections.extend((!table.rows.is_empty()).then(|| list(words, title, &table, "none")));
        }
    }
    draw(page, &words.say("import-title"), Sheet { told, tab: PATH, sections, ..Sheet::default() })
}

fn columns_form(words: &Words, Upload { id, choices: chosen, report, .. }: &Upload) -> Form {
    let known = Field::VARIANTS.iter().map(|field| (field.name().to_owned(), words.word(field.name())));
    let kind = choices([(String::new(), words.say("import-ignore"))].into_iter().chain(known));
    let columns = report.columns.iter().enumerate().map(|(at, (name, field))| {
        forms::Field::new(format!("column{at}"), name, kind.clone()).optional().with(field.map_or("", Field::name))
    });
    let options = [
        ("programme", "field-programme", chosen.programme.map(|asset| asset.to_string())),
        ("encoding", "import-encoding", chosen.options.encoding.clone()),
        ("sheet", "import-sheet", chosen.options.sheet.clone()),
    ];
    let options = options
        .map(|(name, label, value)| field(words, name, label, Kind::Text).optional().with(value.unwrap_or_default()));
    Form::post(words.say("import-columns"), PATH, vec![button("preview", words.say("import-again"))])
        .hidden("id", id.to_string())
        .fields(columns.chain(options).collect())
}

fn apply_form(words: &Words, upload: &Upload) -> Form {
    let label = if upload.report.bad_rows > 0 { "import-apply-good" } else { "import-apply" };
    Form::post("", PATH, vec![button("apply", words.say(label)).asks(words.say("import-sure"))])
        .hidden("id", upload.id.to_string())
}

/// The page's script sends the file, and shows a refusal or follows the redirect.
pub(super) async fn upload(page: Importer, body: Payload) -> Answer {
    let file = receive(&page.words, body).await.map_err(Refusal::as_json)?;
    preview(&page, file, Choices::default()).await.map_err(Refusal::as_json)?;
    Ok(seen_at(PATH))
}

async fn preview(page: &Importer, file: Arc<TempPath>, choices: Choices) -> Result<(), Refusal> {
    let report = check(page, file.clone(), choices.clone()).await?.preview;
    keep(page, Some(file), choices, report);
    Ok(())
}

pub(super) async fn submit(page: Importer, sent: web::body::Form<Filled>) -> Answer {
    match act(&page, &sent).await {
        Ok(()) => Ok(seen_at(PATH)),
        Err(refusal) => shown(&page, Told::refused(refusal, sent.into_inner())),
    }
}

async fn act(page: &Importer, sent: &Filled) -> Result<(), Refusal> {
    let upload = last_upload(page).filter(|upload| upload.id.to_string() == text(sent, "id"));
    let Some(Upload { file: Some(file), choices, report, .. }) = upload else {
        return Err(Refusal::conflict(page.say("import-gone")));
    };
    if text(sent, ACTION) != "apply" {
        return preview(page, file, chosen(&page.words, sent, &choices.options, &report)?).await;
    }
    let checked = check(page, file.clone(), choices.clone()).await?;
    if checked.preview != report {
        keep(page, Some(file), choices, checked.preview);
        return Err(Refusal::conflict(page.say("import-stale")));
    }
    keep(page, None, choices, checked.apply(page).await?);
    Ok(())
}

fn chosen(words: &Words, sent: &Filled, before: &Options, report: &Report) -> Result<Choices, Refusal> {
    let programme = given(sent, "programme").map(str::parse).transpose();
    let programme = programme.map_err(|_| Refusal::against_rules(words.say("refused-programme")))?;
    let [encoding, sheet] = ["encoding", "sheet"].map(|name| given(sent, name).map(str::to_owned));
    let options = Options { encoding, sheet };
    // Another encoding or worksheet has other names in its header.
    let columns = report.columns.iter().enumerate().filter(|_| options == *before);
    let mapping =
        columns.map(|(at, (name, _))| (name.clone(), text(sent, &format!("column{at}")).to_owned())).collect();
    Ok(Choices { options, mapping, programme })
}
