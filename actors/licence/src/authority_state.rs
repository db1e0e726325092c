//! The state that the head office's check-ins, periodic tasks and licence pages share.

use std::sync::Arc;

use program::directory::DirectoryCache;
use tokio::sync::{OnceCell, watch};

use crate::grace::LicenceFault;
use crate::module_source::ModuleSource;
use crate::pool::SeatPool;
use crate::registry::{Registry, RegistryError};

#[derive(Clone)]
pub(crate) struct LicenceAuthority {
    registry: Registry,
    pub(crate) directory: DirectoryCache,
    modules: Option<ModuleSource>,
    pub(crate) fault: watch::Sender<Option<LicenceFault>>,
    started: Arc<OnceCell<()>>,
}

impl LicenceAuthority {
    pub(crate) fn new(
        registry: Registry,
        directory: DirectoryCache,
        modules: Option<ModuleSource>,
    ) -> LicenceAuthority {
        LicenceAuthority { registry, directory, modules, fault: watch::Sender::default(), started: Arc::default() }
    }

    async fn own_modules(&self) -> Result<Option<Vec<String>>, RegistryError> {
        let Some(read) = &self.modules else { return Ok(None) };
        Ok(Some(read().await?))
    }

    /// The registry, once it has recorded this process's start.
    pub(crate) async fn registry(&self) -> Result<&Registry, RegistryError> {
        let start = async { self.registry.start(self.own_modules().await?.as_deref()).await };
        self.started.get_or_try_init(|| start).await?;
        Ok(&self.registry)
    }

    /// Frees the seats of closed stores. Drops are rationed, so those of further stores stay until they lapse.
    pub(crate) async fn drop_closed_stores(&self) -> Result<(), RegistryError> {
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
        let pool = self.registry().await?.keep_alive(self.own_modules().await?.as_deref()).await?;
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
