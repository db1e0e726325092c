//! Reads the rows of a list of sales, and gathers those of each receipt.

use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use chrono::{Datelike, NaiveDate, NaiveDateTime, NaiveTime};
use domain::hours::read_time;
use domain::rounding::to_money;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use imports::ImportReport;
use rust_decimal::Decimal;
use sheets::{DecimalMark, Row, cell};

use super::columns::{SalesColumns, text_at};
use super::scan::FileHabits;
use super::{SalesContext, is_variant};

const LINES_MAX: usize = 5_000;
/// So many lines of receipts whose rows are apart may wait for their last row.
const WAITING_LINES_MAX: usize = 300_000;
/// These limits keep every sum of a file from overflowing.
const AMOUNT_MAX: i64 = 999_999_999;
const QUANTITY_MAX: i64 = 9_999_999;
const TEXT_CHARS_MAX: usize = 120;
/// Some tills write a tip as a line with one of these names.
const TIP_LINES: [&str; 3] = ["tip", "tips", "gratuity"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum SaleAmount {
    Price,
    /// It is before discounts, and `Net` is after them. Either may have the tax in it.
    Gross,
    Discount,
    Net,
    Tax,
    /// It is all that was paid, with any of the amounts below.
    Total,
    Shipping,
    Tip,
    GiftCards,
    /// This much of the total went back later.
    Refunded,
}

impl SaleAmount {
    pub(super) const ALL: [SaleAmount; 10] = {
        use SaleAmount::{Discount, GiftCards, Gross, Net, Price, Refunded, Shipping, Tax, Tip, Total};
        [Price, Gross, Discount, Net, Tax, Total, Shipping, Tip, GiftCards, Refunded]
    };

    pub(super) fn field(self) -> &'static str {
        ["price", "gross", "discount", "net", "tax", "total", "shipping", "tip", "gift_cards", "refunded"]
            [self as usize]
    }
}

#[derive(Clone, Copy, Default)]
pub(super) struct RowAmounts(pub(super) [Option<Decimal>; SaleAmount::ALL.len()]);

impl RowAmounts {
    pub(super) fn get(&self, amount: SaleAmount) -> Option<Decimal> {
        self.0[amount as usize]
    }
}

/// A later one in this order overrules an earlier one.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RowMeaning {
    #[default]
    Sale,
    Refund,
    LeaveOut,
}

#[derive(Clone, Default)]
pub(super) struct RawLine {
    pub(super) code: String,
    pub(super) name: String,
    pub(super) has_modifiers: bool,
    pub(super) is_untaxed: bool,
    pub(super) is_refund: bool,
    pub(super) quantity: Option<Decimal>,
    /// Both are fractions of one.
    pub(super) discount_rate: Option<Decimal>,
    pub(super) tax_rate: Option<Decimal>,
    pub(super) amounts: RowAmounts,
}

#[derive(Default)]
pub(super) struct RawReceipt {
    pub(super) line: u64,
    pub(super) number: String,
    pub(super) place: String,
    /// It tells receipts apart that have the same number.
    pub(super) origin: String,
    pub(super) at: NaiveDateTime,
    pub(super) day: NaiveDate,
    pub(super) meaning: RowMeaning,
    pub(super) customer: Vec<String>,
    /// It has the amounts that are stated for the whole receipt.
    pub(super) head: RowAmounts,
    pub(super) lines: Vec<RawLine>,
    pub(super) voided_lines: u64,
    /// One of its rows cannot be read.
    pub(super) is_bad: bool,
}

pub(super) struct MomentParts<'a> {
    pub(super) date: &'a str,
    time: &'a str,
}

pub(super) fn split_moment(text: &str) -> MomentParts<'_> {
    let time_begins = text.find(':').and_then(|colon| text[..colon].rfind([' ', 'T']));
    match time_begins {
        Some(at) => MomentParts { date: text[..at].trim_end_matches([',', ' ']), time: &text[at + 1..] },
        None => MomentParts { date: text, time: "" },
    }
}

/// Reads "21:30", "9:30:09 PM" or "13:27:44.120 +0100". An offset is that of the shop, and is dropped.
pub(super) fn time_of_day(text: &str) -> Option<NaiveTime> {
    let digits_end = text.find(|sign: char| !sign.is_ascii_digit() && sign != ':').unwrap_or(text.len());
    let rest = text[digits_end..].trim_start_matches(|sign: char| sign == '.' || sign.is_ascii_digit()).trim_start();
    let letters = String::from_iter(rest.chars().filter(|sign| !". \u{a0}".contains(*sign)).take(2)).to_lowercase();
    let half = if ["am", "pm"].contains(&letters.as_str()) { letters.as_str() } else { "" };
    read_time(&format!("{}{half}", &text[..digits_end]))
}

