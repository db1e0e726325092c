//! The page of tickets: those that wait for a person's decision, and what became of the latest.

use actix_web::HttpResponse;
use messages::v1::kitchen::{Decision, Deliver, TicketId, TicketState};
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::ServeGuests;
use web::sheet::{ROWS_SHOWN, Section, Sheet, seen_at};
use web::texts::Words;

use super::answer;
use crate::paper;
use crate::queue::Job;
use crate::spooler::ListJobs;
use crate::tree::PrintServer;

pub(super) const PATH: &str = "/kitchen/tickets";
const LATEST: u32 = 50;

type Listed = (Job, TicketState);

pub(super) async fn page(page: Page<ServeGuests, PrintServer>) -> Result<HttpResponse, Refusal> {
    let jobs = answer(page.spooler.reference().ask(ListJobs(LATEST)).await)?;
    let (flagged, latest): (Vec<_>, Vec<_>) = jobs.into_iter().partition(|(_, state)| state.is_flagged());
    let words = &page.words;
    let mut waiting = section(words, "tickets-flagged", &flagged, "tickets-none-flagged");
    if let Some((last, _)) = flagged.last() {
        let buttons =
            || vec![button("print", words.say("tickets-print")), button("discard", words.say("tickets-discard"))];
        let chosen = Field::new("ticket", words.say("tickets-chosen"), Kind::Words(choices(words, &flagged)));
        let all = button("discard_all", words.say("tickets-discard-all")).asks(words.say("tickets-discard-all-sure"));
        waiting.note = words.say("tickets-flagged-note");
        waiting.forms.push(Form::post("", PATH, buttons()).fields(vec![chosen]));
        waiting.forms.push(Form::post("", PATH, vec![all]).hidden("up_to", last.position.to_string()));
    }
    let mut done = section(words, "tickets-latest", &latest, "tickets-none");
    if !latest.is_empty() {
        let chosen = Field::new("ticket", words.say("column-ticket"), Kind::Choice(choices(words, &latest)));
        let again = Form::post(words.say("tickets-again"), PATH, vec![button("again", words.say("tickets-print"))]);
        done.forms.push(again.note(words.say("tickets-again-note")).fields(vec![chosen]));
    }
    page.draw_sheet(&page.say("tickets-title"), PATH, &Sheet { sections: vec![waiting, done], ..Sheet::default() })
}

fn choices(words: &Words, jobs: &[Listed]) -> Vec<web::forms::Choice> {
    let named = |(Job { ticket, .. }, _): &Listed| {
        choice(
            ticket.id.to_string(),
            format!("{} {}, {}", ticket.number, ticket.station, paper::heading(ticket, words)),
        )
    };
    jobs.iter().take(ROWS_SHOWN).map(named).collect()
}

fn section(words: &Words, title: &str, jobs: &[Listed], empty: &str) -> Section {
    let items = |job: &Job| {
        let items = job.ticket.items.iter().map(|item| paper::item(item, words));
        paper::marks(job, words).into_iter().chain(items).collect::<Vec<_>>().join(", ")
    };
    let table = Rows::new(jobs)
        .text("ticket", |(job, _)| job.ticket.number.clone())
        .word("state", |(_, state)| state.name())
        .text("time", |(job, _)| words.time(job.ticket.at.timestamp_millis(), *job.ticket.at.offset()))
        .text("place", |(job, _)| paper::heading(&job.ticket, words))
        .text("station", |(job, _)| job.ticket.station.clone())
        .text("outlet", |(job, _)| job.outlet.clone().unwrap_or_default())
        .text("items", |(job, _)| items(job));
    Section::new(words.say(title)).table(words, &table.table(), &words.say(empty), |_| None)
}

pub(super) async fn decide(
    page: Page<ServeGuests, PrintServer>,
    Sent(sent): Sent<Filled>,
) -> Result<HttpResponse, Refusal> {
    let named = sent.iter().filter(|(name, _)| name == "ticket").filter_map(|(_, id)| id.parse().ok().map(TicketId));
    let named: Vec<TicketId> = named.collect();
    // Only tickets that the visitor saw, and that are still flagged: somebody else may have decided meanwhile.
    let up_to = text(&sent, "up_to").parse().unwrap_or(0);
    let flagged = answer(page.spooler.reference().ask(ListJobs(0)).await)?.into_iter().map(|(job, _)| job);
    let flagged =
        flagged.filter(|job| named.contains(&job.ticket.id) || job.position <= up_to).map(|job| job.ticket.id);
    let decisions = match text(&sent, ACTION) {
        "print" => flagged.map(|id| (id, Decision::Print)).collect(),
        "discard" | "discard_all" => flagged.map(|id| (id, Decision::Discard)).collect(),
        "again" => named.iter().take(1).map(|id| (*id, Decision::Print)).collect(),
        _ => return Err(Refusal::bad_request(page.say("no-such-button"))),
    };
    answer(page.spooler.reference().ask(Deliver { decisions, ..Deliver::default() }).await)?;
    Ok(seen_at(PATH))
}
