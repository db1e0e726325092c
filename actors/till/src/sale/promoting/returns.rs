//! Finds the terms of a closed sale, by which its returns are priced, and withdraws the coupons that it printed.

use std::collections::BTreeMap;

use domain::money::Money;
use domain::promotion::{
    Basket, ConsideredPromotion, Promotion, PromotionRules, PromotionSummary, PromotionVerdict, coupon,
};
use domain::receipt::off::OffBy;
use domain::receipt::{NewLine, ReceiptKind, ReceiptOpening};
use domain::returns::{SaleTerms, SoldBasket};
use domain::tender::TenderKind;
use messages::v1::receipt::ending::discount_of;
use messages::v1::receipt::{FoundReceipt, Receipt as Sale};
use messages::v1::settings::SaleRules;
use messages::v1::till::TillError;

use crate::returns::refunds::{earlier_returns, withheld, withheld_tax};
use crate::storage::wire::sold;
use crate::till_state::{TillState, read_error, refused};

/// Whether returns of this sale are repriced here. Tickets without a promotion have their own terms of refund.
/// A check was priced as a whole, of which its receipt may be only a part.
pub(super) fn reprices(till_state: &TillState, sale: &Sale) -> bool {
    let is_check = sale.lines.iter().any(|line| line.facts.dish.is_some());
    till_state.section::<SaleRules>().returns_reprice
        && !is_check
        && (!has_tickets(sale) || sale.promoted().is_positive())
}

pub(crate) fn has_tickets(sale: &Sale) -> bool {
    sale.lines.iter().any(|line| line.ticket.is_some())
}

/// `opening` is that of the return.
pub(super) async fn sold_basket(
    till_state: &TillState,
    found: &FoundReceipt,
    opening: &ReceiptOpening,
) -> Result<SoldBasket, TillError> {
    let sale = &found.receipt;
    let earlier = earlier_returns(till_state, found).await?;
    let is_in_cash = sale.tenders.iter().all(|paid| paid.tender == TenderKind::Cash);
    let rules = rules_of(sale, &till_state.catalogue.promotions());
    Ok(SoldBasket::new(SaleTerms {
        lines: sold(found),
        basket: Box::pin(renamed_basket(till_state, sale, &rules)).await?,
        rules,
        store: sale.store.clone(),
        discounts: sale.discounts.iter().filter_map(discount_of).collect(),
        exemption: sale.tax.as_ref().and_then(|summary| summary.exemption.clone()),
        opening: ReceiptOpening { kind: ReceiptKind::Sale, of: None, ..opening.clone() },
        cash_rounding: till_state.cash_rounding().filter(|_| is_in_cash),
        withheld: withheld(found, &earlier),
        withheld_tax: withheld_tax(found, &earlier).unwrap_or(Money::ZERO),
    }))
}

async fn renamed_basket(till_state: &TillState, sale: &Sale, rules: &PromotionRules) -> Result<Basket, TillError> {
    let mut basket = sale.basket();
    let Some(report) = sale.promotions.as_deref().filter(|_| !rules.promotions.is_empty()) else { return Ok(basket) };
    let mut items = BTreeMap::new();
    for article in &basket.articles {
        let item = till_state.catalogue.by_former_code(&article.code).await.map_err(read_error)?;
        items.extend(item.map(|item| (article.line, item)));
    }
    basket.follow_renames(&rules.promotions, &report.considered, &items);
    Ok(basket)
}

/// The sale names every promotion that was in force for any of its goods. They may have been ended since, and others
/// published.
fn rules_of(sale: &Sale, current: &PromotionRules) -> PromotionRules {
    let considered = sale.promotions.as_deref().map_or(&[][..], |report| &report.considered);
    let taken: Vec<u32> = sale.lines.iter().flat_map(|line| line.promotions()).map(|(id, _)| id).collect();
    let as_it_was = |promotion: &Promotion| {
        let verdicts: Vec<&PromotionVerdict> =
            considered.iter().filter(|entry| entry.promotion == promotion.id).map(|entry| &entry.verdict).collect();
        if verdicts.contains(&&PromotionVerdict::OutOfPeriod) {
            // It began or ended while the receipt was open, so its period tells the lines apart.
            return Some(Promotion { from: promotion.from, until: promotion.until, ..promotion.timeless() });
        }
        (!verdicts.is_empty() || taken.contains(&promotion.id)).then(|| promotion.timeless())
    };
    PromotionRules {
        promotions: current.promotions.iter().filter_map(as_it_was).collect(),
        ..PromotionRules::default()
    }
}

/// Gives the lines of a return their refund. If they are the last goods of a sale that printed coupons, returns the
/// report that uses those up.
pub(crate) async fn price_return(
    till_state: &TillState,
    found: &FoundReceipt,
    opening: &ReceiptOpening,
    returning: &mut [NewLine],
) -> Result<Option<PromotionSummary>, TillError> {
    let sale = &found.receipt;
    let reprices = reprices(till_state, sale);
    let coupons = sale.promotions.as_deref().map_or(&[][..], |report| &report.coupons);
    // Another store, or this one before, may have repriced an earlier return.
    if !reprices && found.returned.is_empty() && coupons.is_empty() {
        return Ok(None);
    }

    let basket = sold_basket(till_state, found, opening).await?;
    basket.price_return(returning, reprices).map_err(refused)?;
    let use_of = |(_, code): &(String, String)| Some(coupon::use_of(coupon::promotion_of(code)?, code));
    let is_emptied = !coupons.is_empty() && basket.is_emptied_by(returning) && !basket.is_emptied_by(&[]);
    let uses = coupons.iter().filter_map(use_of);
    Ok(is_emptied.then(|| PromotionSummary { uses: uses.collect(), ..PromotionSummary::default() }))
}

/// Adds to a return's report the promotions that `sale` has given its `returning` lines, so that its paper names them.
pub(crate) fn with_promotion_names(
    report: Option<PromotionSummary>,
    sale: &Sale,
    returning: &[NewLine],
) -> Option<PromotionSummary> {
    let of_sale = sale.promotions.iter().flat_map(|report| &report.considered);
    let taken = of_sale.filter(|entry| entry.verdict == PromotionVerdict::Taken).filter_map(|entry| {
        let has_it = |line: &NewLine| line.off.iter().any(|off| off.by == OffBy::Promotion(entry.promotion));
        let lines = Vec::from_iter((1..).zip(returning).filter(|(_, line)| has_it(line)).map(|(number, _)| number));
        (!lines.is_empty()).then(|| ConsideredPromotion { lines, ..entry.clone() })
    });
    let considered = Vec::from_iter(taken);
    if considered.is_empty() { report } else { Some(PromotionSummary { considered, ..report.unwrap_or_default() }) }
}
