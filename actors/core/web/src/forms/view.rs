//! Draws the fields of a form with their values, and with the reason for a refusal under the field at fault.

use askama::Template;

use super::{
    CHECKED, Choice, Field, FieldKind, FormData, as_sentence, input_name, is_no_limit, is_no_tax, rows, stale, text,
    texts,
};
use crate::http_error::{FieldError, HttpError};
use crate::texts::{Language, Localizer};

/// A table has this many blank rows below the filled ones. A browser with script shows one, and adds others as needed.
const EMPTY_ROWS: usize = 8;

#[derive(Clone, Copy)]
pub(super) enum FieldLayout<'a> {
    /// All fields of a form. The id keeps those of elements unique among the forms of a page.
    Whole { id: &'a str },
    /// One field, which its page places itself.
    Single,
}

struct FieldView<'a> {
    field: &'a Field,
    control: &'static str,
    value: &'a str,
    options: Vec<(&'a Choice, bool)>,
    columns: Vec<(String, &'a str)>,
    rows: Vec<Vec<String>>,
    lines: usize,
    /// A refused form had a password here, which is never sent back.
    is_emptied: bool,
}

impl FieldView<'_> {
    /// Tells whether the row with this number, counted from 1, comes after the first blank one.
    fn is_spare(&self, number: usize) -> bool {
        number + EMPTY_ROWS > self.rows.len() + 1
    }

    /// A list keeps a value that it does not offer, so that saving never changes what nobody touched.
    fn is_unlisted(&self) -> bool {
        !self.value.is_empty() && self.options.iter().all(|(_, is_chosen)| !is_chosen)
    }

    fn is_ticked(&self) -> bool {
        [CHECKED, "yes"].contains(&self.value)
    }

    fn summary(&self, l10n: &Localizer) -> Option<String> {
        let label = &self.field.label;
        match self.field.kind {
            _ if self.value.is_empty() => None,
            FieldKind::Day | FieldKind::Moment => Some(format!("{label}: {}", l10n.stored_day(self.value))),
            FieldKind::Flag => self.is_ticked().then(|| label.clone()),
            FieldKind::Choice(_) | FieldKind::Words(_) => {
                let chosen = self.options.iter().filter(|(_, is_chosen)| *is_chosen);
                Some(format!("{label}: {}", Vec::from_iter(chosen.map(|(choice, _)| choice.label.as_str())).join(", ")))
            }
            _ => Some(format!("{label}: {}", sheets::excerpt(self.value))),
        }
    }
}

#[derive(Template)]
#[template(path = "fields.html")]
struct FieldsTemplate<'a> {
    l10n: &'a Localizer,
    id: &'a str,
    is_single: bool,
    groups: Vec<&'a [FieldView<'a>]>,
    seen: &'a str,
    errors: &'a [FieldError],
}

struct ShownError {
    sentence: String,
    /// The first error has 0, and its field gets the focus.
    index: usize,
}

impl ShownError {
    fn id(&self, help_id: &str) -> String {
        if self.index == 0 { format!("{help_id}-error") } else { format!("{help_id}-error-{}", self.index) }
    }
}

