//! The list of the rights that a node knows, for showing and granting them. The guard does not need it.

use std::sync::Arc;

use super::{KeepOwnAccount, Right, Role, shared};

/// It has each right once, in the order of their positions. The default has the shared rights.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RightRegistry {
    rights: Arc<[Right]>,
}

impl Default for RightRegistry {
    fn default() -> RightRegistry {
        RightRegistry { rights: Arc::default() }.with(shared::RIGHTS.to_vec())
    }
}

impl RightRegistry {
    /// Returns a registry that also has `rights`.
    #[must_use]
    pub fn with(&self, mut rights: Vec<Right>) -> RightRegistry {
        rights.extend(self.iter());
        rights.sort_by_key(|right| (right.spec.position, right.id()));
        rights.dedup();
        RightRegistry { rights: rights.into() }
    }

    pub fn iter(&self) -> impl Iterator<Item = Right> {
        self.rights.iter().copied()
    }

    pub fn find(&self, id: &str) -> Option<Right> {
        self.iter().find(|right| right.id() == id)
    }

    /// Returns the rights that `role` has. A role with only some of them lists those of its job first, and the user's
    /// own account last.
    pub fn of_role(&self, role: Role) -> impl Iterator<Item = Right> + use<> {
        let mut rights: Vec<Right> = self.iter().filter(|right| role.may(*right)).collect();
        if role != Role::HqAdmin {
            rights.sort_by_key(|right| *right == KeepOwnAccount);
        }
        rights.into_iter()
    }
}
