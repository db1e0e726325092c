//! Promotions and price documents between nodes: their datasets, the counting of uses, and a closed sale as a basket.

use domain::ids::ReceiptId;
use domain::money::Money;
use domain::promotion::{
    Basket, BasketCustomer, BasketLine, LineFacts, Promotion, PromotionRules, PromotionUse, SaleContext, TargetGroups,
};
use domain::receipt::off::OffBy;
use domain::rounding::line_amount;
use serde::{Deserialize, Serialize};

use super::receipt::{Receipt, ReceiptLine};
use crate::codec::from_body;

/// A [`Promotion`] by its id, and the [`TargetGroups`] under [`GROUPS_KEY`].
pub const PROMOTIONS: &str = "promotions";
pub const GROUPS_KEY: &str = "groups";
/// `domain::prices::ItemPrices` by item code.
pub const PRICES: &str = "prices";

/// The rules that the rows of [`PROMOTIONS`] make, and the keys of rows that this version cannot use.
pub fn rules_of(rows: impl IntoIterator<Item = (String, Vec<u8>)>) -> (PromotionRules, Vec<String>) {
    let mut rules = PromotionRules::default();
    let mut unusable = Vec::new();
    for (key, body) in rows {
        if key == GROUPS_KEY {
            match from_body::<TargetGroups>(&body) {
                Ok(groups) => rules.groups = groups,
                Err(_) => unusable.push(key),
            }
        } else {
            match from_body::<Promotion>(&body) {
                Ok(promotion) if promotion.check().is_ok() => rules.promotions.push(promotion),
                _ => unusable.push(key),
            }
        }
    }
    rules.promotions.sort_by_key(|promotion| promotion.id);
    (rules, unusable)
}

/// Count all these uses for the receipt, or none. They are held until the receipt reaches the head office, which keeps
/// those that its report names. Answer: whether they were granted. Repeat: yes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimUses {
    pub receipt: ReceiptId,
    pub uses: Vec<PromotionUse>,
}

impl ReceiptLine {
    /// Returns the id of each promotion with the amount that it took off the line.
    pub fn promotions(&self) -> impl Iterator<Item = (u32, Money)> {
        self.off.iter().filter_map(|off| match off.by {
            OffBy::Promotion(id) => Some((id, off.amount)),
            _ => None,
        })
    }
}

impl Receipt {
    /// Returns the sum that promotions took off the receipt.
    pub fn promoted(&self) -> Money {
        self.lines.iter().filter(|line| !line.voided).flat_map(ReceiptLine::promotions).map(|(_, amount)| amount).sum()
    }

    /// Rebuilds the basket that the promotion engine saw. If no promotion was considered then, the receipt has no
    /// report: the time is that of closing, and every line but a deposit is discountable.
    pub fn basket(&self) -> Basket {
        let occasion = match &self.promotions {
            Some(report) => report.occasion.clone(),
            None => self.context_at_closing(),
        };
        let goods = self.lines.iter().filter(|line| !line.voided && !line.load && line.quantity.is_positive());
        Basket { occasion, articles: goods.map(|line| self.basket_line(line)).collect() }
    }

    fn basket_line(&self, line: &ReceiptLine) -> BasketLine {
        let report = self.promotions.as_deref();
        let is_fixed = report.is_some_and(|report| report.fixed.contains(&line.line)) || line.facts.is_overridden;
        BasketLine {
            line: line.line,
            code: line.code.clone(),
            group: line.group.clone(),
            quantity: line.quantity,
            unit: line.unit,
            price: line.unit_price,
            regular: self.regular_amount(line).max(Money::ZERO),
            is_discountable: !is_fixed && line.deposit_of.is_none(),
            facts: LineFacts { is_deposit: line.deposit_of.is_some(), ..line.facts.clone() },
        }
    }

    /// Returns what the line cost before any discount.
    fn regular_amount(&self, line: &ReceiptLine) -> Money {
        let at_unit_price = line_amount(line.unit_price, line.quantity);
        let undiscounted = line.amount + line.discount;
        match &self.promotions {
            Some(report) => {
                let recorded = report.sums.iter().find(|(number, _)| *number == line.line);
                recorded.map_or(at_unit_price, |(_, sum)| *sum)
            }
            None if self.tax.is_some() => line.shelf_amount(self.price_vat()) + line.discount,
            // An earlier version added VAT on top.
            None if undiscounted - line.vat == at_unit_price => at_unit_price,
            None => undiscounted,
        }
    }

    fn context_at_closing(&self) -> SaleContext {
        let points = self.points.as_deref();
        let customer = || BasketCustomer {
            groups: points.iter().map(|points| points.tier.clone()).filter(|tier| !tier.is_empty()).collect(),
            birthday: points.and_then(|points| points.birthday),
            ..BasketCustomer::default()
        };
        let first_tender = self.tenders.first().map(|paid| paid.tender);
        let only_tender = first_tender.filter(|first| self.tenders.iter().all(|paid| paid.tender == *first));
        SaleContext {
            at: self.at.naive_local(),
            till: self.till.0,
            sequence: self.sequence,
            customer: self.customer.is_some().then(customer),
            tender: only_tender,
            points: points.map_or(Money::ZERO, |points| points.burned),
            ..SaleContext::default()
        }
    }
}
