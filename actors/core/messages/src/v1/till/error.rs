//! What a till answers when it does not carry out a command.

use domain::reason::Reason;
use domain::sale_error::ErrorDetails;
use serde::{Deserialize, Serialize};

use super::TillPrompt;

/// Why a till did not do what was asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum TillError {
    /// Refused by a rule: `code` names the rule ("unknown_code", "not_covered"), `text` is for the cashier.
    #[error("{text}")]
    Refused { code: String, text: String, facts: Box<ErrorDetails> },
    /// Nothing was stored; the same command may be given again.
    #[error("nothing was stored: {reason}")]
    NotStored { reason: String },
    /// The money is taken and the device has not answered; `Resume` goes on from there.
    #[error("the receipt is paid and waits for the fiscal device: {reason}")]
    Waiting { reason: Reason },
    /// The terminal was asked for money and its answer was lost; `Resume` asks it what it did.
    #[error("the payment waits for the terminal: {reason}")]
    WaitingForTerminal { reason: Reason },
    /// Answer with `PromptAnswer`, `Approve` or `Decline`; any other command declines.
    #[error("{0}")]
    Asks(TillPrompt),
}

impl TillError {
    /// The stable code of the error.
    pub fn code(&self) -> &str {
        match self {
            TillError::Refused { code, .. } => code,
            TillError::NotStored { .. } => "not_stored",
            TillError::Waiting { .. } => "waiting_for_fiscal",
            TillError::WaitingForTerminal { .. } => "waiting_for_terminal",
            TillError::Asks(prompt) => prompt.code(),
        }
    }
}
