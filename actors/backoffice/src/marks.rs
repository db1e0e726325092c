//! States of a marked unit, as stored.

pub(crate) const SOLD: &str = "sold";
pub(crate) const RETURNED: &str = "returned";
