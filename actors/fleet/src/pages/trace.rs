//! Follows a receipt from its till to the head office, by asking each node on the way.

use actix_web::web::Query;
use futures_util::future::join_all;
use messages::v1::receipt::parse_number;
use runtime::clock::Clock;
use serde::Deserialize;
use web::address::with_query;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::rights::{ViewSales, ViewStores};
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::orders::answer_layout;
use super::{TRACE, clock_of, find, grid_moment, is_visible, node_link, render, wide};
use crate::Fleet;
use crate::wire::{NodeAction, NodeOrderResult, store_of};
use crate::wording::node_title;

#[derive(Deserialize)]
pub(super) struct ReceiptTraceQuery {
    receipt: String,
}

/// The state of the receipt at one node.
struct Hop<'a> {
    node: &'a str,
    status: &'a str,
    details: String,
}

impl<'a> Hop<'a> {
    /// A till answers with the receipt's entries in its journal, of which the last one counts.
    fn at_till(l10n: &Localizer, node: &'a str, answer: &'a NodeOrderResult, clock: &Clock) -> Hop<'a> {
        match answer {
            Ok(grids) => match grids.first().and_then(|grid| grid.rows.last()).map(Vec::as_slice) {
                Some([_, at_ms, kind, ..]) => Hop { node, status: kind, details: grid_moment(l10n, at_ms, clock) },
                _ => Hop { node, status: "not_here", details: String::new() },
            },
            Err(rejection) => Hop { node, status: "unknown", details: rejection.message(l10n) },
        }
    }

    fn at_server(l10n: &Localizer, node: &'a str, answer: &'a NodeOrderResult) -> Hop<'a> {
        match answer {
            Ok(grids) => match grids.first().and_then(|grid| grid.rows.first()).map(Vec::as_slice) {
                Some([status, why, ..]) => Hop { node, status, details: why.clone() },
                _ => Hop { node, status: "", details: String::new() },
            },
            Err(rejection) => Hop { node, status: "unknown", details: rejection.message(l10n) },
        }
    }

    fn tone(&self) -> &'static str {
        match self.status {
            "stored" | "receipt_closed" | "receipt_cancelled" | "receipt_parked" => "good",
            "held_up" | "not_here" => "bad",
            _ => "quiet",
        }
    }
}

pub(super) async fn page(page: Page<ViewStores, Fleet>, query: Query<Lenient<ReceiptTraceQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let number = query.receipt.as_str();
    let mut section = Section::new(l10n.tr("trace-way"));
    let field = Field::new("receipt", l10n.tr("trace-receipt"), FieldKind::Search).with(number).help("S1/2-117");
    section.filter = Some(Form::get(TRACE, vec![field], l10n.tr("show")));
    let Some((store, till, sequence)) = parse_number(number) else {
        let mut layout = PageLayout { sections: vec![section], ..PageLayout::default() };
        if !number.is_empty() {
            layout.flash.refusal = Some(HttpError::bad_request(l10n.tr("trace-not-a-number")));
        }
        return render(&page, &l10n.tr("tab-trace"), TRACE, layout);
    };
    let till = format!("{store}/{}", till.0);
    find(&page, &till)?;

    let mut servers = vec![store_of(&till), &page.ports.name];
    servers.dedup();
    let ask_servers =
        servers.iter().map(|server| page.order(server, NodeAction::Trace { till: till.clone(), sequence }, "", ""));
    let ask_till = page.order(&till, NodeAction::Steps { sequence }, "", "");
    let (steps, server_answers) = tokio::join!(ask_till, join_all(ask_servers));

    let mut hops = vec![Hop::at_till(l10n, &till, &steps, &clock_of(&page, &till))];
    for (server, answer) in servers.iter().zip(&server_answers) {
        hops.push(Hop::at_server(l10n, server, answer));
    }
    section.table = Some(hops_table(&page, hops));
    section.links.extend(page.link("trace-open", with_query("/receipts", [("number", number)])));
    // The steps name goods and sums.
    let steps = if page.may(ViewSales) { steps.unwrap_or_default() } else { Vec::new() };
    render(&page, &l10n.tr("tab-trace"), TRACE, answer_layout(&page, &till, vec![section], Ok(steps)))
}

fn hops_table(page: &Page<ViewStores, Fleet>, hops: Vec<Hop<'_>>) -> Table {
    let l10n = &page.l10n;
    let directory = page.directory.current();
    TableOf::new(l10n.tr("trace-way"), hops)
        .text(l10n.tr("column-node"), |hop| {
            if is_visible(&page.principal.stores, hop.node) {
                node_link(l10n, &directory, hop.node)
            } else {
                Cell::text(node_title(l10n, &directory, hop.node))
            }
        })
        .text(l10n.tr("column-status"), |hop| Cell::text(l10n.word(hop.status)).tone(hop.tone()))
        .text(l10n.tr("column-details"), |hop| wide(&hop.details))
        .or(String::new())
}
