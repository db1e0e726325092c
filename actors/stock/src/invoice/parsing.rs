//! Parses the rows of a table as the file has them. It blocks, and does not know the catalogue.

mod goods;

use chrono::NaiveDate;
use domain::limits::{AMOUNT_MAX, QUANTITY_MAX};
use domain::money::Money;
use domain::quantity::Unit;
use domain::require;
use domain::rounding::to_money;
use domain::stock::document::{LINES_MAX, StockDocumentKind};
use domain::validation::{ValidationError, check_count};
use domain::vat::VatRate;
use imports::{ImportColumns, ImportQuestion, ImportReport, ImportTable, heading_key, matches_pattern};
use rust_decimal::Decimal;
use sheets::cell::{DateOrder, StatedQuantity};
use sheets::{DecimalMark, Row, SheetSource, cell, excerpt};

use super::doubts::{MONEY_FIELDS, is_blank, settle_columns};
use super::footer::{self, FooterKind, FooterRow};
use super::units::{CaseSize, CountedIn};

/// Rows of totals, tax and signatures beyond this many are not looked at.
const FOOTER_ROWS_MAX: usize = 10_000;
/// The figures of this many ignored columns are kept, in case one of them explains a difference in the totals.
const IGNORED_COLUMNS_MAX: usize = 6;
/// Web shops write these in place of a quantity for goods whose stock they do not count.
const NOT_COUNTED: [&str; 3] = ["instock", "outofstock", "unlimited"];
const DISCOUNTED_PRICES: &str = "*after disc* | discounted* | *со скидкой* | *с учетом скидки* | *зі знижкою*";
const FREE_OF_CHARGE: [&str; 4] = ["FOC", "F.O.C.", "Free", "FREE"];

#[derive(Default)]
pub(super) struct ParsedPaper {
    pub(super) rows: Vec<PaperRow>,
    pub(super) footer: Vec<FooterRow>,
    pub(super) reference: Option<String>,
    pub(super) says_vat_included: bool,
}

pub(super) struct IgnoredFigure {
    pub(super) column: usize,
    pub(super) value: Decimal,
}

/// A row of goods. Prices have as many decimals as the supplier gave them.
#[derive(Default)]
pub(super) struct PaperRow {
    pub(super) number: u64,
    pub(super) barcode: String,
    pub(super) codes: Vec<String>,
    pub(super) name: String,
    pub(super) place: String,
    pub(super) quantity: Decimal,
    /// It is the unit that stands in the cell of the quantity.
    pub(super) stated_unit: Option<Unit>,
    /// It comes from a column of units, where only a weight says something about the item's unit.
    pub(super) weight_unit: Option<Unit>,
    pub(super) has_unit: bool,
    /// The column of units says "pcs" or the like.
    pub(super) is_in_pieces: bool,
    /// These came on top of `quantity`, and are not charged.
    pub(super) free: Decimal,
    /// It stands in a column of its own, beside a `quantity` that may or may not include it.
    pub(super) cases: Decimal,
    /// The goods of the row weigh this much together.
    pub(super) weight: Option<StatedQuantity>,
    pub(super) is_priced_by_weight: bool,
    pub(super) counted_in: Option<CountedIn>,
    pub(super) case_size: Option<CaseSize>,
    pub(super) price: Option<Decimal>,
    pub(super) net_price: Option<Decimal>,
    pub(super) gross_price: Option<Decimal>,
    pub(super) case_price: Option<Decimal>,
    pub(super) sum: Option<Money>,
    pub(super) net_sum: Option<Money>,
    pub(super) gross_sum: Option<Money>,
    pub(super) discount_percent: Option<Decimal>,
    pub(super) discount_amount: Option<Money>,
    /// Under a bare "Discount" or "VAT" there may be a percentage or an amount.
    pub(super) bare_discount: Option<Decimal>,
    pub(super) bare_vat: Option<Decimal>,
    pub(super) vat_rate: Option<VatRate>,
    pub(super) vat_amount: Option<Money>,
    pub(super) expires: Option<NaiveDate>,
    /// All rows of a file list the same columns.
    pub(super) ignored: Vec<IgnoredFigure>,
}

