//! A node: one process's supervised tree, started in order, looked at and stopped through one handle.

use std::collections::HashMap;
use std::marker::PhantomData;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use actix::Message;
use actix::prelude::{Actor as _, Addr};
use arc_swap::ArcSwap;
use tokio::sync::mpsc;
use tokio::time::Instant;

use crate::actor::{Actor, Handle};
use crate::concerns::Concerns;
use crate::dead_letters::DeadLetters;
use crate::events::EventLog;
pub use crate::inspection::{ChildCounters, ChildView, NodeView};
use crate::panics;
use crate::reference::ActorRef;
use crate::slot::ActorSlot;
use crate::spec::{Backoff, ChildSpec, Intensity, Restart, Strategy};
use crate::stats::ActorStatus;
use crate::supervisor::child::{Child, ChildEntry, ChildGroup};
use crate::supervisor::requests::{AddChild, Give, Launch, Look, Ping, RemoveChild, Shutdown};
use crate::supervisor::{NoSuchActor, Supervisor, SupervisorOrder};
use crate::tap::{Tap, TappedMessage};

/// The tree of a node while it is being built. Children start in the order in which they are added.
pub struct Tree {
    concerns: Concerns,
    name: String,
    entries: Vec<ChildEntry>,
    groups: Vec<ChildGroup>,
    index_by_path: HashMap<String, usize>,
    dead_letters: DeadLetters,
    started: Arc<OnceLock<Node>>,
}

/// A child that has its place in the tree, whether it runs yet or not.
pub struct ChildRef<A: Actor> {
    slot: Arc<ActorSlot>,
    actor: PhantomData<fn(A)>,
}

impl<A: Actor> ChildRef<A> {
    pub fn reference<M>(&self) -> ActorRef<M>
    where
        A: Handle<M>,
        M: Message + Send + 'static,
        M::Result: Send,
    {
        ActorRef::to::<A>(self.slot.clone())
    }
}

impl<A: Actor> Clone for ChildRef<A> {
    fn clone(&self) -> ChildRef<A> {
        ChildRef { slot: self.slot.clone(), actor: PhantomData }
    }
}

impl Tree {
    pub fn new(name: impl Into<String>) -> Tree {
        Tree {
            concerns: Concerns::default(),
            name: name.into(),
            entries: Vec::new(),
            groups: Vec::new(),
            index_by_path: HashMap::new(),
            dead_letters: DeadLetters::default(),
            started: Arc::default(),
        }
    }

    /// Lets a child watch its own node. It is set when all children have started.
    pub fn node(&self) -> Arc<OnceLock<Node>> {
        self.started.clone()
    }

    /// Begin a group; the children that follow belong to it.
    pub fn group(&mut self, path: impl Into<String>, strategy: Strategy) -> &mut Tree {
        self.groups.push(ChildGroup::new(path.into(), strategy));
        self
    }

    pub fn group_with(
        &mut self,
        path: impl Into<String>,
        strategy: Strategy,
        backoff: Backoff,
        intensity: Intensity,
    ) -> &mut Tree {
        self.groups.push(ChildGroup { backoff, intensity, ..ChildGroup::new(path.into(), strategy) });
        self
    }

    /// Add a child to the last group.
    ///
    /// # Panics
    /// If there is no group yet, or the path is taken.
    pub fn child<A: Actor>(&mut self, spec: ChildSpec<A>) -> ChildRef<A> {
        ChildRef { slot: self.add(Child::new(spec, self.dead_letters.clone())), actor: PhantomData }
    }

    fn add(&mut self, child: Child) -> Arc<ActorSlot> {
        let group = self.groups.len().checked_sub(1).expect("a child belongs to a group");
        let slot = child.slot.clone();
        let previous = self.index_by_path.insert(slot.path.clone(), self.entries.len());
        assert!(previous.is_none(), "two children at one path");
        self.entries.push(ChildEntry::new(child, group));
        slot
    }

    pub fn concerns(&self) -> Concerns {
        self.concerns.clone()
    }

    /// Start all children in order. Each is up, or has failed once and is being retried, before the next is started.
    pub async fn start(self) -> Node {
        panics::install_hook();
        let degraded = Arc::new(AtomicBool::new(false));
        let children = Arc::<ArcSwap<Vec<ChildCounters>>>::default();
        let child_count = self.entries.len();
        let Tree { name, entries, groups, index_by_path, dead_letters, started, concerns } = self;
        let events = EventLog::default();
        events.note("node_started", "", "", "");

        let supervisor = Supervisor {
            name: name.clone(),
            entries,
            groups,
            index_by_path,
            children: children.clone(),
            degraded: degraded.clone(),
            events: events.clone(),
            is_shutting_down: false,
        };
        supervisor.publish_children();
        let supervisor = supervisor.start();
        for index in 0..child_count {
            supervisor.send(Launch { index, plan: 0 }).await.ok();
        }

        let node = Node {
            name: name.into(),
            supervisor,
            children,
            dead_letters,
            events,
            degraded,
            concerns,
            started_at: Instant::now(),
        };
        started.get_or_init(|| node).clone()
    }
}

