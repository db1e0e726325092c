//! Forms generated from a list of fields: drawn with labels, parsed into JSON, and refused with a message.
//!
//! A form's state is the name-value pairs that the browser sends, so a refused form is redrawn as it was filled in.

mod form;
pub mod lenient;
pub mod picker;
mod reading;
mod schema;
pub mod stale;
mod state;
mod view;

use domain::money::Money;
use domain::validation::ValidationError;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::http_error::HttpError;
use crate::texts::Localizer;

pub use form::{Button, Form, button};
use reading::{is_no_limit, is_no_tax, value};
pub use schema::json_properties;
pub use state::{FormError, FormState};
pub use view::render;

const CHECKED: &str = "true";
/// The name of the parameter that says which button was pressed.
pub const ACTION: &str = "do";

/// The name-value pairs of a submitted form.
pub type FormData = Vec<(String, String)>;

#[derive(Clone, Debug)]
pub enum FieldKind {
    /// True or false.
    Flag,
    /// A whole number.
    Whole,
    /// Money, with a decimal point or comma.
    Amount,
    /// An amount, or the words "No limit", which stand for the largest amount.
    Limit,
    /// A text for a rate of VAT. It offers the words "No VAT", which are read as "none".
    TaxRate,
    /// Like an amount, with up to three decimals.
    Price,
    /// One per line.
    Amounts,
    /// A percentage; in JSON, hundredths of a per cent.
    Percent,
    Text,
    /// Hidden as it is typed, and never shown again.
    Password,
    /// A search box.
    Search,
    /// A calendar day, sent as 2026-01-31.
    Day,
    /// Day and time.
    Moment,
    /// One per line.
    Texts,
    /// Multi-line text.
    Area,
    Choice(Vec<Choice>),
    /// Multiple choice.
    Words(Vec<Choice>),
    /// A table of text inputs with these columns.
    Rows(Vec<Choice>),
}

/// An option's JSON value and its label.
#[derive(Clone, Debug)]
pub struct Choice {
    pub value: String,
    pub label: String,
}

pub fn choice(value: impl Into<String>, label: impl Into<String>) -> Choice {
    Choice { value: value.into(), label: label.into() }
}

#[derive(Clone, Debug)]
pub struct Field {
    pub name: String,
    pub label: String,
    pub kind: FieldKind,
    help: String,
    aside: String,
    placeholder: String,
    class: &'static str,
    autocomplete: &'static str,
    /// Starts a group of fields.
    heading: Option<String>,
    is_folded: bool,
    /// The initial value.
    value: String,
    optional: bool,
    fixed: bool,
    is_wide: bool,
    is_verbatim: bool,
    picker: Option<picker::PickerBinding>,
    decimal_inputs: Vec<&'static str>,
    reader: Option<TextReader>,
}

type TextReader = fn(&str) -> Result<Value, ValidationError>;

impl Field {
    pub fn new(name: impl Into<String>, label: impl Into<String>, kind: FieldKind) -> Field {
        Field {
            name: name.into(),
            label: label.into(),
            kind,
            help: String::new(),
            aside: String::new(),
            placeholder: String::new(),
            class: "",
            autocomplete: "off",
            heading: None,
            is_folded: false,
            value: String::new(),
            optional: false,
            fixed: false,
            is_wide: false,
            is_verbatim: false,
            picker: None,
            decimal_inputs: Vec::new(),
            reader: None,
        }
    }

    pub fn help(mut self, help: impl Into<String>) -> Field {
        self.help = help.into();
        self
    }

    /// It stands after the label in a quieter colour.
    pub fn aside(self, aside: impl Into<String>) -> Field {
        Field { aside: aside.into(), ..self }
    }

    pub fn placeholder(self, placeholder: impl Into<String>) -> Field {
        Field { placeholder: placeholder.into(), ..self }
    }

    /// A style sheet finds a field that is drawn by itself by this class.
    pub fn class(self, class: &'static str) -> Field {
        Field { class, ..self }
    }

    /// Tells the browser what it may fill in, such as "new-password".
    pub fn autocomplete(self, autocomplete: &'static str) -> Field {
        Field { autocomplete, ..self }
    }

    /// Gives it room for a path or a web address. A checkbox gets a row of its own.
    pub fn wide(self) -> Field {
        Field { is_wide: true, ..self }
    }

    /// Starts a group of rare fields, which is folded away under its heading and its values.
    pub fn folded(self, heading: impl Into<String>) -> Field {
        Field { is_folded: true, ..self.heading(heading) }
    }

    pub fn heading(mut self, heading: impl Into<String>) -> Field {
        self.heading = Some(heading.into());
        self
    }

    /// Set the initial value; "true" checks a flag.
    pub fn with(mut self, value: impl Into<String>) -> Field {
        self.value = value.into();
        self
    }

