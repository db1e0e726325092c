//! Says beside the form of an item what saving it will do, and what each sale leaves.

use actix_web::HttpResponse;
use actix_web::http::header::ContentType;
use askama::Template;
use domain::item::Item;
use domain::money::Money;
use domain::receipt::PriceVat;
use domain::rounding::line_amount;
use domain::search::SearchText;
use program::taxes::read_tax_rules;
use web::body::FormBody;
use web::components::{Panel, PanelRow};
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::report::percent;

use super::item_stock::StockEntry;
use super::items::{self, ItemForm, ItemFormPage};
use super::{archive, catalogue, failed};
use crate::browse;
use crate::item_index::{ItemOrder, ItemSelection};
use crate::tax_classes::TaxClasses;

pub(super) const PATH: &str = "/catalogue/edit/preview";
const SIMILAR_MAX: usize = 3;

fn effect(page: &ItemFormPage, item: &Item, entry: &StockEntry) -> Panel {
    let l10n = &page.l10n;
    let mut sentences = vec![l10n.tr_with("item-effect", [("price", page.amount(item.price).into())])];
    if let Some(quantity) = entry.opening.filter(|quantity| quantity.is_positive()) {
        let value = entry.cost.map_or(Money::ZERO, |cost| line_amount(cost, quantity));
        let facts = [("stock", l10n.quantity(quantity, item.unit).into()), ("value", page.amount(value).into())];
        sentences.push(l10n.tr_with("item-effect-stock", facts));
    }
    Panel { title: page.tr("group-effect"), lead: sentences.join(" "), ..Panel::default() }
}

async fn margin(page: &ItemFormPage, item: &Item, entry: &StockEntry) -> Result<Option<Panel>, HttpError> {
    let Some(cost) = entry.cost.map(|cost| cost.rounded()) else { return Ok(None) };
    let taxes = read_tax_rules(&page.reader, None).await.map_err(failed)?;
    let price = item.price.rounded();
    let rate = item.rate_among(&taxes.classes);
    let tax = if taxes.price_vat == PriceVat::Added { Money::ZERO } else { rate.contained_in(price) };
    let profit = price - tax - cost;
    let row =
        |key: &str, amount: Money| PanelRow { title: page.tr(key), value: page.amount(amount), ..PanelRow::default() };
    let tax_row = tax.is_positive().then(|| row("item-tax-class", -tax));
    let rows =
        [Some(row("item-price", price)), tax_row, Some(row("item-cost", -cost)), Some(row("item-profit", profit))];
    let share = percent(profit.minor(), (price - tax).minor());
    let footnote = share.map(|share| page.l10n.tr_with("item-margin", [("margin", page.l10n.percent(share).into())]));
    Ok(Some(Panel {
        title: page.tr("item-each-sold"),
        rows: rows.into_iter().flatten().collect(),
        footnote: footnote.unwrap_or_default(),
        ..Panel::default()
    }))
}

/// A new item may be one that is there already, or that was archived.
async fn similar(page: &ItemFormPage, name: &str) -> Result<Option<Panel>, HttpError> {
    let selection = ItemSelection { text: name.to_owned(), ..ItemSelection::default() };
    let found = page.index.find(selection, ItemOrder::BY_NAME, 0..SIMILAR_MAX).await.map_err(failed)?;
    let row = |item: Item, note: String| PanelRow {
        href: catalogue::item_address(&item),
        value: page.amount(item.price),
        title: item.name,
        note,
        ..PanelRow::default()
    };
    let on_sale = browse::with_codes(&page.reader, &found.codes).await.map_err(failed)?;
    let archived = archive::search(&page.reader, &SearchText::new(name)).await.map_err(failed)?;
    let on_sale = on_sale.into_iter().map(|item| row(item, String::new()));
    let archived = archived.into_iter().map(|archived| row(archived.item, page.tr("archive-mark")));
    let rows = Vec::from_iter(on_sale.chain(archived).take(SIMILAR_MAX));
    Ok((!rows.is_empty()).then(|| Panel { title: page.tr("item-similar"), rows, ..Panel::default() }))
}

pub(super) async fn panels(page: ItemFormPage, FormBody(sent): FormBody<Lenient<ItemForm>>) -> HttpResult {
    let l10n = &page.l10n;
    let stored = if sent.is_new() { None } else { browse::item(&page.reader, &sent.code).await.map_err(failed)? };
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;
    let stock = page.stock.read(&page.principal, &sent.code).await.map_err(failed)?;
    let entry = StockEntry::read(l10n, &stock, stored.as_ref(), &sent.pairs).ok().flatten().unwrap_or_default();
    let fields = items::fields(l10n, sent.is_new(), &classes, stored.as_ref());

    let mut panels = Vec::new();
    if let Ok(item) = items::read_item(l10n, &fields, &sent) {
        panels.push(effect(&page, &item, &entry));
        panels.extend(margin(&page, &item, &entry).await?);
    } else {
        panels.push(Panel { title: page.tr("group-effect"), lead: page.tr("item-effect-none"), ..Panel::default() });
    }
    if sent.is_new() && !sent.name.is_empty() {
        panels.extend(similar(&page, &sent.name).await?);
    }
    let html: Result<String, _> = panels.iter().map(Template::render).collect();
    Ok(HttpResponse::Ok().content_type(ContentType::html()).body(html.map_err(HttpError::internal)?))
}
