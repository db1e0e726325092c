//! Keeps the open sale's promotions up to date after every command, and writes down why before it is paid.

mod coupons;
mod exchange;
mod returns;
mod ticket_exchange;

use std::collections::BTreeSet;
use std::sync::Arc;

use domain::claims::ClaimKind;
use domain::money::Money;
use domain::promotion::{
    Basket, BasketCustomer, ConsideredPromotion, Promotion, PromotionOutcome, PromotionRules, PromotionSummary,
    PromotionUse, PromotionVerdict, SaleContext, coupon,
};
use domain::receipt::off::OffBy;
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptInput};
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::v1::receipt::ending;
use messages::v1::till::{PriceExplanation, TillCommand, TillError, TillReply};

use crate::payment::paying::due_after_credit;
use crate::sale::draft::ReceiptDraft;
use crate::sale::promotion_state::{PromotionState, RefusedUses};
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::refused;
use crate::till_status::JournalRecord;

pub(crate) use exchange::carry_discounts;
pub(crate) use returns::{has_tickets, price_return, with_promotion_names};
pub(crate) use ticket_exchange::ReturnedTickets;
pub use ticket_exchange::reduce_refund;

/// Limited promotions that one command may ask the head office about. The receipt gets no others.
const CLAIMS_AT_ONCE_MAX: usize = 8;

/// How the customer is about to pay.
#[derive(Clone, Copy, Default)]
struct PaymentIntent {
    tender: Option<TenderKind>,
    points: Money,
}

/// The open sale with its promotions, before that is stored.
struct SalePricing {
    draft: ReceiptDraft,
    /// What the goods that come back in an exchange are worth.
    credit: Money,
    considered: Vec<ConsideredPromotion>,
}

impl Till {
    /// Returns the open sale, if promotions may change it. The sums of a corrected sale are final.
    fn sale(&self) -> Option<&OpenReceipt> {
        let is_new = |sale: &&OpenReceipt| sale.lines().iter().all(|line| line.of_line.is_none());
        self.till_state.receipt().filter(|receipt| receipt.takes_promotions()).filter(is_new)
    }

    fn rules(&self) -> Arc<PromotionRules> {
        let is_pinned = self.till_state.receipt().is_some() && self.promoting.receipt == Some(self.till_state.uid());
        if is_pinned { self.promoting.rules.clone() } else { self.till_state.catalogue.promotions() }
    }

    fn pin_rules(&mut self) {
        let receipt = self.till_state.receipt().map(|_| self.till_state.uid());
        let latest = self.till_state.catalogue.promotions();
        if self.promoting.receipt != receipt {
            self.promoting = PromotionState { receipt, rules: latest.clone(), ..PromotionState::default() };
        } else if receipt.is_some() && !Arc::ptr_eq(&self.promoting.latest_rules, &latest) {
            self.promoting.rules = Arc::new(self.promoting.rules.knowing_groups_of(&latest));
        }
        self.promoting.latest_rules = latest;
    }

    /// Whether the engine can have anything to say; for most shops' receipts it is never called.
    fn may_be_promoted(&self, sale: &OpenReceipt) -> bool {
        !self.rules().promotions.is_empty()
            || self.promoting.exchanged.is_some()
            || sale.live_lines().any(|line| !line.traits.facts.are_none() || line.promoted().is_positive())
    }

    fn basket(&self, rules: &PromotionRules, sale: &OpenReceipt, intent: PaymentIntent) -> Basket {
        let customer = sale.customer().filter(|_| !self.accounts.is_declined(&self.till_state)).map(|number| {
            let tier = sale.known_customer().map(|known| &known.tier).filter(|tier| !tier.is_empty());
            let inherited = sale.known_customer().into_iter().flat_map(|known| &known.groups);
            let groups = tier.into_iter().chain(rules.groups.of_customer(number)).chain(inherited).cloned().collect();
            let birthday = sale.known_customer().and_then(|known| known.birthday);
            let price_list = sale.known_customer().map(|known| known.price_list.clone()).unwrap_or_default();
            BasketCustomer { groups, birthday, price_list }
        });
        let mut occasion = SaleContext {
            at: self.till_state.store_time(sale.opening().at).naive_local(),
            till: self.till_state.settings.till.0,
            sequence: sale.opening().sequence,
            customer,
            codes: sale.codes().to_vec(),
            tender: intent.tender,
            points: intent.points,
            barred: Vec::new(),
        };
        for promotion in rules.of_store(&self.till_state.settings.store) {
            if let Some(verdict) = self.barring_verdict(promotion, sale, &occasion) {
                occasion.barred.push((promotion.id, verdict));
            }
        }
        Basket { occasion, articles: sale.articles() }
    }

