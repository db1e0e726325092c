//! Lists what a stocktake has not counted yet, by group or supplier. The sheet is printed, or filled in on the screen.

use std::collections::BTreeMap;

use askama::Template;
use db::filter::SqlFilter;
use domain::item::Item;
use domain::stock::document::StockDocument;
use serde::Deserialize;
use web::forms::lenient;
use web::forms::{FieldKind, Form, choice};
use web::page_layout::{ROWS_SHOWN, Section};
use web::texts::Localizer;

use super::context::StockContext;
use super::editor::StockDraftForm;
use super::listing::address_of;
use super::{DOCUMENT, suppliers};
use crate::catalogue::{self, IndexedItem};
use crate::{StockError, rows, setup};

pub(super) const VIEW: &str = "sheet";

#[derive(Deserialize)]
struct SheetFilter {
    group: String,
    supplier: String,
}

#[derive(Template)]
#[template(path = "count_sheet.html")]
struct CountSheetTemplate<'a> {
    l10n: &'a Localizer,
    address: String,
    items: &'a [IndexedItem],
    details: BTreeMap<String, Item>,
    refused: Option<&'a StockDraftForm>,
}

impl CountSheetTemplate<'_> {
    fn unit(&self, item: &IndexedItem) -> String {
        self.details.get(&item.code).map(|item| self.l10n.word(item.unit.symbol())).unwrap_or_default()
    }

    fn typed(&self, item: &IndexedItem) -> &str {
        self.refused.and_then(|form| form.typed_quantity(&item.code)).unwrap_or_default()
    }
}

/// Returns more than [`ROWS_SHOWN`] items if there is a further page.
async fn uncounted(context: &StockContext, count: &StockDocument) -> Result<Vec<IndexedItem>, StockError> {
    let SheetFilter { group, supplier } = &lenient::read(&context.view.pairs);
    let mut filter = SqlFilter::default();
    filter.and("i.code > ?", context.view.after.as_str());
    if !group.is_empty() {
        filter.and("i.item_group = ?", group);
    }
    if !supplier.is_empty() {
        let store = filter.bind(count.store.as_str());
        filter.and(&format!("{} = ?", setup::supplier_sql(&store, "i.code")), supplier);
    }
    let counted = count.quantities();
    let mut items = catalogue::search(context.db(), filter, counted.len() + ROWS_SHOWN + 1).await?;
    items.retain(|item| !counted.contains_key(item.code.as_str()));
    Ok(items)
}

pub(super) async fn sections(
    context: &StockContext,
    count: &StockDocument,
    refused: Option<&StockDraftForm>,
) -> Result<Vec<Section>, StockError> {
    let any = choice("", context.tr("sheet-any"));
    let mut groups = vec![any.clone()];
    groups.extend(catalogue::groups(context.db()).await?.iter().map(|group| choice(group, group)));
    let mut suppliers = suppliers::choices(context, &crate::suppliers::all(context.db()).await?);
    suppliers.retain(|supplier| !supplier.value.is_empty());
    suppliers.insert(0, any);
    let fields = vec![
        context.filter("group", FieldKind::Choice(groups)),
        context.filter("supplier", FieldKind::Choice(suppliers)),
    ];

    let mut choosing = Section::new(context.tr("count-sheet")).note(context.tr("sheet-note"));
    choosing.filter =
        Some(Form::get(DOCUMENT, fields, context.tr("show")).hidden("id", count.id.to_string()).hidden("view", VIEW));
    let back = context.l10n.tr_with("sheet-back", [("count", count.lines.len().into())]);
    choosing.links.push((back, address_of(count.id, "")));

    let mut items = uncounted(context, count).await?;
    let mut sheet =
        Section::new(context.tr("sheet-left")).note(context.time(&count.store, context.now.timestamp_millis()));
    if items.len() > ROWS_SHOWN {
        items.truncate(ROWS_SHOWN);
        sheet.links.push((context.tr("next-page"), context.address_with("after", &items[ROWS_SHOWN - 1].code)));
    }
    let details = catalogue::items(context.db(), items.iter().map(|item| item.code.as_str()).collect()).await?;
    let template =
        CountSheetTemplate { l10n: &context.l10n, address: context.current_address(), items: &items, details, refused };
    sheet.html = template.render().map_err(rows::unreadable)?;
    Ok(vec![choosing, sheet])
}
