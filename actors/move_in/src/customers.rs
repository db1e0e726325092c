//! Asks about the columns of a list of customers by their values, and finds the customers of old receipts.

use std::collections::HashMap;

use domain::customer::{CustomerRecord, is_phone, phones_in};
use domain::loyalty::phone;
use domain::mail::is_address;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::search::fold;
use domain::validation::ValidationError;
use imports::{FilePhase, ImportReport, SentFile, heading_key, matches_pattern};
use sheets::{Row, Sheet, cell};

use crate::files::unreadable;
use crate::origins::CustomerOrigins;
use crate::tally::{ContentTally, FileAndOurs, MovedContent};

/// Other tills keep these about a customer, and we work them out or do without them.
const FIGURES_OF_THE_PAST: &str = "*spen*|*visit*|*order*|*count|*transaction*|*lifetime*|*total*|*id|*year to date*|\
                                   *zip*|*post*code*|*age|*date*|*created*|*updated*|*address*|*fax*|*sold*|*redeemed*|\
                                   *owed*|*owing*|*debt*";
const PHONE_HEADINGS: &str = "*phone*|*mobile*|home number|work number|*телефон*";
const OWN_IDS: &str = "id|*customer id|customer no|customer number|client id|reference id|customer code";

/// Asks about the fields that no heading names, if the values of some column look like them.
pub(crate) fn propose_columns(report: &mut ImportReport) {
    let candidates = |report: &ImportReport, fits: fn(&str) -> bool| {
        let mut columns = report.unknown_columns(fits);
        columns.retain(|at| !matches_pattern(&heading_key(&report.columns.all[*at].name), FIGURES_OF_THE_PAST));
        columns
    };
    let propose = |report: &mut ImportReport, field: &str, columns: Vec<usize>| {
        if !columns.is_empty() {
            report.ask_about_missing(field, &columns);
        }
    };
    let has_any = |report: &ImportReport, fields: &[&str]| fields.iter().any(|field| report.has_or_asks(field));

    propose(report, "email", report.unknown_columns(is_address));
    propose(
        report,
        "phone",
        candidates(report, |text| phones_in(text).iter().any(|number| number.len() >= 9 && !is_moment(text))),
    );
    let is_street =
        |text: &str| text.contains(char::is_numeric) && text.split(' ').count() >= 3 && !text.contains([':', '@']);
    propose(report, "address", report.unknown_columns(|text| is_street(text) && text.contains(char::is_alphabetic)));
    let has_phones = |at: &usize| {
        let column = &report.columns.all[*at];
        column.field.is_none()
            && matches_pattern(&heading_key(&column.name), PHONE_HEADINGS)
            && report.first_values(*at).iter().any(|text| is_phone(text.trim_start_matches('\'')))
    };
    for at in Vec::from_iter((0..report.columns.all.len()).filter(has_phones)) {
        report.warn("unread-phones", "", report.columns.all[at].name.clone());
    }
    if !has_any(report, &["card", "gift_card"]) && (report.phase == FilePhase::Failed || has_balance(report)) {
        propose(report, "card", report.unknown_columns(|text| text.len() >= 4 && text.contains(char::is_numeric)));
    }
    if has_any(report, &["gift_card"]) {
        propose(report, "gift_balance", report.unknown_columns(cell::is_number));
    } else {
        let mut amounts = candidates(report, |text| text.len() < 9 && cell::is_number(text));
        amounts.retain(|at| report.first_values(*at).iter().any(|text| text.contains(|it| matches!(it, '1'..='9'))));
        propose(report, "points", amounts);
        if !has_any(report, &["first_name", "last_name"]) && !has_balance(report) {
            let is_name = |text: &str| text.contains(char::is_alphabetic) && !text.contains(['@', '/']);
            report.ask_about_missing("name", &candidates(report, is_name));
        }
    }
}

fn is_moment(text: &str) -> bool {
    text.contains(':') || cell::date(text, cell::DateOrder::DayFirst).is_ok()
}

fn has_balance(report: &ImportReport) -> bool {
    report.columns.has("gift_balance") || report.questions.iter().any(|question| question.key == "balance")
}

