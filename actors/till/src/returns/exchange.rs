//! Exchange: goods that come back pay for the open sale, and only the difference changes hands.
//!
//! The law wants two documents. The sale closes first, so that a declined card leaves nothing to undo; the return
//! follows as a linked receipt. Both carry the same `exchange` tender.

use domain::ids::ReceiptId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::Tender;
use domain::receipt::account::MovementKind;
use domain::receipt::off::OffBy;
use domain::receipt::{Line, LineSource, OpenReceipt, ReceiptInput, ReceiptKind, ReceiptState};
use domain::rights::RightRequest;
use domain::sale_error::SaleError;
use domain::tax::{ExemptBy, Exemption};
use domain::tender::TenderKind;
use messages::v1::receipt::ending;
use messages::v1::settings::CashRules;
use messages::v1::till::{ReturnLine, TillError, TillReply};
use messages::v1::view::ExchangeShown;

use crate::dialogue::ends_exchange;
use crate::payment::accounts::refund_to_accounts;
use crate::returns::finding::sale;
use crate::returns::refunds::{cash_of, refundable, require_not_on_credit, require_returnable};
use crate::returns::{AS_PAID, ReturnPurpose, permit_refund, permit_return};
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods;
use crate::sale::promoting::carry_discounts;
use crate::sale::selling::identify;
use crate::shift::staff::noted_grants;
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, read_error, refused};
use crate::till_status::JournalRecord;

impl TillState {
    /// Drafts the return that waits for the open sale.
    pub(crate) fn exchange_return(&self) -> Option<ReceiptDraft> {
        let linked = self.status().linked.as_deref()?;
        (linked.opening.kind == ReceiptKind::Return).then(|| linked.draft())
    }

    /// Returns the returned lines that the open receipt answers for: its own if it is a return, or those of its
    /// exchange. The return that ends an exchange has none, since its sale has answered for them.
    pub fn returned_lines(&self) -> Vec<Line> {
        match (self.receipt(), self.exchange_return()) {
            (Some(_), Some(returned)) => returned.receipt.live_lines().cloned().collect(),
            (Some(returned), None) if returned.opening().kind == ReceiptKind::Return && !ends_exchange(returned) => {
                returned.live_lines().cloned().collect()
            }
            _ => Vec::new(),
        }
    }
}

impl Till {
    pub(crate) async fn exchange(&mut self, of: ReceiptId, lines: &[ReturnLine]) -> Result<TillReply, TillError> {
        require_unpaid_sale(&self.till_state)?;
        if self.till_state.status().linked.is_some() {
            return Err(refused(SaleError::ExchangeOpen));
        }
        if self.till_state.receipt().is_some_and(|sale| sale.burn().is_some()) {
            // They may be the points that these goods earned.
            return Err(refused(SaleError::PointsBurned));
        }

        let found = sale(&self.till_state, of).await?;
        let mut return_draft = self.draft_return(&found, lines, ReturnPurpose::Exchange).await?;
        count_unrounded(&self.till_state, &mut return_draft).map_err(refused)?;

        let permitted =
            permit_return(&mut self.till_state, &found, &return_draft.receipt, ReturnPurpose::Exchange).await?;
        for event in noted_grants(&permitted) {
            return_draft.note(event);
        }
        self.promoting.exchanged = None;
        let reply = self.link_return(&return_draft, AS_PAID, permitted).await?;
        // The new goods are for the same customer, who loses the points of the old ones.
        let is_anonymous = self.till_state.receipt().and_then(OpenReceipt::customer).is_none();
        if let Some(number) = found.receipt.customer.as_ref().filter(|_| is_anonymous) {
            Box::pin(self.accounts.customer(&mut self.till_state, number)).await.ok();
        }
        // A buyer who paid no tax on the old goods pays none on the new ones.
        let is_taxed = self.till_state.receipt().is_some_and(|sale| sale.exemption().is_none());
        if let Some(exemption) = found.receipt.tax.as_ref().and_then(|tax| tax.exemption.clone()).filter(|_| is_taxed) {
            self.till_state.record(&ReceiptInput::Exempt(Some(exemption))).await?;
        }
        // A participant that does not hear of it now does so with the next line.
        self.participants.lines_changed(&mut self.till_state).await.ok();
        Ok(reply)
    }

