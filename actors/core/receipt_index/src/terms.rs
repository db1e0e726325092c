//! The terms under which a receipt is indexed, and the clauses that select them.

use std::borrow::Cow;
use std::collections::BTreeSet;

use chrono::{NaiveTime, Timelike};
use domain::search::SearchText;
use domain::text::name_form;
use messages::v1::receipt::Receipt;
use serde::{Deserialize, Serialize};
use trade::receipts::StoredReceiptKind;

/// Only this many last characters of a card or a customer's number are indexed. They name nobody, and keep the
/// dictionaries small.
const ENDING_CHARS: usize = 4;
const MINUTES_OF_DAY: u32 = 24 * 60;

/// Numbers are indexed as decimal text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum IndexField {
    Customer = 0,
    Card = 1,
    /// In minor units.
    Total = 2,
    Cashier = 3,
    Store = 4,
    /// Since midnight, by the till's clock.
    Minute = 5,
    Group = 6,
    Shift = 7,
    Till = 8,
    /// The word of a [`StoredReceiptKind`], and those of [`special_kinds`].
    Kind = 9,
    Tender = 10,
    /// The number of a rate.
    Vat = 11,
    Item = 12,
}

pub(crate) const FIELD_COUNT: usize = IndexField::Item as usize + 1;

#[derive(Serialize, Deserialize)]
pub(crate) struct IndexTerm<'a> {
    pub(crate) field: usize,
    #[serde(borrow)]
    pub(crate) text: Cow<'a, str>,
}

/// Names what sets a receipt apart, in the words of the search form.
pub fn special_kinds(receipt: &Receipt) -> impl Iterator<Item = &'static str> {
    let has_voids = receipt.lines.iter().any(|line| line.voided) || !receipt.reductions.is_empty();
    let kinds = [
        has_voids.then_some("with_voids"),
        receipt.is_without_receipt().then_some("return_without_receipt"),
        (!receipt.discounts.is_empty()).then_some("with_discounts"),
    ];
    kinds.into_iter().flatten()
}

/// Returns the terms of all fields but [`IndexField::Item`]. Voided lines count too.
pub(crate) fn terms_of<'a>(receipt: &'a Receipt, kind: StoredReceiptKind) -> Vec<IndexTerm<'a>> {
    let text = |field: IndexField, text: &'a str| IndexTerm { field: field as usize, text: text.into() };
    let number = |field: IndexField, number: i64| IndexTerm { field: field as usize, text: number.to_string().into() };
    let mut terms = vec![
        text(IndexField::Store, receipt.store.as_str()),
        text(IndexField::Cashier, &receipt.operator.0),
        text(IndexField::Kind, kind.as_str()),
        number(IndexField::Till, receipt.till.0.into()),
        number(IndexField::Shift, receipt.shift.into()),
        number(IndexField::Total, receipt.total.minor()),
        number(IndexField::Minute, minute_of(receipt.at.time()).into()),
    ];
    terms.extend(special_kinds(receipt).map(|kind| text(IndexField::Kind, kind)));
    terms.extend(receipt.customer.iter().map(|customer| text(IndexField::Customer, ending(customer))));
    for tender in &receipt.tenders {
        terms.push(text(IndexField::Tender, tender.tender.name()));
        terms.extend(tender.proof.iter().map(|proof| text(IndexField::Card, ending(&proof.card))));
    }
    let of_taxes = receipt.lines.iter().flat_map(|line| &line.taxes).map(|tax| tax.rate);
    let rates = receipt.lines.iter().map(|line| line.vat_rate).chain(of_taxes);
    let rates = BTreeSet::from_iter(rates.map(|rate| rate.number()));
    terms.extend(rates.into_iter().map(|rate| number(IndexField::Vat, rate)));
    let groups = BTreeSet::from_iter(receipt.lines.iter().filter_map(|line| line.group.as_deref()));
    terms.extend(groups.into_iter().map(|group| text(IndexField::Group, group)));
    terms
}

fn minute_of(time: NaiveTime) -> u32 {
    time.num_seconds_from_midnight() / 60
}

fn ending(number: &str) -> &str {
    number.char_indices().nth_back(ENDING_CHARS - 1).map_or(number, |(start, _)| &number[start..])
}

/// Tells whether each of `words` is a part of a line's code or name.
pub fn has_words(code: &str, name: &str, words: &SearchText) -> bool {
    words.matches(&[code, name].join(" "))
}

/// The form of a name has no line break, so the first one ends it.
pub(crate) fn item_term(code: &str, name: &str) -> String {
    name_form(&[code, name].join(" ")) + "\n" + code
}

#[derive(Debug)]
enum TermPattern {
    OneOf(BTreeSet<String>),
    Endings(BTreeSet<String>),
    ItemCodes(Vec<String>),
    ItemWords(SearchText),
}

/// Selects the receipts that have a fitting term in one field.
#[derive(Debug)]
pub struct SearchClause {
    pub(crate) field: IndexField,
    pattern: TermPattern,
}

impl SearchClause {
    pub fn one_of(field: IndexField, terms: impl IntoIterator<Item = impl ToString>) -> SearchClause {
        SearchClause { field, pattern: TermPattern::OneOf(terms.into_iter().map(|term| term.to_string()).collect()) }
    }

    /// Selects cards or customers by up to four last characters of any of `numbers`.
    pub fn ending_like(field: IndexField, numbers: &[String]) -> SearchClause {
        let endings = numbers.iter().map(|number| ending(number).to_owned());
        SearchClause { field, pattern: TermPattern::Endings(endings.collect()) }
    }

    /// Both minutes are included. An end before the start is on the next day.
    pub fn minutes(start: NaiveTime, end: NaiveTime) -> SearchClause {
        let last = minute_of(end) + if end < start { MINUTES_OF_DAY } else { 0 };
        SearchClause::one_of(IndexField::Minute, (minute_of(start)..=last).map(|minute| minute % MINUTES_OF_DAY))
    }

    pub fn item_codes(codes: &[String]) -> SearchClause {
        SearchClause { field: IndexField::Item, pattern: TermPattern::ItemCodes(codes.to_vec()) }
    }

    /// Selects as [`has_words`] does.
    pub fn item_words(words: &SearchText) -> SearchClause {
        SearchClause { field: IndexField::Item, pattern: TermPattern::ItemWords(words.clone()) }
    }

    pub(crate) fn accepts(&self, term: &str) -> bool {
        match &self.pattern {
            TermPattern::OneOf(terms) => terms.contains(term),
            TermPattern::Endings(endings) => endings.iter().any(|ending| term.ends_with(ending)),
            TermPattern::ItemCodes(_) => term.split_once('\n').is_some_and(|(_, code)| self.accepts_line(code, "")),
            TermPattern::ItemWords(words) => term.split_once('\n').is_some_and(|(wording, _)| words.matches(wording)),
        }
    }

    /// Does the same for a line of which no term has been made yet.
    pub(crate) fn accepts_line(&self, code: &str, name: &str) -> bool {
        match &self.pattern {
            TermPattern::ItemCodes(sought) => sought.iter().any(|sought| sought == code),
            TermPattern::ItemWords(words) => has_words(code, name, words),
            TermPattern::OneOf(_) | TermPattern::Endings(_) => false,
        }
    }
}
