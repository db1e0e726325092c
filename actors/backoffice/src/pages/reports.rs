//! The generic report page and its exports. The sales report has its own page, with a chart.

use std::collections::BTreeMap;

use actix_web::web::{Path, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use chrono::{Datelike, Days, NaiveDate};
use web::page::Page;
use web::places::store_choices;
use web::refusal::Refusal;
use web::report::{Cell as ReportCell, Column as ReportColumn, FILES, Table as Made};
use web::rights::ViewSales;
use web::sheet::seen_at;
use web::table::{Cell, Column, Table};
use web::texts::Words;

use super::query::{self, last_days, link, refused_in};
use super::sales::{item_cell, item_names};
use super::{Trade, drill};
use crate::reports::{self, Arguments, Report, compare};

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
pub struct Body<'a> {
    pub words: &'a Words,
    pub path: &'a str,
    pub arguments: &'a Arguments,
    pub stores: Vec<web::forms::Choice>,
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
    pub periods: Vec<Choice>,
    /// The address of the period's receipts.
    pub receipts: String,
    /// The label and address for saving the report, where that is possible.
    pub save: Option<(String, String)>,
    pub switch_of: String,
    pub switch: Vec<Choice>,
    pub takes: Vec<Taken>,
    /// The SVG and an optional note.
    pub chart: Option<(String, Option<String>)>,
    pub note: String,
    /// Shown in place of the report.
    pub refusal: Option<Refusal>,
}

/// A link in the switcher above the report.
pub struct Choice {
    pub label: String,
    pub href: String,
    pub here: bool,
}

