//! The SQL by which the tables of sums are read. A row from before an upgrade has nulls in its newer columns, and then
//! the older ones stand in: see [`crate::old_days`].

use web::report::ReportArguments;

/// A command may read a database that is not upgraded yet.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SumsSchema {
    Current,
    BeforeUpgrade,
}

impl SumsSchema {
    pub(crate) fn of(arguments: &ReportArguments) -> SumsSchema {
        if arguments.is_before_upgrade { SumsSchema::BeforeUpgrade } else { SumsSchema::Current }
    }

    pub(crate) fn column(self, name: &str, stand_in: &str) -> String {
        match self {
            SumsSchema::Current => format!("COALESCE({name}, {stand_in})"),
            SumsSchema::BeforeUpgrade => stand_in.to_owned(),
        }
    }

    pub(crate) fn net_sales(self) -> String {
        self.column("net_sales", "sales - returns - vat")
    }
}

/// It is [`SumsSchema::net_sales`] of a table that is called `t`.
pub(crate) const JOINED_NET_SALES: &str = "COALESCE(t.net_sales, t.sales - t.returns - t.vat)";

pub(crate) fn sum_as(expression: &str, name: &str) -> String {
    format!("CAST(SUM({expression}) AS BIGINT) AS {name}")
}