    /// Shows a text field of one of these names, or such columns of a table, with the reader's decimal mark.
    pub fn with_decimals_in(mut self, names: impl IntoIterator<Item = &'static str>) -> Field {
        self.decimal_inputs.extend(names);
        self
    }

    /// Allow it to be empty, which reads as null, or as no limit.
    pub fn optional(mut self) -> Field {
        self.optional = true;
        self
    }

    /// Keeps the spaces around its text, which a password may have.
    pub fn verbatim(mut self) -> Field {
        self.is_verbatim = true;
        self
    }

    pub fn is_optional(&self) -> bool {
        self.optional
    }

    /// Reads a text, or each line of several, with this function. It refuses with a text that takes `$given`.
    pub fn read_by(self, reader: TextReader) -> Field {
        Field { reader: Some(reader), ..self }
    }

    pub fn is_fixed(&self) -> bool {
        self.fixed
    }

    /// Make it read-only. It is still submitted.
    pub fn fixed(mut self, is_fixed: bool) -> Field {
        self.fixed = is_fixed;
        self
    }
}

/// Reads a field whose name is only known when the program runs. Others are fields of a [`lenient::Lenient`] struct.
pub fn text<'a>(form_data: &'a FormData, name: &str) -> &'a str {
    form_data.iter().find(|(known, _)| known == name).map_or("", |(_, text)| text.trim())
}

/// Every value that was sent under this name.
pub fn texts<'a>(form_data: &'a FormData, name: &'a str) -> impl Iterator<Item = &'a str> {
    form_data.iter().filter(move |(known, _)| known == name).map(|(_, text)| text.trim())
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

fn input_name(field: &Field, column: &Choice) -> String {
    format!("{}.{}", field.name, column.value)
}

fn rows(form_data: &FormData, field: &Field, columns: &[Choice]) -> Vec<Vec<String>> {
    let names: Vec<String> = columns.iter().map(|column| input_name(field, column)).collect();
    let columns: Vec<Vec<&str>> = names.iter().map(|name| texts(form_data, name).collect()).collect();
    let count = columns.iter().map(Vec::len).max().unwrap_or(0);
    let row = |index: usize| -> Vec<String> {
        columns.iter().map(|texts| texts.get(index).copied().unwrap_or_default().to_owned()).collect()
    };
    (0..count).map(row).filter(|row| row.iter().any(|text| !text.is_empty())).collect()
}

/// Parses the form into JSON. The refusal points at every invalid field.
pub fn read(l10n: &Localizer, fields: &[Field], form_data: &FormData) -> Result<Map<String, Value>, HttpError> {
    let mut object = Map::new();
    let mut refusals = Vec::new();
    let mut group = None;
    for field in fields {
        group = field.heading.as_deref().or(group);
        match value(field, form_data, l10n.decimal_mark()) {
            Ok(value) => drop(object.insert(field.name.clone(), value)),
            Err(invalid) => refusals.push(invalid.refusal(l10n, group, field)),
        }
    }
    if refusals.is_empty() { Ok(object) } else { Err(HttpError::of_fields(refusals)) }
}

/// Reads the form into a struct whose fields have the names and kinds of `fields`. An empty field counts as missing.
pub fn read_struct<T: DeserializeOwned>(l10n: &Localizer, fields: &[Field], sent: &FormData) -> Result<T, HttpError> {
    let mut values = read(l10n, fields, sent)?;
    values.retain(|_, value| !value.is_null());
    serde_json::from_value(values.into()).map_err(|error| HttpError::against_rules(as_sentence(&error.to_string())))
}

/// A refusal names this many of the values that a list takes.
const CHOICES_NAMED_MAX: usize = 30;

/// Reads what a program has sent by the same rules as a form. A field that it leaves out gets its initial value,
/// which for a list is its first choice.
pub fn read_json(
    l10n: &Localizer,
    fields: &[Field],
    sent: &Map<String, Value>,
) -> Result<Map<String, Value>, HttpError> {
    if let Some(name) = sent.keys().find(|name| fields.iter().all(|field| field.name != **name)) {
        return Err(HttpError::bad_request(format!("The record has no field \"{}\".", sheets::excerpt(name))));
    }
    let mut form_data = FormData::new();
    for field in fields {
        let Some(value) = sent.get(&field.name) else {
            let initial = match &field.kind {
                FieldKind::Choice(choices) if field.value.is_empty() => choices.first().map(|first| &first.value),
                _ => Some(&field.value).filter(|value| !value.is_empty()),
            };
            form_data.extend(initial.map(|value| (field.name.clone(), value.clone())));
            continue;
        };
        let has_its_shape = match field.kind {
            FieldKind::Flag => value.is_boolean(),
            FieldKind::Amounts | FieldKind::Texts | FieldKind::Words(_) | FieldKind::Rows(_) => value.is_array(),
            _ => !value.is_array() && !value.is_object(),
        };
        if !has_its_shape && !value.is_null() {
            return Err(HttpError::bad_request(format!("The field \"{}\" has a value of the wrong type.", field.name)));
        }
        if let (FieldKind::Choice(choices), Some(given)) = (&field.kind, value.as_str())
            && !given.is_empty()
            && !field.is_fixed()
            && choices.iter().all(|choice| choice.value != given)
        {
            let known =
                Vec::from_iter(choices.iter().take(CHOICES_NAMED_MAX).map(|choice| format!("{:?}", choice.value)));
            let reason = format!("it takes one of {}", known.join(", "));
            return Err(HttpError::invalid_field(l10n, &field.name, &field.label, &reason));
        }
        form_data.extend(fill(std::slice::from_ref(field), &serde_json::json!({ &field.name: value })));
    }

    read(l10n, fields, &form_data)
}

/// Refuses what a struct's own checks have found, with each reason at its field.
pub fn refuse_invalid(l10n: &Localizer, fields: &[Field], errors: &[ValidationError]) -> HttpError {
    let refusal = |invalid: &ValidationError| {
        let reason = explain(l10n, invalid);
        // A program knows a field by its name.
        let shown = fields.iter().find(|field| field.name == invalid.field && l10n.is_for_page());
        let label = shown.map_or(&invalid.field, |field| &field.label);
        if label.is_empty() {
            HttpError::against_rules(as_sentence(&reason))
        } else {
            HttpError::invalid_field(l10n, &invalid.field, label, &reason)
        }
    };
    HttpError::of_fields(errors.iter().map(refusal).collect())
}

/// The rows of a [`FieldKind::Rows`] field among the values that [`read`] gives.
pub fn rows_of<'a>(values: &'a Value, table: &str) -> impl Iterator<Item = &'a Value> {
    array(&values[table])
}

