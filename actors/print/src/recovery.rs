//! The print queue of a store server after a restore. The trail has each job when it arrives and when it is finished.

use std::path::PathBuf;

use db::trail::{Redo, TrailAction};
use program::recovery::TrailWriter;

use crate::queue::PrintJob;

/// It sorts before the restaurant's kind, so the queue knows its tickets again before their orders offer them anew.
pub(crate) const REDO: &str = "kitchen";

/// It sorts before [`REDO`], whose jobs need their printers.
pub(crate) const ROUTING_REDO: &str = "device_routing";

#[derive(Clone)]
pub(crate) struct RecoveryPorts {
    pub(crate) trail: TrailWriter,
    /// It exists at the first start after a restore.
    pub(crate) notice_file: PathBuf,
}

impl RecoveryPorts {
    pub(crate) fn note(&self, job: &PrintJob) {
        self.trail.note(TrailAction::unlisted(Redo::step(REDO, job)));
    }
}
