//! The suppliers of an item on its page, and the items of a supplier on its own.

use std::collections::BTreeMap;

use domain::money::Price;
use web::address::with_query;
use web::forms::{FieldKind, Form, button};
use web::page_layout::{ROWS_SHOWN, Section};
use web::report::{ReportBuilder, ReportTable};

use super::context::StockContext;
use super::{ITEM, SUPPLIERS};
use crate::catalogue::NamesByCode;
use crate::offers::{self, SupplierOffer};
use crate::rights::ManageStock;
use crate::suppliers::Supplier;
use crate::{StockError, suppliers};

fn with_terms(context: &StockContext, columns: ReportBuilder<&SupplierOffer>) -> ReportTable {
    let price = |price: Option<Price>| price.map(|price| context.l10n.money(price)).unwrap_or_default();
    let columns = columns
        .text("article", |offer| offer.terms.article.clone())
        .quantity("buying_unit", |offer| offer.terms.buying_unit)
        .text("agreed_price", |offer| price(offer.terms.price));
    if context.principal.stores.is_all() {
        columns.text("last_price", |offer| price(offer.last_price)).table()
    } else {
        columns.table()
    }
}

pub(super) async fn of_item(context: &StockContext, item: &str) -> Result<Section, StockError> {
    let known = suppliers::all(context.db()).await?;
    let name = |offer: &SupplierOffer| known.get(&offer.supplier).map_or("", |supplier| &supplier.name);
    let mut found = offers::of_item(context.db(), item).await?;
    found.sort_by_cached_key(|offer| name(offer).to_lowercase());
    let table = with_terms(context, ReportBuilder::new(&found).text("supplier", |offer| name(offer)));
    let link = |row: usize| Some(with_query(SUPPLIERS, [("id", found[row].supplier.as_str())]));
    let mut section = context.table(context.tr("offers"), &table, link).note(context.tr("offers-note"));
    if context.principal.may(ManageStock) {
        section.forms.push(form(context, &known));
    }
    Ok(section)
}

fn form(context: &StockContext, known: &BTreeMap<String, Supplier>) -> Form {
    let fields = vec![
        context.field("supplier", FieldKind::Choice(super::suppliers::choices_in_use(context, known, ""))),
        context.field("article", FieldKind::Text),
        context.field("buying_unit", FieldKind::Price),
        context.field("agreed_price", FieldKind::Price),
    ];
    let remove = button("remove_offer", context.tr("offer-remove")).asks(context.tr("sure"));
    let buttons = vec![button("offer", context.tr("save")), remove];
    Form::post(context.tr("offer-edit"), context.current_address(), buttons).fields(fields)
}

pub(super) async fn of_supplier(context: &StockContext, supplier: &str) -> Result<Section, StockError> {
    let found = offers::of_supplier(context.db(), supplier, &context.view.after, ROWS_SHOWN).await?;
    let names = NamesByCode::of(context.db(), found.iter().map(|offer| offer.terms.item.as_str()).collect()).await?;
    let columns = ReportBuilder::new(&found).text("item", |offer| offer.terms.item.clone());
    let table = with_terms(context, columns.text("name", |offer| names.get(&offer.terms.item)));
    let link = |row: usize| Some(with_query(ITEM, [("item", found[row].terms.item.as_str())]));
    let mut section = context.table(context.tr("offers-of-supplier"), &table, link);
    if let Some(last) = found.last().filter(|_| found.len() == ROWS_SHOWN) {
        section.links.push((context.tr("next-page"), context.address_with("after", &last.terms.item)));
    }
    Ok(section)
}
