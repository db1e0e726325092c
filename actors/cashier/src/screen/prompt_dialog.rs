//! Answering the till's prompts: an age, a code, a price, a weight, a supervisor's approval.

use domain::ids::OperatorNumber;
use domain::quantity::Quantity;
use messages::v1::till::{AttendantTask, PromptAnswer, SelfServiceCommand, TillCommand, TillPrompt};
use messages::v1::view::{TillMode, TillView};
use tui::entry::{self, ParsedInput};
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::navigation::{by_digit, moved};

use super::form::FormStep;
use super::typing::PendingLookup;
use super::{DialogFieldKind, FormDialog, FormKind, ItemQuestion, Screen};

/// This prompt came in the reply to a command. A view that is newer than `view_version` overrides it.
#[derive(Clone, Debug)]
struct RepliedPrompt {
    prompt: TillPrompt,
    view_version: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PromptDialog {
    pub ask: TillPrompt,
    /// `None` for a yes-or-no question and for a choice of items.
    pub form: Option<FormDialog>,
    /// The selected item of a choice. At first there is none, so that a scanner's Enter picks nothing.
    pub at: Option<usize>,
    /// The cashier has chosen these values of a product's options so far.
    pub option_values: Vec<String>,
}

impl PromptDialog {
    fn new(ask: TillPrompt) -> PromptDialog {
        let kind = match &ask {
            TillPrompt::Clock { .. } | TillPrompt::Age { .. } | TillPrompt::Item { .. } => None,
            TillPrompt::Mark { .. } => Some(FormKind::Mark),
            TillPrompt::Stamp { .. } => Some(FormKind::Stamp),
            TillPrompt::Serial { .. } => Some(FormKind::Serial),
            TillPrompt::Debt { .. } => Some(FormKind::Debt),
            TillPrompt::Price { .. } => Some(FormKind::Price),
            TillPrompt::Quantity { unit, .. } => Some(FormKind::Quantity(*unit)),
            TillPrompt::Gift { .. } => Some(FormKind::GiftCard),
            TillPrompt::Pin { .. } => Some(FormKind::CardPin),
            TillPrompt::Approval { .. } => Some(FormKind::Approve),
        };
        PromptDialog { ask, form: kind.map(FormDialog::new), at: None, option_values: Vec::new() }
    }
}

/// The question that the till has asked, and the command that has led to it.
#[derive(Clone, Debug, Default)]
pub(crate) struct PromptState {
    pub(crate) asking: Option<PromptDialog>,
    replied_prompt: Option<RepliedPrompt>,
    prompted_command: Option<TillCommand>,
}

impl PromptState {
    /// Takes the current prompt from the view, or from an answer that is newer than the view.
    pub(super) fn follow(&mut self, view: &TillView, is_command_sent: bool) {
        if self.replied_prompt.as_ref().is_some_and(|replied| view.version > replied.view_version) {
            self.replied_prompt = None;
        }
        let prompt = self.replied_prompt.as_ref().map(|replied| &replied.prompt).or(view.asks.as_ref());
        // A till that is locked takes nothing but a sign-on.
        let prompt = prompt.filter(|_| view.mode != TillMode::Locked);
        if self.asking.as_ref().map(|asking| &asking.ask) != prompt {
            self.asking = prompt.cloned().map(PromptDialog::new);
        }
        // The view can lose the prompt before the reply comes, and the reply belongs to the command that prompted.
        if self.asking.is_none() && !is_command_sent {
            self.prompted_command = None;
        }
    }

    pub(crate) fn asks_yes_or_no(&self) -> bool {
        self.asking
            .as_ref()
            .is_some_and(|asking| matches!(asking.ask, TillPrompt::Age { .. } | TillPrompt::Clock { .. }))
    }

    /// Returns the command that the till has really run: answering a prompt resumes the command that caused it.
    pub(super) fn original_command(&self, command: &TillCommand) -> TillCommand {
        let answers_prompt =
            matches!(command, TillCommand::Answer(_) | TillCommand::Approve { .. } | TillCommand::Weigh { .. });
        match &self.prompted_command {
            Some(prompted) if answers_prompt => prompted.clone(),
            _ => command.clone(),
        }
    }

    pub(super) fn asked(&self) -> Option<&TillPrompt> {
        self.asking.as_ref().map(|asking| &asking.ask)
    }

    /// The till has answered `command` with a prompt.
    pub(super) fn note_reply(&mut self, view: &TillView, command: TillCommand, prompt: TillPrompt) {
        // If the till prompts again, the form still holds the previous answer.
        if let Some(form) = self.asking.as_mut().and_then(|asking| asking.form.as_mut()) {
            form.clear();
        }
        self.prompted_command = Some(command);
        self.replied_prompt = Some(RepliedPrompt { prompt, view_version: view.version });
    }

    pub(crate) fn offers_voucher(&self) -> bool {
        matches!(self.asked(), Some(TillPrompt::Gift { .. }))
            && matches!(self.prompted_command, Some(TillCommand::StoreCredit { .. }))
    }

    pub(super) fn forget_reply(&mut self) {
        self.replied_prompt = None;
    }

