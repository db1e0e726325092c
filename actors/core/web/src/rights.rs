//! Roles, what each may do, and in which stores. One table; everything that is not in it is denied.

use std::fmt;
use std::str::FromStr;

use domain::ids::StoreId;
use serde::{Deserialize, Serialize};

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
}

impl Role {
    pub const ALL: [Role; 6] =
        [Role::HqAnalyst, Role::HqAdmin, Role::Operator, Role::StoreAdmin, Role::Shop, Role::Waiter];

    pub fn rights(self) -> &'static [Right] {
        match self {
            Role::HqAnalyst => &[
                Right::ViewOverview,
                Right::ViewSales,
                Right::ViewStores,
                Right::ViewCatalogue,
                Right::ViewAccounts,
                Right::ViewStock,
                Right::KeepOwnAccount,
            ],
            Role::HqAdmin => EVERY_RIGHT,
            Role::Operator => &[
                Right::ViewOverview,
                Right::ViewStores,
                Right::OperateScales,
                Right::OperateTills,
                Right::OperateNode,
                Right::KeepOwnAccount,
            ],
            Role::StoreAdmin => &[
                Right::ViewOverview,
                Right::ViewSales,
                Right::ViewStores,
                Right::ViewCatalogue,
                Right::ChangePeople,
                Right::OperateScales,
                Right::CloseDays,
                Right::FreeSeats,
                Right::OperateExchange,
                Right::ServeGuests,
                Right::SetUpRestaurant,
                Right::AdmitGuests,
                Right::ManageTickets,
                Right::ViewStock,
                Right::KeepStock,
                Right::OperateTills,
                Right::MailReceipts,
                Right::ManageUsers,
                Right::KeepOwnAccount,
            ],
            Role::Shop => &[Right::ViewAccounts, Right::UseAccounts],
            Role::Waiter => &[Right::ServeGuests, Right::AdmitGuests],
        }
    }

    pub fn may(self, right: Right) -> bool {
        self.rights().contains(&right)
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
#[error("\"{text}\" is not a role: hq_analyst, hq_admin, operator, store_admin, shop or waiter is expected")]
pub struct NotRole {
    text: String,
}

impl FromStr for Role {
    type Err = NotRole;
    fn from_str(text: &str) -> Result<Role, NotRole> {
        Role::ALL.into_iter().find(|role| role.as_str() == text).ok_or_else(|| NotRole { text: text.to_owned() })
    }
}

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
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RightScopes {
    denied: u64,
}

impl RightScopes {
    /// Only the rights with these ids.
    pub fn only<'a>(ids: impl IntoIterator<Item = &'a str>) -> RightScopes {
        let allowed = ids.into_iter().filter_map(|id| EVERY_RIGHT.iter().find(|right| right.id() == id));
        RightScopes { denied: !allowed.fold(0, |bits, right| bits | 1 << *right as u32) }
    }

    pub fn has(self, right: Right) -> bool {
        self.denied & 1 << right as u32 == 0
    }
}

/// A right as a type, so that a handler's signature says what it needs.
pub trait RequiredRight: 'static {
    const RIGHT: Right;
}

/// The table of rights: each with what a refusal calls it.
macro_rules! rights {
    ($($(#[$about:meta])* $name:ident: $called:literal,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum Right {
            $($(#[$about])* $name,)*
        }

        const EVERY_RIGHT: &[Right] = &[$(Right::$name),*];

        impl Right {
            /// As it is stored: "ViewSales".
            pub fn id(self) -> &'static str {
                match self { $(Right::$name => stringify!($name),)* }
            }

            /// In the visitor's language.
            pub fn label(self, l10n: &crate::texts::Localizer) -> String {
                l10n.tr_with("right-name", [("id", self.id().into()), ("right", self.to_string().into())])
            }
        }

        impl fmt::Display for Right {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(match self {
                    $(Right::$name => $called,)*
                })
            }
        }

        $(
            #[derive(Clone, Copy, Debug)]
            pub struct $name;

            impl RequiredRight for $name {
                const RIGHT: Right = Right::$name;
            }
        )*
    };
}

rights! {
    ViewOverview: "view the overview",
    ViewSales: "view sales",
    ViewStores: "view stores and tills",
    ViewCatalogue: "view the catalogue",
    ChangeCatalogue: "change the catalogue",
    ChangePeople: "change people",
    ViewAccounts: "view accounts",
    /// Edit customers and correct balances.
    ChangeAccounts: "change accounts",
    /// Pay from accounts and top them up.
    UseAccounts: "pay with accounts",
    /// Load, compare and empty scales; print labels.
    OperateScales: "operate scales",
    /// Close a store's business days.
    CloseDays: "close business days",
    /// Install a licence and release the seats of machines.
    ManageLicence: "manage the licence",
    /// Release the seat of a dead machine at its own store.
    FreeSeats: "free licensed seats",
    /// See what was exchanged with other back-offices, which includes sales, and send it again.
    OperateExchange: "operate the exchange",
    /// Take orders, work a kitchen screen, keep the stop list, and decide about unprinted tickets.
    ServeGuests: "serve guests",
    /// Change the menu, tables, printers and routes.
    SetUpRestaurant: "set up the restaurant",
    /// Scan tickets at a gate.
    AdmitGuests: "admit guests",
    /// Change halls, sessions, ticket prices and gates; block and allot seats.
    ManageTickets: "manage tickets",
    /// Stock with its cost, documents and margins.
    ViewStock: "view stock",
    /// Write, post and reverse stock documents.
    KeepStock: "keep stock",
    /// Change suppliers, recipes and margin rules; close periods.
    ManageStock: "manage stock",
    /// Send orders to tills; acknowledge and silence alarms.
    OperateTills: "operate tills",
    /// To any address, in the chain's name.
    MailReceipts: "mail receipts",
    /// Only users and tokens whose rights and stores are among the visitor's own.
    ManageUsers: "manage users",
    /// Change one's own password and second factor.
    KeepOwnAccount: "keep own account",
    OperateNode: "operate the node",
    /// Change the business, its taxes and its receipts; add, rename and close stores.
    ManageBusiness: "manage the business",
}
