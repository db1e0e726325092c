//! The cost and the stock in the form of an item.

use domain::item::Item;
use domain::money::Price;
use domain::quantity::Quantity;
use domain::rounding::worth;
use program::items::{BuyingTerms, OpeningStock, StockOfItem};
use serde::Deserialize;
use serde_json::json;
use web::forms::{self, Field, FieldKind, FormData, choice};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::edit;

/// A form without this field, such as one that a program posts, leaves the stock alone.
const MARKER: &str = "least";

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct StockEntry {
    pub(super) cost: Option<Price>,
    pub(super) opening: Option<Quantity>,
    store: String,
    least: Option<Quantity>,
    supplier: String,
}

/// It is what goods in stock have cost on average.
fn average_cost(stock: &StockOfItem) -> Option<Price> {
    stock.quantity.is_positive().then(|| worth(stock.value, Quantity::ONE, stock.quantity).into())
}

/// An item that is made for a stock document gets its stock from that.
pub(super) fn leave_out_opening(l10n: &Localizer, fields: &mut Vec<Field>) {
    fields.retain(|field| !["opening", "store"].contains(&field.name.as_str()));
    if let Some(first) = fields.iter_mut().find(|field| field.name == MARKER) {
        *first = first.clone().heading(l10n.tr("item-stock"));
    }
}

/// The first is the cost, which stands beside the price. There are none for a visitor who does not keep the stock.
pub(super) fn fields(l10n: &Localizer, stock: &StockOfItem, stored: Option<&Item>) -> Vec<Field> {
    if !stock.may_keep {
        return Vec::new();
    }
    let field = |name: &str, kind| edit::field(l10n, "item", name, kind).optional();
    let cost = field("cost", FieldKind::Price).aside(l10n.tr("item-cost-aside")).fixed(average_cost(stock).is_some());
    let quantity = match stored {
        Some(_) => field("on_hand", FieldKind::Text).fixed(true),
        None => field("opening", FieldKind::Price),
    };
    let mut fields = vec![cost, quantity.heading(l10n.tr("item-stock"))];
    if stored.is_none() && stock.stores.len() > 1 {
        fields.push(field("store", FieldKind::Choice(stock.stores.clone())));
    }
    fields.push(field(MARKER, FieldKind::Text).with_decimals_in([MARKER]));
    if !stock.suppliers.is_empty() {
        let suppliers = [choice("", l10n.tr("item-supplier-none"))].into_iter().chain(stock.suppliers.clone());
        fields.push(field("supplier", FieldKind::Choice(suppliers.collect())));
    }
    fields
}

pub(super) fn initial_values(l10n: &Localizer, stock: &StockOfItem, item: &Item) -> FormData {
    let BuyingTerms { cost, least, supplier } = &stock.terms;
    let on_hand = l10n.quantity(stock.quantity, item.unit);
    let values =
        json!({ "cost": average_cost(stock).or(*cost), "on_hand": on_hand, MARKER: least, "supplier": supplier });
    forms::fill(&fields(l10n, stock, Some(item)), &values)
}

impl StockEntry {
    /// Returns `None` if the form had no such part.
    pub(super) fn read(
        l10n: &Localizer,
        stock: &StockOfItem,
        stored: Option<&Item>,
        sent: &FormData,
    ) -> Result<Option<StockEntry>, HttpError> {
        if !stock.may_keep || sent.iter().all(|(name, _)| name != MARKER) {
            return Ok(None);
        }
        let mut fields = fields(l10n, stock, stored);
        // A quantity has three decimals, like a price, but is shown without them.
        fields.iter_mut().filter(|field| field.name == MARKER).for_each(|field| field.kind = FieldKind::Price);
        let entry: StockEntry = forms::read_struct(l10n, &fields, sent)?;
        let is_negative = |quantity: Option<Quantity>| quantity.is_some_and(|quantity| quantity < Quantity::ZERO);
        let signs = [
            ("cost", entry.cost.is_some_and(|cost| cost < Price::ZERO)),
            ("opening", is_negative(entry.opening)),
            (MARKER, is_negative(entry.least)),
        ];
        match signs.into_iter().find(|(_, is_negative)| *is_negative) {
            Some((name, _)) => Err(HttpError::about_field(name, &l10n.tr("item-below-zero"))),
            None => Ok(Some(entry)),
        }
    }

    pub(super) fn terms(&self, stock: &StockOfItem) -> BuyingTerms {
        let cost = if average_cost(stock).is_some() { stock.terms.cost } else { self.cost };
        BuyingTerms { cost, least: self.least, supplier: Some(self.supplier.clone()).filter(|id| !id.is_empty()) }
    }

    pub(super) fn opening_stock(&self, stock: &StockOfItem) -> Option<OpeningStock> {
        let quantity = self.opening.filter(|quantity| quantity.is_positive())?;
        let store = stock.stores.iter().find(|store| store.value == self.store).or(stock.stores.first())?;
        Some(OpeningStock { store: store.value.clone(), quantity })
    }
}