impl PaperRow {
    /// Returns what the supplier calls the item.
    pub(super) fn article(&self) -> &str {
        self.codes.iter().chain([&self.barcode, &self.name]).find(|it| !it.is_empty()).map_or("", String::as_str)
    }

    /// Names the row in a note, by its number and its goods.
    pub(super) fn title(&self) -> String {
        format!("{}: {}", self.number, excerpt(if self.name.is_empty() { self.article() } else { &self.name }))
    }

    pub(super) fn any_price(&self) -> Option<Decimal> {
        self.net_price.or(self.price).or(self.gross_price).or(self.case_price)
    }

    pub(super) fn any_sum(&self) -> Option<Money> {
        self.net_sum.or(self.sum).or(self.gross_sum)
    }
}

struct RowParser {
    columns: ImportColumns,
    decimals: DecimalMark,
    date_order: DateOrder,
    is_workbook: bool,
    currency: Option<&'static str>,
    is_count: bool,
    /// The heading of the prices says that the discount is already in them.
    is_price_discounted: bool,
    ignored_columns: Vec<usize>,
}

pub(super) fn parse_paper(
    mut table: ImportTable,
    kind: StockDocumentKind,
    currency: Option<&'static str>,
    report: &mut ImportReport,
) -> Result<ParsedPaper, ValidationError> {
    settle_columns(&table, kind, report)?;
    let mut paper = ParsedPaper::default();
    if report.has_open_questions() {
        return Ok(paper);
    }
    let mut ignored_columns = report.columns.free_with_numbers(&table.first_rows);
    ignored_columns.retain(|at| kind.has_supplier() && !report.columns.all[*at].is_known);
    ignored_columns.truncate(IGNORED_COLUMNS_MAX);
    let price_column = MONEY_FIELDS[3..].iter().find_map(|field| report.columns.of(field));
    let price_column = report.columns.of("net_price").or(price_column).map(|at| &report.columns.all[at].name);
    let sheet = &mut table.sheet;
    let parser = RowParser {
        columns: report.columns.clone(),
        decimals: sheet.decimals(),
        date_order: sheet.date_order(),
        is_workbook: matches!(sheet.source(), SheetSource::Workbook { .. }),
        currency,
        is_count: kind == StockDocumentKind::Count,
        is_price_discounted: price_column.is_some_and(|name| matches_pattern(&heading_key(name), DISCOUNTED_PRICES)),
        ignored_columns,
    };
    parser.require_currency(|at| &sheet.full_header()[at])?;
    paper.reference = footer::reference(sheet.rows_above());
    if let Some(title) = footer::credit_title(sheet.rows_above()).filter(|_| kind == StockDocumentKind::Delivery) {
        let text = report.kind.phrase(|words| words.text("import-ask-credit", &[("title", title.clone())]));
        report.ask(ImportQuestion::new("credit", text).choice("delivery", report.kind.text("import-is-delivery")));
    }
    paper.says_vat_included = sheet.rows_above().iter().any(footer::says_prices_include_vat);

    let mut row = Row::default();
    let mut last_used = 0;
    while sheet.next_row(&mut row)? {
        let is_below_total =
            paper.footer.last().is_some_and(|it| it.number == last_used && it.kind != FooterKind::Discount);
        match parser.parse(&row, is_below_total) {
            Ok(ParsedRow::Goods(goods)) => paper.rows.push(*goods),
            Ok(ParsedRow::Footer(entry)) if paper.footer.len() < FOOTER_ROWS_MAX => paper.footer.push(entry),
            Ok(ParsedRow::Skipped(name)) if !is_below_total => {
                report.note("no-quantity", "", format_args!("{}: {name}", row.number()));
                continue;
            }
            Ok(ParsedRow::Nameless(quantity)) if !is_below_total => {
                report.warn("no-item", "", format_args!("{}: {quantity}", row.number()));
                continue;
            }
            Ok(_) => {
                paper.says_vat_included |= footer::says_prices_include_vat(&row);
                continue;
            }
            Err(invalid) => report.refuse(row.number(), invalid),
        }
        last_used = row.number();
        report.rows = paper.rows.len() as u64 + report.bad_rows;
        check_count("lines", paper.rows.len() + usize::try_from(report.bad_rows).unwrap_or(0), LINES_MAX)?;
    }
    require!(report.rows > 0, "", "bad-no-lines");
    report.hide_rows_after(last_used);
    Ok(paper)
}

