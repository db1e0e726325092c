//! The rules of a self-checkout: ages are checked before the payment, only a terminal takes money, and an attendant
//! allows what a customer may not do alone. Each command ends in the ordinary ones of a cashier.

use domain::ids::OperatorNumber;
use domain::receipt::{ReceiptInput, ReceiptState};
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use messages::v1::document::{AuditKind, AuditNoted};
use messages::v1::till::{AttendantTask, SelfServiceCommand, TillCommand, TillError, TillPrompt, TillReply};
use messages::v1::view::OwedAgeCheck;

use crate::dialogue::{PromptAnswers, note_age_declined};
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, read_error, refused};
use crate::till_status::JournalRecord;

const SUBJECT: &str = "self_checkout";

/// An attendant must be able to take over a till that is locked, or that waits for a device.
pub(crate) fn only_identifies(command: &SelfServiceCommand) -> bool {
    matches!(command, SelfServiceCommand::Attend { task: AttendantTask::TakeOver, .. })
}

pub(crate) fn owed_age_check(till_state: &TillState) -> Option<OwedAgeCheck> {
    let receipt = till_state.receipt()?;
    let deferred = &till_state.status().deferred_ages;
    let mut owed = OwedAgeCheck { years: 0, lines: Vec::new() };
    for line in receipt.live_lines() {
        if let Some(years) = deferred.get(&line.code).filter(|years| **years > receipt.age_confirmed()) {
            owed.years = owed.years.max(*years);
            owed.lines.push(line.number);
        }
    }
    (!owed.lines.is_empty()).then_some(owed)
}

fn first_name(till_state: &TillState, owed: &OwedAgeCheck) -> String {
    let mut lines = till_state.receipt().into_iter().flat_map(|receipt| receipt.live_lines());
    lines.find(|line| owed.lines.contains(&line.number)).map(|line| line.name.clone()).unwrap_or_default()
}

/// A cashier who finishes a receipt of a self-checkout is asked what was put off.
pub(crate) async fn require_checked_age(till_state: &mut TillState, answers: &PromptAnswers) -> Result<(), TillError> {
    let Some(owed) = owed_age_check(till_state) else { return Ok(()) };
    if answers.old_enough != Some(true) {
        return Err(TillError::Asks(TillPrompt::Age { years: owed.years, name: first_name(till_state, &owed) }));
    }
    till_state.record(&ReceiptInput::ConfirmAge { years: owed.years }).await
}

impl Till {
    pub(crate) async fn serve_self(&mut self, command: SelfServiceCommand) -> Result<TillReply, TillError> {
        self.dialogue.decline(&mut self.till_state).await?;
        let answers = PromptAnswers { defers_age: true, ..PromptAnswers::default() };
        match command {
            SelfServiceCommand::Scan { data, badge_task } if self.till_state.is_badge(&data).await? => {
                self.attend(OperatorNumber(data), String::new(), badge_task).await
            }
            SelfServiceCommand::Scan { data, .. } => self.sell_to_customer(data, answers).await,
            SelfServiceCommand::Pick { code } => {
                // The code of a product is no item's, and makes the till ask for the variant.
                let item = self.till_state.goods().by_code(&code).await.map_err(read_error)?.map(|item| item.code);
                self.sell_to_customer(code.0, PromptAnswers { item, ..answers }).await
            }
            SelfServiceCommand::Pay if !self.devices.has_terminal(TenderKind::Card) => {
                Err(refused(SaleError::NoTerminal))
            }
            SelfServiceCommand::Pay if owed_age_check(&self.till_state).is_some() => {
                Err(refused(SaleError::AgeNotChecked))
            }
            SelfServiceCommand::Pay => {
                crate::sale::buyer::require_plain_receipt(&self.till_state)?;
                let amount = self.till_state.due().ok_or_else(|| refused(SaleError::NoReceipt))?;
                self.run(TillCommand::Pay { tender: TenderKind::Card, amount, number: None }, answers).await
            }
            SelfServiceCommand::Abandon => self.abandon().await,
            SelfServiceCommand::Attend { operator, pin, task } => self.attend(operator, pin, task).await,
        }
    }

    async fn abandon(&mut self) -> Result<TillReply, TillError> {
        let receipt = self.till_state.receipt().ok_or_else(|| refused(SaleError::NoReceipt))?;
        if *receipt.state() != ReceiptState::Open || !receipt.tenders().is_empty() {
            return Err(refused(SaleError::PaymentBegun));
        }
        self.cancel_as_permitted().await
    }

    /// A customer is never asked for a weight: the scale says it.
    async fn sell_to_customer(&mut self, data: String, answers: PromptAnswers) -> Result<TillReply, TillError> {
        match self.run(TillCommand::Scan { data: data.clone(), quantity: None }, answers.clone()).await {
            Err(TillError::Asks(TillPrompt::Quantity { unit, .. })) if unit.is_weight() && self.devices.has_scale() => {
                self.dialogue.pending = None;
                self.run(TillCommand::Weigh { data, tare: None }, answers).await
            }
            result => result,
        }
    }

    async fn attend(
        &mut self,
        operator: OperatorNumber,
        pin: String,
        task: AttendantTask,
    ) -> Result<TillReply, TillError> {
        let attendant = match self.till_state.identify(operator.clone(), pin.clone()).await {
            // The PIN is blocked, and no supervisor can be asked for here.
            Err(TillError::Asks(_)) => return Err(refused(SaleError::WrongPin)),
            identified => identified?,
        };
        let owed = owed_age_check(&self.till_state);
        let mut changes = TillChanges::default();
        let mut subject = SUBJECT;
        match task {
            AttendantTask::ConfirmAge { years } => {
                changes = TillChanges::of(self.till_state.decide(&ReceiptInput::ConfirmAge { years })?);
                subject = "age";
            }
            AttendantTask::RefuseAge => {
                let owed = owed.ok_or_else(|| refused(SaleError::NothingAsked))?;
                let name = first_name(&self.till_state, &owed);
                note_age_declined(&mut self.till_state, name).await?;
                for line in owed.lines {
                    self.void_for_attendant(line, &operator, &pin).await?;
                }
            }
            AttendantTask::Void { line } => {
                self.void_for_attendant(line, &operator, &pin).await?;
                subject = "void_lines";
            }
            // The attendant must not work with another's rights. A locked till asks for its PIN anyway.
            AttendantTask::TakeOver if self.till_state.shift().is_ok() && self.till_state.current_lock().is_none() => {
                changes = TillChanges::of(vec![JournalRecord::SignedOn(attendant.clone())]);
            }
            AttendantTask::Dismiss | AttendantTask::TakeOver => {}
        }

        let note = self.till_state.audit(AuditKind::Approved, subject.to_owned(), String::new());
        let note = note.map(|note| AuditNoted { approver: Some(attendant.number), ..note });
        self.till_state.commit(changes.noting(note)).await?;
        Ok(TillReply { attended: Some(task), ..TillReply::default() })
    }

    /// The rights of whoever is signed on apply. Beyond them, the attendant must be able to approve as a supervisor.
    async fn void_for_attendant(&mut self, line: u32, operator: &OperatorNumber, pin: &str) -> Result<(), TillError> {
        let mut result = self.run(TillCommand::VoidLine { line, quantity: None }, PromptAnswers::default()).await;
        if matches!(result, Err(TillError::Asks(TillPrompt::Approval { .. }))) {
            result = self.approve(operator.clone(), pin.to_owned(), String::new()).await;
            self.dialogue.pending.take_if(|pending| pending.approval.is_some());
        }
        result.map(drop)
    }
}
