//! The alarm that this server can store nothing. It needs neither the disk nor the database.

use std::time::Duration;

use tokio::task::JoinHandle;

use super::{Alarm, notice};
use crate::view::FaultKind;
use crate::{Fleet, now_ms};

const RETRY: Duration = Duration::from_secs(30);
/// These tries last an hour.
const TRIES_MAX: usize = 120;

#[derive(Default)]
pub(crate) struct StorageAlarm {
    pub(crate) raised: Option<Alarm>,
    /// A notice that has not gone out by the next one is out of date.
    sending: Option<JoinHandle<()>>,
}

impl StorageAlarm {
    /// `failure` says why nothing can be stored, while that lasts.
    pub(crate) fn follow(&mut self, fleet: &Fleet, failure: Option<&String>) {
        if let Some(detail) = failure
            && self.raised.is_none()
        {
            let alarm = Alarm {
                node: fleet.ports.name.clone(),
                kind: FaultKind::StorageFailed,
                detail: detail.clone(),
                since_ms: now_ms(),
                is_announced: true,
                acknowledged_by: None,
                silenced_until_ms: None,
            };
            self.raised = Some(alarm.clone());
            self.announce(fleet, "alarm.raised", alarm);
        } else if failure.is_none()
            && let Some(alarm) = self.raised.take()
        {
            self.announce(fleet, "alarm.cleared", alarm);
        }
    }

    fn announce(&mut self, fleet: &Fleet, event: &'static str, alarm: Alarm) {
        if let Some(node) = fleet.agent.node.get() {
            let kind = if self.raised.is_some() { "alarm_raised" } else { "alarm_cleared" };
            node.events().note(kind, alarm.kind.name(), "", &alarm.detail);
        }

        let Some(announce) = fleet.ports.announce_at_once.clone() else { return };
        let directory = fleet.directory.current();
        let sending = tokio::spawn(async move {
            for _ in 0..TRIES_MAX {
                if announce(notice(event, &alarm, &directory)).await {
                    break;
                }
                tokio::time::sleep(RETRY).await;
            }
        });
        if let Some(earlier) = self.sending.replace(sending) {
            earlier.abort();
        }
    }
}
