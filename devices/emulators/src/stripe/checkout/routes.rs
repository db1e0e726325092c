//! The API of the simulated Checkout: sessions and refunds.

use domain::money::Money;
use serde_json::Value;
use uuid::Uuid;

use super::ledger::{CheckoutControlError, CheckoutLedger, CheckoutStage, EmulatedCharge, KeptCheckout, key_of};
use super::payment_page::PAGES;
use crate::stripe::calls::{StripeCall, page};
use crate::stripe::objects::{EmulatedStripeError, StripeParameters};

/// Beyond this many sessions the oldest is forgotten.
const SESSIONS_MAX: usize = 100_000;
const LINES_MAX: usize = 100;
/// These are Stripe's limits for dollars and euros, in cents. The simulator has them for every currency.
const AMOUNT_MIN: i64 = 50;
const AMOUNT_MAX: i64 = 99_999_999;

const fn refusal(code: &'static str, message: &'static str) -> EmulatedStripeError {
    EmulatedStripeError { code, message }
}

impl From<CheckoutControlError> for EmulatedStripeError {
    fn from(error: CheckoutControlError) -> EmulatedStripeError {
        match error {
            CheckoutControlError::Unknown => EmulatedStripeError::MISSING,
            CheckoutControlError::WrongStage => EmulatedStripeError::WRONG_STATE,
            CheckoutControlError::WrongAmount => refusal("amount_too_large", "This amount cannot be refunded."),
            CheckoutControlError::Disputed => refusal("charge_disputed", "A disputed payment cannot be refunded."),
            CheckoutControlError::RefundRefused => refusal("charge_not_refundable", "This payment cannot be refunded."),
        }
    }
}

fn number(text: Option<&str>) -> Result<i64, EmulatedStripeError> {
    text.and_then(|text| text.parse().ok()).filter(|number| *number >= 0).ok_or(EmulatedStripeError::INVALID)
}

/// The result is safe in a header and in a quoted attribute.
fn checked_url(url: &str) -> Result<String, EmulatedStripeError> {
    let is_web = url.starts_with("http://") || url.starts_with("https://");
    let is_plain = url.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'"');
    if is_web && is_plain { Ok(url.to_owned()) } else { Err(refusal("url_invalid", "This is not a URL.")) }
}

/// The line items of a new session.
struct Basket {
    lines: Vec<String>,
    total: Money,
}

impl Basket {
    fn read(form: &StripeParameters) -> Result<Basket, EmulatedStripeError> {
        let mut lines = Vec::new();
        let mut total: i64 = 0;
        for index in 0..LINES_MAX {
            let field = |name: &str| form.get(&format!("line_items[{index}]{name}"));
            let Some(price) = field("[price_data][unit_amount]") else { break };
            total = total.saturating_add(number(Some(price))?.saturating_mul(number(field("[quantity]"))?));
            lines.push(field("[price_data][product_data][name]").ok_or(EmulatedStripeError::INVALID)?.to_owned());
            lines.extend(field("[price_data][product_data][description]").map(str::to_owned));
        }
        match total {
            ..AMOUNT_MIN => Err(refusal("amount_too_small", "The total must be at least 0.50.")),
            AMOUNT_MIN..=AMOUNT_MAX => Ok(Basket { lines, total: Money::from_minor(total) }),
            _ => Err(refusal("amount_too_large", "The total must be at most 999,999.99.")),
        }
    }
}

