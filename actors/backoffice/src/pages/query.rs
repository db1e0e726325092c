//! Query parameters of a report, shared by pages, exports and the REST API.

use std::collections::BTreeMap;

use actix_web::HttpResponse;
use chrono::{NaiveDate, TimeDelta};
use sea_orm::DatabaseConnection;
use serde::Deserialize;
use web::address::with_query;
use web::doors::Visitor;
use web::page::Page;
use web::refusal::Refusal;
use web::report::{Table, export};
use web::rights::ViewSales;
use web::texts::Words;

use super::Trade;
use crate::reports::{self, Arguments, Report, ReportError, paging};

type Reader = Page<ViewSales, Trade>;

/// Empty fields count as left out.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Query {
    by: String,
    from: String,
    to: String,
    store: String,
    format: String,
    /// On a page only: the day and store at which the page before ended, as "2026-11-25/S1".
    after: String,
    /// Report-specific parameters.
    #[serde(flatten)]
    more: BTreeMap<String, String>,
}

fn given(text: &str) -> Option<&str> {
    Some(text.trim()).filter(|text| !text.is_empty())
}

fn day(text: &str) -> Result<Option<NaiveDate>, ReportError> {
    given(text).map(|text| text.parse().map_err(|_| ReportError::NotADay(text.to_owned()))).transpose()
}

impl Query {
    /// The arguments, limited to the visitor's stores. What cannot be used is left out, and [`Query::check`] names it.
    pub fn arguments(&self, visitor: &Visitor) -> Arguments {
        Arguments {
            by: given(&self.by).map(str::to_owned),
            from: day(&self.from).unwrap_or_default(),
            to: day(&self.to).unwrap_or_default(),
            store: given(&self.store).map(str::to_owned),
            more: self.more.iter().filter_map(|(name, value)| Some((name.clone(), given(value)?.to_owned()))).collect(),
            allowed: visitor.stores.clone(),
            ..Arguments::default()
        }
    }

    /// Refuses a malformed day, in the words of `refused`, and a store that is not the visitor's.
    pub fn check(&self, visitor: &Visitor, refused: impl Fn(ReportError) -> Refusal) -> Result<(), Refusal> {
        day(&self.from).and(day(&self.to)).map_err(refused)?;
        given(&self.store).map_or(Ok(()), |store| visitor.require_store(store))
    }

    /// The arguments of the page that is asked for, of a report that may have several.
    pub async fn part(&self, page: &Reader, report: &Report, arguments: &Arguments) -> Result<Arguments, Refusal> {
        let after =
            self.after.split_once('/').and_then(|(day, store)| Some((day.parse().ok()?, store.replace('\0', ""))));
        if self.check(&page.visitor, refused).is_err() {
            return Ok(arguments.clone());
        }
        paging::narrow(&page.reader, report.name, arguments.clone(), after).await.map_err(Refusal::failed)
    }

    /// The report for a page. If it is refused, the table is empty, so that the page can still show its filter.
    pub async fn run(&self, page: &Reader, report: &Report, arguments: &Arguments) -> (Table, Option<Refusal>) {
        let refused = |error| refused_in(&page.words, error);
        let made = async {
            self.check(&page.visitor, refused)?;
            report.run(&page.reader, &Arguments { may_lag: true, ..arguments.clone() }).await.map_err(refused)
        };
        made.await.map_or_else(|refusal| (Table::default(), Some(refusal)), |made| (made, None))
    }

    /// The report as a file, or as data for a program.
    pub async fn export(self, page: &Reader, name: &str, is_for_program: bool) -> Result<HttpResponse, Refusal> {
        let report = reports::find(name).map_err(refused)?;
        self.check(&page.visitor, refused)?;
        let made = report.run(&page.reader, &self.arguments(&page.visitor)).await.map_err(refused)?;
        if is_for_program {
            return export::answer_program(report.name, self.format, made).await;
        }
        export::answer_beside(report.name, self.format, made).await
    }
}

