//! Reads the lines of a document from a table: a supplier's invoice, a count sheet, a list of opening stock.

use std::io::{Seek, Write};

use db::{Executor, QueryExt};
use domain::money::{Money, Price};
use domain::quantity::{Quantity, Unit};
use domain::stock::document::{DocumentLine, LINES_MAX, StockDocument, StockDocumentKind};
use domain::validation::{ValidationError, check_count};
use domain::vat::VatRate;
use domain::{require, validation_error};
use program::directory::read_business;
use program::taxes::read_tax_rules;
use sea_orm::DbErr;
use sheets::cell::{DateOrder, StatedQuantity};
use sheets::{DecimalMark, Row, Sheet, SheetOptions, cell, find_column, is_named};

use crate::catalogue::{self, ItemFinder};
use crate::rows::{unreadable, values};
use crate::rules::document::check_line;
use crate::{Stock, StockError};

/// Lines of "field: name | name", the best name first.
const COLUMNS: &str = include_str!("invoice-columns.txt");

/// Returns the headings that mean `field`. An empty `field` gives those of all fields.
fn aliases(field: &str) -> Vec<&'static str> {
    let names =
        COLUMNS.lines().filter_map(|line| line.split_once(": ")).filter(|(of, _)| field.is_empty() || *of == field);
    names.flat_map(|(_, names)| names.split(" | ")).collect()
}

/// A row as the file has it.
struct InvoiceRow {
    barcode: String,
    code: String,
    row: u64,
    stated: StatedQuantity,
    /// It comes from a column of units. Only weights count: "box" or "pc" there says nothing about the item's unit.
    weight_unit: Option<Unit>,
    line: DocumentLine,
}

impl InvoiceRow {
    /// The row's quantity for an item that is kept in `unit`.
    fn quantity_in(&self, unit: Unit) -> Result<Quantity, ValidationError> {
        let stated_unit = self.stated.unit.or(self.weight_unit.filter(|_| unit.is_weight()));
        let quantity = StatedQuantity { unit: stated_unit, ..self.stated }.in_unit(unit);
        quantity.map_err(|invalid| invalid.within("quantity", ".").within(&self.row.to_string(), "."))
    }

    /// The quantity in the unit that the row's price is for. Beside "500 g" stands the price of a kilogram.
    fn priced_quantity(&self, unit: Unit) -> Result<Quantity, ValidationError> {
        match self.stated.unit {
            Some(Unit::Gram) if unit != Unit::Gram => self.quantity_in(Unit::Kilogram),
            _ => Ok(self.line.quantity),
        }
    }
}

#[derive(Clone, Copy)]
struct MoneyColumn {
    index: usize,
    includes_vat: bool,
}

impl MoneyColumn {
    fn net(index: usize) -> MoneyColumn {
        MoneyColumn { index, includes_vat: false }
    }

    fn gross(index: usize) -> MoneyColumn {
        MoneyColumn { index, includes_vat: true }
    }
}

#[derive(Clone, Copy)]
struct VatColumn {
    index: usize,
    /// The heading says that the column has rates. Under a bare "VAT" there may be amounts.
    is_rate: bool,
}

/// Says which column of a file holds each field.
struct InvoiceLayout {
    barcode: Option<usize>,
    code: Option<usize>,
    name: Option<usize>,
    quantity: usize,
    unit: Option<usize>,
    price: Option<MoneyColumn>,
    sum: Option<MoneyColumn>,
    vat: Option<VatColumn>,
    expires: Option<usize>,
    currency_column: Option<usize>,
    /// The chain's currency is known once the business is set up.
    currency: Option<&'static str>,
    decimals: DecimalMark,
    date_order: DateOrder,
}

/// A bare "Sum" includes VAT if the price does, unless another column has the sum with VAT.
fn sum_column(
    sheet: &Sheet,
    gross: Option<usize>,
    price: Option<MoneyColumn>,
) -> Result<Option<MoneyColumn>, ValidationError> {
    let net = find_column(sheet.header(), &aliases("net_sum"))?;
    let bare = find_column(sheet.header(), &aliases("sum"))?;
    if let Some(index) = net {
        return Ok(Some(MoneyColumn::net(index)));
    }
    if bare != gross
        && let Some(index) = bare
    {
        let includes_vat = gross.is_none() && price.is_some_and(|price| price.includes_vat);
        return Ok(Some(MoneyColumn { index, includes_vat }));
    }
    Ok(gross.map(MoneyColumn::gross))
}

