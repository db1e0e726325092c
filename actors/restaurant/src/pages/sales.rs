//! The restaurant's reports, for a period, on a page or as a file.

use actix_web::HttpResponse;
use actix_web::web::Query;
use chrono::NaiveDate;
use strum::VariantArray;
use web::forms::{Field, Filled, Form, Kind, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::export;
use web::rights::ViewSales;
use web::sheet::{Section, Sheet};

use crate::reports::Report;
use crate::tree::Restaurant;

pub(super) const PATH: &str = "/restaurant/sales";

pub(super) async fn page(page: Page<ViewSales, Restaurant>, query: Query<Filled>) -> Result<HttpResponse, Refusal> {
    let words = &page.words;
    let unknown = |key: &str, given: &str| Refusal::bad_request(words.with(key, [("given", given.into())]));
    let day = |name: &str| match text(&query, name) {
        "" => Ok(page.clock.now().date_naive()),
        given => given.parse::<NaiveDate>().map_err(|_| unknown("form-not-day", given)),
    };
    let (from, to) = (day("from")?, day("to")?);
    let report = match text(&query, "by") {
        "" => Report::Waiter,
        given => given.parse().map_err(|_| unknown("form-not-choice", given))?,
    };
    let table = report.run(&page.reader, [from, to]).await.map_err(Refusal::failed)?;
    if !text(&query, "format").is_empty() {
        return export::answer_beside("restaurant", text(&query, "format").to_owned(), table).await;
    }
    let (name, title) = (<&str>::from(report), |report: &Report| words.say(&format!("sales-{}", <&str>::from(report))));
    let reports = Report::VARIANTS.iter().map(|report| choice(<&str>::from(report), title(report))).collect();
    let filter = vec![
        Field::new("by", words.say("sales-report"), Kind::Choice(reports)).with(name),
        Field::new("from", words.say("sales-from"), Kind::Day).with(from.to_string()),
        Field::new("to", words.say("sales-to"), Kind::Day).with(to.to_string()),
    ];
    let section = Section::new(title(&report)).table(words, &table, &words.say("sales-none"), |_| None);
    let section = if report == Report::Incidents { section } else { section.totals(words, &table) };
    let mut section = section.files(&format!("{PATH}?by={name}&from={from}&to={to}"));
    section.filter = Some(Form::get(PATH, filter, words.say("show")));
    page.draw_sheet(&words.say("sales-title"), PATH, &Sheet { sections: vec![section], ..Sheet::default() })
}
