//! A table of a page: a caption for screen readers, heads with scope, numbers to the right, totals at the foot.

use askama::Template;
use messages::v1::business::Directory;

use crate::components::icon;
use crate::report::{ColumnKind, ReportTable};

#[derive(Clone, Debug, Default)]
pub struct Cell {
    pub text: String,
    pub link: Option<String>,
    /// "good", "bad", "quiet" or nothing: said by a mark as well as by the colour.
    pub tone: &'static str,
    /// It stands in small print under the text.
    pub note: String,
    /// The address of a small picture before the text. An empty address keeps its place free.
    pub picture: Option<String>,
    /// It gives the row a checkbox with this value, for [`BulkActions`](crate::bulk::BulkActions).
    pub pick: Option<String>,
}

impl Cell {
    pub fn text(text: impl Into<String>) -> Cell {
        Cell { text: text.into(), ..Cell::default() }
    }

    pub fn link(text: impl Into<String>, link: impl Into<String>) -> Cell {
        Cell { text: text.into(), link: Some(link.into()), ..Cell::default() }
    }

    pub fn note(self, note: impl Into<String>) -> Cell {
        Cell { note: note.into(), ..self }
    }

    pub fn tone(mut self, tone: &'static str) -> Cell {
        self.tone = tone;
        self
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Cell {
        Cell::text(text)
    }
}

#[derive(Clone, Debug)]
pub struct Column {
    pub title: String,
    pub number: bool,
    pub sort: Option<SortLink>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SortDirection {
    Ascending,
    Descending,
}

/// The link in a heading that sorts by its column.
#[derive(Clone, Debug)]
pub struct SortLink {
    pub href: String,
    /// It is set if the table is sorted by this column now.
    pub current: Option<SortDirection>,
}

impl Column {
    pub fn text(title: impl Into<String>) -> Column {
        Column { title: title.into(), number: false, sort: None }
    }

    pub fn number(title: impl Into<String>) -> Column {
        Column { title: title.into(), number: true, sort: None }
    }
}

#[derive(Clone, Debug, Default, Template)]
#[template(path = "table.html")]
pub struct Table {
    pub caption: String,
    pub columns: Vec<Column>,
    pub rows: Vec<Vec<Cell>>,
    /// Empty: no line of totals.
    pub totals: Vec<String>,
    /// Shown if there are no rows.
    pub empty: String,
}

impl Table {
    /// Takes a [`Cell::pick`] for each row.
    #[must_use]
    pub fn with_picks(mut self, picks: impl IntoIterator<Item = Option<String>>) -> Table {
        for (row, pick) in self.rows.iter_mut().zip(picks) {
            row[0].pick = pick;
        }
        self
    }

    /// Adds the currency of the business to the headings of amounts. The table was drawn from `data`, which has no points.
    pub fn name_currency(&mut self, data: &ReportTable, directory: &Directory) {
        let Some(currency) = directory.currency() else { return };
        for (heading, column) in self.columns.iter_mut().zip(&data.columns) {
            if column.kind == ColumnKind::Money && !heading.title.contains('%') {
                heading.title = format!("{},\u{a0}{}", heading.title, currency.symbol);
            }
        }
    }
}

/// Builds a table column by column, so that a heading and its cells are defined in one line. Each thing becomes a row.
pub struct TableOf<T> {
    things: Vec<T>,
    table: Table,
}

impl<T> TableOf<T> {
    pub fn new(caption: String, things: impl IntoIterator<Item = T>) -> TableOf<T> {
        let things: Vec<T> = things.into_iter().collect();
        let rows = things.iter().map(|_| Vec::new()).collect();
        TableOf { things, table: Table { caption, rows, ..Table::default() } }
    }

    #[must_use]
    pub fn text<C: Into<Cell>>(self, title: String, cell: impl Fn(&T) -> C) -> TableOf<T> {
        self.column(Column::text(title), &|thing| cell(thing).into())
    }

    #[must_use]
    pub fn number<C: Into<Cell>>(self, title: String, cell: impl Fn(&T) -> C) -> TableOf<T> {
        self.column(Column::number(title), &|thing| cell(thing).into())
    }

    fn column(mut self, column: Column, cell: &dyn Fn(&T) -> Cell) -> TableOf<T> {
        self.table.columns.push(column);
        for (row, thing) in self.table.rows.iter_mut().zip(&self.things) {
            row.push(cell(thing));
        }
        self
    }

    /// The table, or the text `empty` if it has no rows.
    pub fn or(self, empty: String) -> Table {
        Table { empty, ..self.table }
    }
}
