//! What a cashier looks for among receipts. A till and its store go by the same rule.

use chrono::NaiveDate;
use domain::ids::TillId;
use domain::loyalty::phone;
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::search::SearchText;
use serde::{Deserialize, Serialize};

use super::Receipt;

/// A search gives no more receipts. A cashier who needs an older one types more.
pub const RECEIPTS_FOUND_MAX: usize = 30;
/// The reply to a search of receipts has this note if it has only the till's own.
pub const STORE_NOT_SEARCHED: &str = "the store was not searched";
const CARD_END_DIGITS: usize = 4;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReceiptScope {
    #[default]
    All,
    Today,
    Refunds,
    ThisTill,
}

/// A till searches the closed receipts of its store. Repeat: yes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReceiptQuery {
    /// It is a part of an item's name, a total, a receipt's number, a customer or the end of a bank card's number.
    pub text: String,
    /// These are the numbers of the customers whom the till has found by the text.
    #[serde(default)]
    pub customers: Vec<String>,
    pub scope: ReceiptScope,
    pub till: TillId,
    pub today: NaiveDate,
}

impl Receipt {
    /// Tells whether the receipt carries this id, card or phone.
    pub fn is_for(&self, customer: &str) -> bool {
        self.customer.as_ref().is_some_and(|own| phone::same(own, customer))
    }
}

impl ReceiptQuery {
    pub fn total(&self) -> Option<Money> {
        self.text.trim().replace(',', ".").parse().ok()
    }

    pub fn card_end(&self) -> Option<&str> {
        Some(self.text.trim())
            .filter(|text| text.len() == CARD_END_DIGITS && text.bytes().all(|it| it.is_ascii_digit()))
    }

    pub fn customer_numbers(&self) -> Vec<String> {
        let typed = phone::digits(&self.text).filter(|digits| digits.len() >= CARD_END_DIGITS);
        self.customers.iter().cloned().chain(typed).collect()
    }

    /// Reads "2-117", also with its store in front, or "117" for the till's own receipt.
    pub fn number(&self) -> Option<(TillId, u64)> {
        let text = self.text.trim().rsplit('/').next()?;
        match text.split_once('-') {
            Some((till, sequence)) => Some((TillId(till.parse().ok()?), sequence.parse().ok()?)),
            None => Some((self.till, text.parse().ok()?)),
        }
    }

    /// Keeps those of `receipts` that are meant, each once and the newest first.
    pub fn choose(&self, mut receipts: Vec<Receipt>) -> Vec<Receipt> {
        let words = SearchText::new(&self.text);
        receipts.retain(|receipt| self.covers(receipt) && self.describes(receipt, &words));
        receipts.sort_by_key(|receipt| std::cmp::Reverse((receipt.at, receipt.sequence, receipt.uid)));
        receipts.dedup_by_key(|receipt| receipt.uid);
        receipts.truncate(RECEIPTS_FOUND_MAX);
        receipts
    }

    fn covers(&self, receipt: &Receipt) -> bool {
        match self.scope {
            ReceiptScope::All => true,
            ReceiptScope::Today => receipt.business_day == self.today,
            ReceiptScope::Refunds => receipt.kind == ReceiptKind::Return,
            ReceiptScope::ThisTill => receipt.till == self.till,
        }
    }

    fn describes(&self, receipt: &Receipt, words: &SearchText) -> bool {
        let mut lines = receipt.lines.iter().filter(|line| !line.voided);
        let mut cards = receipt.tenders.iter().filter_map(|paid| paid.proof.as_ref());
        words.is_empty()
            || lines.any(|line| words.matches(&line.name) || line.code.0 == words.as_str())
            || self.total() == Some(receipt.total)
            || self.number() == Some((receipt.till, receipt.sequence))
            || self.card_end().is_some_and(|end| cards.any(|proof| proof.card.ends_with(end)))
            || self.customer_numbers().iter().any(|number| receipt.is_for(number))
    }
}
