//! Gives each channel its own sender, so that a slow receiver delays no other.

use std::cell::RefCell;
use std::time::Duration;

use db::database::Database;
use runtime::node::Node;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;

use crate::book::ChannelsById;
use crate::channel::DeliveryChannel;
use crate::{POLL_INTERVAL, sender};

fn sender_path(channel: &str) -> String {
    format!("dispatch/{channel}")
}

pub(crate) fn sender_spec(channel: DeliveryChannel, database: Database) -> ChildSpec<PeriodicTask> {
    let path = sender_path(&channel.name());
    PeriodicTask::spec(&path, Duration::ZERO, POLL_INTERVAL, async move || sender::send_due(&channel, &database).await)
}

/// Starts and stops the senders of the channels that are set up on pages.
#[derive(Default)]
pub(crate) struct SenderRoster {
    working: RefCell<ChannelsById>,
}

impl SenderRoster {
    pub(crate) async fn follow(&self, node: &Node, database: &Database, wanted: ChannelsById) -> anyhow::Result<()> {
        let working = self.working.borrow().clone();
        for id in working.keys().filter(|id| wanted.get(*id) != working.get(*id)) {
            node.remove_child(sender_path(id)).await;
            self.working.borrow_mut().remove(id);
        }
        for (id, stored) in wanted.into_iter().filter(|(id, stored)| working.get(id) != Some(stored)) {
            // A recipient of alarms has no sender of its own.
            let Some(channel) = DeliveryChannel::all(&stored.settings().unwrap_or_default())?.pop() else { continue };
            let database = database.clone();
            self.working.borrow_mut().insert(id.clone(), stored);
            node.add_child(id, move || sender_spec(channel, database)).await;
        }
        Ok(())
    }
}
