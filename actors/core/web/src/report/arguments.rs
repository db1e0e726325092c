//! The arguments of a report: its period, its stores, its grouping and its own parameters.

use std::collections::BTreeMap;

use chrono::NaiveDate;

use super::ReportError;
use crate::rights::StoreScope;
use crate::texts::Localizer;

/// Both have years of four digits, because SQLite compares days as text.
const EARLIEST_DAY: NaiveDate = NaiveDate::from_ymd_opt(1970, 1, 1).expect("it is a day");
const LATEST_DAY: NaiveDate = NaiveDate::from_ymd_opt(2999, 12, 31).expect("it is a day");

/// The period includes both ends. An end that is left out is open.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportArguments {
    pub by: Option<String>,
    pub from: Option<NaiveDate>,
    pub to: Option<NaiveDate>,
    pub store: Option<String>,
    /// The stores that the reader may see.
    pub allowed: StoreScope,
    /// A page may leave out the last minutes if that makes it much quicker. Files are always complete.
    pub may_lag: bool,
    /// The database is of an earlier version, and lacks the newer tables.
    pub is_before_upgrade: bool,
    /// Narrows the period to one page of a long list.
    pub part: ReportRange,
    /// The values of [`ReportSpec::takes`](super::ReportSpec::takes), by name.
    pub more: BTreeMap<String, String>,
}

/// A business day of a store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PagingKey {
    pub day: NaiveDate,
    pub store: String,
}

/// `None` leaves that end as the period has it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportRange {
    pub after: Option<PagingKey>,
    pub last: Option<PagingKey>,
}

impl ReportArguments {
    /// Asks for these days in all stores.
    pub fn between(from: NaiveDate, to: NaiveDate) -> ReportArguments {
        ReportArguments { from: Some(from), to: Some(to), ..ReportArguments::default() }
    }

    /// Returns `from`, or a day before all records.
    pub fn first_day(&self) -> NaiveDate {
        self.from.unwrap_or(EARLIEST_DAY)
    }

    /// Returns `to`, or a day after all records.
    pub fn last_day(&self) -> NaiveDate {
        self.to.unwrap_or(LATEST_DAY)
    }

    /// Returns a sentence for a page if the period ends before it begins.
    pub(crate) fn period_warning(&self, l10n: &Localizer) -> Option<String> {
        let from = self.from?;
        let to = self.to.filter(|to| *to < from)?;
        Some(l10n.tr_with("report-days-turned-round", [("from", l10n.day(from).into()), ("to", l10n.day(to).into())]))
    }

    /// Neither the query nor the reader's rights leave out a store.
    pub fn is_whole_chain(&self) -> bool {
        self.store.is_none() && self.allowed.is_all()
    }

    /// Returns the stores that are both asked for and allowed, which may be none. `None` is the whole chain.
    pub fn stores(&self) -> Option<Vec<String>> {
        match &self.store {
            Some(store) if self.allowed.has(store) => Some(vec![store.clone()]),
            Some(_) => Some(Vec::new()),
            None => self.allowed.only().map(|codes| codes.into_iter().map(str::to_owned).collect()),
        }
    }

    /// Returns the value of one of the report's own parameters.
    pub fn chosen(&self, name: &str) -> Option<&str> {
        self.more.get(name).map(String::as_str)
    }

    /// Returns the value of a parameter that takes a whole number.
    pub fn number(&self, name: &str) -> Result<Option<u32>, ReportError> {
        self.chosen(name).map(|text| text.parse().map_err(|_| ReportError::NotANumber(text.to_owned()))).transpose()
    }
}
