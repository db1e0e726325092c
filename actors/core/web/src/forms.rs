//! Forms generated from a list of fields: drawn with labels, parsed into JSON, and refused with a message.
//!
//! A form's state is the name-value pairs that the browser sends, so a refused form is redrawn as it was filled in.

mod form;
pub mod lenient;
pub mod picker;
pub mod stale;

use askama::Template;
use domain::limits::AMOUNT_MAX;
use domain::money::{Money, Price, plain_amount};
use domain::validation::ValidationError;
use domain::vat::VatRate;
use serde_json::{Map, Value};

use crate::http_error::HttpError;
use crate::texts::{Language, Localizer};

pub use form::{Button, Form, button};

/// Blank rows below the filled ones. Saving adds more.
const EMPTY_ROWS: usize = 8;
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
    /// Starts a group of fields.
    heading: Option<String>,
    is_folded: bool,
    /// The initial value.
    value: String,
    optional: bool,
    fixed: bool,
    picker: Option<picker::PickerBinding>,
}

impl Field {
    pub fn new(name: impl Into<String>, label: impl Into<String>, kind: FieldKind) -> Field {
        Field {
            name: name.into(),
            label: label.into(),
            kind,
            help: String::new(),
            heading: None,
            is_folded: false,
            value: String::new(),
            optional: false,
            fixed: false,
            picker: None,
        }
    }

    pub fn help(mut self, help: impl Into<String>) -> Field {
        self.help = help.into();
        self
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

    /// Allow it to be empty, which reads as null.
    pub fn optional(mut self) -> Field {
        self.optional = true;
        self
    }

    /// Make it read-only. It is still submitted.
    pub fn fixed(mut self, is_fixed: bool) -> Field {
        self.fixed = is_fixed;
        self
    }
}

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

/// Parse the form into JSON. The error is a message about the first invalid field.
pub fn read(l10n: &Localizer, fields: &[Field], form_data: &FormData) -> Result<Map<String, Value>, String> {
    let mut object = Map::new();
    let mut group = None;
    for field in fields {
        group = field.heading.as_deref().or(group);
        let value = value(field, form_data).map_err(|invalid| invalid.message(l10n, group, field))?;
        object.insert(field.name.clone(), value);
    }
    Ok(object)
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

struct InvalidInput<'a> {
    /// The text with this key explains the mistake.
    key: &'static str,
    input: &'a str,
}

impl InvalidInput<'_> {
    fn message(&self, l10n: &Localizer, group: Option<&str>, field: &Field) -> String {
        let why = l10n.tr_with(self.key, [("given", self.input.into())]);
        let label = field.label.as_str();
        match group {
            None => l10n.tr_with("form-field", [("field", label.into()), ("why", why.into())]),
            Some(group) => {
                l10n.tr_with("form-of-field", [("group", group.into()), ("field", label.into()), ("why", why.into())])
            }
        }
    }
}

fn amount(text: &str) -> Result<Money, InvalidInput<'_>> {
    plain_amount(text).parse::<Money>().map_err(|_| InvalidInput { key: "form-not-amount", input: text })
}

fn is_no_limit(text: &str) -> bool {
    let says_so = |language| Localizer::of_kit(language).tr("no-limit").to_lowercase() == text.to_lowercase();
    amount(text).ok() == Some(AMOUNT_MAX) || Language::ALL.into_iter().any(says_so)
}

fn is_no_tax(text: &str) -> bool {
    sheets::cell::vat(text).is_ok_and(|rate| rate == VatRate::None) && text.contains(char::is_alphabetic)
}

