//! Decides which column of a list of sales holds what, and which till has written it.

use domain::receipt::PriceVat;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use imports::{HeadingMeaning, Headings, ImportReport, ImportTable};
use rust_decimal::Decimal;
use sheets::cell::{self, DateOrder};
use sheets::{Row, key};

use super::rows::{SaleAmount, split_moment, time_of_day};
use super::{SALES, SalesContext};

pub(super) const SHOPIFY: &str = "Shopify";
pub(super) const SQUARE: &str = "Square";

/// Shopify's headings mean other things than they do elsewhere, so only these are read.
const SHOPIFY_HEADINGS: &str = "number: name\ndate: created at\nplace: location\nstatus+: financial status\n\
    cancelled+: cancelled at\ncustomer+: email|phone|billing name\ncode: lineitem sku\nname: lineitem name\n\
    quantity: lineitem quantity\nprice: lineitem price\ntaxable: lineitem taxable\ndiscount: discount amount\n\
    net: subtotal\ntax: taxes\ntotal: total\nshipping: shipping\nrefunded: refunded amount\ncurrency: currency";

struct KnownTill {
    name: &'static str,
    /// The header has all of these.
    signs: [&'static str; 2],
}

const KNOWN_TILLS: [KnownTill; 4] = [
    KnownTill { name: SHOPIFY, signs: ["name", "lineitemname"] },
    KnownTill { name: SQUARE, signs: ["transactionid", "eventtype"] },
    KnownTill { name: "Loyverse", signs: ["receiptnumber", "receipttype"] },
    KnownTill { name: "Lightspeed", signs: ["receiptnumber", "linetype"] },
];

pub(super) struct SalesColumns {
    pub(super) system: Option<&'static str>,
    pub(super) number: Option<usize>,
    pub(super) date: Option<usize>,
    pub(super) time: Option<usize>,
    pub(super) place: Option<usize>,
    pub(super) register: Option<usize>,
    /// A file with this column gives a receipt one row for its totals and others for its lines and payments.
    pub(super) line_type: Option<usize>,
    pub(super) statuses: Vec<usize>,
    pub(super) cancelled: Vec<usize>,
    pub(super) customer: Vec<usize>,
    pub(super) code: Option<usize>,
    pub(super) name: Option<usize>,
    pub(super) variant: Option<usize>,
    pub(super) modifiers: Option<usize>,
    pub(super) taxable: Option<usize>,
    pub(super) quantity: Option<usize>,
    pub(super) discount_rate: Option<usize>,
    pub(super) tax_rate: Option<usize>,
    pub(super) currency: Option<usize>,
    /// They are in the order of [`SaleAmount::ALL`].
    pub(super) amounts: [Option<usize>; SaleAmount::ALL.len()],
}

pub(super) fn text_at(row: &Row, column: Option<usize>) -> &str {
    column.map_or("", |at| row.cell(at))
}

pub(crate) fn is_date(text: &str) -> bool {
    cell::date(split_moment(text).date, DateOrder::DayFirst).is_ok()
}

/// Asks about what a file of an unknown till lacks by its headings.
fn propose(report: &mut ImportReport) -> Result<(), ValidationError> {
    let dates = report.unknown_columns(is_date);
    require!(report.has_or_asks("date") || !dates.is_empty(), "", "move-no-dates");
    report.require_column("date", &dates)?;
    let numbers = report.unknown_columns(cell::is_number);
    if !["total", "net", "gross", "price"].iter().any(|field| report.has_or_asks(field)) {
        report.require_column("total", &numbers).map_err(|_| validation_error!("", "move-no-amounts"))?;
    }
    if report.system.is_some() || report.has_open_questions() {
        return Ok(());
    }

    let mut marks =
        report.unknown_columns(|text| text.contains(char::is_numeric) && !text.contains(['.', ':']) && !is_date(text));
    let has_links = |at: &usize| report.first_values(*at).first().is_some_and(|text| text.starts_with("http"));
    // Some exports name a receipt only in the link to it.
    marks.splice(
        0..0,
        (0..report.columns.all.len()).filter(|at| report.columns.all[*at].field.is_none()).filter(has_links),
    );
    let words = report.unknown_columns(|text| text.contains(char::is_alphabetic) && !is_date(text));
    let has_fractions = |at: &usize| report.first_values(*at).iter().any(|text| text.contains(['.', ',']));
    let fractions = Vec::from_iter(numbers.iter().copied().filter(has_fractions));
    let is_filled = |field| report.columns.of(field).is_some_and(|at| !report.first_values(at).is_empty());
    let has_items = is_filled("name") || is_filled("code");
    let is_of_lines = report.columns.has("quantity") || report.columns.has("variant");
    let times = report.unknown_columns(|text| text.contains(':') && time_of_day(text).is_some());
    let lacks_times =
        report.columns.of("date").is_some_and(|at| report.first_values(at).iter().all(|text| !text.contains(':')));
    let wanted = [
        ("number", marks, true),
        ("time", times, lacks_times),
        ("name", words, !has_items || is_of_lines),
        ("quantity", numbers, has_items),
        ("tax", fractions.clone(), !report.columns.has("tax_rate")),
        ("total", fractions, !report.columns.has("net") && !report.columns.has("gross")),
    ];
    for (field, candidates, is_missed) in wanted {
        if is_missed && !candidates.is_empty() {
            report.ask_about_missing(field, &candidates);
        }
    }
    Ok(())
}

/// "Tax" and "Discount" may have per cents below them.
fn find_rates_named_as_amounts(report: &mut ImportReport) {
    for (amount, rate) in [("tax", "tax_rate"), ("discount", "discount_rate")] {
        let has_rates = |at: &usize| report.first_values(*at).iter().any(|text| text.ends_with('%'));
        if let Some(at) = report.columns.of(amount).filter(has_rates) {
            report.columns.all[at].field = (!report.columns.has(rate)).then_some(rate);
        }
    }
}

/// Where prices include tax, some tills call the total "Gross Sales". It is then the net amount and the tax.
fn find_total_named_gross(table: &ImportTable, report: &mut ImportReport) {
    let columns = &report.columns;
    let Some(gross) = columns.of("gross").filter(|at| !columns.all[*at].is_chosen) else { return };
    let figure = |row: &Row, field| cell::figure(text_at(row, columns.of(field)), table.sheet.decimals()).ok();
    let is_total = |row: &Row| {
        let tax = figure(row, "tax").filter(|tax| !tax.is_zero())?;
        Some(figure(row, "gross")? - figure(row, "net")? == tax)
    };
    let verdicts = Vec::from_iter(table.first_rows.iter().filter_map(is_total));
    if verdicts.iter().filter(|is_total| **is_total).count() * 2 > verdicts.len() {
        report.columns.all[gross].field = (!columns.has("total")).then_some("total");
    }
}

/// An "Amount" beside a tax may be without that tax, and so may a total that is just the price times the quantity.
/// As the amount after discount, it makes the scan ask.
fn doubt_total_beside_tax(table: &ImportTable, context: &SalesContext, report: &mut ImportReport) {
    let columns = &report.columns;
    let Some(total) = columns.of("total") else { return };
    if report.system.is_some() || columns.has("net") || !columns.has("tax") && !columns.has("tax_rate") {
        return;
    }
    let figure = |row: &Row, field| cell::figure(text_at(row, columns.of(field)), table.sheet.decimals()).ok();
    let is_listed = |row: &Row| {
        figure(row, "tax").or(figure(row, "tax_rate")).filter(|tax| !tax.is_zero())?;
        let quantity = figure(row, "quantity").unwrap_or(Decimal::ONE);
        let listed = figure(row, "gross").or_else(|| figure(row, "price")?.checked_mul(quantity))?;
        Some(figure(row, "total")? <= listed)
    };
    let verdicts = Vec::from_iter(table.first_rows.iter().filter_map(is_listed));
    let is_vague = SALES
        .headings()
        .meaning(&columns.all[total].name)
        .is_none_or(|meaning| meaning.weakness > 0 || meaning.field != Some("total"));
    let is_doubtful = if verdicts.is_empty() {
        is_vague
    } else {
        verdicts.iter().filter(|is_listed| **is_listed).count() * 2 > verdicts.len()
            && (is_vague || context.prices == PriceVat::Added)
    };
    if is_doubtful {
        report.columns.all[total].field = Some("net");
    }
}

impl SalesColumns {
    pub(super) fn settle(
        table: &ImportTable,
        context: &SalesContext,
        report: &mut ImportReport,
    ) -> Result<SalesColumns, ValidationError> {
        let header = table.sheet.full_header();
        let keys = Vec::from_iter(header.iter().map(|name| key(name)));
        let is_written_by = |till: &&KnownTill| till.signs.iter().all(|sign| keys.iter().any(|key| key == sign));
        report.system = KNOWN_TILLS.iter().find(is_written_by).map(|till| till.name);
        if report.system == Some(SHOPIFY) {
            let headings = Headings::parse(SHOPIFY_HEADINGS);
            let useless = HeadingMeaning { field: None, weakness: 0, place: 0 };
            // Each field's own name is a heading too, and Shopify has a "Name" that is no item's.
            let meaning = |name: &String| Some(headings.meaning(name).filter(|it| it.place > 0).unwrap_or(useless));
            report.forget_recognised_columns();
            report.assign_meanings(&Vec::from_iter(header.iter().map(meaning)), &table.first_rows);
        }
        // In a list of whole receipts, a description sums all their items up.
        let is_of_lines = ["quantity", "price", "line_type"].iter().any(|field| report.columns.has(field));
        if let Some(at) = report.columns.of("name").filter(|at| !is_of_lines && !report.columns.all[*at].is_chosen)
            && SALES.headings().meaning(&header[at]).is_some_and(|meaning| meaning.weakness > 0)
        {
            report.columns.all[at].field = None;
        }
        if !is_of_lines {
            report.questions.retain(|question| question.key != "column:name");
        }
        find_rates_named_as_amounts(report);
        find_total_named_gross(table, report);
        doubt_total_beside_tax(table, context, report);
        propose(report)?;
        if is_of_lines && !report.columns.has("number") {
            report.warn("no-numbers", "", report.name.clone());
        }

        let columns = &report.columns;
        let register = columns.of("register");
        Ok(SalesColumns {
            system: report.system,
            number: columns.of("number"),
            date: columns.of("date"),
            time: columns.of("time"),
            place: columns.of("place").or(register.filter(|_| context.stores.has_several())),
            register,
            line_type: columns.of("line_type"),
            statuses: columns.all_of("status"),
            cancelled: columns.all_of("cancelled"),
            customer: columns.all_of("customer"),
            code: columns.of("code"),
            name: columns.of("name"),
            variant: columns.of("variant"),
            modifiers: columns.of("modifiers"),
            taxable: columns.of("taxable"),
            quantity: columns.of("quantity"),
            discount_rate: columns.of("discount_rate"),
            tax_rate: columns.of("tax_rate"),
            currency: columns.of("currency"),
            amounts: SaleAmount::ALL.map(|amount| columns.of(amount.field())),
        })
    }

    pub(super) fn of(&self, amount: SaleAmount) -> Option<usize> {
        self.amounts[amount as usize]
    }

    pub(super) fn has_items(&self) -> bool {
        self.name.is_some() || self.code.is_some()
    }
}