/// Tells where the rows of one receipt end and those of the next begin.
#[derive(Default)]
pub(super) struct RunTracker {
    number: String,
    date: String,
    place: String,
    /// It is the hash of what tells the receipt from others, if rows elsewhere may belong to it.
    pub(super) key: Option<u64>,
}

impl RunTracker {
    pub(super) fn begins_run(&mut self, columns: &SalesColumns, row: &Row) -> bool {
        if let Some(at) = columns.line_type {
            return row.cell(at).eq_ignore_ascii_case("sale");
        }
        let number = text_at(row, columns.number);
        let date = split_moment(text_at(row, columns.date)).date;
        let place = text_at(row, columns.place);
        let is_same = |text: &str, known: &str| text.is_empty() || text == known;
        let continues = is_same(number, &self.number) && is_same(date, &self.date) && is_same(place, &self.place);
        if continues && !self.number.is_empty() && (!number.is_empty() || date.is_empty()) {
            return false;
        }
        number.clone_into(&mut self.number);
        date.clone_into(&mut self.date);
        place.clone_into(&mut self.place);
        let hash = || BuildHasherDefault::<DefaultHasher>::default().hash_one([number, date, place]);
        self.key = (!number.is_empty()).then(hash);
        true
    }
}

pub(super) struct ReceiptGrouper<'a> {
    columns: &'a SalesColumns,
    habits: &'a FileHabits,
    context: &'a SalesContext,
    decimals: DecimalMark,
    currency: Option<&'static str>,
    runs: RunTracker,
    current: Option<RawReceipt>,
    current_key: Option<u64>,
    last_line: u64,
    waiting: HashMap<u64, RawReceipt>,
    waiting_lines: usize,
    /// It counts the receipts without a number at each moment.
    unnumbered: HashMap<NaiveDateTime, u32>,
    /// It adds each column up as a spreadsheet would, whatever its rows mean.
    column_sums: RowAmounts,
}

fn short_text(text: &str) -> String {
    let text = text.strip_prefix('\'').unwrap_or(text);
    text.chars().map(|letter| if letter.is_control() { ' ' } else { letter }).take(TEXT_CHARS_MAX).collect()
}

