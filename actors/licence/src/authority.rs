//! Licensing as a feature of the head office: answers the stores' check-ins, and keeps trusted time and the banner
//! current. While it is down, stores work with the seats they have.

use std::sync::Arc;
use std::time::Duration;

use link::apply::Peer;
use link::requests::{RequestRefusal, Responder, require_store};
use program::directory::DirectoryCache;
use program::feature::{NodeContext, Registration};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use tokio::sync::{OnceCell, Semaphore, SemaphorePermit, watch};

use crate::check_in::{CheckIn, CheckInGrant, CheckInRpc};
use crate::grace::LicenceFault;
use crate::pool::SeatPool;
use crate::registry::{Registry, RegistryError};

/// How soon the banner follows a change by a command or by another process.
const REFRESH_INTERVAL: Duration = Duration::from_secs(2);
/// More check-ins at once are refused, and their stores try again.
const CHECK_INS_MAX: usize = 512;

/// `modules` are those that the head office's settings switch on, or `None` in a process that does not run them.
pub fn register(context: &mut NodeContext, modules: Option<Vec<String>>) -> Registration {
    let registry = Registry::new(context.database.clone(), context.clock.clone());
    let authority = LicenceAuthority {
        registry,
        directory: context.directory.clone(),
        modules,
        fault: watch::Sender::default(),
        started: Arc::default(),
    };

    let permits = Semaphore::new(CHECK_INS_MAX);
    context.requests.route::<CheckInRpc>(CheckIns { authority: authority.clone(), permits });
    let pages = crate::pages::pages(authority.clone());

    let for_restores = authority.clone();
    context.restore_steps.redo(crate::registry::REDO, async move |licence| {
        Ok(for_restores.registry().await?.install_again(&licence).await?)
    });

    let for_closed = authority.clone();
    let drop_closed = async move || for_closed.drop_closed_stores().await;
    let refresh = async move || authority.refresh().await;
    context.tree.group("licence", Strategy::OneForOne);
    context.tree.child(
        PeriodicTask::spec("licence/authority", Duration::ZERO, REFRESH_INTERVAL, refresh).kind("licence_authority"),
    );
    context.tree.child(PeriodicTask::spec("licence/closed", REFRESH_INTERVAL, REFRESH_INTERVAL, drop_closed));
    Ok(Some(pages))
}

#[derive(Clone)]
pub(crate) struct LicenceAuthority {
    registry: Registry,
    directory: DirectoryCache,
    modules: Option<Vec<String>>,
    pub(crate) fault: watch::Sender<Option<LicenceFault>>,
    started: Arc<OnceCell<()>>,
}

impl LicenceAuthority {
    /// The registry, once it has recorded this process's start.
    pub(crate) async fn registry(&self) -> Result<&Registry, RegistryError> {
        self.started.get_or_try_init(|| self.registry.start(self.modules.as_deref())).await?;
        Ok(&self.registry)
    }

    /// Frees the seats of closed stores. Drops are rationed, so those of further stores stay until they lapse.
    async fn drop_closed_stores(&self) -> Result<(), RegistryError> {
        let directory = self.directory.current();
        if !directory.stores.values().any(|store| store.is_closed) {
            return Ok(());
        }
        let registry = self.registry().await?;
        for code in registry.store_codes().await?.iter().filter(|code| directory.is_closed(code)) {
            let Ok(store) = code.parse() else { continue };
            match registry.drop_store(&store).await {
                Ok(()) => tracing::info!(%store, "a closed store was dropped from the licence"),
                Err(RegistryError::Refused(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    pub(crate) async fn refresh(&self) -> Result<SeatPool, RegistryError> {
        let pool = self.registry().await?.keep_alive().await?;
        let fault = pool.fault();
        let previous = self.fault.send_replace(fault);
        if previous != fault
            && let Some(LicenceFault { reason, days_left, .. }) = fault
        {
            tracing::warn!(%reason, days_left, "the licence needs attention");
        }
        Ok(pool)
    }
}

struct CheckIns {
    authority: LicenceAuthority,
    permits: Semaphore,
}

impl CheckIns {
    fn acquire_permit(&self) -> Result<SemaphorePermit<'_>, RequestRefusal> {
        self.permits.try_acquire().map_err(|_| RequestRefusal::other("too many stores are checking in: try again"))
    }
}

impl Responder<CheckInRpc> for CheckIns {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only stores check in")?;
        if self.authority.directory.current().is_closed(&from.name) {
            return Err(RequestRefusal::other("the store was closed"));
        }
        // A check-in that finds no room is not worth decoding.
        self.acquire_permit().map(drop)
    }

    async fn respond(&self, from: &Peer, report: CheckIn) -> Result<CheckInGrant, RequestRefusal> {
        let _permit = self.acquire_permit()?;
        let store = from.name.parse().map_err(RequestRefusal::other)?;
        if !report.is_within_limits() {
            return Err(RequestRefusal::other("the check-in lists too many seats or machines"));
        }
        let registry = self.authority.registry().await.map_err(RequestRefusal::other)?;
        registry.check_in(&store, &report).await.map_err(RequestRefusal::other)
    }
}
