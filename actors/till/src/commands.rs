//! Dispatches commands: checks that one may start, whether it answers a prompt, and which part of the till handles it.

use domain::ids::OperatorNumber;
use domain::receipt::{Discount, Input, Receipt};
use domain::refusal::Refusal;
use messages::v1::till::{Answer, Ask, TillCommand, TillError, TillReply};

use crate::books::refused;
use crate::changing::change;
use crate::counter::paper::list_receipts;
use crate::counter::terminal::asked;
use crate::dialogue::Answers;
use crate::exchange::cancel_exchange;
use crate::finding::find_sale;
use crate::operations::{close_shift, count, move_cash, open_drawer, open_shift, report_x};
use crate::parking::list_parked;
use crate::participants::Moment;
use crate::promoting;
use crate::returns::{choose_next, pick};
use crate::selling::check_price;
use crate::taxes::exempt;
use crate::till::Till;

impl Till {
    pub(crate) async fn execute(&mut self, command: TillCommand) -> Result<TillReply, TillError> {
        if self.training.till().is_some() {
            return self.in_training(command).await;
        }
        self.comparison.settle(&mut self.books, &mut self.devices).await?;
        let command = match command {
            TillCommand::Scan { data, .. }
                if self.dialogue.approval().is_some() && self.books.is_badge(&data).await? =>
            {
                TillCommand::Approve { operator: OperatorNumber(data), pin: String::new(), reason: String::new() }
            }
            command => command,
        };
        self.may_begin(&command)?;
        self.accounts.settle_asked(&mut self.books).await?;
        if !matches!(command, TillCommand::Resume) {
            self.dialogue.restored = None;
            self.dialogue.finished = None;
        }
        match (command, self.dialogue.asks()) {
            (TillCommand::Answer(answer), _) => self.answered(answer).await,
            (TillCommand::Approve { operator, pin, reason }, _) => self.approve(operator, pin, reason).await,
            (TillCommand::Decline, _) => {
                self.dialogue.decline(&mut self.books).await?;
                Ok(TillReply::default())
            }
            (TillCommand::Scan { data, .. }, Some(Ask::Mark { .. })) => self.answered(Answer::Mark(data)).await,
            (TillCommand::Scan { data, .. }, Some(Ask::Gift { .. })) => self.answered(Answer::Gift(data)).await,
            (command, _) => {
                self.dialogue.decline(&mut self.books).await?;
                self.run(command, Answers::default()).await
            }
        }
    }

    /// While the fiscal device or a terminal has not answered, only finishing, cancelling and parking are allowed.
    fn may_begin(&self, command: &TillCommand) -> Result<(), TillError> {
        let answers =
            matches!(command, TillCommand::Approve { .. } | TillCommand::Decline) && self.dialogue.asks().is_some();
        let unlocks = answers || matches!(command, TillCommand::SignOn { .. } | TillCommand::Resume);
        if self.books.desk().locked.is_some() && !unlocks {
            return Err(refused(Refusal::Locked(self.books.operator_name())));
        }
        let asked = asked(&self.books).is_some();
        let unfinished = self.books.receipt().is_some_and(Receipt::is_unfinished) && !asked;
        let finishes = match command {
            TillCommand::Resume
            | TillCommand::SettleConflict { .. }
            | TillCommand::Approve { .. }
            | TillCommand::Decline => true,
            TillCommand::Cancel | TillCommand::TakeOut { .. } => unfinished,
            TillCommand::Park { .. } => asked,
            _ => false,
        };
        if finishes || !self.books.owes() {
            return Ok(());
        }
        Err(refused(match &self.devices.trouble {
            Some(trouble) if trouble.conflict => Refusal::FiscalConflict(trouble.reason.to_string()),
            _ if asked => Refusal::TerminalAsked,
            _ => Refusal::WaitingForFiscal,
        }))
    }

    pub(crate) async fn perform(&mut self, mut command: TillCommand) -> Result<TillReply, TillError> {
        use TillCommand as Do;
        if matches!(command, Do::Pay { .. } | Do::Burn { .. } | Do::ChangeToPoints { .. }) {
            self.books.require_vat_rates_to_pay().await?;
            self.participants.change(&mut self.books, Moment::Paying).await?;
            Box::pin(self.promote_payment(&mut command)).await?;
        }
        let of_lines = is_of_lines(&command);
        let mut reply = Box::pin(self.dispatch(command)).await?;
        if of_lines {
            match self.participants.lines_changed(&mut self.books).await {
                Ok(false) => {}
                Ok(true) => reply.due = self.books.due(),
                // The command itself has succeeded.
                Err(error) => reply.notes.push(error.to_string()),
            }
        }
        Ok(reply)
    }

