//! Key notation (`3*4600000000015<Enter><+>500<Enter>`), and a keyboard that presses such keys without a terminal.

use std::collections::VecDeque;
use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use messages::v1::catalogue::Item;
use messages::v1::till::{TillCommand, TillError, TillReply};
use messages::v1::view::TillView;

use super::screen::{CommandFailure, Screen, ScreenEffect, ScreenInput};
use super::texts::{Language, ScreenTexts};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeysError {
    #[error(
        "\"<{0}>\" is not a key: <Enter>, <Esc>, <F1> to <F12>, <+>, <Del>, <Up>, <Ctrl+L> and the like are expected"
    )]
    Unknown(String),
    #[error("a \"<\" has no \">\" after it; the character itself is written \"<lt>\"")]
    Unclosed,
}

/// Read keys: characters stand for themselves, named keys are in angle brackets.
pub fn parse(text: &str) -> Result<Vec<KeyEvent>, KeysError> {
    let mut keys = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        if first == '<' {
            let (name, after) = rest[1..].split_once('>').ok_or(KeysError::Unclosed)?;
            keys.push(named(name).ok_or_else(|| KeysError::Unknown(name.to_owned()))?);
            rest = after;
        } else {
            keys.push(KeyEvent::from(KeyCode::Char(first)));
            rest = &rest[first.len_utf8()..];
        }
    }
    Ok(keys)
}

/// Names of keys, in any case; the first is the one that is shown.
const NAMES: [(KeyCode, &[&str]); 17] = [
    (KeyCode::Enter, &["Enter", "CR", "Return"]),
    (KeyCode::Esc, &["Esc", "Escape"]),
    (KeyCode::Tab, &["Tab"]),
    (KeyCode::Backspace, &["BS", "Backspace"]),
    (KeyCode::Delete, &["Del", "Delete"]),
    (KeyCode::Up, &["Up"]),
    (KeyCode::Down, &["Down"]),
    (KeyCode::Left, &["Left"]),
    (KeyCode::Right, &["Right"]),
    (KeyCode::PageUp, &["PgUp", "PageUp"]),
    (KeyCode::PageDown, &["PgDn", "PageDown"]),
    (KeyCode::Home, &["Home"]),
    (KeyCode::End, &["End"]),
    (KeyCode::Insert, &["Ins", "Insert"]),
    (KeyCode::Char(' '), &["Space"]),
    (KeyCode::Char('<'), &["lt"]),
    (KeyCode::Char('>'), &["gt"]),
];

/// The key with this name ("F3", "Ctrl+P", "ё"), without the angle brackets.
pub fn named(name: &str) -> Option<KeyEvent> {
    let lower = name.to_lowercase();
    if let Some(control) = lower.strip_prefix("ctrl+") {
        let mut characters = control.chars();
        let key = KeyEvent::new(KeyCode::Char(characters.next()?), KeyModifiers::CONTROL);
        return characters.next().is_none().then_some(key);
    }
    if let Some((code, _)) = NAMES.iter().find(|(_, names)| names.iter().any(|known| known.to_lowercase() == lower)) {
        return Some(KeyEvent::from(*code));
    }
    if let Some(number @ 1..=12) = lower.strip_prefix('f').and_then(|number| number.parse().ok()) {
        return Some(KeyEvent::from(KeyCode::F(number)));
    }
    let mut characters = name.chars();
    let only = characters.next()?;
    characters.next().is_none().then(|| KeyEvent::from(KeyCode::Char(only)))
}

/// The name under which a key is bound and shown.
pub fn name_of(key: &KeyEvent) -> String {
    match key.code {
        KeyCode::Char(c) if key.modifiers.contains(KeyModifiers::CONTROL) => format!("Ctrl+{}", c.to_uppercase()),
        KeyCode::Char(c) => c.to_lowercase().to_string(),
        KeyCode::F(number) => format!("F{number}"),
        code => {
            NAMES.iter().find(|(known, _)| *known == code).map_or_else(String::new, |(_, names)| names[0].to_owned())
        }
    }
}

