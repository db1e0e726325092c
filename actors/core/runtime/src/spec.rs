//! What a supervisor must know about a child, and the default limits.

use std::fmt;
use std::time::Duration;

use futures_util::future::LocalBoxFuture;

/// When a child that ended is started again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Restart {
    /// It is always restarted.
    Permanent,
    /// It is never restarted.
    Temporary,
}

/// Who else is restarted when a child fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strategy {
    OneForOne,
    /// The failed child and those that were started after it.
    RestForOne,
    OneForAll,
}

/// The delay before a retry: `min`, times `factor` per consecutive failure, up to `max`, with `jitter_percent`.
#[derive(Clone, Copy, Debug)]
pub struct Backoff {
    pub min: Duration,
    pub max: Duration,
    pub factor: u32,
    pub jitter_percent: u32,
}

impl Default for Backoff {
    fn default() -> Backoff {
        // A tenth of a second is not noticed at a till; half a minute gives people time to look at a broken disk or
        // port.
        Backoff { min: Duration::from_millis(100), max: Duration::from_secs(30), factor: 2, jitter_percent: 20 }
    }
}

impl Backoff {
    /// How long to wait after the first failure (`failures` = 0), the second, and so on.
    pub fn delay(self, failures: u32) -> Duration {
        // Sixteen doublings are beyond any sensible `max`.
        let grown = self.min.saturating_mul(self.factor.saturating_pow(failures.min(16)));
        let delay = grown.min(self.max);
        let jitter = self.jitter_percent.min(100);
        let random_part = if jitter == 0 { 0 } else { rand::random_range(0..=2 * jitter) };
        let percent = 100 - jitter + random_part;
        delay.saturating_mul(percent) / 100
    }
}

/// More than `restarts_max` restarts `within` this time mean a fault that restarting does not fix.
#[derive(Clone, Copy, Debug)]
pub struct Intensity {
    pub restarts_max: u32,
    pub within: Duration,
}

impl Default for Intensity {
    fn default() -> Intensity {
        Intensity { restarts_max: 5, within: Duration::from_secs(60) }
    }
}

/// What happens to a message that finds the mailbox full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Overflow {
    /// The sender is told so, and the message is a dead letter.
    Refuse,
    /// It is dropped and counted; for updates that the next one supersedes.
    DropNewest,
}

#[derive(Clone, Copy, Debug)]
pub struct Mailbox {
    pub capacity: usize,
    pub overflow: Overflow,
}

impl Default for Mailbox {
    fn default() -> Mailbox {
        Mailbox { capacity: 256, overflow: Overflow::Refuse }
    }
}

/// Why a child could not be started.
#[derive(Debug, thiserror::Error)]
#[error("{sentence}")]
pub struct StartError {
    sentence: String,
}

impl StartError {
    /// The error with its causes, as one sentence.
    pub fn new(error: impl fmt::Display) -> StartError {
        StartError { sentence: error.to_string() }
    }
}

pub(crate) type Factory<A> = Box<dyn Fn() -> LocalBoxFuture<'static, Result<A, StartError>>>;

/// A supervised child: how to build it, and what to do when it fails.
pub struct ChildSpec<A> {
    pub(crate) path: String,
    pub(crate) kind: &'static str,
    pub(crate) factory: Factory<A>,
    pub(crate) policy: ChildPolicy,
}

#[derive(Clone, Copy, Debug)]
pub struct ChildPolicy {
    pub restart: Restart,
    pub backoff: Backoff,
    pub intensity: Intensity,
    pub mailbox: Mailbox,
    pub shutdown_timeout: Duration,
}

impl<A: 'static> ChildSpec<A> {
    /// A permanent child at `path` ("till/1/session") of `kind` ("till"). `factory` builds it anew from durable state.
    pub fn new<F, Built>(path: impl Into<String>, kind: &'static str, factory: F) -> ChildSpec<A>
    where
        F: Fn() -> Built + 'static,
        Built: Future<Output = Result<A, StartError>> + 'static,
    {
        ChildSpec {
            path: path.into(),
            kind,
            factory: Box::new(move || Box::pin(factory())),
            policy: ChildPolicy {
                restart: Restart::Permanent,
                backoff: Backoff::default(),
                intensity: Intensity::default(),
                mailbox: Mailbox::default(),
                shutdown_timeout: Duration::from_secs(5),
            },
        }
    }

    /// Like [`ChildSpec::new`], for a child that is built at once and without errors.
    pub fn of(path: impl Into<String>, kind: &'static str, build: impl Fn() -> A + 'static) -> ChildSpec<A> {
        ChildSpec::new(path, kind, move || std::future::ready(Ok(build())))
    }

    /// The kind is a label of the child's metrics, so it must stay the same between versions.
    pub fn kind(self, kind: &'static str) -> ChildSpec<A> {
        ChildSpec { kind, ..self }
    }

    pub fn restart(mut self, restart: Restart) -> ChildSpec<A> {
        self.policy.restart = restart;
        self
    }

    pub fn backoff(mut self, backoff: Backoff) -> ChildSpec<A> {
        self.policy.backoff = backoff;
        self
    }

    pub fn intensity(mut self, restarts_max: u32, within: Duration) -> ChildSpec<A> {
        self.policy.intensity = Intensity { restarts_max, within };
        self
    }

    pub fn mailbox(mut self, capacity: usize, overflow: Overflow) -> ChildSpec<A> {
        self.policy.mailbox = Mailbox { capacity, overflow };
        self
    }

    pub fn shutdown_timeout(mut self, timeout: Duration) -> ChildSpec<A> {
        self.policy.shutdown_timeout = timeout;
        self
    }
}
