//! What the till's answers do to the screen.

use domain::receipt::ReceiptKind;
use domain::rights::RightRequest;
use domain::sale_error::ErrorDetails;
use messages::v1::till::{PromptAnswer, TillCommand, TillError, TillPrompt, TillReply};
use messages::v1::view::{TillMode, TillView};
use runtime::reference::SendError;
use tui::input::{CommandFailure, ScreenEffect};

use super::prompt_dialog::RepliedPrompt;
use super::{
    Confirmation, DialogFieldKind, FormDialog, FormKind, InfoDialog, ListChoices, ListDialog, Notice, ReturnDialog,
    Screen, ScreenPage, UnreadError,
};

impl Screen {
    /// Handles the answer to the command in flight, with the view that follows it. May lead to another command.
    pub fn answered(
        &mut self,
        view: &TillView,
        command: &TillCommand,
        answer: Result<TillReply, CommandFailure>,
    ) -> Option<ScreenEffect> {
        self.sent = false;
        let answered_item = match command {
            TillCommand::Answer(PromptAnswer::Item(code)) => Some(code.clone()),
            _ => None,
        };
        let answers_prompt =
            matches!(command, TillCommand::Answer(_) | TillCommand::Approve { .. } | TillCommand::Weigh { .. });
        // Answering a prompt resumes the command that caused it.
        let command = match &self.prompted_command {
            Some(before) if answers_prompt => before.clone(),
            _ => command.clone(),
        };

        self.replied_prompt = None;
        let by_digit = std::mem::take(&mut self.typing.by_digit);
        let action = match answer {
            Ok(reply) => {
                self.prompted_command = None;
                if std::mem::take(&mut self.by_hand) {
                    self.refusals.clear();
                } else {
                    self.outdate_refusals(&command);
                }
                if by_digit {
                    self.typing.undo = undo_of(&command, &reply, &self.typing.parked_name);
                }
                self.on_success(view, &command, reply);
                None
            }
            Err(CommandFailure::Till(TillError::Asks(ask))) => {
                // Prompted again: clear the previous answer.
                if let Some(form) = self.asking.as_mut().and_then(|asking| asking.form.as_mut()) {
                    form.clear();
                }
                self.prompted_command = Some(command);
                self.replied_prompt = Some(RepliedPrompt { prompt: ask, view_version: view.version });
                self.by_hand = false;
                Some(ScreenEffect::Bell)
            }
            Err(failure) => self.on_failure(view, &command, failure),
        };

        self.follow(view);
        match (self.asking.as_ref().map(|asking| &asking.ask), self.chosen_item.take()) {
            (Some(TillPrompt::Item { items, .. }), Some(code)) if items.iter().any(|item| item.code == code) => {
                self.sent = true;
                self.typing.by_digit = by_digit;
                return self.send_by_hand(TillCommand::Answer(PromptAnswer::Item(code)));
            }
            // Weighing names the item by its code once more.
            (Some(TillPrompt::Quantity { .. }), _) => self.chosen_item = answered_item,
            _ => {}
        }
        action
    }

