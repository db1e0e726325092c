//! Finds suppliers by name, and documents by their number or that of the supplier's invoice.

use db::filter::SqlFilter;
use domain::search::SearchText;
use sea_orm::DbErr;
use web::address::with_query;
use web::components::{Panel, PanelRow, dotted};
use web::contributions::{Contribution, SEARCH_HITS_MAX};

use super::PanelPage;
use crate::documents::queries;
use crate::pages::SUPPLIERS;
use crate::pages::listing::{address_of, kinds_without_costs};
use crate::rights::ViewStock;

/// No index finds a part of a number, so only this many of the newest documents are read.
const SEARCHED_MAX: i64 = 50_000;

pub(super) async fn contribute(page: &PanelPage, text: &SearchText) -> Result<Contribution, DbErr> {
    let db = &page.stock.database.reader;
    let suppliers = crate::suppliers::all(db).await?;
    let sees_costs = page.may(ViewStock);
    let named = suppliers.values().filter(|supplier| sees_costs && text.matches(&supplier.name));
    let supplier_rows = named.take(SEARCH_HITS_MAX).map(|supplier| PanelRow {
        icon: "box",
        title: supplier.name.clone(),
        href: with_query(SUPPLIERS, [("id", supplier.id.as_str())]),
        ..PanelRow::default()
    });

    let mut filter = SqlFilter::default();
    let oldest = "COALESCE((SELECT id FROM stock_document ORDER BY id DESC LIMIT 1 OFFSET ?), 0)";
    filter.and(&format!("id > {oldest}"), SEARCHED_MAX);
    filter.and("state <> ?", "deleted");
    filter.among("store", page.principal.stores.only());
    filter.among("kind", (!sees_costs).then(kinds_without_costs));
    filter.contains(db, &["reference", "(store || '-' || CAST(number AS TEXT))"], text.as_str());
    let documents = queries::summaries(db, filter, SEARCH_HITS_MAX).await?;
    let document_rows = documents.iter().map(|document| {
        let supplier = suppliers.get(&document.party).map_or("", |supplier| &supplier.name);
        let kind = page.l10n.word(&document.kind);
        PanelRow {
            icon: "box",
            title: if document.number == 0 { kind } else { format!("{kind} {}-{}", document.store, document.number) },
            href: address_of(document.id, ""),
            note: dotted(&[
                &page.l10n.day(document.day),
                supplier,
                &document.reference,
                &page.l10n.word(&document.state),
            ]),
            ..PanelRow::default()
        }
    });

    Ok(Contribution::of_panels(vec![
        Panel { position: 50, title: page.tr("tab-suppliers"), rows: supplier_rows.collect(), ..Panel::default() },
        Panel { position: 60, title: page.tr("tab-documents"), rows: document_rows.collect(), ..Panel::default() },
    ]))
}
