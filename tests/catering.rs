//! OpenService through real nodes, databases, links and emulated printers.

pub(crate) mod browser;
pub(crate) mod cafe;
mod checks;
mod cuts;
mod days;
mod earlier_tills;
mod evening;
mod invariants;
mod killed;
mod late_parts;
pub(crate) mod line;
mod orders;
mod pages;
mod paper;
mod printers;
mod restores;
mod screens;
pub(crate) mod visitor;
