//! Answering the till's prompts: an age, a code, a price, a weight, a supervisor's approval.

use crossterm::event::{KeyCode, KeyEvent};
use domain::ids::OperatorNumber;
use domain::quantity::Quantity;
use messages::v1::till::{Answer, Ask, TillCommand};
use messages::v1::view::{TillMode, TillView};

use super::form::Step;
use super::list::{by_digit, moved};
use super::typing::Doubt;
use super::{Action, FieldKind, Form, FormKind, Screen};
use crate::tui::entry::{self, Keyed};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Asking {
    pub ask: Ask,
    /// `None` for a yes-or-no question and for a choice of items.
    pub form: Option<Form>,
    /// The selected item of a choice. At first there is none, so that a scanner's Enter picks nothing.
    pub at: Option<usize>,
}

impl Asking {
    fn new(ask: Ask) -> Asking {
        let kind = match &ask {
            Ask::Clock { .. } | Ask::Age { .. } | Ask::Item { .. } => None,
            Ask::Mark { .. } => Some(FormKind::Mark),
            Ask::Price { .. } => Some(FormKind::Price),
            Ask::Quantity { unit, .. } => Some(FormKind::Quantity(*unit)),
            Ask::Gift { .. } => Some(FormKind::GiftCard),
            Ask::Pin { .. } => Some(FormKind::CardPin),
            Ask::Approval { .. } => Some(FormKind::Approve),
        };
        Asking { ask, form: kind.map(Form::new), at: None }
    }
}

impl Screen {
    /// Takes the current prompt from the view, or from an answer that is newer than the view.
    pub(super) fn follow_asks(&mut self, view: &TillView) {
        if self.said.as_ref().is_some_and(|(_, version)| view.version > *version) {
            self.said = None;
        }
        let asks = self.said.as_ref().map(|(ask, _)| ask).or(view.asks.as_ref());
        // A till that is locked takes nothing but a sign-on.
        let asks = asks.filter(|_| view.mode != TillMode::Locked);
        if self.asking.as_ref().map(|asking| &asking.ask) != asks {
            self.asking = asks.cloned().map(Asking::new);
        }
        // The view can lose the prompt before the reply comes, and the reply belongs to the command that prompted.
        if self.asking.is_none() && !self.sent {
            self.asked_for = None;
        }
    }

    pub(in crate::tui) fn asks_yes_or_no(&self) -> bool {
        self.asking.as_ref().is_some_and(|asking| matches!(asking.ask, Ask::Age { .. } | Ask::Clock { .. }))
    }

    pub(super) fn key_on_asking(&mut self, view: &TillView, key: KeyEvent) -> Option<Action> {
        let asking = self.asking.as_mut()?;
        if let Ask::Item { items, .. } = &asking.ask {
            let selected = asking.at.and_then(|at| items.get(at)).map(|item| item.code.clone());
            return match (key.code, selected) {
                (KeyCode::Esc, _) => self.send_by_hand(TillCommand::Decline),
                (KeyCode::Enter, Some(code)) => self.send_by_hand(TillCommand::Answer(Answer::Item(code))),
                (code, _) => {
                    let arrow = asking.at.map_or_else(|| moved(0, 1, code), |at| moved(at, items.len(), code));
                    asking.at = by_digit(code).filter(|row| *row < items.len()).or(arrow);
                    asking.at.is_none().then_some(Action::Bell)
                }
            };
        }
        let Some(form) = &mut asking.form else {
            let is_age = matches!(asking.ask, Ask::Age { .. });
            // Enter is not a yes here: it may be the end of a scan.
            return match key.code {
                KeyCode::Char('+' | 'y' | 'Y' | 'д' | 'Д') => self.send_by_hand(TillCommand::Answer(if is_age {
                    Answer::OldEnough(true)
                } else {
                    Answer::ClockAccepted
                })),
                KeyCode::Esc | KeyCode::Char('-' | 'n' | 'N' | 'н' | 'Н') => self.send_by_hand(if is_age {
                    TillCommand::Answer(Answer::OldEnough(false))
                } else {
                    TillCommand::Decline
                }),
                _ => Some(Action::Bell),
            };
        };
        match (&asking.ask, key.code) {
            (Ask::Quantity { .. }, KeyCode::Char('/')) => return self.weigh_what_is_asked(view),
            (Ask::Approval { .. }, KeyCode::Esc) if !self.scripted => return self.send_by_hand(TillCommand::Decline),
            _ => {}
        }
        let step = form.key(key);
        match step {
            Step::Away => self.send_by_hand(TillCommand::Decline),
            step => self.stepped(step),
        }
    }

    /// A scan is accepted only where the prompt expects one.
    pub(super) fn scan_on_asking(&mut self, data: String) -> Option<Action> {
        match &mut self.asking {
            Some(Asking { ask: Ask::Mark { .. }, .. }) => self.send_scanned(TillCommand::Answer(Answer::Mark(data))),
            Some(Asking { ask: Ask::Gift { .. }, .. }) => self.send_scanned(TillCommand::Answer(Answer::Gift(data))),
            Some(Asking { ask: Ask::Approval { .. }, .. }) => self.look_up(data.clone(), Doubt::Badge(data)),
            _ => self.refuse("scan_while_asked", Some(data)),
        }
    }

    /// A badge needs no PIN. It approves what is asked, or else unlocks the till.
    pub(super) fn badge(&mut self, data: String) -> Option<Action> {
        let (operator, pin) = (OperatorNumber(data), String::new());
        self.send_scanned(match self.asking {
            Some(_) => TillCommand::Approve { operator, pin, reason: String::new() },
            None => TillCommand::SignOn { operator, pin },
        })
    }

    /// Answers a weight prompt from the scale; a typed quantity is the tare.
    fn weigh_what_is_asked(&mut self, view: &TillView) -> Option<Action> {
        let typed = self.asking.as_ref()?.form.as_ref()?.text(FieldKind::Quantity);
        let tare: Option<Quantity> = entry::quantity(&typed);
        if tare.is_none() && !typed.is_empty() {
            return self.refuse("bad_quantity", None);
        }
        let data = match &self.asked_for {
            Some(TillCommand::Scan { data, .. }) => Some(data.clone()),
            _ => view.lines.iter().rfind(|line| !line.voided).map(|line| line.code.0.clone()),
        };
        match data {
            Some(data) => self.send_by_hand(TillCommand::Weigh { data, tare }),
            None => self.refuse("code_before_slash", None),
        }
    }

    /// `code` on the scale; `0.012*code` with a tare of 12 grams.
    pub(super) fn weigh(&mut self, typed: &str) -> Option<Action> {
        match Keyed::read(typed) {
            Keyed::Code { data, quantity } if !data.is_empty() => {
                self.send_by_hand(TillCommand::Weigh { data, tare: quantity })
            }
            Keyed::BadQuantity => self.refuse("bad_quantity", None),
            _ => self.refuse("code_before_slash", None),
        }
    }
}
