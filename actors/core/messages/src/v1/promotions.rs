//! Promotions and price documents between nodes: their datasets, the counting of uses, and a closed sale as a basket.

use domain::ids::ReceiptId;
use domain::money::Money;
use domain::promotion::{
    Basket, BasketCustomer, BasketLine, Promotion, PromotionRules, PromotionUse, SaleContext, TargetGroups,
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
        let is_used = if key == GROUPS_KEY {
            from_body::<TargetGroups>(&body).map(|groups| rules.groups = groups).is_ok()
        } else {
            let promotion = from_body::<Promotion>(&body).ok().filter(|promotion| promotion.check().is_ok());
            promotion.map(|promotion| rules.promotions.push(promotion)).is_some()
        };
        unusable.extend((!is_used).then_some(key));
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
    /// What each promotion took off it.
    pub fn promotions(&self) -> impl Iterator<Item = (u32, Money)> {
        self.off.iter().filter_map(|off| if let OffBy::Promotion(id) = off.by { Some((id, off.amount)) } else { None })
    }
}

impl Receipt {
    /// What its promotions took off.
    pub fn promoted(&self) -> Money {
        self.lines.iter().filter(|line| !line.voided).flat_map(ReceiptLine::promotions).map(|(_, amount)| amount).sum()
    }

    /// What the engine saw of this sale. If no promotion was considered then, the receipt has no report: the time is
    /// that of closing, and every line but a deposit is discountable.
    pub fn basket(&self) -> Basket {
        let report = self.promotions.as_deref();
        let article = |line: &ReceiptLine| {
            let plain = line_amount(line.unit_price, line.quantity);
            let paid = line.amount + line.discount;
            let regular = match report {
                Some(report) => report.sums.iter().find(|(of, _)| *of == line.line).map_or(plain, |(_, sum)| *sum),
                None if self.tax.is_some() => line.shelf_amount(self.price_vat()) + line.discount,
                // An earlier version added VAT on top.
                None if paid - line.vat == plain => plain,
                None => paid,
            };
            let is_fixed = report.is_some_and(|report| report.fixed.contains(&line.line)) || line.facts.is_overridden;
            BasketLine {
                line: line.line,
                code: line.code.clone(),
                group: line.group.clone(),
                quantity: line.quantity,
                unit: line.unit,
                price: line.unit_price,
                regular: regular.max(Money::ZERO),
                is_discountable: !is_fixed && line.deposit_of.is_none(),
                facts: line.facts.clone(),
            }
        };
        let goods = self.lines.iter().filter(|line| !line.voided && !line.load && line.quantity.is_positive());
        let occasion = report.map_or_else(|| self.occasion(), |report| report.occasion.clone());
        Basket { occasion, articles: goods.map(article).collect() }
    }

    fn occasion(&self) -> SaleContext {
        let points = self.points.as_deref();
        let customer = || BasketCustomer {
            groups: points.iter().map(|points| points.tier.clone()).filter(|tier| !tier.is_empty()).collect(),
            birthday: points.and_then(|points| points.birthday),
        };
        let tender = self.tenders.first().map(|paid| paid.tender);
        SaleContext {
            at: self.at.naive_local(),
            till: self.till.0,
            sequence: self.sequence,
            customer: self.customer.as_ref().map(|_| customer()),
            tender: tender.filter(|first| self.tenders.iter().all(|paid| paid.tender == *first)),
            points: points.map_or(Money::ZERO, |points| points.burned),
            ..SaleContext::default()
        }
    }
}
