//! Keys while the till waits for a payment terminal or the fiscal device, and when the shift has expired.

use messages::v1::till::TillCommand;
use messages::v1::view::TillView;
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};

use super::{CashierMenu, Confirmation, ListChoices, ListDialog, Screen, ScreenPage};

/// Tells whether the till would park the receipt whose terminal answer was lost. It keeps one that holds a check, an
/// order or seats, because parking would free them for a second payment.
pub(crate) fn may_park_payment(view: &TillView) -> bool {
    let has_tickets = view.lines.iter().any(|line| !line.voided && line.ticket.is_some());
    let holds_something = view.pays_check || view.order.is_some() || view.exchange.is_some() || has_tickets;
    !holds_something && view.unsettled.is_none() && view.terminal.as_ref().is_none_or(|work| !work.gives_back)
}

impl Screen {
    /// While the terminal is busy only Esc has an effect, and the caller has already handled it.
    pub(super) fn key_on_terminal(&mut self, view: &TillView, key: KeyEvent, lost: bool) -> Option<ScreenEffect> {
        match key.code {
            KeyCode::Char('r' | 'R' | 'к' | 'К') if lost => self.send_by_hand(TillCommand::Resume),
            KeyCode::Char('s' | 'S' | 'ы' | 'Ы' | 'і' | 'І') if lost => {
                self.open(ScreenPage::Menu { menu: CashierMenu::Settle, at: 0 })
            }
            KeyCode::F(7) if lost && may_park_payment(view) => {
                self.send_by_hand(TillCommand::Park { name: String::new() })
            }
            _ => Some(ScreenEffect::Bell),
        }
    }

    pub(super) fn key_on_waiting(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        let has_receipt = !view.lines.is_empty();
        match key.code {
            KeyCode::Enter | KeyCode::Char('r' | 'R' | 'к' | 'К') => self.send_by_hand(TillCommand::Resume),
            KeyCode::Char('9') if has_receipt => self.open(ScreenPage::Ask(Confirmation::GiveUp)),
            KeyCode::Char('t' | 'T' | 'е' | 'Е') if has_receipt => {
                self.open(ScreenPage::List(ListDialog::of(ListChoices::TakeOut)))
            }
            KeyCode::Char('s' | 'S' | 'ы' | 'Ы' | 'і' | 'І') => {
                self.open(ScreenPage::Menu { menu: CashierMenu::Settle, at: 0 })
            }
            _ => None,
        }
    }

    pub(super) fn key_on_expired(&mut self, key: KeyEvent) -> Option<ScreenEffect> {
        match key.code {
            KeyCode::Char('z' | 'Z' | 'я' | 'Я') => self.open(ScreenPage::Ask(Confirmation::CloseExpired)),
            KeyCode::F(9) => self.overlay.open_menu(),
            _ => Some(ScreenEffect::Bell),
        }
    }
}
