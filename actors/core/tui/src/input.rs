//! The inputs of a screen, and the effects that it asks for.

use std::io;
use std::pin::Pin;
use std::time::Instant;

use futures_util::Stream;
use messages::v1::catalogue::Item;
use messages::v1::till::{TillCommand, TillError};
use runtime::reference::SendError;

use crate::key::KeyEvent;
use crate::tap::SeenTap;

/// An event from the terminal or from a separate scanner.
#[derive(Clone, Debug)]
pub enum InputEvent {
    Key(KeyEvent, Instant),
    Scan(String),
    Resized,
}

pub type InputStream = Pin<Box<dyn Stream<Item = io::Result<InputEvent>>>>;

/// A key press, a complete scan, a tap, or an answer of the catalogue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScreenInput {
    Key(KeyEvent),
    /// A character or Enter that came while no key could act. It counts only as a part of a barcode.
    Early(KeyEvent),
    Scan(String),
    Tap(SeenTap),
    /// The answer to [`ScreenEffect::LookUp`].
    Known(Vec<Item>),
    Found {
        text: String,
        items: Vec<Item>,
    },
}

/// An input or an answer leads to at most one of these.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScreenEffect {
    Send(TillCommand),
    /// Look for goods; the answer is an [`ScreenInput::Found`] with the same text.
    Search(String),
    /// Find the items that a code means. The next input must be [`ScreenInput::Known`].
    LookUp(String),
    /// Ask the payment terminal to stop. Only its answer decides.
    CancelTerminal,
    Bell,
    Leave,
}

/// Why a command was not done.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CommandFailure {
    #[error(transparent)]
    Till(#[from] TillError),
    #[error("the till: {0}")]
    Send(#[from] SendError),
}
