//! Starts the tills that this machine hosts: those that it had before, and each new one as its record arrives.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::time::Duration;

use cashier::ScreenOptions;
use cashier::touch::TouchSite;
use domain::ids::TillId;
use runtime::concerns::Concern;
use runtime::node_lock::NodeLock;
use serde_json::json;
use tokio::sync::watch;

use super::failed_starts::is_damage;
use super::{LocalLinks, till};
use crate::hosting::{self, HOSTED_MAX};
use crate::node_thread::NodeThread;
use crate::nodes::{self, ScreenParts, ServerNode, TillNode};
use crate::settings::{StoreSettings, TillNodeSettings};

/// A till that could not start is tried again after this long.
const RETRY_INTERVAL: Duration = Duration::from_secs(30);

#[derive(Default)]
pub(super) struct HostedTills {
    running: BTreeMap<TillId, NodeThread<TillNode>>,
    /// The process has claimed the databases of the tills that it knew at its start. These are of later ones.
    later_claims: Vec<NodeLock>,
    /// This names the machine's own till, if that is damaged.
    pub(super) damaged_beside: Option<String>,
}

impl HostedTills {
    /// Never ends. `server` is `None` if it did not start.
    pub(super) async fn follow(
        &mut self,
        settings: &StoreSettings,
        links: &LocalLinks,
        site: Option<TouchSite>,
        server: Option<&ServerNode>,
    ) -> Infallible {
        let Some(site) = site.filter(|_| settings.hosts_tills()) else { std::future::pending::<!>().await };
        let unchanging = watch::Sender::default();
        let mut directory = server.map_or_else(|| unchanging.subscribe(), |server| server.directory.clone());
        let own = settings.own_till().map(|own| own.number);
        let mut claimed = BTreeSet::from_iter(settings.till_numbers());
        loop {
            let mut wanted = claimed.clone();
            wanted.extend(hosting::recorded(&directory.borrow_and_update(), &settings.store));
            let mut damaged = Vec::from_iter(self.damaged_beside.clone());
            for number in wanted.into_iter().filter(|number| Some(*number) != own).take(HOSTED_MAX) {
                if !self.running.contains_key(&number)
                    && let Err(error) = self.start(settings, links, &site, number, &mut claimed).await
                {
                    tracing::error!(till = %number, error = format!("{error:#}"), "a hosted till did not start");
                    if is_damage(&error) {
                        damaged.push(format!("{}/{number}", settings.store));
                    }
                }
            }
            if let Some(server) = server {
                server.node.concerns().set(Concern::TillDamaged, (!damaged.is_empty()).then(|| damaged.join(", ")));
            }
            if let Ok(Err(_)) = tokio::time::timeout(RETRY_INTERVAL, directory.changed()).await {
                directory = unchanging.subscribe();
            }
        }
    }

    async fn start(
        &mut self,
        settings: &StoreSettings,
        links: &LocalLinks,
        site: &TouchSite,
        number: TillId,
        claimed: &mut BTreeSet<TillId>,
    ) -> anyhow::Result<()> {
        if !claimed.contains(&number) {
            hosting::remember(&settings.data, &settings.store, number)?;
            self.later_claims.push(NodeLock::take(&nodes::till_file(&settings.data, &settings.store, number))?);
            claimed.insert(number);
        }
        // Its language and devices are all those of its record.
        let own: TillNodeSettings = serde_json::from_value(json!({ "number": number }))?;
        let touch = Some(site.clone());
        let screen = ScreenParts { options: ScreenOptions::default(), is_counter: false, quit: None, touch };
        let settings = settings.clone();
        let links = links.clone();
        let build = move |_| async move { till::start_till(&settings, &own, &links, Some(screen)).await };
        self.running.insert(number, NodeThread::start(&format!("till {number}"), build).await?);
        Ok(())
    }

    pub(super) async fn stop(self) {
        for thread in self.running.into_values() {
            super::stop(&thread.handle().node).await;
            thread.kill().await;
        }
    }
}