impl<'a> ReceiptGrouper<'a> {
    pub(super) fn new(
        columns: &'a SalesColumns,
        habits: &'a FileHabits,
        context: &'a SalesContext,
        decimals: DecimalMark,
    ) -> ReceiptGrouper<'a> {
        ReceiptGrouper {
            columns,
            habits,
            context,
            decimals,
            currency: context.clock.directory().currency().map(|currency| currency.code.as_str()),
            runs: RunTracker::default(),
            current: None,
            current_key: None,
            last_line: 0,
            waiting: HashMap::new(),
            waiting_lines: 0,
            unnumbered: HashMap::new(),
            column_sums: RowAmounts::default(),
        }
    }

    /// Returns the receipt before the row, if that is complete now.
    pub(super) fn take(&mut self, row: &Row, report: &mut ImportReport) -> Result<Option<RawReceipt>, ValidationError> {
        if row.is_total() {
            report.note("total-rows", "", row.number());
            return Ok(None);
        }
        report.rows += 1;
        let mut ended = None;
        if self.runs.begins_run(self.columns, row) {
            ended = self.finish();
            self.current_key = self.runs.key;
            self.current = self.current_key.and_then(|key| self.waiting.remove(&key));
            if let Some(resumed) = &self.current {
                self.waiting_lines -= resumed.lines.len();
                report.note("rows-apart", "", &resumed.number);
            }
            require!(self.waiting_lines <= WAITING_LINES_MAX, "", "move-unsorted");
        }
        self.last_line = row.number();

        let is_first = self.current.is_none();
        let mut receipt =
            self.current.take().unwrap_or_else(|| RawReceipt { line: row.number(), ..RawReceipt::default() });
        let head = if is_first { self.read_head(row, &mut receipt) } else { Ok(()) };
        if let Err(invalid) = head.and_then(|()| self.read_row(row, is_first, &mut receipt)) {
            report.refuse(row.number(), invalid);
            receipt.is_bad = true;
        }
        self.current = Some(receipt);
        Ok(ended)
    }

    /// Returns the current receipt, unless more of its rows are to come.
    pub(super) fn finish(&mut self) -> Option<RawReceipt> {
        let receipt = self.current.take()?;
        let has_more = |key: &u64| self.habits.scattered.get(key).is_some_and(|last| *last > self.last_line);
        let Some(key) = self.current_key.filter(has_more) else { return Some(receipt) };
        self.waiting_lines += receipt.lines.len();
        self.waiting.insert(key, receipt);
        None
    }

    /// Lets a person check our reading against the sums that a spreadsheet shows.
    pub(super) fn note_column_sums(&self, report: &mut ImportReport) {
        for amount in SaleAmount::ALL.into_iter().filter(|amount| *amount != SaleAmount::Price) {
            let sum = self.column_sums.get(amount).filter(|sum| !sum.is_zero());
            if let Some((at, sum)) = self.columns.of(amount).zip(sum) {
                report.note("column-sums", "", format!("{}: {}", report.columns.all[at].name, to_money(sum)));
            }
        }
    }

    fn read_head(&mut self, row: &Row, receipt: &mut RawReceipt) -> Result<(), ValidationError> {
        let columns = self.columns;
        receipt.place = text_at(row, columns.place).to_owned();
        let clock = self.context.clock.of_store(self.habits.stores.get(&receipt.place).map_or("", String::as_str));
        let text = text_at(row, columns.date);
        let MomentParts { date, time } = split_moment(text);
        let time = Some(time).filter(|time| !time.is_empty() && !time.starts_with("00:00")).unwrap_or_else(|| {
            let own = text_at(row, columns.time);
            if columns.time.is_none() {
                time
            } else {
                Some(split_moment(own).time).filter(|it| !it.is_empty()).unwrap_or(own)
            }
        });
        let bad_date = |given: &str| validation_error!("date", "bad-date", given = sheets::excerpt(given));
        let day = cell::date(date, self.habits.date_order).map_err(|invalid| invalid.within("date", ""))?;
        let is_plausible = day.year() >= 1990 && day <= clock.today() + chrono::Days::new(1);
        require!(is_plausible, "date", "move-bad-day", given = sheets::excerpt(text));
        // A receipt without a time is put at noon, which is within its day whenever that ends.
        let time_of_day = time_of_day(if time.is_empty() { "12:00" } else { time }).ok_or_else(|| bad_date(time))?;
        receipt.at = day.and_time(time_of_day);
        if time.ends_with('Z') || time.ends_with("UTC") {
            receipt.at = clock.local(receipt.at.and_utc().timestamp_millis()).naive_local();
        }
        receipt.day = clock.day_rule().day_of(receipt.at, None);

        let mut number = text_at(row, columns.number);
        if number.starts_with("http") {
            let ids = number.split(['/', '?', '=']).skip(3).filter(|part| part.contains(char::is_numeric));
            number = ids.max_by_key(|id| id.len()).unwrap_or(number);
        }
        // Receipts whose numbers a spreadsheet has rounded would be taken for one.
        cell::code(number.trim_end_matches(".0")).map_err(|invalid| invalid.within("number", ""))?;
        receipt.number = short_text(number);
        if number.is_empty() {
            let count = self.unnumbered.entry(receipt.at.date().and_time(time_of_day)).or_default();
            *count += 1;
            receipt.number = format!("{}/{count}", time_of_day.format("%H%M%S"));
        }
        let register = text_at(row, columns.register.filter(|_| columns.line_type.is_some()));
        receipt.origin = short_text(if register.is_empty() { &receipt.place } else { register });
        let clues = columns.customer.iter().map(|at| row.cell(*at)).filter(|text| !text.is_empty());
        receipt.customer = clues.map(|clue| short_text(clue.strip_suffix(".0").unwrap_or(clue))).collect();
        receipt.meaning = self.meaning(row).unwrap_or_default();
        cell::require_currency(text_at(row, columns.currency), self.currency).map_err(|it| it.within("currency", ""))
    }

    fn meaning(&self, row: &Row) -> Option<RowMeaning> {
        let of_mark = |text: &str| match cell::flag(text) {
            _ if text.is_empty() => None,
            Ok(false) => Some(RowMeaning::Sale),
            Ok(true) => Some(RowMeaning::LeaveOut),
            // It is the moment of the cancelling.
            Err(_) => (text.len() >= 6 && text.contains(char::is_numeric)).then_some(RowMeaning::LeaveOut),
        };
        let marks = self.columns.cancelled.iter().filter_map(|at| of_mark(row.cell(*at)));
        self.columns.statuses.iter().filter_map(|at| self.habits.words.get(row.cell(*at))).copied().chain(marks).max()
    }

    fn figure(
        &self,
        row: &Row,
        column: Option<usize>,
        field: &str,
        max: i64,
    ) -> Result<Option<Decimal>, ValidationError> {
        let text = text_at(row, column);
        let text = if field.ends_with("_rate") { text.trim_end_matches('%') } else { text };
        if !text.contains(char::is_numeric) {
            require!(text.len() <= 5, field, "bad-amount", given = sheets::excerpt(text));
            return Ok(None);
        }
        if !text.bytes().all(|byte| byte.is_ascii_digit() || b".,-".contains(&byte)) {
            cell::require_currency(text, self.currency).map_err(|invalid| invalid.within(field, ""))?;
        }
        let figure = cell::figure(text, self.decimals).map_err(|invalid| invalid.within(field, ""))?;
        require!(figure.abs() <= Decimal::from(max), field, "bad-amount", given = sheets::excerpt(text));
        Ok(Some(figure))
    }

    /// A rate below one without a per cent sign is a fraction.
    fn rate(&self, row: &Row, column: Option<usize>, field: &str) -> Result<Option<Decimal>, ValidationError> {
        let is_fraction = |rate: Decimal| rate.abs() < Decimal::ONE && !text_at(row, column).ends_with('%');
        let as_fraction =
            |rate: Decimal| if is_fraction(rate) { rate.abs() } else { rate.abs() / Decimal::ONE_HUNDRED };
        Ok(self.figure(row, column, field, 100)?.map(as_fraction))
    }

    fn read_row(&mut self, row: &Row, is_first: bool, receipt: &mut RawReceipt) -> Result<(), ValidationError> {
        let columns = self.columns;
        // Vend leaves the last cells out of the rows that are no lines.
        let is_short_on_purpose = columns.line_type.is_some() && row.is_narrow();
        if !is_short_on_purpose {
            row.check_width()?;
        }
        let line_type = columns.line_type.map(|at| sheets::key(row.cell(at)));
        if line_type.as_ref().is_some_and(|kind| !["sale", "saleline"].contains(&kind.as_str())) {
            return Ok(());
        }
        let is_head = line_type.as_deref() == Some("sale");
        let mut amounts = RowAmounts::default();
        for amount in SaleAmount::ALL {
            let figure = self.figure(row, columns.of(amount), amount.field(), AMOUNT_MAX)?;
            if let Some(figure) = figure.filter(|_| is_head || line_type.is_none()) {
                *self.column_sums.0[amount as usize].get_or_insert_default() += figure;
            }
            if !is_head && !self.habits.is_of_receipt(amount) {
                amounts.0[amount as usize] = figure;
            } else if is_first {
                receipt.head.0[amount as usize] = figure;
            }
        }
        if is_head {
            return Ok(());
        }

        let quantity = self.figure(row, columns.quantity, "quantity", QUANTITY_MAX)?;
        let listed = amounts.get(SaleAmount::Price).unwrap_or_default() * quantity.unwrap_or(Decimal::ONE);
        require!(listed.abs() <= Decimal::from(AMOUNT_MAX), "price", "bad-amount", given = listed);
        require!(receipt.lines.len() < LINES_MAX, "number", "move-many-lines", max = LINES_MAX);
        let meaning = self.meaning(row).unwrap_or(receipt.meaning);
        if meaning == RowMeaning::LeaveOut && receipt.meaning != RowMeaning::LeaveOut {
            receipt.voided_lines += 1;
            return Ok(());
        }
        if meaning != RowMeaning::LeaveOut
            && receipt.meaning == RowMeaning::LeaveOut
            && self.meaning(row).is_some()
            && !is_first
        {
            // Only the lines before this one were voided.
            receipt.voided_lines += std::mem::take(&mut receipt.lines).len() as u64;
            receipt.meaning = meaning;
        }
        let mut variant = Some(text_at(row, columns.variant)).filter(|variant| is_variant(variant));
        let name = text_at(row, columns.name);
        let name = variant.take_if(|_| name.is_empty()).unwrap_or(name);
        let is_tip =
            text_at(row, columns.code).is_empty() && TIP_LINES.iter().any(|tip| name.eq_ignore_ascii_case(tip));
        if is_tip && amounts.get(SaleAmount::Tip).is_none() {
            let stated =
                [SaleAmount::Total, SaleAmount::Net, SaleAmount::Gross].into_iter().find_map(|it| amounts.get(it));
            *receipt.head.0[SaleAmount::Tip as usize].get_or_insert_default() += stated.unwrap_or(listed);
            return Ok(());
        }
        let taxable = text_at(row, columns.taxable);
        receipt.lines.push(RawLine {
            code: short_text(text_at(row, columns.code)),
            name: variant.map_or_else(|| short_text(name), |variant| short_text(&format!("{name}, {variant}"))),
            has_modifiers: !text_at(row, columns.modifiers).is_empty(),
            is_untaxed: !taxable.is_empty() && cell::flag(taxable) == Ok(false),
            is_refund: meaning == RowMeaning::Refund,
            quantity,
            discount_rate: self.rate(row, columns.discount_rate, "discount_rate")?,
            tax_rate: self.rate(row, columns.tax_rate, "tax_rate")?,
            amounts,
        });
        Ok(())
    }
}