    /// Returns why the sale may not take a limited promotion, if it may not.
    fn barring_verdict(
        &self,
        promotion: &Promotion,
        sale: &OpenReceipt,
        occasion: &SaleContext,
    ) -> Option<PromotionVerdict> {
        let uses = uses(promotion, sale, occasion);
        if !uses.is_empty()
            && let Some(refused) = self.promoting.refused.iter().find(|refused| refused.uses == uses)
        {
            return Some(refused.verdict.clone());
        }

        // One person may have several cards: the limit waits until the store has said who it is.
        let is_personal = promotion.limits.customer.is_some() || promotion.limits.customer_day.is_some();
        let is_unidentified = occasion.customer.is_some() && sale.known_customer().is_none();
        (is_personal && is_unidentified && !promotion.limits.unchecked).then_some(PromotionVerdict::Unchecked)
    }

    fn outcome(&self, sale: &OpenReceipt, intent: PaymentIntent) -> (Basket, PromotionOutcome) {
        let rules = self.rules();
        let basket = self.basket(&rules, sale, intent);
        let store = &self.till_state.settings.store;
        let outcome = if sale.has_check_prices() {
            sale.promotions_with_check(&rules, store, &basket)
        } else {
            self.promoting.outcomes.outcome(&rules, store, &basket)
        };
        (basket, outcome)
    }

    /// Returns the outcome, once the head office has counted each limited promotion in it.
    async fn granted_outcome(
        &mut self,
        intent: PaymentIntent,
    ) -> Result<Option<(Basket, PromotionOutcome)>, TillError> {
        self.pin_rules();
        if self.sale().is_some() {
            Box::pin(self.load_exchanged()).await?;
        }
        let rules = self.rules();
        let mut rounds = 0;
        loop {
            let Some(sale) = self.sale().filter(|sale| self.may_be_promoted(sale)) else { return Ok(None) };
            let (basket, outcome) = self.outcome(sale, intent);
            let is_held = |usage: &PromotionUse| sale.claims().holds(ClaimKind::Promotion, &usage.key);
            let mut wanted = applied_promotions(&rules, &outcome)
                .map(|promotion| (promotion, uses(promotion, sale, &basket.occasion)));
            let Some((promotion, uses)) = wanted.find(|(_, uses)| !uses.iter().all(is_held)) else {
                return Ok(Some((basket, outcome)));
            };

            // Each round grants or bars one promotion, so there are no more rounds than promotions.
            rounds += 1;
            let refusal = if rounds > CLAIMS_AT_ONCE_MAX {
                Some(PromotionVerdict::Unchecked)
            } else {
                self.claim(promotion, &uses).await?
            };
            if let Some(verdict) = refusal {
                self.promoting.refused.push(RefusedUses { uses, verdict });
            }
        }
    }

    /// Returns whether the receipt's sums have changed.
    pub(crate) async fn promote(&mut self) -> bool {
        Box::pin(self.try_promote()).await.unwrap_or_else(|error| {
            // The payment tries again, and is refused if that fails too.
            tracing::warn!(%error, "cannot apply promotions yet");
            false
        })
    }

    async fn try_promote(&mut self) -> Result<bool, TillError> {
        let Some((basket, outcome)) = self.granted_outcome(PaymentIntent::default()).await? else { return Ok(false) };
        let Some(sale) = self.sale() else { return Ok(false) };
        let records = match self.price_exchange(sale, &basket, &outcome)? {
            Some(pricing) => pricing.draft.records,
            None => self.till_state.decide(&ReceiptInput::Promote(outcome.shares))?,
        };
        let is_changed = !records.is_empty();
        self.till_state.commit_if_any(TillChanges::of(records)).await?;
        Ok(is_changed)
    }

