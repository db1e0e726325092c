//! The state of the nodes below as metrics. No label names a node, so their number does not grow with the chain.

use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::Registry;
use strum::VariantArray;
use web::site::Site;

use crate::view::{FaultKind, FleetNow, NodeContact, NodeNow};
use crate::{Fleet, now_ms};

struct Metrics {
    fleet: Fleet,
}

impl fmt::Debug for Metrics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Metrics")
    }
}

/// Adds nothing if the node runs without the feature.
pub fn register_metrics(site: &Site, registry: &mut Registry) {
    if let Some(fleet) = site.app_state::<Fleet>() {
        registry.register_collector(Box::new(Metrics { fleet: fleet.clone() }));
    }
}

fn encode_gauges(
    encoder: &mut DescriptorEncoder,
    name: &str,
    help: &str,
    label: &str,
    values: &[(&str, usize)],
) -> fmt::Result {
    let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
    for (key, value) in values {
        ConstGauge::new(*value as u64).encode(family.encode_family(&[(label, *key)])?)?;
    }
    Ok(())
}

fn count_by_contact(now: &FleetNow, is_counted: fn(&NodeNow) -> bool) -> [(&'static str, usize); 3] {
    let count = |contact| now.nodes().iter().filter(|node| is_counted(node) && node.contact == contact).count();
    [
        ("online", count(NodeContact::Online)),
        ("offline", count(NodeContact::Offline)),
        ("unknown", count(NodeContact::Unknown)),
    ]
}

impl Collector for Metrics {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        let now = self.fleet.now();
        encode_gauges(&mut encoder, "stores", "Store servers", "contact", &count_by_contact(&now, NodeNow::is_store))?;
        encode_gauges(&mut encoder, "tills", "Tills", "contact", &count_by_contact(&now, NodeNow::is_till))?;

        let mut troubles = Vec::with_capacity(FaultKind::VARIANTS.len());
        let mut alarms = Vec::with_capacity(FaultKind::VARIANTS.len());
        for &kind in FaultKind::VARIANTS {
            let faults = now.nodes().iter().flat_map(|node| &node.troubles);
            troubles.push((kind.name(), faults.filter(|fault| fault.kind == kind).count()));
            let unsilenced = now.alarms().iter().filter(|alarm| alarm.silenced_until_ms.is_none());
            alarms.push((kind.name(), unsilenced.filter(|alarm| alarm.kind == kind).count()));
        }
        encode_gauges(&mut encoder, "troubles", "Nodes with this trouble, however short", "kind", &troubles)?;
        encode_gauges(&mut encoder, "alarms", "Alarms that are not silenced", "kind", &alarms)?;

        let unsent: u64 = now.nodes().iter().filter_map(|node| node.report.as_ref()).map(|report| report.unsent).sum();
        let age_s = u64::try_from((now_ms() - now.at_ms) / 1_000).unwrap_or_default();
        for (name, help, value) in [
            ("documents_unsent", "Documents that nodes last reported as not yet delivered", unsent),
            ("fleet_view_age_seconds", "Age of the view from which the other gauges of nodes come", age_s),
        ] {
            ConstGauge::new(value).encode(encoder.encode_descriptor(name, help, None, MetricType::Gauge)?)?;
        }
        Ok(())
    }
}
