//! The reports of a period, on a page or as a file, and one ticket by its number.

use actix_web::web::Query;
use chrono::NaiveDate;
use strum::VariantArray;
use web::address::escaped;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::export;
use web::rights::ViewSales;
use web::sheet::{Section, Sheet, seen_at};

use super::{Answer, Manager};
use crate::admission::Bar;
use crate::reports::{ROWS_MAX, Report};
use crate::tree::TicketServer;

pub(super) const PATH: &str = "/tickets/sales";

async fn ticket(page: &Page<ViewSales, TicketServer>, number: &str) -> Section {
    let (words, asked) = (&page.words, number.to_owned());
    let mut section = Section::new(words.say("ticket"));
    let field = Field::new("ticket", words.say("sales-ticket-number"), Kind::Search).with(number);
    section.filter = Some(Form::get(PATH, vec![field], words.say("search")));
    if number.is_empty() {
        return section;
    }
    match page.run(words, move |venue, now| venue.find(&asked, now)).await {
        Err(refusal) => section.note = refusal.said(words),
        Ok(found) => {
            section.facts = found.rows(words);
            let action = if found.sold.bar == Some(Bar::Blocked) { "unblock" } else { "block" };
            let form = Form::post("", PATH, vec![button(action, words.say(&format!("sales-{action}")))]);
            section.forms.push(form.hidden("ticket", number));
        }
    }
    section
}

pub(super) async fn page(page: Page<ViewSales, TicketServer>, query: Query<Filled>) -> Answer {
    let words = &page.words;
    let unknown = |key: &str, given: &str| Refusal::bad_request(words.with(key, [("given", given.into())]));
    let day = |name: &str| match text(&query, name) {
        "" => Ok(page.clock.now().date_naive()),
        given => given.parse::<NaiveDate>().map_err(|_| unknown("form-not-day", given)),
    };
    let (from, to, by) = (day("from")?, day("to")?, text(&query, "by"));
    let report =
        if by.is_empty() { Report::Session } else { by.parse().map_err(|_| unknown("form-not-choice", by))? };
    let table = report.run(&page.database.reader, [from, to]).await.map_err(Refusal::failed)?;
    if table.rows.len() > ROWS_MAX {
        return Err(Refusal::too_large(words.with("bad-report-size", [("max", ROWS_MAX.into())])));
    }
    if !text(&query, "format").is_empty() {
        return export::answer_beside("tickets", text(&query, "format").to_owned(), table).await;
    }
    let title = |report: &Report| words.say(&format!("sales-{}", <&str>::from(report).replace('_', "-")));
    let reports = Report::VARIANTS.iter().map(|report| choice(<&str>::from(report), title(report))).collect();
    let filter = vec![
        Field::new("by", words.say("sales-report"), Kind::Choice(reports)).with(<&str>::from(report)),
        Field::new("from", words.say("period-from"), Kind::Day).with(from.to_string()),
        Field::new("to", words.say("period-to"), Kind::Day).with(to.to_string()),
    ];
    let section = Section::new(title(&report)).table(words, &table, &words.say("sales-none"), |_| None);
    let mut section =
        section.totals(words, &table).files(&format!("{PATH}?by={}&from={from}&to={to}", <&str>::from(report)));
    section.filter = Some(Form::get(PATH, filter, words.say("show")));
    let mut sections = vec![section, ticket(&page, text(&query, "ticket")).await];
    sections.rotate_left(usize::from(!text(&query, "ticket").is_empty()));
    page.draw_sheet(&words.say("sales-title"), PATH, &Sheet { sections, ..Sheet::default() })
}

pub(super) async fn block(page: Manager, Sent(sent): Sent<Filled>) -> Answer {
    let (number, is_blocked) = (text(&sent, "ticket").to_owned(), text(&sent, ACTION) == "block");
    let address = format!("{PATH}?ticket={}", escaped(&number));
    let blocked = page.run(&page.words, move |venue, now| {
        venue.block_ticket(venue.find(&number, now)?.sold.ticket.grant.id, is_blocked)
    });
    blocked.await.map(|()| seen_at(&address))
}
