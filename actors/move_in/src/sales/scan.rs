//! The first pass over a list of sales. It learns how the file writes things, and asks what cannot be told.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use chrono::Datelike;
use domain::receipt::PriceVat;
use domain::require;
use domain::validation::ValidationError;
use domain::vat::VatRate;
use imports::{ImportQuestion, ImportReport, heading_key, matches_pattern};
use sheets::cell::{self, DateOrder};
use sheets::{Row, Sheet};

use super::columns::{SHOPIFY, SQUARE, SalesColumns, text_at};
use super::rows::{RowMeaning, RunTracker, SaleAmount, split_moment};
use super::{SALES, SalesContext};
use crate::places::PlacesOfFile;
use crate::worker::WorkProgress;

/// Progress is told after so many rows.
pub(super) const PROGRESS_ROWS: u64 = 8_192;
const RECEIPTS_MAX: usize = 3_000_000;
/// A column with more different words is no status.
const WORDS_MAX: usize = 24;
const COMMON_RATES: &str = "5 7 8 8.1 10 12 13 15 16 18 19 20 21 22 23 24 25 25.5 27";
const COUNTED: &str = "sale|sales|payment|paid|closed|complete*|partially*|pending|authori*ed|processing|fulfilled|shipped|\
    delivered|success*|approved|settled|done|finished|onaccount*|layby closed|dispatched*|picked up*|продажа|продаж|\
    закрыт|закрито|оплачен*|venta|cerrado|pago|pagado|completad*|vente|fermé";
const REFUNDS: &str = "refund|refunds|return|returns|возврат*|повернення|reembolso|devolución|remboursement";
const LEFT_OUT: &str = "void*|cancel*|expired|failed|draft|deleted|parked|saved|declined|trash|quote|abandoned|\
    отмен*|скасов*|annul*|anulad*|storn*";

/// It says where a column's amounts belong.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum AmountScope {
    #[default]
    Unknown,
    /// It stands on the receipt's first row, and later rows repeat it or leave it out.
    Receipt,
    Line,
}

pub(super) struct FileHabits {
    pub(super) date_order: DateOrder,
    /// They are in the order of [`SaleAmount::ALL`].
    scopes: [AmountScope; SaleAmount::ALL.len()],
    pub(super) words: HashMap<String, RowMeaning>,
    /// It has our store for each shop of the file that is not left out.
    pub(super) stores: BTreeMap<String, String>,
    /// It has the last line of each receipt whose rows are apart, by the hash of its key.
    pub(super) scattered: HashMap<u64, u64>,
    pub(super) has_items: bool,
    /// It counts for a receipt whose total does not show whether its prices have the tax in them.
    pub(super) is_tax_in_prices: bool,
    pub(super) names_tax: bool,
    /// See [`super::SalesOfFile::usual_rate`].
    pub(super) usual_rate: Option<VatRate>,
}

#[derive(Default)]
struct DateEvidence {
    last: String,
    has_day_first: bool,
    has_month_first: bool,
    ambiguous: Option<String>,
}

impl DateEvidence {
    fn learn(&mut self, text: &str) {
        if text == self.last {
            return;
        }
        text.clone_into(&mut self.last);
        match cell::date(text, DateOrder::Unknown) {
            Err(invalid) if invalid.key == "bad-cell-date-order" => {
                self.ambiguous.get_or_insert_with(|| text.to_owned());
            }
            Ok(date) if date.day() > 12 => {
                let mut numbers = text.split(['/', '-']).map(str::parse::<u32>);
                if let (Some(Ok(first @ ..32)), Some(Ok(_))) = (numbers.next(), numbers.next()) {
                    self.has_day_first |= first == date.day();
                    self.has_month_first |= first != date.day();
                }
            }
            _ => {}
        }
    }

