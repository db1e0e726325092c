//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// See what was exchanged with other back-offices, which includes sales, and send it again.
    OperateExchange { position: 140, roles: [StoreAdmin] },
}
