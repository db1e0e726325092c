//! The page that imports customers: upload, preview, choice of columns, and apply.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

use actix_web::web::Payload;
use sheets::SheetOptions;
use strum::VariantArray as _;
use tempfile::TempPath;
use uuid::Uuid;
use web::forms::{self, ACTION, FieldKind, Form, FormData, button, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::texts::Localizer;

use super::upload::{ImportPage, check, receive};
use super::{choices, field, field_value, list_section, render};
use crate::desk::import::{CustomerField, CustomerImportReport, ImportChoices, explained};
use crate::desk::words::as_sentence;

pub(super) const PATH: &str = "/accounts/import";
/// Most users whose last upload is kept.
const UPLOADS_MAX: usize = 8;

#[derive(Clone)]
struct Upload {
    /// Changes with each preview, so that a form applies only the one that it showed.
    id: Uuid,
    /// `None` once it is applied.
    file: Option<Arc<TempPath>>,
    choices: ImportChoices,
    report: CustomerImportReport,
}

/// The last upload of each user. A restart forgets them.
#[derive(Clone, Default)]
pub struct PendingUploads {
    by_user: Arc<Mutex<VecDeque<(String, Upload)>>>,
}

fn last_upload(page: &ImportPage) -> Option<Upload> {
    let uploads = page.uploads.by_user.lock().unwrap_or_else(PoisonError::into_inner);
    uploads.iter().find(|(user, _)| *user == page.principal.name).map(|(_, upload)| upload.clone())
}

fn save_upload(page: &ImportPage, file: Option<Arc<TempPath>>, choices: ImportChoices, report: CustomerImportReport) {
    let mut uploads = page.uploads.by_user.lock().unwrap_or_else(PoisonError::into_inner);
    uploads.retain(|(user, _)| *user != page.principal.name);
    uploads.push_front((page.principal.name.clone(), Upload { id: Uuid::now_v7(), file, choices, report }));
    uploads.truncate(UPLOADS_MAX);
}

pub(super) async fn page(page: ImportPage) -> HttpResult {
    draw(&page, Flash::default())
}

fn draw(page: &ImportPage, mut flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut sections = vec![Section::new(l10n.tr("import-file")).note(l10n.tr("import-note"))];
    sections[0].upload = Some("/accounts/import/file".to_owned());
    if let Some(upload) = last_upload(page) {
        let report = &upload.report;
        let is_applied = upload.file.is_none();
        let mut summary = Section::new(l10n.tr(if is_applied { "import-applied" } else { "import-preview" }));
        if let Some(invalid) = &report.failure {
            flash.refusal.get_or_insert(HttpError::against_rules(as_sentence(explained(l10n, invalid))));
        } else {
            summary.facts = report.summary(l10n);
        }
        if !is_applied {
            summary.forms.push(columns_form(l10n, &upload));
            if report.new + report.changed > 0 {
                summary.forms.push(apply_form(l10n, &upload));
            }
        }
        sections.push(summary);

        for (title, table) in
            [("import-bad-list", report.bad_table(l10n)), ("import-changes", report.changes_table(l10n))]
        {
            if !table.rows.is_empty() {
                sections.push(list_section(l10n, title, &table, "none"));
            }
        }
    }
    render(page, &l10n.tr("import-title"), PageLayout { flash, tab: PATH, sections, ..PageLayout::default() })
}

fn columns_form(l10n: &Localizer, Upload { id, choices: chosen, report, .. }: &Upload) -> Form {
    let known = CustomerField::VARIANTS.iter().map(|field| (field.name().to_owned(), l10n.word(field.name())));
    let kind = choices([(String::new(), l10n.tr("import-ignore"))].into_iter().chain(known));
    let columns = report.columns.iter().enumerate().map(|(index, (name, field))| {
        forms::Field::new(format!("column{index}"), name, kind.clone())
            .optional()
            .with(field.map_or("", CustomerField::name))
    });

    let options = [
        ("programme", "field-programme", chosen.programme.map(|asset| asset.to_string())),
        ("encoding", "import-encoding", chosen.options.encoding.clone()),
        ("sheet", "import-sheet", chosen.options.sheet.clone()),
    ];
    let options = options.map(|(name, label, value)| {
        field(l10n, name, label, FieldKind::Text).optional().with(value.unwrap_or_default())
    });
    Form::post(l10n.tr("import-columns"), PATH, vec![button("preview", l10n.tr("import-again"))])
        .hidden("id", id.to_string())
        .fields(columns.chain(options).collect())
}

fn apply_form(l10n: &Localizer, upload: &Upload) -> Form {
    let label = if upload.report.bad_rows > 0 { "import-apply-good" } else { "import-apply" };
    Form::post("", PATH, vec![button("apply", l10n.tr(label)).asks(l10n.tr("import-sure"))])
        .hidden("id", upload.id.to_string())
}

/// The page's script sends the file, and shows a refusal or follows the redirect.
pub(super) async fn upload(page: ImportPage, body: Payload) -> HttpResult {
    let file = receive(&page.l10n, body).await.map_err(HttpError::as_json)?;
    preview(&page, file, ImportChoices::default()).await.map_err(HttpError::as_json)?;
    Ok(redirect(PATH))
}

async fn preview(page: &ImportPage, file: Arc<TempPath>, choices: ImportChoices) -> Result<(), HttpError> {
    let report = check(page, file.clone(), choices.clone()).await?.preview;
    save_upload(page, Some(file), choices, report);
    Ok(())
}

pub(super) async fn submit(page: ImportPage, sent: web::body::FormBody<FormData>) -> HttpResult {
    match preview_or_apply(&page, &sent).await {
        Ok(()) => Ok(redirect(PATH)),
        Err(refusal) => draw(&page, Flash::refused(refusal, sent.into_inner())),
    }
}

async fn preview_or_apply(page: &ImportPage, sent: &FormData) -> Result<(), HttpError> {
    let upload = last_upload(page).filter(|upload| upload.id.to_string() == text(sent, "id"));
    let Some(Upload { file: Some(file), choices, report, .. }) = upload else {
        return Err(HttpError::conflict(page.tr("import-gone")));
    };
    if text(sent, ACTION) != "apply" {
        return preview(page, file, parse_choices(&page.l10n, sent, &choices.options, &report)?).await;
    }

    let checked = check(page, file.clone(), choices.clone()).await?;
    if checked.preview != report {
        save_upload(page, Some(file), choices, checked.preview);
        return Err(HttpError::conflict(page.tr("import-stale")));
    }
    save_upload(page, None, choices, checked.apply(page).await?);
    Ok(())
}

fn parse_choices(
    l10n: &Localizer,
    sent: &FormData,
    before: &SheetOptions,
    report: &CustomerImportReport,
) -> Result<ImportChoices, HttpError> {
    let programme = field_value(sent, "programme").map(str::parse).transpose();
    let programme = programme.map_err(|_| HttpError::against_rules(l10n.tr("refused-programme")))?;
    let encoding = field_value(sent, "encoding").map(str::to_owned);
    let sheet = field_value(sent, "sheet").map(str::to_owned);
    let options = SheetOptions { encoding, sheet };

    // Another encoding or worksheet has other names in its header.
    let mut mapping = Vec::new();
    if options == *before {
        for (index, (name, _)) in report.columns.iter().enumerate() {
            mapping.push((name.clone(), text(sent, &format!("column{index}")).to_owned()));
        }
    }
    Ok(ImportChoices { options, mapping, programme })
}
