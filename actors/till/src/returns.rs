//! Returns: against a sale found at this till or above, against one that cannot be found now, or without a receipt.

pub(crate) mod correction;
pub(crate) mod exchange;
pub(crate) mod finding;
pub(crate) mod like_for_like;
pub(crate) mod linked;
pub(crate) mod refunds;
mod store_credit;

use chrono::TimeDelta;
use domain::barcode::mark::UnitCode;
use domain::dish::ReceiptCheck;
use domain::ids::ReceiptId;
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::receipt::account::AccountLoad;
use domain::receipt::{NewLine, OpenReceipt, ReceiptEvent, ReceiptInput, ReceiptKind, Tender};
use domain::returns::{self, SoldLine};
use domain::rights::{OrderAction, RightRequest, TillRight};
use domain::sale_error::SaleError;
use domain::serial_number::serial_number;
use domain::tender::{TenderKind, Wallet};
use messages::v1::receipt::{FoundReceipt, ending};
use messages::v1::settings::SaleRules;
use messages::v1::till::{ReturnLine, TillError, TillReply};

use crate::catalogue::LookupResult;
use crate::dialogue::PromptAnswers;
use crate::participants::receipt_hooks::ReceiptHook;
use crate::payment::accounts::{
    check_cashier_limits, check_cashier_limits_of, check_refund_to_cards, open_return_settlement, points_settlement,
    returned_card, settle,
};
use crate::returns::finding::{fiscal_code, numbered_piece, sale};
use crate::returns::refunds::{permit_other_way, plan_refund, refund_rounding, require_returnable};
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods::not_one_item;
use crate::sale::marks::claim_for_return;
use crate::sale::promoting::{price_return, with_promotion_names};
use crate::sale::selling::identify;
use crate::shift::staff::noted_grants;
use crate::storage::store::TillChanges;
use crate::storage::wire::{sold, sold_with_loads};
use crate::till::Till;
use crate::till_state::{TillState, read_error, refused};
use crate::till_status::JournalRecord;

/// The choice of tender that refunds a sale the way it was paid.
pub(crate) const AS_PAID: TenderKind = TenderKind::Card;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReturnPurpose {
    /// The customer gives the goods back for money.
    Refund,
    /// The customer gives the goods back for other goods.
    Exchange,
    /// The same goods are sold again with another tender.
    Correction,
    /// The dishes of a restaurant go back on their check.
    Reopening,
}

impl Till {
    /// Returns lines of a sale on one receipt, which is refunded at once. If a return of that sale is open, refunds
    /// what is still due of it.
    pub(crate) async fn take_back(
        &mut self,
        of: ReceiptId,
        lines: Vec<ReturnLine>,
        kind: TenderKind,
    ) -> Result<TillReply, TillError> {
        self.till_state.may_sell()?;
        if self.till_state.receipt().is_some_and(|receipt| receipt.opening().of != Some(of)) {
            return Err(refused(SaleError::ReceiptOpen));
        }
        let found = sale(&self.till_state, of).await?;
        let Some(open_return) = self.till_state.receipt().cloned() else {
            return Box::pin(self.begin_return(&found, &lines, kind, ReturnPurpose::Refund, TillChanges::default()))
                .await;
        };

        require_returnable(self.till_state.receipt(), &found)?;
        let refundable = self.refundable(&found).await?;
        let Till { till_state, accounts, .. } = self;
        let settlement = open_return_settlement(till_state, accounts, &found).await;
        let mut parts =
            refundable.plan_for(&open_return, kind, open_return.due() - settlement.withheld).map_err(refused)?;
        if let Some(rounding) = refund_rounding(till_state, &found, &refundable, &open_return, &parts).await? {
            let rounded_due = till_state.after_input(&rounding)?.due();
            parts = refundable.plan_for(&open_return, kind, rounded_due - settlement.withheld).map_err(refused)?;
            till_state.commit_if_any(TillChanges::of(till_state.decide(&rounding)?)).await?;
        }

        check_refund_to_cards(till_state, &found, &parts).await?;
        let permitted = permit_other_way(till_state, Some(&found.receipt), &refundable, &parts).await?;
        let permitted = permitted.and(check_cashier_limits(till_state, &settlement.movements).await?);
        till_state.commit_if_any(permitted).await?;
        settle(till_state, settlement).await?;
        Box::pin(self.pay_back(&found, parts)).await
    }

