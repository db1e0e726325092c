//! The names of rights for the features that do not declare their own yet.

#![allow(unreachable_pub, reason = "the macro makes its list public")]

use super::RightSpec;
use super::shared::*;

crate::declare_rights! {
    ViewOverview { position: 10, roles: [HqAnalyst, Operator, StoreAdmin] },
    /// Close a store's business days.
    CloseDays { position: 110, roles: [StoreAdmin] },
    /// Change the business, its taxes and its receipts; add, rename and close stores.
    ManageBusiness { position: 270, roles: [] },
    /// See what was exchanged with other back-offices, which includes sales, and send it again.
    OperateExchange { position: 140, roles: [StoreAdmin] },
    /// Install a licence and release the seats of machines.
    ManageLicence { position: 120, roles: [] },
    /// Release the seat of a dead machine at its own store.
    FreeSeats { position: 130, roles: [StoreAdmin] },
    /// Edit customers and correct balances.
    ChangeAccounts { position: 80, roles: [] },
    /// Pay from accounts and top them up.
    UseAccounts { position: 90, roles: [Shop] },
    /// Mail a receipt to any address, in the chain's name.
    MailReceipts { position: 230, roles: [StoreAdmin] },
    /// Load, compare and empty scales; print labels.
    OperateScales { position: 100, roles: [Operator, StoreAdmin] },
    /// See stock with its cost, documents and margins.
    ViewStock { position: 190, roles: [HqAnalyst, StoreAdmin] },
    /// Write, post and reverse stock documents.
    KeepStock { position: 200, roles: [StoreAdmin] },
    /// Change suppliers, recipes and margin rules; close periods.
    ManageStock { position: 210, roles: [] },
    /// Scan tickets at a gate.
    AdmitGuests { position: 170, roles: [StoreAdmin, Waiter] },
    /// Change halls, sessions, ticket prices and gates; block and allot seats.
    ManageTickets { position: 180, roles: [StoreAdmin] },
}

#[derive(Clone, Copy)]
pub enum Right {
    Declared(&'static RightSpec),
    ViewOverview,
    ViewSales,
    ViewStores,
    ViewCatalogue,
    ChangeCatalogue,
    ChangePeople,
    ViewAccounts,
    ChangeAccounts,
    UseAccounts,
    OperateScales,
    CloseDays,
    ManageLicence,
    FreeSeats,
    OperateExchange,
    ServeGuests,
    SetUpRestaurant,
    AdmitGuests,
    ManageTickets,
    ViewStock,
    KeepStock,
    ManageStock,
    OperateTills,
    MailReceipts,
    ManageUsers,
    KeepOwnAccount,
    OperateNode,
    ManageBusiness,
}

impl Right {
    pub const fn new(spec: &'static RightSpec) -> Right {
        Right::Declared(spec)
    }

    pub(super) fn spec(self) -> &'static RightSpec {
        match self {
            Right::Declared(spec) => spec,
            Right::ViewOverview => ViewOverview.spec(),
            Right::ViewSales => ViewSales.spec(),
            Right::ViewStores => ViewStores.spec(),
            Right::ViewCatalogue => ViewCatalogue.spec(),
            Right::ChangeCatalogue => ChangeCatalogue.spec(),
            Right::ChangePeople => ChangePeople.spec(),
            Right::ViewAccounts => ViewAccounts.spec(),
            Right::ChangeAccounts => ChangeAccounts.spec(),
            Right::UseAccounts => UseAccounts.spec(),
            Right::OperateScales => OperateScales.spec(),
            Right::CloseDays => CloseDays.spec(),
            Right::ManageLicence => ManageLicence.spec(),
            Right::FreeSeats => FreeSeats.spec(),
            Right::OperateExchange => OperateExchange.spec(),
            Right::ServeGuests => ServeGuests.spec(),
            Right::SetUpRestaurant => SetUpRestaurant.spec(),
            Right::AdmitGuests => AdmitGuests.spec(),
            Right::ManageTickets => ManageTickets.spec(),
            Right::ViewStock => ViewStock.spec(),
            Right::KeepStock => KeepStock.spec(),
            Right::ManageStock => ManageStock.spec(),
            Right::OperateTills => OperateTills.spec(),
            Right::MailReceipts => MailReceipts.spec(),
            Right::ManageUsers => ManageUsers.spec(),
            Right::KeepOwnAccount => KeepOwnAccount.spec(),
            Right::OperateNode => OperateNode.spec(),
            Right::ManageBusiness => ManageBusiness.spec(),
        }
    }
}
