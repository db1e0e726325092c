//! Licensing as a feature of the head office: answers the stores' check-ins, and keeps trusted time and the banner
//! current. While it is down, stores work with the seats they have.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{Answer, LICENCE_CHECK_IN};
use messages::codec::{from_body, to_body};
use program::directory::DirectoryCache;
use program::feature::{Grown, Host};
use runtime::chore::Chore;
use runtime::spec::Strategy;
use tokio::sync::{OnceCell, Semaphore, watch};

use crate::check_in::CheckIn;
use crate::grace::Trouble;
use crate::pool::Pool;
use crate::registry::{Registry, RegistryError};

/// How soon the banner follows a change by a command or by another process.
const REFRESH_EVERY: Duration = Duration::from_secs(2);
/// More check-ins at once are refused, and their stores try again.
const CHECK_INS_MAX: usize = 512;

/// `modules` are those that the head office's settings switch on, or `None` in a process that does not run them.
pub fn grow(host: &mut Host, modules: Option<Vec<String>>) -> Grown {
    let registry = Registry::new(host.database.clone(), host.clock.clone());
    let authority = Authority {
        registry,
        directory: host.directory.clone(),
        modules,
        trouble: watch::Sender::default(),
        started: Arc::default(),
    };
    let (next, room) = (host.answer.clone(), Semaphore::new(CHECK_INS_MAX));
    host.answer = Arc::new(CheckIns { authority: authority.clone(), next, room });
    let pages = crate::pages::pages(authority.clone());
    let for_restores = authority.clone();
    host.restore_steps.redo(crate::registry::REDO, async move |licence| {
        Ok(for_restores.registry().await?.install_again(&licence).await?)
    });
    let for_closed = authority.clone();
    let drop_closed = async move || for_closed.drop_closed_stores().await;
    let refresh = async move || authority.refresh().await;
    host.tree.group("licence", Strategy::OneForOne);
    host.tree.child(Chore::spec("licence/authority", Duration::ZERO, REFRESH_EVERY, refresh).kind("licence_authority"));
    host.tree.child(Chore::spec("licence/closed", REFRESH_EVERY, REFRESH_EVERY, drop_closed));
    Ok(Some(pages))
}

#[derive(Clone)]
pub(crate) struct Authority {
    registry: Registry,
    directory: DirectoryCache,
    modules: Option<Vec<String>>,
    pub(crate) trouble: watch::Sender<Option<Trouble>>,
    started: Arc<OnceCell<()>>,
}

impl Authority {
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

    pub(crate) async fn refresh(&self) -> Result<Pool, RegistryError> {
        let pool = self.registry().await?.keep_alive().await?;
        let trouble = pool.trouble();
        if self.trouble.send_replace(trouble) != trouble
            && let Some(Trouble { reason, days_left, .. }) = trouble
        {
            tracing::warn!(%reason, days_left, "the licence needs attention");
        }
        Ok(pool)
    }
}

struct CheckIns {
    authority: Authority,
    next: Arc<dyn Answer>,
    room: Semaphore,
}

impl CheckIns {
    async fn check_in(&self, from: &Peer, body: Vec<u8>) -> anyhow::Result<Vec<u8>> {
        anyhow::ensure!(from.role == PeerRole::Store, "only stores check in");
        anyhow::ensure!(!self.authority.directory.current().is_closed(&from.name), "the store was closed");
        let _place = self.room.try_acquire().context("too many stores are checking in: try again")?;
        let (store, report) = (from.name.parse()?, from_body::<CheckIn>(&body)?);
        anyhow::ensure!(report.is_within_limits(), "the check-in lists too many seats or machines");
        Ok(to_body(&self.authority.registry().await?.check_in(&store, &report).await?))
    }
}

impl Answer for CheckIns {
    fn answer<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        match type_id {
            LICENCE_CHECK_IN => self.check_in(from, body).map(|done| done.map_err(|error| error.to_string())).boxed(),
            _ => self.next.answer(from, type_id, body),
        }
    }
}
