//! Keys of the payment screen. An amount, then the tender; the tender alone is the exact amount.

use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use messages::v1::till::TillCommand;
use messages::v1::view::TillView;
use tui::entry;
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};

use super::menu::{CashierMenu, WayUse};
use super::{FormDialog, FormKind, Screen, ScreenPage};
use crate::actions::{ActionScope, CashierAction};

/// Returns what a tender takes if no amount is keyed. Cash may be rounded, and a promotion may depend on the tender.
pub(crate) fn exact_amount(view: &TillView, tender: TenderKind) -> Money {
    let usual = if tender == TenderKind::Cash { view.due_in_cash } else { view.due };
    view.due_by_tender.iter().find(|(own, _)| *own == tender).map_or(usual, |(_, due)| *due)
}

impl Screen {
    pub(super) fn key_on_payment(&mut self, view: &TillView, key: KeyEvent, begun: bool) -> Option<ScreenEffect> {
        match self.shop.act_of(&key, ActionScope::Payment) {
            Some(CashierAction::ToReceipt) if begun => return self.overlay.refuse("payment_begun", None),
            Some(CashierAction::Clear) if self.entry.is_empty() && begun => {
                return self.overlay.refuse("payment_begun", None);
            }
            Some(CashierAction::Clear) if self.entry.is_empty() => {
                return self.act(view, CashierAction::ToReceipt, None);
            }
            Some(act) => return self.act(view, act, None),
            None if key.is_control => return None,
            None => {}
        }
        match key.code {
            // Enter alone is too easy to press by accident.
            KeyCode::Enter if self.entry.is_empty() => None,
            KeyCode::Enter => self.entered_on_payment(view, begun),
            KeyCode::Backspace => {
                self.entry.erase();
                None
            }
            KeyCode::Char(c) if c.is_alphanumeric() || c == '.' || c == ',' => {
                (!self.entry.push(c)).then_some(ScreenEffect::Bell)
            }
            KeyCode::Char(_) => Some(ScreenEffect::Bell),
            _ => None,
        }
    }

    /// Handles Enter after an amount in cash, or after a command word.
    fn entered_on_payment(&mut self, view: &TillView, begun: bool) -> Option<ScreenEffect> {
        let typed = self.entry.take();
        match self.shop.command_word(&typed, ActionScope::Payment) {
            Some(word) if word.act == CashierAction::ToReceipt && begun => self.overlay.refuse("payment_begun", None),
            Some(word) => self.act(view, word.act, Some(word)),
            None => self.pay(view, TenderKind::Cash, &typed),
        }
    }

    /// Redeems the typed number of points, or opens a form that suggests the maximum.
    pub(super) fn burn(&mut self, view: &TillView, typed: &str) -> Option<ScreenEffect> {
        self.entry.clear();
        let Some(account) = &view.account else { return self.overlay.refuse("no_customer", None) };
        if typed.is_empty() {
            let points_max = account.points_max;
            let proposed = if points_max.is_positive() { points_max.to_string() } else { String::new() };
            return self.open(ScreenPage::Form(FormDialog::prefilled(FormKind::Burn, &proposed)));
        }
        match entry::amount(typed) {
            Some(points) => self.send_by_hand(TillCommand::Burn { points: Some(points) }),
            None => self.overlay.refuse("bad_amount", None),
        }
    }

    /// In a script the key undoes an account's payment first, even if cash was taken after it.
    pub(super) fn undo_tender(&mut self, view: &TillView) -> Option<ScreenEffect> {
        let has_burned = view.account.as_ref().is_some_and(|account| account.burned.is_positive());
        let has_debit = has_burned || view.tenders.iter().any(|paid| paid.tender.wallet().is_some());
        self.entry.clear();
        self.send_by_hand(if self.scripted && has_debit { TillCommand::GiveBack } else { TillCommand::UndoTender })
    }

    /// The key alone takes a tip back.
    pub(super) fn key_tip(&mut self, view: &TillView, typed: &str) -> Option<ScreenEffect> {
        self.entry.clear();
        match entry::amount(typed) {
            Some(amount) => self.send_by_hand(TillCommand::Tip { amount }),
            None if !typed.is_empty() => self.overlay.refuse("bad_amount", None),
            None if view.tip.is_some() => self.send_by_hand(TillCommand::Tip { amount: Money::ZERO }),
            None => self.overlay.refuse("no_tip_typed", None),
        }
    }

    /// Pays the cash that was typed, and gives its change in points.
    pub(super) fn change_to_points(&mut self, typed: &str) -> Option<ScreenEffect> {
        self.entry.clear();
        match entry::amount(typed).filter(|cash| cash.is_positive()) {
            Some(cash) => self.send_by_hand(TillCommand::ChangeToPoints { cash }),
            None => self.overlay.refuse("bad_amount", None),
        }
    }

    pub(super) fn pay(&mut self, view: &TillView, tender: TenderKind, typed: &str) -> Option<ScreenEffect> {
        let amount = if typed.is_empty() { Some(exact_amount(view, tender)) } else { entry::amount(typed) };
        self.entry.clear();
        self.overlay.forget_declines();
        match amount {
            Some(amount) if tender == TenderKind::Gift && view.kind == ReceiptKind::Sale && amount.is_positive() => {
                self.open_form(FormKind::Gift { amount })
            }
            Some(amount) if tender == TenderKind::Named && amount.is_positive() && !view.ways.is_empty() => {
                self.open(ScreenPage::Menu { menu: CashierMenu::Ways(WayUse::Payment(amount)), at: 0 })
            }
            // A zero total is closed with a zero tender.
            Some(amount) if amount.is_positive() || view.due == Money::ZERO => {
                self.send_by_hand(TillCommand::Pay { tender, amount, number: None })
            }
            _ => self.overlay.refuse("bad_amount", None),
        }
    }
}
