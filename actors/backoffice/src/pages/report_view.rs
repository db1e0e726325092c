//! Draws a report: its filter, its links and its table. The pages of reports, of sales and of a day share it.

use askama::Template;
use chrono::{Datelike, Days};
use web::forms::Choice;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::places::store_choices;
use web::report::{FILES, ReportArguments, ReportCell, ReportColumn, ReportSpec, ReportTable};
use web::rights::ViewSales;
use web::table::{Cell, Column, Table};
use web::texts::Localizer;

use super::query::link;
use super::{TradeState, drill};

/// Exports are not limited.
pub(super) const ROWS_SHOWN: usize = 500;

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
    /// It says what this page covers, if the report has several.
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
    pub chart: Option<ReportChart>,
    pub note: String,
    /// It is shown in place of the report.
    pub refusal: Option<HttpError>,
}

pub struct ReportChart {
    pub title: String,
    pub html: String,
    /// It says which bars were left out.
    pub note: Option<String>,
}

/// A link in the switcher above the report.
pub struct SwitchLink {
    pub label: String,
    pub href: String,
    pub here: bool,
}

/// A drop-down for a report-specific parameter.
pub struct ParameterSelect {
    pub name: &'static str,
    pub title: String,
    /// The label of choosing nothing, if that is possible.
    pub all: Option<String>,
    /// A parameter without options is typed, as a number or as a text.
    pub options: Vec<Choice>,
    pub is_text: bool,
    /// It is empty if nothing is chosen.
    pub chosen: String,
}

impl<'a> ReportTemplate<'a> {
    /// Prepares the page at `path` for the result `data`.
    pub fn new(
        page: &'a Page<ViewSales, TradeState>,
        spec: &ReportSpec,
        path: &'a str,
        arguments: &'a ReportArguments,
        data: &ReportTable,
        mut table: Table,
    ) -> ReportTemplate<'a> {
        table.name_currency(data, &page.site.directory());
        let store = arguments.store.as_deref();
        let now = page.now.borrow().clone();
        let codes = now.stores.iter().map(|store| store.code.as_str()).chain(store);
        let codes = codes.filter(|code| page.principal.stores.has(code));
        let exports = format!("{path}/export");
        ReportTemplate {
            l10n: &page.l10n,
            path,
            arguments,
            stores: (now.stores.len() > 1).then(|| store_choices(&page.site.directory(), codes, store.as_slice())),
            store: store.unwrap_or_default(),
            table,
            cut_at: (data.rows.len() > ROWS_SHOWN).then_some(ROWS_SHOWN),
            part: None,
            next: None,
            files: FILES.map(|(label, format)| (label, link(&exports, arguments, Some(format)))).to_vec(),
            periods: period_links(page, path, arguments),
            receipts: drill::receipts(arguments, Vec::new()),
            save: page.link("report-save", spec.saving_address(arguments)),
            switch_of: String::new(),
            switch: Vec::new(),
            takes: Vec::new(),
            chart: None,
            note: String::new(),
            refusal: None,
        }
    }

    /// Renders the page, with the status of its refusal if it has one.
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

fn period_links(page: &Page<ViewSales, TradeState>, path: &str, arguments: &ReportArguments) -> Vec<SwitchLink> {
    let today = page.today(arguments);
    let days_ago = |days: u32| today.checked_sub_days(Days::new(days.into()));
    let period = |key: &str, from, to| SwitchLink {
        label: page.tr(key),
        href: link(path, &ReportArguments { from, to, ..arguments.clone() }, None),
        here: from == arguments.from && to == arguments.to,
    };
    vec![
        period("period-today", Some(today), Some(today)),
        period("period-yesterday", days_ago(1), days_ago(1)),
        period("period-week", days_ago(6), Some(today)),
        period("period-month", days_ago(today.day0()), Some(today)),
        period("period-last-month", days_ago(today.day()).and_then(|last| last.with_day(1)), days_ago(today.day())),
    ]
}

/// Draws the first rows, with totals over all rows. `key` may override how a row's first cell is drawn.
pub fn table(
    l10n: &Localizer,
    caption: String,
    empty: String,
    data: &ReportTable,
    key: impl Fn(&ReportCell) -> Option<Cell>,
) -> Table {
    let row = |values: &Vec<ReportCell>| {
        let mut cells = Vec::with_capacity(values.len());
        for (column, value) in data.columns.iter().zip(values) {
            let custom = if cells.is_empty() { key(value) } else { None };
            cells.push(custom.unwrap_or_else(|| Cell::text(cell_text(l10n, column, value))));
        }
        cells
    };
    let column =
        |column: &ReportColumn| Column { title: column.title(l10n), number: column.kind.is_number(), sort: None };
    Table {
        caption,
        columns: data.columns.iter().map(column).collect(),
        rows: data.rows.iter().take(ROWS_SHOWN).map(row).collect(),
        totals: totals_row(l10n, data),
        empty,
    }
}

/// The row is empty if no column is summed.
fn totals_row(l10n: &Localizer, data: &ReportTable) -> Vec<String> {
    let totals = data.totals();
    if totals.iter().all(Option::is_none) {
        return Vec::new();
    }
    let texts = totals.iter().enumerate().map(|(at, total)| match total {
        Some(total) => total.display(l10n),
        None if at == 0 => l10n.tr("total"),
        None => String::new(),
    });
    texts.collect()
}

fn cell_text(l10n: &Localizer, column: &ReportColumn, cell: &ReportCell) -> String {
    match cell {
        ReportCell::Text(text) if text.is_empty() && column.name == "group" => {
            l10n.find("no-group").unwrap_or_default()
        }
        ReportCell::Text(text) if text.is_empty() && column.name == "brand" => {
            l10n.find("no-brand").unwrap_or_default()
        }
        _ => column.display(cell, l10n),
    }
}
