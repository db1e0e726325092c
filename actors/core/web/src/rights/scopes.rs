//! The stores and the rights to which the role of one user or token is narrowed.

use std::fmt;
use std::sync::Arc;

use domain::ids::StoreId;
use serde::Deserialize;

use super::{Right, Role};

/// The stores in which a visitor's rights hold. An empty list, the default, is the whole chain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct StoreScope(pub Vec<StoreId>);

impl StoreScope {
    pub fn is_all(&self) -> bool {
        self.0.is_empty()
    }

    pub fn has(&self, code: &str) -> bool {
        self.is_all() || self.0.iter().any(|store| store.as_str() == code)
    }

    /// The codes to filter by; `None` for the whole chain.
    pub fn only(&self) -> Option<Vec<&str>> {
        (!self.is_all()).then(|| self.0.iter().map(StoreId::as_str).collect())
    }

    /// Whether all of `others` are among these. An empty `others` is the whole chain too.
    pub fn cover(&self, others: &[StoreId]) -> bool {
        self.is_all() || (!others.is_empty() && others.iter().all(|store| self.0.contains(store)))
    }
}

impl fmt::Display for StoreScope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.only().map_or_else(|| "all stores".to_owned(), |codes| codes.join(", ")))
    }
}

/// The rights to which a role is narrowed for one user or token. The default narrows nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RightScopes {
    ids: Option<Arc<[String]>>,
    ceiling: Option<Role>,
}

impl RightScopes {
    /// Allows only the rights with these ids, and their parts. An id that no feature declares allows nothing.
    pub fn only<'a>(ids: impl IntoIterator<Item = &'a str>) -> RightScopes {
        RightScopes { ids: Some(ids.into_iter().map(str::to_owned).collect()), ceiling: None }
    }

    /// Sets a role whose rights are the most that these scopes allow.
    #[must_use]
    pub fn with_ceiling(self, role: Role) -> RightScopes {
        RightScopes { ceiling: Some(role), ..self }
    }

    pub fn has(&self, right: Right) -> bool {
        let is_listed = self.ids.as_ref().is_none_or(|ids| ids.iter().any(|id| right.is_granted_by(id)));
        is_listed && self.ceiling.is_none_or(|role| role.may(right))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rights::{OperateNode, RIGHTS, ViewSales};

    fn allowed(scopes: RightScopes) -> Vec<Right> {
        RIGHTS.iter().copied().filter(|right| scopes.has(*right)).collect()
    }

    #[test]
    fn scopes_allow_only_what_they_name_exactly_and_their_ceiling_has() {
        assert_eq!(allowed(RightScopes::default()), RIGHTS);
        assert!(allowed(RightScopes::only([])).is_empty());
        assert!(allowed(RightScopes::only(["", "View", "viewsales"])).is_empty());
        let narrowed = RightScopes::only(["OperateNode", "OfLaterRelease", "ViewSales"]);
        assert_eq!(allowed(narrowed.clone()), [ViewSales, OperateNode]);
        assert_eq!(allowed(narrowed.with_ceiling(Role::StoreAdmin)), [ViewSales]);
    }
}