    fn order(&self, report: &mut ImportReport) -> DateOrder {
        let Some(example) = self.ambiguous.as_ref().filter(|_| self.has_day_first == self.has_month_first) else {
            return if self.has_month_first { DateOrder::MonthFirst } else { DateOrder::DayFirst };
        };
        let read = |order| {
            SALES.phrase(|words| {
                cell::date(example, order)
                    .map(|day| format!("{} {}", words.l10n.short_day(day), day.year()))
                    .unwrap_or_default()
            })
        };
        let text = SALES.phrase(|words| words.text("import-ask-date", &[("given", example.clone())]));
        let question = ImportQuestion::new("date-order", text)
            .choice("day", read(DateOrder::DayFirst))
            .choice("month", read(DateOrder::MonthFirst));
        if report.ask(question).as_deref() == Some("month") { DateOrder::MonthFirst } else { DateOrder::DayFirst }
    }
}

fn is_nothing(text: &str) -> bool {
    !text.contains(|digit| matches!(digit, '1'..='9'))
}

/// The rows of one receipt show whether a column is about the receipt or about each line.
fn learn_scopes(scopes: &mut [AmountScope], columns: &SalesColumns, first: &Row, later: &Row) {
    let differs_in = |column| text_at(first, column) != text_at(later, column);
    let price = columns.of(SaleAmount::Price);
    let is_other_line = price.is_none() || differs_in(price) != differs_in(columns.quantity);
    for (scope, column) in scopes.iter_mut().zip(columns.amounts).filter(|(scope, _)| **scope != AmountScope::Line) {
        let text = text_at(later, column);
        if !text.is_empty() && differs_in(column) {
            *scope = AmountScope::Line;
        } else if !is_nothing(text_at(first, column)) && (text.is_empty() || is_other_line) {
            *scope = AmountScope::Receipt;
        }
    }
}

fn known_meaning(word: &str, has_refunded: bool) -> Option<RowMeaning> {
    let key = heading_key(word);
    let lists = [(LEFT_OUT, RowMeaning::LeaveOut), (REFUNDS, RowMeaning::Refund), (COUNTED, RowMeaning::Sale)];
    let listed = lists.into_iter().find(|(list, _)| matches_pattern(&key, list)).map(|(_, meaning)| meaning);
    // The amount that went back becomes a refund of its own.
    listed.or((key == "refunded" && has_refunded).then_some(RowMeaning::Sale))
}

fn ask_for_meaning(word: &str, report: &mut ImportReport) -> Option<RowMeaning> {
    let shown = sheets::excerpt(word);
    let text = SALES.phrase(|words| words.text("import-ask-status", &[("word", shown.clone())]));
    let question = ImportQuestion::new(format!("status:{}", shown.replace('=', " ")), text)
        .choice("sale", SALES.text("import-is-sale"))
        .choice("refund", SALES.text("import-is-refund"))
        .choice("none", SALES.text("import-leave-out"));
    Some(match report.ask(question.remembered())?.as_str() {
        "sale" => RowMeaning::Sale,
        "refund" => RowMeaning::Refund,
        _ => RowMeaning::LeaveOut,
    })
}

fn ask_yes_or_no(key: &str, report: &mut ImportReport, assumed: Option<&str>) -> bool {
    let question = ImportQuestion::new(key, SALES.text(&format!("import-ask-{key}")))
        .choice("yes", SALES.text(&format!("import-{key}-yes")))
        .choice("no", SALES.text(&format!("import-{key}-no")));
    report.ask(question.assuming(assumed).remembered()).as_deref() == Some("yes")
}

fn ask_for_rate(report: &mut ImportReport) -> Option<VatRate> {
    let mut question = ImportQuestion::new("usual-rate", SALES.text("import-ask-usual-rate"));
    for percent in COMMON_RATES.split(' ') {
        question = question.choice(percent, SALES.phrase(|words| format!("{} %", words.l10n.number(percent))));
    }
    report.ask(question)?.parse().ok()
}

