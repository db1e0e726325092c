//! The page Receipt: the logo, the lines above and below the sale, and the width of the paper.

use actix_web::web::Query;
use askama::Template;
use domain::ids::StoreId;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use messages::v1::settings::{ReceiptText, SettingsSection};
use serde::{Deserialize, Serialize};
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Choice, FormError, FormState, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::redirect;

use super::scope::SettingsScope;
use super::{BusinessSettings, OwnerPage, PageQuery, logo, preview};

pub(super) const PATH: &str = "/settings/receipt";
/// The usual rolls, by the number of letters in a line.
const PAPERS: [PaperWidth; 3] = [
    PaperWidth { columns: 32, millimetres: 58 },
    PaperWidth { columns: 42, millimetres: 80 },
    PaperWidth { columns: 48, millimetres: 80 },
];

struct PaperWidth {
    columns: u32,
    millimetres: u32,
}

/// Set-up and the example receipt read these fields too.
#[derive(Serialize, Deserialize)]
pub(crate) struct ReceiptForm {
    /// It is the code of the store whose own receipt is meant, or empty.
    pub(crate) store: String,
    header: String,
    footer: String,
    /// A form without it has no fields of the receipt at all.
    columns: Option<String>,
    logo: String,
    remove_logo: bool,
}

impl ReceiptForm {
    pub(crate) fn of(store: &str, text: &ReceiptText) -> ReceiptForm {
        ReceiptForm {
            store: store.to_owned(),
            header: text.header.clone(),
            footer: text.footer.clone(),
            columns: Some(text.columns.to_string()),
            logo: text.logo.as_ref().map(logo::to_field).unwrap_or_default(),
            remove_logo: false,
        }
    }

    /// Returns `base` with the fields of this form.
    pub(crate) fn text(&self, base: &ReceiptText) -> Result<ReceiptText, ValidationError> {
        let Some(columns) = &self.columns else { return Ok(base.clone()) };
        let is_offered =
            |columns: &u32| *columns == base.columns || PAPERS.iter().any(|paper| paper.columns == *columns);
        let keeps_logo = !self.logo.is_empty() && !self.remove_logo;
        Ok(ReceiptText {
            header: read_note("header", &self.header)?,
            footer: read_note("footer", &self.footer)?,
            columns: columns
                .parse()
                .ok()
                .filter(is_offered)
                .ok_or_else(|| validation_error!("columns", "bad-not-chosen"))?,
            logo: keeps_logo.then(|| logo::from_field(&self.logo)).transpose()?,
            ..base.clone()
        })
    }
}

fn read_note(name: &str, typed: &str) -> Result<String, ValidationError> {
    let lines: Vec<&str> = typed.lines().map(str::trim).collect();
    require!(lines.len() <= ReceiptText::NOTE_LINES_MAX, name, "bad-note-lines", max = ReceiptText::NOTE_LINES_MAX);
    require!(!lines.iter().any(|line| line.contains(char::is_control)), name, "bad-control");
    let note = lines.join("\n");
    let max = ReceiptText::NOTE_CHARS_MAX;
    require!(note.chars().count() <= max, name, "bad-length", max = max);
    Ok(note)
}

/// The usual papers, and the present width if the till settings name another.
pub(crate) fn paper_options(form: &FormState) -> Vec<Choice> {
    let option = |paper: &PaperWidth| {
        let sizes = [("millimetres", paper.millimetres.into()), ("columns", paper.columns.into())];
        choice(paper.columns.to_string(), form.l10n.tr_with("receipt-paper-roll", sizes))
    };
    let mut options: Vec<Choice> = PAPERS.iter().map(option).collect();
    let present = form.read::<ReceiptForm>().columns.unwrap_or_default();
    if options.iter().all(|option| option.value != present) {
        let label = form.l10n.tr_with("receipt-paper-other", [("columns", present.as_str().into())]);
        options.push(choice(present, label));
    }
    options
}

impl BusinessSettings {
    /// The section in force at a store.
    pub(crate) async fn receipt_text(&self, store: Option<&StoreId>) -> Result<ReceiptText, HttpError> {
        Ok(self.section_in_force(store).await?.unwrap_or_default())
    }
}

#[derive(Template)]
#[template(path = "settings_receipt.html")]
struct ReceiptSettingsTemplate<'a> {
    form: &'a FormState,
    scope: &'a SettingsScope,
    has_own_template: bool,
    is_saved: bool,
    preview: String,
}

async fn render(page: &OwnerPage, form: &FormState, scope: &SettingsScope, is_saved: bool) -> HttpResult {
    let has_own_template = page.receipt_text(scope.store.as_ref()).await?.template.is_some();
    let body = ReceiptSettingsTemplate {
        form,
        scope,
        has_own_template,
        is_saved,
        preview: preview::html(page, &page.site, form).await?,
    };
    Ok(form.with_status(page.render_console(&page.tr("receipt-title"), PATH, None, &body)?))
}

pub(super) async fn page(page: OwnerPage, query: Query<PageQuery>) -> HttpResult {
    let scope = SettingsScope::read::<ReceiptText>(&page, PATH, &query.store).await?;
    let text = page.receipt_text(scope.store.as_ref()).await?;
    let mut form = FormState::of(page.l10n, &ReceiptForm::of(&query.store, &text));
    form.stamp_digest(&text);
    render(&page, &form, &scope, query.saved).await
}

pub(super) async fn save(page: OwnerPage, FormBody(sent): FormBody<Lenient<ReceiptForm>>) -> HttpResult {
    let scope = SettingsScope::read::<ReceiptText>(&page, PATH, &sent.store).await?;
    let mut form = FormState::new(page.l10n, sent.pairs);
    match publish(&page, &mut form, scope.store.as_ref()).await {
        Ok(()) => Ok(redirect(&scope.saved_address())),
        Err(error) => render(&page, &form.refused(error), &scope, false).await,
    }
}

async fn publish(page: &OwnerPage, form: &mut FormState, store: Option<&StoreId>) -> Result<(), FormError> {
    let stored = page.receipt_text(store).await?;
    form.require_unchanged(&stored)?;
    if store.is_some() && form.action() == SettingsScope::RESET {
        return Ok(page.tills.put_section(&page.principal, ReceiptText::NAME, store, None).await?);
    }
    Ok(page.put_section(&page.principal, store, &form.read::<ReceiptForm>().text(&stored)?).await?)
}
