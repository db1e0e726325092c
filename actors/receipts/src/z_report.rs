//! The Z report of a closed shift, as its till has printed it.

use actix_web::web::Path;
use askama::Template;
use program::staff::{Staff, WorkTime};
use web::address::with_query;
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{PageLayout, Section};

use crate::view::SlipTemplate;
use crate::{PATH, ReceiptsPage};

#[derive(serde::Deserialize)]
pub(crate) struct ShiftPath {
    store: String,
    till: u32,
    shift: u32,
}

pub(crate) async fn page(page: ReceiptsPage, path: Path<ShiftPath>) -> HttpResult {
    let ShiftPath { store, till, shift } = path.into_inner();
    page.principal.require_store(&store)?;
    let closed = trade::shifts::closing(&page.reader, &store, till, shift).await.map_err(HttpError::internal)?;
    let closed = closed.ok_or_else(HttpError::no_such_page)?;
    let settings = page.paper_settings(&closed.store).await.map_err(HttpError::internal)?;
    let staff = Staff::with_numbers(&page.reader, [closed.operator.0.as_str()]).await.map_err(HttpError::internal)?;
    let cashier = staff.member(&closed.operator.0, WorkTime::At(closed.at.timestamp_millis())).name_or_number();
    let lines = receipt_text::plain_z_report(&settings, &page.directory.current(), &closed, cashier);

    let title = page.l10n.tr_with("z-report-title", [("number", format!("{store}/{till}-{shift}").into())]);
    let mut section = Section::new(page.tr("as-printed"));
    section.html = SlipTemplate { lines, is_alone: false }.render().map_err(HttpError::internal)?;
    let search = [
        ("store", store),
        ("till", till.to_string()),
        ("shift", shift.to_string()),
        ("from", closed.totals.business_day.to_string()),
    ];
    section
        .links
        .push((page.tr("menu-receipts"), with_query(PATH, search.iter().map(|(name, value)| (*name, value.as_str())))));
    page.render_sheet(&title, PATH, &PageLayout { sections: vec![section], ..PageLayout::default() })
}
