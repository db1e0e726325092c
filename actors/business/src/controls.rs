//! A labelled control of a form, with its hint or error below it.

use askama::Template;
use domain::validation::ValidationError;
use web::components::icon;
use web::forms::{self, Choice, Field, FieldKind, FormData};
use web::texts::Localizer;

/// It is a list if it has choices, and text otherwise.
#[derive(Clone, Default, Template)]
#[template(path = "control.html")]
pub(crate) struct FormControl {
    pub(crate) name: String,
    pub(crate) label: String,
    /// It stands after the label in a quieter colour: "optional".
    pub(crate) aside: String,
    /// The browser does not send the form while this control is empty.
    pub(crate) is_required: bool,
    pub(crate) is_multiline: bool,
    pub(crate) value: String,
    pub(crate) placeholder: String,
    pub(crate) hint: String,
    pub(crate) error: Option<String>,
    pub(crate) choices: Vec<Choice>,
    /// The style sheet uses it to hide the controls that do not apply.
    pub(crate) class: &'static str,
}

impl FormControl {
    /// It shows what `form_data` has under its name.
    pub(crate) fn new(name: &str, label: String, form_data: &FormData) -> FormControl {
        FormControl {
            name: name.to_owned(),
            label,
            value: forms::text(form_data, name).to_owned(),
            ..FormControl::default()
        }
    }

    pub(crate) fn among(self, choices: impl IntoIterator<Item = Choice>) -> FormControl {
        FormControl { choices: choices.into_iter().collect(), ..self }
    }

    pub(crate) fn hint(self, hint: String) -> FormControl {
        FormControl { hint, ..self }
    }

    pub(crate) fn placeholder(self, placeholder: impl Into<String>) -> FormControl {
        FormControl { placeholder: placeholder.into(), ..self }
    }

    /// Shows the one of `mistakes` that is about this control.
    pub(crate) fn marked(self, l10n: &Localizer, mistakes: &[ValidationError]) -> FormControl {
        let own = mistakes.iter().find(|invalid| invalid.field == self.name);
        FormControl { error: own.map(|invalid| as_sentence(l10n, invalid)), ..self }
    }

    /// The same control as the check for stale forms knows it.
    pub(crate) fn field(&self) -> Field {
        let kind = if self.choices.is_empty() { FieldKind::Text } else { FieldKind::Choice(self.choices.clone()) };
        Field::new(&self.name, &self.label, kind)
    }

    /// A list keeps a value that it does not offer, so that saving never changes what nobody touched.
    fn is_unlisted(&self) -> bool {
        !self.value.is_empty() && self.choices.iter().all(|choice| choice.value != self.value)
    }
}

/// The kit's texts are written to follow a field's name. This makes one a sentence of its own.
pub(crate) fn as_sentence(l10n: &Localizer, invalid: &ValidationError) -> String {
    forms::as_sentence(&forms::explain(l10n, invalid))
}
