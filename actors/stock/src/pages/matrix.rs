//! Orders, receives or counts the variants of a product in a grid: sizes across, colours down.

use std::collections::BTreeMap;

use askama::Template;
use domain::item::Item;
use domain::item::variant::compare_values;
use domain::quantity::Quantity;
use domain::stock::document::{StockDocument, StockDocumentKind};
use serde::Deserialize;
use web::forms::lenient;
use web::forms::picker::PRODUCT_OPTIONS;
use web::forms::{FieldKind, Form};
use web::page_layout::Section;
use web::report::ReportBuilder;
use web::rights::ViewCatalogue;
use web::texts::Localizer;

use super::DOCUMENT;
use super::context::StockContext;
use super::editor::StockDraftForm;
use super::listing::address_of;
use crate::catalogue::{self, ItemFinder};
use crate::{StockError, balances, rows};

pub(super) const VIEW: &str = "matrix";
const PRODUCTS_OFFERED_MAX: usize = 50;

#[derive(Deserialize)]
struct MatrixQuery {
    product: String,
}

/// The lines of other kinds come from another document, or need more than a quantity.
pub(super) fn suits(kind: StockDocumentKind) -> bool {
    !kind.changes_cost() && !matches!(kind, StockDocumentKind::Arrival | StockDocumentKind::Production)
}

struct MatrixRow<'a> {
    label: String,
    /// There is a place for each column, which is empty where the product has no such variant.
    cells: Vec<Option<&'a Item>>,
}

struct VariantGrid<'a> {
    /// They are the values of the first option.
    columns: Vec<&'a str>,
    rows: Vec<MatrixRow<'a>>,
}

fn first_value(variant: &Item) -> &str {
    variant.variant_options.first().map_or("", |option| &option.value)
}

impl<'a> VariantGrid<'a> {
    fn of(variants: &'a [Item]) -> VariantGrid<'a> {
        let mut columns = Vec::from_iter(variants.iter().map(first_value));
        columns.sort_by(|one, other| compare_values(one, other));
        columns.dedup();

        let mut rows: Vec<MatrixRow<'a>> = Vec::new();
        for variant in variants {
            let column = columns.iter().position(|value| *value == first_value(variant)).unwrap_or_default();
            let other_values = variant.variant_options.iter().skip(1).map(|option| option.value.as_str());
            let label = if variant.variant_options.is_empty() {
                variant.name.clone()
            } else {
                Vec::from_iter(other_values).join(" / ")
            };
            // Two variants may have the same options, and each still needs a cell.
            let free = rows.iter().position(|row| row.label == label && row.cells[column].is_none());
            let row = free.unwrap_or(rows.len());
            rows.extend(free.is_none().then(|| MatrixRow { label, cells: vec![None; columns.len()] }));
            rows[row].cells[column] = Some(variant);
        }
        rows.sort_by(|one, other| compare_values(&one.label, &other.label));
        VariantGrid { columns, rows }
    }
}

#[derive(Template)]
#[template(path = "matrix.html")]
struct MatrixTemplate<'a> {
    l10n: &'a Localizer,
    address: String,
    draft: &'a StockDocument,
    name: &'a str,
    grid: VariantGrid<'a>,
    listed: BTreeMap<&'a str, Quantity>,
    /// It is empty for a count, which must not be led by the books.
    in_stock: BTreeMap<String, Quantity>,
    refused: Option<&'a StockDraftForm>,
    has_price: bool,
}

impl MatrixTemplate<'_> {
    fn quantity(&self, variant: &Item) -> String {
        let typed = self.refused.and_then(|form| form.typed_quantity(&variant.code.0)).map(str::to_owned);
        typed.or_else(|| self.listed.get(variant.code.0.as_str()).map(ToString::to_string)).unwrap_or_default()
    }

    fn stock_note(&self, variant: &Item) -> Option<String> {
        let quantity = self.l10n.number(&self.in_stock.get(&variant.code.0)?.to_string());
        Some(self.l10n.tr_with("matrix-in-stock", [("quantity", quantity.into())]))
    }

    fn price(&self) -> &str {
        self.refused.map_or("", StockDraftForm::matrix_price)
    }
}