    fn on_success(&mut self, view: &TillView, command: &TillCommand, reply: TillReply) {
        self.waiting_reason = None;
        if reply.notes.iter().any(|note| note.starts_with("the paper ran out")) {
            self.refuse("paper_ran_out", None);
        }
        match command {
            TillCommand::SignOn { .. } | TillCommand::OpenShift { .. } | TillCommand::SignOff => {
                self.sign_on = FormDialog::new(self.sign_on.kind);
                self.page = ScreenPage::Base;
                if matches!(command, TillCommand::SignOff) {
                    self.notice = Some(Notice::Plain("done-signed-off"));
                }
            }
            TillCommand::Pay { .. } | TillCommand::Burn { .. } | TillCommand::GiveBack if reply.receipt.is_none() => {
                self.page = ScreenPage::Payment;
                let text = if matches!(command, TillCommand::Burn { .. }) { "done-points" } else { "done-taken" };
                self.notice = match reply.taken {
                    Some(debit) => Some(Notice::Amount(text, debit.amount)),
                    None if matches!(command, TillCommand::GiveBack) => Some(Notice::Plain("done-given-back")),
                    None => None,
                };
            }
            TillCommand::Pay { .. }
            | TillCommand::ChangeToPoints { .. }
            | TillCommand::Burn { .. }
            | TillCommand::GiveBack
            | TillCommand::Resume
            | TillCommand::CorrectTender { .. }
            | TillCommand::Return { .. }
            | TillCommand::TakeOut { .. }
            | TillCommand::SettleConflict { .. } => {
                self.closed = reply.receipt;
                self.page = ScreenPage::Base;
            }
            TillCommand::Cancel => self.finish_with_receipt("done-cancelled", &reply),
            TillCommand::Park { .. } => self.finish_with_receipt("done-parked", &reply),
            TillCommand::Reprint { .. } => self.finish_with_receipt("done-reprinted", &reply),
            TillCommand::MoveCash { kind, amount, .. } => {
                let text = if kind.goes_out() { "done-cash-out" } else { "done-cash-in" };
                self.finish_form(Notice::Amount(text, *amount));
            }
            TillCommand::OpenDrawer { .. } => self.finish_form(Notice::Plain("done-drawer")),
            TillCommand::Customer { .. } => self.finish_form(Notice::Plain("done-customer")),
            TillCommand::Train { on } => {
                self.sign_on = FormDialog::default();
                self.finish_form(Notice::Plain(if *on { "done-training" } else { "done-training-ended" }));
            }
            TillCommand::Explain => {
                let line = self.current_line(view).map(|line| line.line);
                self.report(InfoDialog::Explained(reply.explained.unwrap_or_default(), line));
            }
            TillCommand::Scan { .. } if reply.promotion.is_some() => self.finish_form(Notice::Plain("done-code")),
            TillCommand::ReportX => {
                if let Some(totals) = reply.totals {
                    self.report(InfoDialog::X { totals, printout: reply.printout });
                }
            }
            TillCommand::Count { counted } if matches!(&self.page, ScreenPage::Count(count) if count.closing) => {
                self.page = ScreenPage::Ask(Confirmation::CloseShift {
                    counted: counted.clone(),
                    over_short: reply.over_short,
                });
            }
            TillCommand::Count { counted } => {
                self.report(InfoDialog::Count { counted: counted.amount, over_short: reply.over_short })
            }
            TillCommand::CloseShift { .. } => {
                self.report(InfoDialog::Z {
                    totals: reply.totals,
                    over_short: reply.over_short,
                    printout: reply.printout,
                });
            }
            TillCommand::CheckPrice { .. } => {
                if let Some(item) = reply.item {
                    self.report(InfoDialog::Item(item));
                }
            }
            TillCommand::FindSale { .. } => self.show_found_sale(reply),
            TillCommand::ListParked => self.show_parked(reply),
            TillCommand::ListReceipts => self.show_receipts(reply),
            TillCommand::UndoTender => {
                self.page = ScreenPage::Payment;
                self.notice = Some(Notice::Plain("done-undone"));
            }
            TillCommand::Exempt { reason } => {
                self.finish_form(Notice::Plain(if reason.is_some() { "done-exempt" } else { "done-not-exempt" }));
            }
            TillCommand::RemoveDiscount { .. } => self.finish_form(Notice::Plain("done-no-discount")),
            TillCommand::Exchange { .. } | TillCommand::BuyBack { .. } => {
                self.finish_form(Notice::Plain("done-exchange"))
            }
            TillCommand::PlanReturn { .. } => {
                if let ScreenPage::Back(back) = &mut self.page {
                    back.refund = Some(reply.refund.unwrap_or_default());
                }
            }
            TillCommand::PickReturn { data, .. } => {
                if let ScreenPage::Back(back) = &mut self.page
                    && !back.pick(&reply.picked.unwrap_or_default())
                {
                    self.refuse("not_on_receipt", Some(data.clone()));
                }
            }
            TillCommand::Recall { .. } => {
                // The terminal may have taken the payment whose answer was lost.
                self.closed = reply.receipt;
                self.page = ScreenPage::Base;
                if !reply.notes.is_empty() {
                    self.report(InfoDialog::Notes(reply.notes));
                }
            }
            TillCommand::VoidLine { .. }
            | TillCommand::Scan { .. }
            | TillCommand::Weigh { .. }
            | TillCommand::RepeatLast
            | TillCommand::Sell { .. } => {
                self.selected = None;
                if self.page == ScreenPage::Payment {
                    self.page = ScreenPage::Base;
                }
            }
            TillCommand::Discount { .. }
            | TillCommand::ChangePrice { .. }
            | TillCommand::ToggleReturn
            | TillCommand::CancelExchange
            | TillCommand::ReturnByFiscalCode { .. }
            | TillCommand::Lock { .. } => self.page = ScreenPage::Base,
            TillCommand::ChangeQuantity { .. }
            | TillCommand::Whole(_)
            | TillCommand::Permit(_)
            | TillCommand::PrintSlip(_)
            | TillCommand::PrintBill { .. }
            | TillCommand::Answer(_)
            | TillCommand::Approve { .. }
            | TillCommand::Decline => {}
        }
        if view.lines.is_empty() {
            self.selected = None;
        }
    }

    fn show_found_sale(&mut self, reply: TillReply) {
        let Some(found) = reply.found else { return };
        let dialog = ReturnDialog::of(*found);
        if dialog.lines.is_empty() {
            self.page = ScreenPage::Base;
            self.refuse("nothing_left", None);
        } else {
            self.page = ScreenPage::Back(Box::new(dialog));
        }
    }

    fn show_parked(&mut self, reply: TillReply) {
        let parked = reply.parked.unwrap_or_default();
        if parked.is_empty() {
            self.refuse("nothing_parked", None);
        } else {
            self.page = ScreenPage::List(ListDialog::of(ListChoices::Parked(parked)));
        }
    }

    fn show_receipts(&mut self, reply: TillReply) {
        let receipts = reply.receipts.unwrap_or_default();
        if receipts.is_empty() {
            self.refuse("nothing_to_print", None);
        } else {
            self.page = ScreenPage::List(ListDialog::of(ListChoices::Receipts { receipts, purpose: self.purpose }));
        }
    }

