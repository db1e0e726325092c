//! Offers the correction for a likely cause of a drawer's difference. The cashier confirms each in a form or a question.

use domain::drawer::{DrawerCause, DrawerCorrection, DrawerMistake};
use messages::v1::document::CashKind;
use tui::input::ScreenEffect;

use super::{
    CashierOverlay, Confirmation, CountDialog, DialogFieldKind, FormDialog, FormKind, InfoDialog, Notice, Screen,
    ScreenPage,
};
use crate::texts::ScreenTexts;
use crate::texts::causes::{cause_receipts, cause_sentence};

impl CashierOverlay {
    /// Returns the causes that are on the screen.
    pub(super) fn causes(&self) -> &[DrawerCause] {
        match &self.page {
            ScreenPage::Report { report: InfoDialog::Count { causes, .. }, .. } => causes,
            ScreenPage::Ask(Confirmation::CloseShift(closing)) => &closing.causes,
            _ => &[],
        }
    }

    /// Turns the question to another of the receipts that fit the difference. Returns false if there is no such row.
    pub(super) fn choose_retendered(&mut self, row: usize) -> bool {
        let ScreenPage::Ask(Confirmation::Retender { receipt, others, .. }) = &mut self.page else { return false };
        others.get_mut(row).map(|other| std::mem::swap(receipt, other)).is_some()
    }
}

impl Screen {
    pub(super) fn correct_cause(&mut self, row: usize) -> Option<ScreenEffect> {
        let cause = self.overlay.causes().get(row)?.clone();
        let is_closing = matches!(self.overlay.page, ScreenPage::Ask(_));
        let has_cards = self.overlay.closing().is_some_and(|closing| closing.counted.cards.is_some());
        match cause.correction {
            None => {
                self.overlay.notice = Some(Notice::Plain("cause-no-correction"));
                None
            }
            Some(DrawerCorrection::Recount) => {
                self.open(ScreenPage::Count(CountDialog::new(is_closing, &self.shop.cash).with_cards(has_cards)))
            }
            // Only the cashier can tell which of several receipts it was.
            Some(DrawerCorrection::CorrectTender { receipt, tender }) => {
                let others = cause.receipts.into_iter().filter(|other| *other != receipt).collect();
                self.open(ScreenPage::Ask(Confirmation::Retender { receipt, tender, others }))
            }
            Some(DrawerCorrection::MoveCash(amount)) => {
                let kind = match cause.mistake {
                    DrawerMistake::CashWasCard => CashKind::PaidOut,
                    _ if amount.is_negative() => CashKind::Pickup,
                    _ => CashKind::Loan,
                };
                let mut form = FormDialog::prefilled(FormKind::MoveCash(kind), &amount.abs().to_string());
                // The owner reads this in the report of cash movements.
                let texts = ScreenTexts::new(self.language);
                let reason = [Some(cause_sentence(&cause, &texts)), cause_receipts(&cause, &texts)];
                form.fill(DialogFieldKind::Reason, &Vec::from_iter(reason.into_iter().flatten()).join(". "));
                form.go_to(DialogFieldKind::Reason);
                self.overlay.notice = Some(Notice::Plain("cause-books-only"));
                self.open(ScreenPage::Form(form))
            }
        }
    }
}