/// The handle of a running node. Cheap to clone, usable on every thread.
#[derive(Clone, derive_more::Debug)]
#[debug("Node({name})")]
pub struct Node {
    name: Arc<str>,
    supervisor: Addr<Supervisor>,
    children: Arc<ArcSwap<Vec<ChildCounters>>>,
    dead_letters: DeadLetters,
    events: EventLog,
    degraded: Arc<AtomicBool>,
    concerns: Concerns,
    started_at: Instant,
}

impl Node {
    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn uptime(&self) -> Duration {
        self.started_at.elapsed()
    }

    /// True while a group is down or given up.
    pub fn is_degraded(&self) -> bool {
        self.degraded.load(Ordering::Acquire)
    }

    /// True if every child that should run does, and no group is down.
    pub fn is_ready(&self) -> bool {
        self.unready().is_empty()
    }

    /// The children that should run but do not, by path. One that an operator stopped or paused does not count.
    pub fn down(&self) -> impl Iterator<Item = (String, ActorStatus)> {
        use ActorStatus::{Failed, Restarting, Starting, Stuck, Waiting};
        let needed = self.counted().into_iter().filter(|child| child.policy.restart != Restart::Temporary);
        let statuses = needed.map(|child| (child.path, child.stats.status()));
        statuses.filter(|(_, status)| matches!(status, Waiting | Starting | Restarting | Stuck | Failed))
    }

    pub fn concerns(&self) -> &Concerns {
        &self.concerns
    }

    /// Why the node is not ready: one sentence per reason.
    pub fn unready(&self) -> Vec<String> {
        let mut reasons: Vec<String> =
            self.down().map(|(path, status)| format!("actor {path} is {}", status.as_str())).collect();
        if reasons.is_empty() && self.is_degraded() {
            reasons.push("a group of actors is being restarted".to_owned());
        }
        reasons
    }

    /// True if the supervisor answers within `deadline`: the node can still be given orders.
    pub async fn is_alive(&self, deadline: Duration) -> bool {
        tokio::time::timeout(deadline, self.supervisor.send(Ping)).await.is_ok_and(|answer| answer.is_ok())
    }

    pub fn dead_letters(&self) -> &DeadLetters {
        &self.dead_letters
    }

    pub fn events(&self) -> &EventLog {
        &self.events
    }

    pub fn counted(&self) -> Vec<ChildCounters> {
        self.children.load().to_vec()
    }

    /// Starts one more child, in a group of its own. Returns `None` if its path is taken or the node is stopping.
    pub async fn add_child<A: Actor>(
        &self,
        group: String,
        spec: impl FnOnce() -> ChildSpec<A> + Send + 'static,
    ) -> Option<ChildRef<A>> {
        let dead_letters = self.dead_letters.clone();
        let build = Box::new(move || Child::new(spec(), dead_letters));
        let slot = self.supervisor.send(AddChild { group, build }).await.ok()??;
        Some(ChildRef { slot, actor: PhantomData })
    }

    /// Stops a child of [`Node::add_child`] within its timeout, and frees its path. An unknown path is ignored.
    pub async fn remove_child(&self, path: String) {
        self.supervisor.send(RemoveChild { path }).await.ok();
    }

    /// Returns a snapshot of every child, or `None` if the supervisor is gone.
    pub async fn inspect(&self) -> Option<NodeView> {
        self.supervisor.send(Look).await.ok()
    }

    pub async fn order(&self, path: &str, order: SupervisorOrder) -> Result<(), NoSuchActor> {
        let gone = NoSuchActor { path: path.to_owned() };
        self.supervisor.send(Give { path: path.to_owned(), order }).await.unwrap_or(Err(gone))
    }

    /// Gives an order and records it as an event.
    pub async fn order_by(&self, path: &str, order: SupervisorOrder, who: &str, why: &str) -> Result<(), NoSuchActor> {
        self.order(path, order).await?;
        self.events.note(order.into(), path, who, why);
        Ok(())
    }

    /// Watch the messages of one actor, at most `rate` a second, until the receiver is dropped. A newer tap ends this
    /// one.
    pub fn tap(&self, path: &str, rate: u32) -> Result<mpsc::Receiver<TappedMessage>, NoSuchActor> {
        let child = self.counted().into_iter().find(|child| child.path == path);
        let child = child.ok_or_else(|| NoSuchActor { path: path.to_owned() })?;
        let (tap, receiver) = Tap::new(rate);
        child.stats.tap.store(Some(Arc::new(tap)));
        Ok(receiver)
    }

    /// Stops all children, last started first, each within its timeout. Returns the paths of those that were cut off.
    pub async fn shutdown(&self) -> Vec<String> {
        self.supervisor.send(Shutdown).await.unwrap_or_default()
    }
}
