//! Licensing as a feature of the head office: answers the stores' check-ins, and keeps trusted time and the banner
//! current. While it is down, stores work with the seats they have.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{LICENCE_CHECK_IN, RequestHandler};
use messages::codec::{from_body, to_body};
use program::directory::DirectoryCache;
use program::feature::{NodeContext, Registration};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use tokio::sync::{OnceCell, Semaphore, watch};

use crate::check_in::CheckIn;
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
        trouble: watch::Sender::default(),
        started: Arc::default(),
    };
    let next = context.answer.clone();
    let room = Semaphore::new(CHECK_INS_MAX);
    context.answer = Arc::new(CheckIns { authority: authority.clone(), next, room });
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
    pub(crate) trouble: watch::Sender<Option<LicenceFault>>,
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
        let trouble = pool.fault();
        if self.trouble.send_replace(trouble) != trouble
            && let Some(LicenceFault { reason, days_left, .. }) = trouble
        {
            tracing::warn!(%reason, days_left, "the licence needs attention");
        }
        Ok(pool)
    }
}

struct CheckIns {
    authority: LicenceAuthority,
    next: Arc<dyn RequestHandler>,
    room: Semaphore,
}

impl CheckIns {
    async fn check_in(&self, from: &Peer, body: Vec<u8>) -> anyhow::Result<Vec<u8>> {
        anyhow::ensure!(from.role == PeerRole::Store, "only stores check in");
        anyhow::ensure!(!self.authority.directory.current().is_closed(&from.name), "the store was closed");
        let _place = self.room.try_acquire().context("too many stores are checking in: try again")?;
        let store = from.name.parse()?;
        let report = from_body::<CheckIn>(&body)?;
        anyhow::ensure!(report.is_within_limits(), "the check-in lists too many seats or machines");
        Ok(to_body(&self.authority.registry().await?.check_in(&store, &report).await?))
    }
}

impl RequestHandler for CheckIns {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        match type_id {
            LICENCE_CHECK_IN => self.check_in(from, body).map(|done| done.map_err(|error| error.to_string())).boxed(),
            _ => self.next.handle(from, type_id, body),
        }
    }
}
