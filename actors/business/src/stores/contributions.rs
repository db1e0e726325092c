//! Adds stores to the search, the first steps to a new business's checklist, and open choices to the inbox.

use std::rc::Rc;

use domain::search::SearchText;
use web::components::{PageLink, Panel, PanelRow, StatusTone};
use web::contributions::{ChecklistStep, Contribution, ContributionResult, InboxEntry, PageTopic, SEARCH_HITS_MAX};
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
        PageTopic::Inbox if page.may(ManageBusiness) => Contribution::of_inbox(offers(&page)),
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

/// A business from an earlier release keeps the earlier rules until its owner decides.
fn offers(page: &Page<(), StoresState>) -> Vec<InboxEntry> {
    let directory = page.site.directory();
    let offer = |texts: &str, icon, path: &str| InboxEntry {
        tone: StatusTone::Info,
        icon,
        title: page.tr(&format!("{texts}-offer")),
        place: directory.business.as_ref().map(|business| business.name.clone()).unwrap_or_default(),
        advice: page.tr(&format!("{texts}-offer-advice")),
        action: Some(PageLink::new(page.tr(&format!("{texts}-choose")), path)),
    };
    let mut offers = Vec::new();
    if directory.business.as_ref().is_some_and(|business| business.day_end_hour.is_none()) {
        offers.push(offer("day-end", "clock", "/settings/business"));
    }
    if directory.safeguards.is_none() && !directory.stores.is_empty() {
        offers.push(offer("safeguards", "alert", crate::settings::safeguards::PATH));
    }
    offers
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
