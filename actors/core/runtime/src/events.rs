//! What happened to a node's actors, when, why and on whose order. The newest are kept until a server takes them.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

use serde::Serialize;

use crate::clock::Clock;

/// This covers hours even on a node that fails all the time.
const EVENTS_MAX: usize = 500;
const TEXT_CHARS_MAX: usize = 500;

#[derive(Clone, Debug, Serialize)]
pub struct RuntimeEvent {
    /// Events are numbered from 1 in each run of the node.
    pub number: u64,
    pub at_ms: i64,
    pub kind: &'static str,
    /// An actor, a group, or what an order was about.
    pub subject: String,
    /// Empty if no person caused it.
    pub who: String,
    pub why: String,
}

#[derive(Clone, Debug, Default)]
pub struct EventLog {
    newest: Arc<Mutex<VecDeque<RuntimeEvent>>>,
}

impl EventLog {
    /// Texts are cut at 500 characters.
    pub fn note(&self, kind: &'static str, subject: &str, who: &str, why: &str) {
        let subject = truncated(subject);
        let who = truncated(who);
        let why = truncated(why);

        let mut newest = self.newest.lock().unwrap_or_else(PoisonError::into_inner);
        let number = newest.back().map_or(1, |last| last.number + 1);
        if newest.len() == EVENTS_MAX {
            newest.pop_front();
        }
        newest.push_back(RuntimeEvent { number, at_ms: Clock::system().now_ms(), kind, subject, who, why });
    }

    /// Returns the events after this number, the oldest first.
    pub fn after(&self, number: u64) -> Vec<RuntimeEvent> {
        let newest = self.newest.lock().unwrap_or_else(PoisonError::into_inner);
        newest.iter().filter(|event| event.number > number).cloned().collect()
    }
}

fn truncated(text: &str) -> String {
    text.chars().take(TEXT_CHARS_MAX).collect()
}
