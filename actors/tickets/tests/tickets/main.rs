//! OpenShow through real nodes, databases, links and emulated devices.

mod evening;
mod gates;
mod invariants;
mod pages;
mod plans;
mod refunds;
mod restores;
mod sales;
