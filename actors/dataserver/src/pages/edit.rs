//! Shared by the edit pages: the form template, stale forms, and fields whose labels are looked up by name.

use askama::Template;
use web::forms::{self, ACTION, Choice, Field, Filled, Kind, choice, stale};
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
    /// The price that the refusal asks about.
    pub(super) to_confirm: Option<String>,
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

/// Whether the form adds a record.
pub(super) fn is_new(sent: &Filled) -> bool {
    forms::text(sent, "is_new") == "true"
}

pub(super) fn removes(sent: &Filled) -> bool {
    forms::text(sent, ACTION) == "remove"
}

/// Refuses a form that is older than its record, and brings `sent` up to date for another try. `current` is `None` if
/// the record is gone; the form then becomes one that adds it.
pub(super) fn require_fresh(
    words: &Words,
    fields: &[Field],
    current: Option<&serde_json::Value>,
    sent: &mut Filled,
) -> Result<(), Refusal> {
    match current {
        Some(current) => {
            let Some(told) = stale::check(words, fields, &forms::fill(fields, current), sent) else { return Ok(()) };
            *sent = told.filled;
            told.refusal.map_or(Ok(()), Err)
        }
        None if stale::is_stamped(sent) && !removes(sent) => {
            sent.retain(|(name, _)| name != stale::SEEN && name != "is_new");
            sent.push(("is_new".to_owned(), "true".to_owned()));
            Err(Refusal::conflict(words.say("edit-removed")))
        }
        None => Ok(()),
    }
}

/// The form of a stored record, as it is first shown.
pub(super) fn opened(fields: &[Field], record: &serde_json::Value) -> Filled {
    stale::stamped(fields, forms::fill(fields, record))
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