    pub(crate) async fn buy_back(&mut self, data: &str, quantity: Option<Quantity>) -> Result<TillReply, TillError> {
        let till_state = &self.till_state;
        let answers = &self.dialogue.answers;
        require_unpaid_sale(till_state)?;
        let found = identify(till_state, answers, data).await?;
        let (mut item, mut line) = goods::resolve_input(till_state, answers, found, quantity, data)?;
        // An empty bottle has only the barcode of the drink.
        if let Some(code) = item.deposit.as_ref().filter(|_| !item.buy_back)
            && let Some(deposit) = till_state.goods().by_code(code).await.map_err(read_error)?
        {
            line = goods::line_of(till_state, deposit.clone(), line.quantity)?;
            item = deposit;
        }
        if !item.buy_back || line.source != LineSource::Catalogue {
            return Err(refused(SaleError::NotBoughtBack(item.name)));
        }

        let mut return_draft = match till_state.exchange_return() {
            Some(return_draft) if return_draft.receipt.opening().of.is_some() => {
                return Err(refused(SaleError::ExchangeOpen));
            }
            Some(return_draft) => return_draft,
            None => {
                let operator = till_state.signed_on()?.number.clone();
                let mut opening = till_state.opening(ReceiptKind::Return, operator, None)?;
                opening.of_fiscal = None;
                ReceiptDraft::open(opening)
            }
        };
        return_draft.decide(&ReceiptInput::Add(vec![line])).map_err(refused)?;
        let sum = return_draft.receipt.total();
        let permitted = self.till_state.permit_for(RightRequest::Payout { sum }, sum).await?;
        for event in noted_grants(&permitted) {
            return_draft.note(event);
        }
        self.link_return(&return_draft, TenderKind::Cash, permitted).await
    }

    /// Makes the return follow the open sale, opening one if there is none.
    async fn link_return(
        &mut self,
        return_draft: &ReceiptDraft,
        rest: TenderKind,
        permitted: TillChanges,
    ) -> Result<TillReply, TillError> {
        let Till { till_state, dialogue, .. } = self;
        till_state.require_vat_rates_of(&return_draft.records).await?;
        let line = till_state.receipt().and(dialogue.last_line);
        let mut records = match till_state.receipt() {
            Some(_) => Vec::new(),
            None => {
                let operator = till_state.signed_on()?.number.clone();
                ReceiptDraft::open(till_state.opening(ReceiptKind::Sale, operator, None)?).records
            }
        };
        records.push(till_state.waiting_return(return_draft, rest)?);
        till_state.commit(permitted.and(TillChanges::of(records))).await?;
        Ok(dialogue.added(till_state, line))
    }

    /// Asks for an approval if the exchange pays out more than the cashier may: as a refund, or onto gift cards.
    pub(crate) async fn permit_exchange(&mut self, mut return_draft: ReceiptDraft) -> Result<TillChanges, TillError> {
        let till_state = &mut self.till_state;
        let credit = till_state.credit();
        let loads = till_state.receipt().into_iter().flat_map(OpenReceipt::live_lines);
        let loaded: Money = loads.filter(|line| line.traits.load.is_some()).map(|line| line.amount).sum();
        let paid_out = return_draft.receipt.due() - credit + loaded.min(credit);
        let Some(of) = return_draft.receipt.opening().of.filter(|_| paid_out.is_positive()) else {
            return Ok(TillChanges::default());
        };
        let found = sale(till_state, of).await?;
        require_not_on_credit(&found.receipt, &refundable(till_state, &found).await?, loaded.min(credit))?;
        let permitted = permit_refund(till_state, &found, paid_out).await?;
        let grants = Vec::from_iter(noted_grants(&permitted));
        if grants.is_empty() {
            return Ok(permitted);
        }
        grants.into_iter().for_each(|event| return_draft.note(event));
        Ok(permitted.and(TillChanges::of(vec![till_state.waiting_return(&return_draft, AS_PAID)?])))
    }

