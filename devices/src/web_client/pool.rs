//! The open connections of a client that many requests share.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::runtime::{self, Handle};
use tokio::sync::Semaphore;

use crate::port::{self, BytePort};

/// This many requests are under way at once, and the others wait.
const REQUESTS_MAX: usize = 64;
const IDLE_CONNECTIONS_MAX: usize = 128;
/// Routers forget a silent connection without telling either end.
const IDLE_TIME_MAX: Duration = Duration::from_secs(30);

struct IdleConnection {
    port: Box<dyn BytePort>,
    /// A socket is woken only by the runtime that opened it, which may be busy or gone.
    runtime: runtime::Id,
    since: Instant,
}

pub(super) struct ConnectionPool {
    pub(super) turns: Semaphore,
    /// The oldest comes first.
    idle: Mutex<VecDeque<IdleConnection>>,
}

impl ConnectionPool {
    pub(super) fn new() -> ConnectionPool {
        ConnectionPool { turns: Semaphore::new(REQUESTS_MAX), idle: Mutex::default() }
    }

    fn idle(&self) -> MutexGuard<'_, VecDeque<IdleConnection>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the newest connection of the caller's runtime, unless the server has closed it.
    pub(super) fn take(&self) -> Option<Box<dyn BytePort>> {
        let runtime = Handle::current().id();
        let now = Instant::now();
        let mut idle = self.idle();
        idle.retain(|connection| now.duration_since(connection.since) < IDLE_TIME_MAX);
        let newest = idle.iter().rposition(|connection| connection.runtime == runtime)?;
        let mut port = idle.remove(newest).map(|connection| connection.port);
        drop(idle);
        port::discard_input(&mut port);
        port
    }

    pub(super) fn keep(&self, port: Box<dyn BytePort>) {
        let mut idle = self.idle();
        if idle.len() == IDLE_CONNECTIONS_MAX {
            idle.pop_front();
        }
        idle.push_back(IdleConnection { port, runtime: Handle::current().id(), since: Instant::now() });
    }
}
