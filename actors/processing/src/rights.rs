//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Edit customers and correct balances.
    ChangeAccounts { position: 80, roles: [] },
    /// Pay from accounts and top them up.
    UseAccounts { position: 90, roles: [Shop] },
}