    pub(crate) async fn reopen_check(&mut self, of: ReceiptId) -> Result<TillReply, TillError> {
        self.till_state.may_sell()?;
        if let Some(open) = self.till_state.receipt() {
            // An earlier attempt stays open if the terminal could not be reached.
            let is_begun = open.check().is_some_and(|check| check.is_reopened);
            return if is_begun {
                self.take_back(of, Vec::new(), AS_PAID).await
            } else {
                Err(refused(SaleError::ReceiptOpen))
            };
        }
        let found = sale(&self.till_state, of).await?;
        let is_check = found.receipt.check.as_ref().is_some_and(|check| check.number.is_some());
        if !is_check || sold_with_loads(&found).iter().any(|line| !line.returned.is_zero()) {
            return Err(refused(SaleError::NotReopenable));
        }
        // Goods that were added at the till are on no check, and stay sold.
        let dishes = found.receipt.lines.iter().filter(|line| !line.voided && line.facts.dish.is_some());
        let dishes =
            Vec::from_iter(dishes.map(|line| ReturnLine { line: line.line, quantity: line.quantity, reason: None }));
        Box::pin(self.begin_return(&found, &dishes, AS_PAID, ReturnPurpose::Reopening, TillChanges::default())).await
    }

    /// Looking at a customer's or a gift card's balance opens a sale. It must not stand in the way of a return or a count.
    pub(crate) async fn drop_unused_sale(&mut self) -> Result<(), TillError> {
        let is_unused = |sale: &OpenReceipt| {
            sale.opening().kind == ReceiptKind::Sale && sale.lines().is_empty() && sale.order().is_none()
        };
        if self.till_state.receipt().is_some_and(is_unused) && self.till_state.status().linked.is_none() {
            Box::pin(self.cancel_as_permitted()).await?;
        }
        Ok(())
    }

    /// Opens a return, in one commit with `extra_changes`, and refunds it. Every right is asked for before money moves.
    pub(crate) async fn begin_return(
        &mut self,
        found: &FoundReceipt,
        lines: &[ReturnLine],
        kind: TenderKind,
        purpose: ReturnPurpose,
        extra_changes: TillChanges,
    ) -> Result<TillReply, TillError> {
        let mut draft = self.draft_return(found, lines, purpose).await?;
        let refundable = self.refundable(found).await?;
        let parts = plan_refund(&self.till_state, found, &refundable, &mut draft, kind).await?;
        if purpose == ReturnPurpose::Refund {
            check_refund_to_cards(&self.till_state, found, &parts).await?;
        }
        self.participants
            .change(&mut self.till_state, ReceiptHook::Refunding { sale: &found.receipt, purpose })
            .await?;

        let till_state = &mut self.till_state;
        if let Some(card) = draft.receipt.amount_to_unload().and(draft.receipt.live_lines().next()) {
            returned_card(till_state, &self.dialogue.answers, &found.receipt, card).await?;
        }
        let permitted = permit_return(till_state, found, &draft.receipt, purpose).await?;
        let permitted = permitted.and(permit_other_way(till_state, Some(&found.receipt), &refundable, &parts).await?);
        for event in noted_grants(&permitted) {
            draft.note(event);
        }
        till_state.commit(permitted.and(TillChanges::of(draft.records)).and(extra_changes)).await?;
        Box::pin(self.withdraw_coupons()).await;
        Box::pin(self.pay_back(found, parts)).await
    }

