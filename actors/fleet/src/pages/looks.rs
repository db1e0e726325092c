//! Pages that ask a node: a till's journal, a receipt's way to the head office, a restaurant's or a venue's sales.

use actix_web::web::Query;
use chrono::NaiveDate;
use web::forms::{Field, FieldKind, Form, FormData, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section};
use web::report::{ReportBuilder, export};
use web::rights::{Right, ViewSales, ViewStores};
use web::table::{Cell, TableOf};

use super::acts::refusal;
use super::{JOURNAL, NODE, SALES, TRACE, address, clock_of, find, moment, node_link, render, table, wide};
use crate::Fleet;
use crate::wire::{NodeAction, NodeOrderResult, store_of};

const ENTRIES_SHOWN: u64 = 200;
/// One answer holds this many entries of the longest kind.
const ENTRIES_AT_ONCE: u64 = 1_000;
/// A file holds about a week of a busy till; the page's link "Older" leads to the files before it.
const ENTRIES_EXPORTED: u64 = 50_000;

fn sheet<R>(page: &Page<R, Fleet>, node: &str, mut sections: Vec<Section>, outcome: NodeOrderResult) -> PageLayout {
    let l10n = &page.l10n;
    let clock = &clock_of(page, node);
    sections.extend(outcome.iter().flatten().map(|grid| Section::of(table(l10n, grid, clock))));
    let flash = Flash { refusal: outcome.err().map(|refused| refusal(l10n, &refused)), ..Flash::default() };
    PageLayout { flash, sections, ..PageLayout::default() }
}

/// Newest first. The first column is the entry's number.
async fn entries(page: &Page<ViewSales, Fleet>, till: &str, mut before: u64, wanted: u64) -> NodeOrderResult {
    let mut all: Vec<crate::wire::Grid> = Vec::new();
    for _ in 0..wanted.div_ceil(ENTRIES_AT_ONCE) {
        let mut grids =
            page.order(till, NodeAction::Journal { before, limit: wanted.min(ENTRIES_AT_ONCE) }, "", "").await?;
        let Some(mut grid) = grids.pop() else { break };
        let first = grid.rows.first().and_then(|row| row.first()?.parse().ok());
        grid.rows.reverse();
        match all.first_mut() {
            Some(known) => known.rows.append(&mut grid.rows),
            None => all.push(grid),
        }
        let Some(first @ 2..) = first else { break };
        before = first;
    }
    Ok(all)
}

pub(super) async fn journal(page: Page<ViewSales, Fleet>, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let till = find(&page, text(&query, "node"))?.name;
    let before = text(&query, "before").parse().unwrap_or(i64::MAX as u64);
    let format = text(&query, "format");
    let outcome = entries(&page, &till, before, if format.is_empty() { ENTRIES_SHOWN } else { ENTRIES_EXPORTED }).await;
    if !format.is_empty() {
        let rows = outcome.map_err(|refused| refusal(l10n, &refused))?.pop().unwrap_or_default().rows;
        let english = web::texts::Localizer::of_kit(Default::default());
        let rows =
            ReportBuilder::new(rows.into_iter().filter(|row| row.len() > 3).rev()).text("entry", |row| row[0].clone());
        let rows = rows.text("at", |row| moment(&english, row[1].parse().unwrap_or(i64::MAX), &clock_of(&page, &till)));
        let made = rows.text("kind", |row| row[2].clone()).text("details", |row| row[3].clone()).table();
        return export::respond_off_thread("journal", format.to_owned(), made).await;
    }
    let oldest = outcome.iter().flatten().filter_map(|grid| grid.rows.last()?.first().cloned()).find(|it| it != "1");
    let mut layout = sheet(&page, &till, Vec::new(), outcome);
    let here = address(JOURNAL, &till);
    if let Some(mut section) = layout.sections.pop() {
        section.links.extend(oldest.map(|oldest| (l10n.tr("older"), format!("{here}&before={oldest}"))));
        section.links.push((l10n.tr("go-back"), address(NODE, &till)));
        layout.sections.push(section.files(&format!("{here}&before={before}")));
    }
    render(&page, &format!("{}: {}", page.directory.current().node_name(&till), l10n.tr("grid-journal")), "", layout)
}

