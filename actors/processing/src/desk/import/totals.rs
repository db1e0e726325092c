//! Sums up the balances of a file of customers, and compares them with the totals that the file states.

use domain::money::Money;
use domain::tender::Wallet;
use imports::{ImportQuestion, ImportReport, ImportWords, TotalCheck, heading_key, matches_pattern};
use sheets::Row;
use sheets::cell::{self, DecimalMark};

use super::columns::{CUSTOMERS, CustomerField};
use super::file::CustomerEntry;
use crate::desk::words::decimal;
use crate::rules::ledger::Day;

/// A cell such as "Total 3 cards" begins with one of these words, and is no number of a card.
const TOTAL_WORDS: &str = "total|totals|subtotal|grand|итог|итого|всего|разом|всього";
const OUR_TOTAL: &str = "ours";

/// The balances of the good rows, in minor units.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct OpeningSums {
    pub(crate) points: i64,
    /// New customers and cards get this much, of which the next two parts cannot be spent.
    pub(crate) money: i64,
    pub(crate) money_blocked: i64,
    pub(crate) money_expired: i64,
    /// The rows of known customers have these, and they are not imported.
    points_ignored: i64,
    money_ignored: i64,
    /// It has expired at an earlier till.
    money_left_out: i64,
}

fn points_of(entry: &CustomerEntry) -> i64 {
    entry.opening_balances().filter(|(wallet, _)| *wallet == Wallet::Points).map(|(_, amount)| amount).sum()
}

fn money_of(entry: &CustomerEntry) -> i64 {
    entry.opening_balances().filter(|(wallet, _)| *wallet != Wallet::Points).map(|(_, amount)| amount).sum()
}

impl OpeningSums {
    pub(super) fn add_new(&mut self, entry: &CustomerEntry, today: Day) {
        let money = money_of(entry);
        self.points += points_of(entry);
        self.money += money;
        if entry.last_day() < today {
            self.money_expired += money;
        } else if entry.blocked == Some(true) {
            self.money_blocked += money;
        }
    }

    pub(super) fn add_expired(&mut self, entry: &CustomerEntry) {
        self.money_left_out += money_of(entry);
    }

    pub(super) fn add_known(&mut self, entry: &CustomerEntry) {
        self.points_ignored += points_of(entry);
        self.money_ignored += money_of(entry);
    }

    /// Says what the money of the file's rows is made of.
    fn describe(&self, words: &ImportWords) -> String {
        let sentence = |key, minor| words.text(key, &[("amount", words.l10n.money(Money::from_minor(minor)))]);
        let mut sentences = vec![sentence("import-sum-usable", self.money - self.money_blocked - self.money_expired)];
        let others = [
            ("import-sum-blocked", self.money_blocked),
            ("import-sum-expired", self.money_expired + self.money_left_out),
            ("import-sum-ignored", self.money_ignored),
        ];
        sentences.extend(others.into_iter().filter(|(_, minor)| *minor > 0).map(|(key, minor)| sentence(key, minor)));
        sentences.join(" ")
    }
}

/// What the rows of totals say of one kind of balance, in minor units.
#[derive(Default)]
struct StatedSum {
    last: Option<i64>,
    sum: i64,
    largest: i64,
}

impl StatedSum {
    fn add(&mut self, amounts: impl Iterator<Item = Money>) {
        let Some(total) = amounts.map(Money::minor).reduce(i64::saturating_add) else { return };
        self.last = Some(total);
        self.sum = self.sum.saturating_add(total);
        self.largest = self.largest.max(total);
    }

    /// A file may have subtotals, with a grand total above or below them or without one.
    fn nearest_to(&self, ours: i64) -> Option<i64> {
        self.last.map(|last| if [self.sum, self.largest].contains(&ours) { ours } else { last })
    }
}

#[derive(Default)]
pub(crate) struct StatedTotals {
    has_money_column: bool,
    money: StatedSum,
    points: StatedSum,
}

fn is_money(field: CustomerField) -> bool {
    matches!(field, CustomerField::Prepaid | CustomerField::GiftBalance)
}

fn cells_of<'a>(
    row: &'a Row,
    fields: &'a [Option<CustomerField>],
    is_wanted: fn(CustomerField) -> bool,
) -> impl Iterator<Item = &'a str> {
    row.cells().zip(fields).filter(move |(_, field)| field.is_some_and(is_wanted)).map(|(text, _)| text)
}

fn is_label_of_total(text: &str) -> bool {
    text.split_once([' ', ':']).is_some_and(|(word, _)| matches_pattern(&heading_key(word), TOTAL_WORDS))
}

impl StatedTotals {
    pub(super) fn new(fields: &[Option<CustomerField>]) -> StatedTotals {
        StatedTotals { has_money_column: fields.iter().flatten().copied().any(is_money), ..StatedTotals::default() }
    }

    /// Notes the row if it is one of totals, and tells whether it is.
    pub(super) fn take(&mut self, row: &Row, fields: &[Option<CustomerField>], decimals: DecimalMark) -> bool {
        let mut numbers = cells_of(row, fields, CustomerField::identifies).filter(|text| !text.is_empty());
        let has_label_as_number = numbers.next().is_some_and(is_label_of_total) && numbers.next().is_none();
        if !row.is_total() && !has_label_as_number {
            return false;
        }
        let amount = |text| cell::money(text, decimals).ok();
        self.money.add(cells_of(row, fields, is_money).filter_map(amount));
        self.points.add(cells_of(row, fields, |field| field == CustomerField::Points).filter_map(amount));
        true
    }

    /// A difference in money is a question, unless bad rows explain it. The report must have its counts.
    pub(crate) fn compare(&self, sums: &OpeningSums, report: &mut ImportReport) {
        let points = sums.points + sums.points_ignored;
        if let Some(stated) = self.points.nearest_to(points).filter(|stated| *stated != points) {
            report.warn("other-points", "", format_args!("{} ≠ {}", decimal(stated), decimal(points)));
        }
        if sums.money_blocked > 0 {
            report.warn("money-blocked", "", decimal(sums.money_blocked));
        }
        if sums.money_expired > 0 {
            report.warn("money-expired", "", decimal(sums.money_expired));
        }
        if !self.has_money_column {
            return;
        }

        let ours = Money::from_minor(sums.money + sums.money_ignored + sums.money_left_out);
        let in_file = self.money.nearest_to(ours.minor()).map(Money::from_minor);
        let differing = in_file.filter(|stated| *stated != ours);
        let note = CUSTOMERS.phrase(|words| sums.describe(words));
        report.total = Some(TotalCheck { in_file, ours, agrees: differing.is_none(), note });

        let Some(theirs) = differing else { return };
        let text = CUSTOMERS.phrase(|words| {
            words.text("import-ask-total", &[("theirs", words.l10n.money(theirs)), ("ours", words.l10n.money(ours))])
        });
        let question =
            ImportQuestion::new(TotalCheck::QUESTION, text).choice(OUR_TOTAL, CUSTOMERS.text("import-take-ours"));
        let assumed = (report.bad_rows > 0).then_some(OUR_TOTAL);
        report.ask(question.assuming(assumed));
    }
}
