//! Builds a report column by column, so that each column is named where its cells are read.

use domain::money::Money;
use domain::quantity::Quantity;

use super::{Cell, Column, Kind, Table};

/// Each thing becomes a row.
pub struct Rows<T> {
    things: Vec<T>,
    table: Table,
}

impl<T> Rows<T> {
    pub fn new(things: impl IntoIterator<Item = T>) -> Rows<T> {
        let things: Vec<T> = things.into_iter().collect();
        let rows = things.iter().map(|_| Vec::new()).collect();
        Rows { things, table: Table { columns: Vec::new(), rows } }
    }

    #[must_use]
    pub fn column(self, column: Column, cell: impl Fn(&T) -> Cell) -> Rows<T> {
        self.add(column, &cell)
    }

    /// Takes any closure, so that it is compiled once for a report and not for each column.
    fn add(mut self, column: Column, cell: &dyn Fn(&T) -> Cell) -> Rows<T> {
        self.table.columns.push(column);
        for (row, thing) in self.table.rows.iter_mut().zip(&self.things) {
            row.push(cell(thing));
        }
        self
    }

    #[must_use]
    pub fn text<S: ToString>(self, name: &'static str, text: impl Fn(&T) -> S) -> Rows<T> {
        self.add(Column::text(name), &|thing| Cell::Text(text(thing).to_string()))
    }

    /// Words of a closed list.
    #[must_use]
    pub fn word<W: Into<String>>(self, name: &'static str, word: impl Fn(&T) -> W) -> Rows<T> {
        self.add(Column::text(name), &|thing| Cell::Word(word(thing).into()))
    }

    #[must_use]
    pub fn count<N: TryInto<i64>>(self, name: &'static str, count: impl Fn(&T) -> N) -> Rows<T> {
        self.add(Column::count(name), &|thing| Cell::Count(count(thing).try_into().unwrap_or(i64::MAX)))
    }

    /// In minor units. A cell without an amount is empty.
    #[must_use]
    pub fn money<M: Into<Option<i64>>>(self, name: &'static str, minor: impl Fn(&T) -> M) -> Rows<T> {
        self.add(Column::money(name), &|thing| match minor(thing).into() {
            Some(minor) => Cell::Money(Money::from_minor(minor)),
            None => Cell::Text(String::new()),
        })
    }

    /// A cell without a quantity is empty.
    #[must_use]
    pub fn quantity<Q: Into<Option<Quantity>>>(self, name: &'static str, quantity: impl Fn(&T) -> Q) -> Rows<T> {
        let column = Column { name, kind: Kind::Quantity, summed: false };
        self.add(column, &|thing| quantity(thing).into().map_or(Cell::Text(String::new()), Cell::Quantity))
    }

    /// The sum of the last column over all rows is meaningful.
    #[must_use]
    pub fn summed(mut self) -> Rows<T> {
        if let Some(column) = self.table.columns.last_mut() {
            column.summed = true;
        }
        self
    }

    pub fn table(self) -> Table {
        self.table
    }
}