fn vat_column(sheet: &Sheet) -> Result<Option<VatColumn>, ValidationError> {
    let rate = find_column(sheet.header(), &aliases("vat_rate"))?;
    let bare = find_column(sheet.header(), &aliases("vat"))?;
    Ok(rate.or(bare).map(|index| VatColumn { index, is_rate: rate.is_some() }))
}

fn parse_cell<'a, T>(
    field: &str,
    cell: Option<&'a str>,
    parse: impl Fn(&'a str) -> Result<T, ValidationError>,
) -> Result<Option<T>, ValidationError> {
    cell.map(parse).transpose().map_err(|invalid| invalid.within(field, "."))
}

/// Official forms have a row "1, 2, 3, …" below their headings.
fn numbers_columns(row: &Row) -> bool {
    let filled = row.cells().filter(|text| !text.is_empty());
    row.filled_cells() > 3 && filled.zip(1..).all(|(text, number)| text.parse() == Ok(number))
}

impl InvoiceLayout {
    fn of(sheet: &Sheet, currency: Option<&'static str>) -> Result<InvoiceLayout, ValidationError> {
        let column = |field| find_column(sheet.header(), &aliases(field));
        let gross_price = column("gross_price")?;
        let gross_sum = column("gross_sum")?;
        let net_price = column("net_price")?;
        // "Price, incl. VAT" also passes for "price", since what follows a comma is taken for a remark.
        let bare_price = column("price")?.filter(|index| Some(*index) != gross_price);
        let price = net_price.or(bare_price).map(MoneyColumn::net).or(gross_price.map(MoneyColumn::gross));

        let layout = InvoiceLayout {
            barcode: column("barcode")?,
            code: column("code")?,
            name: column("name")?,
            quantity: column("quantity")?.ok_or_else(|| validation_error!("quantity", "bad-column-missing"))?,
            // Forms such as the УПД have two such columns, for the code and the symbol.
            unit: column("unit").unwrap_or_default(),
            price,
            sum: sum_column(sheet, gross_sum, price)?,
            vat: vat_column(sheet)?,
            expires: column("expires")?,
            currency_column: column("currency").unwrap_or_default(),
            currency,
            decimals: sheet.decimals(),
            date_order: sheet.date_order(),
        };
        require!(layout.barcode.or(layout.code).or(layout.name).is_some(), "item", "bad-column-missing");
        layout.require_currency(|at| &sheet.header()[at])?;
        Ok(layout)
    }