    /// Checks what could stop the return, while the sale can still be cancelled. Returns the payments that the goods
    /// carry into the sale.
    pub(crate) async fn require_refundable(&mut self, return_draft: &ReceiptDraft) -> Result<Vec<Tender>, TillError> {
        let mut carried = Vec::new();
        let mut cash = return_draft.receipt.due() - self.till_state.credit();
        if let Some(of) = return_draft.receipt.opening().of {
            let found = sale(&self.till_state, of).await?;
            require_returnable(Some(&return_draft.receipt), &found)?;
            let mut left = self.refundable(&found).await?;
            for payment in left.deduct(None, self.till_state.credit()) {
                carried.extend(refund_to_accounts(&self.till_state, &found, payment).await?.into_iter().map(as_debit));
            }
            carried.extend(self.till_state.receipt().and_then(OpenReceipt::carried_burn).map(|burn| {
                let account = Some(Box::new(burn.taken.clone()));
                as_debit(Tender { account, ..Tender::new(TenderKind::Points, burn.money()) })
            }));
            cash = cash_of(&left.plan(AS_PAID, cash).map_err(refused)?);
        }
        self.till_state.shift()?.decide_drawer(cash).map_err(refused)?;
        self.till_state.require_vat_rates_of(&return_draft.records).await?;
        Ok(carried)
    }
}

/// Goods count at their price before cash was rounded, so that like for like leaves no odd cent to pay.
pub(crate) fn count_unrounded(till_state: &TillState, return_draft: &mut ReceiptDraft) -> Result<(), SaleError> {
    let rounded_at_sale = return_draft.receipt.tax_summary().rounding;
    if till_state.section::<CashRules>().round_refunds
        && !rounded_at_sale.is_zero()
        && return_draft.receipt.tenders().is_empty()
    {
        return_draft.decide(&ReceiptInput::RoundRefund(-rounded_at_sale))?;
    }
    Ok(())
}

pub(crate) async fn cancel_exchange(till_state: &mut TillState) -> Result<TillReply, TillError> {
    let (Some(sale), Some(waiting)) = (till_state.receipt(), till_state.exchange_return()) else {
        return Err(refused(SaleError::NoExchange));
    };
    require_unpaid_sale(till_state)?;
    let mut draft = ReceiptDraft { receipt: sale.clone(), records: vec![JournalRecord::Unlinked] };
    let is_discounted = |line: &Line| line.off().iter().any(|off| matches!(off.by, OffBy::Promotion(_) | OffBy::Hand));
    let may_carry = waiting.receipt.opening().of.is_some() && sale.live_lines().any(is_discounted);
    if may_carry && !sale.takes_promotions() {
        // Its sums are final, and may hold discounts of the returned goods.
        return Err(refused(if sale.burn().is_some() { SaleError::PointsBurned } else { SaleError::PaymentBegun }));
    }
    carry_discounts(&mut draft, waiting.receipt.opening(), &[]).map_err(refused)?;
    // Nobody has approved it for this sale. A customer's own certificate stays with the customer.
    let is_taken_over = |own: &Exemption| own.by == ExemptBy::Cashier && waiting.receipt.exemption() == Some(own);
    let was_exempt = till_state.status().linked.as_ref().is_some_and(|linked| linked.was_sale_exempt);
    if !was_exempt && sale.exemption().is_some_and(is_taken_over) {
        draft.decide(&ReceiptInput::Exempt(None)).map_err(refused)?;
    }
    till_state.commit(TillChanges::of(draft.records)).await?;
    Ok(till_state.due_reply())
}

/// Goods come back against a sale, and only before its payment begins.
fn require_unpaid_sale(till_state: &TillState) -> Result<(), TillError> {
    till_state.may_sell()?;
    match till_state.receipt() {
        Some(receipt) if receipt.opening().kind == ReceiptKind::Return => Err(refused(SaleError::ReceiptOpen)),
        Some(receipt) if *receipt.state() != ReceiptState::Open => Err(refused(SaleError::PaymentBegun)),
        Some(receipt) if receipt.order().is_some() => Err(refused(SaleError::OrderOpen)),
        Some(receipt) if receipt.moves_only_money() => Err(refused(SaleError::OnlyMoney)),
        _ => Ok(()),
    }
}

pub(crate) fn exchange_view(till_state: &TillState) -> Option<Box<ExchangeShown>> {
    let returned = till_state.exchange_return()?.receipt;
    let sale = till_state.receipt()?;
    let lines = returned.lines().iter().map(ending::line).collect();
    let credit = returned.due();
    Some(Box::new(ExchangeShown { lines, credit, refund: (credit - sale.total()).max(Money::ZERO) }))
}

/// Turns what a refund would put back on an account into the part of the debit that the new goods take along.
fn as_debit(mut part: Tender) -> Tender {
    if let Some(movement) = &mut part.account {
        movement.kind = MovementKind::Spend;
        movement.operation = movement.of.take().unwrap_or(movement.operation);
    }
    part
}
