//! Builds a report column by column, so that each column is named where its cells are read.

use domain::money::Money;
use domain::quantity::Quantity;

use super::{ColumnShare, ReportCell, ReportColumn, ReportTable};

/// Each thing becomes a row.
pub struct ReportBuilder<T> {
    things: Vec<T>,
    table: ReportTable,
}

impl<T> ReportBuilder<T> {
    pub fn new(things: impl IntoIterator<Item = T>) -> ReportBuilder<T> {
        let things: Vec<T> = things.into_iter().collect();
        let rows = things.iter().map(|_| Vec::new()).collect();
        ReportBuilder { things, table: ReportTable { columns: Vec::new(), rows } }
    }

    #[must_use]
    pub fn column(self, column: ReportColumn, cell: impl Fn(&T) -> ReportCell) -> ReportBuilder<T> {
        self.add(column, &cell)
    }

    /// Takes any closure, so that it is compiled once for a report and not for each column.
    fn add(mut self, column: ReportColumn, cell: &dyn Fn(&T) -> ReportCell) -> ReportBuilder<T> {
        self.table.columns.push(column);
        for (row, thing) in self.table.rows.iter_mut().zip(&self.things) {
            row.push(cell(thing));
        }
        self
    }

    #[must_use]
    pub fn text<S: ToString>(self, name: &'static str, text: impl Fn(&T) -> S) -> ReportBuilder<T> {
        self.add(ReportColumn::text(name), &|thing| ReportCell::Text(text(thing).to_string()))
    }

    /// Words of a closed list.
    #[must_use]
    pub fn word<W: Into<String>>(self, name: &'static str, word: impl Fn(&T) -> W) -> ReportBuilder<T> {
        self.add(ReportColumn::text(name), &|thing| ReportCell::Word(word(thing).into()))
    }

    #[must_use]
    pub fn count<N: TryInto<i64>>(self, name: &'static str, count: impl Fn(&T) -> N) -> ReportBuilder<T> {
        self.add(ReportColumn::count(name), &|thing| ReportCell::Count(count(thing).try_into().unwrap_or(i64::MAX)))
    }

    /// Amounts are given in minor units. A cell without an amount is empty.
    #[must_use]
    pub fn money<M: Into<Option<i64>>>(self, name: &'static str, minor: impl Fn(&T) -> M) -> ReportBuilder<T> {
        self.add(ReportColumn::money(name), &|thing| match minor(thing).into() {
            Some(minor) => ReportCell::Money(Money::from_minor(minor)),
            None => ReportCell::Text(String::new()),
        })
    }

    /// A cell without a quantity is empty.
    #[must_use]
    pub fn quantity<Q: Into<Option<Quantity>>>(
        self,
        name: &'static str,
        quantity: impl Fn(&T) -> Q,
    ) -> ReportBuilder<T> {
        let column = ReportColumn::quantity(name);
        self.add(column, &|thing| quantity(thing).into().map_or(ReportCell::Text(String::new()), ReportCell::Quantity))
    }

    /// The sum of the last column over all rows is meaningful.
    #[must_use]
    pub fn summed(mut self) -> ReportBuilder<T> {
        if let Some(column) = self.table.columns.last_mut() {
            column.summed = true;
        }
        self
    }

    /// Pages show the last column in place of these: see [`ReportColumn::replaces`].
    #[must_use]
    pub fn in_place_of(mut self, names: &'static [&'static str]) -> ReportBuilder<T> {
        if let Some(column) = self.table.columns.last_mut() {
            column.replaces = names;
        }
        self
    }

    /// The last column is a percentage, whose total is the share of one summed column in another.
    #[must_use]
    pub fn totalled_as(mut self, share: ColumnShare) -> ReportBuilder<T> {
        if let Some(column) = self.table.columns.last_mut() {
            column.share = Some(share);
        }
        self
    }

    pub fn table(self) -> ReportTable {
        self.table
    }
}
