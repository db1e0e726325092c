//! Prices the open sale of an exchange together with the goods that the customer keeps, and its return with it.

use std::collections::BTreeSet;

use domain::promotion::{Basket, PromotionOutcome, PromotionShare};
use domain::quantity::Quantity;
use domain::receipt::off::OffBy;
use domain::receipt::{Discount, DiscountBy, NewLine, OpenReceipt, ReceiptEvent, ReceiptInput, ReceiptOpening};
use domain::returns::{self, CarriedDiscount, ExchangePrice, NewGoods};
use domain::sale_error::SaleError;
use messages::v1::receipt::FoundReceipt;
use messages::v1::till::TillError;

use super::SalePricing;
use super::returns::{has_tickets, price_return, reprices, sold_basket};
use super::ticket_exchange::{ReturnTerms, ReturnedTickets};
use crate::returns::AS_PAID;
use crate::returns::exchange::count_unrounded;
use crate::returns::finding::sale;
use crate::returns::refunds::require_returnable;
use crate::sale::draft::ReceiptDraft;
use crate::sale::promotion_state::ExchangedSale;
use crate::storage::wire::sold;
use crate::till::Till;
use crate::till_state::{TillState, refused};

impl Till {
    /// Reads the sale whose goods the open one takes in exchange, unless that is done.
    pub(super) async fn load_exchanged(&mut self) -> Result<(), TillError> {
        let waiting = self.till_state.exchange_return().map(|draft| draft.receipt);
        let Some((of, waiting)) = waiting.and_then(|waiting| Some((waiting.opening().of?, waiting))) else {
            self.promoting.exchanged = None;
            return Ok(());
        };
        if self.promoting.exchanged.is_some() {
            return Ok(());
        }

        let found = sale(&self.till_state, of).await?;
        require_returnable(Some(&waiting), &found)?;
        let requested: Vec<(u32, Quantity)> =
            waiting.live_lines().filter_map(|line| Some((line.of_line?, line.quantity))).collect();
        let returning = returns::by_line(&mut sold(&found), &requested).map_err(refused)?;
        let exchanged = if has_tickets(&found.receipt) {
            ExchangedSale::Tickets(Box::pin(self.returned_tickets(&found, waiting.opening(), returning)).await?)
        } else {
            let basket = Box::new(sold_basket(&self.till_state, &found, waiting.opening()).await?);
            ExchangedSale::Goods { basket, returning, reprices: reprices(&self.till_state, &found.receipt) }
        };
        self.promoting.exchanged = Some(Box::new(exchanged));
        Ok(())
    }

    /// The waiting return may have been lowered already, so its whole refunds are worked out anew.
    async fn returned_tickets(
        &mut self,
        found: &FoundReceipt,
        opening: &ReceiptOpening,
        mut lines: Vec<NewLine>,
    ) -> Result<ReturnedTickets, TillError> {
        let sold = |line: &NewLine| found.receipt.lines.iter().find(|sold| Some(sold.line) == line.of_line);
        for line in &mut lines {
            line.traits.ticket = sold(line).and_then(|sold| sold.ticket.clone());
        }
        price_return(&self.till_state, found, opening, &mut lines).await?;
        let mut percents = vec![100; lines.len()];
        self.participants.limit_refunds(&lines, &mut percents).await?;
        let tags = |line| sold(line).map(|sold| sold.facts.tags.clone()).unwrap_or_default();
        let terms =
            lines.iter().zip(percents).map(|(line, percent)| ReturnTerms { percent, tags: tags(line) }).collect();
        Ok(ReturnedTickets { lines, terms })
    }

