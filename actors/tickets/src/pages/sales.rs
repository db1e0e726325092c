//! The reports of a period, on a page or as a file, and one ticket by its number.

use actix_web::web::Query;
use chrono::NaiveDate;
use serde::Deserialize;
use web::address::escaped;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section, redirect};
use web::report::{ReportArguments, ReportError, ReportSpec, export};
use web::rights::ViewSales;
use web::texts::Localizer;

use super::ManagerPage;
use crate::admission::BarReason;
use crate::reports::REPORTS;
use crate::tree::TicketServer;

pub(super) const PATH: &str = "/tickets/sales";
/// The address of this page leaves out the beginning that the names of all its reports share.
const NAME_PREFIX: &str = "tickets_";

#[derive(Deserialize)]
pub(super) struct VenueSalesQuery {
    /// This is the short name of a report. If it is empty, the first report is shown.
    by: String,
    /// An empty day means today.
    from: String,
    to: String,
    /// With a format, the report is sent as a file.
    format: String,
    /// This is the number or the code of a ticket to look up.
    ticket: String,
}

fn short_name(spec: &ReportSpec) -> &'static str {
    spec.name.trim_start_matches(NAME_PREFIX)
}

async fn ticket_section(page: &Page<ViewSales, TicketServer>, number: &str) -> Section {
    let l10n = &page.l10n;
    let search_text = number.to_owned();
    let mut section = Section::new(l10n.tr("ticket"));
    let field = Field::new("ticket", l10n.tr("sales-ticket-number"), FieldKind::Search).with(number);
    section.filter = Some(Form::get(PATH, vec![field], l10n.tr("search")));
    if number.is_empty() {
        return section;
    }

    match page.run(l10n, move |venue, now| venue.find(&search_text, now)).await {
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

pub(super) async fn page(page: Page<ViewSales, TicketServer>, query: Query<Lenient<VenueSalesQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let unknown = |key: &str, typed: &str| HttpError::bad_request(l10n.tr_with(key, [("given", typed.into())]));
    let day = |typed: &str| match typed {
        "" => Ok(page.clock.now().date_naive()),
        typed => typed.parse::<NaiveDate>().map_err(|_| unknown("form-not-day", typed)),
    };
    let from = day(&query.from)?;
    let to = day(&query.to)?;
    let report = match query.by.as_str() {
        "" => REPORTS.reports[0],
        typed => REPORTS.find(&format!("{NAME_PREFIX}{typed}")).map_err(|_| unknown("form-not-choice", typed))?,
    };

    let arguments = ReportArguments::between(from, to);
    let table = report.table(&page.database.reader, &arguments).await;
    let table = table.map_err(|error| match error {
        ReportError::TooLong { rows_max } => {
            HttpError::too_large(l10n.tr_with("bad-report-size", [("max", rows_max.into())]))
        }
        other => HttpError::internal(other),
    })?;
    if !query.format.is_empty() {
        return export::respond_off_thread("tickets", query.format.clone(), table).await;
    }

    let spec = report.spec();
    let name = short_name(&spec);

    let section = Section::new(spec.title(l10n)).report_note(&spec, &arguments, l10n);
    let section = section.table(l10n, &table, &l10n.tr("sales-none"), |_| None);
    let mut section = section
        .totals(l10n, &table)
        .in_currency(&table, &page.site.directory())
        .files(&format!("{PATH}?by={name}&from={from}&to={to}"));
    section.links.extend(page.link("report-save", spec.saving_address(&arguments)));
    section.filter = Some(filter_form(l10n, name, from, to));

    let ticket = ticket_section(&page, &query.ticket).await;
    let sections = if query.ticket.is_empty() { vec![section, ticket] } else { vec![ticket, section] };
    page.render_sheet(&l10n.tr("sales-title"), PATH, &PageLayout { sections, ..PageLayout::default() })
}

fn filter_form(l10n: &Localizer, report_name: &str, from: NaiveDate, to: NaiveDate) -> Form {
    let specs = REPORTS.reports.iter().map(|report| report.spec());
    let reports = specs.map(|spec| choice(short_name(&spec), spec.title(l10n))).collect();
    let fields = vec![
        Field::new("by", l10n.tr("sales-report"), FieldKind::Choice(reports)).with(report_name),
        Field::new("from", l10n.tr("period-from"), FieldKind::Day).with(from.to_string()),
        Field::new("to", l10n.tr("period-to"), FieldKind::Day).with(to.to_string()),
    ];
    Form::get(PATH, fields, l10n.tr("show"))
}

#[derive(Deserialize)]
pub(super) struct BlockForm {
    #[serde(rename = "do")]
    action: BlockAction,
    ticket: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum BlockAction {
    Block,
    #[serde(other)]
    Unblock,
}

pub(super) async fn block(page: ManagerPage, FormBody(form): FormBody<Lenient<BlockForm>>) -> HttpResult {
    let number = form.ticket.clone();
    let is_blocked = form.action == BlockAction::Block;
    let address = format!("{PATH}?ticket={}", escaped(&number));
    let blocked = page.run(&page.l10n, move |venue, now| {
        venue.block_ticket(venue.find(&number, now)?.sold.ticket.grant.id, is_blocked)
    });
    blocked.await?;
    Ok(redirect(&address))
}
