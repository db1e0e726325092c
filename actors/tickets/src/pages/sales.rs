//! The reports of a period, on a page or as a file, and one ticket by its number.

use actix_web::web::Query;
use chrono::NaiveDate;
use web::address::escaped;
use web::body::FormBody;
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section, redirect};
use web::report::{ReportArguments, ReportError, ReportSpec, export};
use web::rights::ViewSales;

use super::ManagerPage;
use crate::admission::BarReason;
use crate::reports::REPORTS;
use crate::tree::TicketServer;

pub(super) const PATH: &str = "/tickets/sales";
/// The address of this page leaves out the beginning that the names of all its reports share.
const NAME_PREFIX: &str = "tickets_";

fn short_name(spec: &ReportSpec) -> &'static str {
    spec.name.trim_start_matches(NAME_PREFIX)
}

async fn ticket(page: &Page<ViewSales, TicketServer>, number: &str) -> Section {
    let l10n = &page.l10n;
    let asked = number.to_owned();
    let mut section = Section::new(l10n.tr("ticket"));
    let field = Field::new("ticket", l10n.tr("sales-ticket-number"), FieldKind::Search).with(number);
    section.filter = Some(Form::get(PATH, vec![field], l10n.tr("search")));
    if number.is_empty() {
        return section;
    }
    match page.run(l10n, move |venue, now| venue.find(&asked, now)).await {
        Err(refusal) => section.note = refusal.message(l10n),
        Ok(found) => {
            section.facts = found.rows(l10n);
            let action = if found.sold.bar == Some(BarReason::Blocked) { "unblock" } else { "block" };
            let form = Form::post("", PATH, vec![button(action, l10n.tr(&format!("sales-{action}")))]);
            section.forms.push(form.hidden("ticket", number));
        }
    }
    section
}

pub(super) async fn page(page: Page<ViewSales, TicketServer>, query: Query<FormData>) -> HttpResult {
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
    let table = report.table(&page.database.reader, &ReportArguments::between(from, to)).await;
    let table = table.map_err(|error| match error {
        ReportError::TooLong { rows_max } => {
            HttpError::too_large(l10n.tr_with("bad-report-size", [("max", rows_max.into())]))
        }
        other => HttpError::internal(other),
    })?;
    if !text(&query, "format").is_empty() {
        return export::respond_off_thread("tickets", text(&query, "format").to_owned(), table).await;
    }
    let name = short_name(&report.spec());
    let specs = REPORTS.reports.iter().map(|report| report.spec());
    let reports = specs.map(|spec| choice(short_name(&spec), spec.title(l10n))).collect();
    let filter = vec![
        Field::new("by", l10n.tr("sales-report"), FieldKind::Choice(reports)).with(name),
        Field::new("from", l10n.tr("period-from"), FieldKind::Day).with(from.to_string()),
        Field::new("to", l10n.tr("period-to"), FieldKind::Day).with(to.to_string()),
    ];
    let section = Section::new(report.spec().title(l10n)).table(l10n, &table, &l10n.tr("sales-none"), |_| None);
    let mut section = section.totals(l10n, &table).files(&format!("{PATH}?by={name}&from={from}&to={to}"));
    section.filter = Some(Form::get(PATH, filter, l10n.tr("show")));
    let mut sections = vec![section, ticket(&page, text(&query, "ticket")).await];
    sections.rotate_left(usize::from(!text(&query, "ticket").is_empty()));
    page.render_sheet(&l10n.tr("sales-title"), PATH, &PageLayout { sections, ..PageLayout::default() })
}

pub(super) async fn block(page: ManagerPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let number = text(&sent, "ticket").to_owned();
    let is_blocked = text(&sent, ACTION) == "block";
    let address = format!("{PATH}?ticket={}", escaped(&number));
    let blocked = page.run(&page.l10n, move |venue, now| {
        venue.block_ticket(venue.find(&number, now)?.sold.ticket.grant.id, is_blocked)
    });
    blocked.await.map(|()| redirect(&address))
}
