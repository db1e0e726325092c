//! The shop's pages: those for buyers, for its staff, and the waiting lists.

pub(crate) mod shop_office;
mod storefront;
mod waiting;
