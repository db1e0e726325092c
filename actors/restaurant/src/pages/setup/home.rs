//! The first page of a restaurant's store server: how busy it is, and the ways to its work and its set-up.

use web::components::{KeyFigure, Panel, PanelRow, StatusBadge, StatusTone};
use web::http_error::HttpResult;
use web::page::Page;
use web::page_layout::PageLayout;
use web::rights::ViewStores;

use super::floor;
use crate::tree::RestaurantHandle;

pub(crate) async fn page(page: Page<ViewStores, RestaurantHandle>) -> HttpResult {
    let l10n = &page.l10n;
    let view = page.views.borrow().clone();
    let tables: usize = view.menu.rooms.iter().map(|room| room.tables.len()).sum();
    let guests: usize = view.floor.orders.values().map(|order| usize::from(order.head.guests)).sum();
    let figure = |key, count: usize| KeyFigure::new(l10n.tr(key), l10n.count(count));
    let figures = vec![
        figure("cafe-home-orders", view.floor.orders.len()),
        figure("column-guests", guests),
        figure("column-tables", tables),
        figure("tab-dishes", view.menu.dishes.len()),
    ];

    let row =
        |icon, key, href: &str| PanelRow { icon, title: l10n.tr(key), href: href.to_owned(), ..PanelRow::default() };
    let missing = || StatusBadge { text: l10n.tr("cafe-home-missing"), tone: StatusTone::Warning };
    let panel = |key, rows: [PanelRow; 3]| Panel {
        title: l10n.tr(key),
        rows: rows.into_iter().filter(|row| page.leads_to(&row.href)).collect(),
        ..Panel::default()
    };
    let work = [
        row("people", "tables-title", "/tables"),
        row("dish", "chain-kitchen", "/kitchen"),
        row("receipt", "sales-title", "/restaurant/sales"),
    ];
    let setup = [
        PanelRow { badge: view.menu.dishes.is_empty().then(missing), ..row("tag", "setup-store-menu", super::PATH) },
        PanelRow { badge: (tables == 0).then(missing), ..row("store", "plan-title", floor::PATH) },
        row("plug", "cafe-home-printers", "/kitchen/printers"),
    ];
    let mut panels = vec![panel("cafe-home-work", work), Panel { is_aside: true, ..panel("setup-title", setup) }];
    panels.retain(|panel| !panel.rows.is_empty());
    page.render_sheet(&page.site.title(), "/", &PageLayout { figures, panels, ..PageLayout::default() })
}
