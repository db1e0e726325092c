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
    let rows = Vec::from_iter(uses.panels.iter().flat_map(|panel| panel.rows.iter().map(|row| (&panel.title, row))));
    let mut section = Section::new(page.tr("uses-title"));
    if !rows.is_empty() {
        let table = TableOf::new(page.tr("uses-title"), rows)
            .text(page.tr("item-name"), |(_, row)| Cell::link(&row.title, row.href.clone()))
            .text(page.tr("uses-where"), |(place, _)| (*place).clone());
        section = Section::of(table.or(String::new()));
    } else if uses.figures.is_empty() {
        section.note = page.tr("uses-none");
    }
    section.facts.extend(uses.figures.into_iter().map(|it| (it.name, format!("{} · {}", it.value, it.note))));
    layout.sections.insert(place, section);
    layout.is_incomplete = uses.is_incomplete;
}
