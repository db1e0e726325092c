//! What happened to the nodes: when, who did it, and why.

use actix_web::web::Query;
use messages::v1::business::Directory;
use runtime::clock::Clock;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::address::with_query;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, ROWS_SHOWN, Section};
use web::rights::ViewStores;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::{EVENTS, moment, node_link, render, wide};
use crate::Fleet;
use crate::events::{EventFilter, search};
use crate::wire::{NodeEvent, store_of};

pub(super) fn table(l10n: &Localizer, directory: &Directory, events: &[NodeEvent], clock: &Clock) -> Table {
    let subject = |event: &NodeEvent| {
        if event.kind.starts_with("alarm_") { l10n.word(&event.subject) } else { event.subject.clone() }
    };
    TableOf::new(l10n.tr("tab-events"), events)
        .text(l10n.tr("column-at"), |event| moment(l10n, event.at_ms, &clock.of_store(store_of(&event.node))))
        .text(l10n.tr("column-node"), |event| node_link(l10n, directory, &event.node))
        .text(l10n.tr("column-event"), |event| l10n.word(&event.kind))
        .text(l10n.tr("column-subject"), |event| wide(subject(event)))
        .text(l10n.tr("column-who"), |event| event.who.clone())
        .text(l10n.tr("column-why"), |event| Cell::text(&event.why).tone("wide"))
        .or(l10n.tr("nothing"))
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct EventQuery {
    /// A store with its tills, or one till.
    node: String,
    /// A part of the subject, the name or the reason.
    text: String,
    /// The last answer's `next_until_ms`.
    #[serde(deserialize_with = "parsed")]
    until_ms: Option<i64>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct EventList {
    events: Vec<NodeEvent>,
    next_until_ms: Option<i64>,
}

/// Returns a page of events, and the time at which the next begins. Events of that moment may be on both.
pub(super) async fn load(page: &Page<ViewStores, Fleet>, query: &EventQuery) -> Result<EventList, HttpError> {
    let node = query.node.as_str();
    let until_ms = query.until_ms.unwrap_or(i64::MAX);
    if !node.is_empty() {
        page.principal.require_store(store_of(node))?;
    }

    let filter = EventFilter { stores: &page.principal.stores, node, text: &query.text, until_ms, limit: ROWS_SHOWN };
    let events = search(&page.database, filter).await.map_err(HttpError::internal)?;
    let next_until_ms = events.get(ROWS_SHOWN - 1).map(|last| last.at_ms.min(until_ms.saturating_sub(1)));
    Ok(EventList { events, next_until_ms })
}

pub(super) async fn page(page: Page<ViewStores, Fleet>, query: Query<Lenient<EventQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let EventList { events, next_until_ms } = load(&page, &query).await?;

    let filters = [("node", query.node.as_str()), ("text", &query.text)];
    let field =
        |(name, value)| Field::new(name, l10n.tr(&format!("events-{name}")), FieldKind::Search).optional().with(value);
    let mut list =
        Section::of(table(l10n, &page.directory.current(), &events, &page.clock)).note(l10n.tr("events-note"));
    list.filter = Some(Form::get(EVENTS, filters.map(field).into(), l10n.tr("search")));
    if let Some(until_ms) = next_until_ms {
        let until_ms = until_ms.to_string();
        let older = with_query(EVENTS, filters.into_iter().chain([("until_ms", until_ms.as_str())]));
        list.links.push((l10n.tr("older"), older));
    }
    render(&page, &l10n.tr("tab-events"), EVENTS, PageLayout { sections: vec![list], ..PageLayout::default() })
}
