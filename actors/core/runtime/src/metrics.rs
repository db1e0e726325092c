//! OpenMetrics text: one registry per node; the actors' counters are read at the moment of the scrape.
//!
//! The label values are the paths and kinds of the tree, which is fixed at the start, so their number is bounded.

use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric};
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::Registry;

use crate::concerns::Concern;
use crate::node::{ChildCounters, Node};
use crate::stats::ActorCounts;

/// A tree with more children is shown in part: a scrape must stay small. Compare `actors` with `actors_shown` to see
/// it.
const ACTORS_SHOWN_MAX: usize = 500;

/// The metrics of the node and its actors, with the prefix `openstore`.
pub fn registry(node: &Node) -> Registry {
    let mut registry = Registry::with_prefix("openstore");
    registry.register_collector(Box::new(NodeMetrics(node.clone())));
    registry
}

#[derive(Debug)]
struct NodeMetrics(Node);

type ReadCounter = fn(&ActorCounts) -> u64;

const GAUGES: [(&str, &str, ReadCounter); 5] = [
    ("actor_mailbox_oldest_age_seconds", "How long the oldest message has waited", |counts| {
        counts.oldest_age().as_secs()
    }),
    ("actor_up", "1 if the actor takes messages", |counts| u64::from(counts.status().takes_messages())),
    ("actor_mailbox_depth", "Messages waiting", |counts| u64::try_from(counts.depth()).unwrap_or(u64::MAX)),
    ("actor_mailbox_oldest_age_milliseconds", "How long the oldest message has waited", |counts| {
        u64::try_from(counts.oldest_age().as_millis()).unwrap_or(u64::MAX)
    }),
    ("actor_generation", "Number of the object that lives now", |counts| counts.generation),
];

const COUNTERS: [(&str, &str, ReadCounter); 5] = [
    ("actor_messages_accepted", "Messages taken into the mailbox", |counts| counts.accepted),
    ("actor_messages_handled", "Messages handled to their end", |counts| counts.handled),
    ("actor_messages_refused", "Messages that found no room or nobody", |counts| counts.refused),
    ("actor_restarts", "Restarts, ordered ones included", |counts| counts.restarts),
    ("actor_panics", "Panics in handlers, tasks, starting and stopping", |counts| counts.panics),
];

impl Collector for NodeMetrics {
    fn encode(&self, mut encoder: DescriptorEncoder) -> Result<(), fmt::Error> {
        let node = &self.0;
        let shown = &node.counted()[..node.counted().len().min(ACTORS_SHOWN_MAX)];
        let whole = |count: usize| u64::try_from(count).unwrap_or(u64::MAX);
        let of_node = [
            ("node_uptime_seconds", "Time since the node started", node.uptime().as_secs()),
            (
                "node_degraded",
                "1 while a group of actors is down or nothing can be stored",
                u64::from(node.is_degraded() || node.concerns().current().contains_key(&Concern::StorageFailed)),
            ),
            ("node_ready", "1 if the node may be given work", u64::from(node.is_ready())),
            ("actors", "Actors of the tree", whole(node.counted().len())),
            ("actors_shown", "Actors that have metrics here", whole(shown.len())),
        ];
        for (name, help, value) in of_node {
            one(&mut encoder, name, help, &ConstGauge::new(value))?;
        }
        one(&mut encoder, "dead_letters", "Messages not delivered", &ConstCounter::new(node.dead_letters().total()))?;
        for (name, help, read) in GAUGES {
            each(&mut encoder, name, help, shown, |counts| ConstGauge::new(read(counts)))?;
        }
        for (name, help, read) in COUNTERS {
            each(&mut encoder, name, help, shown, |counts| ConstCounter::new(read(counts)))?;
        }
        Ok(())
    }
}

fn one(encoder: &mut DescriptorEncoder, name: &str, help: &str, metric: &impl EncodeMetric) -> Result<(), fmt::Error> {
    metric.encode(encoder.encode_descriptor(name, help, None, metric.metric_type())?)
}

fn each<Metric: EncodeMetric>(
    encoder: &mut DescriptorEncoder,
    name: &str,
    help: &str,
    children: &[ChildCounters],
    metric: impl Fn(&ActorCounts) -> Metric,
) -> Result<(), fmt::Error> {
    let Some(first) = children.first() else { return Ok(()) };
    let kind = metric(&first.stats.counts()).metric_type();
    let mut family = encoder.encode_descriptor(name, help, None, kind)?;
    for child in children {
        let labels = [("actor", child.path.as_str()), ("kind", child.kind)];
        metric(&child.stats.counts()).encode(family.encode_family(&labels)?)?;
    }
    Ok(())
}
