//! Reads the lines of a document from a table: a supplier's invoice, a count sheet, a list of opening stock.

mod layout;
mod parsing;
mod vat;

use std::collections::BTreeMap;

use db::{Executor, QueryExt};
use domain::item::Item;
use domain::money::{Money, Price};
use domain::quantity::{Quantity, Unit};
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use domain::vat::VatRate;
use messages::v1::settings::TaxRules;
use program::directory::read_business;
use program::taxes::read_tax_rules;
use sea_orm::DbErr;

use crate::catalogue::{self, ItemFinder};
use crate::rows::{unreadable, values};
use crate::{Stock, StockError};
use layout::InvoiceLayout;
use parsing::{InvoiceRow, ParsedInvoice, parse_invoice};

impl Stock {
    /// Replaces the lines of a draft by those of a CSV or Excel file.
    pub(crate) async fn read_lines(&self, document: &mut StockDocument, file: Vec<u8>) -> Result<(), StockError> {
        let reader = &self.database.reader;
        let currency = read_business(reader).await?.currency().map(|currency| currency.code.as_str());
        let parsed = tokio::task::spawn_blocking(move || parse_invoice(&file, currency)).await.map_err(unreadable)?;
        let ParsedInvoice { layout, mut rows } = parsed?;

        let finder = ItemFinder::new(reader, self.clock.now().date_naive()).await?;
        let mut pack_sizes = Vec::new();
        for row in &mut rows {
            pack_sizes.push(identify_item(reader, &finder, &document.party, row).await?);
        }

        let codes = rows.iter().map(|row| row.line.item.as_str()).collect();
        let items = catalogue::items(reader, codes).await?;
        let tax_rules = read_tax_rules(reader, Some(&document.store)).await?;
        let mut builder = LineBuilder { kind: document.kind, layout, items, tax_rules };
        if builder.has_amounts_for_rates(&rows) {
            builder.layout.vat = None;
        }

        let mut lines = Vec::with_capacity(rows.len());
        for (row, pack_size) in rows.into_iter().zip(pack_sizes) {
            lines.push(builder.build(row, pack_size)?);
        }
        document.lines = lines;
        document.is_scanned = false;
        Ok(())
    }
}

/// Sets the item of the row's line, and returns how many pieces one unit of the row holds.
///
/// It tries the barcode first, then what this supplier's article meant before, then our own code, and the name.
async fn identify_item(
    db: &dyn Executor,
    finder: &ItemFinder<'_>,
    supplier: &str,
    row: &mut InvoiceRow,
) -> Result<Quantity, DbErr> {
    let line = &mut row.line;
    let names = [&row.code, &row.barcode, &line.description];
    line.article = names.into_iter().find(|name| !name.is_empty()).cloned().unwrap_or_default();

    let select = "SELECT item FROM stock_article WHERE supplier = $1 AND article = $2";
    let learned: String = db::sql(select, values![supplier, &line.article]).fetch_value(db).await?.unwrap_or_default();

    let candidates = [&row.barcode, &learned, &row.code, &line.description];
    for name in candidates.into_iter().filter(|name| !name.is_empty()) {
        if let Some(found) = finder.find(name).await? {
            line.item = found.item;
            return Ok(found.each);
        }
    }

    // Somebody must say which item it is; the next invoice will know.
    line.item = line.article.chars().take(domain::item::CODE_CHARS_MAX).collect::<String>().trim_end().to_owned();
    Ok(Quantity::ONE)
}

/// Turns the rows of a file into lines in the catalogue's units, with prices and sums without VAT.
struct LineBuilder {
    kind: StockDocumentKind,
    layout: InvoiceLayout,
    items: BTreeMap<String, Item>,
    tax_rules: TaxRules,
}

impl LineBuilder {
    fn catalogue_rate(&self, line: &DocumentLine) -> Option<VatRate> {
        let item = self.items.get(&line.item)?;
        Some(catalogue::purchase_rate(item, &self.tax_rules))
    }

    /// Small amounts under a bare "VAT" look like rates, so only the catalogue can tell them apart.
    fn has_amounts_for_rates(&self, rows: &[InvoiceRow]) -> bool {
        if !self.layout.may_have_vat_amounts() {
            return false;
        }
        rows.iter().any(|row| {
            let rate = self.catalogue_rate(&row.line);
            rate.is_some_and(|rate| vat::is_amount_read_as_rate(&row.line, rate))
        })
    }

    fn unit_of(&self, row: &InvoiceRow) -> Unit {
        match self.items.get(&row.line.item) {
            Some(item) => item.unit,
            // An item that nobody has named yet may be in any unit.
            None => row.stated.unit.map(Unit::on_labels).unwrap_or_default(),
        }
    }

    fn build(&self, row: InvoiceRow, pack_size: Quantity) -> Result<DocumentLine, ValidationError> {
        let unit = self.unit_of(&row);
        let quantity = row.quantity_in(unit)?;

        // The sum is computed in the unit that the file's price is for.
        let mut line = DocumentLine { quantity: row.priced_quantity(unit)?, ..row.line };
        if self.layout.vat.is_none() || line.vat.is_none() {
            line.vat = self.catalogue_rate(&line);
        }
        line.invoiced = vat::net_sum(&self.layout, &line);

        // In the item's own unit, the file's price stays only if it still gives that sum.
        line.quantity = pack_size.times(quantity);
        let is_price_exact = line.price.is_some() && Some(line.amount()) == line.invoiced;
        if !is_price_exact && let Some(sum) = line.invoiced {
            line.price = unit_price(sum, line.quantity).or(line.price);
        }

        line.expected = self.kind.receives().then_some(line.quantity);
        if self.kind != StockDocumentKind::Delivery {
            line.invoiced = None;
        }
        Ok(line)
    }
}

/// Returns the price of one unit, to a tenth of the minor unit.
fn unit_price(sum: Money, quantity: Quantity) -> Option<Price> {
    Price::from_decimal_exact(sum.to_decimal().checked_div(quantity.to_decimal())?.round_dp(3))
}
