//! A form whose page places each field itself, between two requests: what was typed, and why it was refused.

use actix_web::HttpResponse;
use askama::Template;
use domain::validation::ValidationError;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::view::{FieldLayout, render_fields};
use super::{ACTION, Choice, Field, FieldKind, FormData, as_sentence, choice, explain, lenient, plain, stale, text};
use crate::components::icon;
use crate::http_error::HttpError;
use crate::page_layout::Html;
use crate::texts::Localizer;

/// Says why a form was not carried out.
#[derive(Debug)]
pub enum FormError {
    /// Each is explained under the field that it names.
    Invalid(Vec<ValidationError>),
    Refused(HttpError),
}

impl From<ValidationError> for FormError {
    fn from(invalid: ValidationError) -> FormError {
        FormError::Invalid(vec![invalid])
    }
}

impl From<HttpError> for FormError {
    fn from(refusal: HttpError) -> FormError {
        FormError::Refused(refusal)
    }
}

impl FormError {
    /// Words it for a page that shows the fields.
    pub fn for_page(self, l10n: &Localizer) -> HttpError {
        let at_field =
            |invalid: &ValidationError| HttpError::about_field(&invalid.field, &as_sentence(&explain(l10n, invalid)));
        match self {
            FormError::Invalid(errors) => HttpError::of_fields(errors.iter().map(at_field).collect()),
            FormError::Refused(refusal) => refusal,
        }
    }

    /// Words it for a caller that has no form, so it names each field.
    pub fn for_program(self, l10n: &Localizer) -> HttpError {
        match self {
            FormError::Invalid(errors) => super::refuse_invalid(l10n, &[], &errors),
            FormError::Refused(refusal) => refusal,
        }
    }
}

#[derive(Clone)]
pub struct FormState {
    pub l10n: Localizer,
    pub values: FormData,
    pub refusal: Option<HttpError>,
}

#[derive(Template)]
#[template(path = "form_notice.html")]
struct FormNotice {
    text: String,
}

impl FormState {
    pub fn new(l10n: Localizer, values: FormData) -> FormState {
        FormState { l10n, values, refusal: None }
    }

    /// Opens the form with the fields of a struct.
    pub fn of(l10n: Localizer, fields: &impl Serialize) -> FormState {
        let mut form = FormState::new(l10n, FormData::new());
        form.fill(fields);
        form
    }

    /// Reads the fields of a struct, as [`lenient::Lenient`] does.
    pub fn read<T: DeserializeOwned>(&self) -> T {
        lenient::read(&self.values)
    }

    /// Replaces the values that this struct has. A flag that is off becomes an empty text.
    pub fn fill(&mut self, fields: &impl Serialize) {
        let Ok(Value::Object(fields)) = serde_json::to_value(fields) else { return };
        for (name, value) in fields {
            self.set(&name, if value == false { String::new() } else { plain(&value) });
        }
    }

    pub fn set(&mut self, name: &str, value: impl Into<String>) {
        self.values.retain(|(known, _)| known != name);
        self.values.push((name.to_owned(), value.into()));
    }

    /// It is for templates, and for fields whose names are only known when the program runs.
    pub fn value(&self, name: &str) -> &str {
        text(&self.values, name)
    }

    /// Whether the form has this field at all, even if it was left empty.
    pub fn has(&self, name: &str) -> bool {
        self.values.iter().any(|(known, _)| known == name)
    }

    pub fn is_checked(&self, name: &str) -> bool {
        super::is_checked(self.value(name))
    }

    /// Returns the value of the button that was pressed.
    pub fn action(&self) -> &str {
        self.value(ACTION)
    }

    #[must_use]
    pub fn refused(self, error: impl Into<FormError>) -> FormState {
        FormState { refusal: Some(error.into().for_page(&self.l10n)), ..self }
    }

    /// Returns the sentence that stands under this field.
    pub fn error_of(&self, name: &str) -> Option<String> {
        let error = self.refusal.as_ref()?.fields.iter().find(|error| error.name == name)?;
        Some(as_sentence(&error.reason))
    }

