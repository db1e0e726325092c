//! The page and the exports of any feature's report. The sales report has its own page, with a chart.

use std::collections::BTreeMap;

use actix_web::web::{Path, Query};
use messages::v1::business::Directory;
use web::forms::choice;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::redirect;
use web::report::{
    BoundReport, PagingKey, Report, ReportArguments, ReportCell, ReportColumn, ReportParameter, ReportRange,
    ReportScope, ReportSpec,
};
use web::rights::ViewSales;
use web::sorting::TableSort;
use web::texts::Localizer;

use super::query::{self, ReportForPage, last_days, link, refused_in};
use super::report_view::{ParameterSelect, ReportTemplate, SwitchLink, table};
use super::sales::{item_cell, item_names};
use super::{TradeState, drill};
use crate::reports::{REPORTS, compare};

pub const PATH: &str = "/reports";
/// The default period. It is short because these reports read documents, not totals.
const DAYS_SHOWN: i64 = 7;
/// Both are covered by the sales page.
const WITH_OWN_PAGE: [&str; 2] = ["sales", "store_sales"];

fn path(name: &str) -> String {
    format!("{PATH}/{name}")
}

/// Redirects to the first report.
pub async fn first(_: Page<ViewSales, TradeState>) -> HttpResult {
    let name = REPORTS.names().find(|name| !WITH_OWN_PAGE.contains(name)).ok_or_else(HttpError::no_such_page)?;
    Ok(redirect(&path(name)))
}

pub async fn page(
    page: Page<ViewSales, TradeState>,
    name: Path<String>,
    query: Query<query::ReportQuery>,
) -> HttpResult {
    let refused = |error| refused_in(&page.l10n, error);
    let l10n = &page.l10n;
    let report = query::find_for(&page.site.reports, &page.principal, &name, &refused)?;
    let spec = &report.spec;
    let feature_l10n = report.localizer(l10n.language());
    let mut arguments = query.arguments(&page.principal);
    if arguments.from.or(arguments.to).is_none() {
        let today = page.today(&arguments);
        arguments = last_days(arguments, DAYS_SHOWN, today);
    }
    let paged = query.part(&page, report, &arguments).await?;
    let ReportForPage { mut data, refusal } = query.run(&page, report, &paged).await;
    // The filter would send a refused grouping again.
    arguments.by.take_if(|by| !spec.by.contains(&by.as_str()));

    let title = report.full_title(l10n.language());
    let path = path(spec.name);
    let empty = l10n.tr(if paged.part.last.is_some() { "report-part-empty" } else { "report-empty" });
    let directory = page.site.directory();
    let sort = TableSort::parse(&query.sort);
    sort.apply(&mut data, &directory, &feature_l10n);
    let names = item_names(&page, &arguments, &data).await?;
    let key = |key: &ReportCell| item_cell(&names, key);
    let mut table = table(&feature_l10n, title.clone(), empty, &data.with_names(&directory), key);
    // Sorting one page of several would not put the largest row on top.
    if paged.part == ReportRange::default() {
        sort.link_headings(&mut table, &data, &link(&path, &arguments, None));
    }
    // Only the rows of this feature's reports stand for receipts.
    let note = if report.is_in(&REPORTS) {
        drill::link_rows(&mut table, spec.name, &data, &arguments);
        let note = compared_with(l10n, spec, &arguments).unwrap_or_else(|| l10n.tr("report-note"));
        query::with_lag(&page, &arguments, note).await?
    } else {
        spec.about(&feature_l10n)
    };

    let next = paged.part.last.as_ref().map(|last| next_page(&path, &arguments, last));
    let covered = covered_range(l10n, &directory, &paged.part);
    if covered.is_some()
        && let Some(total) = table.totals.first_mut()
    {
        *total = l10n.tr("report-part-total");
    }

    let parameters = spec.takes.iter().map(|parameter| parameter_select(l10n, &feature_l10n, parameter, &arguments));
    let mut body = ReportTemplate {
        part: covered,
        next,
        switch_of: l10n.tr("reports-menu"),
        switch: switch_links(&page, report, &arguments),
        takes: grouping_select(l10n, &feature_l10n, spec, &arguments).into_iter().chain(parameters).collect(),
        note,
        refusal,
        ..ReportTemplate::new(&page, spec, &path, &arguments, &data, table)
    };
    if spec.scope == ReportScope::OwnStore {
        body.stores = None;
    }
    body.respond(&page, &title, PATH)
}

