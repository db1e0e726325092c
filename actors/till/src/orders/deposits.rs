//! Takes the deposit of an order, refunds it the way it was paid, and corrects its tender.

use domain::customer_order::{CustomerOrder, OrderEntry};
use domain::money::Money;
use domain::receipt::order::{OrderStep, OrderTask};
use domain::receipt::{ReceiptInput, ReceiptKind, Tender};
use domain::rights::TillRight;
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use messages::v1::receipt::{Receipt, ending};
use messages::v1::till::{TillError, TillReply};

use super::{by_number, hold_order, own_order};
use crate::returns::refunds::{cash_of, permit_other_way};
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods::money_line;
use crate::shift::staff::noted_grants;
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, refused};
use receipt_text::MoneyLine;

impl Till {
    pub(super) async fn open_deposit(&mut self, order: CustomerOrder, amount: Money) -> Result<TillReply, TillError> {
        order.check_deposit(amount, self.till_state.now().date_naive()).map_err(refused)?;
        let draft = draft(&self.till_state, OrderTask::new(OrderStep::Deposit, order), amount)?;
        self.till_state.commit(TillChanges::of(draft.records)).await?;
        Ok(self.dialogue.added(&self.till_state, Some(1)))
    }

    pub(super) async fn open_refund(&mut self, number: String, amount: Option<Money>) -> Result<TillReply, TillError> {
        let till_state = &mut self.till_state;
        till_state.require_no_receipt()?;
        let order = own_order(till_state, number).await?;
        let amount = amount.unwrap_or_else(|| order.deposit());
        order.check_refund(amount).map_err(refused)?;
        begin_refund(till_state, OrderTask::new(OrderStep::Refund, order), amount, TillChanges::default()).await?;
        Ok(self.dialogue.added(till_state, Some(1)))
    }

    /// Pays `tender` out of the open refund. A card gets back at most what it has paid, and cash beyond what was paid in
    /// cash needs a right.
    pub(crate) async fn refund_deposit(&mut self, tender: Tender) -> Result<TillReply, TillError> {
        let Some(receipt) = self.till_state.receipt() else { return Err(refused(SaleError::NoReceipt)) };
        let Some(task) = receipt.order() else { return Err(refused(SaleError::NoSuchOrder)) };
        if tender.kind.needs_terminal() && !self.devices.has_terminal(tender.kind) {
            return Err(refused(SaleError::NoTerminal));
        }
        let mut left = task.refundable();
        for paid in receipt.tenders() {
            left.deduct_refund(paid);
        }

        let parts = left.parts_of(&tender).map_err(refused)?;
        let permitted = permit_other_way(&mut self.till_state, None, &left, &parts).await?;
        self.till_state.commit_if_any(permitted).await?;
        for part in parts {
            if self.devices.has_terminal(part.kind) && part.amount.is_positive() {
                let reply = self.refund_to_card(part).await?;
                if reply.receipt.is_some() {
                    return Ok(reply);
                }
            } else {
                let tender = Tender { proof: None, ..part };
                let rounding = self.till_state.cash_rounding();
                self.till_state.record(&ReceiptInput::Tender { tender, rounding }).await?;
            }
        }
        self.finish_if_paid().await
    }

    /// Refunds the deposit as it was keyed. `linked` has the receipt that takes it again.
    pub(crate) async fn refund_for_correction(
        &mut self,
        deposit: DepositCorrection,
        linked: TillChanges,
    ) -> Result<TillReply, TillError> {
        let DepositCorrection { order, entry } = deposit;
        let till_state = &mut self.till_state;
        till_state.shift()?.decide_drawer(cash_of(&entry.tenders)).map_err(refused)?;
        let task = OrderTask { step: OrderStep::Refund, order, corrects: Some(entry.id) };
        begin_refund(till_state, task, entry.amount, linked).await?;
        hold_order(till_state).await?;

        // Cash is rounded, so it comes last.
        let mut payments = entry.tenders;
        payments.sort_by_key(|paid| paid.kind == TenderKind::Cash);
        let mut reply = TillReply::default();
        for paid in payments {
            reply = self.refund_deposit(Tender { way: paid.way, ..Tender::new(paid.kind, paid.amount) }).await?;
        }
        Ok(reply)
    }
}

