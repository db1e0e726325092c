//! Reads the lines of a document from a table: a supplier's invoice, a count sheet, a list of opening stock.

use std::io::{Seek, Write};

use domain::money::{Money, Price};
use domain::quantity::Quantity;
use domain::stock::document::{Document, Kind, LINES_MAX, Line};
use domain::validation::{Mistake, check_count};
use domain::vat::VatRate;
use domain::{mistake, require};
use sea_orm::{ConnectionTrait, DbErr};
use sheets::{Options, Row, Sheet, cell, find_column, is_named};

use crate::catalogue::{self, Finder};
use crate::rows::{self, values};
use crate::{Error, Stock};

/// Lines of "field: name | name", the best name first.
const COLUMNS: &str = include_str!("invoice-columns.txt");

fn aliases(field: &str) -> Vec<&'static str> {
    let names =
        COLUMNS.lines().filter_map(|line| line.split_once(": ")).filter(|(of, _)| field.is_empty() || *of == field);
    names.flat_map(|(_, names)| names.split(" | ")).collect()
}

/// A row as the file has it.
struct Given {
    barcode: String,
    code: String,
    line: Line,
    /// The price and the sum have VAT in them.
    is_gross: bool,
}

fn read(bytes: &[u8]) -> Result<Vec<Given>, Mistake> {
    let spool = || {
        let mut file = tempfile::tempfile()?;
        file.write_all(bytes)?;
        file.rewind().map(|()| file)
    };
    let file = spool().map_err(|error| mistake!("", "bad-sheet-unreadable", why = error))?;
    let known = aliases("");
    let mut sheet = Sheet::read(file, &Options::default(), &|name| is_named(name, &known))?;
    let header = sheet.header().to_vec();
    let column = |field| find_column(&header, &aliases(field));
    // "Price, incl. VAT" also passes for "price", since what follows a comma is taken for a remark.
    let net = |net, gross| Ok::<_, Mistake>((column(net)?.filter(|at| Ok(Some(*at)) != column(gross)), column(gross)?));
    let ((price, gross_price), (sum, gross_sum)) = (net("price", "gross_price")?, net("sum", "gross_sum")?);
    let is_gross = price.or(sum).is_none() && gross_price.or(gross_sum).is_some();
    let (price, sum) = if is_gross { (gross_price, gross_sum) } else { (price, sum) };
    let [barcode, code, name, vat, expires] = ["barcode", "code", "name", "vat", "expires"].map(column);
    let (barcode, code, name, vat, expires) = (barcode?, code?, name?, vat?, expires?);
    let quantity = column("quantity")?.ok_or_else(|| mistake!("quantity", "bad-column-missing"))?;
    require!(barcode.or(code).or(name).is_some(), "item", "bad-column-missing");
    let (mut all, mut row, decimals, order) = (Vec::new(), Row::default(), sheet.decimals(), sheet.date_order());
    while sheet.next_row(&mut row)? {
        let at = |column: Option<usize>| column.map(|column| row.cell(column)).filter(|cell| !cell.is_empty());
        let is_numbering =
            row.filled() > 3 && row.cells().filter(|it| !it.is_empty()).zip(1..).all(|(it, n)| it.parse() == Ok(n));
        // Totals, signatures and headings of groups.
        if row.is_total()
            || is_numbering
            || at(barcode).or(at(code)).or(at(name)).is_none()
            || at(Some(quantity)).is_none()
        {
            continue;
        }
        let given = || {
            row.check_width()?;
            let within = |field: &'static str| move |mistake: Mistake| mistake.within(field, ".");
            let mut line = Line::new("-", cell::weight(row.cell(quantity), decimals).map_err(within("quantity"))?);
            line.invoiced = at(sum).map(|it| cell::money(it, decimals)).transpose().map_err(within("amount"))?;
            let price = at(price).map(|it| cell::price(it, decimals)).transpose();
            // A price with four decimals cannot be kept, but its sum says all.
            line.price =
                if line.invoiced.is_some() { price.unwrap_or_default() } else { price.map_err(within("price"))? };
            line.vat = at(vat).map(cell::vat).transpose().map_err(within("vat"))?;
            line.expires = at(expires).map(|it| cell::date(it, order)).transpose().map_err(within("expires"))?;
            line.description =
                at(name).map(cell::text).transpose().map_err(within("name"))?.unwrap_or_default().into_owned();
            line.check()?;
            let barcode = at(barcode).map(cell::barcodes).transpose().map_err(within("item"))?.unwrap_or_default();
            let code = at(code).map(cell::code).transpose().map_err(within("item"))?.unwrap_or_default().into_owned();
            Ok(Given { barcode: barcode.into_iter().next().unwrap_or_default(), code, line, is_gross })
        };
        all.push(given().map_err(|mistake: Mistake| mistake.within(&row.number().to_string(), "."))?);
        check_count("lines", all.len(), LINES_MAX)?;
    }
    require!(!all.is_empty(), "", "bad-no-lines");
    Ok(all)
}

