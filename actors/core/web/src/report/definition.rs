//! The trait that every report implements, and what a report declares about itself.

use futures_util::future::BoxFuture;

use super::{ReportArguments, ReportError, ReportTable};
use crate::address::with_query;
use crate::rights::Right;
use crate::texts::Localizer;

pub type ReportResult = Result<ReportTable, ReportError>;
pub type ReportFuture<'a> = BoxFuture<'a, ReportResult>;

/// A report that its feature lists in a [`ReportSet`](super::ReportSet) has a page, a command, a REST route and exports,
/// and can be saved and mailed. `Db` is the connection that it reads, whose type this crate does not know.
pub trait Report<Db>: Sync {
    fn spec(&self) -> ReportSpec;

    /// Reads the table. It must not write, because commands open the database only for reading.
    fn table<'a>(&'a self, database: &'a Db, arguments: &'a ReportArguments) -> ReportFuture<'a>;

    /// Refuses arguments that the report does not take, and otherwise reads the table.
    fn run<'a>(&'a self, database: &'a Db, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        match self.spec().check(arguments) {
            Ok(()) => self.table(database, arguments),
            Err(error) => Box::pin(std::future::ready(Err(error))),
        }
    }
}

/// Says which stores a report covers, and so whether visitors who are bound to stores may read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportScope {
    /// The report keeps to [`ReportArguments::store`] and [`ReportArguments::allowed`], so they may.
    AllowedStores,
    /// The report keeps to [`ReportArguments::store`], but is closed to them.
    WholeChain,
    /// The database belongs to one store. The report is open to those who reach that store's own pages.
    OwnStore,
}

/// A parameter that only some reports take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReportParameter {
    pub name: &'static str,
    /// The allowed words. A parameter without any takes a whole number, unless its report says that it takes a text.
    pub values: &'static [&'static str],
}

#[derive(Clone, Copy, Debug)]
pub struct ReportSpec {
    /// It is unique among all features, and names the report in addresses, commands and files.
    pub name: &'static str,
    /// A visitor needs all of them.
    pub rights: &'static [Right],
    pub scope: ReportScope,
    /// The supported groupings, with the default first. The list is empty if there is no choice.
    pub by: &'static [&'static str],
    /// The parameters besides the grouping, the period and the store.
    pub takes: &'static [ReportParameter],
    /// These of them take any text.
    pub text_parameters: &'static [&'static str],
}

impl ReportSpec {
    pub const fn new(name: &'static str, rights: &'static [Right], scope: ReportScope) -> ReportSpec {
        ReportSpec { name, rights, scope, by: &[], takes: &[], text_parameters: &[] }
    }

    #[must_use]
    pub const fn grouped_by(self, by: &'static [&'static str]) -> ReportSpec {
        ReportSpec { by, ..self }
    }

    #[must_use]
    pub const fn taking(self, takes: &'static [ReportParameter]) -> ReportSpec {
        ReportSpec { takes, ..self }
    }

    /// Returns the feature's text `report-NAME`.
    pub fn title(&self, l10n: &Localizer) -> String {
        l10n.tr(&format!("report-{}", self.name.replace('_', "-")))
    }

    /// Returns the feature's text `about-NAME`, or an empty one.
    pub fn about(&self, l10n: &Localizer) -> String {
        l10n.find(&format!("about-{}", self.name.replace('_', "-"))).unwrap_or_default()
    }

    /// Returns the grouping that is asked for, or else the default.
    pub fn grouping(&self, arguments: &ReportArguments) -> &'static str {
        let asked = self.by.iter().find(|by| arguments.by.as_deref() == Some(by));
        asked.or(self.by.first()).copied().unwrap_or_default()
    }

    /// Returns the address of the form that saves the report. It leaves out arguments that the report does not take.
    pub fn saving_address(&self, arguments: &ReportArguments) -> String {
        let store = arguments.store.as_deref().unwrap_or_default();
        let mut pairs = vec![("report", self.name), ("by", self.grouping(arguments)), ("store", store)];
        for parameter in self.takes {
            pairs.push((parameter.name, arguments.chosen(parameter.name).unwrap_or_default()));
        }
        with_query("/saved-reports", pairs)
    }

    fn check(&self, arguments: &ReportArguments) -> Result<(), ReportError> {
        let report = self.name;
        if let (Some(from), Some(to)) = (arguments.from, arguments.to)
            && from > to
        {
            return Err(ReportError::DaysTurnedRound { from, to });
        }
        if let Some(by) = arguments.by.as_ref().filter(|by| !self.by.contains(&by.as_str())) {
            if self.by.is_empty() {
                return Err(ReportError::NotBy { report });
            }
            return Err(ReportError::NoSuchBy { report, by: by.clone(), known: self.by.join(", ") });
        }
        for (name, value) in &arguments.more {
            let Some(parameter) = self.takes.iter().find(|parameter| parameter.name == name) else {
                return Err(ReportError::NoSuchChoice { report, name: name.clone() });
            };
            if self.text_parameters.contains(&parameter.name) {
                continue;
            }
            if parameter.values.is_empty() {
                arguments.number(name)?;
            } else if !parameter.values.contains(&value.as_str()) {
                let known = parameter.values.join(", ");
                return Err(ReportError::NoSuchValue { report, name: name.clone(), value: value.clone(), known });
            }
        }
        Ok(())
    }
}
