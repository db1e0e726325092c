//! Lists to choose from: parked receipts, the last receipts, lines that may be taken out of a paid receipt.

use crossterm::event::{KeyCode, KeyEvent};
use messages::v1::receipt::Receipt;
use messages::v1::requests::ParkedReceipt;
use messages::v1::till::TillCommand;
use messages::v1::view::TillView;

use super::{Action, Page, Question, Report, Screen};

/// How many rows PgUp and PgDn move.
const PAGE_ROWS: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct List {
    pub choices: Choices,
    pub at: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Choices {
    Parked(Vec<ParkedReceipt>),
    /// The last receipts.
    Receipts {
        receipts: Vec<Receipt>,
        purpose: Purpose,
    },
    /// The lines of the receipt that waits for the fiscal device.
    TakeOut,
}

/// What happens to the receipt that is chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Purpose {
    #[default]
    Read,
    Print,
    CorrectTender,
}

impl List {
    pub fn of(choices: Choices) -> List {
        List { choices, at: 0 }
    }
}

/// The selected row after a navigation key, in a list of `count` rows.
pub(in crate::tui) fn moved(at: usize, count: usize, code: KeyCode) -> Option<usize> {
    let last = count.saturating_sub(1);
    Some(match code {
        KeyCode::Up => at.saturating_sub(1),
        KeyCode::Down => (at + 1).min(last),
        KeyCode::PageUp => at.saturating_sub(PAGE_ROWS),
        KeyCode::PageDown => (at + PAGE_ROWS).min(last),
        KeyCode::Home => 0,
        KeyCode::End => last,
        _ => return None,
    })
}

/// The row that a digit names: the first nine have one.
pub(in crate::tui) fn by_digit(code: KeyCode) -> Option<usize> {
    match code {
        KeyCode::Char(c) => c.to_digit(10).and_then(|digit| usize::try_from(digit).ok()?.checked_sub(1)),
        _ => None,
    }
}

impl Screen {
    pub(super) fn list_receipts(&mut self, purpose: Purpose) -> Option<Action> {
        self.purpose = purpose;
        self.send_by_hand(TillCommand::ListReceipts)
    }

    pub(super) fn key_on_list(&mut self, view: &TillView, key: KeyEvent) -> Option<Action> {
        let Page::List(list) = &mut self.page else { return None };
        let count = match &list.choices {
            Choices::Parked(parked) => parked.len(),
            Choices::Receipts { receipts, .. } => receipts.len(),
            Choices::TakeOut => view.lines.iter().filter(|line| !line.voided).count(),
        };
        if let Some(to) = moved(list.at, count, key.code) {
            list.at = to;
            return None;
        }
        let row = match key.code {
            KeyCode::Esc => return self.turn_to(Page::Base),
            KeyCode::Enter => list.at,
            code => match by_digit(code).filter(|row| *row < count) {
                Some(row) => row,
                None => return Some(Action::Bell),
            },
        };
        match list.choices.clone() {
            Choices::Parked(parked) => {
                let parked = parked.into_iter().nth(row)?;
                self.typing.parked_name = parked.name;
                self.page = Page::Base;
                self.send_by_hand(TillCommand::Recall { parked: Some(parked.uid) })
            }
            Choices::Receipts { receipts, purpose } => {
                let receipt = Box::new(receipts.into_iter().nth(row)?);
                self.page = Page::Base;
                match purpose {
                    Purpose::Read => self.open(Page::Report { report: Report::Receipt(receipt), from: 0 }),
                    Purpose::Print => self.send_by_hand(TillCommand::Reprint { sequence: Some(receipt.sequence) }),
                    Purpose::CorrectTender => self.open(Page::Ask(Question::CorrectTender(receipt))),
                }
            }
            Choices::TakeOut => {
                let line = view.lines.iter().filter(|line| !line.voided).nth(row).map(|line| line.line);
                // A digit alone must not move money: it goes to the row, Enter takes it out.
                if key.code != KeyCode::Enter {
                    list.at = row;
                    return None;
                }
                self.page = Page::Base;
                line.and_then(|line| self.send_by_hand(TillCommand::TakeOut { line }))
            }
        }
    }
}
