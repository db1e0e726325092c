//! Coupons and promo codes at the till, and claims on what the head office counts.
//!
//! Only the head office grants a use, so tills that are cut off cannot take one coupon twice. A claim does not lapse: the
//! receipt's document confirms or releases it, however late it arrives.

use std::time::Duration;

use domain::claims::{Claim, ClaimKind};
use domain::promotion::{Promotion, Report, Use, Verdict, coupon};
use domain::receipt::{Event, Input, Receipt, ReceiptKind};
use domain::refusal::Refusal;
use link::requests::CLAIM_USES;
use messages::v1::promotions::ClaimUses;
use messages::v1::till::{TillError, TillReply};

use crate::above::ask;
use crate::books::refused;
use crate::desk::Record;
use crate::draft::Draft;
use crate::store::Changes;
use crate::till::Till;

/// A customer at the counter waits this long; the store waits less for the head office.
const CLAIM_DEADLINE: Duration = Duration::from_secs(3);

impl Till {
    /// Takes a coupon or a promo code; `None` if `code` is neither.
    pub(crate) async fn take_code(&mut self, code: &str) -> Result<Option<TillReply>, TillError> {
        let (rules, store, code) = (self.rules(), self.books.settings.store.clone(), code.trim().to_uppercase());
        let coupon_of = coupon::promotion_of(&code);
        let is_meant = |it: &&Promotion| match coupon_of {
            Some(_) => it.asks("coupon") && coupon::is_genuine(it, &code),
            None => it.names("code", &code),
        };
        if !rules.promotions.iter().any(|it| is_meant(&it)) {
            return if coupon_of.is_some() { Err(refused(Refusal::CouponUnknown)) } else { Ok(None) };
        }
        let at = self.books.store_time(self.books.receipt().map_or(self.books.now(), |open| open.opening().at));
        let running = rules.of_store(&store).filter(is_meant).find(|it| it.runs_at(at.naive_local()));
        let promotion = running.ok_or_else(|| refused(Refusal::CouponNotNow))?;
        if self.books.next_kind() == ReceiptKind::Return {
            return Err(refused(Refusal::NotForSale(code)));
        }
        let mut shown = self.books.receipt().into_iter().flat_map(Receipt::codes);
        if coupon_of.is_some() && shown.any(|other| coupon::promotion_of(other) == coupon_of) {
            return Err(refused(Refusal::CouponTwice));
        }
        if self.books.receipt().is_none() {
            self.books.commit(Changes::of(Draft::open(self.books.next_opening()?).records)).await?;
        }
        let records = self.books.decide(&Input::ShowCode(code.clone()))?;
        if coupon_of.is_some() {
            self.keep_rules();
            // The cashier has asked for this wait.
            self.promoting.is_cut_off = false;
            match self.claim(promotion, &[coupon::use_of(promotion.id, &code)]).await? {
                Some(Verdict::UsedUp) => return Err(refused(Refusal::CouponUsed)),
                Some(_) => return Err(refused(Refusal::CouponUnchecked)),
                None => {}
            }
        }
        self.books.commit(Changes::of(records)).await?;
        Ok(Some(TillReply { promotion: Some(promotion.name.clone()), ..self.books.due_reply() }))
    }

    /// Has the open receipt hold these uses. Returns why it does not.
    pub(super) async fn claim(&mut self, promotion: &Promotion, uses: &[Use]) -> Result<Option<Verdict>, TillError> {
        let Some(sale) = self.books.receipt() else { return Err(refused(Refusal::NoReceipt)) };
        let uses: Vec<Use> =
            uses.iter().filter(|it| !sale.claims().holds(ClaimKind::Promotion, &it.key)).cloned().collect();
        if sale.report().is_none() {
            // The head office releases the claims of receipts that have a report, also those whose answer was lost.
            let report = Event::Explained(Box::<Report>::default());
            self.books.commit(Changes::of(vec![Record::Receipt(report)])).await?;
        }
        let question = ClaimUses { receipt: self.books.uid(), uses };
        let above = self.books.above.as_ref().filter(|_| !self.promoting.is_cut_off);
        let granted: Option<bool> = ask(above, CLAIM_USES, &question, CLAIM_DEADLINE).await;
        self.promoting.is_cut_off = granted.is_none();
        match granted {
            Some(false) => return Ok(Some(Verdict::UsedUp)),
            None if !promotion.limits.unchecked && !self.books.settings.training => {
                return Ok(Some(Verdict::Unchecked));
            }
            Some(true) | None => {}
        }
        let claims =
            question.uses.into_iter().map(|it| Claim { kind: ClaimKind::Promotion, key: it.key, amount: None });
        let records = claims.map(|claim| Record::Receipt(Event::Claimed { claim })).collect();
        self.books.commit(Changes::of(records)).await.map(|()| None)
    }
}
