//! A store's in-memory copy of a log. Old entries that the root certainly has are dropped.

use crate::machine::log::{LogEnd, LogEntry};

/// Holds all entries since `base`.
#[derive(Debug, Default)]
pub(super) struct RetainedLog {
    pub(super) base: LogEnd,
    pub(super) entries: Vec<LogEntry>,
    pub(super) end: LogEnd,
}

impl RetainedLog {
    pub(super) fn push(&mut self, entry: LogEntry) {
        self.end.advance(&entry);
        self.entries.push(entry);
    }

    pub(super) fn from(&self, seq: u64, max: usize) -> Vec<LogEntry> {
        let skip = usize::try_from(seq.saturating_sub(self.base.next)).unwrap_or(usize::MAX);
        self.entries.iter().skip(skip).take(max).cloned().collect()
    }

    /// The log's end after `seq` entries; `None` if that entry was dropped or is not written yet.
    pub(super) fn end_at(&self, seq: u64) -> Option<LogEnd> {
        match seq.checked_sub(self.base.next)? {
            0 => Some(self.base),
            past => {
                let entry = self.entries.get(usize::try_from(past - 1).ok()?)?;
                Some(LogEnd { next: seq, chain: entry.chain })
            }
        }
    }

    /// Remove everything after `end`.
    pub(super) fn cut(&mut self, end: LogEnd) -> Vec<LogEntry> {
        let keep = usize::try_from(end.next - self.base.next).expect("a log in memory is counted by usize");
        self.end = end;
        self.entries.split_off(keep)
    }
}

pub(super) fn load_entry(log: &mut RetainedLog, entry: LogEntry) {
    if log.entries.is_empty() && entry.seq > 0 {
        // Older ones were removed: the chain before this one is no longer needed.
        log.base = LogEnd { next: entry.seq, chain: [0; 32] };
        log.end = log.base;
    }
    log.push(entry);
}
