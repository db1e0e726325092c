//! Adds stores to the search, the first steps to a new business's checklist, and an open choice to the inbox.

use std::rc::Rc;

use web::components::{PageLink, Panel, PanelRow, StatusTone};
use web::contributions::{
    ChecklistStep, Contribution, ContributionResult, InboxEntry, PageTopic, SEARCH_HITS_MAX, SearchText,
};
use web::page::Page;
use web::rights::ViewStores;

use super::{LIST, STORE, StoresState, store_address};
use crate::rights::ManageBusiness;

pub(super) async fn contribute(page: Page<(), StoresState>, topic: Rc<PageTopic>) -> ContributionResult {
    Ok(match &*topic {
        PageTopic::Search(text) if page.may(ViewStores) => Contribution::of_panels(vec![matching_stores(&page, text)]),
        PageTopic::Home(_) if page.may(ManageBusiness) => {
            Contribution { steps: steps(&page), ..Contribution::default() }
        }
        PageTopic::Inbox if page.may(ManageBusiness) => Contribution::of_inbox(Vec::from_iter(day_end_offer(&page))),
        _ => Contribution::default(),
    })
}

fn matching_stores(page: &Page<(), StoresState>, text: &SearchText) -> Panel {
    let directory = page.site.directory();
    let visible = directory.stores.values().filter(|store| page.principal.stores.has(store.code.as_str()));
    let found = visible.filter(|store| text.matches(&format!("{} {} {}", store.code, store.name, store.address)));
    let rows = found.take(SEARCH_HITS_MAX).map(|store| PanelRow {
        icon: "store",
        title: store.name.clone(),
        href: store_address(STORE, &store.code),
        note: store.address.clone(),
        ..PanelRow::default()
    });
    Panel { position: 40, title: page.tr("menu-group-stores"), rows: rows.collect(), ..Panel::default() }
}

/// A business from before days had an end of their own keeps the earlier rule until its owner chooses an hour.
fn day_end_offer(page: &Page<(), StoresState>) -> Option<InboxEntry> {
    let directory = page.site.directory();
    let business = directory.business.as_ref().filter(|business| business.day_end_hour.is_none())?;
    Some(InboxEntry {
        tone: StatusTone::Info,
        icon: "clock",
        title: page.tr("day-end-offer"),
        place: business.name.clone(),
        advice: page.tr("day-end-offer-advice"),
        action: Some(PageLink::new(page.tr("day-end-choose"), "/settings/business")),
    })
}

fn steps(page: &Page<(), StoresState>) -> Vec<ChecklistStep> {
    let directory = page.site.directory();
    // Only a business that was begun in the browser has the wizard.
    let form = if page.leads_to("/setup") { "/setup" } else { "/settings/business" };
    let business = PageLink::new(page.tr("checklist-business"), form);
    let till = PageLink::new(page.tr("checklist-till"), LIST);
    vec![
        ChecklistStep { position: 10, link: business, is_done: directory.business.is_some() },
        ChecklistStep { position: 40, link: till, is_done: !directory.tills.is_empty() },
    ]
}
