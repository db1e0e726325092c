//! States of a parked receipt.

/// Available to any till.
pub(crate) const PARKED: &str = "parked";
/// Taken by a till that has not reported the recall yet.
pub(crate) const TAKEN: &str = "taken";
pub(crate) const RECALLED: &str = "recalled";
