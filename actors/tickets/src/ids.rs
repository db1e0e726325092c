//! The ids by which codes, seats and requests name sessions and tickets.

/// Sessions are numbered from 1.
pub type SessionId = u32;

/// An id is random and never printed: people use the number.
pub type TicketId = u64;

/// A show keeps its id when it is renamed. It is 0 until the show is saved.
pub type ShowId = u32;