/// The barcode says most; then what this supplier's article meant before; then our own code, and the name.
async fn identify(
    db: &impl ConnectionTrait,
    finder: &Finder<'_, impl ConnectionTrait>,
    supplier: &str,
    given: &mut Given,
) -> Result<(), DbErr> {
    let line = &mut given.line;
    let names = [&given.code, &given.barcode, &line.description];
    line.article = names.into_iter().find(|name| !name.is_empty()).cloned().unwrap_or_default();
    let text = "SELECT item FROM stock_article WHERE supplier = ? AND article = ?";
    let learned = rows::one::<String>(db, text, values![supplier, &line.article]).await?.unwrap_or_default();
    for name in [&given.barcode, &learned, &given.code, &line.description].into_iter().filter(|name| !name.is_empty()) {
        if let Some(meant) = finder.find(name).await? {
            if meant.each != Quantity::ONE {
                line.invoiced = line.invoiced.or(line.price.map(|_| line.amount()));
                (line.quantity, line.price) = (meant.each.times(line.quantity), None);
            }
            line.item = meant.item;
            return Ok(());
        }
    }
    // Somebody must say which item it is; the next invoice will know.
    line.item = line.article.chars().take(domain::item::CODE_CHARS_MAX).collect::<String>().trim_end().to_owned();
    Ok(())
}

/// The price of one unit, to a tenth of the minor unit.
fn unit_price(sum: Money, quantity: Quantity) -> Option<Price> {
    Price::from_decimal_exact(sum.to_decimal().checked_div(quantity.to_decimal())?.round_dp(3))
}

impl Stock {
    /// Replaces the lines of a draft by those of a CSV or Excel file.
    pub(crate) async fn read_lines(&self, document: &mut Document, file: Vec<u8>) -> Result<(), Error> {
        let read = tokio::task::spawn_blocking(move || read(&file)).await;
        let (mut all, reader) = (read.map_err(rows::unreadable)??, &self.database.reader);
        let finder = Finder::new(reader, self.clock.now().date_naive()).await?;
        for given in &mut all {
            identify(reader, &finder, &document.party, given).await?;
        }
        let items = catalogue::items(reader, all.iter().map(|given| given.line.item.as_str()).collect()).await?;
        let lines = all.into_iter().map(|Given { mut line, is_gross, .. }| {
            line.vat = line.vat.or(items.get(&line.item).map(|item| item.vat));
            if is_gross && let Some(gross) = line.invoiced.or(line.price.map(|_| line.amount())) {
                (line.invoiced, line.price) =
                    (Some(gross - line.vat.unwrap_or(VatRate::None).contained_in(gross)), None);
            }
            line.price = line.invoiced.and_then(|sum| unit_price(sum, line.quantity)).or(line.price);
            line.expected = Some(line.quantity).filter(|_| document.kind.receives());
            if document.kind != Kind::Delivery {
                line.invoiced = None;
            }
            line
        });
        (document.lines, document.is_scanned) = (lines.collect(), false);
        Ok(())
    }
}