/// What pressing keys led to, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::large_enum_variant, reason = "a few of them at a time, and nearly all are answers")]
pub enum KeyOutcome {
    /// The till was asked and answered.
    Answered { command: TillCommand, answer: Result<TillReply, TillError> },
    /// The screen itself refused; the till was not asked.
    Refused { code: String, text: String },
    /// The cashier asked to leave and confirmed it.
    Left,
}

/// The screen's reducers without a terminal. Each key is handled after the one before it has finished. Half-typed input
/// is kept for the next call.
#[derive(Debug)]
pub struct Keyboard {
    screen: Screen,
    look_up: fn(&str) -> Vec<Item>,
}

/// The keyboard of a script: see [`Screen::scripted`].
impl Default for Keyboard {
    fn default() -> Keyboard {
        Keyboard { screen: Screen::scripted(), look_up: |_| Vec::new() }
    }
}

impl Keyboard {
    /// A keyboard that asks all that a cashier is asked. `look_up` finds the items that a code means.
    pub fn of_cashier(look_up: fn(&str) -> Vec<Item>) -> Keyboard {
        Keyboard { screen: Screen::default(), look_up }
    }

    pub fn screen(&self) -> &Screen {
        &self.screen
    }

    /// To give the screen what else it needs: the shop's settings, what a search found.
    pub fn screen_mut(&mut self) -> &mut Screen {
        &mut self.screen
    }

    /// Press `keys`. `send` gives a command to the till and returns its answer and the view that holds after it.
    pub async fn press<Sent>(
        &mut self,
        view: Arc<TillView>,
        keys: impl IntoIterator<Item = KeyEvent>,
        send: impl FnMut(TillCommand) -> Sent,
    ) -> Vec<KeyOutcome>
    where
        Sent: Future<Output = (Result<TillReply, TillError>, Arc<TillView>)>,
    {
        self.take(view, keys.into_iter().map(ScreenInput::Key).collect(), send).await
    }

    /// What a scanner sent.
    pub async fn scan<Sent>(
        &mut self,
        view: Arc<TillView>,
        data: impl Into<String>,
        send: impl FnMut(TillCommand) -> Sent,
    ) -> Vec<KeyOutcome>
    where
        Sent: Future<Output = (Result<TillReply, TillError>, Arc<TillView>)>,
    {
        self.take(view, VecDeque::from([ScreenInput::Scan(data.into())]), send).await
    }

    /// Keys and scans in any order.
    pub async fn take<Sent>(
        &mut self,
        mut view: Arc<TillView>,
        inputs: VecDeque<ScreenInput>,
        mut send: impl FnMut(TillCommand) -> Sent,
    ) -> Vec<KeyOutcome>
    where
        Sent: Future<Output = (Result<TillReply, TillError>, Arc<TillView>)>,
    {
        let english = ScreenTexts::new(Language::En);
        let mut outcomes = Vec::new();
        for input in inputs {
            let newest = self.screen.refusal().cloned();
            let mut next = self.screen.reduce(&view, input);
            while let Some(action) = next.take() {
                match action {
                    // Nothing runs in the background here: no search is answered and no terminal is stopped.
                    ScreenEffect::Search(_) | ScreenEffect::CancelTerminal => {}
                    ScreenEffect::LookUp(code) => {
                        next = self.screen.reduce(&view, ScreenInput::Known((self.look_up)(&code)))
                    }
                    ScreenEffect::Leave => outcomes.push(KeyOutcome::Left),
                    ScreenEffect::Bell => {
                        let new = self.screen.refusal().filter(|refusal| Some(*refusal) != newest.as_ref());
                        outcomes.extend(new.map(|refusal| KeyOutcome::Refused {
                            code: refusal.code.clone(),
                            text: english.refusal(refusal),
                        }));
                    }
                    ScreenEffect::Send(command) => {
                        let (answer, after) = send(command.clone()).await;
                        view = after;
                        match self.screen.answered(&view, &command, answer.clone().map_err(CommandFailure::Till)) {
                            // The screen knows the answer to the till's question.
                            Some(ScreenEffect::Send(answer)) => next = Some(ScreenEffect::Send(answer)),
                            _ => outcomes.push(KeyOutcome::Answered { command, answer }),
                        }
                    }
                }
            }
        }
        outcomes
    }
}
