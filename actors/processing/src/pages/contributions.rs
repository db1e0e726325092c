//! Adds customers to the search, and approvals and irregularities to the inbox.

use std::rc::Rc;

use chrono::TimeDelta;
use web::address::with_query;
use web::components::{PageLink, Panel, PanelRow, StatusTone};
use web::contributions::{Contribution, ContributionResult, InboxEntry, PageTopic, SEARCH_HITS_MAX};
use web::page::Page;

use super::customer::customer_title;
use super::customers::search_customers;
use super::{AccountsState, PATH, customer_path, lists, query_root, requests, stores};
use crate::machine::root::RequestState;
use crate::rights::ChangeAccounts;

/// Nobody closes an alert, so it leaves the inbox by its age.
const ALERT_LIFETIME: TimeDelta = TimeDelta::days(7);

pub(super) async fn contribute(page: Page<(), AccountsState>, topic: Rc<PageTopic>) -> ContributionResult {
    match &*topic {
        PageTopic::Search(text) if page.leads_to(PATH) => matching_customers(&page, text.as_str()).await,
        PageTopic::Inbox if page.leads_to(PATH) => inbox(&page).await,
        _ => Ok(Contribution::default()),
    }
}

async fn matching_customers(page: &Page<(), AccountsState>, typed: &str) -> ContributionResult {
    let found = search_customers(page, typed).await?;
    let rows = found.iter().take(SEARCH_HITS_MAX).map(|customer| PanelRow {
        icon: if customer.is_gift_card() { "card" } else { "people" },
        title: customer_title(&page.l10n, customer),
        href: customer_path(customer.owner),
        ..PanelRow::default()
    });
    Ok(Contribution::of_panels(vec![Panel {
        position: 20,
        title: page.tr("menu-group-customers"),
        link: Some(PageLink::new(page.tr("see-all"), with_query(PATH, [("q", typed)]))),
        rows: rows.collect(),
        ..Panel::default()
    }]))
}

struct OpenMatters {
    /// Nobody may approve a request of their own, so those are not counted.
    requests: usize,
    last_alert_ms: Option<i64>,
    is_recovering: bool,
}

async fn inbox(page: &Page<(), AccountsState>) -> ContributionResult {
    let visitor = page.principal.name.clone();
    let open = query_root(page, move |root, _| OpenMatters {
        requests: root
            .requests()
            .filter(|request| request.state == RequestState::Waits && request.by.0 != visitor)
            .count(),
        last_alert_ms: root.last_alerts(1).first().map(|alert| alert.wall_ms),
        is_recovering: root.is_recovering(),
    })
    .await?;

    let entry = |key: &str, tone, place, href: &str| InboxEntry {
        tone,
        icon: "people",
        title: page.tr(key),
        place,
        advice: page.tr(&format!("{key}-advice")),
        action: Some(PageLink::new(page.tr("inbox-review"), href)),
    };
    let mut entries = Vec::new();
    if open.requests > 0 && page.may(ChangeAccounts) {
        let count = page.l10n.tr_with("inbox-waiting", [("count", open.requests.into())]);
        entries.push(entry("inbox-requests", StatusTone::Info, count, requests::PATH));
    }
    if let Some(at_ms) =
        open.last_alert_ms.filter(|at_ms| page.clock.now_ms() - at_ms < ALERT_LIFETIME.num_milliseconds())
    {
        entries.push(entry("inbox-alerts", StatusTone::Warning, page.l10n.time(at_ms, &page.clock), lists::ALERTS));
    }
    if open.is_recovering {
        entries.push(entry("inbox-restored", StatusTone::Warning, String::new(), stores::PATH));
    }
    Ok(Contribution::of_inbox(entries))
}
