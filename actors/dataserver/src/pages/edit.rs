//! Shared by the edit pages: the form template, stale forms, and fields whose labels are looked up by name.

use askama::Template;
use web::components::PageLink;
use web::forms::lenient::{self, EditAction, PressedButton};
use web::forms::{self, Choice, Field, FieldKind, FormData, choice, stale};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::texts::Localizer;

use super::CatalogueState;

/// A vertical form with a save button, and optionally a remove button that asks for confirmation.
#[derive(Template)]
#[template(path = "edit.html")]
pub(super) struct EditForm<'a> {
    pub(super) l10n: &'a Localizer,
    pub(super) refusal: Option<&'a HttpError>,
    /// The price that the refusal asks about.
    pub(super) to_confirm: Option<String>,
    pub(super) note: String,
    pub(super) action: String,
    pub(super) hidden: HiddenInput,
    /// They are already rendered as HTML.
    pub(super) fields: String,
    pub(super) may_change: bool,
    pub(super) remove: Option<RemoveButton>,
    pub(super) back: PageLink,
}

pub(super) struct HiddenInput {
    pub(super) name: &'static str,
    pub(super) value: String,
}

pub(super) struct RemoveButton {
    pub(super) label: String,
    pub(super) confirmation: String,
}

impl EditForm<'_> {
    fn refused(&self) -> Option<String> {
        self.refusal.map(|refusal| refusal.message(self.l10n))
    }
}

/// Draw the page, with the refusal's HTTP status if there is one.
pub(super) fn respond<R>(
    page: &Page<R, CatalogueState>,
    title: &str,
    menu_path: &str,
    body: &impl Template,
    refusal: Option<&HttpError>,
) -> HttpResult {
    match refusal {
        Some(refusal) => page.render_refused(title, menu_path, body, refusal),
        None => page.render(title, menu_path, body),
    }
}

/// Refuses a form that is older than its record, and brings `form_data` up to date for another try. `current` is
/// `None` if the record is gone; the form then becomes one that adds it.
pub(super) fn require_fresh(
    l10n: &Localizer,
    fields: &[Field],
    current: Option<&serde_json::Value>,
    form_data: &mut FormData,
) -> Result<(), HttpError> {
    match current {
        Some(current) => {
            let Some(flash) = stale::check(l10n, fields, &forms::fill(fields, current), form_data) else {
                return Ok(());
            };
            *form_data = flash.form_data;
            flash.refusal.map_or(Ok(()), Err)
        }
        None if stale::is_stamped(form_data)
            && lenient::read::<PressedButton<EditAction>>(form_data).action == EditAction::Save =>
        {
            form_data.retain(|(name, _)| name != stale::SEEN && name != "is_new");
            form_data.push(("is_new".to_owned(), "true".to_owned()));
            Err(HttpError::conflict(l10n.tr("edit-removed")))
        }
        None => Ok(()),
    }
}

/// The form of a stored record, as it is first shown.
pub(super) fn initial_form_data(fields: &[Field], record: &serde_json::Value) -> FormData {
    stale::stamped(fields, forms::fill(fields, record))
}

/// A field whose label is the text "FORM-NAME", and whose help is "FORM-NAME-help", if there is one.
pub(super) fn field(l10n: &Localizer, form: &str, name: &str, kind: FieldKind) -> Field {
    let key = format!("{form}-{name}").replace('_', "-");
    let field = Field::new(name, l10n.tr(&key), kind);
    match l10n.find(&format!("{key}-help")) {
        Some(help) => field.help(help),
        None => field,
    }
}

/// Options with translated labels.
pub(super) fn choices(l10n: &Localizer, values: impl IntoIterator<Item = &'static str>) -> Vec<Choice> {
    values.into_iter().map(|value| choice(value, l10n.word(value))).collect()
}
