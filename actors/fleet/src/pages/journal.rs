//! A till's journal as a page or a file. The till itself is asked for it.

use actix_web::web::Query;
use runtime::clock::Clock;
use serde::Deserialize;
use web::forms::lenient::{Lenient, parsed};
use web::http_error::HttpResult;
use web::page::Page;
use web::report::{ReportBuilder, ReportTable, export};
use web::rights::ViewSales;
use web::texts::{Language, Localizer};

use super::orders::{answer_layout, refusal};
use super::{JOURNAL, NODE, address, clock_of, find, grid_moment, render};
use crate::Fleet;
use crate::wire::{Grid, NodeAction, NodeOrderResult};

const ENTRIES_SHOWN: u64 = 200;
/// One answer holds this many entries of the longest kind.
const ENTRIES_AT_ONCE: u64 = 1_000;
/// A file holds about a week of a busy till; the page's link "Older" leads to the files before it.
const ENTRIES_EXPORTED: u64 = 50_000;

#[derive(Deserialize)]
pub(super) struct TillJournalQuery {
    node: String,
    /// Only entries with a lower number are shown.
    #[serde(deserialize_with = "parsed")]
    before: Option<u64>,
    format: String,
}

pub(super) async fn page(page: Page<ViewSales, Fleet>, query: Query<Lenient<TillJournalQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let till = find(&page, &query.node)?.name;
    let before = query.before.unwrap_or(i64::MAX as u64);
    if !query.format.is_empty() {
        let answer = fetch_entries(&page, &till, before, ENTRIES_EXPORTED).await;
        let entries = answer.map_err(|rejection| refusal(l10n, &rejection))?.pop().unwrap_or_default();
        let table = export_table(entries, &clock_of(&page, &till));
        return export::respond_off_thread("journal", query.format.clone(), table).await;
    }

    let answer = fetch_entries(&page, &till, before, ENTRIES_SHOWN).await;
    let oldest = answer.iter().flatten().find_map(|grid| grid.rows.last()?.first().cloned());
    let mut layout = answer_layout(&page, &till, Vec::new(), answer);
    let here = address(JOURNAL, &till);
    if let Some(mut section) = layout.sections.pop() {
        if let Some(oldest) = oldest.filter(|number| number != "1") {
            section.links.push((l10n.tr("older"), format!("{here}&before={oldest}")));
        }
        section.links.push((l10n.tr("go-back"), address(NODE, &till)));
        layout.sections.push(section.files(&format!("{here}&before={before}")));
    }
    let title = format!("{}: {}", page.directory.current().node_name(&till), l10n.tr("grid-journal"));
    render(&page, &title, "", layout)
}

/// Joins the till's answers into one grid, with the newest entry first. The first column is the entry's number.
async fn fetch_entries(page: &Page<ViewSales, Fleet>, till: &str, mut before: u64, count: u64) -> NodeOrderResult {
    let limit = count.min(ENTRIES_AT_ONCE);
    let mut joined: Option<Grid> = None;
    for _ in 0..count.div_ceil(ENTRIES_AT_ONCE) {
        let mut grids = page.order(till, NodeAction::Journal { before, limit }, "", "").await?;
        let Some(mut grid) = grids.pop() else { break };
        let oldest = grid.rows.first().and_then(|row| row.first()?.parse::<u64>().ok());
        grid.rows.reverse();
        match &mut joined {
            Some(joined) => joined.rows.append(&mut grid.rows),
            None => joined = Some(grid),
        }
        match oldest {
            Some(number) if number > 1 => before = number,
            _ => break,
        }
    }
    Ok(Vec::from_iter(joined))
}

/// A file has the oldest entry first.
fn export_table(entries: Grid, clock: &Clock) -> ReportTable {
    let english = Localizer::of_kit(Language::default());
    ReportBuilder::new(entries.rows.into_iter().filter(|row| row.len() > 3).rev())
        .text("entry", |row| row[0].clone())
        .text("at", |row| grid_moment(&english, &row[1], clock))
        .text("kind", |row| row[2].clone())
        .text("details", |row| row[3].clone())
        .table()
}
