//! Finds out from the headings of a table which column holds each field.

use domain::validation::ValidationError;
use domain::{require, validation_error};
use sheets::cell::DateOrder;
use sheets::{DecimalMark, Sheet, cell, find_column};

/// Each line is "field: heading | heading", with the best heading first.
const COLUMNS: &str = include_str!("columns.txt");

/// Says which column of a file holds each field.
pub(super) struct InvoiceLayout {
    pub(super) barcode: Option<usize>,
    pub(super) code: Option<usize>,
    pub(super) name: Option<usize>,
    pub(super) quantity: usize,
    pub(super) unit: Option<usize>,
    pub(super) price: Option<MoneyColumn>,
    pub(super) sum: Option<MoneyColumn>,
    pub(super) vat: Option<VatColumn>,
    pub(super) expires: Option<usize>,
    currency_column: Option<usize>,
    /// The chain's currency is known once the business is set up.
    currency: Option<&'static str>,
    pub(super) decimals: DecimalMark,
    pub(super) date_order: DateOrder,
}

#[derive(Clone, Copy)]
pub(super) struct MoneyColumn {
    pub(super) index: usize,
    pub(super) includes_vat: bool,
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
pub(super) struct VatColumn {
    pub(super) index: usize,
    /// The heading says that the column has rates. Under a bare "VAT" there may be amounts.
    pub(super) is_rate: bool,
}

impl InvoiceLayout {
    pub(super) fn detect(sheet: &Sheet, currency: Option<&'static str>) -> Result<InvoiceLayout, ValidationError> {
        let gross_price = column(sheet, "gross_price")?;
        let gross_sum = column(sheet, "gross_sum")?;
        let price = price_column(sheet, gross_price)?;

        let layout = InvoiceLayout {
            barcode: column(sheet, "barcode")?,
            code: column(sheet, "code")?,
            name: column(sheet, "name")?,
            quantity: column(sheet, "quantity")?.ok_or_else(|| validation_error!("quantity", "bad-column-missing"))?,
            // Forms such as the УПД have two such columns, for the code and the symbol.
            unit: column(sheet, "unit").unwrap_or_default(),
            price,
            sum: sum_column(sheet, gross_sum, price)?,
            vat: vat_column(sheet)?,
            expires: column(sheet, "expires")?,
            currency_column: column(sheet, "currency").unwrap_or_default(),
            currency,
            decimals: sheet.decimals(),
            date_order: sheet.date_order(),
        };
        require!(layout.barcode.or(layout.code).or(layout.name).is_some(), "item", "bad-column-missing");
        layout.require_currency(|index| &sheet.header()[index])?;
        Ok(layout)
    }

    pub(super) fn may_have_vat_amounts(&self) -> bool {
        self.vat.is_some_and(|column| !column.is_rate)
    }

    /// Refuses a row, or the header, that mentions another currency where it has money.
    pub(super) fn require_currency<'a>(&self, cell_at: impl Fn(usize) -> &'a str) -> Result<(), ValidationError> {
        let columns =
            [self.price.map(|column| column.index), self.sum.map(|column| column.index), self.currency_column];
        for index in columns.into_iter().flatten() {
            cell::require_currency(cell_at(index), self.currency).map_err(|invalid| invalid.within("price", "."))?;
        }
        Ok(())
    }
}

/// Returns the headings of all fields, by which the header row is recognised.
pub(super) fn known_headings() -> Vec<&'static str> {
    let fields = COLUMNS.lines().filter_map(|line| line.split_once(": "));
    fields.flat_map(|(_, headings)| headings.split(" | ")).collect()
}

/// Returns the index of the column whose heading means `field`.
fn column(sheet: &Sheet, field: &str) -> Result<Option<usize>, ValidationError> {
    let mut aliases = Vec::new();
    for line in COLUMNS.lines() {
        if let Some((name, headings)) = line.split_once(": ")
            && name == field
        {
            aliases.extend(headings.split(" | "));
        }
    }
    find_column(sheet.header(), &aliases)
}

/// Prefers a price without VAT, and takes a bare "Price" for one.
fn price_column(sheet: &Sheet, gross: Option<usize>) -> Result<Option<MoneyColumn>, ValidationError> {
    let net = column(sheet, "net_price")?;
    // "Price, incl. VAT" also passes for "price", since what follows a comma is taken for a remark.
    let bare = column(sheet, "price")?.filter(|index| Some(*index) != gross);
    match net.or(bare) {
        Some(index) => Ok(Some(MoneyColumn::net(index))),
        None => Ok(gross.map(MoneyColumn::gross)),
    }
}

/// A bare "Sum" includes VAT if the price does, unless another column has the sum with VAT.
fn sum_column(
    sheet: &Sheet,
    gross: Option<usize>,
    price: Option<MoneyColumn>,
) -> Result<Option<MoneyColumn>, ValidationError> {
    let net = column(sheet, "net_sum")?;
    let bare = column(sheet, "sum")?;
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
    let rate = column(sheet, "vat_rate")?;
    let bare = column(sheet, "vat")?;
    Ok(rate.or(bare).map(|index| VatColumn { index, is_rate: rate.is_some() }))
}
