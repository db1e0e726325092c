//! The list of products that have variants, and the page of one. Other features add their columns to its variants.

use actix_web::web::Query;
use askama::Template;
use domain::item::Item;
use domain::item::merge::ProductRecode;
use domain::item::variant::VARIANTS_MAX;
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::components::{PageLink, dotted};
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::list_view::{ListPaging, ListView};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::prices_in_force::{self, PricedItem};
use super::{CatalogueState, catalogue, failed, product_form};
use crate::publisher::edits::RowEdit;

pub(super) const PATH: &str = "/catalogue/products";
pub(super) const PRODUCT: &str = "/catalogue/product";
const ROWS_SHOWN: usize = 100;

type ProductsPage = Page<ViewCatalogue, CatalogueState>;

#[derive(Deserialize)]
pub(super) struct ProductsQuery {
    name: String,
    code: String,
    #[serde(deserialize_with = "parsed")]
    offset: Option<u32>,
}

pub(super) fn address(product: &str) -> String {
    with_query(PRODUCT, [("code", product)])
}

/// Fails if the product has no variants, or more than a page takes.
pub(super) async fn variants<R>(page: &Page<R, CatalogueState>, product: &str) -> Result<Vec<Item>, HttpError> {
    let variants = page.index.variants(product).await.map_err(failed)?;
    match variants.len() {
        0 => Err(HttpError::not_found(page.tr("product-unknown"))),
        1..=VARIANTS_MAX => Ok(variants),
        _ => Err(HttpError::against_rules(page.l10n.tr_with("product-too-large", [("max", VARIANTS_MAX.into())]))),
    }
}

pub(super) async fn list(page: ProductsPage, query: Query<Lenient<ProductsQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let offset = query.offset.unwrap_or_default() as usize;
    let found = page.index.products(&query.name, offset..offset + ROWS_SHOWN).await.map_err(failed)?;
    let title = l10n.tr("products-menu");
    let table = TableOf::new(title.clone(), &found.products)
        .text(l10n.tr("product-name"), |product| {
            Cell::link(&product.name, address(product.facet.text())).note(product.facet.text())
        })
        .number(l10n.tr("product-variants"), |product| l10n.count(product.items))
        .or(l10n.tr(if query.name.is_empty() { "products-none-yet" } else { "catalogue-empty" }));

    let page_at = |offset: usize| with_query(PATH, [("name", query.name.as_str()), ("offset", &offset.to_string())]);
    let previous = (offset > 0).then(|| page_at(offset.saturating_sub(ROWS_SHOWN)));
    let next = (offset + ROWS_SHOWN < found.total).then(|| page_at(offset + ROWS_SHOWN));
    let name = Field::new("name", l10n.tr("product-name"), FieldKind::Search).optional().with(&query.name);
    let add = page.may(ChangeCatalogue).then(|| PageLink::new(l10n.tr("product-add"), product_form::PATH));
    let list = ListView {
        l10n: *l10n,
        tabs: Vec::new(),
        filter: Form::get(PATH, vec![name], l10n.tr("search")),
        chips: Vec::new(),
        table,
        empty_action: add.clone().filter(|_| query.name.is_empty()),
        paging: ListPaging { offset, total: found.total, previous, next },
        footnote: String::new(),
        bulk: None,
    };
    let mut section = Section::new(&title);
    section.html = list.render().map_err(HttpError::internal)?;
    let layout = PageLayout { actions: Vec::from_iter(add), sections: vec![section], ..PageLayout::default() };
    page.render_sheet(&title, PATH, &layout)
}

pub(super) async fn page(page: ProductsPage, query: Query<Lenient<ProductsQuery>>) -> HttpResult {
    draw(&page, &query.code, Flash::default()).await
}

pub(super) async fn recode(
    page: Page<ChangeCatalogue, CatalogueState>,
    FormBody(form): FormBody<Lenient<ProductRecode>>,
) -> HttpResult {
    let recode = ProductRecode { product: form.product.clone(), code: form.code.trim().to_owned() };
    let next = address(&recode.code);
    variants(&page, &recode.product).await?;
    match page.change.edit(&page.l10n, &page.principal, None, RowEdit::RecodeProduct(recode)).await {
        Ok(_) => Ok(redirect(&next)),
        Err(refusal) => draw(&page, &form.product, Flash::refused(refusal, form.pairs.clone())).await,
    }
}

fn recode_section(l10n: &Localizer, product: &str, variant_count: usize) -> Section {
    let note = l10n.tr_with("product-recode-note", [("count", variant_count.into())]);
    let mut section = Section::new(l10n.tr("product-recode")).note(note).folded();
    let code = Field::new("code", l10n.tr("product-new-code"), FieldKind::Text);
    let form = Form::post("", PRODUCT, vec![button("recode", l10n.tr("product-recode"))]);
    section.forms.push(form.fields(vec![code]).hidden("product", product));
    section
}

async fn draw<R>(page: &Page<R, CatalogueState>, code: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let variants = variants(page, code).await?;
    let variant_count = variants.len();
    let first = variants[0].clone();
    let priced = prices_in_force::read(page, variants).await.map_err(failed)?;
    let mut table = TableOf::new(l10n.tr("product-variants"), &priced)
        .text(l10n.tr("product-variant"), |PricedItem { item, .. }| {
            let label = if item.variant_options.is_empty() { item.name.clone() } else { item.variant_text() };
            Cell::link(label, catalogue::item_address(item)).note(catalogue::code_and_barcode(item))
        })
        .number(l10n.tr("price-now"), |priced| Cell::text(priced.price_text(page)).note(priced.price_note(page)))
        .or(String::new());
    let is_incomplete = catalogue::add_columns_of_others(page, &mut table, priced).await;

    let about = [Some(code), first.brand.as_deref(), first.group.as_deref()];
    let section = Section::of(table).note(dotted(&Vec::from_iter(about.into_iter().flatten())));
    let mut layout = PageLayout { flash, sections: vec![section], is_incomplete, ..PageLayout::default() };
    let as_items = with_query(catalogue::PATH, [("product", code)]);
    layout.actions.push(PageLink::new(l10n.tr("product-as-items"), as_items));
    if page.may(ChangeCatalogue) {
        let change = with_query(product_form::PATH, [("code", code)]);
        layout.actions.push(PageLink::new(l10n.tr("product-change"), change));
        layout.sections.push(recode_section(l10n, code, variant_count));
    }
    page.render_sheet(first.product_name(), PATH, &layout)
}