fn next_page(path: &str, arguments: &ReportArguments, last: &PagingKey) -> String {
    let mut next = arguments.clone();
    next.more.insert("after".to_owned(), format!("{}/{}", last.day, last.store));
    link(path, &next, None)
}

/// Says how far this page goes, if the report has several.
fn covered_range(l10n: &Localizer, directory: &Directory, range: &ReportRange) -> Option<String> {
    let Some(PagingKey { day, store }) = &range.last else {
        return range.after.is_some().then(|| l10n.tr("report-last-part"));
    };
    Some(l10n.tr_with("report-part", [("day", l10n.day(*day).into()), ("store", directory.store_name(store).into())]))
}

/// Links to each report of the same feature, to the first of every other feature, and to the saved ones.
fn switch_links(
    page: &Page<ViewSales, TradeState>,
    current: &BoundReport,
    arguments: &ReportArguments,
) -> Vec<SwitchLink> {
    let language = page.l10n.language();
    let common = ReportArguments { by: None, more: BTreeMap::new(), ..arguments.clone() };
    let with_store = link("", &common, None);
    let without_store = link("", &ReportArguments { store: None, ..common }, None);
    let link_to = |report: &BoundReport, label: String| SwitchLink {
        label,
        href: path(report.spec.name)
            + if report.spec.scope == ReportScope::OwnStore { &without_store } else { &with_store },
        here: report.spec.name == current.spec.name,
    };
    let is_offered =
        |report: &&BoundReport| !WITH_OWN_PAGE.contains(&report.spec.name) && report.is_open_to(&page.principal);

    let mut links = Vec::new();
    let mut other_features = Vec::new();
    for reports in page.site.reports.all().chunk_by(BoundReport::is_of_same_feature) {
        let mut offered = reports.iter().filter(is_offered);
        if reports[0].is_of_same_feature(current) {
            links.extend(offered.map(|report| link_to(report, report.spec.title(&report.localizer(language)))));
        } else if let Some(first) = offered.next() {
            other_features.push(link_to(first, first.heading(language).unwrap_or_else(|| page.tr("reports-of-tills"))));
        }
    }
    links.append(&mut other_features);
    let saved = page.link("reports-saved", "/saved-reports".to_owned());
    links.extend(saved.map(|(label, href)| SwitchLink { label, href, here: false }));
    links
}

/// Names the earlier period of a comparison.
fn compared_with(l10n: &Localizer, spec: &ReportSpec, arguments: &ReportArguments) -> Option<String> {
    if spec.name != compare::CompareReport.spec().name {
        return None;
    }
    let distance = compare::distance(arguments)?;
    let from = arguments.from?.checked_sub_signed(distance)?;
    let to = arguments.to?.checked_sub_signed(distance)?;
    Some(l10n.tr_with("compare-note", [("from", l10n.day(from).into()), ("to", l10n.day(to).into())]))
}

fn grouping_select(
    l10n: &Localizer,
    feature_l10n: &Localizer,
    spec: &ReportSpec,
    arguments: &ReportArguments,
) -> Option<ParameterSelect> {
    let label = |by: &str| l10n.find(&format!("by-{by}")).unwrap_or_else(|| feature_l10n.word(by));
    (!spec.by.is_empty()).then(|| ParameterSelect {
        name: "by",
        title: l10n.tr("sales-by"),
        all: None,
        options: spec.by.iter().map(|by| choice(*by, label(by))).collect(),
        chosen: arguments.by.clone().unwrap_or_default(),
    })
}

fn parameter_select(
    l10n: &Localizer,
    feature_l10n: &Localizer,
    parameter: &ReportParameter,
    arguments: &ReportArguments,
) -> ParameterSelect {
    let without = feature_l10n.find(&format!("without-{}", parameter.name.replace('_', "-")));
    ParameterSelect {
        name: parameter.name,
        title: ReportColumn::text(parameter.name).title(feature_l10n),
        all: without.or_else(|| Some(l10n.tr("report-all"))),
        options: parameter.values.iter().map(|value| choice(*value, feature_l10n.word(value))).collect(),
        chosen: arguments.chosen(parameter.name).unwrap_or_default().to_owned(),
    }
}

pub async fn export(
    page: Page<ViewSales, TradeState>,
    name: Path<String>,
    query: Query<query::ReportQuery>,
) -> HttpResult {
    query.into_inner().export(&page, &name).await
}
