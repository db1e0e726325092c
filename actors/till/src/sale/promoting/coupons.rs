//! Coupons and promo codes at the till, and claims on what the head office counts.
//!
//! Only the head office grants a use, so tills that are cut off cannot take one coupon twice. A claim does not lapse: the
//! receipt's document confirms or releases it, however late it arrives.

use std::time::Duration;

use domain::claims::{Claim, ClaimKind};
use domain::promotion::{Promotion, PromotionSummary, PromotionUse, PromotionVerdict, coupon};
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptInput, ReceiptKind};
use domain::sale_error::SaleError;
use link::requests::ClaimUsesRpc;
use messages::v1::promotions::ClaimUses;
use messages::v1::till::{TillError, TillReply};

use crate::sale::draft::ReceiptDraft;
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::refused;
use crate::till_status::JournalRecord;
use crate::upstream::ask;

/// A customer at the counter waits this long; the store waits less for the head office.
const CLAIM_DEADLINE: Duration = Duration::from_secs(3);

impl Till {
    /// Takes a coupon or a promo code; `None` if `code` is neither.
    pub(crate) async fn take_code(&mut self, code: &str) -> Result<Option<TillReply>, TillError> {
        let rules = self.rules();
        let store = self.till_state.settings.store.clone();
        let code = code.trim().to_uppercase();
        let coupon_of = coupon::promotion_of(&code);
        let matches_code = |promotion: &&Promotion| match coupon_of {
            Some(_) => promotion.asks("coupon") && coupon::is_genuine(promotion, &code),
            None => promotion.names("code", &code),
        };
        if !rules.promotions.iter().any(|promotion| matches_code(&promotion)) {
            return if coupon_of.is_some() { Err(refused(SaleError::CouponUnknown)) } else { Ok(None) };
        }

        let opened_at = self.till_state.receipt().map_or(self.till_state.now(), |open| open.opening().at);
        let at = self.till_state.store_time(opened_at);
        let running = rules.of_store(&store).filter(matches_code).find(|promotion| promotion.runs_at(at.naive_local()));
        let promotion = running.ok_or_else(|| refused(SaleError::CouponNotNow))?;
        if self.till_state.next_kind() == ReceiptKind::Return {
            return Err(refused(SaleError::NotForSale(code)));
        }
        let mut presented_codes = self.till_state.receipt().into_iter().flat_map(OpenReceipt::codes);
        if coupon_of.is_some() && presented_codes.any(|other| coupon::promotion_of(other) == coupon_of) {
            return Err(refused(SaleError::CouponTwice));
        }

        if self.till_state.receipt().is_none() {
            let draft = ReceiptDraft::open(self.till_state.next_opening()?);
            self.till_state.commit(TillChanges::of(draft.records)).await?;
        }
        let records = self.till_state.decide(&ReceiptInput::ShowCode(code.clone()))?;
        if coupon_of.is_some() {
            self.pin_rules();
            // The cashier has asked for this wait.
            self.promoting.is_cut_off = false;
            match self.claim(promotion, &[coupon::use_of(promotion.id, &code)]).await? {
                Some(PromotionVerdict::UsedUp) => return Err(refused(SaleError::CouponUsed)),
                Some(_) => return Err(refused(SaleError::CouponUnchecked)),
                None => {}
            }
        }
        self.till_state.commit(TillChanges::of(records)).await?;
        Ok(Some(TillReply { promotion: Some(promotion.name.clone()), ..self.till_state.due_reply() }))
    }

    /// Tells the head office at once of the coupons that the open return withdraws. If it does not answer, the return's
    /// document tells it later.
    pub(crate) async fn withdraw_coupons(&self) {
        let open_return = self.till_state.receipt().filter(|receipt| receipt.opening().kind == ReceiptKind::Return);
        for usage in open_return.and_then(OpenReceipt::report).into_iter().flat_map(|report| &report.uses) {
            let question = ClaimUses { receipt: self.till_state.uid(), uses: vec![usage.clone()] };
            if ask::<ClaimUsesRpc>(self.till_state.upstream.as_ref(), &question, CLAIM_DEADLINE).await.is_none() {
                return;
            }
        }
    }

    /// Claims these uses for the open receipt. Returns the reason if they are refused.
    pub(super) async fn claim(
        &mut self,
        promotion: &Promotion,
        uses: &[PromotionUse],
    ) -> Result<Option<PromotionVerdict>, TillError> {
        let Some(sale) = self.till_state.receipt() else { return Err(refused(SaleError::NoReceipt)) };
        let uses: Vec<PromotionUse> =
            uses.iter().filter(|usage| !sale.claims().holds(ClaimKind::Promotion, &usage.key)).cloned().collect();
        if sale.report().is_none() {
            // The head office releases the claims of receipts that have a report, also those whose answer was lost.
            let report = ReceiptEvent::Explained(Box::<PromotionSummary>::default());
            self.till_state.commit(TillChanges::of(vec![JournalRecord::Receipt(report)])).await?;
        }

        let question = ClaimUses { receipt: self.till_state.uid(), uses };
        let upstream = self.till_state.upstream.as_ref().filter(|_| !self.promoting.is_cut_off);
        let granted: Option<bool> = ask::<ClaimUsesRpc>(upstream, &question, CLAIM_DEADLINE).await;
        self.promoting.is_cut_off = granted.is_none();
        match granted {
            Some(false) => return Ok(Some(PromotionVerdict::UsedUp)),
            None if !promotion.limits.unchecked && !self.till_state.settings.training => {
                return Ok(Some(PromotionVerdict::Unchecked));
            }
            Some(true) | None => {}
        }

        let claims =
            question.uses.into_iter().map(|usage| Claim { kind: ClaimKind::Promotion, key: usage.key, amount: None });
        let records = claims.map(|claim| JournalRecord::Receipt(ReceiptEvent::Claimed { claim })).collect();
        self.till_state.commit(TillChanges::of(records)).await?;
        Ok(None)
    }
}
