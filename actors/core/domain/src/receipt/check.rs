//! Lines that a restaurant's check has priced. A receipt may hold only a part of the check, so it keeps their promotions,
//! discounts and taxes, and adds only what the payer brings: a card, a coupon, a tender.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::off::{Deduction, OffBy};
use super::{Line, OpenReceipt, PriceVat, pricing};
use crate::allocation::{spread, spread_within};
use crate::dish::DishRole;
use crate::ids::StoreId;
use crate::money::Money;
use crate::promotion::{
    Basket, BasketLine, CARD_PRICE, PromotionOutcome, PromotionRules, PromotionShare, PromotionVerdict,
    apply_promotions,
};
use crate::rounding;
use crate::tax::LineTax;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckPrice {
    pub off: Vec<Deduction>,
    /// `off` is already taken off. It has no added tax.
    pub amount: Money,
    /// They hold for as long as the line costs `amount`, and the till has the same rates and kind of prices.
    pub taxes: Vec<LineTax>,
    pub prices: PriceVat,
    /// It is a service charge that shrinks with a cashier's discount on the dishes.
    pub follows_discounts: bool,
}

impl Line {
    /// Returns the discount that a waiter gave on the check.
    pub(super) fn check_discount(&self) -> Money {
        let off = self.traits.check.iter().flat_map(|check| &check.off);
        off.filter(|off| off.by == OffBy::Hand).map(|off| off.amount).sum()
    }

    pub(super) fn has_role(&self, role: DishRole) -> bool {
        self.traits.facts.dish.is_some_and(|dish| dish.role == role)
    }
}

impl OpenReceipt {
    /// It is false for the lines of a check that an earlier release has priced.
    pub fn has_check_prices(&self) -> bool {
        self.live_lines().any(|line| line.traits.check.is_some())
    }

    /// Returns the check's own promotions, and on top of them as much as the payer and any other goods add.
    pub fn promotions_with_check(&self, rules: &PromotionRules, store: &StoreId, basket: &Basket) -> PromotionOutcome {
        let is_on_check = |line: u32| self.lines[super::index(line)].traits.check.is_some();
        let promotion = |id: u32| rules.promotions.iter().find(|promotion| promotion.id == id);
        let name = |id: u32| if id == CARD_PRICE { Some("") } else { promotion(id).map(|found| found.name.as_str()) };

        let mut dishes = Basket { occasion: basket.occasion.clone(), articles: whole_dishes(&basket.articles) };
        let mut outcome = rules.apply(store, &dishes);
        dishes.articles.retain(|article| is_on_check(article.line));
        dishes.occasion.customer = None;
        let for_anybody = apply_promotions(rules.of_store(store).filter(|promotion| !promotion.needs_payer()), &dishes);
        let gain = (outcome.saved() - for_anybody.saved()).max(Money::ZERO);

        let mut added = std::mem::take(&mut outcome.shares);
        added
            .retain(|share| !is_on_check(share.line) || promotion(share.promotion).is_none_or(|own| own.needs_payer()));
        let amounts: Vec<Money> = added.iter().map(|share| share.amount).collect();
        let gains = spread(gain.min(amounts.iter().copied().sum()), &amounts);

        outcome.considered.retain(|entry| entry.verdict != PromotionVerdict::Taken);
        let mut rooms = BTreeMap::new();
        for line in self.live_lines() {
            let Some(check) = &line.traits.check else { continue };
            rooms.insert(line.number, check.amount);
            for off in &check.off {
                if let OffBy::Promotion(id) = off.by {
                    outcome.grant(PromotionShare { line: line.number, promotion: id, amount: off.amount }, name(id));
                }
            }
        }
        for (share, amount) in added.into_iter().zip(gains) {
            let share = PromotionShare { amount, ..share };
            let shares = if is_on_check(share.line) { self.spread_over_dish(share, &mut rooms) } else { vec![share] };
            for share in shares.into_iter().filter(|share| share.amount.is_positive()) {
                outcome.grant(share, name(share.promotion));
            }
        }
        outcome
    }

    /// Spreads a share over a dish and its parts. `rooms` has what each line still costs.
    fn spread_over_dish(&self, share: PromotionShare, rooms: &mut BTreeMap<u32, Money>) -> Vec<PromotionShare> {
        let from_dish = self.lines[super::index(share.line)..].iter();
        let dish = from_dish.take_while(|line| line.number == share.line || line.has_role(DishRole::ComboPart));
        let lines: Vec<&Line> = dish.filter(|line| pricing::is_discountable(line)).collect();
        let left: Vec<Money> = lines.iter().map(|line| rooms.get(&line.number).copied().unwrap_or_default()).collect();
        let priced: Money = lines.iter().filter_map(|line| line.traits.check.as_ref()).map(|check| check.amount).sum();
        if !priced.is_positive() {
            return Vec::new();
        }

        // A waiter's discount comes off what promotions leave, so it has taken its part of this share already.
        let discount: Money = lines.iter().map(|line| line.check_discount()).sum();
        let amount = rounding::share(share.amount, priced.minor(), (priced + discount).minor());
        let mut shares = Vec::new();
        for (line, amount) in lines.iter().zip(spread_within(amount, &left, &left)) {
            rooms.entry(line.number).and_modify(|room| *room -= amount);
            shares.push(PromotionShare { line: line.number, amount, ..share });
        }
        shares
    }
}

/// Promotions see a combo as one article, and no service charge.
fn whole_dishes(articles: &[BasketLine]) -> Vec<BasketLine> {
    let mut dishes: Vec<BasketLine> = Vec::new();
    for article in articles {
        match (article.facts.dish.map(|dish| dish.role), dishes.last_mut()) {
            (Some(DishRole::ServiceCharge), _) => {}
            (Some(DishRole::ComboPart), Some(dish)) => {
                dish.regular += article.regular;
                dish.price = (dish.price.rounded() + article.price.rounded()).into();
            }
            _ => dishes.push(article.clone()),
        }
    }
    dishes
}
