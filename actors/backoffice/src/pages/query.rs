//! Query parameters of a report, shared by pages, exports and the REST API.

use std::collections::BTreeMap;

use chrono::{NaiveDate, TimeDelta};
use schemars::JsonSchema;
use serde::Deserialize;
use web::address::with_query;
use web::authentication::Principal;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::report::{
    BoundReport, PagingKey, ReportArguments, ReportError, ReportNode, ReportRegistry, ReportTable, export,
};
use web::rights::ViewSales;
use web::texts::Localizer;

use super::TradeState;
use crate::reports::{self, paging};

type SalesPage = Page<ViewSales, TradeState>;

/// Empty fields count as left out.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub struct ReportQuery {
    by: String,
    /// The first business day.
    #[schemars(with = "NaiveDate")]
    from: String,
    /// The last business day.
    #[schemars(with = "NaiveDate")]
    to: String,
    /// A store's code.
    store: String,
    /// The default of the API is json.
    #[schemars(extend("enum" = ["json", "csv", "xlsx"]))]
    format: String,
    /// On a page only: the day and store at which the page before ended, as "2026-11-25/S1".
    #[schemars(skip)]
    after: String,
    /// Report-specific parameters.
    #[serde(flatten)]
    #[schemars(skip)]
    more: BTreeMap<String, String>,
}

fn given(text: &str) -> Option<&str> {
    Some(text.trim()).filter(|text| !text.is_empty())
}

fn day(text: &str) -> Result<Option<NaiveDate>, ReportError> {
    given(text).map(|text| text.parse().map_err(|_| ReportError::NotADay(text.to_owned()))).transpose()
}

impl ReportQuery {
    /// The arguments, limited to the visitor's stores. What cannot be used is left out, and [`ReportQuery::check`] names it.
    pub fn arguments(&self, principal: &Principal) -> ReportArguments {
        ReportArguments {
            by: given(&self.by).map(str::to_owned),
            from: day(&self.from).unwrap_or_default(),
            to: day(&self.to).unwrap_or_default(),
            store: given(&self.store).map(str::to_owned),
            more: self.more.iter().filter_map(|(name, value)| Some((name.clone(), given(value)?.to_owned()))).collect(),
            allowed: principal.stores.clone(),
            ..ReportArguments::default()
        }
    }

    /// Refuses a malformed day, in the words of `refused`, and a store that is not the visitor's.
    pub fn check(&self, principal: &Principal, refused: impl Fn(ReportError) -> HttpError) -> Result<(), HttpError> {
        day(&self.from).and(day(&self.to)).map_err(refused)?;
        given(&self.store).map_or(Ok(()), |store| principal.require_store(store))
    }

    /// The arguments of the page that is asked for, of a report that may have several.
    pub async fn part(
        &self,
        page: &SalesPage,
        report: &BoundReport,
        arguments: &ReportArguments,
    ) -> Result<ReportArguments, HttpError> {
        let after = self
            .after
            .split_once('/')
            .and_then(|(day, store)| Some(PagingKey { day: day.parse().ok()?, store: store.replace('\0', "") }));
        if self.check(&page.principal, refused).is_err() {
            return Ok(arguments.clone());
        }
        paging::narrow(&page.reader, report.spec.name, arguments.clone(), after).await.map_err(HttpError::internal)
    }

    /// The report for a page. If it is refused, the table is empty, so that the page can still show its filter.
    pub async fn run(
        &self,
        page: &SalesPage,
        report: &BoundReport,
        arguments: &ReportArguments,
    ) -> (ReportTable, Option<HttpError>) {
        let refused = |error| refused_in(&page.l10n, error);
        let made = async {
            self.check(&page.principal, refused)?;
            report.run(&ReportArguments { may_lag: true, ..arguments.clone() }).await.map_err(refused)
        };
        made.await.map_or_else(|refusal| (ReportTable::default(), Some(refusal)), |made| (made, None))
    }

    /// The report as a file, or as data for a program.
    pub async fn export(self, page: &SalesPage, name: &str, is_for_program: bool) -> HttpResult {
        let report = find_for(&page.site.reports, &page.principal, name, &refused)?;
        self.check(&page.principal, refused)?;
        let made = report.run(&self.arguments(&page.principal)).await.map_err(refused)?;
        if is_for_program {
            return export::respond_to_api(report.spec.name, self.format, made).await;
        }
        export::respond_off_thread(report.spec.name, self.format, made).await
    }
}

/// Finds a report that the visitor may read. Pages, exports, the REST API and saved reports all come through here.
pub(super) fn find_for<'a>(
    reports: &'a ReportRegistry,
    principal: &Principal,
    name: &str,
    refused: &dyn Fn(ReportError) -> HttpError,
) -> Result<&'a BoundReport, HttpError> {
    let report = reports.find(name).map_err(refused)?;
    report.authorise(principal)?;
    Ok(report)
}

