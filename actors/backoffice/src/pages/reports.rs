//! Every report of the list as a page with its files. The sales report has a page of its own, with a chart.

use std::collections::BTreeMap;

use actix_web::web::{Path, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use chrono::NaiveDate;
use web::page::Page;
use web::refusal::Refusal;
use web::report::{Cell as ReportCell, Column as ReportColumn, FILES, Table as Made};
use web::rights::ViewSales;
use web::sheet::seen_at;
use web::table::{Cell, Column, Table};
use web::texts::Words;

use super::Trade;
use super::query::{self, last_days, link, refused_in};
use crate::reports::{self, Arguments, Report};

pub const PATH: &str = "/reports";
/// Rows of a page; files have all.
const ROWS_SHOWN: usize = 500;
/// Days that the page shows when nothing else is asked for: these reports read documents, not sums.
const DAYS_SHOWN: i64 = 7;
/// The page of sales has both.
const WITH_OWN_PAGE: [&str; 2] = ["sales", "store_sales"];
/// Columns of days, or of days and times.
const MOMENTS: [&str; 4] = ["day", "at", "opened", "closed"];

/// A report on its page.
#[derive(Template)]
#[template(path = "report.html")]
pub struct Body<'a> {
    pub words: &'a Words,
    pub path: &'a str,
    pub arguments: &'a Arguments,
    /// Codes, and whether it is the one that was asked for.
    pub stores: Vec<(String, bool)>,
    pub table: Table,
    pub cut_at: Option<usize>,
    pub files: Vec<(&'static str, String)>,
    pub switch_of: String,
    pub switch: Vec<Choice>,
    pub takes: Vec<Taken>,
    /// A picture, and a note on it.
    pub chart: Option<(String, Option<String>)>,
    pub note: String,
}

/// A page to go to.
pub struct Choice {
    pub label: String,
    pub href: String,
    pub here: bool,
}

/// What only some reports can be asked for.
pub struct Taken {
    name: &'static str,
    title: String,
    /// A value, its word, and whether it is chosen.
    values: Vec<(&'static str, String, bool)>,
}

impl<'a> Body<'a> {
    /// The page at `path` of what was made with these arguments.
    pub fn new(
        page: &'a Page<ViewSales, Trade>,
        path: &'a str,
        arguments: &'a Arguments,
        made: &Made,
        table: Table,
    ) -> Body<'a> {
        let asked_for = |code: &str| arguments.store.as_deref() == Some(code);
        let exports = format!("{path}/export");
        Body {
            words: &page.words,
            path,
            arguments,
            stores: page.now.borrow().stores.iter().map(|store| (store.code.clone(), asked_for(&store.code))).collect(),
            table,
            cut_at: (made.rows.len() > ROWS_SHOWN).then_some(ROWS_SHOWN),
            files: FILES.map(|(label, format)| (label, link(&exports, arguments, Some(format)))).to_vec(),
            switch_of: String::new(),
            switch: Vec::new(),
            takes: Vec::new(),
            chart: None,
            note: String::new(),
        }
    }

    fn cut(&self, rows: &usize) -> String {
        self.words.with("report-cut", [("rows", (*rows).into())])
    }
}

/// The first rows, with the totals of all. `key` draws what stands first in a row, if it is more than a text.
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
        _ => cell.shown(words),
    }
}

/// The reports that are shown here.
fn shown_here() -> impl Iterator<Item = &'static Report> {
    reports::all().iter().filter(|report| !WITH_OWN_PAGE.contains(&report.name))
}

fn path(name: &str) -> String {
    format!("{PATH}/{name}")
}

fn title(words: &Words, name: &str) -> String {
    words.say(&format!("report-{}", name.replace('_', "-")))
}

/// The first of the list.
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
    let mut arguments = query.arguments().map_err(refused)?;
    if arguments.from.or(arguments.to).is_none() {
        arguments = last_days(arguments, DAYS_SHOWN, page.clock.now().date_naive());
    }
    let made = report.run(&page.reader, &arguments).await.map_err(refused)?;
    let elsewhere = Arguments { by: None, more: BTreeMap::new(), ..arguments.clone() };
    let choice = |each: &Report| Choice {
        label: title(words, each.name),
        href: link(&path(each.name), &elsewhere, None),
        here: each.name == report.name,
    };
    let (title, path) = (title(words, report.name), path(report.name));
    let table = table(words, title.clone(), "report-empty", &made, |_| None);
    let body = Body {
        switch_of: words.say("reports-menu"),
        switch: shown_here().map(choice).collect(),
        takes: report.takes.iter().map(|taken| taken_by(words, *taken, &arguments)).collect(),
        note: words.say("report-note"),
        ..Body::new(&page, &path, &arguments, &made, table)
    };
    page.draw(&title, PATH, &body)
}

fn taken_by(words: &Words, taken: reports::Choice, arguments: &Arguments) -> Taken {
    let chosen = arguments.chosen(taken.name);
    let values = taken.values.iter().map(|value| (*value, words.word(value), chosen == Some(value)));
    Taken { name: taken.name, title: ReportColumn::text(taken.name).title(words), values: values.collect() }
}

/// For people, and for machines under `/api`.
pub async fn export(
    page: Page<ViewSales, Trade>,
    name: Path<String>,
    query: Query<query::Query>,
    request: HttpRequest,
) -> Result<HttpResponse, Refusal> {
    let exported = query.into_inner().export(&page.reader, &name).await;
    exported.map_err(|refusal| refusal.for_request(&request))
}