    pub(super) fn forget_command(&mut self) {
        self.prompted_command = None;
    }
}

impl Screen {
    pub(super) fn key_on_prompt(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        if key.code == KeyCode::F(7) && self.prompt.offers_voucher() {
            return self.send_by_hand(TillCommand::Answer(PromptAnswer::Gift(PromptAnswer::VOUCHER.to_owned())));
        }
        let asking = self.prompt.asking.as_mut()?;
        if let TillPrompt::Item { items, .. } = &asking.ask {
            let rows = ItemQuestion::after(items, &asking.option_values).rows;
            return match (key.code, asking.at.and_then(|at| rows.get(at))) {
                (KeyCode::Esc, _) if asking.option_values.is_empty() => self.send_by_hand(TillCommand::Decline),
                (KeyCode::Esc, _) => {
                    asking.option_values.pop();
                    asking.at = None;
                    None
                }
                (KeyCode::Enter, Some(row)) if row.items.len() > 1 => {
                    asking.option_values.push(row.label.to_owned());
                    asking.at = None;
                    None
                }
                (KeyCode::Enter, Some(row)) => {
                    let answer = PromptAnswer::Item(row.items[0].code.clone());
                    self.send_by_hand(TillCommand::Answer(answer))
                }
                (code, _) => {
                    let arrow = asking.at.map_or_else(|| moved(0, 1, code), |at| moved(at, rows.len(), code));
                    asking.at = by_digit(code).filter(|row| *row < rows.len()).or(arrow);
                    asking.at.is_none().then_some(ScreenEffect::Bell)
                }
            };
        }

        let Some(form) = &mut asking.form else {
            return match yes_or_no_answer(&asking.ask, key.code) {
                Some(command) => self.send_by_hand(command),
                None => Some(ScreenEffect::Bell),
            };
        };

        match (&asking.ask, key.code) {
            (TillPrompt::Quantity { .. }, KeyCode::Char('/')) => return self.weigh_for_prompt(view),
            (TillPrompt::Approval { .. }, KeyCode::Esc) if !self.scripted => {
                return self.send_by_hand(TillCommand::Decline);
            }
            _ => {}
        }
        let step = form.key(key);
        match step {
            FormStep::Leave => self.send_by_hand(TillCommand::Decline),
            step => self.apply_form_step(step),
        }
    }

    /// A scan is accepted only where the prompt expects one.
    pub(super) fn scan_on_prompt(&mut self, data: String) -> Option<ScreenEffect> {
        match &mut self.prompt.asking {
            Some(PromptDialog { ask: TillPrompt::Mark { .. }, .. }) => {
                self.send_scanned(TillCommand::Answer(PromptAnswer::Mark(data)))
            }
            Some(PromptDialog { ask: TillPrompt::Stamp { .. }, .. }) => {
                self.send_scanned(TillCommand::Answer(PromptAnswer::Stamp(data)))
            }
            Some(PromptDialog { ask: TillPrompt::Serial { .. }, .. }) => {
                self.send_scanned(TillCommand::Answer(PromptAnswer::Serial(data)))
            }
            Some(PromptDialog { ask: TillPrompt::Gift { .. }, .. }) => {
                self.send_scanned(TillCommand::Answer(PromptAnswer::Gift(data)))
            }
            Some(PromptDialog { ask: TillPrompt::Approval { .. }, .. }) => {
                self.look_up(data.clone(), PendingLookup::Badge(data))
            }
            _ => self.overlay.refuse("scan_while_asked", Some(data)),
        }
    }

    /// A badge needs no PIN. It approves what is asked, or else unlocks the till.
    pub(super) fn badge(&mut self, data: String) -> Option<ScreenEffect> {
        let operator = OperatorNumber(data);
        let pin = String::new();
        let serves_customer = self.serves_customer();
        self.send_scanned(match self.prompt.asking {
            _ if serves_customer => {
                TillCommand::SelfService(SelfServiceCommand::Attend { operator, pin, task: AttendantTask::TakeOver })
            }
            Some(_) => TillCommand::Approve { operator, pin, reason: String::new() },
            None => TillCommand::SignOn { operator, pin },
        })
    }

    /// Answers a weight prompt from the scale; a typed quantity is the tare.
    pub(super) fn weigh_for_prompt(&mut self, view: &TillView) -> Option<ScreenEffect> {
        let typed = self.prompt.asking.as_ref()?.form.as_ref()?.text(DialogFieldKind::Quantity);
        let tare: Option<Quantity> = entry::quantity(&typed);
        if tare.is_none() && !typed.is_empty() {
            return self.overlay.refuse("bad_quantity", None);
        }
        let data = match &self.prompt.prompted_command {
            Some(TillCommand::Scan { data, .. }) => Some(data.clone()),
            _ => view.lines.iter().rfind(|line| !line.voided).map(|line| line.code.0.clone()),
        };
        match data {
            Some(data) => self.send_by_hand(TillCommand::Weigh { data, tare }),
            None => self.overlay.refuse("code_before_slash", None),
        }
    }

    /// `code` on the scale; `0.012*code` with a tare of 12 grams.
    pub(super) fn weigh(&mut self, typed: &str) -> Option<ScreenEffect> {
        match ParsedInput::read(typed) {
            ParsedInput::Code { data, quantity } if !data.is_empty() => {
                self.send_by_hand(TillCommand::Weigh { data, tare: quantity })
            }
            ParsedInput::BadQuantity => self.overlay.refuse("bad_quantity", None),
            _ => self.overlay.refuse("code_before_slash", None),
        }
    }
}

/// Returns the command by which a key answers the question about an age or the clock. Enter is not a yes here: it may
/// be the end of a scan.
fn yes_or_no_answer(prompt: &TillPrompt, key: KeyCode) -> Option<TillCommand> {
    let is_yes = match key {
        KeyCode::Char('+' | 'y' | 'Y' | 'д' | 'Д') => true,
        KeyCode::Esc | KeyCode::Char('-' | 'n' | 'N' | 'н' | 'Н') => false,
        _ => return None,
    };
    Some(match prompt {
        TillPrompt::Age { .. } => TillCommand::Answer(PromptAnswer::OldEnough(is_yes)),
        _ if is_yes => TillCommand::Answer(PromptAnswer::ClockAccepted),
        _ => TillCommand::Decline,
    })
}
