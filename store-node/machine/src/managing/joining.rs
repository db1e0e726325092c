//! A store server's part in joining tills from the head office: it says where it listens, and takes their codes.

use std::collections::BTreeSet;
use std::path::PathBuf;

use business::admission;
use db::database::Database;
use domain::ids::{StoreId, TillId};
use fleet::wire::OrderRejection;
use link::gate::nodes::NodeTable;
use link::{below, enrolment};
use messages::v1::licence::Product;
use messages::v1::machines::{ServerSetup, TillInvitation};
use program::directory::DirectoryCache;
use program::feature::{DownlinksHandle, NodeContext, Registration};
use runtime::clock::Clock;
use sea_orm::DbErr;

use crate::hosting;
use crate::settings::{self, Placement};
use crate::store_deps::StoreDeps;

/// Carries out what the records say about the store's tills.
pub(crate) fn admit(context: &mut NodeContext, deps: &StoreDeps, links: &DownlinksHandle) -> Registration {
    let open_shifts = hq_node::estate::open_shifts(&context.database);
    admission::register(context, links, Some(deps.parts.store.clone()), open_shifts);
    Ok(None)
}

pub(super) struct JoinSettings {
    store: StoreId,
    placement: Placement,
    product: Product,
    folder: PathBuf,
    database: Database,
    directory: DirectoryCache,
    clock: Clock,
}

impl JoinSettings {
    /// `None` for a server that was not started from a settings file, as in a demo or a replay.
    pub(super) fn new(context: &NodeContext, store: &StoreId) -> Option<JoinSettings> {
        Some(JoinSettings {
            store: store.clone(),
            placement: context.sections.get::<Placement>()?.clone(),
            product: context.sections.get().copied().unwrap_or_default(),
            folder: context.folder.clone(),
            database: context.database.clone(),
            directory: context.directory.clone(),
            clock: context.clock.clone(),
        })
    }

    fn local_tills(&self) -> Vec<TillId> {
        let hosted = hosting::recorded(&self.directory.current(), &self.store);
        BTreeSet::from_iter(self.placement.local_tills.iter().copied().chain(hosted)).into_iter().collect()
    }

    pub(super) async fn setup(&self) -> Result<ServerSetup, DbErr> {
        if let Err(error) = settings::note_product(&self.folder, &self.directory.current(), &self.store) {
            tracing::warn!(%error, "the store's product cannot be kept for the next start");
        }
        let nodes = NodeTable::new(self.database.clone());
        let number = |name: &str| name.rsplit('/').next()?.parse().ok().map(TillId);
        Ok(ServerSetup {
            listener: hq_node::estate::listener(&self.placement.listen, self.placement.is_encrypted),
            product: self.product,
            local_tills: self.local_tills(),
            hosts_tills: self.placement.hosts_tills,
            enrolled_tills: nodes.peers().await?.iter().filter_map(|peer| number(&peer.name)).collect(),
            last_revocation_ms: nodes.last_revocation_ms().await?,
            is_local: self.placement.is_beside_head_office,
            used_codes: enrolment::recently_used(&self.database).await?,
        })
    }

    pub(super) async fn invite(&self, invitation: &TillInvitation) -> Result<(), OrderRejection> {
        let mut tills = below::expected(&self.database).await.map_err(OrderRejection::failed)?;
        tills.extend(self.local_tills().iter().map(TillId::to_string));
        licence::store::may_add_till(&self.folder, &tills, invitation.till, &self.clock)
            .map_err(|error| OrderRejection::new("licence", error))?;
        admission::invite_till(&self.database, &self.store, invitation).await.map_err(OrderRejection::failed)
    }
}
