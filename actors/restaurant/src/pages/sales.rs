//! The restaurant's reports, for a period, on a page or as a file.

use actix_web::web::Query;
use chrono::NaiveDate;
use web::forms::{Field, FieldKind, Form, FormData, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::report::{ReportArguments, ReportSpec, export};
use web::rights::ViewSales;

use crate::reports::REPORTS;
use crate::tree::RestaurantHandle;

pub(super) const PATH: &str = "/restaurant/sales";
/// The address of this page leaves out the beginning that the names of all its reports share.
const NAME_PREFIX: &str = "restaurant_";

fn short_name(spec: &ReportSpec) -> &'static str {
    spec.name.trim_start_matches(NAME_PREFIX)
}

pub(super) async fn page(page: Page<ViewSales, RestaurantHandle>, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let unknown = |key: &str, given: &str| HttpError::bad_request(l10n.tr_with(key, [("given", given.into())]));
    let day = |name: &str| match text(&query, name) {
        "" => Ok(page.clock.now().date_naive()),
        given => given.parse::<NaiveDate>().map_err(|_| unknown("form-not-day", given)),
    };
    let from = day("from")?;
    let to = day("to")?;
    let report = match text(&query, "by") {
        "" => REPORTS.reports[0],
        given => REPORTS.find(&format!("{NAME_PREFIX}{given}")).map_err(|_| unknown("form-not-choice", given))?,
    };
    let table = report.table(&page.reader, &ReportArguments::between(from, to)).await.map_err(HttpError::internal)?;
    if !text(&query, "format").is_empty() {
        return export::respond_off_thread("restaurant", text(&query, "format").to_owned(), table).await;
    }
    let name = short_name(&report.spec());
    let specs = REPORTS.reports.iter().map(|report| report.spec());
    let reports = specs.map(|spec| choice(short_name(&spec), spec.title(l10n))).collect();
    let filter = vec![
        Field::new("by", l10n.tr("sales-report"), FieldKind::Choice(reports)).with(name),
        Field::new("from", l10n.tr("sales-from"), FieldKind::Day).with(from.to_string()),
        Field::new("to", l10n.tr("sales-to"), FieldKind::Day).with(to.to_string()),
    ];
    let section = Section::new(report.spec().title(l10n)).table(l10n, &table, &l10n.tr("sales-none"), |_| None);
    let mut section = section.totals(l10n, &table).files(&format!("{PATH}?by={name}&from={from}&to={to}"));
    section.filter = Some(Form::get(PATH, filter, l10n.tr("show")));
    page.render_sheet(&l10n.tr("sales-title"), PATH, &PageLayout { sections: vec![section], ..PageLayout::default() })
}
