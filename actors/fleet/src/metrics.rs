//! The state of the nodes below as metrics. No label names a node, so their number does not grow with the chain.

use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::Registry;
use strum::VariantArray;
use web::site::Site;

use crate::view::{FaultKind, NodeContact, NodeNow};
use crate::{Fleet, now_ms};

struct Metrics(Fleet);

impl fmt::Debug for Metrics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Metrics")
    }
}

/// Adds nothing if the node runs without the feature.
pub fn register_metrics(site: &Site, registry: &mut Registry) {
    if let Some(fleet) = site.app_state::<Fleet>() {
        registry.register_collector(Box::new(Metrics(fleet.clone())));
    }
}

fn gauges(
    encoder: &mut DescriptorEncoder,
    name: &str,
    help: &str,
    label: &str,
    values: &[(&str, usize)],
) -> fmt::Result {
    let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
    values
        .iter()
        .try_for_each(|(key, value)| ConstGauge::new(*value as u64).encode(family.encode_family(&[(label, *key)])?))
}

impl Collector for Metrics {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        let now = self.0.now();
        let contacts =
            [("online", NodeContact::Online), ("offline", NodeContact::Offline), ("unknown", NodeContact::Unknown)];
        let by_contact = |is: fn(&NodeNow) -> bool| {
            contacts.map(|(name, contact)| {
                (name, now.nodes().iter().filter(|node| is(node) && node.contact == contact).count())
            })
        };
        gauges(&mut encoder, "stores", "Store servers", "contact", &by_contact(NodeNow::is_store))?;
        gauges(&mut encoder, "tills", "Tills", "contact", &by_contact(NodeNow::is_till))?;
        let by_kind = |count: &dyn Fn(FaultKind) -> usize| {
            FaultKind::VARIANTS.iter().map(|kind| (kind.name(), count(*kind))).collect::<Vec<_>>()
        };
        let troubles = by_kind(&|kind| {
            now.nodes().iter().flat_map(|node| &node.troubles).filter(|fault| fault.kind == kind).count()
        });
        gauges(&mut encoder, "troubles", "Nodes with this trouble, however short", "kind", &troubles)?;
        let alarms = by_kind(&|kind| {
            now.alarms().iter().filter(|alarm| alarm.kind == kind && alarm.silenced_until_ms.is_none()).count()
        });
        gauges(&mut encoder, "alarms", "Alarms that are not silenced", "kind", &alarms)?;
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
