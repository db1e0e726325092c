//! The dialogue with the cashier: prompts that must be answered before a command runs, and the till's last results.

use domain::ids::{ItemCode, OperatorNumber};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::{OpenReceipt, ReceiptKind};
use domain::rights::RightRequest;
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::v1::document::AuditKind;
use messages::v1::receipt as v1;
use messages::v1::till::{ItemChoice, PromptAnswer, TillCommand, TillError, TillPrompt, TillReply};
use messages::v1::view::ApprovalShown;
use sea_orm::DbErr;

use crate::selling::identify;
use crate::store::{self, TillChanges};
use crate::till::Till;
use crate::till_state::{MissingRightRequest, TillState, read_error, refused};
use crate::till_status::JournalRecord;

/// An answer that is refused with one of these codes was probably mistyped, so the till prompts again.
const TYPING_MISTAKES: [&str; 7] = [
    "not_the_mark",
    "price_out_of_range",
    "quantity_not_positive",
    "not_a_gift_card",
    "gift_card_sold",
    "gift_card_expired",
    "wrong_pin",
];

/// A command that waits for an answer.
#[derive(Clone, Debug)]
struct PendingCommand {
    command: TillCommand,
    answers: PromptAnswers,
    prompt: TillPrompt,
    /// The missing right, if the prompt is for an approval.
    approval: Option<ApprovalShown>,
}

/// The answers given so far for the current command.
#[derive(Clone, Debug, Default)]
pub(crate) struct PromptAnswers {
    pub(crate) item: Option<ItemCode>,
    pub(crate) old_enough: Option<bool>,
    pub(crate) mark: Option<String>,
    pub(crate) price: Option<Money>,
    pub(crate) quantity: Option<Quantity>,
    pub(crate) gift: Option<String>,
    pub(crate) pin: Option<String>,
    pub(crate) is_clock_accepted: bool,
}

#[derive(Default)]
pub(crate) struct Dialogue {
    pending: Option<PendingCommand>,
    pub(crate) answers: PromptAnswers,
    pub(crate) last_line: Option<u32>,
    /// This receipt was closed last, and stays until the next one begins. After an exchange it is the sale.
    pub(crate) closed: Option<Box<v1::Receipt>>,
    /// The return of that exchange.
    pub(crate) returned: Option<Box<v1::Receipt>>,
    /// What was restored at start-up; shown until the next command.
    pub(crate) restored: Option<&'static str>,
    /// A receipt that was finished at start-up and not yet returned in a reply.
    pub(crate) finished: Option<v1::Receipt>,
}

impl Dialogue {
    pub(crate) fn asks(&self) -> Option<&TillPrompt> {
        self.pending.as_ref().map(|pending| &pending.prompt)
    }

    pub(crate) fn approval(&self) -> Option<&ApprovalShown> {
        self.pending.as_ref()?.approval.as_ref()
    }

    pub(crate) fn note_closed(&mut self, receipt: v1::Receipt) {
        let exchanged = receipt.tenders.iter().any(|paid| paid.tender == TenderKind::Exchange);
        if exchanged && receipt.kind == ReceiptKind::Return && self.closed.is_some() {
            self.returned = Some(Box::new(receipt));
        } else {
            self.closed = Some(Box::new(receipt));
            self.returned = None;
        }
    }

    /// Reads back the last receipt of the open shift, unless another customer's has begun: its change may still be owed.
    pub(crate) async fn restore_closed(&mut self, till_state: &TillState) -> Result<(), DbErr> {
        let last = store::last_closed(&till_state.database.reader, 2).await?;
        let next = till_state.status().next_sequence - u64::from(till_state.receipt().is_some_and(ends_exchange));
        let shift = till_state.shift().ok().map(|shift| shift.number);
        if last.first().is_some_and(|last| last.sequence + 1 == next && Some(last.shift) == shift) {
            for receipt in last.into_iter().rev() {
                self.note_closed(receipt);
            }
        }
        Ok(())
    }

