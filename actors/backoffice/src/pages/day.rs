//! One day beside the same day a week before: a store by hour, till, group and cashier, or several stores by store.

use actix_web::web::Query;
use chrono::{Days, NaiveDate};
use domain::money::Money;
use futures_util::try_join;
use messages::v1::business::Directory;
use serde::Deserialize;
use web::address::with_query;
use web::components::KeyFigure;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::places::store_choices;
use web::report::{Report, ReportArguments, ReportCell, ReportError, ReportTable};
use web::rights::{StoreScope, ViewSales};
use web::texts::NOTHING;

use super::query::{link, refused_in};
use super::{TradeState, drill, report_view, reports, sales};
use crate::reports::cashiers::CashiersReport;
use crate::reports::compare::{CompareReport, average};

pub const PATH: &str = "/today";

pub(super) fn address(store: &str, day: Option<NaiveDate>) -> String {
    with_query(PATH, [("store", store), ("day", &day.map(|day| day.to_string()).unwrap_or_default())])
}

/// The sum of a column in the first `rows` rows.
fn sum(hours: &ReportTable, column: &str, rows: usize) -> i64 {
    let Some(column) = hours.column(column) else { return 0 };
    let number = |cell: &ReportCell| match cell {
        ReportCell::Money(amount) => amount.minor(),
        _ => cell.to_string().parse().unwrap_or(0),
    };
    hours.rows.iter().take(rows).map(|row| number(&row[column])).sum()
}

/// A day that is not over is compared up to its last hour with a receipt.
fn figures(page: &Page<ViewSales, TradeState>, hours: &ReportTable, is_today: bool) -> Vec<KeyFigure> {
    let l10n = &page.l10n;
    let rows = match last_hour_with_receipts(hours) {
        Some(last) if is_today => last + 1,
        _ => hours.rows.len(),
    };
    let net = sum(hours, "net_sales", rows);
    let net_before = sum(hours, "net_sales_before", rows);
    let receipts = sum(hours, "sale_receipts", rows);
    let receipts_before = sum(hours, "sale_receipts_before", rows);

    let note = if rows < hours.rows.len() { "day-before-so-far" } else { "day-before" };
    let figure = |name, now, before: String| {
        KeyFigure::new(l10n.tr(name), now).note(l10n.tr_with(note, [("value", before.into())]))
    };
    let money = |minor| page.amount(Money::from_minor(minor));
    let basket = |net, receipts| average(net, receipts).map_or(NOTHING.to_owned(), money);
    vec![
        figure("column-net-sales", money(net), money(net_before)),
        figure("column-sale-receipts", l10n.count(receipts), l10n.count(receipts_before)),
        figure("column-basket", basket(net, receipts), basket(net_before, receipts_before)),
    ]
}

/// Returns the index of its row.
fn last_hour_with_receipts(hours: &ReportTable) -> Option<usize> {
    let receipts = hours.column("sale_receipts")?;
    let net = hours.column("net_sales")?;
    hours
        .rows
        .iter()
        .rposition(|row| row[receipts] != ReportCell::Count(0) || row[net] != ReportCell::Money(Money::ZERO))
}

fn filter(page: &Page<ViewSales, TradeState>, store: &str, day: NaiveDate, today: NaiveDate) -> Section {
    let l10n = &page.l10n;
    let now = page.now.borrow().clone();
    let codes = now.stores.iter().map(|store| store.code.as_str()).filter(|code| page.principal.stores.has(code));
    let stores = store_choices(&now.directory, codes.chain(Some(store).filter(|code| !code.is_empty())), &[store]);
    let stores = Vec::from_iter([choice("", l10n.tr("report-all-stores"))].into_iter().chain(stores));
    let mut fields = vec![Field::new("day", l10n.tr("column-day"), FieldKind::Day).with(day.to_string())];
    if stores.len() > 2 {
        fields.push(Field::new("store", l10n.tr("column-store"), FieldKind::Choice(stores)).with(store));
    }

    let before = day.checked_sub_days(Days::new(7)).unwrap_or(day);
    let mut section =
        Section::new(l10n.tr_with("day-title", [("day", l10n.day(day).into()), ("before", l10n.day(before).into())]));
    if day == today {
        section.title = l10n.tr("day-title-today");
        section.note = l10n.tr("day-unfinished");
    }
    let days = [("period-today", Some(today)), ("period-yesterday", today.pred_opt())];
    section.switch = days.map(|(label, each)| (l10n.tr(label), address(store, each), each == Some(day))).into();
    section.filter = Some(Form::get(PATH, fields, l10n.tr("show")));
    section
}

#[derive(Deserialize)]
pub struct DayQuery {
    /// An empty code stands for all stores that the user may see.
    store: String,
    /// An empty day stands for today.
    day: String,
}

