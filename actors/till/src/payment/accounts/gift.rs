//! The rules of gift cards at the till: what may be loaded, and what is left on a card that has paid.
//!
//! A load is checked when its line is added, and again when payment begins, since another till may have sold it
//! meanwhile. If the store does not answer, the till goes by its own recent receipts and sells on.

use domain::loyalty::gift::{GiftCard, GiftRefusal};
use domain::money::Money;
use domain::receipt::account::{AccountLoad, AccountMovement, MovementKind, operation_of};
use domain::receipt::{Line, LineTraits, NewLine, OpenReceipt, Tender};
use domain::rounding::line_amount;
use domain::sale_error::{ErrorDetails, SaleError};
use domain::tender::{TenderKind, Wallet};
use domain::word::word_of;
use messages::v1::accounts::{DeclineCode, Identification, IdentifyCustomer, ReceiptSettlement};
use messages::v1::receipt::{FoundReceipt, Receipt};
use messages::v1::settings::Loyalty;
use messages::v1::till::{TillError, TillPrompt, TillReply};
use uuid::Uuid;

use super::COUNTER_DEADLINE;
use super::authorise::declined;
use super::identify::look_up;
use super::refund_to_accounts;
use super::witness::recent;
use crate::customers;
use crate::dialogue::PromptAnswers;
use crate::returns::finding::corrected_sale;
use crate::till_state::{TillState, refused};

/// Asks the store what is on a card, which may also be a customer's.
pub(crate) async fn check_balance(till_state: &TillState, typed: &str) -> Result<TillReply, TillError> {
    till_state.signed_on()?;
    let number = customers::number_on_receipt(till_state, typed).await?;
    match CardLookup::new(till_state).await.ask_store(&number).await {
        Some(Identification::Customer(customer)) => Ok(TillReply { account: Some(customer), ..TillReply::default() }),
        Some(Identification::Declined(decline)) => Err(declined(&decline)),
        None => Err(refused(SaleError::BalanceUnknown)),
    }
}

/// Refuses to pay back to a gift card that can no longer be spent. A till that is cut off cannot know.
pub(crate) async fn check_refund_to_cards(
    till_state: &TillState,
    found: &FoundReceipt,
    parts: &[Tender],
) -> Result<(), TillError> {
    // The sale is made again at once.
    let is_repeated =
        |open: &OpenReceipt| open.opening().is_retendered || open.check().is_some_and(|check| check.is_reopened);
    if till_state.receipt().is_some_and(is_repeated) {
        return Ok(());
    }
    for part in parts.iter().filter(|part| part.kind == TenderKind::Gift) {
        // A refund that its cards cannot take is refused when it is paid.
        let to_cards = Box::pin(refund_to_accounts(till_state, found, part.clone())).await.unwrap_or_default();
        let numbers = Vec::from_iter(to_cards.iter().filter_map(|to_card| to_card.number.as_deref()));
        if !Box::pin(blocked_cards(till_state, numbers)).await.is_empty() {
            return Err(refused(SaleError::RefundToBlockedCard));
        }
    }
    Ok(())
}

/// Returns those of the cards that the store knows to be blocked or closed.
pub(super) async fn blocked_cards<'a>(till_state: &TillState, numbers: Vec<&'a str>) -> Vec<&'a str> {
    let lookup = CardLookup::new(till_state).await;
    let mut blocked = Vec::new();
    for number in numbers {
        if matches!(lookup.ask_store(number).await, Some(Identification::Declined(it)) if is_out_of_use(it.code)) {
            blocked.push(number);
        }
    }
    blocked
}

fn is_out_of_use(code: DeclineCode) -> bool {
    matches!(code, DeclineCode::CardBlocked | DeclineCode::AccountClosed)
}

/// Checks a line that is about to be added, and sets the card's last day. Lines of other goods pass.
pub(crate) async fn check_load(till_state: &TillState, line: &mut NewLine) -> Result<(), TillError> {
    let Some(load) = line.traits.load.as_mut().filter(|load| load.wallet == Wallet::Gift) else { return Ok(()) };
    let amount = line.amount.unwrap_or_else(|| line_amount(line.price, line.quantity));
    let mut amounts = till_state.receipt().map(|receipt| loads_of(receipt, &load.number)).unwrap_or_default();
    amounts.push(amount);
    let card = CardLookup::new(till_state).await.after_loads(&load.number, &amounts).await?;
    load.valid_until = card.and_then(|card| card.valid_until);
    Ok(())
}