/// Takes the code of a product, whatever names one of its variants, or words of their names. Returns a variant of each
/// product that it may mean.
async fn products_named(context: &StockContext, typed: &str) -> Result<Vec<Item>, StockError> {
    let db = context.db();
    let mut by_code = catalogue::variants(db, typed).await?;
    if !by_code.is_empty() || typed.is_empty() {
        by_code.truncate(1);
        return Ok(by_code);
    }
    if let Some(found) = ItemFinder::new(db, context.today()).await?.find(typed).await?
        && let Some(item) = catalogue::items(db, vec![&found.item]).await?.into_values().next()
        && item.variant_of.is_some()
    {
        return Ok(vec![item]);
    }
    let filter = catalogue::search_filter(db, context.today(), typed).await?;
    Ok(catalogue::search_products(db, filter, PRODUCTS_OFFERED_MAX).await?)
}

fn product_of(variant: &Item) -> &str {
    variant.variant_of.as_deref().unwrap_or_default()
}

pub(super) async fn sections(
    context: &StockContext,
    draft: &StockDocument,
    refused: Option<&StockDraftForm>,
) -> Result<Vec<Section>, StockError> {
    let MatrixQuery { product: typed } = &lenient::read(&context.view.pairs);
    let products = products_named(context, typed).await?;
    let is_unknown = products.is_empty() && !typed.is_empty();
    let note = context.tr(if is_unknown { "matrix-unknown" } else { "matrix-note" });
    let mut choosing = Section::new(context.tr("matrix")).note(note);
    let field = context.filter("product", FieldKind::Text);
    // A store server has no pages of the catalogue to ask, and a storekeeper may not see them.
    let has_catalogue = !context.page.is_relayed() && context.principal.may(ViewCatalogue);
    let field = if has_catalogue { field.suggests(PRODUCT_OPTIONS) } else { field };
    let form = Form::get(DOCUMENT, vec![field], context.tr("show"));
    choosing.filter = Some(form.hidden("id", draft.id.to_string()).hidden("view", VIEW));
    let back = context.l10n.tr_with("matrix-back", [("count", draft.lines.len().into())]);
    choosing.links.push((back, address_of(draft.id, "")));
    let variants = match products.as_slice() {
        [] => Vec::new(),
        [only] => catalogue::variants(context.db(), product_of(only)).await?,
        several => {
            let table =
                ReportBuilder::new(several).text("name", |it| it.product_name()).text("product", |it| product_of(it));
            let link = |row: usize| Some(context.address_with("product", product_of(&several[row])));
            return Ok(vec![choosing, context.table(context.tr("matrix-found"), &table.table(), link)]);
        }
    };
    let Some(first) = variants.first() else { return Ok(vec![choosing]) };

    let mut in_stock = BTreeMap::new();
    if draft.kind != StockDocumentKind::Count {
        let codes = variants.iter().map(|variant| variant.code.0.as_str()).collect();
        let found = balances::of_items(context.db(), codes, Some(std::slice::from_ref(&draft.store))).await?;
        in_stock.extend(found.into_iter().map(|row| (row.item, Quantity::from_thousandths(row.quantity))));
    }
    let template = MatrixTemplate {
        l10n: &context.l10n,
        address: context.current_address(),
        draft,
        name: first.product_name(),
        grid: VariantGrid::of(&variants),
        listed: draft.quantities(),
        in_stock,
        refused,
        has_price: context.sees_costs() && (draft.kind.has_supplier() || draft.kind == StockDocumentKind::Count),
    };
    let mut section = Section::new(first.product_name());
    section.html = template.render().map_err(rows::unreadable)?;
    Ok(vec![choosing, section])
}
