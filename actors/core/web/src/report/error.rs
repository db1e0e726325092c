//! The reasons why a report is not made, in the words of commands and of the REST API.

use std::error::Error;
use std::fmt;

use chrono::NaiveDate;
use domain::validation::ValidationError;

use super::ReportNode;
use crate::forms;
use crate::texts::{Language, Localizer};

/// This crate cannot name the database's error, so `?` turns any [`Error`] into [`ReportError::Database`]. For that
/// reason this type is no [`Error`] itself, just as `anyhow::Error` is none.
#[derive(Debug)]
pub enum ReportError {
    NoSuchReport {
        name: String,
        known: String,
    },
    /// Another node holds the data of reports with such names.
    Elsewhere {
        name: String,
        node: ReportNode,
    },
    /// The report reads the database of a single store, and another was asked for.
    OtherStore {
        report: &'static str,
        store: String,
    },
    NoSuchBy {
        report: &'static str,
        by: String,
        known: String,
    },
    NotBy {
        report: &'static str,
    },
    NoSuchChoice {
        report: &'static str,
        name: String,
    },
    NoSuchValue {
        report: &'static str,
        name: String,
        value: String,
        known: String,
    },
    NotADay(String),
    NotANumber(String),
    DaysTurnedRound {
        from: NaiveDate,
        to: NaiveDate,
    },
    TooLong {
        rows_max: usize,
    },
    /// The report would break a limit of its feature. The texts of the kit must be able to explain it.
    Invalid(ValidationError),
    Unreadable {
        what: String,
        reason: String,
    },
    Database(Box<dyn Error + Send + Sync>),
}

impl<E: Error + Send + Sync + 'static> From<E> for ReportError {
    fn from(error: E) -> ReportError {
        ReportError::Database(Box::new(error))
    }
}

impl fmt::Display for ReportError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoSuchReport { name, known } => write!(f, "there is no report \"{name}\": choose one of {known}"),
            Self::Elsewhere { name, node: ReportNode::HeadOffice } => {
                write!(f, "report \"{name}\" is not made here: ask the head office, or use `hq-node report`")
            }
            Self::Elsewhere { name, node: ReportNode::StoreServer } => write!(
                f,
                "report \"{name}\" is not made here: ask the server of a store that has such sales, \
                 or use `store-node report` there"
            ),
            Self::OtherStore { report, store } => {
                write!(f, "report \"{report}\" of store \"{store}\" is not made here: ask that store's server")
            }
            Self::NoSuchBy { report, by, known } => {
                write!(f, "report \"{report}\" cannot be made by \"{by}\": choose one of {known}")
            }
            Self::NotBy { report } => write!(f, "report \"{report}\" is made in one way: leave out \"by\""),
            Self::NoSuchChoice { report, name } => write!(f, "report \"{report}\" takes no \"{name}\""),
            Self::NoSuchValue { report, name, value, known } => {
                write!(f, "\"{name}\" of report \"{report}\" cannot be \"{value}\": choose one of {known}")
            }
            Self::NotADay(given) => write!(f, "\"{given}\" is not a day: write it as 2026-11-25"),
            Self::NotANumber(given) => write!(f, "\"{given}\" is not a whole number"),
            Self::DaysTurnedRound { from, to } => write!(f, "the first day, {from}, is after the last, {to}"),
            Self::TooLong { rows_max } => {
                write!(f, "the report has more than {rows_max} rows: choose fewer days or one store")
            }
            Self::Invalid(invalid) => {
                write!(f, "{}: {}", invalid.field, forms::explain(&Localizer::of_kit(Language::En), invalid))
            }
            Self::Unreadable { what, reason } => write!(f, "{what} cannot be read: {reason}"),
            Self::Database(error) => write!(f, "the database did not answer: {error}"),
        }
    }
}

/// Refuses more than `rows_max` rows. The query must ask for one row more than that, so that an excess shows.
pub fn not_too_many<T>(rows: Vec<T>, rows_max: usize) -> Result<Vec<T>, ReportError> {
    if rows.len() > rows_max { Err(ReportError::TooLong { rows_max }) } else { Ok(rows) }
}
