//! Waits for the ports that another program had when this one started, while the till sells without its servers.

use std::io::{self, ErrorKind};
use std::net::TcpListener;
use std::time::Duration;

use crate::upgrading::process_nodes::NodeRoster;

const RETRY_INTERVAL: Duration = Duration::from_secs(3);

#[derive(Default)]
pub(super) struct BusyPorts {
    addresses: Vec<String>,
}

impl BusyPorts {
    /// Returns whether `error` has come from `address`, and that is in use.
    pub(super) fn note(&mut self, error: &anyhow::Error, address: &str) -> bool {
        let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<io::Error>());
        let is_busy = causes.any(|cause| cause.kind() == ErrorKind::AddrInUse) && TcpListener::bind(address).is_err();
        self.addresses.extend(is_busy.then(|| address.to_owned()));
        is_busy
    }

    /// Returns once all are free and no till of the process has a sale open, and never if none was busy.
    pub(super) async fn freed(&self, roster: &NodeRoster) {
        if self.addresses.is_empty() {
            return std::future::pending().await;
        }
        while roster.has_open_sale() || self.addresses.iter().any(|address| TcpListener::bind(address).is_err()) {
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
    }
}
