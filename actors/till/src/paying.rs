//! Taking payment: cash with its rounding, and tenders that a terminal or an account must approve.

use domain::money::Money;
use domain::receipt::{AskedFor, Input, Line, Proof, Receipt, ReceiptKind, State, Tender};
use domain::refusal::Refusal;
use domain::rights::{Asked, Right};
use domain::rounding::CashRounding;
use domain::tender::{TenderKind, Wallet};
use messages::v1::settings::CashRules;
use messages::v1::till::{TillError, TillReply};

use crate::accounts::{permit_given, settled_without};
use crate::books::{Books, refused};
use crate::counter::terminal::{Said, asked};
use crate::store::Changes;
use crate::till::Till;

/// How the reference of a payment begins that a supervisor settled. The bank does not know it.
pub(crate) const SEEN_ON_SLIP: &str = "seen by a supervisor: ";

impl Till {
    /// Cash whose change is taken in points.
    pub(crate) async fn change_to_points(&mut self, cash: Money) -> Result<TillReply, TillError> {
        self.books.may_sell()?;
        may_be_paid_now(&self.books)?;
        if !self.tender_credit(cash).await? {
            self.accounts.keep_change(&mut self.books, cash).await?;
        }
        self.paid_or_paying().await
    }

    pub(crate) async fn pay(
        &mut self,
        kind: TenderKind,
        amount: Money,
        number: Option<String>,
    ) -> Result<TillReply, TillError> {
        self.books.may_sell()?;
        may_be_paid_now(&self.books)?;
        if kind == TenderKind::Exchange {
            return Err(refused(Refusal::TenderNotTaken(kind)));
        }
        if kind != TenderKind::Points && Box::pin(self.tender_credit(amount)).await? {
            return self.finish_and_hand_over().await;
        }
        let Till { books, accounts, dialogue, devices, .. } = self;
        let pin = dialogue.answers.pin.as_deref();
        let Some(receipt) = books.receipt() else { return Err(refused(Refusal::NoReceipt)) };
        if kind == TenderKind::Points {
            return accounts.burn(books, Some(amount), pin).await;
        }
        let (receipt_kind, of) = (receipt.opening().kind, receipt.opening().of);
        let account = accounts.takes_from(books, kind, number.as_ref()).filter(|_| receipt_kind == ReceiptKind::Sale);
        let tender = Tender { number, ..Tender::new(kind, amount) };
        let input = Input::Tender { tender: tender.clone(), rounding: cash_rounding(books) };
        books.decide(&input)?;
        drawer_holds(books, receipt_kind, &tender)?;
        if let Some(wallet) = account {
            let permitted = permit_given(books, &[]).await?;
            let taken = accounts.pay(books, wallet, tender, pin, permitted).await?;
            let reply = self.paid_or_paying().await?;
            return Ok(TillReply { taken: Some(taken), ..reply });
        }
        let promise = kind == TenderKind::Credit;
        if of.is_none() && receipt_kind == ReceiptKind::Return && kind.wallet().is_some() && !promise {
            return Err(refused(Refusal::NotOfAReturn));
        }
        let permitted = permit_payment(books, kind).await?;
        if let Some(of) = of {
            return Box::pin(self.refund(of, tender, permitted)).await;
        }
        let permitted = permitted.and(permit_given(books, &[]).await?);
        let has_terminal = devices.has_terminal(kind);
        if kind.is_electronic() && has_terminal && !amount.is_zero() {
            books.commit_if_any(permitted).await?;
            let for_what = match receipt_kind {
                ReceiptKind::Sale => AskedFor::Payment,
                ReceiptKind::Return => AskedFor::Refund { of: tender.number },
            };
            return self.ask_terminal(kind, amount, for_what).await;
        }
        if kind.needs_terminal() && !has_terminal {
            return Err(refused(Refusal::NoTerminal));
        }
        let records = books.decide(&input)?;
        books.commit(permitted.and(Changes::of(records))).await?;
        self.paid_or_paying().await
    }

    pub(crate) async fn undo_tender(&mut self) -> Result<TillReply, TillError> {
        self.books.may_sell()?;
        self.books.record(&Input::UndoTender).await?;
        self.accounts.release_held(&self.books);
        Ok(self.books.due_reply())
    }

    /// After a tender: replies with what is still due, or fiscalises the paid receipt.
    pub(crate) async fn paid_or_paying(&mut self) -> Result<TillReply, TillError> {
        match self.books.receipt() {
            Some(receipt) if *receipt.state() == State::Paying => {
                Ok(TillReply { due: Some(receipt.due()), ..TillReply::default() })
            }
            _ => self.finish_and_hand_over().await,
        }
    }