fn value<'a>(field: &Field, form_data: &'a FormData) -> Result<Value, InvalidInput<'a>> {
    let input = text(form_data, &field.name);
    let may_be_empty = matches!(
        field.kind,
        FieldKind::Flag
            | FieldKind::Choice(_)
            | FieldKind::Amounts
            | FieldKind::Texts
            | FieldKind::Words(_)
            | FieldKind::Rows(_)
    );
    if !may_be_empty && input.is_empty() {
        return if field.optional { Ok(Value::Null) } else { Err(InvalidInput { key: "form-empty", input: "" }) };
    }

    Ok(match &field.kind {
        FieldKind::Flag => Value::Bool(is_checked(input)),
        FieldKind::Whole => input.parse::<u32>().map_err(|_| InvalidInput { key: "form-not-whole", input })?.into(),
        FieldKind::Limit if is_no_limit(input) => AMOUNT_MAX.to_string().into(),
        FieldKind::Amount | FieldKind::Limit => amount(input)?.to_string().into(),
        FieldKind::Price => plain_amount(input)
            .parse::<Price>()
            .map_err(|_| InvalidInput { key: "form-not-amount", input })?
            .to_string()
            .into(),
        FieldKind::Amounts => {
            let amounts = lines(input).map(|line| Ok(amount(line)?.to_string().into()));
            Value::Array(amounts.collect::<Result<_, InvalidInput<'_>>>()?)
        }
        FieldKind::Percent => {
            let hundredths = amount(input).ok().and_then(|input| u32::try_from(input.minor()).ok());
            hundredths.ok_or(InvalidInput { key: "form-not-percent", input })?.into()
        }
        FieldKind::Day => input
            .parse::<chrono::NaiveDate>()
            .map_err(|_| InvalidInput { key: "form-not-day", input })?
            .to_string()
            .into(),
        FieldKind::TaxRate if is_no_tax(input) => "none".into(),
        FieldKind::TaxRate | FieldKind::Text | FieldKind::Password | FieldKind::Search | FieldKind::Moment => {
            input.into()
        }
        FieldKind::Texts => lines(input).map(Value::from).collect(),
        FieldKind::Area => input.replace("\r\n", "\n").into(),
        FieldKind::Choice(choices) => match choices.iter().find(|choice| choice.value == input) {
            Some(choice) => choice.value.as_str().into(),
            None => return Err(InvalidInput { key: "form-not-choice", input }),
        },
        FieldKind::Words(_) => texts(form_data, &field.name).map(Value::from).collect(),
        FieldKind::Rows(columns) => {
            let object = |row: Vec<String>| -> Value {
                columns.iter().zip(row).map(|(column, text)| (column.value.clone(), Value::from(text))).collect()
            };
            rows(form_data, field, columns).into_iter().map(object).collect()
        }
    })
}

/// Pages of earlier versions send "yes".
fn is_checked(input: &str) -> bool {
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
            FieldKind::Amounts | FieldKind::Texts => put(array(value).map(plain).collect::<Vec<_>>().join("\n")),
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

struct FieldView<'a> {
    field: &'a Field,
    control: &'static str,
    value: &'a str,
    options: Vec<(&'a Choice, bool)>,
    columns: Vec<(String, &'a str)>,
    rows: Vec<Vec<String>>,
    lines: usize,
}

impl FieldView<'_> {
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
    /// Keeps element ids unique among the forms of a page.
    id: &'a str,
    groups: Vec<&'a [FieldView<'a>]>,
    seen: &'a str,
}

impl FieldsTemplate<'_> {
    fn help_id(&self, field: &Field) -> String {
        format!("help-{}-{}", self.id, field.name)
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
pub fn render(l10n: &Localizer, id: &str, fields: &[Field], form_data: &FormData) -> Result<String, HttpError> {
    render_fields(l10n, id, fields, form_data).map_err(|error| HttpError::internal(format!("form not drawn: {error}")))
}

fn render_fields(l10n: &Localizer, id: &str, fields: &[Field], form_data: &FormData) -> askama::Result<String> {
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
            _ => value,
        }
    };
    let values: Vec<String> = fields.iter().map(value).collect();
    let views: Vec<FieldView<'_>> =
        fields.iter().zip(&values).map(|(field, value)| field_view(field, value, form_data)).collect();
    let groups = views.chunk_by(|_, next| next.field.heading.is_none()).collect();
    FieldsTemplate { l10n, id, groups, seen: text(form_data, stale::SEEN) }.render()
}

/// Three decimals keep their point, because "1,250" could be read as thousands.
fn with_decimal_comma(amount: &str) -> String {
    match amount.split_once('.') {
        Some((whole, fraction)) if fraction.len() <= 2 && !whole.contains(',') => format!("{whole},{fraction}"),
        _ => amount.to_owned(),
    }
}

fn field_view<'a>(field: &'a Field, value: &'a str, form_data: &FormData) -> FieldView<'a> {
    let options = Vec::new();
    let columns = Vec::new();
    let rows = Vec::new();
    let mut view = FieldView { field, control: "text", value, options, columns, rows, lines: 0 };
    match &field.kind {
        FieldKind::Flag => view.control = "flag",
        FieldKind::Whole => view.control = "whole",
        FieldKind::Amount | FieldKind::Price | FieldKind::Percent => view.control = "decimal",
        FieldKind::Limit => view.control = "limit",
        FieldKind::TaxRate => view.control = "rate",
        FieldKind::Text => (),
        FieldKind::Password => {
            view.control = "password";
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
            view.lines = 16;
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
            view.rows.extend((0..EMPTY_ROWS).map(|_| vec![String::new(); columns.len()]));
            view.columns = columns.iter().map(|column| (input_name(field, column), column.label.as_str())).collect();
        }
    }
    view
}
