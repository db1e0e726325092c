//! Returns: against a sale found at this till or above, against one that cannot be found now, or without a receipt.

use chrono::TimeDelta;
use domain::ids::ReceiptId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::{AskedFor, Event, Input, Receipt, ReceiptKind, State, Tender};
use domain::refusal::Refusal;
use domain::returns;
use domain::rights::{Asked, Right};
use domain::tender::TenderKind;
use messages::v1::receipt::{FoundReceipt, Receipt as Closed};
use messages::v1::settings::SaleRules;
use messages::v1::till::{ReturnLine, TillError, TillReply};

use crate::accounts::{
    Accounts, permit_given, permit_given_by, put_back_left, refund_to_account, settle, settles, settling,
};
use crate::books::{Books, refused};
use crate::desk::Record;
use crate::finding::{fiscal_code, sale};
use crate::paying::drawer_holds;
use crate::staff::noted_grants;
use crate::store::Changes;
use crate::till::Till;
use crate::wire::sold;

impl Till {
    /// Returns lines of a sale on one receipt, which is refunded at once.
    pub(crate) async fn take_back(
        &mut self,
        of: ReceiptId,
        lines: Vec<ReturnLine>,
        kind: TenderKind,
    ) -> Result<TillReply, TillError> {
        let Till { books, accounts, .. } = self;
        books.may_sell()?;
        let taken_up = books.receipt().is_some_and(|receipt| {
            let of_points = |tender: &Tender| tender.kind == TenderKind::Points;
            receipt.opening().of == Some(of)
                && receipt.opening().kind == ReceiptKind::Return
                && receipt.tenders().iter().all(of_points)
        });
        if books.receipt().is_some() && !taken_up {
            return Err(refused(Refusal::ReceiptOpen));
        }
        let found = sale(books, of).await?;
        not_too_late(books, &found.receipt)?;
        let permitted = books.permit(Asked::Right(Right::ReturnByReceipt)).await?;
        if taken_up {
            go_on(books, accounts, &found, kind, permitted).await?;
        } else {
            begin(books, accounts, &found, lines, kind, permitted).await?;
        }
        let total = books.receipt().map_or(Money::ZERO, Receipt::due);
        if kind.is_electronic() && self.devices.has_terminal(kind) && total.is_positive() {
            let payment = payment_of(&found.receipt, kind);
            return self.ask_terminal(kind, total, AskedFor::Refund { of: payment }).await;
        }
        // An account that paid part of the sale is refunded only that part; the rest needs another tender.
        let total = total.min(put_back_left(&self.books, &found, kind).await?);
        let to_account = refund_to_account(&self.books, &found, kind, None, total).await?;
        let tender = to_account.unwrap_or_else(|| Tender::new(kind, total));
        self.give_back_as(tender).await
    }

    /// Refunds part of an open return against the sale `of`.
    pub(crate) async fn refund(
        &mut self,
        of: ReceiptId,
        tender: Tender,
        permitted: Changes,
    ) -> Result<TillReply, TillError> {
        let Till { books, accounts, devices, .. } = self;
        let found = sale(books, of).await?;
        let (kind, amount) = (tender.kind, tender.amount);
        let permitted = permitted.and(permit_refund(books, kind, amount, &found).await?);
        let to_account = refund_to_account(books, &found, kind, tender.number.as_deref(), amount).await?;
        let settling = settling(books, accounts, &found).await;
        let permitted = permitted.and(permit_given(books, &settling.movements).await?);
        books.commit_if_any(permitted).await?;
        settle(books, settling).await?;
        let electronic = kind.is_electronic() && !amount.is_zero() && !is_paid(books);
        let has_terminal = devices.has_terminal(kind);
        if electronic && has_terminal {
            return self.ask_terminal(kind, amount, AskedFor::Refund { of: payment_of(&found.receipt, kind) }).await;
        }
        if kind.needs_terminal() && !has_terminal {
            return Err(refused(Refusal::NoTerminal));
        }
        self.give_back_as(to_account.unwrap_or(tender)).await
    }

    /// Adds the refund tender, unless the whole refund was withheld for points.
    async fn give_back_as(&mut self, tender: Tender) -> Result<TillReply, TillError> {
        if !is_paid(&self.books) {
            self.books.record(&Input::Tender { tender, rounding: None }).await?;
        }
        self.paid_or_paying().await
    }
}

