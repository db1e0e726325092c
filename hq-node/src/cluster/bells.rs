//! Tells all gateways at once when one process publishes datasets. If NATS loses the signal, they notice a few seconds
//! later on their own.

use link::notifier::Notifier;
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use serde::Serialize;

use super::{Cluster, RETRY_DELAY};

const SUBJECT: &str = "os1.datasets";

/// This actor carries the signal between the notifiers of this process and NATS.
#[derive(Clone)]
pub struct NotificationRelay {
    pub cluster: Cluster,
    /// The publisher of this process notifies this.
    pub published: Notifier,
    /// The sessions of this process listen to this.
    pub changed: Notifier,
}

/// Operators see this state of the relay.
#[derive(Clone, Debug, Serialize)]
pub struct BellsState {
    pub nats: bool,
}

impl Actor for NotificationRelay {
    type State = BellsState;

    async fn started(&mut self, scope: &Scope<NotificationRelay>) -> Result<(), StartError> {
        let client = self.cluster.client.clone();
        let mut listener = self.published.listen();
        scope.spawn(async move {
            loop {
                listener.notified().await;
                if client.publish(SUBJECT, bytes::Bytes::new()).await.is_err() {
                    tokio::time::sleep(RETRY_DELAY).await;
                }
            }
        });
        let cluster = self.cluster.clone();
        let changed = self.changed.clone();
        scope.spawn(async move { cluster.listen(SUBJECT.to_owned(), |_| changed.notify()).await });
        Ok(())
    }

    fn observe(&self) -> BellsState {
        BellsState { nats: self.cluster.is_connected() }
    }
}