enum ParsedRow {
    Goods(Box<PaperRow>),
    Footer(FooterRow),
    /// It names goods or a group, and has no quantity.
    Skipped(String),
    /// It has this quantity and names no goods.
    Nameless(Decimal),
    Text,
}

fn is_not_counted(text: &str) -> bool {
    text.starts_with(char::is_alphabetic) && NOT_COUNTED.contains(&sheets::key(text).as_str())
}

impl RowParser {
    fn text<'a>(&self, row: &'a Row, field: &str) -> Option<&'a str> {
        self.columns.of(field).map(|at| row.cell(at)).filter(|text| !is_blank(text))
    }

    /// Parses the field's cell unless it is empty. An error names the field.
    fn value<'a, T>(
        &self,
        row: &'a Row,
        field: &str,
        parse: impl Fn(&'a str) -> Result<T, ValidationError>,
    ) -> Result<Option<T>, ValidationError> {
        self.text(row, field).map(parse).transpose().map_err(|invalid| invalid.within(field, "."))
    }

    fn require_currency<'a>(&self, cell_at: impl Fn(usize) -> &'a str) -> Result<(), ValidationError> {
        for at in MONEY_FIELDS.iter().chain(&["currency"]).filter_map(|field| self.columns.of(field)) {
            cell::require_currency(cell_at(at), self.currency).map_err(|invalid| invalid.within("price", "."))?;
        }
        Ok(())
    }

    fn figure(&self, text: &str) -> Result<Decimal, ValidationError> {
        if FREE_OF_CHARGE.contains(&text) {
            return Ok(Decimal::ZERO);
        }
        // Accountants write kopecks after a hyphen or an equals sign: 1200-50.
        let parts = text.rsplit_once(['-', '=']).filter(|(whole, cents)| !whole.is_empty() && cents.len() == 2);
        let plain = parts.map(|(whole, cents)| format!("{whole}.{cents}"));
        let figure = cell::figure(plain.as_deref().unwrap_or(text), self.decimals)?;
        require!(figure.abs() <= AMOUNT_MAX.to_decimal(), "", "bad-amount", given = excerpt(text));
        Ok(figure)
    }

    /// A typed sum such as 1.250 may be in thousands, while a computed cell may have any number of decimals.
    fn money(&self, text: &str) -> Result<Money, ValidationError> {
        match cell::money(text, self.decimals) {
            Err(doubt) if doubt.key == "bad-cell-thousands" && !self.is_workbook => Err(doubt),
            _ => self.figure(text).map(to_money),
        }
    }

    /// "1.200" in a file with decimal commas may be a weight or twelve hundred pieces.
    fn quantity(&self, text: &str) -> Result<StatedQuantity, ValidationError> {
        let stated = match cell::price(text, self.decimals) {
            Err(doubt) if doubt.key == "bad-cell-thousands" => Err(doubt),
            _ => cell::quantity(text, self.decimals),
        }?;
        let max = QUANTITY_MAX;
        require!(stated.amount.abs() <= max.to_decimal(), "", "bad-range", given = stated.amount, min = 0, max = max);
        Ok(stated)
    }

    fn has_figure(&self, row: &Row, fields: &[&str]) -> bool {
        fields.iter().any(|field| self.text(row, field).is_some_and(|text| self.figure(text).is_ok()))
    }

    fn item_texts<'a>(&'a self, row: &'a Row) -> impl Iterator<Item = &'a str> {
        let columns = ["name", "code", "barcode"].into_iter().flat_map(|field| self.columns.all_of(field));
        columns.map(|at| row.cell(at)).filter(|text| !is_blank(text))
    }

    fn parse(&self, row: &Row, is_below_total: bool) -> Result<ParsedRow, ValidationError> {
        let (sum_fields, price_fields) = MONEY_FIELDS.split_at(3);
        let item_text = self.item_texts(row).next();
        let quantity = self.text(row, "quantity").or(self.text(row, "cases"));
        let quantity = quantity.filter(|text| !self.is_count || !is_not_counted(text));
        let amount = quantity.and_then(|text| self.quantity(text).ok()).map(|stated| stated.amount);
        let has_price = self.has_figure(row, price_fields);
        let has_money = has_price || self.has_figure(row, sum_fields);

        let is_priced_goods = has_price && item_text.is_some() && amount.is_some();
        if let Some(entry) = self.footer_row(row, amount).filter(|it| {
            // A count has no charges or discounts, and "Total" in another column than the goods' may be their brand.
            if self.is_count {
                let is_label = |text: &str| FooterKind::of(text) == Some(FooterKind::Total);
                let is_labelled = !is_priced_goods && self.item_texts(row).all(is_label);
                return it.kind == FooterKind::Total && (row.is_total() || is_labelled);
            }
            let is_credit = it.kind == FooterKind::Discount && it.amount.is_some_and(Money::is_negative);
            // A spreadsheet's row of totals may add up the prices too.
            is_credit
                || row.is_total()
                || !is_priced_goods && (quantity.is_none() || has_money || it.kind == FooterKind::Total)
        }) {
            return Ok(ParsedRow::Footer(entry));
        }

        let has_money_columns = MONEY_FIELDS.iter().any(|field| self.columns.has(field));
        let is_scan_list = !self.columns.has("quantity") && !self.columns.has("cases");
        let Some(item_text) = item_text else {
            require!(!has_price || quantity.is_none() || is_below_total, "item", "bad-empty");
            return Ok(amount.filter(|amount| !amount.is_zero()).map_or(ParsedRow::Text, ParsedRow::Nameless));
        };
        if quantity.is_none() && !is_scan_list {
            let is_charged = has_price && self.value(row, "sum", |it| self.money(it))?.is_some_and(Money::is_positive);
            require!(!is_charged || is_below_total || self.columns.has("book_quantity"), "quantity", "bad-empty");
            return Ok(ParsedRow::Skipped(excerpt(item_text)));
        }
        // Signatures and their captions fall into any column.
        let has_digit = quantity.is_some_and(|text| text.contains(|sign: char| sign.is_ascii_digit()));
        let is_counted = self.is_count && amount.is_some();
        if is_below_total && !has_money && !is_counted && (has_money_columns || !has_digit) {
            return Ok(ParsedRow::Text);
        }
        // People who type a file leave out an empty last cell, such as a remark.
        let lacks_only_unread = self.columns.all.iter().skip(row.cells().count()).all(|column| column.field.is_none());
        if !(lacks_only_unread && row.cells().count() + 1 == self.columns.all.len()) {
            row.check_width()?;
        }
        self.require_currency(|at| row.cell(at))?;
        Ok(ParsedRow::Goods(Box::new(self.goods(row)?)))
    }

    /// The label nearest to the amounts counts, since a note may stand on their left.
    fn footer_row(&self, row: &Row, quantity: Option<Decimal>) -> Option<FooterRow> {
        let cells = Vec::from_iter(row.cells());
        let is_label = |text: &&&str| text.len() <= 120 && text.contains(char::is_alphabetic);
        let (label, kind) = cells.iter().rev().filter(is_label).find_map(|it| Some((*it, FooterKind::of(it)?)))?;

        let quantities = ["quantity", "cases", "book_quantity"].map(|field| self.columns.of(field));
        let sum_columns = MONEY_FIELDS[..3].iter().filter_map(|field| self.columns.of(field));
        let others = (0..cells.len()).rev().filter(|at| kind != FooterKind::Total || !quantities.contains(&Some(*at)));
        let amount = sum_columns.chain(others).find_map(|at| self.money(row.cell(at)).ok());
        let is_vat = matches!(kind, FooterKind::Vat | FooterKind::VatIncluded);
        let in_label = label.rsplit_once(':').filter(|_| is_vat).and_then(|(_, text)| self.money(text.trim()).ok());
        let amount = amount.or(in_label);
        Some(FooterRow { number: row.number(), kind, label: excerpt(label), amount, quantity })
    }
}