/// Commits the returned lines and their account movements.
async fn begin(
    books: &mut Books,
    accounts: &mut Accounts,
    found: &FoundReceipt,
    lines: Vec<ReturnLine>,
    kind: TenderKind,
    mut permitted: Changes,
) -> Result<(), TillError> {
    let mut sold = sold(found);
    let asked: Vec<_> = lines.into_iter().map(|line| (line.line, line.quantity)).collect();
    let loads = |(line, _): &(u32, Quantity)| found.receipt.lines.iter().any(|sold| sold.line == *line && sold.load);
    if asked.iter().any(loads) {
        return Err(refused(Refusal::LoadNotReturned));
    }
    let back = if asked.is_empty() { returns::everything(&sold) } else { returns::by_line(&mut sold, &asked) };
    let back = back.map_err(refused)?;
    let operator = books.signed_on()?.number.clone();
    let opening = books.opening(ReceiptKind::Return, operator, Some(found.receipt.uid))?;
    let mut receipt = Receipt::new(opening.clone());
    let events = receipt.decide(&Input::Add(back)).map_err(refused)?;
    events.iter().for_each(|event| receipt.apply(event));
    let customer = accounts.owner_of(books, found).await;
    let settling = settles(books, &receipt, found, customer.as_ref());
    let total = receipt.total() - settling.kept;
    // Refuse an impossible refund to an account before anything is stored.
    refund_to_account(books, found, kind, None, total.min(put_back_left(books, found, kind).await?)).await?;
    drawer_holds(books, ReceiptKind::Return, &Tender::new(kind, total))?;
    permitted = permitted.and(permit_refund(books, kind, total, found).await?);
    permitted = permitted.and(permit_given_by(books, &receipt, &settling.movements).await?);
    let noted = noted_grants(&permitted);
    // Points and money go to the customer of the sale.
    let customer = found.receipt.customer.clone().map(|number| Event::CustomerIdentified { number });
    let opened = std::iter::once(Event::Opened(opening)).chain(customer).chain(noted);
    let records = opened.chain(events).map(Record::Receipt);
    books.commit(permitted.and(Changes::of(records.collect()))).await?;
    settle(books, settling).await
}

/// Continues a return whose lines are stored but not yet refunded.
async fn go_on(
    books: &mut Books,
    accounts: &mut Accounts,
    found: &FoundReceipt,
    kind: TenderKind,
    mut permitted: Changes,
) -> Result<(), TillError> {
    let settling = settling(books, accounts, found).await;
    let due = books.receipt().map_or(Money::ZERO, Receipt::due) - settling.kept;
    drawer_holds(books, ReceiptKind::Return, &Tender::new(kind, due))?;
    permitted = permitted.and(permit_refund(books, kind, due, found).await?);
    permitted = permitted.and(permit_given(books, &settling.movements).await?);
    books.commit_if_any(permitted).await?;
    settle(books, settling).await
}

fn is_paid(books: &Books) -> bool {
    books.receipt().is_some_and(|receipt| *receipt.state() == State::Paid)
}

/// Card payments are refunded to the card; refunding more cash than was paid needs a right.
async fn permit_refund(
    books: &mut Books,
    kind: TenderKind,
    total: Money,
    found: &FoundReceipt,
) -> Result<Changes, TillError> {
    let sale = &found.receipt;
    let cash: Money =
        sale.tenders.iter().filter(|tender| tender.tender == TenderKind::Cash).map(|tender| tender.amount).sum();
    let before: Money = books.receipt().map_or(Money::ZERO, |receipt| {
        receipt.tenders().iter().filter(|tender| tender.kind == TenderKind::Cash).map(|tender| tender.amount).sum()
    });
    if kind == TenderKind::Cash && before + total > cash - sale.change {
        return books.permit(Asked::Right(Right::RefundInCash)).await;
    }
    Ok(Changes::default())
}

fn not_too_late(books: &Books, sale: &Closed) -> Result<(), TillError> {
    let days = books.section::<SaleRules>().return_days_max;
    if days > 0 && books.now() - sale.at > TimeDelta::days(i64::from(days)) {
        return Err(refused(Refusal::ReturnTooLate { days }));
    }
    Ok(())
}

/// Switches the next receipt between a sale and a return without a receipt. With the fiscal `code` of a sale that
/// cannot be found now, it is a return against that sale: the cashier enters the goods, and the head office matches
/// them later.
pub(crate) async fn choose_next(books: &mut Books, code: Option<String>) -> Result<TillReply, TillError> {
    books.may_sell()?;
    if books.receipt().is_some() {
        return Err(refused(Refusal::ReceiptOpen));
    }
    let chosen = match (code, books.desk().kind) {
        (Some(code), _) => Record::FiscalCodeChosen { code: fiscal_code(&code)? },
        (None, ReceiptKind::Sale) => Record::KindChosen { kind: ReceiptKind::Return },
        (None, ReceiptKind::Return) => Record::KindChosen { kind: ReceiptKind::Sale },
    };
    books.commit(Changes::of(vec![chosen])).await?;
    Ok(TillReply::default())
}

/// The bank's reference of the payment to refund.
fn payment_of(sale: &Closed, kind: TenderKind) -> Option<String> {
    let proof = sale.tenders.iter().find(|paid| paid.tender == kind).and_then(|paid| paid.proof.as_ref());
    proof.map(|proof| proof.reference.clone())
}
