//! Shows what a change of items or groups touches, as all features tell it.

use web::contributions::{ChangingGoods, PageTopic, gather};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::table::{Cell, TableOf};

use super::CatalogueState;

/// Puts the section at `place` among the page's.
pub(super) async fn add<R>(
    page: &Page<R, CatalogueState>,
    goods: ChangingGoods,
    layout: &mut PageLayout,
    place: usize,
) {
    let uses = gather(&page.site, &page.principal, PageTopic::Uses(goods)).await;
    let mut section = Section::new(page.tr("uses-title")).note(page.tr("uses-none"));
    if !uses.uses.is_empty() {
        let table = TableOf::new(page.tr("uses-title"), &uses.uses)
            .text(page.tr("item-name"), |used| Cell::link(&used.link.label, used.link.href.clone()))
            .text(page.tr("uses-where"), |used| used.kind.clone());
        section = Section::of(table.or(String::new()));
    }
    layout.sections.insert(place, section);
    layout.is_incomplete = uses.is_incomplete;
}
