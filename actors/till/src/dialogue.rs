//! The dialogue with the cashier: prompts that must be answered before a command runs, and the till's last results.

use domain::ids::OperatorNumber;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::refusal::Refusal;
use domain::rights::Asked;
use messages::v1::document::AuditKind;
use messages::v1::receipt as v1;
use messages::v1::till::{Answer, Ask, TillCommand, TillError, TillReply};

use crate::books::{Books, refused};
use crate::desk::Record;
use crate::store::Changes;
use crate::till::Till;

/// A command that waits for an answer.
#[derive(Clone, Debug)]
struct Pending {
    command: TillCommand,
    answers: Answers,
    ask: Ask,
    /// The missing right, if the prompt is for an approval.
    wanted: Option<Asked>,
}

/// The answers given so far for the current command.
#[derive(Clone, Debug, Default)]
pub(crate) struct Answers {
    pub(crate) old_enough: Option<bool>,
    pub(crate) mark: Option<String>,
    pub(crate) price: Option<Money>,
    pub(crate) quantity: Option<Quantity>,
    pub(crate) gift: Option<String>,
    pub(crate) pin: Option<String>,
}

#[derive(Default)]
pub(crate) struct Dialogue {
    pending: Option<Pending>,
    pub(crate) answers: Answers,
    pub(crate) last_line: Option<u32>,
    pub(crate) last_change: Option<Money>,
    /// What was restored at start-up; shown until the next command.
    pub(crate) restored: Option<&'static str>,
    /// A receipt that was finished at start-up and not yet returned in a reply.
    pub(crate) finished: Option<v1::Receipt>,
}

impl Dialogue {
    pub(crate) fn asks(&self) -> Option<&Ask> {
        self.pending.as_ref().map(|pending| &pending.ask)
    }

    /// Makes `line` the current line.
    pub(crate) fn at_line(&mut self, books: &Books, line: Option<u32>) -> TillReply {
        self.last_line = line;
        TillReply { line, ..books.due_reply() }
    }

    /// The same for a new line, which also clears the change from the previous sale.
    pub(crate) fn added(&mut self, books: &Books, line: Option<u32>) -> TillReply {
        self.last_change = None;
        self.at_line(books, line)
    }

    /// Drops the pending command. An unconfirmed age check is recorded.
    pub(crate) async fn decline(&mut self, books: &mut Books) -> Result<(), TillError> {
        match self.pending.take() {
            Some(Pending { ask: Ask::Age { name, .. }, .. }) => note_age_declined(books, name).await,
            _ => Ok(()),
        }
    }
}

async fn note_age_declined(books: &mut Books, name: String) -> Result<(), TillError> {
    let note = books.audit(AuditKind::Declined, "age".to_owned(), name.clone());
    let rejected = Record::InputRejected { data: name, code: "declined_age".to_owned() };
    books.commit(Changes::of(vec![rejected]).noting(note)).await
}

impl Till {
    /// Runs a command; if it needs an answer first, it is left pending.
    pub(crate) async fn run(&mut self, command: TillCommand, answers: Answers) -> Result<TillReply, TillError> {
        self.dialogue.answers = answers.clone();
        self.books.lacks = None;
        let done = self.perform(command.clone()).await;
        if let Err(TillError::Asks(ask)) = &done {
            let wanted = self.books.lacks.take();
            self.dialogue.pending = Some(Pending { command, answers, ask: ask.clone(), wanted });
        }
        done
    }

    async fn go_on(&mut self, pending: Pending) -> Result<TillReply, TillError> {
        self.dialogue.pending = None;
        Box::pin(self.run(pending.command, pending.answers)).await
    }

    pub(crate) async fn answered(&mut self, answer: Answer) -> Result<TillReply, TillError> {
        let Some(mut pending) = self.dialogue.pending.take() else { return Err(refused(Refusal::NothingAsked)) };
        match (&pending.ask, answer) {
            (Ask::Age { name, .. }, Answer::OldEnough(false)) => {
                note_age_declined(&mut self.books, name.clone()).await?;
                return Err(refused(Refusal::TooYoung(name.clone())));
            }
            (Ask::Age { .. }, Answer::OldEnough(true)) => pending.answers.old_enough = Some(true),
            (Ask::Mark { .. }, Answer::Mark(code)) => pending.answers.mark = Some(code),
            (Ask::Price { .. }, Answer::Price(price)) => pending.answers.price = Some(price),
            (Ask::Quantity { .. }, Answer::Quantity(quantity)) => pending.answers.quantity = Some(quantity),
            (Ask::Gift { .. }, Answer::Gift(number)) => pending.answers.gift = Some(number),
            (Ask::Pin { .. }, Answer::Pin(pin)) => {
                // An empty PIN does not count as an attempt.
                pending.answers.pin = Some(pin).filter(|pin| !pin.is_empty());
            }
            _ => {
                self.dialogue.pending = Some(pending);
                return Err(refused(Refusal::NothingAsked));
            }
        }
        let before = pending.clone();
        let done = self.go_on(pending).await;
        if let Err(TillError::Refused { code, .. }) = &done
            && !matches!(before.ask, Ask::Age { .. } | Ask::Approval { .. })
            && matches!(
                code.as_str(),
                "not_the_mark" | "price_out_of_range" | "quantity_not_positive" | "not_a_gift_card" | "wrong_pin"
            )
        {
            // Probably a typing mistake: prompt again.
            let answers = Answers { old_enough: before.answers.old_enough, ..Answers::default() };
            self.dialogue.pending = Some(Pending { answers, ..before });
        }
        done
    }

    /// Records a supervisor's approval of the pending command, then runs the command.
    pub(crate) async fn approve(
        &mut self,
        number: OperatorNumber,
        pin: String,
        reason: String,
    ) -> Result<TillReply, TillError> {
        let Some(pending) = self.dialogue.pending.clone() else { return Err(refused(Refusal::NothingAsked)) };
        let (Ask::Approval { .. }, Some(asked)) = (&pending.ask, pending.wanted) else {
            return Err(refused(Refusal::NothingAsked));
        };
        self.books.grant(asked, number, pin, reason).await?;
        self.go_on(pending).await
    }
}
