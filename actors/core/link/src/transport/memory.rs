//! An in-process transport, for tests and for several nodes in one process, each on its own thread. An endpoint can be
//! taken down and brought back to simulate a dead node.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use super::{Accept, Acceptor, Dial, DialError, Duplex, QUEUE_FRAMES_MAX};

/// Two connected ends. Cutting one cuts both.
pub fn pair() -> (Duplex, Duplex) {
    pair_until(CancellationToken::new())
}

fn pair_until(cut: CancellationToken) -> (Duplex, Duplex) {
    let (up, from_below) = mpsc::channel(QUEUE_FRAMES_MAX);
    let (down, from_above) = mpsc::channel(QUEUE_FRAMES_MAX);
    let near = true;
    (
        Duplex { sender: up, receiver: from_above, cut: cut.clone(), near },
        Duplex { sender: down, receiver: from_below, cut, near },
    )
}

/// The network of one process: maps names to acceptors. Cheap to clone, usable on every thread.
#[derive(Clone, Debug, Default)]
pub struct MemoryHub {
    endpoints: Arc<Mutex<HashMap<String, Endpoint>>>,
}

#[derive(Debug)]
struct Endpoint {
    acceptor: Acceptor,
    cut: CancellationToken,
}

impl MemoryHub {
    pub fn new() -> MemoryHub {
        MemoryHub::default()
    }

    /// Make `name` reachable. Connections to its previous acceptor are cut.
    pub fn up(&self, name: &str, acceptor: Acceptor) {
        let endpoint = Endpoint { acceptor, cut: CancellationToken::new() };
        let previous = self.lock().insert(name.to_owned(), endpoint);
        if let Some(previous) = previous {
            previous.cut.cancel();
        }
    }

    /// `name` cannot be reached and its connections are cut, as if its machine had lost power.
    pub fn down(&self, name: &str) {
        let endpoint = self.lock().remove(name);
        if let Some(endpoint) = endpoint {
            endpoint.cut.cancel();
        }
    }

    /// A dialler for `name`, which need not be up yet.
    pub fn way_to(&self, name: &str) -> MemoryDial {
        MemoryDial { hub: self.clone(), name: name.to_owned() }
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, HashMap<String, Endpoint>> {
        // The map is consistent at every step: a panic elsewhere does not corrupt it.
        self.endpoints.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Dials a name of a [`MemoryHub`].
#[derive(Clone, Debug)]
pub struct MemoryDial {
    hub: MemoryHub,
    name: String,
}

impl Dial for MemoryDial {
    fn dial(&self) -> BoxFuture<'_, Result<Duplex, DialError>> {
        async {
            let endpoints = self.hub.lock();
            let Some(endpoint) = endpoints.get(&self.name) else {
                return Err(DialError(format!("{} cannot be reached: it is not running", self.name)));
            };
            let (ours, theirs) = pair_until(endpoint.cut.child_token());
            match endpoint.acceptor.tell(Accept { duplex: theirs, from: "this process".to_owned() }) {
                Ok(()) => Ok(ours),
                Err(refused) => Err(DialError(format!("{} does not take connections: {refused}", self.name))),
            }
        }
        .boxed()
    }

    fn to(&self) -> String {
        format!("memory:{}", self.name)
    }
}