    /// Returns `None` unless the sale is part of an exchange against a receipt. `own` is what it gets by itself.
    pub(super) fn price_exchange(
        &self,
        sale: &OpenReceipt,
        basket: &Basket,
        own: &PromotionOutcome,
    ) -> Result<Option<SalePricing>, TillError> {
        let (Some(exchanged), Some(waiting)) = (&self.promoting.exchanged, self.till_state.exchange_return()) else {
            return Ok(None);
        };
        let rules = self.rules();
        let new = NewGoods { receipt: sale, basket, rules: &rules, outcome: own };
        let price = match &**exchanged {
            ExchangedSale::Goods { basket, returning, reprices } => {
                basket.price_exchange(returning.clone(), new, *reprices).map_err(refused)?
            }
            ExchangedSale::Tickets(tickets) => {
                let promoted = |line| own.shares.iter().filter(|share| share.line == line).map(|it| it.amount).sum();
                ExchangePrice { carried: tickets.carried_discounts(sale, promoted), returning: Vec::new() }
            }
        };

        let mut outcome = own.clone();
        for &CarriedDiscount { line, by, amount } in &price.carried {
            if let OffBy::Promotion(promotion) = by {
                let name = rules.promotions.iter().find(|known| known.id == promotion).map(|known| known.name.as_str());
                outcome.grant(PromotionShare { line, promotion, amount }, name);
            }
        }
        let mut draft = ReceiptDraft { receipt: sale.clone(), records: Vec::new() };
        draft.decide(&ReceiptInput::Promote(outcome.shares)).map_err(refused)?;
        carry_discounts(&mut draft, waiting.receipt.opening(), &price.carried).map_err(refused)?;

        let returning = match &**exchanged {
            ExchangedSale::Goods { .. } => price.returning,
            ExchangedSale::Tickets(tickets) => tickets.priced_against(&draft.receipt),
        };
        let repriced = with_lines(&self.till_state, &waiting, returning).map_err(refused)?;
        if repriced.records != waiting.records {
            draft.records.push(self.till_state.waiting_return(&repriced, AS_PAID)?);
        }
        Ok(Some(SalePricing { draft, credit: repriced.receipt.due(), considered: outcome.considered }))
    }
}

/// Gives the lines of `sale` the cashier's discounts and the makers' coupons that they take over, and removes those that
/// they no longer do. A discount that this cashier gives a line stands in place of them. `returned` is the opening of the
/// return.
pub(crate) fn carry_discounts(
    sale: &mut ReceiptDraft,
    returned: &ReceiptOpening,
    carried: &[CarriedDiscount],
) -> Result<(), SaleError> {
    let reason = format!("exchange {}", returned.of_number.as_deref().unwrap_or_default());
    let as_discount = |carried: &CarriedDiscount| {
        let by = match carried.by {
            OffBy::Hand => DiscountBy::Amount(carried.amount),
            OffBy::MakerCoupon => DiscountBy::MakerCoupon(carried.amount),
            _ => return None,
        };
        Some(Discount { line: Some(carried.line), by, reason: reason.clone() })
    };
    let wanted = Vec::from_iter(carried.iter().filter_map(as_discount));

    let given = Vec::from_iter(sale.receipt.discounts().iter().filter(|given| given.reason == reason).cloned());
    for line in BTreeSet::from_iter(given.iter().filter_map(|given| given.line)) {
        let is_of_line = |discount: &&Discount| discount.line == Some(line);
        if !given.iter().filter(is_of_line).eq(wanted.iter().filter(is_of_line)) {
            sale.decide(&ReceiptInput::RemoveDiscount { line: Some(line) })?;
        }
    }
    let discounted = BTreeSet::from_iter(sale.receipt.discounts().iter().map(|given| given.line));
    for discount in wanted.into_iter().filter(|discount| !discounted.contains(&discount.line)) {
        match sale.decide(&ReceiptInput::Discount(discount)) {
            // This cashier's own discounts have left no room for it.
            Ok(()) | Err(SaleError::DiscountTooLarge | SaleError::TooManyDiscounts) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Makes the waiting return again with the same goods at other sums. What it does to points stays as it was decided.
fn with_lines(
    till_state: &TillState,
    waiting: &ReceiptDraft,
    mut lines: Vec<NewLine>,
) -> Result<ReceiptDraft, SaleError> {
    for line in &mut lines {
        let before = waiting.receipt.live_lines().find(|before| before.of_line == line.of_line);
        line.traits.facts.return_reason = before.and_then(|before| before.traits.facts.return_reason);
    }
    let mut draft = ReceiptDraft::open(waiting.receipt.opening().clone());
    let mut lines = Some(lines);
    for event in waiting.records.iter().filter_map(|record| record.event()).skip(1) {
        match event {
            ReceiptEvent::LinesAdded { .. } => {
                draft.decide(&ReceiptInput::Add(lines.take().unwrap_or_default()))?;
            }
            ReceiptEvent::Tendered(tender) => {
                let mut tender = tender.clone();
                tender.amount = tender.amount.min(draft.receipt.due());
                draft.decide(&ReceiptInput::Tender { tender, rounding: None })?;
            }
            // These follow from the lines and the tenders.
            ReceiptEvent::Claimed { .. }
            | ReceiptEvent::Rounded { .. }
            | ReceiptEvent::TaxesSettled { .. }
            | ReceiptEvent::Paid { .. } => {}
            other => draft.note(other.clone()),
        }
    }
    count_unrounded(till_state, &mut draft)?;
    Ok(draft)
}
