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
use crate::rows::{self, values};
use crate::rules::document::check_line;
use crate::{Stock, StockError};

/// Lines of "field: name | name", the best name first.
const COLUMNS: &str = include_str!("invoice-columns.txt");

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
    /// From a column of units. Only weights count: "box" or "pc" there says nothing about the item's unit.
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

impl InvoiceLayout {
    fn of(sheet: &Sheet, currency: Option<&'static str>) -> Result<InvoiceLayout, ValidationError> {
        let column = |field| find_column(sheet.header(), &aliases(field));
        let net = |index| MoneyColumn { index, includes_vat: false };
        let gross = |index| MoneyColumn { index, includes_vat: true };
        // "Price, incl. VAT" also passes for "price", since what follows a comma is taken for a remark.
        let bare =
            |field, gross_index: Option<usize>| column(field).map(|found| found.filter(|_| found != gross_index));
        let gross_price = column("gross_price")?;
        let gross_sum = column("gross_sum")?;
        let price = column("net_price")?.or(bare("price", gross_price)?).map(net).or(gross_price.map(gross));
        let includes_vat = gross_sum.is_none() && price.is_some_and(|price| price.includes_vat);
        let layout = InvoiceLayout {
            barcode: column("barcode")?,
            code: column("code")?,
            name: column("name")?,
            quantity: column("quantity")?.ok_or_else(|| validation_error!("quantity", "bad-column-missing"))?,
            // Forms such as the УПД have two such columns, for the code and the symbol.
            unit: column("unit").unwrap_or_default(),
            price,
            sum: column("net_sum")?
                .map(net)
                .or(bare("sum", gross_sum)?.map(|index| MoneyColumn { index, includes_vat }))
                .or(gross_sum.map(gross)),
            vat: column("vat_rate")?
                .map(|index| VatColumn { index, is_rate: true })
                .or(column("vat")?.map(|index| VatColumn { index, is_rate: false })),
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
        let checked =
            columns.into_iter().flatten().try_for_each(|at| cell::require_currency(cell_at(at), self.currency));
        checked.map_err(|invalid| invalid.within("price", "."))
    }

    /// `None` for totals, signatures, headings of groups, and goods that were not delivered.
    fn read(&mut self, row: &Row) -> Result<Option<InvoiceRow>, ValidationError> {
        fn read<'a, T>(
            field: &str,
            cell: Option<&'a str>,
            by: impl Fn(&'a str) -> Result<T, ValidationError>,
        ) -> Result<Option<T>, ValidationError> {
            cell.map(by).transpose().map_err(|invalid| invalid.within(field, "."))
        }
        let at = |column: Option<usize>| column.map(|column| row.cell(column)).filter(|cell| !cell.is_empty());
        let price = at(self.price.map(|column| column.index));
        let sum = at(self.sum.map(|column| column.index));
        let vat = at(self.vat.map(|column| column.index));
        let numbers_columns = row.filled_cells() > 3
            && row.cells().filter(|text| !text.is_empty()).zip(1..).all(|(text, n)| text.parse() == Ok(n));
        if row.is_total() || numbers_columns || at(self.barcode).or(at(self.code)).or(at(self.name)).is_none() {
            return Ok(None);
        }
        let decimals = self.decimals;
        let Some(stated) = read("quantity", at(Some(self.quantity)), |text| quantity(text, decimals))? else {
            let is_charged =
                price.is_some() && sum.is_some_and(|text| cell::money(text, decimals).is_ok_and(Money::is_positive));
            require!(!is_charged, "quantity", "bad-empty");
            return Ok(None);
        };
        row.check_width()?;
        self.require_currency(|at| row.cell(at))?;
        let mut line = DocumentLine::new("-", stated.in_unit(stated.unit.unwrap_or_default())?);
        line.invoiced = read("amount", sum, |text| cell::money(text, decimals))?;
        let price = read("price", price, |text| cell::price(text, decimals));
        // A price with four decimals cannot be kept, but its sum says all.
        line.price = if line.invoiced.is_some() { price.unwrap_or_default() } else { price? };
        match read("vat_rate", vat, cell::vat) {
            Err(_)
                if matches!(self.vat, Some(VatColumn { is_rate: false, .. }))
                    && vat.is_some_and(|text| cell::money(text, decimals).is_ok()) =>
            {
                self.vat = None
            }
            rate => line.vat = rate?,
        }
        line.expires = read("expires", at(self.expires), |text| cell::date(text, self.date_order))?;
        line.description = read("name", at(self.name), cell::text)?.unwrap_or_default().into_owned();
        check_line(&line)?;
        let barcode = read("item", at(self.barcode), cell::barcodes)?.into_iter().flatten().next().unwrap_or_default();
        Ok(Some(InvoiceRow {
            barcode,
            code: read("item", at(self.code), cell::code)?.unwrap_or_default().into_owned(),
            row: row.number(),
            stated,
            weight_unit: at(self.unit).and_then(|unit| cell::unit(unit).ok()).filter(|unit| unit.is_weight()),
            line,
        }))
    }

    /// Whether what was read as the line's rate is the amount of VAT at the catalogue's rate.
    fn has_vat_amount(&self, line: &DocumentLine, own: VatRate) -> bool {
        let (Some(VatColumn { is_rate: false, .. }), Some(hundredths)) =
            (self.vat, line.vat.and_then(VatRate::hundredths))
        else {
            return false;
        };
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
fn quantity(text: &str, decimals: DecimalMark) -> Result<StatedQuantity, ValidationError> {
    match cell::price(text, decimals) {
        Err(doubt) if doubt.key == "bad-cell-thousands" => Err(doubt),
        _ => cell::quantity(text, decimals),
    }
}

fn read(bytes: &[u8], currency: Option<&'static str>) -> Result<(InvoiceLayout, Vec<InvoiceRow>), ValidationError> {
    let spool = || {
        let mut file = tempfile::tempfile()?;
        file.write_all(bytes)?;
        file.rewind().map(|()| file)
    };
    let file = spool().map_err(|error| validation_error!("", "bad-sheet-unreadable", why = error))?;
    let known = aliases("");
    let mut sheet = Sheet::read(file, &SheetOptions::default(), &|name| is_named(name, &known))?;
    let mut layout = InvoiceLayout::of(&sheet, currency)?;
    let mut all = Vec::new();
    let mut row = Row::default();
    while sheet.next_row(&mut row)? {
        all.extend(layout.read(&row).map_err(|invalid| invalid.within(&row.number().to_string(), "."))?);
        check_count("lines", all.len(), LINES_MAX)?;
    }
    require!(!all.is_empty(), "", "bad-no-lines");
    Ok((layout, all))
}

/// The barcode says most; then what this supplier's article meant before; then our own code, and the name.
/// Returns the pieces in one unit of the line.
async fn identify(
    db: &dyn Executor,
    finder: &ItemFinder<'_>,
    supplier: &str,
    given: &mut InvoiceRow,
) -> Result<Quantity, DbErr> {
    let line = &mut given.line;
    let names = [&given.code, &given.barcode, &line.description];
    line.article = names.into_iter().find(|name| !name.is_empty()).cloned().unwrap_or_default();
    let text = "SELECT item FROM stock_article WHERE supplier = $1 AND article = $2";
    let learned: String = db::sql(text, values![supplier, &line.article]).fetch_value(db).await?.unwrap_or_default();
    for name in [&given.barcode, &learned, &given.code, &line.description].into_iter().filter(|name| !name.is_empty()) {
        if let Some(meant) = finder.find(name).await? {
            line.item = meant.item;
            return Ok(meant.each);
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
        let read = tokio::task::spawn_blocking(move || read(&file, currency)).await;
        let (layout, mut all) = read.map_err(rows::unreadable)??;
        let reader = &self.database.reader;
        let finder = ItemFinder::new(reader, self.clock.now().date_naive()).await?;
        let mut packs = Vec::new();
        for given in &mut all {
            packs.push(identify(reader, &finder, &document.party, given).await?);
        }
        let items = catalogue::items(reader, all.iter().map(|given| given.line.item.as_str()).collect()).await?;
        let tax = read_tax_rules(reader, Some(&document.store)).await?;
        let own_rate = |line: &DocumentLine| items.get(&line.item).map(|item| catalogue::purchase_rate(item, &tax));
        let has_amounts =
            all.iter().any(|row| own_rate(&row.line).is_some_and(|own| layout.has_vat_amount(&row.line, own)));
        let lines = all.into_iter().zip(packs).map(|(given, pieces)| {
            // An item that nobody has named yet may be in any unit.
            let unit = items.get(&given.line.item).map(|item| item.unit);
            let unit = unit.or(given.stated.unit.map(Unit::on_labels)).unwrap_or_default();
            let quantity = given.quantity_in(unit)?;
            let mut line = DocumentLine { quantity: given.priced_quantity(unit)?, ..given.line };
            line.vat = line.vat.filter(|_| layout.vat.is_some() && !has_amounts).or(own_rate(&line));
            layout.make_net(&mut line);
            line.quantity = pieces.times(quantity);
            let is_exact = line.price.is_some() && Some(line.amount()) == line.invoiced;
            line.price =
                line.invoiced.filter(|_| !is_exact).and_then(|sum| unit_price(sum, line.quantity)).or(line.price);
            line.expected = Some(line.quantity).filter(|_| document.kind.receives());
            line.invoiced = line.invoiced.filter(|_| document.kind == StockDocumentKind::Delivery);
            Ok(line)
        });
        (document.lines, document.is_scanned) = (lines.collect::<Result<_, ValidationError>>()?, false);
        Ok(())
    }
}
