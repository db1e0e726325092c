//! Collects the tabs of the list of items, most of which other features contribute.

use web::contributions::{ItemSubset, ItemTab, PageTopic, gather};
use web::page::Page;

use super::CatalogueState;

pub(super) struct ItemTabs {
    pub(super) tabs: Vec<ItemTab>,
    /// It is `None` for the tab of all items.
    pub(super) shown_subset: Option<ItemSubset>,
    pub(super) is_incomplete: bool,
}

/// A tab that is not offered has no items, so that a bulk change for it never takes the whole catalogue.
pub(super) async fn read<R>(page: &Page<R, CatalogueState>, shown: &str) -> ItemTabs {
    let topic = PageTopic::ItemTabs { shown: shown.to_owned(), stores: page.chosen_stores() };
    let others = gather(&page.site, &page.principal, topic).await;
    let mut tabs = others.item_tabs;
    tabs.push(ItemTab {
        name: "no-barcode",
        label: page.tr("catalogue-no-barcode"),
        subset: ItemSubset::WithoutBarcode,
    });

    let found = tabs.iter().find(|tab| tab.name == shown);
    let subset = found.map_or(ItemSubset::Codes(Vec::new()), |tab| tab.subset.clone());
    ItemTabs { tabs, shown_subset: (!shown.is_empty()).then_some(subset), is_incomplete: others.is_incomplete }
}
