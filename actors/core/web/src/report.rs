//! Every report implements [`Report`]. Its result, like any list, is a table of named columns and typed cells, so that
//! pages, files and commands show the same.

mod arguments;
mod definition;
mod error;
pub mod export;
mod registry;
pub mod render;
mod rows;

use domain::money::Money;
use domain::quantity::Quantity;

use crate::texts::{Localizer, humanise};

pub use arguments::{PagingKey, ReportArguments, ReportRange};
pub use definition::{Report, ReportFuture, ReportParameter, ReportResult, ReportScope, ReportSpec};
pub use error::{ReportError, not_too_many};
pub use registry::{BoundReport, PrepareReport, ReportHome, ReportNode, ReportRegistry, ReportSet};
pub use rows::ReportBuilder;

/// These columns hold a date, or a date and time.
const DATE_COLUMNS: [&str; 9] = ["day", "at", "opened", "closed", "expires", "due", "since", "starts", "sent"];

/// Download formats: the label, and the value of `format` in the address.
pub const FILES: [(&str, &str); 3] = [("CSV", "csv"), ("Excel", "xlsx"), ("JSON", "json")];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColumnKind {
    Text,
    Count,
    Quantity,
    Money,
}

impl ColumnKind {
    pub fn is_number(self) -> bool {
        self != ColumnKind::Text
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReportColumn {
    /// CSV and JSON use this name, which is one word in lower case.
    pub name: &'static str,
    pub kind: ColumnKind,
    /// Whether the column has a total.
    pub summed: bool,
    /// The total of a percentage comes from the totals of two other columns.
    pub share: Option<ColumnShare>,
    /// Pages show it instead of these columns, which keep their released meaning for programs.
    pub replaces: &'static [&'static str],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ColumnShare {
    pub part: &'static str,
    pub whole: &'static str,
}

impl ReportColumn {
    pub fn text(name: &'static str) -> ReportColumn {
        ReportColumn { name, kind: ColumnKind::Text, summed: false, share: None, replaces: &[] }
    }

    pub fn count(name: &'static str) -> ReportColumn {
        ReportColumn { name, kind: ColumnKind::Count, summed: false, share: None, replaces: &[] }
    }

    pub fn quantity(name: &'static str) -> ReportColumn {
        ReportColumn { name, kind: ColumnKind::Quantity, summed: false, share: None, replaces: &[] }
    }

    pub fn money(name: &'static str) -> ReportColumn {
        ReportColumn { name, kind: ColumnKind::Money, summed: false, share: None, replaces: &[] }
    }

    /// Writes one of its cells for a page. Tables hold dates as files have them.
    pub fn display(&self, cell: &ReportCell, l10n: &Localizer) -> String {
        match cell {
            ReportCell::Text(text) if DATE_COLUMNS.contains(&self.name) => l10n.for_page().stored_day(text),
            _ => cell.display(l10n),
        }
    }

    /// Returns the text "column-NAME", or else that of the column which it replaces, or else the name as people write it.
    pub fn title(&self, l10n: &Localizer) -> String {
        let text = |name: &str| l10n.find(&format!("column-{}", name.replace('_', "-")));
        text(self.name).or_else(|| text(self.replaces.first()?)).unwrap_or_else(|| humanise(self.name))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReportCell {
    Text(String),
    /// One of a closed list: pages say it in the visitor's language, files have it as it is.
    Word(String),
    Count(i64),
    Quantity(Quantity),
    Money(Money),
}

impl ReportCell {
    pub fn display(&self, l10n: &Localizer) -> String {
        match self {
            ReportCell::Text(text) => text.clone(),
            ReportCell::Word(word) => l10n.word(word),
            ReportCell::Count(count) => l10n.count(*count),
            ReportCell::Quantity(quantity) => l10n.number(&quantity.to_string()),
            ReportCell::Money(amount) => l10n.money(*amount),
        }
    }
}

impl std::fmt::Display for ReportCell {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            ReportCell::Text(text) | ReportCell::Word(text) => f.pad(text),
            ReportCell::Count(count) => f.pad(&count.to_string()),
            ReportCell::Quantity(quantity) => f.pad(&quantity.to_string()),
            ReportCell::Money(money) => f.pad(&money.to_string()),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportTable {
    pub columns: Vec<ReportColumn>,
    pub rows: Vec<Vec<ReportCell>>,
}

impl ReportTable {
    /// The sums of the columns that can be summed; none elsewhere.
    pub fn totals(&self) -> Vec<Option<ReportCell>> {
        (0..self.columns.len()).map(|index| self.total_of(index)).collect()
    }

    fn total_of(&self, index: usize) -> Option<ReportCell> {
        let column = self.columns[index];
        if let Some(ColumnShare { part, whole }) = column.share {
            let total = |name| Some(number_of(&self.total_of(self.column(name)?)?));
            return percent(total(part)?, total(whole)?).map(ReportCell::Quantity);
        }
        let cells = self.rows.iter().map(|row| &row[index]);
        let sum = |of: fn(&ReportCell) -> i64| cells.clone().map(of).sum::<i64>();
        match column.kind {
            _ if !column.summed => None,
            ColumnKind::Text => None,
            ColumnKind::Count => Some(ReportCell::Count(sum(number_of))),
            ColumnKind::Quantity => Some(ReportCell::Quantity(Quantity::from_thousandths(sum(number_of)))),
            ColumnKind::Money => Some(ReportCell::Money(Money::from_minor(sum(number_of)))),
        }
    }

    /// Leaves out the columns that only programs need, for a page.
    #[must_use]
    pub fn without(mut self, names: &[&str]) -> ReportTable {
        for name in names {
            let Some(index) = self.column(name) else { continue };
            self.columns.remove(index);
            for row in &mut self.rows {
                row.remove(index);
            }
        }
        self
    }

    /// Returns it as a page shows it: see [`ReportColumn::replaces`].
    #[must_use]
    pub fn for_people(self) -> ReportTable {
        let is_replaced = |name| self.columns.iter().any(|column| column.replaces.contains(name));
        let mut shown =
            Vec::from_iter((0..self.columns.len()).filter(|index| !is_replaced(&self.columns[*index].name)));
        if shown.len() == self.columns.len() {
            return self;
        }
        shown.sort_by_key(|index| {
            self.columns[*index].replaces.first().and_then(|name| self.column(name)).unwrap_or(*index)
        });

        let pick = |mut row: Vec<ReportCell>| {
            shown.iter().map(|index| std::mem::replace(&mut row[*index], ReportCell::Count(0))).collect()
        };
        ReportTable {
            columns: shown.iter().map(|index| self.columns[*index]).collect(),
            rows: self.rows.into_iter().map(pick).collect(),
        }
    }

    pub fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name == name)
    }
}

/// Returns the share in per cent with one decimal, or `None` unless `of` is positive.
pub fn percent(part: i64, of: i64) -> Option<Quantity> {
    let tenths = (of > 0)
        .then(|| (i128::from(part) * 2_000 + i128::from(of) * i128::from(part.signum())) / (2 * i128::from(of)))?;
    i64::try_from(tenths * 100).ok().map(Quantity::from_thousandths)
}

fn number_of(cell: &ReportCell) -> i64 {
    match cell {
        ReportCell::Text(_) | ReportCell::Word(_) => 0,
        ReportCell::Count(count) => *count,
        ReportCell::Quantity(quantity) => quantity.thousandths(),
        ReportCell::Money(money) => money.minor(),
    }
}
