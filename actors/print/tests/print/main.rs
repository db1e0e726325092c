//! The print server in a real restaurant, with emulated printers.

mod cuts;
mod printers;
