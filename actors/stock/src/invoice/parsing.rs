//! Parses the rows of a table into lines. It blocks, and does not know the catalogue.

use std::io::{Seek, Write};

use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::stock::document::{DocumentLine, LINES_MAX};
use domain::validation::{ValidationError, check_count};
use domain::vat::VatRate;
use domain::{require, validation_error};
use sheets::cell::StatedQuantity;
use sheets::{DecimalMark, Row, Sheet, SheetOptions, cell, is_named};

use super::layout::{InvoiceLayout, known_headings};
use crate::rules::document::check_line;

pub(super) struct ParsedInvoice {
    pub(super) layout: InvoiceLayout,
    pub(super) rows: Vec<InvoiceRow>,
}

/// A row as the file has it.
pub(super) struct InvoiceRow {
    pub(super) barcode: String,
    pub(super) code: String,
    number: u64,
    pub(super) stated: StatedQuantity,
    /// It comes from a column of units. Only weights count: "box" or "pc" there says nothing about the item's unit.
    weight_unit: Option<Unit>,
    pub(super) line: DocumentLine,
}

impl InvoiceRow {
    /// Returns the row's quantity for an item that is kept in `unit`.
    pub(super) fn quantity_in(&self, unit: Unit) -> Result<Quantity, ValidationError> {
        let stated_unit = self.stated.unit.or(self.weight_unit.filter(|_| unit.is_weight()));
        let quantity = StatedQuantity { unit: stated_unit, ..self.stated }.in_unit(unit);
        quantity.map_err(|invalid| invalid.within("quantity", ".").within(&self.number.to_string(), "."))
    }

    /// Returns the quantity in the unit that the row's price is for. Beside "500 g" stands the price of a kilogram.
    pub(super) fn priced_quantity(&self, unit: Unit) -> Result<Quantity, ValidationError> {
        match self.stated.unit {
            Some(Unit::Gram) if unit != Unit::Gram => self.quantity_in(Unit::Kilogram),
            _ => Ok(self.line.quantity),
        }
    }
}

/// Holds the text of each field in one row. It is `None` if the cell is empty or the file has no such column.
struct RowCells<'a> {
    barcode: Option<&'a str>,
    code: Option<&'a str>,
    name: Option<&'a str>,
    quantity: Option<&'a str>,
    unit: Option<&'a str>,
    price: Option<&'a str>,
    sum: Option<&'a str>,
    vat: Option<&'a str>,
    expires: Option<&'a str>,
}

