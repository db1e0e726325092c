//! Roles and rights. A feature declares its rights with [`declare_rights!`](crate::declare_rights), each with the roles
//! that have it; whatever is not declared is denied.

mod registry;
mod scopes;
mod shared;

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

pub use self::registry::RightRegistry;
pub use self::scopes::{RightScopes, StoreScope};
pub use self::shared::*;
use crate::texts::{Language, Localizer, Texts};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    HqAnalyst,
    HqAdmin,
    Operator,
    StoreAdmin,
    /// A web shop or an app: customers pay there.
    Shop,
    /// Waiters, cooks and ushers. At a store, the people of the tills have this role.
    Waiter,
    /// Receives, counts and moves goods, and sees no costs.
    Storekeeper,
}

impl Role {
    pub const ALL: [Role; 7] =
        [Role::HqAnalyst, Role::HqAdmin, Role::Operator, Role::StoreAdmin, Role::Shop, Role::Waiter, Role::Storekeeper];

    /// The head office's administrator has every right, and any other role has those that name it.
    pub fn may(self, right: Right) -> bool {
        self == Role::HqAdmin || right.spec.roles.contains(&self)
    }

    pub fn as_str(self) -> &'static str {
        domain::word::word_of(&self)
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "\"{text}\" is not a role: hq_analyst, hq_admin, operator, store_admin, shop, waiter or storekeeper is expected"
)]
pub struct NotRole {
    text: String,
}

impl FromStr for Role {
    type Err = NotRole;
    fn from_str(text: &str) -> Result<Role, NotRole> {
        Role::ALL.into_iter().find(|role| role.as_str() == text).ok_or_else(|| NotRole { text: text.to_owned() })
    }
}

/// The declaration of a right.
pub struct RightSpec {
    /// Users and tokens store this name, so it never changes.
    pub id: &'static str,
    /// Pages list the rights of all features in the order of this number.
    pub position: u16,
    /// These roles have the right, besides [`Role::HqAdmin`].
    pub roles: &'static [Role],
    /// Each of these wider rights includes this one. So a right can be split, and the users and tokens that were
    /// narrowed to it lose nothing.
    pub part_of: &'static [&'static str],
    /// These texts name the right under the key `right-ID`.
    pub texts: fn() -> &'static Texts,
}

/// A permission to use pages and routes. Two rights are the same if their ids are.
#[derive(Clone, Copy)]
pub struct Right {
    spec: &'static RightSpec,
}

impl Right {
    pub const fn new(spec: &'static RightSpec) -> Right {
        Right { spec }
    }

    /// Returns the stored name, such as "ViewSales".
    pub fn id(self) -> &'static str {
        self.spec.id
    }

    /// Tells whether a list of rights that has `id` grants this right.
    pub fn is_granted_by(self, id: &str) -> bool {
        id == self.id() || self.spec.part_of.contains(&id)
    }

    /// Returns the name for people, in the language of `l10n`.
    pub fn label(self, l10n: &Localizer) -> String {
        let texts = (self.spec.texts)();
        Localizer::new(texts, l10n.language()).tr(&format!("right-{}", self.id()))
    }
}

impl PartialEq for Right {
    fn eq(&self, other: &Right) -> bool {
        self.id() == other.id()
    }
}

impl Eq for Right {}

impl fmt::Debug for Right {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.id())
    }
}

impl fmt::Display for Right {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.label(&Localizer::of_kit(Language::En)))
    }
}

/// A right as a type, so that a handler's signature says what it needs.
pub trait RequiredRight: 'static {
    const RIGHT: Right;
}

/// Declares the rights of a crate, and `RIGHTS`, which lists them. [`RightSpec`] explains the fields. The texts come
/// from the crate's `locales/*/rights.ftl`.
///
/// Like a unit struct, each name is both a value, as in `page.may(ViewSales)`, and a type, as in `Page<ViewSales, _>`.
#[macro_export]
macro_rules! declare_rights {
    ($(
        $(#[$about:meta])*
        $name:ident { position: $position:literal, roles: [$($role:ident),*] $(, part_of: [$($wider:ident),+])? },
    )+) => {
        static TEXTS: std::sync::LazyLock<$crate::texts::Texts> = $crate::locales!("rights.ftl");

        pub const RIGHTS: &[$crate::rights::Right] = &[$($name),+];

        $(
            $(#[$about])*
            #[allow(non_upper_case_globals, reason = "the value shares the name of its type")]
            pub const $name: $crate::rights::Right = $crate::rights::Right::new(&$crate::rights::RightSpec {
                id: stringify!($name),
                position: $position,
                roles: &[$($crate::rights::Role::$role),*],
                part_of: &[$($(stringify!($wider)),+)?],
                texts: || &*TEXTS,
            });

            $(#[$about])*
            #[derive(Clone, Copy, Debug)]
            pub enum $name {}

            impl $crate::rights::RequiredRight for $name {
                const RIGHT: $crate::rights::Right = $name;
            }
        )+
    };
}
