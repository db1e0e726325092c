//! A store server answers with this when the head office does not: the last known stock, and suggestions of items.

use actix_web::HttpResponse;
use chrono::{DateTime, FixedOffset};
use domain::quantity::Quantity;
use sea_orm::DbErr;
use serde::Deserialize;
use web::address::with_query;
use web::components::KeyFigure;
use web::forms::lenient;
use web::forms::{Field, FieldKind, Form};
use web::http_error::HttpError;
use web::page::Page;
use web::page::relay::RelayedRequest;
use web::page_layout::{PageLayout, ROWS_SHOWN, Section};
use web::report::ReportBuilder;

use super::phone::ScanItemsQuery;
use super::{DOCUMENTS, ITEM, SCAN_ITEMS, STOCK, WAITING, label};
use crate::catalogue;
use crate::rights::{HandleGoods, ViewQuantities};
use crate::stores::{StockAtStore, copy, waiting};

pub(super) type StorePage = Page<(), StockAtStore>;

/// A store without its line understands this much of the queries of the head office's pages.
#[derive(Deserialize)]
struct CutOffQuery {
    format: String,
    item: String,
    q: String,
    after: String,
}

/// Returns `None` for what only the head office can answer. That includes files, whose readers expect its columns.
pub(super) async fn answer(page: &StorePage, visit: &RelayedRequest) -> Result<Option<HttpResponse>, HttpError> {
    let query: CutOffQuery = lenient::read(&visit.query);
    if visit.is_post || !query.format.is_empty() || !page.may(ViewQuantities) {
        return Ok(None);
    }
    let Some(as_of) = copy::state(page.db()).await.map_err(HttpError::internal)?.as_of else { return Ok(None) };
    let searched = match visit.path.as_str() {
        ITEM => &query.item,
        STOCK | DOCUMENTS => &query.q,
        SCAN_ITEMS => {
            let search: ScanItemsQuery = lenient::read(&visit.query);
            return search.search(page.db(), page.visited_at().date_naive()).await.map_err(HttpError::internal);
        }
        _ => return Ok(None),
    };
    let layout = last_known(page, as_of, searched, &query.after).await.map_err(HttpError::internal)?;
    page.render_sheet(&page.tr("menu-stock"), STOCK, &layout).map(Some)
}

async fn last_known(
    page: &StorePage,
    as_of: DateTime<FixedOffset>,
    searched: &str,
    after: &str,
) -> Result<PageLayout, DbErr> {
    let l10n = &page.l10n;
    let as_of_ms = as_of.timestamp_millis();
    let clock = page.stock.clock.of_store(page.store.as_str());
    let figures = vec![
        KeyFigure::new(page.tr("known-at"), l10n.time(as_of_ms, &clock)),
        KeyFigure::new(page.tr("known-age"), l10n.ago(as_of_ms, page.visited_at().timestamp_millis())),
    ];

    let mut notice = Section::new(page.tr("cut-off")).note(page.tr("cut-off-note"));
    if page.may(HandleGoods) {
        let count = waiting::count(page.db()).await?;
        notice.links.push((l10n.tr_with("waiting-link", [("count", count.into())]), WAITING.to_owned()));
    }
    let levels = levels_section(page, searched, after).await?;
    Ok(PageLayout { figures, sections: vec![notice, levels], ..PageLayout::default() })
}

async fn levels_section(page: &StorePage, searched: &str, after: &str) -> Result<Section, DbErr> {
    let db = page.db();
    page.stock.index_catalogue().await?;
    let search = match searched {
        "" => None,
        words => Some(catalogue::search_filter(db, page.visited_at().date_naive(), words).await?),
    };
    let found = copy::levels(db, search, after, ROWS_SHOWN).await?;
    let reserved = copy::lists(db).await?.reserved;

    let mut columns = ReportBuilder::new(&found)
        .text("item", |row| &row.item)
        .text("name", |row| &row.name)
        .quantity("quantity", |row| Quantity::from_thousandths(row.quantity));
    if !reserved.is_empty() {
        columns = columns.quantity("reserved", |row| reserved.get(&row.item).copied());
    }
    let mut section =
        Section::new(page.tr("known-stock")).table(&page.l10n, &columns.table(), &page.tr("nothing-here"), |_| None);
    let field = Field::new("q", label(&page.l10n, "q"), FieldKind::Search).optional().with(searched);
    section.filter = Some(Form::get(STOCK, vec![field], page.tr("show")));
    if let Some(last) = found.last().filter(|_| found.len() == ROWS_SHOWN) {
        section.links.push((page.tr("next-page"), with_query(STOCK, [("q", searched), ("after", &last.item)])));
    }
    Ok(section)
}
