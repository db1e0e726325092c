//! Input that failed validation, and how that is explained in each language.

use domain::ids::{ItemCode, OperatorNumber};
use domain::validation::Mistake;
use serde::{Serialize, Serializer};
use web::forms::explain;
use web::page::Ground;
use web::texts::{Language, Words};

use crate::pages::Catalogue;

/// A mistake and where it was found. Displayed and serialised as an English sentence.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.said(&english()))]
pub enum Invalid {
    Item(ItemCode, Mistake),
    Operator(OperatorNumber, Mistake),
    Settings { key: String, section: &'static str, mistake: Mistake },
    Row { file: String, line: u64, mistake: Mistake },
    Other(Mistake),
}

/// The REST API and commands always answer in English.
pub(crate) fn english() -> Words {
    Words::new(Catalogue::texts(), Language::En)
}

impl Invalid {
    /// English names the record and the JSON field, as API clients need. Other languages appear only on pages, so they
    /// name the field by its label in the form.
    pub fn said(&self, words: &Words) -> String {
        let (record, form, mistake) = match self {
            Invalid::Item(code, mistake) => (format!("item {code}, "), "item", mistake),
            Invalid::Operator(number, mistake) => (format!("operator \"{number}\", "), "person", mistake),
            Invalid::Settings { key, section, mistake } => (format!("settings {key}, "), *section, mistake),
            Invalid::Row { file, line, mistake } => (format!("{file}:{line} "), "csv", mistake),
            Invalid::Other(mistake) => (String::new(), "", mistake),
        };
        let place = match self {
            _ if words.language() == Language::En => record + &mistake.field,
            Invalid::Row { .. } => record + &label(words, form, &mistake.field),
            _ => label(words, form, &mistake.field),
        };
        let colon = if mistake.field.is_empty() { "" } else { ": " };
        format!("{place}{colon}{}", explain(words, mistake))
    }
}

/// A field that has no label, such as a CSV column or a path in JSON, keeps its name.
fn label(words: &Words, form: &str, field: &str) -> String {
    if let ("roles", Some((role, field))) = (form, field.split_once('.')) {
        return format!("{}, {}", words.word(role), label(words, form, field));
    }
    words.find(&format!("{form}-{field}").replace('_', "-").to_lowercase()).unwrap_or_else(|| field.to_owned())
}

impl Serialize for Invalid {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}
