//! The state of a move from another till, and its files.

pub(crate) mod m20270110_move_in;