async fn begin_refund(
    till_state: &mut TillState,
    task: OrderTask,
    amount: Money,
    linked: TillChanges,
) -> Result<(), TillError> {
    let mut draft = draft(till_state, task, amount)?;
    let permitted = till_state.permit_payout(TillRight::ReturnByReceipt, amount).await?;
    for event in noted_grants(&permitted) {
        draft.note(event);
    }
    till_state.commit(permitted.and(TillChanges::of(draft.records)).and(linked)).await
}

/// A deposit whose tender was keyed wrongly.
pub(crate) struct DepositCorrection {
    order: CustomerOrder,
    entry: OrderEntry,
}

impl DepositCorrection {
    pub(crate) fn taken_again(&self, till_state: &TillState) -> Result<ReceiptDraft, TillError> {
        let mut order = self.order.clone();
        order.entries.retain(|entry| entry.id != self.entry.id);
        let task = OrderTask { step: OrderStep::Deposit, order, corrects: Some(self.entry.id) };
        draft(till_state, task, self.entry.amount)
    }
}

/// Returns `None` if `sale` has taken no deposit.
pub(crate) async fn deposit_correction(
    till_state: &TillState,
    sale: &Receipt,
) -> Result<Option<DepositCorrection>, TillError> {
    let Some(paid) = sale.order.as_deref().filter(|_| sale.moves_deposit()) else { return Ok(None) };
    let order = own_order(till_state, paid.number.clone()).await?;
    let entry = order.correctable_deposit(sale.uid.0).cloned().ok_or_else(|| refused(SaleError::NotCorrectable))?;
    Ok(Some(DepositCorrection { order, entry }))
}

/// The deposit that `sale` has used may have been corrected since. A till that is cut off goes by the receipt.
pub(crate) async fn follow_corrected_deposit(till_state: &TillState, sale: &mut Receipt) {
    let Some(collected) = sale.order.as_deref_mut().filter(|order| !order.paid_by.is_empty()) else { return };
    let order = by_number(till_state, collected.number.clone()).await.ok();
    if let Some(payments) = order.and_then(|order| order.corrected_payments_of(sale.uid.0)) {
        collected.paid_by = payments.iter().map(ending::tender).collect();
    }
}

fn draft(till_state: &TillState, task: OrderTask, amount: Money) -> Result<ReceiptDraft, TillError> {
    let kind = if task.step == OrderStep::Refund { ReceiptKind::Return } else { ReceiptKind::Sale };
    let mut opening = till_state.opening(kind, till_state.signed_on()?.number.clone(), None)?;
    opening.of_fiscal = None;
    opening.is_retendered = task.corrects.is_some();

    let mut line = money_line(till_state, MoneyLine::Deposit(&task.order.number), amount);
    line.traits.is_advance = true;
    // An advance for goods at several rates is reported at the highest.
    let rates = task.order.terms.lines.iter().map(|line| line.vat_rate).filter(|rate| *rate != VatRate::None);
    line.traits.fiscal.advance_vat = rates.max_by_key(|rate| rate.millionths());

    let customer = Some(task.order.terms.customer.id.clone()).filter(|id| !id.is_empty());
    let mut draft = ReceiptDraft::open(opening);
    draft.decide(&ReceiptInput::ForOrder(Box::new(task))).map_err(refused)?;
    draft.decide(&ReceiptInput::Add(vec![line])).map_err(refused)?;
    if let Some(number) = customer {
        draft.decide(&ReceiptInput::Customer { number }).map_err(refused)?;
    }
    Ok(draft)
}