    /// Adds the sale and its change to the reply that closes the return of an exchange.
    pub(crate) fn with_sale(&self, reply: TillReply) -> TillReply {
        match &self.closed {
            Some(sale) if reply.change.is_some() && reply.receipt == self.returned => {
                TillReply { change: Some(sale.change), receipt: Some(sale.clone()), returned: reply.receipt, ..reply }
            }
            _ => reply,
        }
    }

    /// Makes `line` the current line.
    pub(crate) fn at_line(&mut self, till_state: &TillState, line: Option<u32>) -> TillReply {
        self.last_line = line;
        TillReply { line, ..till_state.due_reply() }
    }

    /// Makes a new line the current one, and clears the change from the previous sale.
    pub(crate) fn added(&mut self, till_state: &TillState, line: Option<u32>) -> TillReply {
        self.closed = None;
        self.returned = None;
        self.at_line(till_state, line)
    }

    /// Drops the pending command. An unconfirmed age check is recorded.
    pub(crate) async fn decline(&mut self, till_state: &mut TillState) -> Result<(), TillError> {
        match self.pending.take() {
            Some(PendingCommand { prompt: TillPrompt::Age { name, .. }, .. }) => {
                note_age_declined(till_state, name).await
            }
            _ => Ok(()),
        }
    }
}

/// Whether this is the return of an exchange, whose sale is closed.
pub(crate) fn ends_exchange(receipt: &OpenReceipt) -> bool {
    receipt.opening().kind == ReceiptKind::Return && receipt.tendered_as(TenderKind::Exchange).is_positive()
}

/// Collects what a supervisor needs to know about `command`, if it lacks a right.
async fn approval_details(
    till_state: &TillState,
    command: &TillCommand,
    answers: &PromptAnswers,
) -> Result<Option<ApprovalShown>, TillError> {
    use TillCommand as Do;
    let Some(MissingRightRequest { request, at_stake }) = till_state.missing_right else { return Ok(None) };
    let receipt = till_state.receipt();
    let (item, amount) = match command {
        Do::ChangeQuantity { line, .. }
        | Do::VoidLine { line, .. }
        | Do::Discount { line: Some(line), .. }
        | Do::ChangePrice { line, .. }
        | Do::TakeOut { line } => {
            let line = receipt.and_then(|receipt| receipt.live_lines().find(|live| live.number == *line));
            line.map(|line| (line.name.clone(), line.amount)).unzip()
        }
        Do::Sell { item: ItemChoice::Name(name), price, .. } => (Some(name.clone()), price.or(answers.price)),
        Do::Sell { item: ItemChoice::Code(code), price, .. } => {
            let item = till_state.goods().by_code(code).await.map_err(read_error)?;
            (Some(item.map_or_else(|| code.0.clone(), |item| item.name)), price.or(answers.price))
        }
        Do::Scan { data, .. } | Do::Weigh { data, .. } => {
            (identify(till_state, answers, data).await?.item().map(|item| item.name.clone()), answers.price)
        }
        Do::MoveCash { amount, .. } | Do::Pay { amount, .. } => (None, Some(*amount)),
        _ if request == RightRequest::SettleBySlip => {
            (None, receipt.and_then(OpenReceipt::pending_payment).map(|payment| payment.amount))
        }
        Do::Cancel | Do::SettleConflict { .. } | Do::Return { .. } => (None, receipt.map(OpenReceipt::total)),
        _ => (None, None),
    };

    let limit = match &till_state.status().operator {
        Some(operator) => till_state.permissions(&operator.number).await?.limit(request),
        None => None,
    };
    Ok(Some(ApprovalShown { asked: request, limit, item, amount: at_stake.or(amount) }))
}

async fn note_age_declined(till_state: &mut TillState, name: String) -> Result<(), TillError> {
    let note = till_state.audit(AuditKind::Declined, "age".to_owned(), name.clone());
    let rejected = JournalRecord::InputRejected { data: name, code: "declined_age".to_owned() };
    till_state.commit(TillChanges::of(vec![rejected]).noting(note)).await
}

