//! One day beside the same day a week before: a store by hour, till, group and cashier, or several stores by store.

use actix_web::web::Query;
use chrono::{Days, NaiveDate};
use domain::money::Money;
use futures_util::try_join;
use serde::Deserialize;
use web::address::with_query;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::places::store_choices;
use web::report::{Report, ReportArguments, ReportCell, ReportError, ReportTable};
use web::rights::{StoreScope, ViewSales};
use web::site::Figure;
use web::texts::{Localizer, NOTHING};

use super::query::{link, refused_in};
use super::{TradeState, drill, reports, sales};
use crate::reports::cashiers::CashiersReport;
use crate::reports::compare::{CompareReport, average};

pub const PATH: &str = "/today";

pub(super) fn address(store: &str, day: Option<NaiveDate>) -> String {
    with_query(PATH, [("store", store), ("day", &day.map(|day| day.to_string()).unwrap_or_default())])
}

/// The sum of a column in the first `rows` rows.
fn sum(hours: &ReportTable, column: &str, rows: usize) -> i64 {
    let cells = hours.column(column).into_iter().flat_map(|at| hours.rows.iter().take(rows).map(move |row| &row[at]));
    let number = |cell: &ReportCell| match cell {
        ReportCell::Money(amount) => amount.minor(),
        _ => cell.to_string().parse().unwrap_or(0),
    };
    cells.map(number).sum()
}

/// A day that is not over is compared up to its last hour with a receipt.
fn figures(l10n: &Localizer, hours: &ReportTable, is_today: bool) -> Vec<Figure> {
    let sold =
        hours.column("receipts").and_then(|at| hours.rows.iter().rposition(|row| row[at] != ReportCell::Count(0)));
    let rows = sold.filter(|_| is_today).map_or(usize::MAX, |last| last + 1);
    let [net, receipts] =
        ["net", "receipts"].map(|name| [sum(hours, name, rows), sum(hours, &format!("{name}_before"), rows)]);
    let money = |minor: Option<i64>| minor.map_or(NOTHING.to_owned(), |minor| l10n.money(Money::from_minor(minor)));
    let figure = |name: &str, [now, before]: [String; 2]| {
        let note = if rows < hours.rows.len() { "day-before-so-far" } else { "day-before" };
        (l10n.tr(name), now, l10n.tr_with(note, [("value", before.into())]))
    };
    vec![
        figure("column-net", net.map(|net| money(Some(net)))),
        figure("column-receipts", receipts.map(|count| l10n.count(count))),
        figure("column-basket", [0, 1].map(|nth| money(average(net[nth], receipts[nth])))),
    ]
}

fn filter(page: &Page<ViewSales, TradeState>, store: &str, day: NaiveDate, today: NaiveDate) -> Section {
    let l10n = &page.l10n;
    let now = page.now.borrow().clone();
    let codes = now.stores.iter().map(|store| store.code.as_str()).filter(|code| page.principal.stores.has(code));
    let stores = store_choices(&now.directory, codes.chain(Some(store).filter(|code| !code.is_empty())), &[store]);
    let stores = Vec::from_iter([choice("", l10n.tr("report-all-stores"))].into_iter().chain(stores));
    let mut fields = vec![Field::new("day", l10n.tr("column-day"), FieldKind::Day).with(day.to_string())];
    fields.extend(
        (stores.len() > 2).then(|| Field::new("store", l10n.tr("column-store"), FieldKind::Choice(stores)).with(store)),
    );
    let before = day.checked_sub_days(Days::new(7)).unwrap_or(day);
    let mut section =
        Section::new(l10n.tr_with("day-title", [("day", l10n.day(day).into()), ("before", l10n.day(before).into())]));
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
    let typed = query.day.as_str();
    let refused = |error| refused_in(l10n, error);
    let stores = match store {
        "" => page.principal.stores.clone(),
        code => {
            page.principal.require_store(code)?;
            let id = code.parse().map_err(|_| HttpError::no_such_page())?;
            StoreScope(vec![id])
        }
    };
    let today = page.now.borrow().stores.iter().filter(|store| stores.has(&store.code)).map(|store| store.day).max();
    let today = today.unwrap_or_else(|| page.clock.now().date_naive());
    let day = if typed.is_empty() {
        today
    } else {
        typed.parse().map_err(|_| refused(ReportError::NotADay(typed.to_owned())))?
    };
    let chosen = Some(store.to_owned()).filter(|store| !store.is_empty());
    let of_day = ReportArguments {
        from: Some(day),
        to: Some(day),
        store: chosen,
        allowed: stores.clone(),
        ..ReportArguments::default()
    };
    let directory = page.site.directory();
    let section = |title: String, report: &str, made: &ReportTable, arguments: &ReportArguments| {
        let mut table = reports::table(l10n, title, l10n.tr("sales-empty"), &made.with_names(&directory), |_| None);
        drill::link_rows(&mut table, report, made, arguments);
        let mut section = Section::of(table);
        section
            .links
            .push((l10n.tr("day-other-periods"), link(&format!("{}/{report}", reports::PATH), arguments, None)));
        section
    };
    let compared = async |by: &str| {
        let arguments = ReportArguments { by: Some(by.to_owned()), ..of_day.clone() };
        let made = CompareReport.run(&page.reader, &arguments).await.map_err(refused)?;
        let title = l10n.tr_with("sales-by-what", [("by", l10n.tr(&format!("by-{by}")).into())]);
        Ok::<_, HttpError>((section(title, CompareReport.spec().name, &made, &arguments), made))
    };

    let ((mut hours, by_hour), (mut of_stores, by_store)) = try_join!(compared("hour"), compared("store"))?;
    let chart = sales::chart(l10n, "hour", &by_hour, &Default::default());
    hours.html = chart
        .map(|(picture, _)| format!(r#"<div class="chart" aria-hidden="true">{picture}</div>"#))
        .unwrap_or_default();
    let mut sections = vec![filter(&page, store, day, today), hours];
    if by_store.rows.len() > 1 {
        for (drawn, row) in of_stores.table.iter_mut().flat_map(|table| &mut table.rows).zip(&by_store.rows) {
            drawn[0].link = Some(address(&row[0].to_string(), Some(day)));
        }
        sections.push(of_stores.note(l10n.tr("day-choose-store")));
    } else {
        for by in ["till", "group", "cashier"] {
            sections.push(compared(by).await?.0);
        }
        let made = CashiersReport.run(&page.reader, &of_day).await.map_err(refused)?;
        sections.push(section(CashiersReport.spec().title(l10n), CashiersReport.spec().name, &made, &of_day));
    }
    let mut figures = figures(l10n, &by_hour, day == today);
    if day == today {
        figures.extend(page.site.figures(l10n.language(), &stores));
    }
    let called = if day == today { l10n.tr("day-menu") } else { l10n.day(day) };
    let title = [directory.store_name(store), &called]
        .into_iter()
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join(": ");
    page.render_sheet(&title, PATH, &PageLayout { figures, sections, ..PageLayout::default() })
}
