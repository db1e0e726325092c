//! The page of tickets: those that wait for a person's decision, and what became of the latest.

use messages::v1::kitchen::{Decision, Deliver, KitchenTicketId, TicketState};
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, ROWS_SHOWN, Section, redirect};
use web::report::ReportBuilder;
use web::rights::ServeGuests;
use web::texts::Localizer;

use super::spooler_answer;
use crate::paper;
use crate::queue::PrintJob;
use crate::spooler::ListJobs;
use crate::tree::PrintServer;

pub(super) const PATH: &str = "/kitchen/tickets";
const LATEST_MAX: u32 = 50;

type ListedTicket = (PrintJob, TicketState);

pub(super) async fn page(page: Page<ServeGuests, PrintServer>) -> HttpResult {
    let jobs = spooler_answer(page.spooler.reference().ask(ListJobs(LATEST_MAX)).await)?;
    let (flagged, latest): (Vec<_>, Vec<_>) = jobs.into_iter().partition(|(_, state)| state.is_flagged());
    let l10n = &page.l10n;
    let sections = vec![flagged_section(l10n, &flagged), latest_section(l10n, &latest)];
    page.render_sheet(&page.tr("tickets-title"), PATH, &PageLayout { sections, ..PageLayout::default() })
}

fn flagged_section(l10n: &Localizer, flagged: &[ListedTicket]) -> Section {
    let mut section = table_section(l10n, "tickets-flagged", flagged, "tickets-none-flagged");
    if let Some((last, _)) = flagged.last() {
        let buttons = vec![button("print", l10n.tr("tickets-print")), button("discard", l10n.tr("tickets-discard"))];
        let chosen = Field::new("ticket", l10n.tr("tickets-chosen"), FieldKind::Words(choices(l10n, flagged)));
        let discard_all =
            button("discard_all", l10n.tr("tickets-discard-all")).asks(l10n.tr("tickets-discard-all-sure"));
        section.note = l10n.tr("tickets-flagged-note");
        section.forms.push(Form::post("", PATH, buttons).fields(vec![chosen]));
        section.forms.push(Form::post("", PATH, vec![discard_all]).hidden("up_to", last.position.to_string()));
    }
    section
}

fn latest_section(l10n: &Localizer, latest: &[ListedTicket]) -> Section {
    let mut section = table_section(l10n, "tickets-latest", latest, "tickets-none");
    if !latest.is_empty() {
        let chosen = Field::new("ticket", l10n.tr("column-ticket"), FieldKind::Choice(choices(l10n, latest)));
        let again = Form::post(l10n.tr("tickets-again"), PATH, vec![button("again", l10n.tr("tickets-print"))]);
        section.forms.push(again.note(l10n.tr("tickets-again-note")).fields(vec![chosen]));
    }
    section
}

fn choices(l10n: &Localizer, jobs: &[ListedTicket]) -> Vec<web::forms::Choice> {
    let ticket_choice = |(PrintJob { ticket, .. }, _): &ListedTicket| {
        choice(ticket.id.to_string(), format!("{} {}, {}", ticket.number, ticket.station, paper::heading(ticket, l10n)))
    };
    jobs.iter().take(ROWS_SHOWN).map(ticket_choice).collect()
}

fn table_section(l10n: &Localizer, title: &str, jobs: &[ListedTicket], empty: &str) -> Section {
    let items = |job: &PrintJob| {
        let items = job.ticket.items.iter().chain(paper::named_items(&job.ticket)).map(|item| paper::item(item, l10n));
        paper::marks(job, l10n).into_iter().chain(items).collect::<Vec<_>>().join(", ")
    };
    let table = ReportBuilder::new(jobs)
        .text("ticket", |(job, _)| job.ticket.number.clone())
        .word("state", |(_, state)| state.name())
        .text("time", |(job, _)| l10n.time(job.ticket.at.timestamp_millis(), *job.ticket.at.offset()))
        .text("place", |(job, _)| paper::current_heading(job, l10n))
        .text("station", |(job, _)| job.ticket.station.clone())
        .text("outlet", |(job, _)| job.outlet.clone().unwrap_or_default())
        .text("items", |(job, _)| items(job));
    Section::new(l10n.tr(title)).table(l10n, &table.table(), &l10n.tr(empty), |_| None)
}

/// The field `ticket` is repeated for each chosen ticket, so it is read from the pairs.
#[derive(Deserialize)]
pub(super) struct DecisionForm {
    #[serde(rename = "do")]
    action: DecisionButton,
    /// "Discard all" covers the jobs up to this position in the queue.
    #[serde(deserialize_with = "parsed")]
    up_to: Option<i64>,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum DecisionButton {
    Print,
    Discard,
    DiscardAll,
    Again,
    #[serde(other)]
    Unknown,
}

pub(super) async fn decide(
    page: Page<ServeGuests, PrintServer>,
    FormBody(form): FormBody<Lenient<DecisionForm>>,
) -> HttpResult {
    let ids = form.pairs.iter().filter(|(name, _)| name == "ticket");
    let chosen: Vec<KitchenTicketId> = ids.filter_map(|(_, id)| id.parse().ok().map(KitchenTicketId)).collect();

    // A ticket counts only if the visitor saw it and it is still flagged: somebody else may have decided meanwhile.
    let up_to = form.up_to.unwrap_or(0);
    let flagged = spooler_answer(page.spooler.reference().ask(ListJobs(0)).await)?.into_iter().map(|(job, _)| job);
    let flagged =
        flagged.filter(|job| chosen.contains(&job.ticket.id) || job.position <= up_to).map(|job| job.ticket.id);

    let decisions = match form.action {
        DecisionButton::Print => flagged.map(|id| (id, Decision::Print)).collect(),
        DecisionButton::Discard | DecisionButton::DiscardAll => flagged.map(|id| (id, Decision::Discard)).collect(),
        DecisionButton::Again => chosen.iter().take(1).map(|id| (*id, Decision::Print)).collect(),
        DecisionButton::Unknown => return Err(HttpError::bad_request(page.tr("no-such-button"))),
    };
    spooler_answer(page.spooler.reference().ask(Deliver { decisions, ..Deliver::default() }).await)?;
    Ok(redirect(PATH))
}
