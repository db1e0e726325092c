//! A whole form: its fields, hidden values and buttons, and the questions that these ask.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;

use super::view::{FieldLayout, render_fields};
use super::{ACTION, Choice, Field, FieldKind, FormData, choice, fill, stale, text};
use crate::page_layout::Flash;
use crate::texts::Localizer;

/// A submit button.
#[derive(Clone, Debug)]
pub struct Button {
    /// Sent as [`ACTION`], unless empty.
    pub value: &'static str,
    pub label: String,
    /// The confirmation question, for an action that cannot be undone.
    pub(crate) question: Option<String>,
}

pub fn button(value: &'static str, label: impl Into<String>) -> Button {
    Button { value, label: label.into(), question: None }
}

impl Button {
    #[must_use]
    pub fn asks(self, question: impl Into<String>) -> Button {
        Button { question: Some(question.into()), ..self }
    }
}

/// A form, shown inline or collapsed under its title.
#[derive(Clone, Debug)]
pub struct Form {
    /// If empty, the form is not collapsed.
    pub title: String,
    pub note: String,
    method: &'static str,
    pub(crate) action: String,
    hidden: Vec<(&'static str, String)>,
    fields: Vec<Field>,
    pub(crate) buttons: Vec<Button>,
    /// Values that the form overwrites without showing them; `None` if it is not guarded.
    watched: Option<Vec<Field>>,
    /// Initial values that replace the fields' own.
    values: Option<FormData>,
    /// The label of the button at the top of the page that leads to this form.
    pub(crate) main_action: Option<String>,
    preview: Option<&'static str>,
    offers_by_column: BTreeMap<&'static str, Vec<Choice>>,
}

#[derive(Template)]
#[template(path = "form.html")]
struct FormPage<'a> {
    form: &'a Form,
    fields: String,
    /// It was sent and refused.
    is_open: bool,
}

impl Form {
    /// A form that changes something.
    pub fn post(title: impl Into<String>, action: impl Into<String>, buttons: Vec<Button>) -> Form {
        let title = title.into();
        let action = action.into();
        let note = String::new();
        Form {
            title,
            note,
            method: "post",
            action,
            hidden: Vec::new(),
            fields: Vec::new(),
            buttons,
            watched: None,
            values: None,
            main_action: None,
            preview: None,
            offers_by_column: BTreeMap::new(),
        }
    }

    /// A filter or search form.
    pub fn get(action: impl Into<String>, fields: Vec<Field>, label: impl Into<String>) -> Form {
        Form { method: "get", fields, ..Form::post("", action, vec![button("", label)]) }
    }

    #[must_use]
    pub fn fields(self, fields: Vec<Field>) -> Form {
        Form { fields, ..self }
    }

    #[must_use]
    pub fn hidden(mut self, name: &'static str, value: impl Into<String>) -> Form {
        self.hidden.push((name, value.into()));
        self
    }

    #[must_use]
    pub fn note(self, note: impl Into<String>) -> Form {
        Form { note: note.into(), ..self }
    }

    /// Makes it the main action of its page, with a button beside the page's title. A page has at most one.
    #[must_use]
    pub fn main_action(self, label: String) -> Form {
        Form { main_action: Some(label), ..self }
    }

    /// Posts the form to `address` while it is filled in, and shows the answer beside it. A page has at most one.
    #[must_use]
    pub fn previewed_by(self, address: &'static str) -> Form {
        Form { preview: Some(address), ..self }
    }

    /// Offers values in the columns of this name in its tables. Any other may be typed too.
    #[must_use]
    pub fn offering(mut self, column: &'static str, choices: Vec<Choice>) -> Form {
        self.offers_by_column.entry(column).or_default().extend(choices);
        self
    }

    /// Does the same for names that need no label. Each is offered once.
    #[must_use]
    pub fn offering_names(self, column: &'static str, names: impl IntoIterator<Item = impl Into<String>>) -> Form {
        let names: BTreeSet<String> = names.into_iter().map(Into::into).collect();
        self.offering(column, names.into_iter().filter(|name| !name.is_empty()).map(|name| choice(name, "")).collect())
    }

    /// Make the form carry its fields' initial values, for [`Form::stale`].
    #[must_use]
    pub fn guarded(mut self) -> Form {
        self.watched.get_or_insert_default();
        self
    }

    /// Guard the form, and fill the fields that it has by now from JSON, as [`fill`] does.
    #[must_use]
    pub fn editing(self, values: &serde_json::Value) -> Form {
        Form { values: Some(fill(&self.fields, values)), ..self.guarded() }
    }

    /// Guard the form, and also a value that it overwrites without showing it. `key` is the same in all languages.
    #[must_use]
    pub fn watching(mut self, key: impl Into<String>, label: impl Into<String>, value: impl Into<String>) -> Form {
        let field = Field::new(format!("watched.{}", key.into()), label, FieldKind::Text).with(value).fixed(true);
        self.watched.get_or_insert_default().push(field);
        self
    }

    /// [`stale::check`] against this form, which must be built from the current data.
    pub fn stale(&self, l10n: &Localizer, sent: &FormData) -> Option<Flash> {
        let (fields, current) = self.guarded_values()?;
        stale::check(l10n, &fields, &current, sent)
    }

    fn guarded_values(&self) -> Option<(Vec<Field>, FormData)> {
        let fields: Vec<Field> = self.fields.iter().chain(self.watched.as_ref()?).cloned().collect();
        let own = || fields.iter().map(|field| (field.name.clone(), field.value.clone())).collect();
        let values = self.values.clone().unwrap_or_else(own);
        Some((fields, values))
    }

    /// Render the form with its initial values, for a page that is not a sheet.
    pub fn html(&self, l10n: &Localizer) -> askama::Result<String> {
        self.render(l10n, &Flash::default())
    }

    /// Render the form. If it is the one that was submitted, it keeps what was typed.
    pub(crate) fn render(&self, l10n: &Localizer, flash: &Flash) -> askama::Result<String> {
        let pressed = text(&flash.form_data, ACTION);
        let is_open = !pressed.is_empty() && self.buttons.iter().any(|button| button.value == pressed);
        FormPage { form: self, fields: self.fields_html(l10n, flash, is_open)?, is_open }.render()
    }

    /// If the form `was_sent`, its fields have what was typed and the reasons of a refusal.
    pub(crate) fn fields_html(&self, l10n: &Localizer, flash: &Flash, was_sent: bool) -> askama::Result<String> {
        let sent = &flash.form_data;
        let id = self.buttons.first().map_or("", |button| button.value);
        let initial = self.guarded_values().map(|(fields, values)| stale::stamped(&fields, values)).unwrap_or_default();
        let refusal = flash.refusal.as_ref().filter(|_| was_sent || (self.method == "get" && sent.is_empty()));
        render_fields(l10n, FieldLayout::Whole { id }, &self.fields, if was_sent { sent } else { &initial }, refusal)
    }

    /// Enter in a field presses the first button, even one that is folded away behind its question.
    fn must_ignore_enter(&self) -> bool {
        !self.fields.is_empty() && self.buttons.first().is_some_and(|button| button.question.is_some())
    }
}
