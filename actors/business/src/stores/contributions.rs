//! Adds stores to the search, and the first steps to a new business's checklist.

use std::rc::Rc;

use web::components::{PageLink, Panel, PanelRow};
use web::contributions::{ChecklistStep, Contribution, ContributionResult, PageTopic, SEARCH_HITS_MAX, SearchText};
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