/// Checks all loads of a receipt whose payment begins, or whose prices have changed.
pub(crate) async fn check_loads(till_state: &TillState, receipt: &OpenReceipt) -> Result<(), TillError> {
    let loads: Vec<&AccountLoad> = receipt.live_lines().filter_map(|line| gift_load(&line.traits)).collect();
    if !loads.is_empty() {
        let cards = CardLookup::new(till_state).await;
        for load in loads {
            cards.after_loads(&load.number, &loads_of(receipt, &load.number)).await?;
        }
    }
    Ok(())
}

/// Asks for the gift card that `line` takes back, and returns its number. `sale` must have loaded it with that
/// much, and it must still have it.
pub(crate) async fn returned_card(
    till_state: &TillState,
    answers: &PromptAnswers,
    sale: &Receipt,
    line: &Line,
) -> Result<String, TillError> {
    let number = answers.gift.as_deref().map(str::trim);
    let number = number.ok_or_else(|| TillError::Asks(TillPrompt::Gift { name: line.name.clone() }))?;
    let mut first_sale = sale.clone();
    // Each step leads to a lower number.
    while first_sale.is_retendered {
        first_sale = corrected_sale(till_state, &first_sale).await?;
    }
    // A correction rounds cash anew.
    let rounding = first_sale.rounding.abs() + sale.rounding.abs();
    let mut loads =
        first_sale.accounts.iter().filter(|moved| moved.kind == MovementKind::Load && moved.number == number);
    let has_loaded = loads.any(|load| load.wallet == Wallet::Gift && (load.amount - line.amount).abs() <= rounding);
    if !has_loaded {
        return Err(refused(SaleError::OtherGiftCard));
    }
    // Unlike a load, it cannot be done without the store.
    let customer = match CardLookup::new(till_state).await.ask_store(number).await {
        Some(Identification::Customer(customer)) => customer,
        Some(Identification::Declined(decline)) => return Err(declined(&decline)),
        None => return Err(refused(SaleError::GiftCardUnchecked)),
    };
    let left = customer.wallets.iter().filter(|state| state.wallet == Wallet::Gift).map(|state| state.balance).sum();
    if left < line.amount { Err(refused(SaleError::GiftCardUsed { left })) } else { Ok(number.to_owned()) }
}

/// Says so if a card is empty because it has expired. The code stays, because scripts expect it.
pub(super) async fn with_expiry(till_state: &TillState, number: &str, mut refusal: TillError) -> TillError {
    if let TillError::Refused { text, facts, .. } = &mut refusal
        && facts.amount == Some(Money::ZERO)
        && let Ok(today) = till_state.business_day()
        && let Ok(Some(GiftCard { valid_until: Some(last_day), .. })) =
            CardLookup::new(till_state).await.card(number).await
        && last_day < today
    {
        *text = format!("this gift card has expired: its last day was {last_day}");
        facts.is_card_expired = true;
    }
    refusal
}

fn gift_load(traits: &LineTraits) -> Option<&AccountLoad> {
    traits.load.as_ref().filter(|load| load.wallet == Wallet::Gift && !load.is_repeated)
}

fn loads_of(receipt: &OpenReceipt, number: &str) -> Vec<Money> {
    let lines = receipt.live_lines().filter(|line| gift_load(&line.traits).is_some_and(|load| load.number == number));
    lines.map(|line| line.amount).collect()
}

/// Looks up the cards of one receipt, all within one deadline.
struct CardLookup<'a> {
    till_state: &'a TillState,
    recent: Vec<ReceiptSettlement>,
    until: tokio::time::Instant,
}

