//! Complete receipts from a replay. Everything up to payment is decided before anything is stored, so that a refusal
//! leaves nothing behind. One commit then stores it with the device's baseline, and a second closes it.

use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::receipt::{NewLine, ReceiptEvent, ReceiptInput, ReceiptKind, ReceiptState, Tender};
use domain::returns;
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::v1::receipt::FoundReceipt;
use messages::v1::till::{TillError, TillReply, WholeLine, WholeReceipt};

use crate::counter::{document, fiscal};
use crate::payment::accounts::{check_cashier_limits_of, points_settlement, refund_to_accounts};
use crate::payment::paying::require_cash_in_drawer;
use crate::payment::saga::{FiscalAttempt, closed_reply};
use crate::returns::finding::sale;
use crate::returns::refunds::{refundable, was_debited};
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods;
use crate::sale::promoting::price_return;
use crate::shift::staff::noted_grants;
use crate::storage::store::TillChanges;
use crate::storage::wire::sold;
use crate::till::Till;
use crate::till_state::{TillState, read_error, refused};
use crate::till_status::SignedOn;

/// The contents of a whole receipt.
struct ReceiptContents {
    /// The sale that is being returned.
    sale: Option<FoundReceipt>,
    lines: Vec<NewLine>,
    customer: Option<String>,
}

impl Till {
    pub(crate) async fn whole(&mut self, whole: WholeReceipt) -> Result<TillReply, TillError> {
        let WholeReceipt { kind, lines, tenders, of, operator, customer } = whole;
        let till_state = &self.till_state;
        till_state.may_sell()?;
        let operator = match operator {
            Some(number) => till_state.name_of(number).await?,
            None => till_state.signed_on()?.clone(),
        };

        let returned_sale = match of {
            Some(of) => Some(sale(till_state, of).await?),
            None => None,
        };
        // Only its shop can pay an online payment back.
        if returned_sale.as_ref().is_some_and(|found| found.receipt.is_paid_online()) {
            return Err(refused(SaleError::PutBackTooMuch { left: Money::ZERO }));
        }
        let lines = match &returned_sale {
            Some(found) => returned_lines(found, lines).map_err(refused)?,
            None => whole_lines(till_state, lines).await?,
        };
        let kind = if of.is_some() { ReceiptKind::Return } else { kind };

        // No terminal is used: the script says that the receipt was paid.
        let mut tenders: Vec<_> = tenders.into_iter().map(|tender| Tender::new(tender.tender, tender.amount)).collect();
        if tenders.iter().any(|tender| tender.kind == TenderKind::Exchange) {
            return Err(refused(SaleError::TenderNotTaken(TenderKind::Exchange)));
        }
        if let Some(found) = &returned_sale {
            tenders = refunds(till_state, found, tenders).await?;
        }

        let customer = match customer {
            Some(typed) => Some(crate::customers::number_on_receipt(till_state, &typed).await?),
            None => None,
        };
        let contents = ReceiptContents { sale: returned_sale, lines, customer };
        let reply = self.close_whole(kind, operator, contents, tenders).await?;
        self.devices.hand_over(&self.till_state, &reply).await;
        Ok(reply)
    }

