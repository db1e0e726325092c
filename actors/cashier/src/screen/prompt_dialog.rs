//! Answering the till's prompts: an age, a code, a price, a weight, a supervisor's approval.

use domain::ids::OperatorNumber;
use domain::quantity::Quantity;
use messages::v1::till::{PromptAnswer, TillCommand, TillPrompt};
use messages::v1::view::{TillMode, TillView};
use tui::entry::{self, ParsedInput};
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::navigation::{by_digit, moved};

use super::form::FormStep;
use super::typing::PendingLookup;
use super::{DialogFieldKind, FormDialog, FormKind, Screen};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PromptDialog {
    pub ask: TillPrompt,
    /// `None` for a yes-or-no question and for a choice of items.
    pub form: Option<FormDialog>,
    /// The selected item of a choice. At first there is none, so that a scanner's Enter picks nothing.
    pub at: Option<usize>,
}

impl PromptDialog {
    fn new(ask: TillPrompt) -> PromptDialog {
        let kind = match &ask {
            TillPrompt::Clock { .. } | TillPrompt::Age { .. } | TillPrompt::Item { .. } => None,
            TillPrompt::Mark { .. } => Some(FormKind::Mark),
            TillPrompt::Price { .. } => Some(FormKind::Price),
            TillPrompt::Quantity { unit, .. } => Some(FormKind::Quantity(*unit)),
            TillPrompt::Gift { .. } => Some(FormKind::GiftCard),
            TillPrompt::Pin { .. } => Some(FormKind::CardPin),
            TillPrompt::Approval { .. } => Some(FormKind::Approve),
        };
        PromptDialog { ask, form: kind.map(FormDialog::new), at: None }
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
            self.asking = asks.cloned().map(PromptDialog::new);
        }
        // The view can lose the prompt before the reply comes, and the reply belongs to the command that prompted.
        if self.asking.is_none() && !self.sent {
            self.asked_for = None;
        }
    }

    pub(crate) fn asks_yes_or_no(&self) -> bool {
        self.asking
            .as_ref()
            .is_some_and(|asking| matches!(asking.ask, TillPrompt::Age { .. } | TillPrompt::Clock { .. }))
    }

    pub(super) fn key_on_asking(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        let asking = self.asking.as_mut()?;
        if let TillPrompt::Item { items, .. } = &asking.ask {
            let selected = asking.at.and_then(|at| items.get(at)).map(|item| item.code.clone());
            return match (key.code, selected) {
                (KeyCode::Esc, _) => self.send_by_hand(TillCommand::Decline),
                (KeyCode::Enter, Some(code)) => self.send_by_hand(TillCommand::Answer(PromptAnswer::Item(code))),
                (code, _) => {
                    let arrow = asking.at.map_or_else(|| moved(0, 1, code), |at| moved(at, items.len(), code));
                    asking.at = by_digit(code).filter(|row| *row < items.len()).or(arrow);
                    asking.at.is_none().then_some(ScreenEffect::Bell)
                }
            };
        }
        let Some(form) = &mut asking.form else {
            let is_age = matches!(asking.ask, TillPrompt::Age { .. });
            // Enter is not a yes here: it may be the end of a scan.
            return match key.code {
                KeyCode::Char('+' | 'y' | 'Y' | 'д' | 'Д') => self.send_by_hand(TillCommand::Answer(if is_age {
                    PromptAnswer::OldEnough(true)
                } else {
                    PromptAnswer::ClockAccepted
                })),
                KeyCode::Esc | KeyCode::Char('-' | 'n' | 'N' | 'н' | 'Н') => self.send_by_hand(if is_age {
                    TillCommand::Answer(PromptAnswer::OldEnough(false))
                } else {
                    TillCommand::Decline
                }),
                _ => Some(ScreenEffect::Bell),
            };
        };
        match (&asking.ask, key.code) {
            (TillPrompt::Quantity { .. }, KeyCode::Char('/')) => return self.weigh_what_is_asked(view),
            (TillPrompt::Approval { .. }, KeyCode::Esc) if !self.scripted => {
                return self.send_by_hand(TillCommand::Decline);
            }
            _ => {}
        }
        let step = form.key(key);
        match step {
            FormStep::Away => self.send_by_hand(TillCommand::Decline),
            step => self.stepped(step),
        }
    }

    /// A scan is accepted only where the prompt expects one.
    pub(super) fn scan_on_asking(&mut self, data: String) -> Option<ScreenEffect> {
        match &mut self.asking {
            Some(PromptDialog { ask: TillPrompt::Mark { .. }, .. }) => {
                self.send_scanned(TillCommand::Answer(PromptAnswer::Mark(data)))
            }
            Some(PromptDialog { ask: TillPrompt::Gift { .. }, .. }) => {
                self.send_scanned(TillCommand::Answer(PromptAnswer::Gift(data)))
            }
            Some(PromptDialog { ask: TillPrompt::Approval { .. }, .. }) => {
                self.look_up(data.clone(), PendingLookup::Badge(data))
            }
            _ => self.refuse("scan_while_asked", Some(data)),
        }
    }

    /// A badge needs no PIN. It approves what is asked, or else unlocks the till.
    pub(super) fn badge(&mut self, data: String) -> Option<ScreenEffect> {
        let operator = OperatorNumber(data);
        let pin = String::new();
        self.send_scanned(match self.asking {
            Some(_) => TillCommand::Approve { operator, pin, reason: String::new() },
            None => TillCommand::SignOn { operator, pin },
        })
    }

    /// Answers a weight prompt from the scale; a typed quantity is the tare.
    fn weigh_what_is_asked(&mut self, view: &TillView) -> Option<ScreenEffect> {
        let typed = self.asking.as_ref()?.form.as_ref()?.text(DialogFieldKind::Quantity);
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
    pub(super) fn weigh(&mut self, typed: &str) -> Option<ScreenEffect> {
        match ParsedInput::read(typed) {
            ParsedInput::Code { data, quantity } if !data.is_empty() => {
                self.send_by_hand(TillCommand::Weigh { data, tare: quantity })
            }
            ParsedInput::BadQuantity => self.refuse("bad_quantity", None),
            _ => self.refuse("code_before_slash", None),
        }
    }
}
