//! Adds a line to a draft for what was scanned, typed or picked.

use db::QueryExt;
use domain::barcode::looks_like_gtin;
use domain::quantity::Quantity;
use domain::search::SearchText;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::validation_error;
use sea_orm::FromQueryResult;
use web::address::with_query;

use crate::catalogue::{self, ItemFinder, ItemMatch, ON_SALE};
use crate::documents::items::NamedGoods;
use crate::pages::context::StockContext;
use crate::rows::values;
use crate::{StockError, scans};

pub(super) const FIELD: &str = "add";
/// So many archived items with stock are looked through.
const ARCHIVED_MAX: usize = 5_000;

#[derive(FromQueryResult)]
struct ArchivedStock {
    code: String,
    name: String,
}

/// Words of a name are enough if only one item has them. Archived items count while the store has some.
async fn find(context: &StockContext, store: &str, text: &str) -> Result<ItemMatch, StockError> {
    let db = context.db();
    if let Some(found) = ItemFinder::new(db, context.today()).await?.find_typed(text).await? {
        return Ok(found);
    }
    let on_sale = catalogue::search(db, catalogue::search_filter(db, context.today(), text).await?, 2).await?;
    let mut codes = Vec::from_iter(on_sale.into_iter().map(|item| item.code));
    if codes.is_empty() {
        let select = format!(
            "SELECT code, name FROM stock_item i JOIN stock_balance b ON b.store = $1 AND b.item = i.code \
             WHERE NOT {ON_SALE} AND quantity <> 0 LIMIT {ARCHIVED_MAX}"
        );
        let archived: Vec<ArchivedStock> = db::sql(select, values![store]).fetch_rows(db).await?;
        let words = SearchText::new(text);
        let is_named = |item: &&ArchivedStock| item.code == text || words.matches(&item.name);
        codes.extend(archived.iter().filter(is_named).map(|item| item.code.clone()));
        if codes.is_empty() {
            let stocked = Vec::from_iter(archived.iter().map(|item| item.code.as_str()));
            let items = program::items::with_archived(db, &stocked).await?.into_values();
            codes.extend(items.filter(|item| item.barcodes.iter().any(|own| own == text)).map(|item| item.code.0));
        }
    }
    match &codes[..] {
        [code] => Ok(ItemMatch::one(code)),
        [] => Err(validation_error!(FIELD, "bad-add-none", given = sheets::excerpt(text)).into()),
        _ => Err(validation_error!(FIELD, "bad-add-several", given = sheets::excerpt(text)).into()),
    }
}

/// Goods that are on the draft already are counted once more, as a scanner's user expects.
pub(in crate::pages) async fn add_line(
    context: &StockContext,
    draft: &mut StockDocument,
    text: &str,
) -> Result<(), StockError> {
    let found = find(context, &draft.store, text).await?;
    let goods = NamedGoods::read(context.db(), text, found).await?;
    let line = goods.convert(DocumentLine::new(text, Quantity::ONE))?;
    let is_count = draft.kind == StockDocumentKind::Count;
    match draft.lines.iter_mut().rfind(|known| known.item == line.item && known.expires == line.expires) {
        Some(known) => known.quantity = known.quantity + line.quantity,
        None => {
            let counted_ms = (is_count && draft.at.is_none()).then(|| context.now.timestamp_millis());
            draft.lines.push(DocumentLine { counted_ms, ..line });
        }
    }
    Ok(scans::fill_prices(context.db(), draft, &context.principal.stores).await?)
}

pub(super) fn new_item_link(context: &StockContext, draft: &StockDocument, text: &str) -> Option<(String, String)> {
    let known = (if looks_like_gtin(text) { "new_code" } else { "new_name" }, text);
    context.page.link("new-item", with_query("/catalogue/edit", [known, ("document", &draft.id.to_string())]))
}
