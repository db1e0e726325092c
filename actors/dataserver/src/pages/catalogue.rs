//! The list of items, with the prices that the tills charge now.

use actix_web::web::Query;
use domain::item::Item;
use domain::tax::{TaxClass, TaxClassId};
use domain::vat::VatRate;
use serde::Deserialize;
use web::address::escaped;
use web::components::{PageLink, dotted};
use web::forms::{self, Field, Form};
use web::http_error::HttpResult;
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::prices_in_force::{self, PricedItem};
use super::{CatalogueState, failed, imports, items};
use crate::browse;
use crate::tax_classes::TaxClasses;

pub const PATH: &str = "/catalogue";
const ROWS_SHOWN: usize = 100;

/// Query parameters of a paged list. Only items are searched by code and name.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct CatalogueQuery {
    pub(super) code: String,
    pub(super) name: String,
    pub(super) after: String,
}

pub async fn page(page: Page<ViewCatalogue, CatalogueState>, query: Query<CatalogueQuery>) -> HttpResult {
    let CatalogueQuery { code, name, after } = query.into_inner();
    let l10n = &page.l10n;
    let after = Some(after.as_str()).filter(|after| !after.is_empty());
    let found = browse::items(&page.reader, code.trim(), &name, after, ROWS_SHOWN).await.map_err(failed)?;
    let priced = prices_in_force::read(&page, found.items).await.map_err(failed)?;
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;

    let mut listed = Section::new(l10n.tr("catalogue-items"));
    if found.cut_short {
        listed.note = l10n.tr("catalogue-cut-short");
    }
    if let Some(after) = &found.next_after {
        let next = format!("{PATH}?code={}&name={}&after={}", escaped(&code), escaped(&name), escaped(after));
        listed.links.push((l10n.tr("next-page"), next));
    }
    for (label, format) in [("export-csv", "csv"), ("export-xlsx", "xlsx")] {
        listed.links.push((l10n.tr(label), format!("{PATH}/export?format={format}")));
    }
    let is_whole_list = code.is_empty() && name.is_empty() && after.is_none();
    let empty = l10n.tr(if is_whole_list { "catalogue-none-yet" } else { "catalogue-empty" });
    listed.table = Some(table(&page, &priced, &classes, empty));
    listed.filter = Some(search_form(l10n, code, name));

    let mut layout = PageLayout { sections: vec![listed], ..PageLayout::default() };
    if page.may(ChangeCatalogue) {
        layout.actions.push(PageLink::new(l10n.tr("import-file"), imports::PATH));
        layout.actions.push(PageLink::new(l10n.tr("item-add"), items::PATH));
    }
    page.render_sheet(&l10n.tr("catalogue-items"), PATH, &layout)
}

fn search_form(l10n: &Localizer, code: String, name: String) -> Form {
    let fields = vec![
        Field::new("name", l10n.tr("catalogue-name"), forms::FieldKind::Search).optional().with(name),
        Field::new("code", l10n.tr("catalogue-code"), forms::FieldKind::Text).optional().with(code),
    ];
    Form::get(PATH, fields, l10n.tr("search"))
}

pub(super) fn item_address(item: &Item) -> String {
    format!("{PATH}/items/{}", escaped(&item.code.0))
}

pub(super) fn code_and_barcode(item: &Item) -> String {
    dotted(&[&item.code.0, item.barcodes.first().map_or("", String::as_str)])
}

fn table(
    page: &Page<ViewCatalogue, CatalogueState>,
    items: &[PricedItem],
    classes: &TaxClasses,
    empty: String,
) -> Table {
    let l10n = &page.l10n;
    let tax = |item: &Item| match &item.tax_class {
        Some(id) => classes.by_id(id).map_or_else(|| removed_class_text(l10n, id), |class| class.name.clone()),
        None => vat(l10n, item.vat),
    };
    TableOf::new(l10n.tr("catalogue-items"), items)
        .text(l10n.tr("item-name"), |PricedItem { item, .. }| {
            Cell::link(&item.name, item_address(item)).note(code_and_barcode(item))
        })
        .text(l10n.tr("item-group"), |priced| priced.item.group.clone().unwrap_or_default())
        .number(l10n.tr(if classes.all().is_empty() { "item-vat" } else { "item-tax-class" }), |priced| {
            tax(&priced.item)
        })
        .number(l10n.tr("price-now"), |priced| Cell::text(priced.price_text(page)).note(priced.price_note(page)))
        .or(empty)
}

fn vat(l10n: &Localizer, rate: VatRate) -> String {
    match rate {
        VatRate::None => l10n.tr("none"),
        VatRate::Percent { .. } => l10n.number(&rate.to_string()),
    }
}

/// Returns a text such as "Taxable (State 4 %, City 4.5 %)".
pub(super) fn class_text(l10n: &Localizer, class: &TaxClass) -> String {
    let taxes: Vec<String> = class.taxes.iter().map(|tax| format!("{} {} %", tax.name, vat(l10n, tax.rate))).collect();
    if taxes.is_empty() { class.name.clone() } else { format!("{} ({})", class.name, taxes.join(", ")) }
}

pub(super) fn removed_class_text(l10n: &Localizer, id: &TaxClassId) -> String {
    l10n.tr_with("item-tax-class-removed", [("id", id.0.as_str().into())])
}