/// A drop-down for a report-specific parameter.
pub struct Taken {
    name: &'static str,
    title: String,
    /// The label of choosing nothing, if that is possible.
    all: Option<String>,
    /// Each option's value and label, and whether it is selected.
    values: Vec<(&'static str, String, bool)>,
}

impl<'a> Body<'a> {
    /// The page at `path` for the result `made`.
    pub fn new(
        page: &'a Page<ViewSales, Trade>,
        path: &'a str,
        arguments: &'a Arguments,
        made: &Made,
        table: Table,
    ) -> Body<'a> {
        let store = arguments.store.as_deref();
        let now = page.now.borrow().clone();
        let codes = now.stores.iter().map(|it| it.code.as_str()).chain(store);
        let codes = codes.filter(|code| page.visitor.stores.has(code));
        let (exports, today) = (format!("{path}/export"), page.today(arguments));
        let periods = [
            ("period-today", 0, 0),
            ("period-yesterday", 1, 1),
            ("period-week", 6, 0),
            ("period-month", today.day0(), 0),
        ];
        let period = |(key, first, last): (&str, u32, u32)| {
            let [from, to] = [first, last].map(|days| today.checked_sub_days(Days::new(days.into())));
            let href = link(path, &Arguments { from, to, ..arguments.clone() }, None);
            Choice { label: page.say(key), href, here: (from, to) == (arguments.from, arguments.to) }
        };
        let mut saved = Arguments { from: None, to: None, ..arguments.clone() };
        saved.more.insert("report".to_owned(), path.rsplit('/').next().unwrap_or_default().to_owned());
        Body {
            words: &page.words,
            path,
            arguments,
            stores: store_choices(&page.site.directory(), codes, store.as_slice()),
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
    pub fn answer(&self, page: &Page<ViewSales, Trade>, title: &str, here: &str) -> Result<HttpResponse, Refusal> {
        match &self.refusal {
            Some(refusal) => page.draw_refused(title, here, self, refusal),
            None => page.draw(title, here, self),
        }
    }

    fn refused(&self) -> Option<String> {
        self.refusal.as_ref().map(|refusal| refusal.said(self.words))
    }

    fn cut(&self, rows: &usize) -> String {
        self.words.with("report-cut", [("rows", (*rows).into())])
    }
}

/// The first rows, with totals over all rows. `key` may override how a row's first cell is drawn.
pub fn table(
    words: &Words,
    caption: String,
    empty: &str,
    made: &Made,
    key: impl Fn(&ReportCell) -> Option<Cell>,
) -> Table {
    let row = |row: &Vec<ReportCell>| {
        let cells = made.columns.iter().zip(row).enumerate();
        let cell = |(at, (column, cell)): (usize, (&ReportColumn, &ReportCell))| {
            let drawn = if at == 0 { key(cell) } else { None };
            drawn.unwrap_or_else(|| Cell::text(shown(words, column, cell)))
        };
        cells.map(cell).collect()
    };
    let totals = made.totals();
    let total = |(at, total): (usize, &Option<ReportCell>)| match total {
        Some(total) => total.shown(words),
        None if at == 0 => words.say("total"),
        None => String::new(),
    };
    let column = |column: &ReportColumn| Column { title: column.title(words), number: column.kind.is_number() };
    let is_summed = totals.iter().any(Option::is_some);
    Table {
        caption,
        columns: made.columns.iter().map(column).collect(),
        rows: made.rows.iter().take(ROWS_SHOWN).map(row).collect(),
        totals: if is_summed { totals.iter().enumerate().map(total).collect() } else { Vec::new() },
        empty: words.say(empty),
    }
}

fn shown(words: &Words, column: &ReportColumn, cell: &ReportCell) -> String {
    match cell {
        ReportCell::Text(text) if MOMENTS.contains(&column.name) => {
            let (day, time) = text.split_at_checked("2026-11-25".len()).unwrap_or((text, ""));
            day.parse::<NaiveDate>().map_or_else(|_| text.clone(), |day| words.day(day) + time)
        }
        ReportCell::Text(text) if text.is_empty() && column.name == "group" => words.say("no-group"),
        _ => cell.shown(words),
    }
}

fn shown_here() -> impl Iterator<Item = &'static Report> {
    reports::all().iter().filter(|report| !WITH_OWN_PAGE.contains(&report.name))
}

fn path(name: &str) -> String {
    format!("{PATH}/{name}")
}

pub(super) fn title(words: &Words, name: &str) -> String {
    words.say(&format!("report-{}", name.replace('_', "-")))
}

/// Redirect to the first report.
pub async fn first(_: Page<ViewSales, Trade>) -> Result<HttpResponse, Refusal> {
    let report = shown_here().next().ok_or_else(Refusal::no_such_page)?;
    Ok(seen_at(&path(report.name)))
}

pub async fn page(
    page: Page<ViewSales, Trade>,
    name: Path<String>,
    query: Query<query::Query>,
) -> Result<HttpResponse, Refusal> {
    let refused = |error| refused_in(&page.words, error);
    let (words, report) = (&page.words, reports::find(&name).map_err(refused)?);
    let mut arguments = query.arguments(&page.visitor);
    if arguments.from.or(arguments.to).is_none() {
        let today = page.today(&arguments);
        arguments = last_days(arguments, DAYS_SHOWN, today);
    }
    let part = query.part(&page, report, &arguments).await?;
    let (made, refusal) = query.run(&page, report, &part).await;
    // The filter would send a refused grouping again.
    arguments.by.take_if(|by| !report.by.contains(&by.as_str()));
    let elsewhere = Arguments { by: None, more: BTreeMap::new(), ..arguments.clone() };
    let choice = |each: &Report| Choice {
        label: title(words, each.name),
        href: link(&path(each.name), &elsewhere, None),
        here: each.name == report.name,
    };
    let (title, path) = (title(words, report.name), path(report.name));
    let empty = if part.part.last.is_some() { "report-part-empty" } else { "report-empty" };
    let directory = page.site.directory();
    let names = item_names(&page, &arguments, &made).await?;
    let key = |key: &ReportCell| item_cell(&page, &names, key);
    let mut table = table(words, title.clone(), empty, &made.with_names(&directory), key);
    drill::link_rows(&mut table, report.name, &made, &arguments);
    let mut takes: Vec<Taken> = report.takes.iter().map(|taken| taken_by(words, *taken, &arguments)).collect();
    if !report.by.is_empty() {
        let values =
            report.by.iter().map(|by| (*by, words.say(&format!("by-{by}")), arguments.by.as_deref() == Some(by)));
        takes.insert(0, Taken { name: "by", title: words.say("sales-by"), all: None, values: values.collect() });
    }
    let note = compared_with(words, report, &arguments).unwrap_or_else(|| words.say("report-note"));
    let saved = page.link("reports-saved", "/saved-reports".to_owned());
    let next = part.part.last.as_ref().map(|(day, store)| {
        let mut next = arguments.clone();
        next.more.insert("after".to_owned(), format!("{day}/{store}"));
        link(&path, &next, None)
    });
    let covered = match &part.part.last {
        Some((day, store)) => Some(
            words.with("report-part", [("day", words.day(*day).into()), ("store", directory.store_name(store).into())]),
        ),
        None => part.part.after.as_ref().map(|_| words.say("report-last-part")),
    };
    if let Some(total) = table.totals.first_mut().filter(|_| covered.is_some()) {
        *total = words.say("report-part-total");
    }
    let body = Body {
        part: covered,
        next,
        switch_of: words.say("reports-menu"),
        switch: shown_here()
            .map(choice)
            .chain(saved.map(|(label, href)| Choice { label, href, here: false }))
            .collect(),
        takes,
        note: query::with_lag(&page, &arguments, note).await?,
        refusal,
        ..Body::new(&page, &path, &arguments, &made, table)
    };
    body.answer(&page, &title, PATH)
}

/// Names the earlier period of a comparison.
fn compared_with(words: &Words, report: &Report, arguments: &Arguments) -> Option<String> {
    let distance = compare::distance(arguments).filter(|_| report.name == compare::COMPARE.name)?;
    let [from, to] =
        [arguments.from?, arguments.to?].map(|day| day.checked_sub_signed(distance).map(|day| words.day(day)));
    Some(words.with("compare-note", [("from", from?.into()), ("to", to?.into())]))
}

fn taken_by(words: &Words, taken: reports::Choice, arguments: &Arguments) -> Taken {
    let chosen = arguments.chosen(taken.name);
    let values = taken.values.iter().map(|value| (*value, words.word(value), chosen == Some(value)));
    let all =
        words.find(&format!("without-{}", taken.name.replace('_', "-"))).or_else(|| Some(words.say("report-all")));
    Taken { name: taken.name, all, title: ReportColumn::text(taken.name).title(words), values: values.collect() }
}

/// Serves both downloads and `/api`.
pub async fn export(
    page: Page<ViewSales, Trade>,
    name: Path<String>,
    query: Query<query::Query>,
    request: HttpRequest,
) -> Result<HttpResponse, Refusal> {
    let exported = query.into_inner().export(&page, &name, request.path().starts_with("/api/")).await;
    exported.map_err(|refusal| refusal.for_request(&request))
}
