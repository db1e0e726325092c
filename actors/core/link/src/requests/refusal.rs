//! Why a node refuses a request. On the wire a refusal is a text, whose first words tell its kind.

use std::fmt::Display;

use crate::apply::{Peer, PeerRole};

const NOT_KNOWN: &str = "not known";
const UNREACHABLE: &str = "unreachable";

/// Each variant holds the whole text, so that a refusal is passed on unchanged. The constructors add the first words.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestRefusal {
    /// Neither the asked node nor any above it has what was requested.
    #[error("{0}")]
    NotKnown(String),
    /// The asked node does not have it and cannot reach the node above.
    #[error("{0}")]
    Unreachable(String),
    #[error("{0}")]
    Other(String),
}

impl RequestRefusal {
    pub fn not_known(detail: impl Display) -> RequestRefusal {
        RequestRefusal::NotKnown(format!("{NOT_KNOWN}: {detail}"))
    }

    pub fn unreachable(detail: impl Display) -> RequestRefusal {
        RequestRefusal::Unreachable(format!("{UNREACHABLE}: {detail}"))
    }

    pub fn other(reason: impl Display) -> RequestRefusal {
        RequestRefusal::Other(reason.to_string())
    }

    pub fn from_text(text: String) -> RequestRefusal {
        if text.starts_with(NOT_KNOWN) {
            RequestRefusal::NotKnown(text)
        } else if text.starts_with(UNREACHABLE) {
            RequestRefusal::Unreachable(text)
        } else {
            RequestRefusal::Other(text)
        }
    }

    pub fn into_text(self) -> String {
        match self {
            RequestRefusal::NotKnown(text) | RequestRefusal::Unreachable(text) | RequestRefusal::Other(text) => text,
        }
    }
}

/// Refuses any node but a store, with `reason`.
pub fn require_store(from: &Peer, reason: &str) -> Result<(), RequestRefusal> {
    if from.role == PeerRole::Store { Ok(()) } else { Err(RequestRefusal::other(reason)) }
}