    fn finish_with_receipt(&mut self, text: &'static str, reply: &TillReply) {
        self.page = ScreenPage::Base;
        self.notice = reply.receipt.as_ref().map(|receipt| Notice::Receipt(text, receipt.sequence));
    }

    fn report(&mut self, report: InfoDialog) {
        self.page = ScreenPage::Report { report, from: 0 };
    }

    fn finish_form(&mut self, notice: Notice) {
        self.page = ScreenPage::Base;
        self.notice = Some(notice);
    }

    fn on_failure(&mut self, view: &TillView, command: &TillCommand, failure: CommandFailure) -> Option<ScreenEffect> {
        let keyed = std::mem::take(&mut self.by_hand);
        self.clear_refused_fields(command, &failure);
        if matches!(command, TillCommand::SettleConflict { .. }) {
            // The supervisor's decision may have ended the wait even though the command failed.
            self.page = ScreenPage::Base;
        }

        let left_open = match command {
            TillCommand::Return { .. } => view.kind == ReceiptKind::Return,
            TillCommand::CorrectTender { .. } => {
                !matches!(&failure, CommandFailure::Till(error) if error.code() == "receipt_open")
            }
            _ => false,
        };
        if left_open && !view.lines.is_empty() && view.asks.is_none() && !self.scripted {
            // The bank declined, and the receipt waits for another way to pay.
            self.page = ScreenPage::Payment;
        }

        let subject = match command {
            TillCommand::Scan { data, .. } | TillCommand::Weigh { data, .. } | TillCommand::CheckPrice { data } => {
                Some(data.clone())
            }
            _ => None,
        };
        let text = failure.to_string();
        let mut facts = ErrorDetails::default();
        let code = match failure {
            CommandFailure::Till(TillError::Refused { code, facts: details, .. }) => {
                facts = *details;
                match view.approval.as_ref().map(|approval| approval.asked) {
                    Some(RightRequest::Discount { hundredths }) if code == "missing_right" => {
                        facts.number = Some(hundredths.into());
                        "may_not_discount".to_owned()
                    }
                    _ => code,
                }
            }
            CommandFailure::Till(TillError::NotStored { .. }) => "not_stored".to_owned(),
            CommandFailure::Till(TillError::Waiting { reason } | TillError::WaitingForTerminal { reason }) => {
                self.waiting_reason = Some(reason);
                if matches!(view.mode, TillMode::WaitingForFiscal | TillMode::WaitingForTerminal) {
                    // The waiting dialog shows the reason.
                    self.page = ScreenPage::Base;
                    return Some(ScreenEffect::Bell);
                }
                "waiting_for_fiscal".to_owned()
            }
            CommandFailure::Till(TillError::Asks(ask)) => ask.code().to_owned(),
            CommandFailure::Send(SendError::Restarting | SendError::Stopped) => "till_restarting".to_owned(),
            CommandFailure::Send(SendError::Full) => "till_busy".to_owned(),
            CommandFailure::Send(SendError::Deadline | SendError::Interrupted) => "outcome_unknown".to_owned(),
        };

        if let TillCommand::FindSale { text } = command
            && matches!(code.as_str(), "sale_unreachable" | "store_unreachable")
            && (view.printer.is_none() || text.contains("fn="))
        {
            // The fiscal code on the customer's receipt is enough; fill it in if it was already entered.
            let known = if text.contains("fn=") { text.as_str() } else { "" };
            self.page = ScreenPage::Form(FormDialog::prefilled(FormKind::ReturnByFiscalCode, known));
        }
        self.show(UnreadError { code, text, facts, subject, keyed });
        Some(ScreenEffect::Bell)
    }

    /// Clears only the fields that must be typed again after a refusal.
    fn clear_refused_fields(&mut self, command: &TillCommand, failure: &CommandFailure) {
        let about_pin = matches!(failure, CommandFailure::Till(error) if error.code().contains("pin"));
        if matches!(command, TillCommand::SignOn { .. } | TillCommand::OpenShift { .. }) {
            self.sign_on.clear_from(DialogFieldKind::Pin);
        }
        if let Some(asking) = &mut self.asking
            && let Some(form) = &mut asking.form
        {
            match asking.ask {
                TillPrompt::Approval { .. } if about_pin || self.scripted => form.clear_from(DialogFieldKind::Pin),
                _ => form.clear(),
            }
        }
    }
}

/// Returns the command that reverses one which a single digit of a menu or a list has sent.
fn undo_of(command: &TillCommand, reply: &TillReply, parked_name: &str) -> Option<TillCommand> {
    match command {
        TillCommand::Scan { .. } => reply.line.map(|line| TillCommand::VoidLine { line, quantity: None }),
        TillCommand::ToggleReturn => Some(TillCommand::ToggleReturn),
        TillCommand::Train { on } => Some(TillCommand::Train { on: !on }),
        TillCommand::Recall { .. } if reply.receipt.is_none() => {
            Some(TillCommand::Park { name: parked_name.to_owned() })
        }
        _ => None,
    }
}
