//! Which machines may link to a server, as far as the records decide it: revoked tills, and closed stores and tills.
//!
//! Closing must lose no receipt. A closed till opens no shift, and its link is refused only when it has heard of that,
//! has no open shift and has delivered everything. Every hour it is let in again, in case it holds more after all.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use domain::ids::{StoreId, TillAddress};
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::datasets::DatasetSource;
use link::datasets::table::TableDatasets;
use link::downlinks::{PeerStatus, SetLine, Status};
use link::enrolment;
use link::gate::nodes::NodeTable;
use messages::v1::business::{BUSINESS, Directory};
use messages::v1::machines::TillInvitation;
use program::directory::DirectoryCache;
use program::feature::{DownlinksHandle, NodeContext};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use sea_orm::DbErr;
use tokio::time::Instant;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A closed node must look finished for this long, because its last documents may be on their way.
const FINISHED_FOR: Duration = Duration::from_secs(3);
const REFUSED_FOR: Duration = Duration::from_secs(3_600);

/// Finds the tills whose shifts are open, as far as this server knows.
pub type OpenShifts = Arc<dyn Fn() -> BoxFuture<'static, Result<Vec<TillAddress>, DbErr>> + Send + Sync>;

/// Adds `admission/records`. `store` is `None` at the head office. While it is down, records change no link.
pub fn register(context: &mut NodeContext, links: &DownlinksHandle, store: Option<StoreId>, open_shifts: OpenShifts) {
    let admission = Admission {
        store,
        nodes: NodeTable::new(context.database.clone()),
        directory: context.directory.clone(),
        datasets: context.datasets.clone(),
        links: links.clone(),
        open_shifts,
        revoked: RefCell::default(),
        closing: RefCell::default(),
    };
    let task =
        PeriodicTask::spec("admission/records", Duration::ZERO, POLL_INTERVAL, async move || admission.poll().await);
    context.tree.group("admission", Strategy::OneForOne).child(task);
}

/// A store lets the bearer of the head office's code enrol as one of its tills.
pub async fn invite_till(database: &Database, store: &StoreId, invitation: &TillInvitation) -> Result<(), DbErr> {
    let name = TillAddress { store: store.clone(), till: invitation.till }.to_string();
    if let Some(revoked_ms) = invitation.revoked_ms {
        NodeTable::new(database.clone()).revoke_once(&name, revoked_ms).await?;
    }
    let till = Peer { name, role: PeerRole::Till };
    enrolment::invite_by_code(database, &till, &invitation.code_id, invitation.proving_key).await
}

#[derive(Clone, Copy)]
enum ClosingState {
    FinishedSince(Instant),
    RefusedSince(Instant),
}

struct Admission {
    store: Option<StoreId>,
    nodes: NodeTable,
    directory: DirectoryCache,
    datasets: Arc<TableDatasets>,
    links: DownlinksHandle,
    open_shifts: OpenShifts,
    /// The revocations that the database is known to have, which saves a write at every poll.
    revoked: RefCell<BTreeMap<TillAddress, i64>>,
    /// The key is the node's name.
    closing: RefCell<BTreeMap<String, ClosingState>>,
}

impl Admission {
    async fn poll(&self) -> anyhow::Result<()> {
        let directory = self.directory.current();
        self.revoke(&directory).await?;
        let closed = self.closed_nodes(&directory);
        self.let_in_again(&closed).await?;
        if closed.is_empty() { Ok(()) } else { self.refuse_finished(&closed).await }
    }

    async fn revoke(&self, directory: &Directory) -> Result<(), DbErr> {
        let Some(store) = &self.store else { return Ok(()) };
        for till in directory.tills_of(store) {
            let address = till.address();
            let known_ms = self.revoked.borrow().get(&address).copied();
            if let Some(revoked_ms) = till.revoked_ms.filter(|revoked_ms| Some(*revoked_ms) != known_ms) {
                self.nodes.revoke_once(&address.to_string(), revoked_ms).await?;
                self.revoked.borrow_mut().insert(address, revoked_ms);
            }
        }
        Ok(())
    }

    /// The names of the closed nodes that link to this server.
    fn closed_nodes(&self, directory: &Directory) -> BTreeSet<String> {
        match &self.store {
            Some(store) => {
                directory.tills_of(store).filter(|till| till.is_closed).map(|till| till.address().to_string()).collect()
            }
            None => {
                directory.stores.values().filter(|store| store.is_closed).map(|store| store.code.to_string()).collect()
            }
        }
    }

    async fn let_in_again(&self, closed: &BTreeSet<String>) -> anyhow::Result<()> {
        let closing = self.closing.borrow().clone();
        for (name, state) in closing {
            match state {
                ClosingState::FinishedSince(_) if closed.contains(&name) => continue,
                ClosingState::FinishedSince(_) => {}
                ClosingState::RefusedSince(since) if closed.contains(&name) && since.elapsed() < REFUSED_FOR => {
                    continue;
                }
                ClosingState::RefusedSince(_) => {
                    self.links.reference().ask(SetLine { peer: name.clone(), up: true }).await?
                }
            }
            self.closing.borrow_mut().remove(&name);
        }
        Ok(())
    }

    async fn refuse_finished(&self, closed: &BTreeSet<String>) -> anyhow::Result<()> {
        let mut linked = self.links.reference().ask(Status).await?.peers;
        linked.retain(|peer| peer.connected && closed.contains(&peer.name));
        if linked.is_empty() {
            return Ok(());
        }

        let head = self.datasets.head(BUSINESS).await?;
        let open_shifts = (self.open_shifts)().await?;
        for peer in linked {
            let state = self.closing.borrow().get(&peer.name).copied();
            let next = match state {
                _ if !is_finished(&peer, head, &open_shifts) => None,
                Some(ClosingState::FinishedSince(since)) if since.elapsed() < FINISHED_FOR => state,
                Some(_) => {
                    self.links.reference().ask(SetLine { peer: peer.name.clone(), up: false }).await?;
                    Some(ClosingState::RefusedSince(Instant::now()))
                }
                None => Some(ClosingState::FinishedSince(Instant::now())),
            };
            match next {
                Some(next) => self.closing.borrow_mut().insert(peer.name, next),
                None => self.closing.borrow_mut().remove(&peer.name),
            };
        }
        Ok(())
    }
}

/// `head` is the newest version of the records. A node of an earlier release never asks for them.
fn is_finished(peer: &PeerStatus, head: u64, open_shifts: &[TillAddress]) -> bool {
    let has_latest_records = peer.datasets.get(BUSINESS).is_none_or(|version| *version >= head);
    let is_selling = open_shifts.iter().any(|till| till.store.as_str() == peer.name || till.to_string() == peer.name);
    has_latest_records && !is_selling && peer.lag == 0 && peer.pending == 0
}