    /// Refuses a row, or the header, that mentions another currency where it has money.
    fn require_currency<'a>(&self, cell_at: impl Fn(usize) -> &'a str) -> Result<(), ValidationError> {
        let columns =
            [self.price.map(|column| column.index), self.sum.map(|column| column.index), self.currency_column];
        for index in columns.into_iter().flatten() {
            cell::require_currency(cell_at(index), self.currency).map_err(|invalid| invalid.within("price", "."))?;
        }
        Ok(())
    }

    /// Returns `None` for totals, signatures, headings of groups, and goods that were not delivered.
    fn read(&mut self, row: &Row) -> Result<Option<InvoiceRow>, ValidationError> {
        let text_in = |column: Option<usize>| column.map(|column| row.cell(column)).filter(|cell| !cell.is_empty());
        let price = text_in(self.price.map(|column| column.index));
        let sum = text_in(self.sum.map(|column| column.index));
        let names_item = text_in(self.barcode).or(text_in(self.code)).or(text_in(self.name)).is_some();
        if row.is_total() || numbers_columns(row) || !names_item {
            return Ok(None);
        }

        let decimals = self.decimals;
        let Some(stated) = parse_cell("quantity", text_in(Some(self.quantity)), |text| parse_quantity(text, decimals))?
        else {
            let is_charged =
                price.is_some() && sum.is_some_and(|text| cell::money(text, decimals).is_ok_and(Money::is_positive));
            require!(!is_charged, "quantity", "bad-empty");
            return Ok(None);
        };
        row.check_width()?;
        self.require_currency(|at| row.cell(at))?;

        let mut line = DocumentLine::new("-", stated.in_unit(stated.unit.unwrap_or_default())?);
        line.invoiced = parse_cell("amount", sum, |text| cell::money(text, decimals))?;
        let price = parse_cell("price", price, |text| cell::price(text, decimals));
        // A price with four decimals cannot be kept, but its sum says all.
        line.price = if line.invoiced.is_some() { price.unwrap_or_default() } else { price? };
        line.vat = self.read_vat(text_in(self.vat.map(|column| column.index)))?;
        line.expires = parse_cell("expires", text_in(self.expires), |text| cell::date(text, self.date_order))?;
        line.description = parse_cell("name", text_in(self.name), cell::text)?.unwrap_or_default().into_owned();
        check_line(&line)?;

        let barcode =
            parse_cell("item", text_in(self.barcode), cell::barcodes)?.into_iter().flatten().next().unwrap_or_default();
        Ok(Some(InvoiceRow {
            barcode,
            code: parse_cell("item", text_in(self.code), cell::code)?.unwrap_or_default().into_owned(),
            row: row.number(),
            stated,
            weight_unit: text_in(self.unit).and_then(|unit| cell::unit(unit).ok()).filter(|unit| unit.is_weight()),
            line,
        }))
    }

    fn may_have_vat_amounts(&self) -> bool {
        self.vat.is_some_and(|column| !column.is_rate)
    }

    /// A bare "VAT" column that turns out to have amounts is ignored from then on.
    fn read_vat(&mut self, text: Option<&str>) -> Result<Option<VatRate>, ValidationError> {
        let rate = parse_cell("vat_rate", text, cell::vat);
        let is_amount = rate.is_err()
            && self.may_have_vat_amounts()
            && text.is_some_and(|text| cell::money(text, self.decimals).is_ok());
        if is_amount {
            self.vat = None;
            return Ok(None);
        }
        rate
    }

    /// Whether what was read as the line's rate is the amount of VAT at the catalogue's rate.
    fn has_vat_amount(&self, line: &DocumentLine, own: VatRate) -> bool {
        if !self.may_have_vat_amounts() {
            return false;
        }
        let Some(hundredths) = line.vat.and_then(VatRate::hundredths) else { return false };

        let sum = line.invoiced.unwrap_or_else(|| line.amount());
        let is_close = |vat: Money| (vat.minor() - i64::from(hundredths)).abs() <= 1;
        line.vat != Some(own) && hundredths > 0 && (is_close(own.added_to(sum)) || is_close(own.contained_in(sum)))
    }

    /// Gives the line its sum without VAT, by the file's sum or price.
    fn make_net(&self, line: &mut DocumentLine) {
        let rate = line.vat.unwrap_or(VatRate::None);
        let by_price = line.price.map(|_| line.amount());
        let net = |sum: Money, column: Option<MoneyColumn>| match column {
            Some(MoneyColumn { includes_vat: true, .. }) => sum - rate.contained_in(sum),
            _ => sum,
        };

        // A bare "Total" beside a price without VAT may have the VAT in it.
        let is_gross = |sum: &Money| {
            by_price.is_some_and(|amount| amount != *sum && (amount + rate.added_to(amount) - *sum).minor().abs() <= 1)
        };
        let by_sum = line.invoiced.filter(|sum| !is_gross(sum)).map(|sum| net(sum, self.sum));
        line.invoiced = by_sum.or(by_price.map(|sum| net(sum, self.price)));
    }
}

/// "1.200" in a file with decimal commas may be a weight or twelve hundred pieces.
fn parse_quantity(text: &str, decimals: DecimalMark) -> Result<StatedQuantity, ValidationError> {
    match cell::price(text, decimals) {
        Err(doubt) if doubt.key == "bad-cell-thousands" => Err(doubt),
        _ => cell::quantity(text, decimals),
    }
}

struct ParsedInvoice {
    layout: InvoiceLayout,
    rows: Vec<InvoiceRow>,
}

fn to_temporary_file(bytes: &[u8]) -> std::io::Result<std::fs::File> {
    let mut file = tempfile::tempfile()?;
    file.write_all(bytes)?;
    file.rewind()?;
    Ok(file)
}