    pub(crate) async fn finish_and_hand_over(&mut self) -> Result<TillReply, TillError> {
        let reply = Box::pin(self.finish_receipt()).await?;
        self.devices.hand_over(&self.books, &reply).await;
        Ok(reply)
    }

    /// Pays out a return without a receipt.
    pub(crate) async fn pay_return(&mut self, tender: TenderKind) -> Result<TillReply, TillError> {
        match self.books.receipt() {
            Some(receipt) if receipt.opening().kind == ReceiptKind::Return => {
                self.pay(tender, due_by(&self.books, receipt, tender), None).await
            }
            _ => Err(refused(Refusal::NoReceipt)),
        }
    }

    /// Removes a line from a paid receipt that the fiscal device refuses, and refunds it the way it was paid.
    pub(crate) async fn take_out(&mut self, line: u32) -> Result<TillReply, TillError> {
        self.device_did_nothing().await?;
        let Some(receipt) = self.books.receipt() else { return Err(refused(Refusal::NothingWaits)) };
        self.books.require_no_correction()?;
        let moves_points = receipt.movements().iter().any(|moved| moved.wallet == Wallet::Points);
        if receipt.opening().of.is_some() && moves_points && receipt.to_reverse().is_none() {
            // Its points were settled for all the lines, and it can be cancelled and made again.
            return Err(refused(Refusal::PaymentBegun));
        }
        let by = receipt.gives_back(line).map_err(refused)?;
        let in_part = by.is_some_and(|(place, _, amount)| !receipt.is_whole(place, amount));
        if in_part && receipt.opening().kind == ReceiptKind::Return {
            // A terminal undoes a part by refunding it, which would pay the customer a second time.
            return Err(refused(Refusal::PaymentNotReversed));
        }
        let settled = Box::pin(settled_without(&self.books, line)).await?;
        let by = by.map(|(place, tender, amount)| (place, tender.clone(), amount));
        let less = receipt.lines().iter().find(|open| open.number == line).map_or(Money::ZERO, |line| line.amount);
        let voids = receipt.voids() + less;
        self.books.require(Asked::Voids { sum: voids }).await?;
        match by {
            Some((place, tender, amount)) => self.reverse(place, &tender, amount, Some(line)).await?,
            None => {
                let taken_out = self.books.decide(&Input::TakeOut { line, reversed: None })?;
                self.books.commit(Changes::of(settled.into_iter().chain(taken_out).collect())).await?;
            }
        }
        self.devices.trouble = None;
        self.finish_and_hand_over().await
    }

    /// Reverses the receipt's terminal payments, one at a time.
    pub(crate) async fn reverse_payments(&mut self) -> Result<(), TillError> {
        let next = |receipt: &Receipt| receipt.to_reverse().map(|(place, tender)| (place, tender.clone()));
        while let Some((place, tender)) = self.books.receipt().and_then(next) {
            self.reverse(place, &tender, tender.amount, None).await?;
        }
        Ok(())
    }

    /// Sends a payment or a refund to the terminal, and continues the receipt with the result.
    pub(crate) async fn ask_terminal(
        &mut self,
        kind: TenderKind,
        amount: Money,
        for_what: AskedFor,
    ) -> Result<TillReply, TillError> {
        self.devices.begin_asking(&mut self.books, kind, amount, for_what).await?;
        self.show();
        let said = self.devices.perform_asked(&self.books).await;
        Box::pin(self.heard(said)).await
    }

    /// Reverses `amount` of a tender. If `line` is given, it is removed in the same commit.
    async fn reverse(
        &mut self,
        place: usize,
        tender: &Tender,
        amount: Money,
        line: Option<u32>,
    ) -> Result<(), TillError> {
        let Some(proof) = &tender.proof else { return Err(refused(Refusal::PaymentNotReversed)) };
        let whole = self.books.receipt().is_some_and(|receipt| receipt.is_whole(place, amount));
        let for_what = AskedFor::Reversal { tender: place, of: proof.reference.clone(), whole, line };
        self.ask_terminal(tender.kind, amount, for_what).await.map(drop)
    }

    /// Finds out the outcome of a terminal request after a crash or a lost answer.
    pub(crate) async fn finish_asking(&mut self) -> Result<TillReply, TillError> {
        let Some(asked) = asked(&self.books) else { return Err(refused(Refusal::NothingWaits)) };
        match self.devices.inquire_terminal(&asked).await {
            Said::Yes(proof) => self.take_and_go_on(proof).await,
            said => self.heard(said).await,
        }
    }

