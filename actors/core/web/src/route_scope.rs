//! Decides which routes are open to visitors who are bound to stores.

use domain::ids::StoreId;

use crate::body_limits::BodyLimits;
use crate::rights::StoreScope;

/// The store server from which a head office's site has taken a route.
#[derive(Clone, Debug)]
pub(crate) struct StoreOrigin {
    pub(crate) store: StoreId,
    pub(crate) limits: BodyLimits,
}

/// Says which visitors who are bound to stores may use a route (WB-5).
#[derive(Clone, Debug)]
pub(crate) enum RouteScope {
    /// None of them may use it.
    WholeChain,
    AnyStore,
    OneStore(StoreId),
}

impl RouteScope {
    pub(crate) fn of(is_for_stores: bool, origin: Option<&StoreOrigin>) -> RouteScope {
        match origin {
            Some(origin) => RouteScope::OneStore(origin.store.clone()),
            None if is_for_stores => RouteScope::AnyStore,
            None => RouteScope::WholeChain,
        }
    }

    pub(crate) fn admits(&self, stores: &StoreScope) -> bool {
        match self {
            RouteScope::WholeChain => stores.is_all(),
            RouteScope::AnyStore => true,
            RouteScope::OneStore(store) => stores.has(store.as_str()),
        }
    }
}