fn parse_invoice(bytes: &[u8], currency: Option<&'static str>) -> Result<ParsedInvoice, ValidationError> {
    let file = to_temporary_file(bytes).map_err(|error| validation_error!("", "bad-sheet-unreadable", why = error))?;
    let known = aliases("");
    let mut sheet = Sheet::read(file, &SheetOptions::default(), &|name| is_named(name, &known))?;
    let mut layout = InvoiceLayout::of(&sheet, currency)?;

    let mut rows = Vec::new();
    let mut row = Row::default();
    while sheet.next_row(&mut row)? {
        rows.extend(layout.read(&row).map_err(|invalid| invalid.within(&row.number().to_string(), "."))?);
        check_count("lines", rows.len(), LINES_MAX)?;
    }
    require!(!rows.is_empty(), "", "bad-no-lines");
    Ok(ParsedInvoice { layout, rows })
}

/// The barcode says most; then what this supplier's article meant before; then our own code, and the name.
/// Returns the pieces in one unit of the line.
async fn identify(
    db: &dyn Executor,
    finder: &ItemFinder<'_>,
    supplier: &str,
    row: &mut InvoiceRow,
) -> Result<Quantity, DbErr> {
    let line = &mut row.line;
    let names = [&row.code, &row.barcode, &line.description];
    line.article = names.into_iter().find(|name| !name.is_empty()).cloned().unwrap_or_default();

    let text = "SELECT item FROM stock_article WHERE supplier = $1 AND article = $2";
    let learned: String = db::sql(text, values![supplier, &line.article]).fetch_value(db).await?.unwrap_or_default();
    for name in [&row.barcode, &learned, &row.code, &line.description].into_iter().filter(|name| !name.is_empty()) {
        if let Some(found) = finder.find(name).await? {
            line.item = found.item;
            return Ok(found.each);
        }
    }

    // Somebody must say which item it is; the next invoice will know.
    line.item = line.article.chars().take(domain::item::CODE_CHARS_MAX).collect::<String>().trim_end().to_owned();
    Ok(Quantity::ONE)
}

/// The price of one unit, to a tenth of the minor unit.
fn unit_price(sum: Money, quantity: Quantity) -> Option<Price> {
    Price::from_decimal_exact(sum.to_decimal().checked_div(quantity.to_decimal())?.round_dp(3))
}

impl Stock {
    /// Replaces the lines of a draft by those of a CSV or Excel file.
    pub(crate) async fn read_lines(&self, document: &mut StockDocument, file: Vec<u8>) -> Result<(), StockError> {
        let currency = read_business(&self.database.reader).await?.currency().map(|currency| currency.code.as_str());
        let parsed = tokio::task::spawn_blocking(move || parse_invoice(&file, currency)).await;
        let ParsedInvoice { layout, mut rows } = parsed.map_err(unreadable)??;

        let reader = &self.database.reader;
        let finder = ItemFinder::new(reader, self.clock.now().date_naive()).await?;
        let mut packs = Vec::new();
        for row in &mut rows {
            packs.push(identify(reader, &finder, &document.party, row).await?);
        }

        let items = catalogue::items(reader, rows.iter().map(|row| row.line.item.as_str()).collect()).await?;
        let tax = read_tax_rules(reader, Some(&document.store)).await?;
        let own_rate = |line: &DocumentLine| items.get(&line.item).map(|item| catalogue::purchase_rate(item, &tax));
        let has_amounts =
            rows.iter().any(|row| own_rate(&row.line).is_some_and(|own| layout.has_vat_amount(&row.line, own)));
        let has_rates = layout.vat.is_some() && !has_amounts;

        let lines = rows.into_iter().zip(packs).map(|(row, pieces)| {
            // An item that nobody has named yet may be in any unit.
            let unit = items.get(&row.line.item).map(|item| item.unit);
            let unit = unit.or(row.stated.unit.map(Unit::on_labels)).unwrap_or_default();
            let quantity = row.quantity_in(unit)?;
            let mut line = DocumentLine { quantity: row.priced_quantity(unit)?, ..row.line };

            if !has_rates || line.vat.is_none() {
                line.vat = own_rate(&line);
            }
            layout.make_net(&mut line);
            line.quantity = pieces.times(quantity);
            let is_exact = line.price.is_some() && Some(line.amount()) == line.invoiced;
            if !is_exact && let Some(sum) = line.invoiced {
                line.price = unit_price(sum, line.quantity).or(line.price);
            }

            line.expected = document.kind.receives().then_some(line.quantity);
            if document.kind != StockDocumentKind::Delivery {
                line.invoiced = None;
            }
            Ok(line)
        });
        document.lines = lines.collect::<Result<_, ValidationError>>()?;
        document.is_scanned = false;
        Ok(())
    }
}