impl FileHabits {
    /// Leaves the sheet before its first row.
    pub(super) fn scan(
        sheet: &mut Sheet,
        columns: &SalesColumns,
        context: &SalesContext,
        report: &mut ImportReport,
    ) -> Result<FileHabits, ValidationError> {
        let mut dates = DateEvidence::default();
        let mut places = PlacesOfFile::default();
        let mut scopes = [AmountScope::Unknown; SaleAmount::ALL.len()];
        let mut words = BTreeSet::<String>::new();
        let mut runs = RunTracker::default();
        let mut last_lines = HashMap::<u64, Option<u32>>::new();
        let mut has_tax = false;
        let mut first = Row::default();
        let mut row = Row::default();
        while sheet.next_row(&mut row)? {
            if row.number().is_multiple_of(PROGRESS_ROWS) {
                WorkProgress::advance(&context.progress, sheet.bytes_done(), 2 * sheet.bytes_total());
            }
            if row.is_total() {
                continue;
            }
            has_tax = has_tax
                || [columns.of(SaleAmount::Tax), columns.tax_rate].iter().any(|at| !is_nothing(text_at(&row, *at)));
            for word in columns.statuses.iter().map(|at| row.cell(*at)).filter(|word| !word.is_empty()) {
                if !words.contains(word) {
                    require!(words.len() < WORDS_MAX, "status", "move-many-words", max = WORDS_MAX);
                    words.insert(word.to_owned());
                }
            }
            let line = u32::try_from(row.number()).unwrap_or(u32::MAX);
            if runs.begins_run(columns, &row) {
                dates.learn(split_moment(text_at(&row, columns.date)).date);
                places.note(text_at(&row, columns.place), row.number())?;
                first.clone_from(&row);
                if let Some(key) = runs.key {
                    last_lines.entry(key).and_modify(|last| *last = Some(line)).or_default();
                    require!(last_lines.len() <= RECEIPTS_MAX, "", "move-many-rows", max = RECEIPTS_MAX);
                }
            } else if columns.line_type.is_none() {
                learn_scopes(&mut scopes, columns, &first, &row);
                if let Some(last) = runs.key.and_then(|key| last_lines.get_mut(&key)?.as_mut()) {
                    *last = line;
                }
            }
        }
        sheet.rewind()?;

        if columns.system == Some(SHOPIFY) {
            scopes.fill(AmountScope::Receipt);
        }
        scopes[SaleAmount::Price as usize] = AmountScope::Line;
        let has_refunded = columns.of(SaleAmount::Refunded).is_some();
        let mut meanings = HashMap::new();
        for word in words {
            let meaning = known_meaning(&word, has_refunded).or_else(|| ask_for_meaning(&word, report));
            meanings.extend(meaning.map(|meaning| (word, meaning)));
        }
        let names_tax = columns.of(SaleAmount::Tax).is_some() || columns.tax_rate.is_some();
        let has_prices =
            [SaleAmount::Price, SaleAmount::Gross, SaleAmount::Net].iter().any(|it| columns.of(*it).is_some());
        let is_undecided = has_tax && has_prices && columns.of(SaleAmount::Total).is_none();
        let of_square = (columns.system == Some(SQUARE)).then_some("no");
        let is_added = (context.prices == PriceVat::Added).then_some("no");
        Ok(FileHabits {
            date_order: dates.order(report),
            scopes,
            words: meanings,
            scattered: last_lines.into_iter().filter_map(|(key, last)| Some((key, u64::from(last?)))).collect(),
            has_items: columns.has_items(),
            is_tax_in_prices: !has_prices || is_undecided && ask_yes_or_no("tax-included", report, of_square),
            names_tax,
            usual_rate: (!names_tax && ask_yes_or_no("own-rates", report, is_added))
                .then(|| context.usual_rate.or_else(|| ask_for_rate(report)))
                .flatten(),
            stores: context.stores.assign(&places, report)?,
        })
    }

    pub(super) fn is_of_receipt(&self, amount: SaleAmount) -> bool {
        self.scopes[amount as usize] == AmountScope::Receipt
    }
}
