//! Searches the customers as the cashier types, and leads to the form for a new one.

use domain::customer::CustomerRecord;
use domain::loyalty::phone;
use messages::v1::till::{TillCommand, TillReply};
use messages::v1::view::TillView;
use tui::entry::InputLine;
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::navigation::moved;

use super::{CashierOverlay, FormDialog, FormKind, Notice, Screen, ScreenPage};

pub(crate) const NEW_CUSTOMER_KEY: u8 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CustomerUse {
    Sale,
    PayDebt,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CustomersDialog {
    pub purpose: CustomerUse,
    pub entry: InputLine,
    pub found: Vec<CustomerRecord>,
    /// The place after the last one found is that of [`CustomersDialog::unknown_number`].
    pub at: usize,
}

impl CustomerUse {
    fn command(self, number: String) -> TillCommand {
        match self {
            CustomerUse::Sale => TillCommand::Customer { number },
            CustomerUse::PayDebt => TillCommand::PayDebt { number, amount: None },
        }
    }
}

impl CustomersDialog {
    /// Returns what was typed, if it may be a card that has no name, such as a gift card.
    pub(crate) fn unknown_number(&self) -> Option<&str> {
        let typed = self.entry.as_str();
        phone::digits(typed).filter(|_| !self.found.iter().any(|customer| customer.has_number(typed))).map(|_| typed)
    }

    /// Tells whether nobody has what was typed, and it is a phone as this country writes them.
    fn is_new_phone(&self, view: &TillView) -> bool {
        let format = view.place.phone_format();
        let is_phone = format.is_some_and(|format| phone::written(self.entry.as_str(), format).is_some());
        is_phone && self.found.is_empty() && self.purpose == CustomerUse::Sale
    }

    /// A card that was typed whole stays on the receipt, with its own block and limit.
    pub(super) fn choice(&self, row: usize) -> Option<TillCommand> {
        let typed = self.entry.as_str();
        let number = match self.found.get(row) {
            Some(customer) if !customer.has_number(typed) => &customer.id,
            Some(_) => typed,
            None => self.unknown_number()?,
        };
        Some(self.purpose.command(number.to_owned()))
    }

    pub(super) fn scanned(&self, number: String) -> TillCommand {
        self.purpose.command(number)
    }

    /// It keeps what was typed, in the field that it looks like.
    fn new_customer_form(&self) -> FormDialog {
        let typed = self.entry.as_str().trim();
        let mut form = FormDialog::new(FormKind::NewCustomer);
        let place = match phone::digits(typed) {
            Some(_) => 1,
            None if typed.contains('@') => 2,
            None => 0,
        };
        form.fields[place].value.set(typed);
        form
    }
}

impl CashierOverlay {
    pub(super) fn show_found_customers(&mut self, reply: TillReply) {
        if let ScreenPage::Customers(dialog) = &mut self.page {
            dialog.found = reply.customers.unwrap_or_default();
            dialog.at = 0;
        }
    }

    pub(super) fn show_added_customer(&mut self, reply: TillReply) {
        self.page = ScreenPage::Base;
        self.notice =
            Some(Notice::Plain(if reply.customers.is_some() { "done-customer-known" } else { "done-new-customer" }));
        if let Some(found) = reply.customers {
            let entry = InputLine::default();
            self.page = ScreenPage::Customers(CustomersDialog { purpose: CustomerUse::Sale, entry, found, at: 0 });
        }
    }
}

impl Screen {
    /// The keys of a released script go to the form that they were written for.
    pub(super) fn open_customers(&mut self, purpose: CustomerUse) -> Option<ScreenEffect> {
        if self.scripted {
            return self.open_form(if purpose == CustomerUse::Sale { FormKind::Customer } else { FormKind::Debtor });
        }
        self.open(ScreenPage::Customers(CustomersDialog {
            purpose,
            entry: InputLine::default(),
            found: Vec::new(),
            at: 0,
        }))
    }

    pub(super) fn key_on_customers(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::Customers(dialog) = &mut self.overlay.page else { return None };
        let rows = dialog.found.len() + usize::from(dialog.unknown_number().is_some());
        if let Some(to) = moved(dialog.at, rows, key.code) {
            dialog.at = to;
            return None;
        }
        let wants_new = match key.code {
            KeyCode::F(NEW_CUSTOMER_KEY) => dialog.purpose == CustomerUse::Sale,
            KeyCode::Enter => dialog.is_new_phone(view),
            _ => false,
        };
        match key.code {
            _ if wants_new => {
                let form = dialog.new_customer_form();
                return self.open(ScreenPage::Form(form));
            }
            KeyCode::Esc => return self.overlay.turn_to(ScreenPage::Base),
            KeyCode::Enter => {
                let choice = dialog.choice(dialog.at);
                return choice.map_or(Some(ScreenEffect::Bell), |command| self.send_by_hand(command));
            }
            KeyCode::Backspace => dialog.entry.erase(),
            KeyCode::Char(letter) if !key.is_control && dialog.entry.push(letter) => {}
            _ => return Some(ScreenEffect::Bell),
        }
        let text = dialog.entry.as_str().to_owned();
        self.send_by_hand(TillCommand::FindCustomers { text })
    }
}
