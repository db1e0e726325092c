//! Offers barcode labels for the goods that a document has brought. A page of the store's own server prints them.

use domain::quantity::{Quantity, Unit};
use domain::stock::document::{DocumentState, StockDocument};
use web::forms::{Form, button};

use super::context::StockContext;
use super::line_views::LinePage;
use crate::rights::HandleGoods;
use crate::{StockError, catalogue};

/// The scales feature serves this. It takes `store`, and `item` and `copies` for each line.
const PRINT_LABELS: &str = "/labels/print";

/// Makes the button for the lines that the page shows.
pub(super) async fn form(
    context: &StockContext,
    document: &StockDocument,
    page: &LinePage<'_>,
) -> Result<Option<Form>, StockError> {
    let has_brought_goods = document.kind.receives() && document.state == DocumentState::Posted;
    // A relayed page is shown by the store's server, whose routes the head office does not know.
    let is_reachable = if context.page.is_relayed() {
        context.principal.may(HandleGoods)
    } else {
        context.page.leads_to(PRINT_LABELS)
    };
    let lines = Vec::from_iter(page.views.iter().map(|view| view.line).filter(|line| line.accepted().is_positive()));
    if !has_brought_goods || !is_reachable || lines.is_empty() {
        return Ok(None);
    }

    let successors = program::items::successors(context.db()).await?;
    let items =
        catalogue::items(context.db(), lines.iter().map(|line| successors.current(&line.item)).collect()).await?;
    let mut form = Form::post("", PRINT_LABELS, vec![button("list_labels", context.tr("print-labels"))]);
    for line in lines {
        if let Some(item) = items.get(successors.current(&line.item)) {
            form = form.hidden("item", &item.code.0).hidden("copies", copies(item.unit, line.accepted()).to_string());
        }
    }
    Ok(Some(form.hidden("store", &document.store)))
}

/// Each piece gets a label. Goods by weight or length get one for the line.
fn copies(unit: Unit, quantity: Quantity) -> i64 {
    if unit.is_piece() { (quantity.thousandths() / Quantity::ONE.thousandths()).max(1) } else { 1 }
}