pub(super) async fn trace(page: Page<ViewStores, Fleet>, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let number = text(&query, "receipt");
    let mut way = Section::new(l10n.tr("trace-way"));
    let field = Field::new("receipt", l10n.tr("trace-receipt"), FieldKind::Search).with(number).help("S1/2-117");
    way.filter = Some(Form::get(TRACE, vec![field], l10n.tr("show")));
    let Some((store, till, sequence)) = messages::v1::receipt::parse_number(number) else {
        let refusal = (!number.is_empty()).then(|| HttpError::bad_request(l10n.tr("trace-not-a-number")));
        let layout =
            PageLayout { flash: Flash { refusal, ..Flash::default() }, sections: vec![way], ..PageLayout::default() };
        return render(&page, &l10n.tr("tab-trace"), TRACE, layout);
    };
    let till = format!("{store}/{}", till.0);
    find(&page, &till)?;
    let mut servers = vec![store_of(&till), &page.ports.name];
    servers.dedup();
    let at_servers =
        servers.iter().map(|server| page.order(server, NodeAction::Trace { till: till.clone(), sequence }, "", ""));
    let at_till = page.order(&till, NodeAction::Steps { sequence }, "", "");
    let (steps, at_servers) = tokio::join!(at_till, futures_util::future::join_all(at_servers));

    let first = |outcome: &NodeOrderResult| {
        outcome
            .as_ref()
            .map(|grids| grids.first().map(|grid| grid.rows.clone()).unwrap_or_default())
            .map_err(|rejection| rejection.message(l10n))
    };
    let last_step = |rows: Vec<Vec<String>>| match rows.last().map(Vec::as_slice) {
        Some([_, at_ms, kind, ..]) => {
            (kind.clone(), moment(l10n, at_ms.parse().unwrap_or(i64::MAX), &clock_of(&page, &till)))
        }
        _ => ("not_here".to_owned(), String::new()),
    };
    let stored = |rows: Vec<Vec<String>>| match rows.first().map(Vec::as_slice) {
        Some([status, why, ..]) => (status.clone(), why.clone()),
        _ => Default::default(),
    };
    let hops = servers.iter().zip(&at_servers).map(|(server, outcome)| (*server, first(outcome).map(stored)));
    let hops = [(till.as_str(), first(&steps).map(last_step))].into_iter().chain(hops);
    let hops = hops.map(|(node, found)| (node, found.unwrap_or_else(|why| ("unknown".to_owned(), why))));
    let tone = |status: &str| match status {
        "stored" | "receipt_closed" | "receipt_cancelled" | "receipt_parked" => "good",
        "held_up" | "not_here" => "bad",
        _ => "quiet",
    };
    let directory = page.directory.current();
    let is_visible = |node: &str| super::is_visible(&page.principal.stores, node);
    let hops = TableOf::new(l10n.tr("trace-way"), hops)
        .text(l10n.tr("column-node"), |(node, _)| {
            if is_visible(node) {
                node_link(l10n, &directory, node)
            } else {
                Cell::text(super::called(l10n, &directory, node))
            }
        })
        .text(l10n.tr("column-status"), |(_, (status, _))| Cell::text(l10n.word(status)).tone(tone(status)))
        .text(l10n.tr("column-details"), |(_, (_, note))| wide(note));
    way.table = Some(hops.or(String::new()));
    way.links.extend(page.link("trace-open", web::address::with_query("/receipts", [("number", number)])));
    // The steps name goods and sums.
    let steps = steps.ok().filter(|_| page.may(Right::ViewSales)).unwrap_or_default();
    render(&page, &l10n.tr("tab-trace"), TRACE, sheet(&page, &till, vec![way], Ok(steps)))
}

pub(super) async fn sales(page: Page<ViewSales, Fleet>, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let store = find(&page, text(&query, "node"))?;
    let today = store.report.iter().flat_map(|it| it.figures.first()).map(|figure| figure.day).next();
    let day = |name| text(&query, name).parse::<NaiveDate>().ok().or(today).unwrap_or_default();
    let days = [day("from"), day("to")];
    let mut period = Section::new(l10n.tr("period"));
    let fields = [("from", "period-from"), ("to", "period-to")].into_iter().zip(days);
    let fields =
        fields.map(|((name, label), day)| Field::new(name, l10n.tr(label), FieldKind::Day).with(day.to_string()));
    period.filter = Some(Form::get(SALES, fields.collect(), l10n.tr("show")).hidden("node", &store.name));
    let outcome = page.order(&store.name, NodeAction::Sales { language: page.principal.language, days }, "", "").await;
    render(
        &page,
        &format!("{}: {}", page.directory.current().node_name(&store.name), l10n.tr("link-product-sales")),
        "",
        sheet(&page, &store.name, vec![period], outcome),
    )
}
