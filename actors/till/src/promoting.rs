//! Keeps the open sale's promotions up to date after every command, and writes down why before it is paid.

mod cache;
mod coupons;
pub(crate) mod returns;

use std::collections::BTreeSet;
use std::sync::Arc;

use domain::claims::ClaimKind;
use domain::ids::ReceiptId;
use domain::money::Money;
use domain::promotion::{
    Basket, BasketCustomer, BasketLine, Promotion, PromotionOutcome, PromotionRules, PromotionSummary, PromotionUse,
    PromotionVerdict, SaleContext, coupon,
};
use domain::receipt::off::OffBy;
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptInput};
use domain::tender::TenderKind;
use messages::v1::till::{PriceExplanation, TillCommand, TillError, TillReply};

use self::cache::OutcomeCache;
use crate::draft::ReceiptDraft;
use crate::paying::due_by;
use crate::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, refused};
use crate::till_status::JournalRecord;
use crate::{receipt_text, wire};

/// Limited promotions that one command may ask the head office about. The receipt gets no others.
const CLAIMS_AT_ONCE_MAX: usize = 8;

/// What the till remembers about the open receipt. After a restart it takes the rules and asks the head office anew.
#[derive(Default)]
pub(crate) struct PromotionState {
    receipt: Option<ReceiptId>,
    /// As they were when the receipt was opened.
    rules: Arc<PromotionRules>,
    /// Uses that were not granted.
    refused: Vec<(Vec<PromotionUse>, PromotionVerdict)>,
    /// The head office has failed to answer once; the customer does not wait for it again.
    is_cut_off: bool,
    pub(crate) outcomes: OutcomeCache,
}

/// How the customer is about to pay.
#[derive(Clone, Copy, Default)]
struct PaymentIntent {
    tender: Option<TenderKind>,
    points: Money,
}

impl Till {
    /// The open sale, if promotions may change it. The sums of a corrected sale are final.
    fn sale(&self) -> Option<&OpenReceipt> {
        let is_new = |sale: &&OpenReceipt| sale.lines().iter().all(|line| line.of_line.is_none());
        self.till_state.receipt().filter(|receipt| receipt.takes_promotions()).filter(is_new)
    }

    fn rules(&self) -> Arc<PromotionRules> {
        let is_kept = self.till_state.receipt().is_some() && self.promoting.receipt == Some(self.till_state.uid());
        if is_kept { self.promoting.rules.clone() } else { self.till_state.catalogue.promotions() }
    }

    fn keep_rules(&mut self) {
        let receipt = self.till_state.receipt().map(|_| self.till_state.uid());
        if self.promoting.receipt != receipt {
            self.promoting =
                PromotionState { receipt, rules: self.till_state.catalogue.promotions(), ..PromotionState::default() };
        }
    }

    /// Whether the engine can have anything to say; for most shops' receipts it is never called.
    fn may_be_promoted(&self, sale: &OpenReceipt) -> bool {
        !self.rules().promotions.is_empty()
            || sale.live_lines().any(|line| !line.traits.facts.are_none() || line.promoted().is_positive())
    }

