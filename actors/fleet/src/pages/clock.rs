//! Asks a person whether the time is right, after the clock of a machine has leapt.

use actix_web::web::Query;
use futures_util::future::join_all;
use runtime::clock::ClockGuard;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::{FormBody, Json};
use web::forms::lenient::Lenient;
use web::forms::{Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::OperateNode;
use web::routes::api::{JsonResponse, JsonResult};
use web::table::TableOf;

use super::{ALARMS, CLOCK, node_link};
use crate::Fleet;
use crate::view::{FaultKind, FleetNow};
use crate::wire::NodeAction;
use crate::wording::node_title;

/// The other nodes follow these over their links.
const CONFIRMED_AT_ONCE_MAX: usize = 20;
const OTHERS_SHOWN_MAX: usize = 5;

type ClockPage = Page<OperateNode, Fleet>;

#[derive(Deserialize)]
pub(super) struct ClockQuery {
    done: bool,
}

#[derive(Deserialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct ClockConfirmation {
    /// The true time, in milliseconds since 1970.
    at_ms: i64,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct ConfirmationOutcome {
    /// These nodes stay in doubt, because their clocks show another time or they did not answer.
    in_doubt: Vec<String>,
}

struct DoubtedClock<'a> {
    node: &'a str,
    leap: &'a str,
}

fn doubted_clocks(now: &FleetNow) -> Vec<DoubtedClock<'_>> {
    let mut doubted = Vec::new();
    for node in now.nodes() {
        let fault = node.troubles.iter().find(|fault| fault.kind == FaultKind::ClockDoubted);
        doubted.extend(fault.map(|fault| DoubtedClock { node: &node.name, leap: &fault.detail }));
    }
    doubted
}

/// Names the linked computers that show another time than this one, each with that time.
fn other_clocks(page: &ClockPage, now: &FleetNow, machine_ms: i64) -> Vec<String> {
    let online = now.nodes().iter().filter(|node| node.silent_since_ms.is_none());
    let shown = online.filter_map(|node| {
        let its_ms = machine_ms.saturating_add(node.report.as_ref()?.clock_differs_minutes?.saturating_mul(60_000));
        Some(format!("{}: {}", node_title(&page.l10n, &now.directory, &node.name), page.l10n.time(its_ms, &page.clock)))
    });
    shown.take(OTHERS_SHOWN_MAX).collect()
}

fn render(page: &ClockPage, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let now = page.now();
    let doubted = if flash.done.is_some() { Vec::new() } else { doubted_clocks(&now) };
    let machine_ms = ClockGuard::machine_ms();
    let shown = page.clock.local(machine_ms);

    let mut question = Section::new(page.tr("clock-now"));
    question.facts.push((page.tr("clock-date"), l10n.day(shown.date_naive())));
    question.facts.push((page.tr("clock-time"), shown.format("%H:%M").to_string()));
    let mut sections = Vec::new();
    // The list comes from the nodes' reports, which lag behind a start.
    let is_own = ClockGuard::is_in_doubt() == Some(true);
    if doubted.is_empty() && !is_own {
        sections.push(question.note(page.tr("clock-trusted")));
    } else {
        let asked = l10n.tr_with("clock-confirm-question", [("day", l10n.day(shown.date_naive()).into())]);
        let confirm = button("confirm", page.tr("clock-confirm")).asks(asked);
        let others = other_clocks(page, &now, machine_ms);
        let has_others = is_own && !others.is_empty();
        if has_others {
            question.facts.push((page.tr("clock-others"), others.join("; ")));
        }
        question
            .forms
            .extend(is_own.then(|| Form::post("", CLOCK, vec![confirm]).hidden("at_ms", machine_ms.to_string())));
        let table = TableOf::new(page.tr("clock-machines"), &doubted)
            .text(page.tr("clock-machine"), |clock| node_link(l10n, &now.directory, clock.node))
            .text(page.tr("clock-leap"), |clock| clock.leap.to_owned());
        let note = match is_own {
            true if has_others => "clock-contradicted",
            true => "clock-question",
            false => "clock-set-others",
        };
        sections.push(question.note(page.tr(note)));
        if !doubted.is_empty() {
            sections.push(Section::of(table.or(String::new())).note(page.tr("clock-waits")));
        }
    }
    page.render_sheet(&page.tr("clock"), ALARMS, &PageLayout { flash, sections, ..PageLayout::default() })
}

/// Returns the nodes that stay in doubt.
async fn confirm(page: &ClockPage, at_ms: i64) -> Vec<String> {
    let now = page.now();
    let mut nodes = Vec::from_iter(doubted_clocks(&now).into_iter().map(|clock| clock.node));
    nodes.truncate(CONFIRMED_AT_ONCE_MAX);
    // The view of the nodes is a few seconds old.
    if ClockGuard::is_in_doubt() == Some(true) && !nodes.contains(&page.ports.name.as_str()) {
        nodes.push(&page.ports.name);
    }

    let orders =
        nodes.iter().map(|node| page.order(node, NodeAction::ConfirmClock { at_ms }, &page.principal.name, ""));
    let outcomes = join_all(orders).await;
    nodes.iter().zip(outcomes).filter(|(_, outcome)| outcome.is_err()).map(|(node, _)| (*node).to_owned()).collect()
}

pub(super) async fn page(page: ClockPage, query: Query<Lenient<ClockQuery>>) -> HttpResult {
    render(&page, Flash::done(query.done.then(|| page.tr("clock-confirmed"))))
}

pub(super) async fn submit(page: ClockPage, FormBody(form): FormBody<ClockConfirmation>) -> HttpResult {
    let in_doubt = confirm(&page, form.at_ms).await;
    if in_doubt.is_empty() {
        return Ok(redirect(&format!("{CLOCK}?done=yes")));
    }
    let directory = page.site.directory();
    let names = Vec::from_iter(in_doubt.iter().map(|node| node_title(&page.l10n, &directory, node))).join(", ");
    let refusal = HttpError::conflict(page.l10n.tr_with("clock-disagrees", [("names", names.into())]));
    render(&page, Flash::refused(refusal, Vec::new()))
}

pub(super) async fn confirm_by_api(
    page: ClockPage,
    Json(body): Json<ClockConfirmation>,
) -> JsonResult<ConfirmationOutcome> {
    Ok(JsonResponse::ok(&ConfirmationOutcome { in_doubt: confirm(&page, body.at_ms).await }))
}
