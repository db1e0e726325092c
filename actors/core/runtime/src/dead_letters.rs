//! Messages that could not be delivered: what, to whom, why. The newest are kept for the operator.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use serde::Serialize;

/// Enough to see a pattern on one page.
pub const DEAD_LETTERS_MAX: usize = 200;

#[derive(Clone, Debug, Serialize)]
pub struct DeadLetter {
    pub at_ms: i64,
    pub to: String,
    pub message: &'static str,
    pub reason: &'static str,
}

#[derive(Clone, Debug, Default)]
pub struct DeadLetters {
    recent: Arc<Mutex<RecentLetters>>,
}

#[derive(Debug, Default)]
struct RecentLetters {
    total: u64,
    newest: VecDeque<DeadLetter>,
}

impl DeadLetters {
    pub(crate) fn put(&self, letter: DeadLetter) {
        tracing::warn!(to = %letter.to, message = letter.message, reason = letter.reason, "message not delivered");
        if let Ok(mut recent) = self.recent.lock() {
            recent.total += 1;
            if recent.newest.len() == DEAD_LETTERS_MAX {
                recent.newest.pop_front();
            }
            recent.newest.push_back(letter);
        }
    }

    /// How many there were since the node started.
    pub fn total(&self) -> u64 {
        self.recent.lock().map(|recent| recent.total).unwrap_or(0)
    }

    /// Forgets the letters that are kept, and returns their number. The total stays.
    pub fn put_away(&self) -> usize {
        self.recent.lock().map(|mut recent| std::mem::take(&mut recent.newest).len()).unwrap_or(0)
    }

    /// Returns the letters that are kept, the oldest first.
    pub fn newest(&self) -> Vec<DeadLetter> {
        self.recent.lock().map(|recent| recent.newest.iter().cloned().collect()).unwrap_or_default()
    }
}
