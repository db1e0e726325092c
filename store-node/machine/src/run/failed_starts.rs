//! Tells the inbox why a node of this process has not started, while the others go on without it.

use db::database::RESTORE_ADVICE;
use db::sqlite_error::SqliteFailure;
use runtime::concerns::Concern;

use super::RunningNodes;
use crate::settings::{StoreSettings, TillNodeSettings};

pub(super) fn is_damage(error: &anyhow::Error) -> bool {
    let mut causes = error.chain().filter_map(|cause| SqliteFailure::of(cause.downcast_ref()?));
    // A server's database words its damage itself, because a `DbErr` carries no type of ours.
    causes.any(|cause| matches!(cause, SqliteFailure::Damaged)) || format!("{error:#}").contains(RESTORE_ADVICE)
}

impl RunningNodes {
    pub(super) fn report_failed_server(&self, error: &anyhow::Error, busy_address: Option<&String>) {
        if let Some(server) = &self.server {
            server.handle().node.concerns().set(Concern::PortBusy, busy_address.cloned());
        }
        if let Some(office) = &self.hq {
            office.handle().node().concerns().set(Concern::StoreDamaged, is_damage(error).then(String::new));
        }
    }

    /// Returns false if the error is another one, or if there is no server to tell.
    pub(super) fn report_damaged_till(
        &mut self,
        error: &anyhow::Error,
        settings: &StoreSettings,
        till: &TillNodeSettings,
    ) -> bool {
        let server = self.server.as_ref().map(|server| &server.handle().node);
        let office = self.hq.as_ref().map(|office| office.handle().node());
        let Some(node) = server.or(office).filter(|_| is_damage(error)) else { return false };
        tracing::error!(error = format!("{error:#}"), "the till is damaged; `store-node repair` mends it");
        let name = format!("{}/{}", settings.store, till.number);
        node.concerns().set(Concern::TillDamaged, Some(name.clone()));
        self.hosted.damaged_beside = Some(name);
        true
    }
}
