//! A page made of sections: what was done or refused, tabs, figures, and parts with facts, a table, links and forms.

use actix_web::HttpResponse;
use actix_web::http::header;
use askama::Template;

use crate::forms::{Filled, Form};
use crate::layout::{self, Frame};
use crate::refusal::Refusal;
use crate::report;
use crate::table::{Cell, Column, Table};
use crate::texts::{Language, Words};

/// Most rows on a page; downloads have all.
pub const ROWS_SHOWN: usize = 200;
/// A text that is longer may take several lines.
const WIDE_CHARS: usize = 60;

#[derive(Default)]
pub struct Section {
    pub title: String,
    pub note: String,
    /// The output of a feature's own template, such as a picture.
    pub html: String,
    /// The address to which a form sends a table file as it is. At most one on a page.
    pub upload: Option<String>,
    /// Views of the section: a label, an address, and whether it is the one shown.
    pub switch: Vec<(String, String, bool)>,
    pub filter: Option<Form>,
    pub facts: Vec<(String, String)>,
    pub table: Option<Table>,
    /// The name of the [`Fragment`](crate::live::Fragment) that replaces the table on a live page.
    pub live: Option<&'static str>,
    /// How many rows are shown, if the table was cut.
    cut_at: Option<usize>,
    /// Labels and addresses.
    pub links: Vec<(String, String)>,
    /// The label and address of the table's next page. A browser appends it by itself while the table is short.
    pub next: Option<(String, String)>,
    pub forms: Vec<Form>,
}

impl Section {
    pub fn new(title: impl Into<String>) -> Section {
        Section { title: title.into(), ..Section::default() }
    }

    #[must_use]
    pub fn note(self, note: impl Into<String>) -> Section {
        Section { note: note.into(), ..self }
    }

    /// A section that is just this table, under its caption.
    pub fn of(table: Table) -> Section {
        Section { title: table.caption.clone(), table: Some(table), ..Section::default() }
    }

    /// Adds the table; a row's link is on its first cell. `empty` is shown if there are no rows.
    #[must_use]
    pub fn table(
        self,
        words: &Words,
        made: &report::Table,
        empty: &str,
        link: impl Fn(usize) -> Option<String>,
    ) -> Section {
        self.table_of(words, made, ROWS_SHOWN, empty, link)
    }

    /// The same with at most `rows_max` rows, for a table that is not to be cut where others are.
    #[must_use]
    pub fn table_of(
        self,
        words: &Words,
        made: &report::Table,
        rows_max: usize,
        empty: &str,
        link: impl Fn(usize) -> Option<String>,
    ) -> Section {
        self.with_report(words, made, rows_max, empty, &link)
    }

    fn with_report(
        self,
        words: &Words,
        made: &report::Table,
        rows_max: usize,
        empty: &str,
        link: &dyn Fn(usize) -> Option<String>,
    ) -> Section {
        let cell = |row: usize, at: usize, cell: &report::Cell| {
            let text = cell.shown(words);
            let is_long = text.chars().count() > WIDE_CHARS;
            let drawn = match link(row).filter(|_| at == 0) {
                Some(link) => Cell::link(text, link),
                None => Cell::text(text),
            };
            if is_long { drawn.tone("wide") } else { drawn }
        };
        let column = |column: &report::Column| Column { title: column.title(words), number: column.kind.is_number() };
        let rows = made.rows.iter().take(rows_max).enumerate();
        let table = Table {
            caption: self.title.clone(),
            columns: made.columns.iter().map(column).collect(),
            rows: rows
                .map(|(row, cells)| cells.iter().enumerate().map(|(at, each)| cell(row, at, each)).collect())
                .collect(),
            totals: Vec::new(),
            empty: empty.to_owned(),
        };
        Section { table: Some(table), cut_at: (made.rows.len() > rows_max).then_some(rows_max), ..self }
    }

    /// Adds the line of totals to the table, if `made` has a column that is summed.
    #[must_use]
    pub fn totals(mut self, words: &Words, made: &report::Table) -> Section {
        let totals = made.totals();
        if let Some(table) = self.table.as_mut().filter(|_| totals.iter().any(Option::is_some)) {
            table.totals =
                totals.into_iter().map(|total| total.map_or_else(String::new, |it| it.shown(words))).collect();
            table.totals[0] = words.say("total");
        }
        self
    }

    /// The table as files, from the same address with `format`.
    #[must_use]
    pub fn files(mut self, address: &str) -> Section {
        let join = if address.contains('?') { '&' } else { '?' };
        let files = report::FILES.map(|(label, form)| (label.to_owned(), format!("{address}{join}format={form}")));
        self.links.extend(files);
        self
    }
}

/// The message at the top of a page: what was done, or why it was not.
#[derive(Clone, Debug, Default)]
pub struct Told {
    pub done: Option<String>,
    pub refusal: Option<Refusal>,
    /// A refused form is drawn again as it was filled in.
    pub filled: Filled,
}

impl Told {
    pub fn done(sentence: Option<String>) -> Told {
        Told { done: sentence, ..Told::default() }
    }

    pub fn refused(refusal: Refusal, filled: Filled) -> Told {
        Told { refusal: Some(refusal), filled, done: None }
    }
}

#[derive(Default)]
pub struct Sheet {
    pub told: Told,
    /// Addresses and labels of pages that belong together.
    pub tabs: Vec<(&'static str, String)>,
    /// The tab of this page.
    pub tab: &'static str,
    /// Name, value and a note on it.
    pub figures: Vec<(String, String, String)>,
    pub sections: Vec<Section>,
}

#[derive(Template)]
#[template(path = "sheet.html")]
struct Page<'a> {
    sheet: &'a Sheet,
    words: Words,
    tabs_of: &'a str,
    refusal: Option<String>,
}

impl Page<'_> {
    fn form(&self, form: &Form) -> askama::Result<String> {
        form.draw(&self.words, &self.sheet.told.filled)
    }

    fn rows_cut(&self, rows: &usize) -> String {
        self.words.with("rows-cut", [("rows", (*rows).into())])
    }
}

impl Sheet {
    /// The page without its frame.
    pub fn html(&self, language: Language, title: &str) -> Result<Html, Refusal> {
        let words = Words::of_kit(language);
        let refusal = self.told.refusal.as_ref().map(|refusal| refusal.said(&words));
        Page { sheet: self, words, tabs_of: title, refusal }.render().map(Html).map_err(Refusal::failed)
    }

    /// The page in its frame, with the status of what was refused.
    pub fn answer(&self, frame: &Frame<'_>) -> Result<HttpResponse, Refusal> {
        let mut answer = layout::page(frame, &self.html(frame.visitor.language, frame.title)?)?;
        if let Some(refusal) = &self.told.refusal {
            *answer.status_mut() = refusal.status();
        }
        Ok(answer)
    }
}

/// The output of a template; it is not escaped again.
#[derive(Template)]
#[template(source = "{{ self.0|safe }}", ext = "html")]
pub struct Html(pub String);

/// Redirects after a change, so that reloading does not repeat it.
pub fn seen_at(address: &str) -> HttpResponse {
    HttpResponse::SeeOther().insert_header((header::LOCATION, address)).finish()
}
