//! Sorts a whole table by the parameter `sort`, before it is cut for the page: `net` ascends and `-net` descends.

use std::cmp::Reverse;

use domain::search::sort_key;
use messages::v1::business::Directory;

use crate::report::{ReportCell, ReportTable};
use crate::table::{Column, SortDirection, SortLink, Table};
use crate::texts::Localizer;

pub struct TableSort<'a> {
    /// A name that the table lacks leaves its order as it is.
    pub column: &'a str,
    pub direction: SortDirection,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum SortKey {
    Empty,
    Number(i64),
    Text(String),
}

impl SortKey {
    fn of(cell: &ReportCell, l10n: &Localizer) -> SortKey {
        match cell {
            ReportCell::Count(count) => SortKey::Number(*count),
            ReportCell::Quantity(quantity) => SortKey::Number(quantity.thousandths()),
            ReportCell::Money(amount) => SortKey::Number(amount.minor()),
            ReportCell::Text(text) if text.is_empty() => SortKey::Empty,
            // Tills, shifts and cashiers have numbers as text, and 9 comes before 10.
            ReportCell::Text(text) => text.parse().map_or_else(|_| SortKey::Text(sort_key(text)), SortKey::Number),
            ReportCell::Word(word) => SortKey::Text(sort_key(&l10n.word(word))),
        }
    }
}

impl<'a> TableSort<'a> {
    pub fn parse(parameter: &'a str) -> TableSort<'a> {
        match parameter.strip_prefix('-') {
            Some(column) => TableSort { column, direction: SortDirection::Descending },
            None => TableSort { column: parameter, direction: SortDirection::Ascending },
        }
    }

    /// Sorts by what the reader sees, which is the name of a store and not its code. Equal rows keep their order.
    pub fn apply(&self, data: &mut ReportTable, directory: &Directory, l10n: &Localizer) {
        let Some(column) = data.column(self.column) else { return };
        let keys: Vec<SortKey> =
            data.with_names(directory).rows.iter().map(|row| SortKey::of(&row[column], l10n)).collect();
        let mut order: Vec<usize> = (0..keys.len()).collect();
        match self.direction {
            SortDirection::Ascending => order.sort_by_key(|row| &keys[*row]),
            SortDirection::Descending => order.sort_by_key(|row| Reverse(&keys[*row])),
        }
        data.rows = order.into_iter().map(|row| std::mem::take(&mut data.rows[row])).collect();
    }

    /// Turns the headings into links. `address` is that of the page without `sort`.
    pub fn link_headings(&self, table: &mut Table, data: &ReportTable, address: &str) {
        if data.rows.len() < 2 {
            return;
        }
        for (heading, column) in table.columns.iter_mut().zip(&data.columns) {
            self.link_heading(heading, column.name, address);
        }
    }

    /// Does the same for one heading, whose column is called `name` in the address.
    pub fn link_heading(&self, heading: &mut Column, name: &str, address: &str) {
        let separator = if address.contains('?') { '&' } else { '?' };
        let current = (name == self.column).then_some(self.direction);
        // The first click puts the largest figures on top, and a second one turns the order round.
        let descends = current.map_or(heading.number, |now| now == SortDirection::Ascending);
        let sign = if descends { "-" } else { "" };
        heading.sort = Some(SortLink { href: format!("{address}{separator}sort={sign}{name}"), current });
    }
}
