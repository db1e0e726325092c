//! The page and the exports of any feature's report. The sales report has its own page, with a chart.

use std::collections::BTreeMap;

use actix_web::web::{Path, Query};
use askama::Template;
use chrono::{Datelike, Days, NaiveDate};
use web::forms::{Choice, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::redirect;
use web::places::store_choices;
use web::report::{
    BoundReport, FILES, PagingKey, Report, ReportArguments, ReportCell, ReportColumn, ReportParameter, ReportScope,
    ReportSpec, ReportTable,
};
use web::rights::ViewSales;
use web::table::{Cell, Column, Table};
use web::texts::{Language, Localizer};

use super::query::{self, last_days, link, refused_in};
use super::sales::{item_cell, item_names};
use super::{TradeState, drill};
use crate::reports::{REPORTS, compare};

pub const PATH: &str = "/reports";
/// Exports are not limited.
pub(super) const ROWS_SHOWN: usize = 500;
/// The default period. It is short because these reports read documents, not totals.
const DAYS_SHOWN: i64 = 7;
/// Both are covered by the sales page.
const WITH_OWN_PAGE: [&str; 2] = ["sales", "store_sales"];
/// Columns that hold a date, or a date and time.
const MOMENTS: [&str; 4] = ["day", "at", "opened", "closed"];

#[derive(Template)]
#[template(path = "report.html")]
pub struct ReportTemplate<'a> {
    pub l10n: &'a Localizer,
    pub path: &'a str,
    pub arguments: &'a ReportArguments,
    /// A report on the database of a single store offers no choice.
    pub stores: Option<Vec<Choice>>,
    /// The code of the store that is selected; empty for all.
    pub store: &'a str,
    pub table: Table,
    pub cut_at: Option<usize>,
    /// What this page covers, if the report has several.
    pub part: Option<String>,
    /// The address of the next page.
    pub next: Option<String>,
    pub files: Vec<(&'static str, String)>,
    /// Usual periods, one click away.
    pub periods: Vec<SwitchLink>,
    /// The address of the period's receipts.
    pub receipts: String,
    /// The label and address for saving the report, where that is possible.
    pub save: Option<(String, String)>,
    pub switch_of: String,
    pub switch: Vec<SwitchLink>,
    pub takes: Vec<ParameterSelect>,
    /// The SVG and an optional note.
    pub chart: Option<(String, Option<String>)>,
    pub note: String,
    /// Shown in place of the report.
    pub refusal: Option<HttpError>,
}

/// A link in the switcher above the report.
pub struct SwitchLink {
    pub label: String,
    pub href: String,
    pub here: bool,
}

/// A drop-down for a report-specific parameter.
pub struct ParameterSelect {
    name: &'static str,
    title: String,
    /// The label of choosing nothing, if that is possible.
    all: Option<String>,
    /// A parameter without options is typed as a number.
    options: Vec<Choice>,
    /// It is empty if nothing is chosen.
    chosen: String,
}

impl<'a> ReportTemplate<'a> {
    /// The page at `path` for the result `made`.
    pub fn new(
        page: &'a Page<ViewSales, TradeState>,
        path: &'a str,
        arguments: &'a ReportArguments,
        made: &ReportTable,
        table: Table,
    ) -> ReportTemplate<'a> {
        let store = arguments.store.as_deref();
        let now = page.now.borrow().clone();
        let codes = now.stores.iter().map(|store| store.code.as_str()).chain(store);
        let codes = codes.filter(|code| page.principal.stores.has(code));
        let exports = format!("{path}/export");
        let today = page.today(arguments);
        let periods = [
            ("period-today", 0, 0),
            ("period-yesterday", 1, 1),
            ("period-week", 6, 0),
            ("period-month", today.day0(), 0),
        ];
        let period = |(key, first, last): (&str, u32, u32)| {
            let [from, to] = [first, last].map(|days| today.checked_sub_days(Days::new(days.into())));
            let href = link(path, &ReportArguments { from, to, ..arguments.clone() }, None);
            SwitchLink { label: page.tr(key), href, here: (from, to) == (arguments.from, arguments.to) }
        };
        let mut saved = ReportArguments { from: None, to: None, ..arguments.clone() };
        saved.more.insert("report".to_owned(), path.rsplit('/').next().unwrap_or_default().to_owned());
        ReportTemplate {
            l10n: &page.l10n,
            path,
            arguments,
            stores: Some(store_choices(&page.site.directory(), codes, store.as_slice())),
            store: store.unwrap_or_default(),
            table,
            cut_at: (made.rows.len() > ROWS_SHOWN).then_some(ROWS_SHOWN),
            part: None,
            next: None,
            files: FILES.map(|(label, format)| (label, link(&exports, arguments, Some(format)))).to_vec(),
            periods: periods.map(period).into(),
            receipts: drill::receipts(arguments, Vec::new()),
            save: page.link("report-save", link("/saved-reports", &saved, None)),
            switch_of: String::new(),
            switch: Vec::new(),
            takes: Vec::new(),
            chart: None,
            note: String::new(),
            refusal: None,
        }
    }

    /// The page, with the status of its refusal if it has one.
    pub fn respond(&self, page: &Page<ViewSales, TradeState>, title: &str, here: &str) -> HttpResult {
        match &self.refusal {
            Some(refusal) => page.render_refused(title, here, self, refusal),
            None => page.render(title, here, self),
        }
    }

    fn refused(&self) -> Option<String> {
        self.refusal.as_ref().map(|refusal| refusal.message(self.l10n))
    }

    fn cut(&self, rows: &usize) -> String {
        self.l10n.tr_with("report-cut", [("rows", (*rows).into())])
    }
}

