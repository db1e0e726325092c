//! Waits for the ports that another program had when this one started, while the till sells without its servers.

use std::io::{self, ErrorKind};
use std::net::TcpListener;
use std::time::{Duration, Instant};

use crate::upgrading::process_nodes::NodeRoster;

const RETRY_INTERVAL: Duration = Duration::from_secs(3);
/// The cashier still has to read the change.
const PAUSE_AFTER_SALE: Duration = Duration::from_secs(30);

#[derive(Default)]
pub(super) struct BusyPorts {
    addresses: Vec<String>,
}

pub(super) fn is_address_in_use(error: &anyhow::Error) -> bool {
    let mut causes = error.chain().filter_map(|cause| cause.downcast_ref::<io::Error>());
    causes.any(|cause| cause.kind() == ErrorKind::AddrInUse)
}

impl BusyPorts {
    /// Returns whether `error` has come from `address`, and that is in use.
    pub(super) fn note(&mut self, error: &anyhow::Error, address: &str) -> bool {
        let is_busy = is_address_in_use(error) && TcpListener::bind(address).is_err();
        self.addresses.extend(is_busy.then(|| address.to_owned()));
        is_busy
    }

    /// Returns once all are free and no till of the process has a sale open, and never if none was busy.
    pub(super) async fn freed(&self, roster: &NodeRoster) {
        if self.addresses.is_empty() {
            return std::future::pending().await;
        }
        let mut busy_until = Instant::now();
        loop {
            if roster.has_open_sale() {
                busy_until = Instant::now() + PAUSE_AFTER_SALE;
            }
            if Instant::now() >= busy_until && self.addresses.iter().all(|address| TcpListener::bind(address).is_ok()) {
                return;
            }
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
    }
}
