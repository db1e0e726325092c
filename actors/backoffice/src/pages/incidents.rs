//! The page of incidents and of documents that could not be applied.

use askama::Template;
use link::inbox::parked;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ViewStores;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::TradeState;
use crate::incidents;

pub const PATH: &str = "/incidents";
/// The newest are enough to see a pattern.
pub(super) const SHOWN_MAX: u64 = 200;

#[derive(Template)]
#[template(path = "incidents.html")]
struct IncidentsTemplate<'a> {
    l10n: &'a Localizer,
    incidents: Table,
    parked: Table,
}

pub async fn page(page: Page<ViewStores, TradeState>) -> HttpResult {
    let l10n = &page.l10n;
    let clock = &page.clock;
    let stores = &page.principal.stores;
    let directory = page.site.directory();
    let found = incidents::newest(&page.reader, stores.only(), SHOWN_MAX).await.map_err(HttpError::internal)?;
    let waiting = parked::list(&page.reader, stores.only(), SHOWN_MAX).await.map_err(HttpError::internal)?;

    let incidents = TableOf::new(l10n.tr("incidents-title"), found)
        .text(l10n.tr("incidents-when"), |incident| l10n.time(incident.at_ms, &clock.of_store(&incident.store)))
        .text(l10n.tr("column-till"), |incident| match incident.till {
            0 => directory.node_name(&incident.store),
            till => directory.node_name(&format!("{}/{till}", incident.store)),
        })
        .text(l10n.tr("incidents-what"), |incident| l10n.word(&incident.kind))
        .text(l10n.tr("incidents-details"), |incident| Cell::text(incident.text.as_str()).tone("wide"))
        .or(l10n.tr("incidents-none"));

    let parked = TableOf::new(l10n.tr("parked-title"), waiting)
        .text(l10n.tr("column-till"), |document| directory.node_name(&document.origin.to_string()))
        .number(l10n.tr("parked-document"), |document| document.sequence.to_string())
        .text(l10n.tr("column-since"), |document| {
            l10n.time(document.parked_ms, &clock.of_store(document.origin.store.as_str()))
        })
        .number(l10n.tr("parked-tries"), |document| document.tries.to_string())
        .text(l10n.tr("parked-why"), |document| Cell::text(document.reason.as_str()).tone("wide"))
        .or(l10n.tr("parked-none"));

    page.render(&page.tr("incidents-menu"), PATH, &IncidentsTemplate { l10n, incidents, parked })
}