    /// Drafts the return of `lines` (none: all that is left) with its effect on points. The amount due is the refund.
    pub(crate) async fn draft_return(
        &mut self,
        found: &FoundReceipt,
        lines: &[ReturnLine],
        purpose: ReturnPurpose,
    ) -> Result<ReceiptDraft, TillError> {
        let till_state = &self.till_state;
        let sale = &found.receipt;
        // A ticket has its own terms, and may be sold months ahead.
        let is_requested = |line| lines.is_empty() || lines.iter().any(|requested| requested.line == line);
        if sale.lines.iter().any(|sold| !sold.voided && sold.ticket.is_none() && is_requested(sold.line)) {
            require_return_period(till_state, till_state.now() - sale.at)?;
        }
        crate::cards::require_refundable(till_state, sale)?;
        let is_correction = purpose == ReturnPurpose::Correction;
        let is_reopened = purpose == ReturnPurpose::Reopening;
        if sale.moves_only_money() && !is_correction {
            return Err(refused(SaleError::MoneyNotReturned));
        }
        let is_load = |line: u32| sale.lines.iter().any(|sold| sold.line == line && sold.load);
        let has_card = lines.iter().any(|requested| is_load(requested.line));
        let is_whole_card = matches!(lines, [only] if only.quantity == Quantity::ONE);
        let has_only_cards = !is_correction && sale.lines.iter().all(|sold| sold.voided || sold.load);
        if (has_card || has_only_cards) && !(is_whole_card && purpose == ReturnPurpose::Refund) {
            return Err(refused(SaleError::LoadNotReturned));
        }

        let mut sold = if has_card || is_correction { sold_with_loads(found) } else { sold(found) };
        let requested: Vec<_> = lines.iter().map(|line| (line.line, line.quantity)).collect();
        let returned_lines =
            if requested.is_empty() { returns::everything(&sold) } else { returns::by_line(&mut sold, &requested) };
        let operator = till_state.signed_on()?.number.clone();
        let mut opening = till_state.opening(ReceiptKind::Return, operator, Some(sale))?;
        opening.is_retendered = is_correction;
        let mut draft = ReceiptDraft::open(opening);
        // Points and money go to the customer of the sale.
        if let Some(number) = sale.customer.clone() {
            draft.decide(&ReceiptInput::Customer { number }).map_err(refused)?;
        }
        draft.exempt_as(sale).map_err(refused)?;
        if let Some(check) = sale.check.as_deref() {
            // A correction moves no money, so it stays with whoever took the payment.
            let cashier = if is_correction { check.cashier.clone() } else { till_state.operator_name() };
            draft.note(ReceiptEvent::Served(Box::new(ReceiptCheck { cashier, is_reopened, ..check.clone() })));
        }

        let mut returned_lines = returned_lines.map_err(refused)?;
        if purpose != ReturnPurpose::Refund
            && returned_lines.iter().any(|line| !line.traits.facts.way_shares.is_empty())
        {
            return Err(refused(SaleError::LimitedWay));
        }
        let loads = Vec::from_iter(returned_lines.extract_if(.., |line| line.of_line.is_some_and(is_load)));
        for line in &mut returned_lines {
            let sold = sale.lines.iter().find(|sold| Some(sold.line) == line.of_line);
            line.traits.ticket = sold.and_then(|sold| sold.ticket.clone());
            // The dish is sold again, and takes its ingredients then.
            line.traits.facts.dish.iter_mut().for_each(|dish| dish.is_prepared &= !is_reopened && !is_correction);
        }
        let report = Box::pin(price_return(till_state, found, draft.receipt.opening(), &mut returned_lines)).await?;
        // The sale of a correction takes over the coupons.
        let report = with_promotion_names(report.filter(|_| !is_correction), sale, &returned_lines);
        if let Some(report) = report {
            draft.note(ReceiptEvent::Explained(Box::new(report)));
        }
        self.participants.price_return(&mut returned_lines, purpose).await?;
        for line in &mut returned_lines {
            let asked = lines.iter().find(|asked| Some(asked.line) == line.of_line);
            line.traits.facts.return_reason = asked.and_then(|asked| asked.reason);
        }
        returned_lines.extend(loads.into_iter().map(as_repeated_load));
        draft.decide(&ReceiptInput::Add(returned_lines)).map_err(refused)?;

        let customer = self.accounts.owner_of(till_state, found).await;
        let settlement = points_settlement(till_state, &draft.receipt, found, customer.as_ref());
        if !settlement.movements.is_empty() {
            draft.decide(&ReceiptInput::Settle(settlement.movements)).map_err(refused)?;
        }
        if settlement.withheld.is_positive() {
            let tender = Tender::new(TenderKind::Points, settlement.withheld);
            draft.decide(&ReceiptInput::Tender { tender, rounding: None }).map_err(refused)?;
        }
        Ok(draft)
    }

    pub(crate) async fn plan_return(&mut self, of: ReceiptId, lines: &[ReturnLine]) -> Result<TillReply, TillError> {
        self.till_state.may_sell()?;
        let found = sale(&self.till_state, of).await?;
        let mut draft = self.draft_return(&found, lines, ReturnPurpose::Refund).await?;
        let refundable = self.refundable(&found).await?;
        let parts = plan_refund(&self.till_state, &found, &refundable, &mut draft, AS_PAID).await?;
        let open_return = draft.receipt;
        let refund =
            open_return.tenders().iter().chain(&parts).filter(|part| part.amount.is_positive()).map(ending::tender);
        Ok(TillReply { refund: Some(refund.collect()), ..TillReply::default() })
    }
}

fn as_repeated_load(mut line: NewLine) -> NewLine {
    line.traits.load = Some(AccountLoad { is_repeated: true, ..AccountLoad::new(Wallet::Gift, String::new()) });
    line.traits.no_discount = true;
    line
}

/// Checks the marked units of a return against a sale, and the rights that it needs however it is paid.
pub(crate) async fn permit_return(
    till_state: &mut TillState,
    found: &FoundReceipt,
    open_return: &OpenReceipt,
    purpose: ReturnPurpose,
) -> Result<TillChanges, TillError> {
    for line in open_return.live_lines() {
        claim_for_return(till_state, &line.traits, open_return.opening().of).await?;
    }
    let total = open_return.total();
    let mut permitted = till_state.permit_for(RightRequest::Right(TillRight::ReturnByReceipt), total).await?;
    if purpose == ReturnPurpose::Reopening {
        let reopening = RightRequest::Order { action: OrderAction::Reopen, sum: total };
        permitted = permitted.and(till_state.permit_for(reopening, total).await?);
    }
    // What an exchange pays out is known only when its sale is paid.
    if purpose != ReturnPurpose::Exchange {
        permitted = permitted.and(permit_refund(till_state, found, total).await?);
    }
    Ok(permitted.and(check_cashier_limits_of(till_state, open_return, &open_return.movements()).await?))
}

