//! OpenShow through real nodes, databases, links and emulated devices.

mod evening;
mod gates;
pub(crate) mod house;
mod invariants;
mod pages;
mod plans;
mod refunds;
mod restores;
mod rush;
mod sales;
