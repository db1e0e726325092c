//! Gives each channel its own senders, so that a slow receiver delays no other.

use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use db::partitions::PartitionShare;
use runtime::node::{Node, Tree};
use runtime::periodic_task::PeriodicTask;
use runtime::roster::ChildRoster;
use runtime::spec::ChildSpec;
use tokio::sync::watch;

use crate::book::ChannelsById;
use crate::channel::{DeliveryChannel, WebhookCaller};
use crate::pack_sender::PackSender;
use crate::recent_packs::RecentPacks;
use crate::stored::StoredChannel;
use crate::{POLL_INTERVAL, sender};

fn sender_path(channel: &str) -> String {
    format!("dispatch/{channel}")
}

fn pack_sender_path(channel: &str) -> String {
    format!("dispatch/trade-{channel}")
}

/// Makes the senders that this process runs for a channel.
#[derive(Clone)]
pub(crate) struct SenderFactory {
    pub(crate) database: Database,
    pub(crate) partitions: watch::Receiver<PartitionShare>,
    pub(crate) recent: Arc<RecentPacks>,
    /// Every process sends the packs of its partitions, but only some send mail and single calls.
    pub(crate) sends_deliveries: bool,
}

impl SenderFactory {
    fn sender(self, channel: DeliveryChannel) -> ChildSpec<PeriodicTask> {
        let path = sender_path(&channel.name());
        let send = async move || sender::send_due(&channel, &self.database).await;
        PeriodicTask::spec(&path, Duration::ZERO, POLL_INTERVAL, send)
    }

    fn pack_sender(self, caller: Arc<WebhookCaller>) -> ChildSpec<PeriodicTask> {
        let path = pack_sender_path(&caller.hook.channel());
        let sender = PackSender::new(caller, self.database, self.partitions, self.recent);
        PeriodicTask::spec(&path, Duration::ZERO, POLL_INTERVAL, async move || sender.send_waiting().await)
    }

    pub(crate) fn add_to_tree(&self, tree: &mut Tree, channel: DeliveryChannel) {
        if let DeliveryChannel::Webhook(caller) = &channel {
            tree.child(self.clone().pack_sender(caller.clone()));
        }
        if self.sends_deliveries {
            tree.child(self.clone().sender(channel));
        }
    }

    async fn add_to_node(&self, node: &Node, channel: DeliveryChannel) {
        if let DeliveryChannel::Webhook(caller) = &channel {
            let factory = self.clone();
            let caller = caller.clone();
            node.add_child(format!("trade-{}", channel.name()), move || factory.pack_sender(caller)).await;
        }
        if self.sends_deliveries {
            let factory = self.clone();
            node.add_child(channel.name(), move || factory.sender(channel)).await;
        }
    }

    /// Starts and stops the senders of the channels that are set up on pages.
    pub(crate) async fn follow(
        &self,
        roster: &ChildRoster<StoredChannel>,
        node: &Node,
        wanted: ChannelsById,
    ) -> anyhow::Result<()> {
        let stop = async |id: &str| {
            node.remove_child(sender_path(id)).await;
            node.remove_child(pack_sender_path(id)).await;
        };
        let start = async |_: &str, stored: &StoredChannel| {
            // A recipient of alarms has no sender of its own.
            if let Some(channel) = DeliveryChannel::all(&stored.settings().unwrap_or_default())?.pop() {
                self.add_to_node(node, channel).await;
            }
            Ok(())
        };
        roster.follow(wanted, stop, start).await
    }
}