    fn basket(&self, rules: &PromotionRules, sale: &OpenReceipt, intent: PaymentIntent) -> Basket {
        let customer = sale.customer().filter(|_| !self.accounts.is_declined(&self.till_state)).map(|number| {
            let tier = sale.known_customer().map(|known| &known.tier).filter(|tier| !tier.is_empty());
            let groups = tier.into_iter().chain(rules.groups.of_customer(number)).cloned().collect();
            BasketCustomer { groups, birthday: sale.known_customer().and_then(|known| known.birthday) }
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
            let is_personal = promotion.limits.customer.or(promotion.limits.customer_day).is_some();
            // One person may have several cards: the limit waits until the store has said who it is.
            let waits = is_personal
                && occasion.customer.is_some()
                && sale.known_customer().is_none()
                && !promotion.limits.unchecked;
            let uses = uses(promotion, sale, &occasion);
            let refused = self.promoting.refused.iter().find(|(asked, _)| !asked.is_empty() && *asked == uses);
            let why = refused.map(|(_, why)| why.clone()).or(waits.then_some(PromotionVerdict::Unchecked));
            occasion.barred.extend(why.map(|why| (promotion.id, why)));
        }
        Basket { occasion, articles: sale.articles() }
    }

    fn outcome(&self, sale: &OpenReceipt, intent: PaymentIntent) -> (Basket, PromotionOutcome) {
        let rules = self.rules();
        let basket = self.basket(&rules, sale, intent);
        let outcome = self.promoting.outcomes.outcome(&rules, &self.till_state.settings.store, &basket);
        (basket, outcome)
    }

    /// The outcome, once the head office has counted each limited promotion in it.
    async fn granted(&mut self, intent: PaymentIntent) -> Result<Option<(Basket, PromotionOutcome)>, TillError> {
        self.keep_rules();
        let rules = self.rules();
        let mut asked = 0;
        loop {
            let Some(sale) = self.sale().filter(|sale| self.may_be_promoted(sale)) else { return Ok(None) };
            let (basket, outcome) = self.outcome(sale, intent);
            let is_held = |usage: &PromotionUse| sale.claims().holds(ClaimKind::Promotion, &usage.key);
            let mut wanted =
                taken(&rules, &outcome).map(|promotion| (promotion, uses(promotion, sale, &basket.occasion)));
            let Some((promotion, uses)) = wanted.find(|(_, uses)| !uses.iter().all(is_held)) else {
                return Ok(Some((basket, outcome)));
            };
            // Each round grants or bars one promotion, so there are no more rounds than promotions.
            asked += 1;
            let why = if asked > CLAIMS_AT_ONCE_MAX {
                Some(PromotionVerdict::Unchecked)
            } else {
                self.claim(promotion, &uses).await?
            };
            self.promoting.refused.extend(why.map(|why| (uses, why)));
        }
    }

    /// Returns whether the receipt's sums have changed.
    pub(crate) async fn promote(&mut self) -> bool {
        let promoted = async {
            let Some((_, outcome)) = self.granted(PaymentIntent::default()).await? else { return Ok(false) };
            let records = self.till_state.decide(&ReceiptInput::Promote(outcome.shares))?;
            let is_changed = !records.is_empty();
            self.till_state.commit_if_any(TillChanges::of(records)).await.map(|()| is_changed)
        };
        Box::pin(promoted).await.unwrap_or_else(|error: TillError| {
            // The payment tries again, and is refused if that fails too.
            tracing::warn!(%error, "cannot apply promotions yet");
            false
        })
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
        let Some((mut basket, mut outcome)) = self.granted(intent).await? else { return Ok(()) };
        let after = self.till_state.after_input(&ReceiptInput::Promote(outcome.shares.clone()))?;
        let due = due_by(&self.till_state, &after, tender);
        if intent.tender.is_some() && *amount < due {
            (basket, outcome) = self.granted(PaymentIntent::default()).await?.unwrap_or((basket, outcome));
        } else if !matches!(tender, TenderKind::Cash | TenderKind::Points) && Some(*amount) == self.till_state.due() {
            *amount = due;
        }
        let Some(sale) = self.sale() else { return Ok(()) };
        let mut records = self.till_state.decide(&ReceiptInput::Promote(outcome.shares.clone()))?;
        records.extend(self.report(sale, &basket, outcome).map(JournalRecord::Receipt));
        self.till_state.commit_if_any(TillChanges::of(records)).await
    }

    /// The event that stores the report, unless there is nothing new to say.
    fn report(&self, sale: &OpenReceipt, basket: &Basket, outcome: PromotionOutcome) -> Option<ReceiptEvent> {
        let rules = self.rules();
        let uses = taken(&rules, &outcome).flat_map(|promotion| uses(promotion, sale, &basket.occasion)).collect();
        let issued = rules.issued(&self.till_state.settings.store, basket);
        let coupons = issued
            .map(|promotion| (promotion.name.clone(), coupon::of_receipt(promotion, sale.opening().uid)))
            .collect();
        let report = PromotionSummary { uses, coupons, ..PromotionSummary::new(basket, outcome.considered) };
        let is_empty = report.considered.is_empty() && report.coupons.is_empty();
        sale.report().map_or(!is_empty, |known| *known != report).then(|| ReceiptEvent::Explained(Box::new(report)))
    }

    /// For a whole receipt of a script. It cannot wait for the head office, so it gets no limited promotion.
    pub(crate) fn promote_whole(&self, draft: &mut ReceiptDraft, tender: Option<TenderKind>) -> Result<(), TillError> {
        if !draft.receipt.takes_promotions() || !self.may_be_promoted(&draft.receipt) {
            return Ok(());
        }
        let rules = self.rules();
        let mut basket = self.basket(&rules, &draft.receipt, PaymentIntent { tender, points: Money::ZERO });
        basket.occasion.barred = counted(&rules);
        let outcome = rules.apply(&self.till_state.settings.store, &basket);
        draft.decide(&ReceiptInput::Promote(outcome.shares.clone())).map_err(refused)?;
        self.report(&draft.receipt, &basket, outcome).into_iter().for_each(|event| draft.note(event));
        Ok(())
    }

    pub(crate) fn explain(&self) -> Result<TillReply, TillError> {
        self.till_state.signed_on()?;
        let said =
            |report: Option<&PromotionSummary>| report.map(|report| report.considered.clone()).unwrap_or_default();
        let explained = match (self.till_state.receipt(), &self.dialogue.closed) {
            (Some(open), _) => PriceExplanation {
                lines: open.lines().iter().map(wire::line).collect(),
                considered: match self.sale() {
                    Some(sale) => self.outcome(sale, PaymentIntent::default()).1.considered,
                    None => said(open.report()),
                },
            },
            (None, Some(last)) => {
                PriceExplanation { lines: last.lines.clone(), considered: said(last.promotions.as_deref()) }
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

    pub(crate) fn due_by_tender(&self) -> Vec<(TenderKind, Money)> {
        let Some(sale) = self.sale() else { return Vec::new() };
        let rules = self.rules();
        let by_tender: Vec<&Promotion> =
            rules.of_store(&self.till_state.settings.store).filter(|promotion| promotion.asks("tender")).collect();
        let cheaper = |&tender: &TenderKind| {
            let shares = self.outcome(sale, PaymentIntent { tender: Some(tender), points: Money::ZERO }).1.shares;
            let after = self
                .till_state
                .after_input(&ReceiptInput::Promote(shares))
                .ok()
                .filter(|receipt| receipt.total() < sale.total())?;
            Some((tender, due_by(&self.till_state, &after, tender)))
        };
        TenderKind::ALL
            .iter()
            .filter(|kind| by_tender.iter().any(|promotion| promotion.names("tender", kind.name())))
            .filter_map(cheaper)
            .collect()
    }
}

/// The rows of a pre-bill for the promotions that any guest gets now; none if there are none.
pub(crate) fn quote(
    till_state: &TillState,
    articles: Vec<BasketLine>,
    total: Money,
    label: String,
    language: &str,
) -> Vec<(String, String)> {
    let rules = till_state.catalogue.promotions();
    let till = till_state.settings.till.0;
    let at = till_state.store_time(till_state.now()).naive_local();
    let occasion = SaleContext {
        at,
        till,
        sequence: till_state.status().next_sequence,
        barred: counted(&rules),
        ..SaleContext::default()
    };
    let outcome = rules.apply(&till_state.settings.store, &Basket { occasion, articles });
    let saved =
        |id| outcome.shares.iter().filter(|share| share.promotion == id).map(|share| share.amount).sum::<Money>();
    let rows = taken(&rules, &outcome).map(|promotion| (promotion.name.clone(), -saved(promotion.id)));
    let left = outcome.saved().is_positive().then(|| (label, total - outcome.saved()));
    rows.chain(left).map(|(text, amount)| (text, receipt_text::figure(language, amount))).collect()
}

/// The promotions that need the head office's answer, barred.
fn counted(rules: &PromotionRules) -> Vec<(u32, PromotionVerdict)> {
    let is_counted =
        |promotion: &&Promotion| !promotion.limits.unchecked && !promotion.uses(Default::default(), "").is_empty();
    rules.promotions.iter().filter(is_counted).map(|promotion| (promotion.id, PromotionVerdict::Unchecked)).collect()
}

fn taken<'a>(rules: &'a PromotionRules, outcome: &PromotionOutcome) -> impl Iterator<Item = &'a Promotion> + use<'a> {
    let ids: BTreeSet<u32> = outcome.shares.iter().map(|share| share.promotion).collect();
    rules.promotions.iter().filter(move |promotion| ids.contains(&promotion.id))
}

/// What the head office counts if the sale takes this promotion.
fn uses(promotion: &Promotion, sale: &OpenReceipt, occasion: &SaleContext) -> Vec<PromotionUse> {
    let owner = sale.known_customer().map(|known| format!("#{}", known.owner));
    let mut uses = promotion.uses(occasion.at, owner.as_deref().or(sale.customer()).unwrap_or_default());
    let own = sale.codes().iter().find(|code| coupon::promotion_of(code) == Some(promotion.id));
    uses.extend(own.map(|code| coupon::use_of(promotion.id, code)));
    uses
}
