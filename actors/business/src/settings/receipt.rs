//! The page Receipt: the logo, the lines above and below the sale, and the width of the paper.

use actix_web::web::Query;
use askama::Template;
use domain::ids::StoreId;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use messages::v1::settings::{ReceiptText, SettingsSection};
use web::body::FormBody;
use web::forms::{Choice, FormData, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::redirect;

use super::form::{FormError, FormState};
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

/// The fields of a receipt within a form.
impl FormState {
    pub(crate) fn fill_receipt(&mut self, text: &ReceiptText) {
        self.set("header", &text.header);
        self.set("footer", &text.footer);
        self.set("columns", text.columns.to_string());
        self.set("logo", text.logo.as_ref().map(logo::to_field).unwrap_or_default());
    }

    /// `base` with the fields of this form, if it has them.
    pub(crate) fn read_receipt(&self, base: &ReceiptText) -> Result<ReceiptText, ValidationError> {
        if !self.has("columns") {
            return Ok(base.clone());
        }
        let columns = self.value("columns").parse().ok();
        let columns =
            columns.filter(|columns| *columns == base.columns || PAPERS.iter().any(|paper| paper.columns == *columns));
        let keeps_logo = !self.value("logo").is_empty() && !self.is_checked("remove_logo");
        Ok(ReceiptText {
            header: self.read_note("header")?,
            footer: self.read_note("footer")?,
            columns: columns.ok_or_else(|| validation_error!("columns", "bad-not-chosen"))?,
            logo: keeps_logo.then(|| logo::from_field(self.value("logo"))).transpose()?,
            ..base.clone()
        })
    }

    fn read_note(&self, name: &str) -> Result<String, ValidationError> {
        let lines: Vec<&str> = self.value(name).lines().map(str::trim).collect();
        require!(lines.len() <= ReceiptText::NOTE_LINES_MAX, name, "bad-note-lines", max = ReceiptText::NOTE_LINES_MAX);
        require!(!lines.iter().any(|line| line.contains(char::is_control)), name, "bad-control");
        let note = lines.join("\n");
        let max = ReceiptText::NOTE_CHARS_MAX;
        require!(note.chars().count() <= max, name, "bad-length", max = max);
        Ok(note)
    }

    /// The usual papers, and the present width if the till settings name another.
    pub(crate) fn paper_options(&self) -> Vec<Choice> {
        let option = |paper: &PaperWidth| {
            let sizes = [("millimetres", paper.millimetres.into()), ("columns", paper.columns.into())];
            choice(paper.columns.to_string(), self.l10n.tr_with("receipt-paper-roll", sizes))
        };
        let mut options: Vec<Choice> = PAPERS.iter().map(option).collect();
        let present = self.value("columns");
        if options.iter().all(|option| option.value != present) {
            let label = self.l10n.tr_with("receipt-paper-other", [("columns", present.into())]);
            options.push(choice(present, label));
        }
        options
    }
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
    let mut form = FormState::new(page.l10n, vec![("store".to_owned(), query.store.clone())]);
    form.fill_receipt(&text);
    form.stamp(&text);
    render(&page, &form, &scope, query.saved).await
}

pub(super) async fn save(page: OwnerPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let mut form = FormState::new(page.l10n, sent);
    let scope = SettingsScope::read::<ReceiptText>(&page, PATH, form.value("store")).await?;
    match publish(&page, &mut form, scope.store.as_ref()).await {
        Ok(()) => Ok(redirect(&scope.saved_address())),
        Err(error) => render(&page, &FormState { error: Some(error), ..form }, &scope, false).await,
    }
}

async fn publish(page: &OwnerPage, form: &mut FormState, store: Option<&StoreId>) -> Result<(), FormError> {
    let stored = page.receipt_text(store).await?;
    form.require_fresh(&stored)?;
    if store.is_some() && form.action() == SettingsScope::RESET {
        return Ok(page.tills.put_section(&page.principal, ReceiptText::NAME, store, None).await?);
    }
    Ok(page.put_section(&page.principal, store, &form.read_receipt(&stored)?).await?)
}
