//! Lists to choose from: parked receipts, the last receipts, customers' orders, lines that may be taken out of a paid receipt.

use domain::customer_order::{CustomerOrderSummary, CustomerOrderView};
use messages::v1::orders::CustomerOrderCommand;
use messages::v1::receipt::Receipt;
use messages::v1::requests::ParkedReceipt;
use messages::v1::till::TillCommand;
use messages::v1::view::TillView;
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::navigation::{by_digit, moved};

use super::{Confirmation, InfoDialog, OrderChoice, Screen, ScreenPage};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListDialog {
    pub choices: ListChoices,
    pub at: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ListChoices {
    Parked(Vec<ParkedReceipt>),
    /// The last receipts.
    Receipts {
        receipts: Vec<Receipt>,
        purpose: ListPurpose,
    },
    /// The lines of the receipt that waits for the fiscal device.
    TakeOut,
    Orders(Vec<CustomerOrderSummary>),
    /// What can be done with this order.
    Order(Box<CustomerOrderView>),
}

/// What happens to the receipt that is chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ListPurpose {
    #[default]
    Read,
    Print,
    CorrectTender,
}

impl ListDialog {
    pub fn of(choices: ListChoices) -> ListDialog {
        ListDialog { choices, at: 0 }
    }
}

impl Screen {
    pub(super) fn list_receipts(&mut self, purpose: ListPurpose) -> Option<ScreenEffect> {
        self.purpose = purpose;
        self.send_by_hand(TillCommand::ListReceipts)
    }

    pub(super) fn key_on_list(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::List(list) = &mut self.overlay.page else { return None };
        let count = match &list.choices {
            ListChoices::Parked(parked) => parked.len(),
            ListChoices::Receipts { receipts, .. } => receipts.len(),
            ListChoices::Orders(orders) => orders.len(),
            ListChoices::Order(order) => OrderChoice::all_for(&order.summary).len(),
            ListChoices::TakeOut => view.lines.iter().filter(|line| !line.voided).count(),
        };
        if let Some(to) = moved(list.at, count, key.code) {
            list.at = to;
            return None;
        }

        let row = match key.code {
            KeyCode::Esc => return self.overlay.turn_to(ScreenPage::Base),
            KeyCode::Enter => list.at,
            code => match by_digit(code).filter(|row| *row < count) {
                Some(row) => row,
                None => return Some(ScreenEffect::Bell),
            },
        };

        match list.choices.clone() {
            ListChoices::Parked(parked) => {
                let parked = parked.into_iter().nth(row)?;
                self.typing.parked_name = parked.name;
                self.overlay.page = ScreenPage::Base;
                self.send_by_hand(TillCommand::Recall { parked: Some(parked.uid) })
            }
            ListChoices::Receipts { receipts, purpose } => {
                let receipt = Box::new(receipts.into_iter().nth(row)?);
                self.overlay.page = ScreenPage::Base;
                match purpose {
                    ListPurpose::Read => {
                        self.open(ScreenPage::Report { report: InfoDialog::Receipt(receipt), from: 0 })
                    }
                    ListPurpose::Print => self.send_by_hand(TillCommand::Reprint { sequence: Some(receipt.sequence) }),
                    ListPurpose::CorrectTender => self.open(ScreenPage::Ask(Confirmation::CorrectTender(receipt))),
                }
            }
            ListChoices::Orders(orders) => {
                let text = orders.into_iter().nth(row)?.number;
                self.send_by_hand(TillCommand::Order(CustomerOrderCommand::Find { text }))
            }
            ListChoices::Order(order) => {
                let choice = *OrderChoice::all_for(&order.summary).get(row)?;
                self.choose_for_order(order.summary, choice)
            }
            ListChoices::TakeOut => {
                let line = view.lines.iter().filter(|line| !line.voided).nth(row).map(|line| line.line);
                // A digit alone must not move money: it goes to the row, Enter takes it out.
                if key.code != KeyCode::Enter {
                    list.at = row;
                    return None;
                }
                self.overlay.page = ScreenPage::Base;
                line.and_then(|line| self.send_by_hand(TillCommand::TakeOut { line }))
            }
        }
    }
}
