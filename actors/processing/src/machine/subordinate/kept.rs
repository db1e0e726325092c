//! A store's in-memory copy of a log. Old entries that the root certainly has are dropped.

use crate::machine::log::{End, Entry};

/// Holds all entries since `base`.
#[derive(Debug, Default)]
pub(super) struct Log {
    pub(super) base: End,
    pub(super) entries: Vec<Entry>,
    pub(super) end: End,
}

impl Log {
    pub(super) fn push(&mut self, entry: Entry) {
        self.end.advance(&entry);
        self.entries.push(entry);
    }

    pub(super) fn from(&self, seq: u64, max: usize) -> Vec<Entry> {
        let skip = usize::try_from(seq.saturating_sub(self.base.next)).unwrap_or(usize::MAX);
        self.entries.iter().skip(skip).take(max).cloned().collect()
    }

    /// The log's end after `seq` entries; `None` if that entry was dropped or is not written yet.
    pub(super) fn end_at(&self, seq: u64) -> Option<End> {
        match seq.checked_sub(self.base.next)? {
            0 => Some(self.base),
            past => {
                let entry = self.entries.get(usize::try_from(past - 1).ok()?)?;
                Some(End { next: seq, chain: entry.chain })
            }
        }
    }

    /// Remove everything after `end`.
    pub(super) fn cut(&mut self, end: End) -> Vec<Entry> {
        let keep = usize::try_from(end.next - self.base.next).expect("a log in memory is counted by usize");
        self.end = end;
        self.entries.split_off(keep)
    }
}

pub(super) fn load_entry(log: &mut Log, entry: Entry) {
    if log.entries.is_empty() && entry.seq > 0 {
        // Older ones were removed: the chain before this one is no longer needed.
        log.base = End { next: entry.seq, chain: [0; 32] };
        log.end = log.base;
    }
    log.push(entry);
}