    fn price(&self, basket: &Basket, outcome: &PromotionOutcome) -> Result<SalePricing, TillError> {
        let sale = self.sale().ok_or_else(|| refused(SaleError::NoReceipt))?;
        if let Some(pricing) = self.price_exchange(sale, basket, outcome)? {
            return Ok(pricing);
        }
        let mut draft = ReceiptDraft { receipt: sale.clone(), records: Vec::new() };
        draft.decide(&ReceiptInput::Promote(outcome.shares.clone())).map_err(refused)?;
        let credit = self.till_state.exchange_return().map_or(Money::ZERO, |waiting| waiting.receipt.due());
        Ok(SalePricing { draft, credit, considered: outcome.considered.clone() })
    }

    /// Applies the promotions that depend on how the customer pays, and stores the report. If that changes the total, a
    /// payment of exactly the old total becomes one of the new; cash stays what was handed over.
    pub(crate) async fn promote_payment(&mut self, command: &mut TillCommand) -> Result<(), TillError> {
        let (tender, amount) = match command {
            TillCommand::Pay { tender, amount, .. } => (*tender, amount),
            TillCommand::ChangeToPoints { cash } => (TenderKind::Cash, cash),
            TillCommand::Burn { points } => (TenderKind::Points, &mut points.unwrap_or_default()),
            _ => return Ok(()),
        };
        let intent = match tender {
            TenderKind::Points => PaymentIntent { tender: None, points: *amount },
            _ => PaymentIntent { tender: Some(tender), points: Money::ZERO },
        };

        let Some((mut basket, mut outcome)) = self.granted_outcome(intent).await? else { return Ok(()) };
        let mut pricing = self.price(&basket, &outcome)?;
        let due = due_after_credit(&self.till_state, &pricing.draft.receipt, pricing.credit, tender);
        if intent.tender.is_some() && *amount < due {
            (basket, outcome) = self.granted_outcome(PaymentIntent::default()).await?.unwrap_or((basket, outcome));
            pricing = self.price(&basket, &outcome)?;
        } else if !matches!(tender, TenderKind::Cash | TenderKind::Points) && Some(*amount) == self.till_state.due() {
            *amount = due;
        }

        let Some(sale) = self.sale() else { return Ok(()) };
        let mut records = pricing.draft.records;
        // The head office counts only what the sale has earned by itself.
        outcome.considered = pricing.considered;
        records.extend(self.report(sale, &basket, outcome).map(JournalRecord::Receipt));
        self.till_state.commit_if_any(TillChanges::of(records)).await
    }

    /// Returns the event that stores the report, unless there is nothing new to say.
    fn report(&self, sale: &OpenReceipt, basket: &Basket, outcome: PromotionOutcome) -> Option<ReceiptEvent> {
        let rules = self.rules();
        let uses = applied_promotions(&rules, &outcome)
            .flat_map(|promotion| uses(promotion, sale, &basket.occasion))
            .collect();
        let issued = rules.issued(&self.till_state.settings.store, basket);
        let coupons = issued
            .map(|promotion| (promotion.name.clone(), coupon::of_receipt(promotion, sale.opening().uid)))
            .collect();
        let report = PromotionSummary { uses, coupons, ..PromotionSummary::new(basket, outcome.considered) };
        let is_new = match sale.report() {
            Some(stored) => *stored != report,
            None => !report.considered.is_empty() || !report.coupons.is_empty(),
        };
        is_new.then(|| ReceiptEvent::Explained(Box::new(report)))
    }

    /// Promotes a whole receipt of a script. It cannot wait for the head office, so it gets no limited promotion.
    pub(crate) fn promote_whole(&self, draft: &mut ReceiptDraft, tender: Option<TenderKind>) -> Result<(), TillError> {
        if !draft.receipt.takes_promotions() || !self.may_be_promoted(&draft.receipt) {
            return Ok(());
        }
        let rules = self.rules();
        let mut basket = self.basket(&rules, &draft.receipt, PaymentIntent { tender, points: Money::ZERO });
        basket.occasion.barred = barred_without_claim(&rules);
        let outcome = rules.apply(&self.till_state.settings.store, &basket);
        draft.decide(&ReceiptInput::Promote(outcome.shares.clone())).map_err(refused)?;
        if let Some(event) = self.report(&draft.receipt, &basket, outcome) {
            draft.note(event);
        }
        Ok(())
    }