/// A report with its title, as `principal` would get it with this query. For reports that are made on a schedule.
pub async fn run_for(
    reports: &ReportRegistry,
    principal: &Principal,
    name: &str,
    query: BTreeMap<String, String>,
) -> Result<(String, ReportTable), HttpError> {
    let l10n = Localizer::new(&super::TEXTS, principal.language);
    let refused = |error| refused_in(&l10n, error);
    let query: ReportQuery = serde_json::from_value(serde_json::json!(query)).map_err(HttpError::internal)?;
    query.check(principal, refused)?;
    let report = find_for(reports, principal, name, &refused)?;
    let table = report.run(&query.arguments(principal)).await.map_err(refused)?;
    Ok((report.full_title(principal.language), table))
}

/// The page's `note`, after a sentence on the receipts that it leaves out, if it does.
pub async fn with_lag(page: &SalesPage, arguments: &ReportArguments, note: String) -> Result<String, HttpError> {
    let Some(by @ ("product" | "group")) = arguments.by.as_deref() else { return Ok(note) };
    if reports::compare::is_like_for_like(arguments) {
        return Ok(note);
    }
    let days = reports::sums::days(&page.reader, &ReportArguments { may_lag: true, ..arguments.clone() }, by).await;
    Ok(match days.map_err(HttpError::internal)?.left_out {
        0 => note,
        count => page.l10n.tr_with("report-lags", [("count", page.l10n.count(count).into())]) + " " + &note,
    })
}

/// This many days up to `to`.
pub fn last_days(arguments: ReportArguments, days: i64, to: NaiveDate) -> ReportArguments {
    ReportArguments { from: Some(to - TimeDelta::days(days - 1)), to: Some(to), ..arguments }
}

pub fn refused(error: ReportError) -> HttpError {
    match error {
        ReportError::NoSuchReport { .. } | ReportError::Elsewhere { .. } => HttpError::not_found(format!("{error}.")),
        ReportError::Database(error) => HttpError::internal(error),
        other => HttpError::bad_request(format!("{other}.")),
    }
}

/// Like [`refused`], but explains wrong arguments in the visitor's language.
pub fn refused_in(l10n: &Localizer, error: ReportError) -> HttpError {
    HttpError::bad_request(match error {
        ReportError::DaysTurnedRound { from, to } => {
            l10n.tr_with("report-days-turned-round", [("from", l10n.day(from).into()), ("to", l10n.day(to).into())])
        }
        ReportError::TooLong { rows_max } => l10n.tr_with("report-too-long", [("rows", l10n.count(rows_max).into())]),
        ReportError::NotADay(given) => l10n.tr_with("report-not-a-day", [("given", given.into())]),
        ReportError::NoSuchBy { by: given, known, .. } | ReportError::NoSuchValue { value: given, known, .. } => {
            l10n.tr_with("report-not-a-choice", [("given", given.into()), ("known", known.into())])
        }
        ReportError::NotBy { .. } => l10n.tr_with("report-not-taken", [("given", "by".into())]),
        ReportError::NoSuchChoice { name, .. } => l10n.tr_with("report-not-taken", [("given", name.into())]),
        ReportError::NoSuchReport { name, known } => {
            return HttpError::not_found(
                l10n.tr_with("report-unknown", [("given", name.into()), ("known", known.into())]),
            );
        }
        ReportError::Elsewhere { name, node } => {
            let given = [("given", name.into())];
            return HttpError::not_found(match node {
                ReportNode::HeadOffice => l10n.tr_with("report-at-office", given),
                ReportNode::StoreServer => l10n.tr_with("report-at-store", given),
            });
        }
        ReportError::OtherStore { store, .. } => l10n.tr_with("report-other-store", [("store", store.into())]),
        ReportError::NotANumber(given) => l10n.tr_with("form-not-whole", [("given", given.into())]),
        ReportError::Invalid(invalid) => {
            l10n.tr_with("report-over-limit", [("why", web::forms::explain(l10n, &invalid).into())])
        }
        other => return refused(other),
    })
}

/// The address of a page or a file with these arguments.
pub fn link(path: &str, arguments: &ReportArguments, format: Option<&str>) -> String {
    let ReportArguments { by, from, to, store, more, .. } = arguments;
    let days =
        [("from", from), ("to", to)].into_iter().filter_map(|(name, day)| Some((name, day.as_ref()?.to_string())));
    let query = by.iter().map(|by| ("by", by.clone())).chain(days);
    let query = query.chain(store.iter().map(|store| ("store", store.clone())));
    let query = query.chain(more.iter().map(|(name, value)| (name.as_str(), value.clone())));
    let query = query.chain(format.map(|format| ("format", format.to_owned())));
    let pairs = Vec::from_iter(query);
    with_query(path, pairs.iter().map(|(name, value)| (*name, value.as_str())))
}