impl Till {
    /// Runs a command; if it needs an answer first, it is left pending.
    pub(crate) async fn run(&mut self, command: TillCommand, answers: PromptAnswers) -> Result<TillReply, TillError> {
        self.dialogue.answers = answers.clone();
        self.till_state.missing_right = None;
        let mut result = self.perform(command.clone()).await;
        if let Err(TillError::Asks(prompt)) = &result {
            let approval = approval_details(&self.till_state, &command, &answers).await?;
            self.dialogue.pending = Some(PendingCommand { command, answers, prompt: prompt.clone(), approval });
        }

        self.till_state.withdraw_credit().await;
        let sums_changed = self.promote().await;
        if sums_changed && let Ok(reply) = &mut result {
            reply.due = self.till_state.due();
        }
        Box::pin(self.follow_up(result)).await
    }

    async fn run_pending(&mut self, pending: PendingCommand) -> Result<TillReply, TillError> {
        self.dialogue.pending = None;
        Box::pin(self.run(pending.command, pending.answers)).await
    }

    pub(crate) async fn answered(&mut self, answer: PromptAnswer) -> Result<TillReply, TillError> {
        let Some(mut pending) = self.dialogue.pending.take() else { return Err(refused(SaleError::NothingAsked)) };
        match (&pending.prompt, answer) {
            (TillPrompt::Age { name, .. }, PromptAnswer::OldEnough(false)) => {
                note_age_declined(&mut self.till_state, name.clone()).await?;
                return Err(refused(SaleError::TooYoung(name.clone())));
            }
            (TillPrompt::Age { .. }, PromptAnswer::OldEnough(true)) => pending.answers.old_enough = Some(true),
            (TillPrompt::Clock { .. }, PromptAnswer::ClockAccepted) => pending.answers.is_clock_accepted = true,
            (TillPrompt::Item { .. }, PromptAnswer::Item(code)) => pending.answers.item = Some(code),
            (TillPrompt::Mark { .. }, PromptAnswer::Mark(code)) => pending.answers.mark = Some(code),
            (TillPrompt::Price { .. }, PromptAnswer::Price(price)) => pending.answers.price = Some(price),
            (TillPrompt::Quantity { .. }, PromptAnswer::Quantity(quantity)) => {
                pending.answers.quantity = Some(quantity)
            }
            (TillPrompt::Gift { .. }, PromptAnswer::Gift(number)) => pending.answers.gift = Some(number),
            (TillPrompt::Pin { .. }, PromptAnswer::Pin(pin)) => {
                // An empty PIN does not count as an attempt.
                pending.answers.pin = Some(pin).filter(|pin| !pin.is_empty());
            }
            _ => {
                self.dialogue.pending = Some(pending);
                return Err(refused(SaleError::NothingAsked));
            }
        }

        let before = pending.clone();
        let result = self.run_pending(pending).await;
        if let Err(TillError::Refused { code, .. }) = &result
            && !matches!(before.prompt, TillPrompt::Age { .. } | TillPrompt::Approval { .. })
            && TYPING_MISTAKES.contains(&code.as_str())
        {
            let answers = PromptAnswers {
                item: before.answers.item.clone(),
                old_enough: before.answers.old_enough,
                ..PromptAnswers::default()
            };
            self.dialogue.pending = Some(PendingCommand { answers, ..before });
        }
        result
    }

    /// Records a supervisor's approval of the pending command, then runs the command.
    pub(crate) async fn approve(
        &mut self,
        number: OperatorNumber,
        pin: String,
        reason: String,
    ) -> Result<TillReply, TillError> {
        let Some(pending) = self.dialogue.pending.clone() else { return Err(refused(SaleError::NothingAsked)) };
        let (TillPrompt::Approval { .. }, Some(approval)) = (&pending.prompt, &pending.approval) else {
            return Err(refused(SaleError::NothingAsked));
        };
        self.till_state.grant(approval.asked, number, pin, reason).await?;
        self.run_pending(pending).await
    }
}
