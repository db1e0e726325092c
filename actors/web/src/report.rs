//! The result of a report, or a list: named columns and typed cells. Pages, files and commands show the same.

pub mod export;
pub mod render;
mod rows;

use domain::money::Money;
use domain::quantity::Quantity;

use crate::texts::{Words, spoken};

pub use rows::Rows;

/// Download formats: the label, and the value of `format` in the address.
pub const FILES: [(&str, &str); 3] = [("CSV", "csv"), ("Excel", "xlsx"), ("JSON", "json")];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Text,
    Count,
    Quantity,
    Money,
}

impl Kind {
    pub fn is_number(self) -> bool {
        self != Kind::Text
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Column {
    /// As in CSV and JSON: lower case, one word.
    pub name: &'static str,
    pub kind: Kind,
    /// Whether the column has a total.
    pub summed: bool,
}

impl Column {
    pub fn text(name: &'static str) -> Column {
        Column { name, kind: Kind::Text, summed: false }
    }

    pub fn count(name: &'static str) -> Column {
        Column { name, kind: Kind::Count, summed: false }
    }

    pub fn money(name: &'static str) -> Column {
        Column { name, kind: Kind::Money, summed: false }
    }

    /// The text "column-NAME", or the name as people write it.
    pub fn title(&self, words: &Words) -> String {
        words.find(&format!("column-{}", self.name.replace('_', "-"))).unwrap_or_else(|| spoken(self.name))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cell {
    Text(String),
    /// One of a closed list: pages say it in the visitor's language, files have it as it is.
    Word(String),
    Count(i64),
    Quantity(Quantity),
    Money(Money),
}

impl Cell {
    pub fn shown(&self, words: &Words) -> String {
        match self {
            Cell::Text(text) => text.clone(),
            Cell::Word(word) => words.word(word),
            Cell::Count(count) => words.count(*count),
            Cell::Quantity(quantity) => words.number(&quantity.to_string()),
            Cell::Money(amount) => words.money(*amount),
        }
    }
}

impl std::fmt::Display for Cell {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Cell::Text(text) | Cell::Word(text) => f.pad(text),
            Cell::Count(count) => f.pad(&count.to_string()),
            Cell::Quantity(quantity) => f.pad(&quantity.to_string()),
            Cell::Money(money) => f.pad(&money.to_string()),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    pub columns: Vec<Column>,
    pub rows: Vec<Vec<Cell>>,
}

impl Table {
    /// The sums of the columns that can be summed; none elsewhere.
    pub fn totals(&self) -> Vec<Option<Cell>> {
        (0..self.columns.len()).map(|index| self.total_of(index)).collect()
    }

    fn total_of(&self, index: usize) -> Option<Cell> {
        let column = self.columns[index];
        let cells = self.rows.iter().map(|row| &row[index]);
        let sum = |of: fn(&Cell) -> i64| cells.clone().map(of).sum::<i64>();
        match column.kind {
            _ if !column.summed => None,
            Kind::Text => None,
            Kind::Count => Some(Cell::Count(sum(number_of))),
            Kind::Quantity => Some(Cell::Quantity(Quantity::from_thousandths(sum(number_of)))),
            Kind::Money => Some(Cell::Money(Money::from_minor(sum(number_of)))),
        }
    }

    pub fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name == name)
    }
}

/// In per cent, with one decimal; `None` unless `of` is positive.
pub fn percent(part: i64, of: i64) -> Option<Quantity> {
    let tenths = (of > 0)
        .then(|| (i128::from(part) * 2_000 + i128::from(of) * i128::from(part.signum())) / (2 * i128::from(of)))?;
    i64::try_from(tenths * 100).ok().map(Quantity::from_thousandths)
}

fn number_of(cell: &Cell) -> i64 {
    match cell {
        Cell::Text(_) | Cell::Word(_) => 0,
        Cell::Count(count) => *count,
        Cell::Quantity(quantity) => quantity.thousandths(),
        Cell::Money(money) => money.minor(),
    }
}
