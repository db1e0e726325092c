//! OpenService through real nodes, databases, links and emulated printers.

mod browser;
mod cafe;
mod checks;
mod cuts;
mod days;
mod evening;
mod invariants;
mod killed;
mod line;
mod orders;
mod pages;
mod paper;
mod printers;
mod screens;
mod visitor;