    /// Draws the refusal above the form. It repeats those of the fields, which may be folded away or off the screen.
    pub fn notice(&self) -> askama::Result<Html> {
        let Some(refusal) = &self.refusal else { return Ok(Html(String::new())) };
        let why = refusal.message(&self.l10n);
        let text =
            if refusal.fields.is_empty() { why } else { self.l10n.tr_with("form-not-saved", [("why", why.into())]) };
        FormNotice { text }.render().map(Html)
    }

    /// Gives the page the status of the refusal.
    pub fn with_status(&self, mut page: HttpResponse) -> HttpResponse {
        if let Some(refusal) = &self.refusal {
            *page.status_mut() = refusal.status();
        }
        page
    }

    /// Draws one field with its value, and with its error or its help below it.
    pub fn draw(&self, field: &Field) -> askama::Result<Html> {
        let fields = std::slice::from_ref(field);
        render_fields(&self.l10n, FieldLayout::Single, fields, &self.values, self.refusal.as_ref()).map(Html)
    }

    /// `label` is the key of a text, here and in the following.
    pub fn field(&self, name: &str, label: &str, kind: FieldKind) -> Field {
        Field::new(name, self.l10n.tr(label), kind)
    }

    pub fn required_text(&self, name: &str, label: &str) -> askama::Result<Html> {
        self.draw(&self.field(name, label, FieldKind::Text))
    }

    /// Its label says that it may stay empty.
    pub fn optional_field(&self, name: &str, label: &str, kind: FieldKind) -> Field {
        self.field(name, label, kind).optional().aside(self.l10n.tr("form-optional"))
    }

    pub fn optional_text(&self, name: &str, label: &str) -> askama::Result<Html> {
        self.draw(&self.optional_field(name, label, FieldKind::Text))
    }

    /// The list begins with "Choose…" while it has no value.
    pub fn list_field(&self, name: &str, label: &str, choices: Vec<Choice>) -> Field {
        let prompt = self.value(name).is_empty().then(|| choice("", self.l10n.tr("form-choose")));
        self.field(name, label, FieldKind::Choice(prompt.into_iter().chain(choices).collect()))
    }

    pub fn select(&self, name: &str, label: &str, choices: Vec<Choice>) -> askama::Result<Html> {
        self.draw(&self.list_field(name, label, choices))
    }

    /// Makes the form carry the values of these fields, unless it has come back with them.
    #[must_use]
    pub fn stamped(self, fields: &[Field]) -> FormState {
        if stale::is_stamped(&self.values) {
            return self;
        }
        FormState { values: stale::stamped(fields, self.values), ..self }
    }

    /// Returns the form to show again, if saving this one would undo what somebody else has changed in `current`.
    pub fn if_stale(&self, fields: &[Field], current: &FormData) -> Option<FormState> {
        let flash = stale::check(&self.l10n, fields, current, &self.values)?;
        Some(FormState { l10n: self.l10n, values: flash.form_data, refusal: flash.refusal })
    }

    /// Remembers a digest of what was stored when the form was opened, for [`FormState::require_unchanged`].
    pub fn stamp_digest(&mut self, stored: &impl Serialize) {
        let json = serde_json::to_string(stored).unwrap_or_default();
        self.set(stale::SEEN, data_encoding::HEXLOWER.encode(&crate::authentication::hash_of(&json)));
    }

    /// Refuses once if somebody has changed `stored` since the form was opened; saving again then overwrites it.
    ///
    /// [`FormState::if_stale`] would merge the two, but it needs fixed fields that are small enough to be sent twice.
    pub fn require_unchanged(&mut self, stored: &impl Serialize) -> Result<(), HttpError> {
        let seen = self.value(stale::SEEN).to_owned();
        self.stamp_digest(stored);
        if seen.is_empty() || seen == self.value(stale::SEEN) {
            return Ok(());
        }
        Err(HttpError::conflict(self.l10n.tr("form-stale")))
    }
}