impl<'a> CardLookup<'a> {
    async fn new(till_state: &'a TillState) -> CardLookup<'a> {
        CardLookup {
            till_state,
            recent: recent(till_state, None).await,
            until: tokio::time::Instant::now() + COUNTER_DEADLINE,
        }
    }

    async fn after_loads(&self, number: &str, amounts: &[Money]) -> Result<Option<GiftCard>, TillError> {
        let day = self.till_state.business_day()?;
        let mut card = self.card(number).await?;
        let rules = &self.till_state.section::<Loyalty>().gift;
        for &amount in amounts {
            card = Some(rules.load(card, amount, day).map_err(gift_error)?);
        }
        Ok(card)
    }

    fn own_receipts(&self, number: &str) -> Vec<ReceiptSettlement> {
        let has_card =
            |settled: &&ReceiptSettlement| settled.operations.iter().any(|operation| operation.number == number);
        self.recent.iter().filter(has_card).cloned().collect()
    }

    async fn ask_store(&self, number: &str) -> Option<Identification> {
        let question = IdentifyCustomer { number: number.to_owned(), receipt: None };
        let within = self.until.saturating_duration_since(tokio::time::Instant::now());
        look_up(self.till_state.upstream.as_ref(), self.own_receipts(number), &question, within).await
    }

    /// Returns `None` if the card was never loaded, as far as can be known now.
    async fn card(&self, number: &str) -> Result<Option<GiftCard>, TillError> {
        match self.ask_store(number).await {
            Some(Identification::Customer(customer)) => {
                let wallet = customer.wallets.iter().find(|state| state.wallet == Wallet::Gift);
                let wallet = wallet.ok_or_else(|| refused(SaleError::NotAGiftCard))?;
                let card = GiftCard { balance: wallet.balance, valid_until: wallet.valid_until };
                Ok((wallet.loaded || wallet.balance.is_positive()).then_some(card))
            }
            Some(Identification::Declined(decline)) if is_out_of_use(decline.code) => Err(declined(&decline)),
            Some(Identification::Declined(_)) | None => Ok(as_sold(&self.own_receipts(number), number)),
        }
    }
}

/// Returns the card as these receipts left it.
fn as_sold(receipts: &[ReceiptSettlement], number: &str) -> Option<GiftCard> {
    let mut card = None;
    for operation in receipts.iter().flat_map(|settled| &settled.operations) {
        if operation.wallet != Wallet::Gift || operation.number != number {
            continue;
        }
        let GiftCard { balance, valid_until } = card.unwrap_or(GiftCard { balance: Money::ZERO, valid_until: None });
        let balance = match operation.kind {
            MovementKind::Spend | MovementKind::TakeBack => (balance - operation.amount).max(Money::ZERO),
            MovementKind::Load | MovementKind::PutBack | MovementKind::Earn => balance + operation.amount,
        };
        let valid_until = valid_until.max(operation.lots.last().and_then(|lot| lot.expires_on));
        card = Some(GiftCard { balance: operation.left.unwrap_or(balance), valid_until });
    }
    card
}

fn gift_error(rule: GiftRefusal) -> TillError {
    let facts = Box::new(ErrorDetails { amount: rule.limit(), ..ErrorDetails::default() });
    TillError::Refused { code: word_of(&rule).to_owned(), text: rule.to_string(), facts }
}

/// Leaves the final balance of each card on its last payment. If cards are redeemed only once, takes the remainder.
pub(super) fn close_payments(till_state: &TillState, movements: &mut Vec<AccountMovement>) {
    for index in 0..movements.len() {
        let Some(left) = movements[index].left.take() else { continue };
        let payment = movements[index].clone();
        let is_same_card = |other: &&AccountMovement| {
            other.kind == payment.kind && other.wallet == payment.wallet && other.owner == payment.owner
        };
        if movements[index + 1..].iter().any(|other| is_same_card(&other)) {
            continue;
        }

        let earlier: Money = movements[..index].iter().filter(is_same_card).map(|other| other.amount).sum();
        let mut left = (left - earlier).max(Money::ZERO);
        if left.is_positive() && till_state.section::<Loyalty>().gift.remainder_to_breakage {
            let operation = operation_of(Uuid::now_v7());
            let amount = std::mem::take(&mut left);
            movements.push(AccountMovement {
                operation,
                kind: MovementKind::TakeBack,
                amount,
                lots: Vec::new(),
                ..payment
            });
        }
        movements[index].left = Some(left);
    }
}

/// Money that is refunded to an expired card gets a new term, or the customer would lose both goods and money.
pub(super) fn renew_refunds(till_state: &TillState, movements: &mut [AccountMovement]) {
    let Ok(day) = till_state.business_day() else { return };
    for movement in movements {
        if movement.kind != MovementKind::PutBack || movement.wallet != Wallet::Gift {
            continue;
        }
        for lot in &mut movement.lots {
            if lot.expires_on.is_some_and(|last_day| last_day < day) {
                let days = till_state.section::<Loyalty>().gift.valid_days;
                lot.expires_on = days.and_then(|days| day.checked_add_days(chrono::Days::new(days.into())));
            }
        }
    }
}