    async fn dispatch(&mut self, command: TillCommand) -> Result<TillReply, TillError> {
        use TillCommand as Do;
        let Till { books, devices, dialogue, accounts, licensing, .. } = self;
        match command {
            Do::SignOn { operator, pin } => books.sign_on(operator, pin).await,
            Do::SignOff => books.sign_off().await,
            Do::Lock { break_ } => books.lock(break_, String::new()).await,
            Do::Scan { data, quantity } => self.scan(data, quantity).await,
            Do::Weigh { data, tare } => self.weigh(data, tare).await,
            Do::RepeatLast => self.repeat_last().await,
            Do::CheckPrice { data } => check_price(books, &dialogue.answers, data).await,
            Do::Explain => self.explain(),
            Do::Sell { item, quantity, price, vat } => self.sell(item, quantity, price, vat).await,
            Do::ChangeQuantity { line, quantity } => {
                change(books, dialogue, line, Input::ChangeQuantity { line, quantity }).await
            }
            Do::VoidLine { line, quantity } => change(books, dialogue, line, Input::Void { line, quantity }).await,
            Do::Discount { line, by, reason } => {
                let at = line.or(dialogue.last_line).unwrap_or(1);
                change(books, dialogue, at, Input::Discount(Discount { line, by, reason })).await
            }
            Do::RemoveDiscount { line } => {
                let at = line.or(dialogue.last_line).unwrap_or(1);
                change(books, dialogue, at, Input::RemoveDiscount { line }).await
            }
            Do::ChangePrice { line, price, reason } => {
                change(books, dialogue, line, Input::ChangePrice { line, price, reason }).await
            }
            Do::Exempt { reason } => exempt(books, reason).await,
            Do::Customer { number } => accounts.customer(books, &number).await,
            Do::Park { name } => self.park(name).await,
            Do::ListParked => list_parked(books).await,
            Do::Recall { parked } => self.recall(parked).await,
            Do::Pay { tender, amount, number } => self.pay(tender, amount, number).await,
            Do::Burn { points } => accounts.burn(books, points, dialogue.answers.pin.as_deref()).await,
            Do::ChangeToPoints { cash } => self.change_to_points(cash).await,
            Do::GiveBack => accounts.give_back(books).await,
            Do::UndoTender => self.undo_tender().await,
            Do::Whole(receipt) => self.whole(receipt).await,
            Do::Cancel => self.cancel().await,
            Do::TakeOut { line } => self.take_out(line).await,
            Do::Resume => self.resume().await,
            Do::SettleConflict { made, reason } => self.settle_conflict(made, reason).await,
            Do::FindSale { text } => find_sale(books, text).await,
            Do::Return { of: Some(of), lines, tender } => self.take_back(of, lines, tender).await,
            Do::Return { of: None, tender, .. } => self.pay_return(tender).await,
            Do::PlanReturn { of, lines } => self.plan_return(of, &lines).await,
            Do::PickReturn { of, data } => pick(books, &dialogue.answers, of, &data).await,
            Do::Exchange { of, lines } => self.exchange(of, &lines).await,
            Do::BuyBack { data, quantity } => self.buy_back(&data, quantity).await,
            Do::CancelExchange => cancel_exchange(books).await,
            Do::CorrectTender { sequence, tender } => self.correct_tender(sequence, tender).await,
            Do::ToggleReturn => choose_next(books, None).await,
            Do::ReturnByFiscalCode { code } => choose_next(books, Some(code)).await,
            Do::OpenShift { operator, pin, float } => {
                open_shift(books, devices, licensing, &dialogue.answers, operator, pin, float).await
            }
            Do::MoveCash { kind, amount, reason } => move_cash(books, devices, kind, amount, reason).await,
            Do::ReportX => report_x(books, devices).await,
            Do::Count { counted } => count(books, counted).await,
            Do::CloseShift { counted } => close_shift(books, devices, counted).await,
            Do::OpenDrawer { reason } => open_drawer(books, devices, reason).await,
            Do::ListReceipts => list_receipts(books).await,
            Do::Reprint { sequence } => devices.reprint(books, sequence).await,
            Do::Permit(asked) => books.require(asked).await.map(|()| TillReply::default()),
            Do::PrintSlip(slip) => devices.print_slip(books, slip).await,
            Do::PrintBill { mut slip, articles, total, label, language } => {
                slip.rows.extend(promoting::quote(books, articles, total, label, &language));
                devices.print_slip(books, slip).await
            }
            Do::Train { on: true } => self.begin_training().await,
            Do::Train { on: false } | Do::Answer(_) | Do::Approve { .. } | Do::Decline => {
                Err(refused(Refusal::NothingAsked))
            }
        }
    }
}

/// Commands that change the lines of the open receipt or its customer. Participants look at the lines again after them.
fn is_of_lines(command: &TillCommand) -> bool {
    use TillCommand as Do;
    matches!(
        command,
        Do::Scan { .. }
            | Do::Weigh { .. }
            | Do::RepeatLast
            | Do::CheckPrice { .. }
            | Do::Sell { .. }
            | Do::ChangeQuantity { .. }
            | Do::VoidLine { .. }
            | Do::Discount { .. }
            | Do::RemoveDiscount { .. }
            | Do::ChangePrice { .. }
            | Do::Customer { .. }
            | Do::Park { .. }
            | Do::ListParked
            | Do::Recall { .. }
    )
}
