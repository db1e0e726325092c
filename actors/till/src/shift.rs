//! Who works at the till, and what their shift counts.

pub(crate) mod business_day;
pub(crate) mod drawer;
pub(crate) mod fiscal_operation;
pub(crate) mod hold;
pub(crate) mod licence;
pub(crate) mod operations;
pub(crate) mod salvaged;
pub(crate) mod staff;