    pub(crate) fn explain(&self) -> Result<TillReply, TillError> {
        self.till_state.signed_on()?;
        let considered_in =
            |report: Option<&PromotionSummary>| report.map(|report| report.considered.clone()).unwrap_or_default();
        let explained = match (self.till_state.receipt(), &self.dialogue.closed) {
            (Some(open), _) => PriceExplanation {
                lines: open.lines().iter().map(ending::line).collect(),
                considered: match self.sale() {
                    Some(sale) => {
                        let (basket, outcome) = self.outcome(sale, PaymentIntent::default());
                        self.price(&basket, &outcome)?.considered
                    }
                    None => considered_in(open.report()),
                },
            },
            (None, Some(last)) => {
                PriceExplanation { lines: last.lines.clone(), considered: considered_in(last.promotions.as_deref()) }
            }
            (None, None) => PriceExplanation::default(),
        };
        Ok(TillReply { explained: Some(Box::new(explained)), ..TillReply::default() })
    }

    pub(crate) fn promotion_names(&self) -> Vec<(u32, String)> {
        let offs = self.till_state.receipt().into_iter().flat_map(OpenReceipt::live_lines).flat_map(|line| line.off());
        let ids: BTreeSet<OffBy> = offs.map(|off| off.by).collect();
        let rules = self.rules();
        let named = rules.promotions.iter().filter(|promotion| ids.contains(&OffBy::Promotion(promotion.id)));
        named.map(|promotion| (promotion.id, promotion.name.clone())).collect()
    }

    /// Returns what is due with each tender that a promotion makes cheaper.
    pub(crate) fn due_by_tender(&self) -> Vec<(TenderKind, Money)> {
        let Some(sale) = self.sale() else { return Vec::new() };
        let rules = self.rules();
        let by_tender: Vec<&Promotion> =
            rules.of_store(&self.till_state.settings.store).filter(|promotion| promotion.asks("tender")).collect();

        let mut cheaper = Vec::new();
        for &tender in TenderKind::ALL.iter() {
            if !by_tender.iter().any(|promotion| promotion.names("tender", tender.name())) {
                continue;
            }
            let (basket, outcome) = self.outcome(sale, PaymentIntent { tender: Some(tender), points: Money::ZERO });
            if let Ok(SalePricing { draft, credit, .. }) = self.price(&basket, &outcome)
                && draft.receipt.total() < sale.total()
            {
                cheaper.push((tender, due_after_credit(&self.till_state, &draft.receipt, credit, tender)));
            }
        }
        cheaper
    }
}

/// Bars the promotions that need the head office's answer.
fn barred_without_claim(rules: &PromotionRules) -> Vec<(u32, PromotionVerdict)> {
    let is_counted =
        |promotion: &&Promotion| !promotion.limits.unchecked && !promotion.uses(Default::default(), "").is_empty();
    rules.promotions.iter().filter(is_counted).map(|promotion| (promotion.id, PromotionVerdict::Unchecked)).collect()
}

fn applied_promotions<'a>(
    rules: &'a PromotionRules,
    outcome: &PromotionOutcome,
) -> impl Iterator<Item = &'a Promotion> + use<'a> {
    let ids: BTreeSet<u32> = outcome.shares.iter().map(|share| share.promotion).collect();
    rules.promotions.iter().filter(move |promotion| ids.contains(&promotion.id))
}

/// Returns what the head office counts if the sale takes this promotion.
fn uses(promotion: &Promotion, sale: &OpenReceipt, occasion: &SaleContext) -> Vec<PromotionUse> {
    let owner = sale.known_customer().map(|known| format!("#{}", known.owner));
    let mut uses = promotion.uses(occasion.at, owner.as_deref().or(sale.customer()).unwrap_or_default());
    let own = sale.codes().iter().find(|code| coupon::promotion_of(code) == Some(promotion.id));
    uses.extend(own.map(|code| coupon::use_of(promotion.id, code)));
    uses
}