/// The first rows, with totals over all rows. `key` may override how a row's first cell is drawn.
pub fn table(
    l10n: &Localizer,
    caption: String,
    empty: String,
    made: &ReportTable,
    key: impl Fn(&ReportCell) -> Option<Cell>,
) -> Table {
    let row = |row: &Vec<ReportCell>| {
        let cells = made.columns.iter().zip(row).enumerate();
        let cell = |(at, (column, cell)): (usize, (&ReportColumn, &ReportCell))| {
            let drawn = if at == 0 { key(cell) } else { None };
            drawn.unwrap_or_else(|| Cell::text(shown(l10n, column, cell)))
        };
        cells.map(cell).collect()
    };
    let totals = made.totals();
    let total = |(at, total): (usize, &Option<ReportCell>)| match total {
        Some(total) => total.display(l10n),
        None if at == 0 => l10n.tr("total"),
        None => String::new(),
    };
    let column = |column: &ReportColumn| Column { title: column.title(l10n), number: column.kind.is_number() };
    let is_summed = totals.iter().any(Option::is_some);
    Table {
        caption,
        columns: made.columns.iter().map(column).collect(),
        rows: made.rows.iter().take(ROWS_SHOWN).map(row).collect(),
        totals: if is_summed { totals.iter().enumerate().map(total).collect() } else { Vec::new() },
        empty,
    }
}

fn shown(l10n: &Localizer, column: &ReportColumn, cell: &ReportCell) -> String {
    match cell {
        // Reports write dates as English pages do.
        ReportCell::Text(text) if l10n.language() != Language::En && MOMENTS.contains(&column.name) => {
            let (day, time) = text.split_at_checked("2026-11-25".len()).unwrap_or((text, ""));
            day.parse::<NaiveDate>().map_or_else(|_| text.clone(), |day| l10n.day(day) + time)
        }
        ReportCell::Text(text) if text.is_empty() && column.name == "group" => {
            l10n.find("no-group").unwrap_or_default()
        }
        _ => cell.display(l10n),
    }
}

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
    let part = query.part(&page, report, &arguments).await?;
    let (made, refusal) = query.run(&page, report, &part).await;
    // The filter would send a refused grouping again.
    arguments.by.take_if(|by| !spec.by.contains(&by.as_str()));

    let title = report.full_title(l10n.language());
    let path = path(spec.name);
    let empty = l10n.tr(if part.part.last.is_some() { "report-part-empty" } else { "report-empty" });
    let directory = page.site.directory();
    let names = item_names(&page, &arguments, &made).await?;
    let key = |key: &ReportCell| item_cell(&names, key);
    let mut table = table(&feature_l10n, title.clone(), empty, &made.with_names(&directory), key);
    // Only the rows of this feature's reports stand for receipts.
    let note = if report.is_in(&REPORTS) {
        drill::link_rows(&mut table, spec.name, &made, &arguments);
        let note = compared_with(l10n, spec, &arguments).unwrap_or_else(|| l10n.tr("report-note"));
        query::with_lag(&page, &arguments, note).await?
    } else {
        feature_l10n.find(&format!("about-{}", spec.name.replace('_', "-"))).unwrap_or_default()
    };

    let next = part.part.last.as_ref().map(|PagingKey { day, store }| {
        let mut next = arguments.clone();
        next.more.insert("after".to_owned(), format!("{day}/{store}"));
        link(&path, &next, None)
    });
    let covered =
        match &part.part.last {
            Some(PagingKey { day, store }) => Some(l10n.tr_with(
                "report-part",
                [("day", l10n.day(*day).into()), ("store", directory.store_name(store).into())],
            )),
            None => part.part.after.as_ref().map(|_| l10n.tr("report-last-part")),
        };
    if let Some(total) = table.totals.first_mut().filter(|_| covered.is_some()) {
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
        ..ReportTemplate::new(&page, &path, &arguments, &made, table)
    };
    if spec.scope == ReportScope::OwnStore {
        body.stores = None;
    }
    body.respond(&page, &title, PATH)
}

/// Links to each report of the same feature, to the first of every other feature, and to the saved ones.
fn switch_links(
    page: &Page<ViewSales, TradeState>,
    shown: &BoundReport,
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
        here: report.spec.name == shown.spec.name,
    };
    let is_offered =
        |report: &&BoundReport| !WITH_OWN_PAGE.contains(&report.spec.name) && report.is_open_to(&page.principal);
    let mut links = Vec::new();
    let mut other_features = Vec::new();
    for reports in page.site.reports.all().chunk_by(BoundReport::is_of_same_feature) {
        let mut offered = reports.iter().filter(is_offered);
        if reports[0].is_of_same_feature(shown) {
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
    let distance = compare::distance(arguments).filter(|_| spec.name == compare::CompareReport.spec().name)?;
    let [from, to] =
        [arguments.from?, arguments.to?].map(|day| day.checked_sub_signed(distance).map(|day| l10n.day(day)));
    Some(l10n.tr_with("compare-note", [("from", from?.into()), ("to", to?.into())]))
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
    query.into_inner().export(&page, &name, false).await
}