impl FieldsTemplate<'_> {
    fn help_id(&self, field: &Field) -> String {
        format!("help-{}-{}", self.id, field.name)
    }

    fn error_of(&self, name: &str) -> Option<ShownError> {
        let index = self.errors.iter().position(|error| error.name == name)?;
        Some(ShownError { sentence: as_sentence(&self.errors[index].reason), index })
    }

    fn error_of_cell(&self, input_name: &str, number: usize) -> Option<ShownError> {
        let column = self.errors.first().and(input_name.rsplit('.').next())?;
        self.error_of(&format!("{number}.{column}")).or_else(|| self.error_of(&format!("{number}.{input_name}")))
    }

    fn has_error_in(&self, group: &[FieldView<'_>]) -> bool {
        group.iter().any(|view| self.error_of(&view.field.name).is_some())
    }

    /// Says what is set inside a fold.
    fn summary(&self, group: &[FieldView<'_>]) -> String {
        Vec::from_iter(group.iter().filter_map(|view| view.summary(self.l10n))).join(" · ")
    }

    fn row_label(&self, label: &str, number: usize) -> String {
        self.l10n.tr_with("row", [("label", label.into()), ("row", number.into())])
    }
}

/// Render the fields as HTML. `id` must be unique among the page's forms.
pub fn render(
    l10n: &Localizer,
    id: &str,
    fields: &[Field],
    form_data: &FormData,
    refusal: Option<&HttpError>,
) -> Result<String, HttpError> {
    render_fields(l10n, FieldLayout::Whole { id }, fields, form_data, refusal)
        .map_err(|error| HttpError::internal(format!("form not drawn: {error}")))
}

pub(super) fn render_fields(
    l10n: &Localizer,
    layout: FieldLayout<'_>,
    fields: &[Field],
    form_data: &FormData,
    refusal: Option<&HttpError>,
) -> askama::Result<String> {
    let value = |field: &'_ Field| -> String {
        let typed = form_data.iter().find(|(known, _)| *known == field.name).map(|(_, text)| text.trim().to_owned());
        // A field that is missing from a submitted form was left empty.
        let value = typed.unwrap_or_else(|| if form_data.is_empty() { field.value.clone() } else { String::new() });
        match field.kind {
            FieldKind::Limit if is_no_limit(&value) => l10n.tr("no-limit"),
            FieldKind::TaxRate if is_no_tax(&value) => l10n.tr("form-no-tax"),
            FieldKind::Amount | FieldKind::Amounts | FieldKind::Limit | FieldKind::Price | FieldKind::Percent
                if l10n.language() != Language::En =>
            {
                Vec::from_iter(value.lines().map(with_decimal_comma)).join("\n")
            }
            _ if shows_comma(l10n, field, &field.name) => with_decimal_comma(&value),
            _ => value,
        }
    };
    let values: Vec<String> = fields.iter().map(value).collect();
    let views: Vec<FieldView<'_>> =
        fields.iter().zip(&values).map(|(field, value)| field_view(l10n, field, value, form_data)).collect();
    let groups = views.chunk_by(|_, next| next.field.heading.is_none()).collect();
    let errors = refusal.map_or(&[][..], |refusal| &refusal.fields);
    let single = FieldsTemplate { l10n, id: "field", is_single: true, groups, errors, seen: "" };
    match layout {
        FieldLayout::Single => single.render(),
        FieldLayout::Whole { id } => {
            FieldsTemplate { id, is_single: false, seen: text(form_data, stale::SEEN), ..single }.render()
        }
    }
}

fn shows_comma(l10n: &Localizer, field: &Field, name: &str) -> bool {
    l10n.language() != Language::En && field.decimal_inputs.contains(&name)
}

/// Three decimals keep their point, because "1,250" could be read as thousands.
fn with_decimal_comma(amount: &str) -> String {
    match amount.split_once('.') {
        Some((whole, fraction)) if (1..=2).contains(&fraction.len()) && !whole.contains(',') => {
            format!("{whole},{fraction}")
        }
        _ => amount.to_owned(),
    }
}

fn field_view<'a>(l10n: &Localizer, field: &'a Field, value: &'a str, form_data: &FormData) -> FieldView<'a> {
    let options = Vec::new();
    let columns = Vec::new();
    let rows = Vec::new();
    let mut view = FieldView { field, control: "text", value, options, columns, rows, lines: 0, is_emptied: false };
    match &field.kind {
        FieldKind::Flag => view.control = "flag",
        FieldKind::Whole => view.control = "whole",
        FieldKind::Amount | FieldKind::Price | FieldKind::Percent => view.control = "decimal",
        FieldKind::Limit => view.control = "limit",
        FieldKind::TaxRate => view.control = "rate",
        FieldKind::Text => (),
        FieldKind::Password => {
            view.control = "password";
            view.is_emptied = !value.is_empty();
            view.value = "";
        }
        FieldKind::Search => view.control = "search",
        FieldKind::Day => view.control = "day",
        FieldKind::Moment => view.control = "moment",
        FieldKind::Amounts | FieldKind::Texts => {
            view.control = "area";
            view.lines = value.lines().count().max(4);
        }
        FieldKind::Area => {
            view.control = "area";
            view.lines = if value.is_empty() { 4 } else { 16 };
        }
        FieldKind::Choice(choices) => {
            view.control = "choice";
            view.options = choices.iter().map(|choice| (choice, choice.value == value)).collect();
        }
        FieldKind::Words(choices) => {
            view.control = "words";
            let has = |choice: &Choice| texts(form_data, &field.name).any(|word| word == choice.value);
            view.options = choices.iter().map(|choice| (choice, has(choice))).collect();
        }
        FieldKind::Rows(columns) => {
            view.control = "rows";
            view.rows = self::rows(form_data, field, columns);
            for (text, column) in view.rows.iter_mut().flat_map(|row| row.iter_mut().zip(columns)) {
                if shows_comma(l10n, field, &column.value) {
                    *text = with_decimal_comma(text);
                }
            }
            view.rows.extend((0..EMPTY_ROWS).map(|_| vec![String::new(); columns.len()]));
            view.columns = columns.iter().map(|column| (input_name(field, column), column.label.as_str())).collect();
        }
    }
    view
}