/// A text among those values; `None` if it is empty.
pub fn cell(row: &Value, column: &str) -> Option<String> {
    row[column].as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

/// Says what is wrong with a value, without the name of its field.
pub fn explain(l10n: &Localizer, invalid: &ValidationError) -> String {
    l10n.find_with_args(invalid.key, &invalid.args).unwrap_or_else(|| invalid.key.to_owned())
}

/// Gives a clause a capital letter and a full stop.
pub fn as_sentence(clause: &str) -> String {
    let mut letters = clause.trim_end_matches('.').chars();
    let capital = letters.next().into_iter().flat_map(char::to_uppercase);
    capital.chain(letters).chain(['.']).collect()
}

/// Refuses a form with the sentence `text`, and points at the field that is invalid.
pub fn refusal(l10n: &Localizer, text: String, invalid: &ValidationError) -> HttpError {
    HttpError::against_rules(text).at_field(&invalid.field, &explain(l10n, invalid))
}

/// Refuses a form with what is wrong with a value, and points at its field.
pub fn refuse_value(l10n: &Localizer, invalid: &ValidationError) -> HttpError {
    HttpError::about_field(&invalid.field, &explain(l10n, invalid))
}

/// Reads what a tick box has sent. Pages of earlier versions send "yes".
pub fn is_checked(input: &str) -> bool {
    input == CHECKED || input == "yes"
}

/// Convert JSON to a form's initial values.
pub fn fill(fields: &[Field], object: &Value) -> FormData {
    let mut form_data = FormData::new();
    for field in fields {
        let value = object.get(&field.name).unwrap_or(&Value::Null);
        let mut put = |text: String| form_data.push((field.name.clone(), text));
        match &field.kind {
            FieldKind::Flag if value == &Value::Bool(true) => put(CHECKED.to_owned()),
            FieldKind::Flag => (),
            FieldKind::Percent => put(value.as_i64().map_or_else(String::new, |n| Money::from_minor(n).to_string())),
            FieldKind::Amount | FieldKind::Limit => put(shown_amount(value)),
            FieldKind::Amounts => put(array(value).map(shown_amount).collect::<Vec<_>>().join("\n")),
            FieldKind::Texts => put(array(value).map(plain).collect::<Vec<_>>().join("\n")),
            FieldKind::Words(_) => array(value).map(plain).for_each(put),
            FieldKind::Rows(columns) => {
                for row in array(value) {
                    for column in columns {
                        form_data
                            .push((input_name(field, column), row.get(&column.value).map_or_else(String::new, plain)));
                    }
                }
            }
            _ => put(plain(value)),
        }
    }
    form_data
}

/// Amounts are stored with two decimals, also in a currency that has none.
pub(crate) fn shown_amount(value: &Value) -> String {
    let stored = plain(value);
    stored.parse::<Money>().ok().filter(|_| stored.ends_with(".00")).map_or(stored, |amount| amount.to_string())
}

fn array(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().map(Vec::as_slice).unwrap_or_default().iter()
}

fn plain(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}
