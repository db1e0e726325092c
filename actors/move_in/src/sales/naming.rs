//! Ties the receipts of the earlier till to our items and customers.

use std::collections::HashMap;
use std::sync::Arc;

use domain::item::{AMOUNT_CODE_PREFIX, CODE_CHARS_MAX};
use domain::tax::TaxClass;
use domain::vat::VatRate;
use trade::past::{PastLine, PastLineKind, PastSale};

use super::OldSale;
use crate::catalogue::ItemLookup;
use crate::customers::CustomerClues;

/// So many spellings of items are remembered.
const SPELLINGS_MAX: usize = 200_000;

/// It gives an old sale our codes of its items and the id of its customer.
pub(crate) struct SaleNamer {
    pub(crate) items: Arc<ItemLookup>,
    pub(crate) customers: Arc<CustomerClues>,
    /// If they are given, each line gets the tax that its item's rate has in it.
    pub(crate) own_rates: Option<OwnRates>,
    pub(crate) without_item: String,
    /// It has what was found for a line's code and name.
    pub(crate) spellings: HashMap<[String; 2], NamedItem>,
    /// It has the first spelling of each code that no item has, by that code in capitals.
    pub(crate) unknown_codes: HashMap<String, String>,
}

pub(crate) struct OwnRates {
    pub(crate) classes: Vec<TaxClass>,
    /// It is for goods that are none of our items.
    pub(crate) usual: VatRate,
}

#[derive(Clone)]
pub(crate) struct NamedItem {
    code: String,
    rate: VatRate,
}

impl SaleNamer {
    fn find(&mut self, line: &PastLine) -> NamedItem {
        let classes = self.own_rates.as_ref().map_or(&[][..], |rates| &rates.classes);
        if let Some(item) = self.items.sold_as(&line.code, &line.name).filter(|_| line.code != AMOUNT_CODE_PREFIX) {
            return NamedItem { code: item.code.0.clone(), rate: item.rate_among(classes) };
        }
        let own_code = [&line.code, &line.name].into_iter().find(|text| !text.is_empty());
        let own_code = format!("{:.CODE_CHARS_MAX$}", own_code.map_or(AMOUNT_CODE_PREFIX, String::as_str));
        let rate = self.own_rates.as_ref().map_or(VatRate::None, |rates| rates.usual);
        NamedItem { code: self.unknown_codes.entry(own_code.to_uppercase()).or_insert(own_code).clone(), rate }
    }

    pub(crate) fn name(&mut self, OldSale { mut receipt, customer }: OldSale) -> PastSale {
        if self.spellings.len() > SPELLINGS_MAX {
            self.spellings.clear();
            self.unknown_codes.clear();
        }
        for line in &mut receipt.lines {
            let spelling = [line.code.clone(), line.name.clone()];
            let found = self.spellings.get(&spelling).cloned().unwrap_or_else(|| {
                let found = self.find(line);
                self.spellings.insert(spelling, found.clone());
                found
            });
            line.code = found.code;
            if line.code == AMOUNT_CODE_PREFIX {
                line.name.clone_from(&self.without_item);
            }
            if self.own_rates.is_some() && line.kind != PastLineKind::Charge {
                line.tax = found.rate.contained_in(line.total);
                line.discount -= found.rate.contained_in(line.discount);
            }
        }
        PastSale { customer: self.customers.find(&customer).unwrap_or_default().to_owned(), receipt }
    }
}
