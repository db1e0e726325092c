//! Adds items to the search, and items and cashiers to a new business's checklist.

use std::rc::Rc;

use sea_orm::DbErr;
use web::address::with_query;
use web::components::{PageLink, Panel, PanelRow};
use web::contributions::{ChecklistStep, Contribution, ContributionResult, PageTopic, SEARCH_HITS_MAX};
use web::page::Page;
use web::rights::{ChangeCatalogue, ViewCatalogue};

use super::{CatalogueState, catalogue, failed, people, prices_in_force};
use crate::browse;

pub(super) async fn contribute(page: Page<(), CatalogueState>, topic: Rc<PageTopic>) -> ContributionResult {
    match &*topic {
        PageTopic::Search(text) if page.may(ViewCatalogue) => {
            matching_items(&page, text.as_str()).await.map_err(failed)
        }
        PageTopic::Home(_) if page.may(ChangeCatalogue) => checklist(&page).await.map_err(failed),
        _ => Ok(Contribution::default()),
    }
}

async fn matching_items(page: &Page<(), CatalogueState>, typed: &str) -> Result<Contribution, DbErr> {
    let mut items = Vec::from_iter(browse::item(&page.reader, typed).await?);
    let named = browse::items(&page.reader, "", typed, None, SEARCH_HITS_MAX).await?;
    items.extend(named.items.into_iter().filter(|item| item.code.0 != typed));

    let rows = prices_in_force::read(page, items).await?.into_iter().map(|priced| PanelRow {
        icon: "tag",
        href: catalogue::item_address(&priced.item),
        note: catalogue::code_and_barcode(&priced.item),
        value: priced.price_text(page),
        title: priced.item.name,
        ..PanelRow::default()
    });
    let all = PageLink::new(page.tr("see-all"), with_query(catalogue::PATH, [("name", typed)]));
    Ok(Contribution::of_panels(vec![Panel {
        position: 10,
        title: page.tr("catalogue-items"),
        link: named.next_after.is_some().then_some(all),
        rows: rows.collect(),
        footnote: if named.cut_short { page.tr("catalogue-partly-searched") } else { String::new() },
        ..Panel::default()
    }]))
}

async fn checklist(page: &Page<(), CatalogueState>) -> Result<Contribution, DbErr> {
    let has_items = !browse::items(&page.reader, "", "", None, 1).await?.items.is_empty();
    let has_cashier = !browse::operators(&page.reader, None, 1).await?.is_empty();
    let steps = vec![
        ChecklistStep {
            position: 20,
            link: PageLink::new(page.tr("checklist-items"), catalogue::PATH),
            is_done: has_items,
        },
        ChecklistStep {
            position: 30,
            link: PageLink::new(page.tr("checklist-cashier"), people::PERSON),
            is_done: has_cashier,
        },
    ];
    Ok(Contribution { steps, ..Contribution::default() })
}