impl CheckoutLedger {
    /// The URLs of payment pages begin with `origin`.
    pub(super) fn route(
        &mut self,
        method: &str,
        call: &StripeCall<'_>,
        origin: &str,
    ) -> Result<Value, EmulatedStripeError> {
        let StripeCall { path, form, .. } = call;
        let segments: Vec<&str> = path.strip_prefix("/v1/").unwrap_or_default().split('/').collect();
        match (method, segments.as_slice()) {
            ("POST", ["checkout", "sessions"]) => self.create_session(form, origin),
            ("GET", ["checkout", "sessions"]) => self.list_sessions(path, form),
            ("GET", ["checkout", "sessions", id]) => Ok(shown(self.session(id)?, form, "payment_intent")),
            ("POST", ["checkout", "sessions", id, "expire"]) => {
                self.expire(id)?;
                Ok(self.session(id)?.show())
            }
            ("POST", ["refunds"]) => {
                let payment = form.get("payment_intent").ok_or(EmulatedStripeError::INVALID)?;
                let amount = form.get("amount").map(|amount| number(Some(amount))).transpose()?;
                Ok(self.refund(payment, amount.map(Money::from_minor), form.metadata())?)
            }
            ("GET", ["refunds"]) => self.list_refunds(path, form),
            _ => Err(EmulatedStripeError::MISSING),
        }
    }

    fn create_session(&mut self, form: &StripeParameters, origin: &str) -> Result<Value, EmulatedStripeError> {
        if form.get("mode") != Some("payment") || form.0.values().any(String::is_empty) {
            return Err(EmulatedStripeError::INVALID);
        }
        let required = |name| form.get(name).ok_or(EmulatedStripeError::INVALID);
        let currency = required("line_items[0][price_data][currency]")?.to_owned();
        let Basket { lines, total } = Basket::read(form)?;
        let key = Uuid::now_v7();
        let id = format!("cs_test_{}", key.simple());
        let session = KeptCheckout {
            stage: CheckoutStage::Open,
            is_disputed: false,
            created: self.now_seconds,
            currency,
            lines,
            url: format!("{origin}{PAGES}{id}"),
            success_url: checked_url(required("success_url")?)?,
            cancel_url: form.get("cancel_url").map(checked_url).transpose()?,
            metadata: form.metadata(),
            charge: EmulatedCharge {
                payment: format!("pi_{}", key.simple()),
                checkout: id,
                reference: form.get("client_reference_id").unwrap_or_default().to_owned(),
                email: form.get("customer_email").unwrap_or_default().to_owned(),
                amount: total,
                refunds: Vec::new(),
            },
        };
        if self.sessions.len() == SESSIONS_MAX {
            self.sessions.pop_first();
        }
        Ok(self.sessions.entry(key).or_insert(session).show())
    }

    fn list_sessions(&self, path: &str, query: &StripeParameters) -> Result<Value, EmulatedStripeError> {
        let last_seen = query.get("starting_after").map_or(Ok(Uuid::max()), key_of)?;
        let since = number(query.get("created[gte]").or(Some("0")))?;
        let status = query.get("status");
        let newest_first = self.sessions.range(..last_seen).rev().map(|(_, session)| session);
        let listed = newest_first
            .filter(|session| session.created >= since && status.is_none_or(|status| status == session.stage.status()));
        Ok(page(path, query, listed.map(|session| shown(session, query, "data.payment_intent"))))
    }

    fn list_refunds(&self, path: &str, query: &StripeParameters) -> Result<Value, EmulatedStripeError> {
        let sessions = match query.get("payment_intent") {
            Some(payment) => vec![self.session(payment)?],
            None => self.sessions.values().collect(),
        };
        let mut refunds = Vec::new();
        for session in sessions {
            refunds.extend(session.charge.refunds.iter().map(|refund| (session, refund)));
        }
        refunds.retain(|(_, refund)| query.get("starting_after").is_none_or(|last_seen| *refund.id < *last_seen));
        refunds.sort_by_key(|(_, refund)| &refund.id);
        Ok(page(path, query, refunds.iter().rev().map(|(session, refund)| session.show_refund(refund))))
    }
}

fn shown(session: &KeptCheckout, query: &StripeParameters, intent_path: &str) -> Value {
    if query.lists("expand", intent_path) { session.show_with_intent() } else { session.show() }
}
