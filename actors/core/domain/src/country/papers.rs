//! What a country's law asks of receipts, invoices, shelf labels and gift cards.

use serde::Deserialize;

use crate::item::NetContent;
use crate::loyalty::gift::GiftRules;
use crate::money::Money;
use crate::require;
use crate::validation::ValidationError;

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PaperRules {
    /// All that a customer gets on paper is in this language, whatever the owner has chosen.
    pub language: Option<String>,
    /// A paper with tax calls itself a tax invoice, or an adjustment note.
    pub is_tax_invoice: bool,
    /// From this total on, a receipt is a tax invoice only if it names the buyer.
    pub names_buyer_from: Option<Money>,
    /// A receipt gives the total of each rate with its tax.
    pub has_gross_by_rate: bool,
    /// Where the lines of a receipt are taxed differently, each has the letters of its taxes.
    pub marks_taxed_lines: bool,
    /// An invoice gives its lines without tax, also where shelf prices include it.
    pub has_net_invoice_lines: bool,
    /// A shelf label gives the price of one of these. Without one that fits, it takes a kilogram, a litre or a metre.
    pub unit_price_per: Vec<NetContent>,
    pub least_label_type: LeastTypeSizes,
}

/// The law may ask a shelf label for type of at least so many points. Zero asks for nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LeastTypeSizes {
    pub price: u8,
    /// It is for the name and the unit price.
    pub text: u8,
}

/// Where the law gives a card a least life, what is left on it may not lapse either.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GiftCardLaw {
    /// It counts from the last load, and allows for leap years.
    pub least_days: Option<u32>,
    pub never_expire: bool,
}

impl GiftCardLaw {
    /// `days` is `None` for cards that never expire.
    pub fn check_life(&self, days: Option<u32>) -> Result<(), ValidationError> {
        let Some(days) = days else { return Ok(()) };
        require!(!self.never_expire, "valid_days", "bad-gift-expires");
        let least = self.least_days.unwrap_or(0);
        require!(days >= least, "valid_days", "bad-gift-life", min = least);
        Ok(())
    }

    pub fn check(&self, rules: &GiftRules) -> Result<(), ValidationError> {
        self.check_life(rules.valid_days)?;
        if self.never_expire || self.least_days.is_some() {
            require!(!rules.remainder_to_breakage, "remainder_to_breakage", "bad-gift-remainder");
            let loses_days = rules.valid_days.is_some() && rules.reload && !rules.reload_renews;
            require!(!loses_days, "reload_renews", "bad-gift-renewal");
        }
        Ok(())
    }
}
