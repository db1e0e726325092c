//! What a store server and a till tell the fleet about themselves, and the orders that only they can carry out.

pub(crate) mod joining;
pub(crate) mod screens;
pub(crate) mod store;
pub(crate) mod till;

use std::time::Duration;

use fleet::wire::{NodeReport, PRICE_DATASETS};
use link::uplink::Status;
use runtime::reference::ActorRef;

const STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// An uplink that does not answer is among the report's actors that are down.
async fn add_link(link: &ActorRef<Status>, report: &mut NodeReport) {
    let Ok(status) = link.ask_within(STATUS_TIMEOUT, Status).await else { return };
    let prices = status.datasets.iter().filter(|(name, _)| PRICE_DATASETS.contains(name));
    report.unsent = status.lag;
    report.received = prices.map(|(name, version)| ((*name).to_owned(), *version)).collect();
}