pub(crate) fn tally(report: &ImportReport) -> ContentTally {
    let has_people = ["name", "first_name", "email", "phone", "card"].iter().any(|field| report.columns.has(field));
    let is_of_cards = report.columns.has("gift_card") && !has_people;
    let mut tally =
        ContentTally::of_rows(if is_of_cards { MovedContent::GiftCards } else { MovedContent::Customers }, report);
    tally.leave_out("columns", report.ignored_columns().len() as u64, Money::ZERO);
    let sums = report
        .total
        .as_ref()
        .map(|total| FileAndOurs { in_file: total.in_file.unwrap_or(total.ours), ours: total.ours });
    tally.value = sums.filter(|sums| is_of_cards || sums.ours > Money::ZERO);
    let kept = report.notes.iter().find(|note| note.kind == "balances-ignored").and_then(|note| note.examples.first());
    if let Some(kept) = kept.and_then(|count| count.parse::<u64>().ok()) {
        tally.leave_out("kept-balances", kept, Money::ZERO);
        tally.count.ours -= kept.min(tally.count.ours);
        tally.value = None;
    }
    let points = report.notes.iter().find(|note| note.kind == "opening-points").and_then(|note| note.examples.first());
    tally.quantity = points.and_then(|points| points.parse::<Quantity>().ok());
    tally
}

/// It finds the id of a customer by whatever a receipt says about them. A clue that several have finds nobody.
#[derive(Default)]
pub(crate) struct CustomerClues(HashMap<String, Option<String>>);

fn clue_key(clue: &str) -> String {
    let clue = clue.trim().trim_start_matches('\'');
    let national = phone::national_digits(clue).filter(|_| is_phone(clue));
    national.unwrap_or_else(|| fold(clue))
}

impl CustomerClues {
    pub(crate) fn of(records: Vec<CustomerRecord>) -> CustomerClues {
        let mut lookup = CustomerClues::default();
        for CustomerRecord { id, name, contact, cards } in records {
            for clue in cards.iter().chain(&contact.phones).chain([&contact.email, &name]) {
                lookup.add(clue, &id);
            }
        }
        lookup
    }

    fn add(&mut self, clue: &str, id: &str) {
        if !clue.is_empty() {
            self.0.entry(clue_key(clue)).or_insert_with(|| Some(id.to_owned())).take_if(|known| known != id);
        }
    }

    /// A name is tried last, since it is the least sure.
    pub(crate) fn find(&self, clues: &[String]) -> Option<&str> {
        let parts = || clues.iter().flat_map(|clue| clue.split([',', ';']));
        let is_sure = |clue: &&str| clue.contains(|sign: char| sign == '@' || sign.is_numeric());
        let mut in_order = parts().filter(is_sure).chain(clues.iter().map(String::as_str));
        in_order.find_map(|clue| self.0.get(&clue_key(clue))?.as_deref())
    }

    /// The earlier till's receipts may have nothing but its own ids.
    pub(crate) fn learn(&mut self, origins: &CustomerOrigins) {
        for (key, id) in origins {
            self.add(key.split_once(':').unwrap_or_default().1, id);
        }
    }

    /// Finds the customers of the earlier till's own ids in its list. `report` is that of the file's import. It blocks.
    pub(crate) fn origins_in(
        &self,
        file: &SentFile,
        report: &ImportReport,
    ) -> Result<CustomerOrigins, ValidationError> {
        let mut origins = CustomerOrigins::new();
        let columns = &report.columns;
        let is_own_id = |at: &usize| matches_pattern(&heading_key(&columns.all[*at].name), OWN_IDS);
        let ids = Vec::from_iter((0..columns.all.len()).filter(is_own_id));
        let sure = ["card", "email", "phone"].map(|field| columns.all_of(field)).concat();
        let names = ["name", "first_name", "last_name"].map(|field| columns.all_of(field)).concat();
        let is_heading = report.heading_test(&[]);
        let mut sheet = Sheet::read(file.open().map_err(unreadable)?, &report.options.sheet_options(), &is_heading)?;
        let mut row = Row::default();
        while !ids.is_empty() && sheet.next_row(&mut row)? {
            let name = Vec::from_iter(names.iter().map(|at| row.cell(*at))).join(" ");
            let clues = Vec::from_iter(sure.iter().map(|at| row.cell(*at).to_owned()).chain([name]));
            let Some(id) = self.find(&clues) else { continue };
            for at in ids.iter().filter(|at| !row.cell(**at).is_empty()) {
                origins.insert(format!("{}:{}", heading_key(&columns.all[*at].name), row.cell(*at)), id.to_owned());
            }
        }
        Ok(origins)
    }
}