    /// Stores the lines, the tenders and the device's baseline in one commit, and the document in the next.
    async fn close_whole(
        &mut self,
        kind: ReceiptKind,
        operator: SignedOn,
        contents: ReceiptContents,
        mut tenders: Vec<Tender>,
    ) -> Result<TillReply, TillError> {
        let till_state = &self.till_state;
        if till_state.receipt().is_some() {
            return Err(refused(SaleError::ReceiptOpen));
        }

        let ReceiptContents { sale, mut lines, customer } = contents;
        let of = sale.as_ref().map(|found| &found.receipt);
        let mut draft = ReceiptDraft::open(till_state.opening(kind, operator.number.clone(), of)?);
        if let Some(found) = &sale {
            let mut priced = lines.clone();
            if let Some(report) =
                Box::pin(price_return(till_state, found, draft.receipt.opening(), &mut priced)).await?
            {
                draft.note(ReceiptEvent::Explained(Box::new(report)));
            }
            // A script may replay a return that was refunded at the shares of its goods.
            let shares: Money = lines.iter().filter_map(|line| line.amount).sum();
            let refunded: Money = tenders.iter().map(|tender| tender.amount.clamp(Money::ZERO, AMOUNT_MAX)).sum();
            if refunded != shares {
                lines = priced;
            }
        }
        draft.decide(&ReceiptInput::Add(lines)).map_err(refused)?;
        if let Some(number) = customer {
            draft.decide(&ReceiptInput::Customer { number }).map_err(refused)?;
        }
        if let Some(sale) = of {
            draft.exempt_as(sale).map_err(refused)?;
        }
        let first_kind = tenders.first().map(|tender| tender.kind);
        let only_kind = first_kind.filter(|kind| tenders.iter().all(|tender| tender.kind == *kind));
        self.promote_whole(&mut draft, only_kind)?;

        let Till { till_state, devices, .. } = self;
        let movements = match &sale {
            Some(found) => points_settlement(till_state, &draft.receipt, found, None).movements,
            None => Vec::new(),
        };
        let permitted = check_cashier_limits_of(till_state, &draft.receipt, &movements).await?;
        for event in noted_grants(&permitted) {
            draft.note(event);
        }
        if !movements.is_empty() {
            draft.decide(&ReceiptInput::Settle(movements)).map_err(refused)?;
        }

        if tenders.is_empty() && draft.receipt.total().is_zero() {
            tenders.push(Tender::new(TenderKind::Cash, Money::ZERO));
        }
        for tender in tenders {
            require_cash_in_drawer(till_state, kind, &tender)?;
            draft.decide(&ReceiptInput::Tender { tender, rounding: None }).map_err(refused)?;
        }
        if *draft.receipt.state() != ReceiptState::Paid {
            return Err(refused(SaleError::NotCovered { due: draft.receipt.due() }));
        }

        let Some(document) = document::of_receipt(till_state, &draft.receipt, Some(&operator)) else {
            // Nothing goes to the fiscal device, so one commit is enough.
            let (closing, closed) = self.closing(&draft.receipt, None)?;
            self.till_state.commit(TillChanges::of(draft.records).and(permitted).and(closing)).await?;
            self.dialogue.note_closed(closed.clone());
            return Ok(closed_reply(closed));
        };
        let baseline = fiscal::baseline(&mut *devices.fiscal).await;
        if let Ok(baseline) = &baseline {
            draft.decide(&ReceiptInput::Fiscalise(baseline.clone())).map_err(refused)?;
        }
        till_state.commit(permitted.and(TillChanges::of(draft.records))).await?;
        match baseline {
            Ok(baseline) => self.register(&document, &baseline, FiscalAttempt::First).await,
            Err(error) => Err(devices.wait(till_state, error.into())),
        }
    }
}

/// Picks the lines that come back from a sale. A return that names none takes back all that is left.
fn returned_lines(found: &FoundReceipt, lines: Vec<WholeLine>) -> Result<Vec<NewLine>, SaleError> {
    let mut sold = sold(found);
    let requested: Vec<_> = lines.into_iter().map(|line| (line.code, line.quantity)).collect();
    if requested.is_empty() { returns::everything(&sold) } else { returns::by_item(&mut sold, &requested) }
}

/// Returns the tenders of a return. A card or an account that paid gets no more than is left of its payment.
async fn refunds(till_state: &TillState, found: &FoundReceipt, tenders: Vec<Tender>) -> Result<Vec<Tender>, TillError> {
    let sale = &found.receipt;
    let left = refundable(till_state, found).await?;
    let mut refunds: Vec<Tender> = Vec::new();
    for tender in tenders {
        let adds_up = tender.amount.is_positive() && tender.amount <= AMOUNT_MAX;
        match refunds.iter_mut().find(|known| known.kind == tender.kind && known.amount <= AMOUNT_MAX && adds_up) {
            Some(known) => known.amount += tender.amount,
            None => refunds.push(tender),
        }
    }

    let mut parts = Vec::new();
    for refund in refunds {
        let kind = refund.kind;
        let amount = refund.amount;
        if kind.is_electronic() && sale.tenders.iter().any(|paid| paid.tender == kind) {
            left.only_to(kind, amount).map_err(refused)?;
        }
        if was_debited(sale, kind) {
            parts.extend(refund_to_accounts(till_state, found, refund).await?);
        } else {
            parts.push(refund);
        }
    }
    Ok(parts)
}

async fn whole_lines(till_state: &TillState, lines: Vec<WholeLine>) -> Result<Vec<NewLine>, TillError> {
    let mut new_lines = Vec::with_capacity(lines.len());
    for line in lines {
        let complete = line.price.is_some() && line.name.is_some() && line.vat.is_some();
        let item = if complete { None } else { till_state.goods().by_code(&line.code).await.map_err(read_error)? };
        if item.as_ref().is_some_and(|item| item.gift_card) {
            // A whole receipt has no field for the gift card's number.
            return Err(refused(SaleError::NoGiftCard));
        }
        let mut line = goods::line(till_state, line, item)?;
        till_state.note_facts(&mut line).await?;
        new_lines.push(line);
    }
    Ok(new_lines)
}
