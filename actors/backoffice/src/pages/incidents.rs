//! The page of incidents and of documents that could not be applied.

use actix_web::HttpResponse;
use askama::Template;
use link::inbox::parked;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ViewStores;
use web::table::{Cell, Table, TableOf};
use web::texts::Words;

use super::Trade;
use crate::incidents;

pub const PATH: &str = "/incidents";
/// The newest are enough to see a pattern.
const SHOWN_MAX: u64 = 200;

#[derive(Template)]
#[template(path = "incidents.html")]
struct Body<'a> {
    words: &'a Words,
    incidents: Table,
    parked: Table,
}

pub async fn page(page: Page<ViewStores, Trade>) -> Result<HttpResponse, Refusal> {
    let (words, clock) = (&page.words, &page.clock);
    let stores = &page.visitor.stores;
    let directory = page.site.directory();
    let found = incidents::newest(&page.reader, stores.only(), SHOWN_MAX).await.map_err(Refusal::failed)?;
    let waiting = parked::list(&page.reader, stores.only(), SHOWN_MAX).await.map_err(Refusal::failed)?;
    let incidents = TableOf::new(words.say("incidents-title"), found)
        .text(words.say("incidents-when"), |incident| words.time(incident.at_ms, &clock.of_store(&incident.store)))
        .text(words.say("column-till"), |incident| match incident.till {
            0 => directory.node_name(&incident.store),
            till => directory.node_name(&format!("{}/{till}", incident.store)),
        })
        .text(words.say("incidents-what"), |incident| words.word(&incident.kind))
        .text(words.say("incidents-details"), |incident| Cell::text(incident.text.as_str()).tone("wide"))
        .or(words.say("incidents-none"));
    let parked = TableOf::new(words.say("parked-title"), waiting)
        .text(words.say("column-till"), |document| directory.node_name(&document.origin.to_string()))
        .number(words.say("parked-document"), |document| document.sequence.to_string())
        .text(words.say("column-since"), |document| {
            words.time(document.parked_ms, &clock.of_store(document.origin.store.as_str()))
        })
        .number(words.say("parked-tries"), |document| document.tries.to_string())
        .text(words.say("parked-why"), |document| Cell::text(document.reason.as_str()).tone("wide"))
        .or(words.say("parked-none"));
    page.draw(&page.say("incidents-menu"), PATH, &Body { words, incidents, parked })
}
