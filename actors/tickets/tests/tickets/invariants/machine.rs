//! A state with its disk and its trail.

use std::collections::BTreeMap;

use tickets::VenueTime;
use tickets::venue::Venue;
use tickets::writer::WriterState;

pub(super) type Disk = BTreeMap<(&'static str, Vec<u8>), Vec<u8>>;

#[derive(Default)]
pub(super) struct Machine<S> {
    pub(super) state: S,
    pub(super) disk: Disk,
    /// Each is the JSON of a change.
    pub(super) trail: Vec<String>,
}

impl<S: WriterState> Machine<S> {
    pub(super) fn commit(&mut self) {
        for (kind, table) in self.state.tables() {
            for (key, row) in table.changes() {
                match row {
                    Some(row) => self.disk.insert((kind, key), row),
                    None => self.disk.remove(&(kind, key)),
                };
            }
        }
        self.trail.extend(self.state.actions().into_iter().filter_map(|action| Some(action.redo?.state.to_string())));
    }

    pub(super) fn restart(&mut self, now: VenueTime) {
        self.commit();
        self.state = S::default();
        for (kind, table) in self.state.tables() {
            for ((_, key), row) in self.disk.iter().filter(|((of, _), _)| *of == kind) {
                table.load(key, row).expect("readable");
            }
        }
        self.state.loaded(now);
    }
}

impl Machine<Venue> {
    pub(super) fn redo_trail(&mut self, now: VenueTime) {
        for change in &self.trail {
            self.state.redo(serde_json::from_str(change).expect("a change"), now);
        }
    }

    /// `count` grows with each restore, like the clock that a real one goes by.
    pub(super) fn restore(&mut self, backup: Disk, count: u64, now: VenueTime) {
        self.commit();
        self.disk = backup;
        self.restart(now);
        self.state.restored(count << 32, db::counters::jump_after(0), now);
    }
}
