//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Mail a receipt to any address, in the chain's name.
    MailReceipts { position: 230, roles: [StoreAdmin] },
}