/// A report with its title, as `visitor` would get it with this query. For reports that are made on a schedule.
pub async fn run_for(
    reader: &DatabaseConnection,
    visitor: &Visitor,
    name: &str,
    query: BTreeMap<String, String>,
) -> Result<(String, Table), Refusal> {
    let words = Words::new(&super::TEXTS, visitor.language);
    let refused = |error| refused_in(&words, error);
    let query: Query = serde_json::from_value(serde_json::json!(query)).map_err(Refusal::failed)?;
    query.check(visitor, refused)?;
    let made = reports::find(name).map_err(refused)?.run(reader, &query.arguments(visitor)).await;
    Ok((super::reports::title(&words, name), made.map_err(refused)?))
}

/// The page's `note`, after a sentence on the receipts that it leaves out, if it does.
pub async fn with_lag(page: &Reader, arguments: &Arguments, note: String) -> Result<String, Refusal> {
    let Some(by @ ("product" | "group")) = arguments.by.as_deref() else { return Ok(note) };
    if reports::compare::is_like_for_like(arguments) {
        return Ok(note);
    }
    let days = reports::sums::days(&page.reader, &Arguments { may_lag: true, ..arguments.clone() }, by).await;
    Ok(match days.map_err(Refusal::failed)?.left_out {
        0 => note,
        count => page.words.with("report-lags", [("count", page.words.count(count).into())]) + " " + &note,
    })
}

/// This many days up to `to`.
pub fn last_days(arguments: Arguments, days: i64, to: NaiveDate) -> Arguments {
    Arguments { from: Some(to - TimeDelta::days(days - 1)), to: Some(to), ..arguments }
}

pub fn refused(error: ReportError) -> Refusal {
    match error {
        ReportError::NoSuchReport { .. } => Refusal::not_found(format!("{error}.")),
        ReportError::Database(error) => Refusal::failed(error),
        other => Refusal::bad_request(format!("{other}.")),
    }
}

/// Like [`refused`], but explains wrong arguments in the visitor's language.
pub fn refused_in(words: &Words, error: ReportError) -> Refusal {
    Refusal::bad_request(match error {
        ReportError::DaysTurnedRound { from, to } => {
            words.with("report-days-turned-round", [("from", words.day(from).into()), ("to", words.day(to).into())])
        }
        ReportError::TooLong { rows_max } => words.with("report-too-long", [("rows", words.count(rows_max).into())]),
        ReportError::NotADay(given) => words.with("report-not-a-day", [("given", given.into())]),
        ReportError::NoSuchBy { by: given, known, .. } | ReportError::NoSuchValue { value: given, known, .. } => {
            words.with("report-not-a-choice", [("given", given.into()), ("known", known.into())])
        }
        ReportError::NotBy { .. } => words.with("report-not-taken", [("given", "by".into())]),
        ReportError::NoSuchChoice { name, .. } => words.with("report-not-taken", [("given", name.into())]),
        ReportError::NoSuchReport { name, known } => {
            return Refusal::not_found(words.with("report-unknown", [("given", name.into()), ("known", known.into())]));
        }
        other => return refused(other),
    })
}

/// The address of a page or a file with these arguments.
pub fn link(path: &str, arguments: &Arguments, format: Option<&str>) -> String {
    let Arguments { by, from, to, store, more, .. } = arguments;
    let days =
        [("from", from), ("to", to)].into_iter().filter_map(|(name, day)| Some((name, day.as_ref()?.to_string())));
    let query = by.iter().map(|by| ("by", by.clone())).chain(days);
    let query = query.chain(store.iter().map(|store| ("store", store.clone())));
    let query = query.chain(more.iter().map(|(name, value)| (name.as_str(), value.clone())));
    let query = query.chain(format.map(|format| ("format", format.to_owned())));
    let pairs = Vec::from_iter(query);
    with_query(path, pairs.iter().map(|(name, value)| (*name, value.as_str())))
}
