//! Problems of a node that are no failure of an actor. They live in memory, so that reporting one needs no disk.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use serde::Serialize;

/// A node's report must stay small.
const DETAIL_CHARS_MAX: usize = 200;

/// Each becomes the alarm of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Concern {
    StorageFailed,
    RestoreUnreviewed,
    ClockDoubted,
    ClockLeapt,
    BackupFailed,
    BackupOld,
    /// A chain's new store has no place for its backups yet.
    BackupLocal,
    /// A till that this server hosts cannot open its data. The detail has its number.
    TillDamaged,
    /// The head office answers, and does not admit this store.
    ServerRevoked,
    DeliveryFailed,
    PasswordGuessing,
    CertificateExpiring,
    LicenceInvalid,
    LicenceExpiring,
    TokenExpiring,
    ScaleSilent,
    UpgradeStopped,
    /// Another program has the port to which tills link. The detail has the address.
    PortBusy,
    /// The store server in the head office's process cannot open its database.
    StoreDamaged,
}

/// Gives the detail of a concern while it lasts.
type Probe = Arc<dyn Fn() -> Option<String> + Send + Sync>;

/// Clones share their state.
#[derive(Clone, Default, derive_more::Debug)]
#[debug("Concerns")]
pub struct Concerns(Arc<Mutex<BTreeMap<Concern, Probe>>>);

impl Concerns {
    /// The concern lasts while `probe` gives a detail, in English. It is called every second, so it must be quick.
    pub fn watch(&self, concern: Concern, probe: impl Fn() -> Option<String> + Send + Sync + 'static) {
        self.probes().insert(concern, Arc::new(probe));
    }

    /// Raises the concern, or with `None` ends it.
    pub fn set(&self, concern: Concern, detail: Option<String>) {
        self.watch(concern, move || detail.clone());
    }

    /// Raises a concern that ends by itself.
    pub fn raise_for(&self, concern: Concern, detail: String, lasts: Duration) {
        let until = Instant::now() + lasts;
        self.watch(concern, move || (Instant::now() < until).then(|| detail.clone()));
    }

    /// Details are cut to 200 characters.
    pub fn current(&self) -> BTreeMap<Concern, String> {
        let probes = self.probes().clone();
        let mut current = BTreeMap::new();
        for (concern, probe) in probes {
            if let Some(detail) = probe() {
                current.insert(concern, detail.chars().take(DETAIL_CHARS_MAX).collect());
            }
        }
        current
    }

    fn probes(&self) -> MutexGuard<'_, BTreeMap<Concern, Probe>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