/// Several small returns of one sale count together.
pub(crate) async fn permit_refund(
    till_state: &mut TillState,
    found: &FoundReceipt,
    amount: Money,
) -> Result<TillChanges, TillError> {
    let returned: Money = sold_with_loads(found).iter().map(|line| line.amount_up_to(line.returned)).sum();
    till_state.permit_for(RightRequest::Payout { sum: returned + amount }, amount).await
}

/// Finds the lines of the sale `of` that `data` means and that can still be returned.
pub(crate) async fn pick(
    till_state: &TillState,
    answers: &PromptAnswers,
    of: ReceiptId,
    data: &str,
) -> Result<TillReply, TillError> {
    till_state.may_sell()?;
    let scanned = identify(till_state, answers, data).await?;
    let Some(code) = scanned.item().map(|item| item.code.clone()) else {
        let found = sale(till_state, of).await?;
        let piece = serial_number(data).ok().and_then(|serial| numbered_piece(&found, &serial));
        let piece = piece.ok_or_else(|| not_one_item(scanned, data))?;
        return Ok(TillReply { picked: Some(vec![piece]), ..TillReply::default() });
    };
    let (label_quantity, label_amount) = match scanned {
        LookupResult::Weighed { quantity, .. } | LookupResult::Pieces { quantity, .. } => (Some(quantity), None),
        LookupResult::Priced { amount, .. } => (None, Some(amount)),
        _ => (None, None),
    };

    let unit = UnitCode::parse(data).map(|unit| unit.identity);
    let mut lines = sold(&sale(till_state, of).await?);
    let mut codes = vec![code.clone()];
    for line in lines.iter().filter(|line| line.code != code) {
        let of_today = till_state.catalogue.by_former_code(&line.code).await.map_err(read_error)?;
        codes.extend(of_today.filter(|item| item.code == code).map(|_| line.code.clone()));
    }
    lines.retain(|line| codes.contains(&line.code) && line.left().is_positive());
    lines.retain(|line| {
        let sold_unit = line.mark.as_ref().or(line.fiscal.kept_mark.as_ref().map(|kept| &kept.identity));
        unit.is_none() || sold_unit.is_none() || sold_unit == unit.as_ref()
    });
    if lines.is_empty() {
        return Err(refused(SaleError::NotOnReceipt(code)));
    }

    let regular = |line: &SoldLine| line.amount + line.off.iter().map(|off| off.amount).sum::<Money>();
    // The lines that match the label come first.
    lines.sort_by_key(|line| label_quantity != Some(line.quantity) && label_amount != Some(regular(line)));
    let picked = lines.iter().map(|line| {
        if line.mark.is_some() {
            return ReturnLine { line: line.line, quantity: line.left(), reason: None };
        }
        let default_quantity =
            if line.unit == Unit::Piece && label_amount.is_none() { Quantity::ONE } else { line.left() };
        ReturnLine {
            line: line.line,
            quantity: label_quantity.unwrap_or(default_quantity).min(line.left()),
            reason: None,
        }
    });
    Ok(TillReply { picked: Some(picked.collect()), ..TillReply::default() })
}

fn require_return_period(till_state: &TillState, age: TimeDelta) -> Result<(), TillError> {
    let days = till_state.section::<SaleRules>().return_days_max;
    if days > 0 && age > TimeDelta::days(i64::from(days)) {
        return Err(refused(SaleError::ReturnTooLate { days }));
    }
    Ok(())
}

/// Switches the next receipt between a sale and a return without a receipt. With the fiscal `code` of a sale that
/// cannot be found now, it is a return against that sale: the cashier enters the goods, and the head office matches
/// them later.
pub(crate) async fn choose_next(till_state: &mut TillState, code: Option<String>) -> Result<TillReply, TillError> {
    till_state.require_no_receipt()?;

    let chosen = match (code, till_state.status().kind) {
        (Some(code), _) => {
            let code = fiscal_code(&code)?;
            let age = code.day.map_or(TimeDelta::zero(), |day| till_state.now().date_naive() - day);
            require_return_period(till_state, age)?;
            JournalRecord::FiscalCodeChosen { code }
        }
        (None, ReceiptKind::Sale) => JournalRecord::KindChosen { kind: ReceiptKind::Return },
        (None, ReceiptKind::Return) => JournalRecord::KindChosen { kind: ReceiptKind::Sale },
    };
    till_state.commit(TillChanges::of(vec![chosen])).await?;
    Ok(TillReply::default())
}
