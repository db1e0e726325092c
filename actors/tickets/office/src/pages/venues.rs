//! The list of venues and of the orders to them, and what the inbox says of both.

use std::cmp::Reverse;
use std::rc::Rc;

use tickets::chain::content::FollowedPart;
use tickets::chain::wire::{PlanningOutcome, VenueRefusal};
use tickets::rights::ManageTickets;
use tickets::schedule::ScheduleAction;
use web::components::{PageLink, StatusTone};
use web::contributions::{Contribution, ContributionResult, InboxEntry, PageTopic};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, ROWS_SHOWN, Section};
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::{BookerPage, MEMBERSHIP, PATH, WEEK, address, files, tabs};
use crate::book::ProgrammeBook;
use crate::file::{PlanningRecord, VenueFile};

/// The inbox tells of a change that has waited this long.
const PATIENCE_MS: i64 = 60_000;
/// Orders that are settled fill a list up to this length.
const ORDERS_SHOWN: usize = 8;

pub(super) fn follows_text(l10n: &Localizer, part: FollowedPart) -> String {
    l10n.tr(&format!("chain-follows-{}", <&str>::from(part)))
}

fn action_text(l10n: &Localizer, action: ScheduleAction) -> String {
    match action {
        ScheduleAction::Plan => l10n.tr("schedule-plan"),
        other => l10n.tr(&format!("calendar-{}", <&str>::from(other))),
    }
}

fn subject_text(l10n: &Localizer, record: &PlanningRecord) -> String {
    format!("{}, {}", record.subject, l10n.moment(record.first_start))
}

fn programme_state(l10n: &Localizer, file: &VenueFile, revision: i64) -> Cell {
    match &file.receipt.refusal {
        _ if file.undelivered_since(revision).is_some() => Cell::text(l10n.tr("chain-waiting")).tone("quiet"),
        Some(_) => Cell::text(l10n.tr("chain-refused")).tone("bad"),
        None if file.is_following() => Cell::text(l10n.tr("chain-current")).tone("good"),
        None => Cell::text(""),
    }
}

fn order_state(l10n: &Localizer, record: &PlanningRecord) -> Cell {
    match &record.outcome {
        None => Cell::text(l10n.tr("chain-waiting")).tone("quiet"),
        Some(PlanningOutcome { refusal: Some(_), .. }) => Cell::text(l10n.tr("chain-refused")).tone("bad"),
        Some(done) => Cell::text(l10n.tr_with("chain-done", [("count", done.count.into())])).tone("good"),
    }
}

fn reason(l10n: &Localizer, refusal: Option<&VenueRefusal>) -> Cell {
    Cell::text(refusal.map(|refusal| refusal.text(l10n.language())).unwrap_or_default()).tone("wide")
}

/// Those that need attention come first.
pub(super) fn orders<'a>(
    page: &BookerPage,
    files: impl IntoIterator<Item = (&'a String, &'a VenueFile)>,
) -> Option<Section> {
    let l10n = &page.l10n;
    let directory = page.site.directory();
    let is_open = |record: &PlanningRecord| record.outcome.is_none() || record.new_refusal().is_some();
    let rows = files.into_iter().flat_map(|(store, file)| file.orders.iter().rev().map(move |record| (store, record)));
    let mut rows = Vec::from_iter(rows);
    rows.sort_by_key(|(_, record)| Reverse((is_open(record), record.at_ms)));
    rows.truncate(rows.partition_point(|(_, record)| is_open(record)).clamp(ORDERS_SHOWN, ROWS_SHOWN));
    let table = TableOf::new(l10n.tr("chain-orders"), rows)
        .text(l10n.tr("column-what"), |(store, record)| {
            let week = format!("{}?from={}", address(WEEK, store), record.first_start.date());
            Cell::link(action_text(l10n, record.action), week).note(subject_text(l10n, record))
        })
        .text(l10n.tr("chain-venue"), |(store, _)| directory.store_name(store).to_owned())
        .text(l10n.tr("column-who"), |(_, record)| Cell::text(&record.by).note(l10n.time(record.at_ms, &page.clock)))
        .text(l10n.tr("chain-state"), |(_, record)| order_state(l10n, record))
        .text(l10n.tr("chain-reason"), |(_, record)| {
            reason(l10n, record.outcome.as_ref().and_then(|it| it.refusal.as_ref()))
        })
        .or(String::new());
    (!table.rows.is_empty()).then(|| Section::of(table))
}

pub(super) async fn page(page: BookerPage) -> HttpResult {
    let l10n = &page.l10n;
    let directory = page.site.directory();
    let files = files(&page).await?;
    let revision = page.revision().await.map_err(HttpError::internal)?;
    let has_chain = page.principal.stores.is_all();
    let table = TableOf::new(l10n.tr("chain-venues"), &files)
        .text(l10n.tr("chain-venue"), |(store, _)| Cell::link(directory.store_name(store), address(WEEK, store)))
        .text(l10n.tr("chain-follows"), |(store, file)| Cell {
            link: has_chain.then(|| address(MEMBERSHIP, store)),
            ..Cell::text(follows_text(l10n, file.membership.follows))
        })
        .text(l10n.tr("chain-state"), |(_, file)| programme_state(l10n, file, revision))
        .text(l10n.tr("chain-reason"), |(_, file)| reason(l10n, file.receipt.refusal.as_ref()))
        .or(l10n.tr("chain-no-venues"));
    let sections =
        [Section::of(table).note(l10n.tr("chain-venues-help"))].into_iter().chain(orders(&page, &files)).collect();
    let tabs = if has_chain { tabs(l10n) } else { Vec::new() };
    page.render_sheet(&l10n.tr("chain-title"), PATH, &PageLayout { tabs, tab: PATH, sections, ..PageLayout::default() })
}

pub(super) async fn inbox(page: Page<(), ProgrammeBook>, topic: Rc<PageTopic>) -> ContributionResult {
    let mut part = Contribution::default();
    if !matches!(*topic, PageTopic::Inbox) || !page.may(ManageTickets) || page.venue_count() == 0 {
        return Ok(part);
    }
    let l10n = &page.l10n;
    let revision = page.revision().await.map_err(HttpError::internal)?;
    for (store, file) in files(&page).await? {
        let entry = |title, advice, href: &str| InboxEntry {
            tone: StatusTone::Warning,
            icon: "alert",
            title,
            place: page.site.directory().store_name(&store).to_owned(),
            advice,
            action: Some(PageLink::new(l10n.tr("chain-title"), href)),
        };
        if let Some(refusal) = &file.receipt.refusal {
            part.inbox.push(entry(l10n.tr("chain-inbox-programme"), refusal.text(l10n.language()), PATH));
        }
        let refusals = Vec::from_iter(file.orders.iter().filter_map(PlanningRecord::new_refusal));
        if let Some(last) = refusals.last() {
            let title = l10n.tr_with("chain-inbox-orders", [("count", refusals.len().into())]);
            part.inbox.push(entry(title, last.text(l10n.language()), &address(WEEK, &store)));
        }
        let mut given = file.waiting.iter().map(|order| order.at_ms).chain(file.undelivered_since(revision));
        if given.any(|at_ms| page.clock.now_ms() - at_ms > PATIENCE_MS) {
            part.inbox.push(entry(l10n.tr("chain-inbox-waiting"), l10n.tr("chain-inbox-waiting-advice"), PATH));
        }
    }
    Ok(part)
}
