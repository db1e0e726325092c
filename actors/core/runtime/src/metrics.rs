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

/// Every actor has one value of this metric.
struct ActorMetric {
    name: &'static str,
    help: &'static str,
    read: fn(&ActorCounts) -> u64,
}

const GAUGES: [ActorMetric; 5] = [
    ActorMetric {
        name: "actor_mailbox_oldest_age_seconds",
        help: "How long the oldest message has waited",
        read: |counts| counts.oldest_age().as_secs(),
    },
    ActorMetric {
        name: "actor_up",
        help: "1 if the actor takes messages",
        read: |counts| u64::from(counts.status().takes_messages()),
    },
    ActorMetric {
        name: "actor_mailbox_depth",
        help: "Messages waiting",
        read: |counts| u64::try_from(counts.depth()).unwrap_or(u64::MAX),
    },
    ActorMetric {
        name: "actor_mailbox_oldest_age_milliseconds",
        help: "How long the oldest message has waited",
        read: |counts| u64::try_from(counts.oldest_age().as_millis()).unwrap_or(u64::MAX),
    },
    ActorMetric {
        name: "actor_generation",
        help: "Number of the object that lives now",
        read: |counts| counts.generation,
    },
];

const COUNTERS: [ActorMetric; 5] = [
    ActorMetric {
        name: "actor_messages_accepted",
        help: "Messages taken into the mailbox",
        read: |counts| counts.accepted,
    },
    ActorMetric {
        name: "actor_messages_handled",
        help: "Messages handled to their end",
        read: |counts| counts.handled,
    },
    ActorMetric {
        name: "actor_messages_refused",
        help: "Messages that found no room or nobody",
        read: |counts| counts.refused,
    },
    ActorMetric { name: "actor_restarts", help: "Restarts, ordered ones included", read: |counts| counts.restarts },
    ActorMetric {
        name: "actor_panics",
        help: "Panics in handlers, tasks, starting and stopping",
        read: |counts| counts.panics,
    },
];

impl Collector for NodeMetrics {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        let NodeMetrics(node) = self;
        let children = node.counted();
        let exported = &children[..children.len().min(ACTORS_SHOWN_MAX)];
        let is_degraded = node.is_degraded() || node.concerns().current().contains_key(&Concern::StorageFailed);

        let node_gauges = [
            ("node_uptime_seconds", "Time since the node started", node.uptime().as_secs()),
            ("node_degraded", "1 while a group of actors is down or nothing can be stored", u64::from(is_degraded)),
            ("node_ready", "1 if the node may be given work", u64::from(node.is_ready())),
            ("actors", "Actors of the tree", children.len() as u64),
            ("actors_shown", "Actors that have metrics here", exported.len() as u64),
        ];
        for (name, help, value) in node_gauges {
            encode_single(&mut encoder, name, help, &ConstGauge::new(value))?;
        }
        let dead_letters = ConstCounter::new(node.dead_letters().total());
        encode_single(&mut encoder, "dead_letters", "Messages not delivered", &dead_letters)?;

        for ActorMetric { name, help, read } in GAUGES {
            encode_per_actor(&mut encoder, name, help, exported, |counts| ConstGauge::new(read(counts)))?;
        }
        for ActorMetric { name, help, read } in COUNTERS {
            encode_per_actor(&mut encoder, name, help, exported, |counts| ConstCounter::new(read(counts)))?;
        }
        Ok(())
    }
}

fn encode_single(encoder: &mut DescriptorEncoder, name: &str, help: &str, metric: &impl EncodeMetric) -> fmt::Result {
    metric.encode(encoder.encode_descriptor(name, help, None, metric.metric_type())?)
}

fn encode_per_actor<Metric: EncodeMetric>(
    encoder: &mut DescriptorEncoder,
    name: &str,
    help: &str,
    children: &[ChildCounters],
    metric: impl Fn(&ActorCounts) -> Metric,
) -> fmt::Result {
    let Some(first) = children.first() else { return Ok(()) };
    let kind = metric(&first.stats.counts()).metric_type();
    let mut family = encoder.encode_descriptor(name, help, None, kind)?;
    for child in children {
        let labels = [("actor", child.path.as_str()), ("kind", child.kind)];
        metric(&child.stats.counts()).encode(family.encode_family(&labels)?)?;
    }
    Ok(())
}
