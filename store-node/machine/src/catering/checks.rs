//! A restaurant check in a receipt: scanning its code claims it and adds its lines, and the receipt's end settles it.

use std::time::Duration;

use domain::claims::{Claim, ClaimKind};
use domain::ids::ReceiptId;
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptKind};
use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use messages::v1::till::TillError;
use restaurant::bill;
use restaurant::order::CheckId;
use restaurant::order_error::OrderError;
use restaurant::order_replica::{ClaimCheck, CurrentMenu, EndClaim, Holds, OrderReplica, PinClaim};
use runtime::node::ChildRef;
use runtime::reference::SendError;
use till::{HookResult, JournalRecord, Participant, ReceiptHook, TillState};
use web::texts::Language;

/// The till that opened the order stores a claim within a second, if it is there at all.
const PIN_TRIES_MAX: u32 = 12;
const PIN_RETRY_DELAY: Duration = Duration::from_millis(250);
/// A desk that waits for a silent server must not hold up a sale; the till asks again in a few seconds.
const HOLDS_TIMEOUT: Duration = Duration::from_millis(250);

pub(super) struct ChecksParticipant {
    pub(super) desk: ChildRef<OrderReplica>,
    pub(super) language: Language,
}

fn refused(code: &str, text: String) -> TillError {
    TillError::Refused { code: code.to_owned(), text, facts: Box::default() }
}

impl ChecksParticipant {
    fn till_result<T>(&self, answer: Result<Result<T, OrderError>, SendError>) -> Result<T, TillError> {
        let answer = answer.unwrap_or(Err(OrderError::NoAnswer));
        answer.map_err(|refusal| refused(refusal.code(), refusal.message(&restaurant::localizer(self.language))))
    }

    /// If the lines cannot be committed after all, the till reports the receipt as unknown, which releases the claim.
    async fn claim(&self, check: CheckId, till_state: &TillState) -> Result<Vec<JournalRecord>, TillError> {
        if till_state.receipt().is_some() || till_state.next_kind() != ReceiptKind::Sale {
            let refusal = domain::sale_error::SaleError::ReceiptOpen;
            return Err(refused(refusal.code(), refusal.to_string()));
        }

        let claimed = self.desk.reference().ask(ClaimCheck { check, receipt: till_state.uid() }).await;
        let (check, part) = self.till_result(claimed)?;
        let l10n = restaurant::localizer(self.language);
        let rows = bill::parts(&check, &l10n, till_state.has_promotions()).swap_remove(part);
        let menu = self.till_result(self.desk.reference().ask(CurrentMenu).await.map(Ok))?;

        let lines = rows.iter().map(|row| till_state.with_taxes(row.line(), row.tax_class(&menu)));
        let mut records = till_state.adding(lines.collect::<Result<_, _>>()?)?;
        let claim = Claim { kind: ClaimKind::Check, key: check.id.to_string(), amount: Some(bill::total(&rows)) };
        records.push(JournalRecord::Receipt(ReceiptEvent::Claimed { claim }));
        Ok(records)
    }

    async fn pin(&self, receipt: ReceiptId) -> Result<(), TillError> {
        let desk = self.desk.reference();
        for _ in 1..PIN_TRIES_MAX {
            match desk.ask(PinClaim(receipt)).await {
                Ok(Err(OrderError::TillAway(_))) => tokio::time::sleep(PIN_RETRY_DELAY).await,
                answer => return self.till_result(answer),
            }
        }
        self.till_result(desk.ask(PinClaim(receipt)).await)
    }

    async fn answer(&self, hook: ReceiptHook<'_>, till_state: &TillState) -> Result<Vec<JournalRecord>, TillError> {
        let has_check = |receipt: &OpenReceipt| receipt.claims().all().any(|(claim, _)| claim.kind == ClaimKind::Check);
        let end = match hook {
            ReceiptHook::Scanned(code) => match bill::read_code(code) {
                Some(check) => return self.claim(check, till_state).await,
                None => return Ok(Vec::new()),
            },
            // `Pinned` comes after the money, too late: a till that has lost its claim must still be able to refuse.
            ReceiptHook::Paying if till_state.receipt().is_some_and(has_check) => {
                return self.pin(till_state.uid()).await.map(|()| Vec::new());
            }
            ReceiptHook::Ended(ended) if ended.is_closed() => EndClaim::Closed(Box::new(ended.receipt.clone())),
            ReceiptHook::Ended(ended) => EndClaim::Cancelled(ended.receipt.uid),
            ReceiptHook::Unknown(receipt) => EndClaim::Unknown(receipt),
            ReceiptHook::Adding { .. } | ReceiptHook::Changed | ReceiptHook::Paying | ReceiptHook::Pinned => {
                return Ok(Vec::new());
            }
        };
        self.till_result(self.desk.reference().ask(end).await).map(|()| Vec::new())
    }
}

impl Participant for ChecksParticipant {
    fn at<'a>(&'a mut self, hook: ReceiptHook<'a>, till_state: &'a TillState) -> HookResult<'a> {
        self.answer(hook, till_state).boxed_local()
    }

    fn holds(&mut self) -> LocalBoxFuture<'_, Vec<ReceiptId>> {
        async { self.desk.reference().ask_within(HOLDS_TIMEOUT, Holds).await.unwrap_or_default() }.boxed_local()
    }
}
