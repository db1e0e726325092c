//! Shared by the edit pages: the form template, and fields whose labels are looked up by name.

use askama::Template;
use web::forms::{Choice, Field, Kind, choice};
use web::page::Page;
use web::refusal::Refusal;
use web::texts::Words;

use super::{Answer, Catalogue};

/// A vertical form with a save button, and optionally a remove button that asks for confirmation.
#[derive(Template)]
#[template(path = "edit.html")]
pub(super) struct Edit<'a> {
    pub(super) words: &'a Words,
    pub(super) refusal: Option<&'a Refusal>,
    pub(super) note: String,
    pub(super) action: String,
    pub(super) hidden: (&'static str, String),
    /// As HTML.
    pub(super) fields: String,
    pub(super) may_change: bool,
    /// The remove button's label and confirmation text.
    pub(super) remove: Option<(String, String)>,
    /// Label and URL of the parent page.
    pub(super) back: (String, &'static str),
}

impl Edit<'_> {
    fn refused(&self) -> Option<String> {
        self.refusal.map(|refusal| refusal.said(self.words))
    }
}

/// Draw the page, with the refusal's HTTP status if there is one.
pub(super) fn answer<R>(
    page: &Page<R, Catalogue>,
    title: &str,
    here: &str,
    body: &impl Template,
    refusal: Option<&Refusal>,
) -> Answer {
    match refusal {
        Some(refusal) => page.draw_refused(title, here, body, refusal),
        None => page.draw(title, here, body),
    }
}

/// A field whose label is the text "OF-NAME", and whose help is "OF-NAME-help", if there is one.
pub(super) fn field(words: &Words, of: &str, name: &str, kind: Kind) -> Field {
    let key = format!("{of}-{name}").replace('_', "-");
    let field = Field::new(name, words.say(&key), kind);
    match words.find(&format!("{key}-help")) {
        Some(help) => field.help(help),
        None => field,
    }
}

/// Options with translated labels.
pub(super) fn choices(words: &Words, values: impl IntoIterator<Item = &'static str>) -> Vec<Choice> {
    values.into_iter().map(|value| choice(value, words.word(value))).collect()
}
