//! A form of the owner's pages between two requests: what was typed, and what is wrong with it.

use actix_web::HttpResponse;
use actix_web::http::StatusCode;
use domain::validation::ValidationError;
use serde::Serialize;
use web::forms::{self, Choice, FormData, choice, stale};
use web::http_error::HttpError;
use web::texts::Localizer;

use crate::controls::{FormControl, as_sentence};
use crate::records::RecordError;

/// Why a form was not saved.
#[derive(Debug)]
pub(crate) enum FormError {
    /// It is explained under the field that it names.
    Field(ValidationError),
    /// It is explained above the form.
    Refused(HttpError),
}

impl From<ValidationError> for FormError {
    fn from(invalid: ValidationError) -> FormError {
        FormError::Field(invalid)
    }
}

impl From<HttpError> for FormError {
    fn from(refusal: HttpError) -> FormError {
        FormError::Refused(refusal)
    }
}

impl From<RecordError> for FormError {
    fn from(error: RecordError) -> FormError {
        match error {
            RecordError::Invalid(invalid) => FormError::Field(invalid),
            RecordError::Database(error) => FormError::Refused(HttpError::internal(error)),
        }
    }
}

pub(crate) struct FormState {
    pub l10n: Localizer,
    pub values: FormData,
    pub error: Option<FormError>,
}

impl FormState {
    pub(crate) fn new(l10n: Localizer, values: FormData) -> FormState {
        FormState { l10n, values, error: None }
    }

    /// The text of a field without spaces at its ends; empty if the form has no such field.
    pub(crate) fn value(&self, name: &str) -> &str {
        forms::text(&self.values, name)
    }

    /// Whether the form has this field at all. Pages share code, but each shows only some of the fields.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.values.iter().any(|(known, _)| known == name)
    }

    pub(crate) fn is_checked(&self, name: &str) -> bool {
        self.value(name) == "true"
    }

    /// The value of the button that was pressed.
    pub(crate) fn action(&self) -> &str {
        self.value(forms::ACTION)
    }

    pub(crate) fn set(&mut self, name: &str, value: impl Into<String>) {
        self.values.retain(|(known, _)| known != name);
        self.values.push((name.to_owned(), value.into()));
    }

    /// The sentence that stands under this field.
    pub(crate) fn error_of(&self, name: &str) -> Option<String> {
        match &self.error {
            Some(FormError::Field(invalid)) if invalid.field == name => Some(as_sentence(&self.l10n, invalid)),
            _ => None,
        }
    }

    /// The sentence above the form. It also repeats a field's, which may be folded away or off the screen.
    pub(crate) fn notice(&self) -> Option<String> {
        self.error.as_ref().map(|error| match error {
            FormError::Field(invalid) => {
                self.l10n.tr_with("form-not-saved", [("why", as_sentence(&self.l10n, invalid).into())])
            }
            FormError::Refused(refusal) => refusal.message(&self.l10n),
        })
    }

    fn control(&self, name: &str, label: &str) -> FormControl {
        FormControl { error: self.error_of(name), ..FormControl::new(name, self.l10n.tr(label), &self.values) }
    }

    /// `label` is the key of a text, here and in the other controls.
    pub(crate) fn required_text(&self, name: &str, label: &str) -> FormControl {
        FormControl { is_required: true, ..self.control(name, label) }
    }

    pub(crate) fn optional_text(&self, name: &str, label: &str) -> FormControl {
        FormControl { aside: self.l10n.tr("field-optional"), ..self.control(name, label) }
    }

    pub(crate) fn optional_lines(&self, name: &str, label: &str) -> FormControl {
        FormControl { is_multiline: true, ..self.optional_text(name, label) }
    }

    pub(crate) fn select(&self, name: &str, label: &str, choices: Vec<Choice>) -> FormControl {
        self.required_text(name, label).among(self.until_chosen(name, choices))
    }

    /// The choices of a list, after "Choose…" while it has no value.
    pub(crate) fn until_chosen(&self, name: &str, choices: Vec<Choice>) -> Vec<Choice> {
        let prompt = self.value(name).is_empty().then(|| choice("", self.l10n.tr("field-choose")));
        prompt.into_iter().chain(choices).collect()
    }

    /// Gives the page the status of the form's error.
    pub(crate) fn with_status(&self, mut page: HttpResponse) -> HttpResponse {
        *page.status_mut() = match &self.error {
            None => StatusCode::OK,
            Some(FormError::Field(_)) => StatusCode::UNPROCESSABLE_ENTITY,
            Some(FormError::Refused(refusal)) => refusal.status(),
        };
        page
    }

    /// Remembers in the form what was stored when it was opened.
    pub(crate) fn stamp(&mut self, stored: &impl Serialize) {
        let json = serde_json::to_string(stored).unwrap_or_default();
        self.set(stale::SEEN, data_encoding::HEXLOWER.encode(&web::authentication::hash_of(&json)));
    }

    /// Refuses once if somebody has changed `stored` since the form was opened; saving again then overwrites it.
    ///
    /// [`stale::check`] would merge the two, but it needs fixed fields that are small enough to be sent twice. The rows
    /// of taxes and a logo are neither.
    pub(crate) fn require_fresh(&mut self, stored: &impl Serialize) -> Result<(), HttpError> {
        let seen = self.value(stale::SEEN).to_owned();
        self.stamp(stored);
        if seen.is_empty() || seen == self.value(stale::SEEN) {
            return Ok(());
        }
        Err(HttpError::conflict(self.l10n.tr("form-stale")))
    }
}
