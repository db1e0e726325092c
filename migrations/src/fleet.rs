//! The reports, events, orders and alarms of nodes.

pub(crate) mod m20261226_fleet;

pub mod alarm;
pub mod alarm_limit;
pub mod alarm_silence;
pub mod node_event;
pub mod node_order;
pub mod node_report;