    /// Handles an approval that was discovered late. If it removed a line from a paid receipt, fiscalisation continues.
    async fn take_and_go_on(&mut self, proof: Proof) -> Result<TillReply, TillError> {
        let reply = self.heard(Said::Yes(proof)).await?;
        if self.books.receipt().is_some_and(Receipt::is_unfinished) {
            return self.finish_and_hand_over().await;
        }
        Ok(reply)
    }

    /// A supervisor has checked whether the terminal printed a slip.
    pub(crate) async fn settle_asked(&mut self, made: bool, reason: String) -> Result<TillReply, TillError> {
        if made {
            let reference = format!("{SEEN_ON_SLIP}{reason}");
            return self.take_and_go_on(Proof { reference, authorisation: String::new(), card: String::new() }).await;
        }
        match self.heard(Said::No(reason.into())).await {
            Err(TillError::Refused { .. }) => Ok(self.books.due_reply()),
            other => other,
        }
    }

    /// Acts on the terminal's answer.
    async fn heard(&mut self, said: Said) -> Result<TillReply, TillError> {
        let Till { books, devices, .. } = self;
        match said {
            Said::Yes(proof) => match devices.store_yes(books, proof).await? {
                AskedFor::Reversal { .. } => Ok(books.due_reply()),
                AskedFor::Payment | AskedFor::Refund { .. } => self.paid_or_paying().await,
            },
            Said::No(reason) => devices.store_no(books, reason).await,
            Said::NotKnown(reason) => Err(devices.wait_for_terminal(books, reason)),
        }
    }
}

/// Refuses if any line may not be sold at this hour.
fn may_be_paid_now(books: &Books) -> Result<(), TillError> {
    let sale = books.receipt().filter(|receipt| receipt.opening().kind == ReceiptKind::Sale);
    let forbidden = sale.and_then(|receipt| receipt.forbidden_at(books.now().time()));
    match forbidden.and_then(|line| Some((line.name.clone(), line.traits.no_sale?))) {
        Some((name, hours)) => Err(refused(Refusal::NoSaleNow { name, hours })),
        None => Ok(()),
    }
}

/// Checks the rights that a tender needs.
async fn permit_payment(books: &mut Books, kind: TenderKind) -> Result<Changes, TillError> {
    let mut permitted = Changes::default();
    if kind == TenderKind::Credit {
        permitted = permitted.and(books.permit(Asked::Right(Right::SellOnCredit)).await?);
    }
    let begins = |receipt: &&Receipt| {
        let opening = receipt.opening();
        opening.kind == ReceiptKind::Return && opening.of.is_none() && *receipt.state() == State::Open
    };
    if let Some(receipt) = books.receipt().filter(begins) {
        let total = receipt.total();
        let asked = match &receipt.opening().of_fiscal {
            Some(code) if total > code.total => return Err(refused(Refusal::ReturnOverSale { left: code.total })),
            Some(_) => Asked::Right(Right::ReturnByFiscalCode),
            None if receipt.live_lines().all(Line::is_bought_back) => return Ok(permitted),
            None => {
                let before = books.desk().blind_returns_of_day(books.shift()?);
                Asked::ReturnsWithoutReceipt { sum: before + total - receipt.bought_back() }
            }
        };
        permitted = permitted.and(books.permit_for(asked, total).await?);
    }
    Ok(permitted)
}

/// What is due if the rest is paid by `tender`, after the credit of an exchange.
pub(crate) fn due_by(books: &Books, receipt: &Receipt, tender: TenderKind) -> Money {
    let rounding = cash_rounding(books).filter(|_| tender == TenderKind::Cash);
    match books.credit() {
        Money::ZERO => receipt.due_in_cash(rounding),
        credit => rounding.map_or(receipt.due() - credit, |rounding| rounding.of(receipt.due() - credit)),
    }
}

/// How cash is rounded in this store, if it is.
pub(crate) fn cash_rounding(books: &Books) -> Option<CashRounding> {
    let rules = books.section::<CashRules>();
    rules.round_to.is_positive().then_some(CashRounding { to: rules.round_to, direction: rules.round })
}

/// The drawer must hold enough for a cash refund.
pub(crate) fn drawer_holds(books: &Books, kind: ReceiptKind, tender: &Tender) -> Result<(), TillError> {
    match (kind, tender.kind) {
        (ReceiptKind::Return, TenderKind::Cash) => books.shift()?.decide_drawer(tender.amount).map_err(refused),
        _ => Ok(()),
    }
}
