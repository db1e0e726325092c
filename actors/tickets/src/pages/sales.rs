//! The reports of a period, on a page or as a file, and one ticket by its number.

use actix_web::web::Query;
use chrono::NaiveDate;
use strum::VariantArray;
use web::address::escaped;
use web::body::FormBody;
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section, redirect};
use web::report::export;
use web::rights::ViewSales;

use super::ManagerPage;
use crate::admission::BarReason;
use crate::reports::{ROWS_MAX, TicketReport};
use crate::tree::TicketServer;

pub(super) const PATH: &str = "/tickets/sales";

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
    let by = text(&query, "by");
    let report =
        if by.is_empty() { TicketReport::Session } else { by.parse().map_err(|_| unknown("form-not-choice", by))? };
    let table = report.run(&page.database.reader, [from, to]).await.map_err(HttpError::internal)?;
    if table.rows.len() > ROWS_MAX {
        return Err(HttpError::too_large(l10n.tr_with("bad-report-size", [("max", ROWS_MAX.into())])));
    }
    if !text(&query, "format").is_empty() {
        return export::respond_off_thread("tickets", text(&query, "format").to_owned(), table).await;
    }
    let title = |report: &TicketReport| l10n.tr(&format!("sales-{}", <&str>::from(report).replace('_', "-")));
    let reports = TicketReport::VARIANTS.iter().map(|report| choice(<&str>::from(report), title(report))).collect();
    let filter = vec![
        Field::new("by", l10n.tr("sales-report"), FieldKind::Choice(reports)).with(<&str>::from(report)),
        Field::new("from", l10n.tr("period-from"), FieldKind::Day).with(from.to_string()),
        Field::new("to", l10n.tr("period-to"), FieldKind::Day).with(to.to_string()),
    ];
    let section = Section::new(title(&report)).table(l10n, &table, &l10n.tr("sales-none"), |_| None);
    let mut section =
        section.totals(l10n, &table).files(&format!("{PATH}?by={}&from={from}&to={to}", <&str>::from(report)));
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