pub async fn page(page: Page<ViewSales, TradeState>, query: Query<Lenient<DayQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let store = query.store.as_str();
    let stores = chosen_stores(&page, store)?;
    let today = page.now.borrow().stores.iter().filter(|store| stores.has(&store.code)).map(|store| store.day).max();
    let today = today.unwrap_or_else(|| page.clock.today());
    let day = match query.day.as_str() {
        "" => today,
        text => text.parse().map_err(|_| refused_in(l10n, ReportError::NotADay(text.to_owned())))?,
    };

    let arguments = ReportArguments {
        from: Some(day),
        to: Some(day),
        store: (!store.is_empty()).then(|| store.to_owned()),
        allowed: stores.clone(),
        ..ReportArguments::default()
    };
    let directory = page.site.directory();
    let reports = DayReports { page: &page, directory: &directory, arguments };
    let (mut by_hour, by_store) = try_join!(reports.compare("hour"), reports.compare("store"))?;
    if let Some(chart) = sales::chart(l10n, "hour", &by_hour.data, &Default::default()) {
        by_hour.section.html = chart.html;
    }

    let mut sections = vec![filter(&page, store, day, today), by_hour.section];
    if by_store.data.rows.len() > 1 {
        sections.push(link_to_stores(by_store, day).note(l10n.tr("day-choose-store")));
    } else {
        // The report by group takes longest, so it asks for its connections first.
        let (by_group, by_till, by_cashier, cashiers) = try_join!(
            reports.compare("group"),
            reports.compare("till"),
            reports.compare("cashier"),
            reports.cashiers()
        )?;
        sections.extend([by_till.section, by_group.section, by_cashier.section, cashiers]);
    }

    let mut figures = figures(&page, &by_hour.data, day == today);
    if day == today {
        figures.extend(page.site.figures(l10n.language(), &stores));
    }
    let day_name = if day == today { l10n.tr("day-menu") } else { l10n.day(day) };
    let title = match directory.store_name(store) {
        "" => day_name,
        store_name => format!("{store_name}: {day_name}"),
    };
    page.render_sheet(&title, PATH, &PageLayout { figures, sections, ..PageLayout::default() })
}

pub(super) fn chosen_stores<R>(page: &Page<R, TradeState>, code: &str) -> Result<StoreScope, HttpError> {
    if code.is_empty() {
        return Ok(page.principal.stores.clone());
    }
    page.principal.require_store(code)?;
    let id = code.parse().map_err(|_| HttpError::no_such_page())?;
    Ok(StoreScope(vec![id]))
}

fn link_to_stores(Comparison { mut section, data }: Comparison, day: NaiveDate) -> Section {
    if let Some(table) = &mut section.table {
        for (cells, row) in table.rows.iter_mut().zip(&data.rows) {
            cells[0].link = Some(address(&row[0].to_string(), Some(day)));
        }
    }
    section
}

/// Runs the reports of one day and turns them into sections of the page.
struct DayReports<'a> {
    page: &'a Page<ViewSales, TradeState>,
    directory: &'a Directory,
    arguments: ReportArguments,
}

struct Comparison {
    section: Section,
    data: ReportTable,
}

impl DayReports<'_> {
    async fn compare(&self, by: &str) -> Result<Comparison, HttpError> {
        let l10n = &self.page.l10n;
        let arguments = ReportArguments { by: Some(by.to_owned()), ..self.arguments.clone() };
        let mut data = CompareReport
            .run(&self.page.reader, &arguments)
            .await
            .map_err(|error| refused_in(l10n, error))?
            .for_people();
        crate::reports::gaps::sort_hours(&mut data, self.page.clock_of(&arguments).day_rule());
        let title = l10n.tr_with("sales-by-what", [("by", l10n.tr(&format!("by-{by}")).into())]);
        Ok(Comparison { section: self.section(title, CompareReport.spec().name, &data, &arguments), data })
    }

    async fn cashiers(&self) -> Result<Section, HttpError> {
        let l10n = &self.page.l10n;
        let spec = CashiersReport.spec();
        let data =
            CashiersReport.run(&self.page.reader, &self.arguments).await.map_err(|error| refused_in(l10n, error))?;
        Ok(self.section(spec.title(l10n), spec.name, &data.for_people(), &self.arguments))
    }

    fn section(&self, title: String, report: &str, data: &ReportTable, arguments: &ReportArguments) -> Section {
        let l10n = &self.page.l10n;
        let mut table =
            report_view::table(l10n, title, l10n.tr("sales-empty"), &data.with_names(self.directory), |_| None);
        drill::link_rows(&mut table, report, data, arguments);

        let mut section = Section::of(table).in_currency(data, self.directory);
        let report_address = link(&format!("{}/{report}", reports::PATH), arguments, None);
        section.links.push((l10n.tr("day-other-periods"), report_address));
        section
    }
}
