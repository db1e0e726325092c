//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Bring items, stock, customers, balances and sales from another till, and change taxes to match it.
    MoveIn { position: 300, roles: [] },
}
