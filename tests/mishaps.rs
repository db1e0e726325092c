//! What happens to a single shop in its third year: a wrong date, a lost password, a lost computer.

mod clocks;
mod computer;
mod lost_computer;