impl<'a> RowCells<'a> {
    fn new(layout: &InvoiceLayout, row: &'a Row) -> RowCells<'a> {
        let text_in = |column: Option<usize>| column.map(|index| row.cell(index)).filter(|text| !text.is_empty());
        RowCells {
            barcode: text_in(layout.barcode),
            code: text_in(layout.code),
            name: text_in(layout.name),
            quantity: text_in(Some(layout.quantity)),
            unit: text_in(layout.unit),
            price: text_in(layout.price.map(|column| column.index)),
            sum: text_in(layout.sum.map(|column| column.index)),
            vat: text_in(layout.vat.map(|column| column.index)),
            expires: text_in(layout.expires),
        }
    }

    fn names_item(&self) -> bool {
        self.barcode.is_some() || self.code.is_some() || self.name.is_some()
    }

    fn is_charged(&self, decimals: DecimalMark) -> bool {
        self.price.is_some() && self.sum.is_some_and(|text| cell::money(text, decimals).is_ok_and(Money::is_positive))
    }
}

pub(super) fn parse_invoice(bytes: &[u8], currency: Option<&'static str>) -> Result<ParsedInvoice, ValidationError> {
    let file = to_temporary_file(bytes).map_err(|error| validation_error!("", "bad-sheet-unreadable", why = error))?;
    let headings = known_headings();
    let mut sheet = Sheet::read(file, &SheetOptions::default(), &|name| is_named(name, &headings))?;
    let mut layout = InvoiceLayout::detect(&sheet, currency)?;

    let mut rows = Vec::new();
    let mut row = Row::default();
    while sheet.next_row(&mut row)? {
        let parsed = parse_row(&mut layout, &row).map_err(|invalid| invalid.within(&row.number().to_string(), "."))?;
        rows.extend(parsed);
        check_count("lines", rows.len(), LINES_MAX)?;
    }
    require!(!rows.is_empty(), "", "bad-no-lines");
    Ok(ParsedInvoice { layout, rows })
}

fn to_temporary_file(bytes: &[u8]) -> std::io::Result<std::fs::File> {
    let mut file = tempfile::tempfile()?;
    file.write_all(bytes)?;
    file.rewind()?;
    Ok(file)
}

/// Returns `None` for totals, signatures, headings of groups, and goods that were not delivered.
fn parse_row(layout: &mut InvoiceLayout, row: &Row) -> Result<Option<InvoiceRow>, ValidationError> {
    let cells = RowCells::new(layout, row);
    if row.is_total() || is_column_numbering(row) || !cells.names_item() {
        return Ok(None);
    }

    let quantity = parse_cell("quantity", cells.quantity, |text| parse_quantity(text, layout.decimals))?;
    let Some(stated) = quantity else {
        require!(!cells.is_charged(layout.decimals), "quantity", "bad-empty");
        return Ok(None);
    };
    row.check_width()?;
    layout.require_currency(|index| row.cell(index))?;

    let line = parse_line(layout, &cells, stated)?;
    let barcodes = parse_cell("item", cells.barcode, cell::barcodes)?.unwrap_or_default();
    let code = parse_cell("item", cells.code, cell::code)?.unwrap_or_default();
    let unit = cells.unit.and_then(|text| cell::unit(text).ok());
    Ok(Some(InvoiceRow {
        barcode: barcodes.into_iter().next().unwrap_or_default(),
        code: code.into_owned(),
        number: row.number(),
        stated,
        weight_unit: unit.filter(|unit| unit.is_weight()),
        line,
    }))
}

/// The line gets a placeholder for its item, which is identified later.
fn parse_line(
    layout: &mut InvoiceLayout,
    cells: &RowCells<'_>,
    stated: StatedQuantity,
) -> Result<DocumentLine, ValidationError> {
    let quantity = stated.in_unit(stated.unit.unwrap_or_default())?;
    let mut line = DocumentLine::new("-", quantity);

    line.invoiced = parse_cell("amount", cells.sum, |text| cell::money(text, layout.decimals))?;
    line.price = match parse_cell("price", cells.price, |text| cell::price(text, layout.decimals)) {
        Ok(price) => price,
        // A price with four decimals cannot be stored, but it is not needed beside a sum.
        Err(_) if line.invoiced.is_some() => None,
        Err(invalid) => return Err(invalid),
    };
    line.vat = parse_vat(layout, cells.vat)?;
    line.expires = parse_cell("expires", cells.expires, |text| cell::date(text, layout.date_order))?;
    line.description = parse_cell("name", cells.name, cell::text)?.unwrap_or_default().into_owned();

    check_line(&line)?;
    Ok(line)
}

/// A bare "VAT" column that turns out to have amounts is ignored from then on.
fn parse_vat(layout: &mut InvoiceLayout, text: Option<&str>) -> Result<Option<VatRate>, ValidationError> {
    let rate = parse_cell("vat_rate", text, cell::vat);
    let is_amount = rate.is_err()
        && layout.may_have_vat_amounts()
        && text.is_some_and(|text| cell::money(text, layout.decimals).is_ok());
    if is_amount {
        layout.vat = None;
        return Ok(None);
    }
    rate
}

/// "1.200" in a file with decimal commas may be a weight or twelve hundred pieces.
fn parse_quantity(text: &str, decimals: DecimalMark) -> Result<StatedQuantity, ValidationError> {
    match cell::price(text, decimals) {
        Err(doubt) if doubt.key == "bad-cell-thousands" => Err(doubt),
        _ => cell::quantity(text, decimals),
    }
}

/// Parses a cell unless it is empty. An error names `field`.
fn parse_cell<'a, T>(
    field: &str,
    cell: Option<&'a str>,
    parse: impl Fn(&'a str) -> Result<T, ValidationError>,
) -> Result<Option<T>, ValidationError> {
    cell.map(parse).transpose().map_err(|invalid| invalid.within(field, "."))
}

/// Official forms have a row "1, 2, 3, …" below their headings.
fn is_column_numbering(row: &Row) -> bool {
    let filled = row.cells().filter(|text| !text.is_empty());
    row.filled_cells() > 3 && filled.zip(1..).all(|(text, number)| text.parse() == Ok(number))
}
