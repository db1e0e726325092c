//! Reports. Each has a file and a line in [`all`], from which its page, command, exports and menu entry follow.

pub mod audit;
pub mod cancelled;
pub mod cash;
pub mod cashiers;
pub mod compare;
pub mod four_way;
pub(crate) mod gaps;
pub mod paging;
pub mod reconcile;
pub mod returns;
mod rows;
pub mod sales;
pub mod shifts;
pub(crate) mod sums;
pub mod taxes;
pub mod voids;
pub mod weekdays;

use std::collections::BTreeMap;

use chrono::NaiveDate;
use futures_util::future::BoxFuture;
use sea_orm::{DatabaseConnection, DbErr};
use web::report::ReportTable;
use web::rights::StoreScope;

/// Days are business days, both ends included.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportArguments {
    pub by: Option<String>,
    pub from: Option<NaiveDate>,
    pub to: Option<NaiveDate>,
    pub store: Option<String>,
    /// The stores that the reader may see.
    pub allowed: StoreScope,
    /// For a page: a large chain's sales by item or group may leave out the last minutes. Files are always complete.
    pub may_lag: bool,
    /// The database is of an earlier version, and lacks the newer tables of sums.
    pub is_before_upgrade: bool,
    /// Narrows the period to one page; see [`paging::narrow`].
    pub part: paging::ReportRange,
    /// Report-specific parameters; see [`ReportDefinition::takes`].
    pub more: BTreeMap<String, String>,
}

impl ReportArguments {
    /// Neither the query nor the reader's rights leave out a store.
    fn is_whole_chain(&self) -> bool {
        self.store.is_none() && self.allowed.is_all()
    }

    /// The value of one of [`ReportDefinition::takes`].
    pub fn chosen(&self, name: &str) -> Option<&str> {
        self.more.get(name).map(String::as_str)
    }
}

/// A report-specific parameter and its allowed values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReportParameter {
    pub name: &'static str,
    pub values: &'static [&'static str],
}

#[derive(Debug, thiserror::Error)]
pub enum ReportError {
    #[error("there is no report \"{name}\": choose one of {known}")]
    NoSuchReport { name: String, known: String },
    #[error("report \"{report}\" cannot be made by \"{by}\": choose one of {known}")]
    NoSuchBy { report: &'static str, by: String, known: String },
    #[error("report \"{report}\" is made in one way: leave out \"by\"")]
    NotBy { report: &'static str },
    #[error("report \"{report}\" takes no \"{name}\"")]
    NoSuchChoice { report: &'static str, name: String },
    #[error("\"{name}\" of report \"{report}\" cannot be \"{value}\": choose one of {known}")]
    NoSuchValue { report: &'static str, name: String, value: String, known: String },
    #[error("\"{0}\" is not a day: write it as 2026-11-25")]
    NotADay(String),
    #[error("the first day, {from}, is after the last, {to}")]
    DaysTurnedRound { from: NaiveDate, to: NaiveDate },
    #[error("the report has more than {rows_max} rows: choose fewer days or one store")]
    TooLong { rows_max: usize },
    #[error("{what} cannot be read: {reason}")]
    Unreadable { what: String, reason: String },
    #[error("the database did not answer: {0}")]
    Database(#[from] DbErr),
}

type RunReport =
    for<'a> fn(&'a DatabaseConnection, &'a ReportArguments) -> BoxFuture<'a, Result<ReportTable, ReportError>>;

#[derive(Clone, Copy, Debug)]
pub struct ReportDefinition {
    pub name: &'static str,
    /// The supported groupings, default first; empty if there is no choice.
    pub by: &'static [&'static str],
    /// Its parameters besides the period and the store.
    pub takes: &'static [ReportParameter],
    run: RunReport,
}

impl ReportDefinition {
    pub async fn run(
        &self,
        database: &DatabaseConnection,
        arguments: &ReportArguments,
    ) -> Result<ReportTable, ReportError> {
        if let (Some(from), Some(to)) = (arguments.from, arguments.to)
            && from > to
        {
            return Err(ReportError::DaysTurnedRound { from, to });
        }
        self.check(arguments)?;
        (self.run)(database, arguments).await
    }

    fn check(&self, arguments: &ReportArguments) -> Result<(), ReportError> {
        let report = self.name;
        if let Some(by) = arguments.by.as_ref().filter(|by| !self.by.contains(&by.as_str())) {
            if self.by.is_empty() {
                return Err(ReportError::NotBy { report });
            }
            return Err(ReportError::NoSuchBy { report, by: by.clone(), known: self.by.join(", ") });
        }
        for (name, value) in &arguments.more {
            let Some(choice) = self.takes.iter().find(|choice| choice.name == name) else {
                return Err(ReportError::NoSuchChoice { report, name: name.clone() });
            };
            if !choice.values.contains(&value.as_str()) {
                let known = choice.values.join(", ");
                return Err(ReportError::NoSuchValue { report, name: name.clone(), value: value.clone(), known });
            }
        }
        Ok(())
    }
}

/// All reports. `store_sales` is `sales` run on a store's own database.
pub fn all() -> &'static [ReportDefinition] {
    &[
        sales::SALES,
        sales::STORE_SALES,
        shifts::SHIFTS,
        cash::CASH,
        returns::RETURNS,
        cancelled::CANCELLED,
        voids::VOIDS,
        voids::VOIDS_BY_CASHIER,
        audit::AUDIT,
        reconcile::RECONCILE,
        compare::COMPARE,
        weekdays::WEEKDAYS,
        cashiers::CASHIERS,
        four_way::FOUR_WAY,
        taxes::TAXES,
    ]
}

pub fn find(name: &str) -> Result<&'static ReportDefinition, ReportError> {
    all()
        .iter()
        .find(|report| report.name == name)
        .ok_or_else(|| ReportError::NoSuchReport { name: name.to_owned(), known: names() })
}

/// All names, for help and error messages.
pub fn names() -> String {
    all().iter().map(|report| report.name).collect::<Vec<_>>().join(", ")
}
