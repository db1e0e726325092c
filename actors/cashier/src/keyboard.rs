//! A keyboard that presses keys on the cashier's screen without a terminal.

use std::collections::VecDeque;
use std::sync::Arc;

use messages::v1::catalogue::Item;
use messages::v1::till::{TillCommand, TillError, TillReply};
use messages::v1::view::TillView;
use tui::input::{CommandFailure, ScreenEffect, ScreenInput};
use tui::key::KeyEvent;
use web::texts::Language;

use super::screen::Screen;
use super::texts::ScreenTexts;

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
    /// Makes a keyboard that asks all that a cashier is asked. `look_up` finds the items that a code means.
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

    /// Handles what a scanner sent.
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

    /// Handles keys and scans in any order.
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
            let newest = self.screen.overlay.refusal().cloned();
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
                        if let Some(refusal) = self.screen.overlay.refusal()
                            && Some(refusal) != newest.as_ref()
                        {
                            let text = english.refusal(refusal);
                            outcomes.push(KeyOutcome::Refused { code: refusal.code.clone(), text });
                        }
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
