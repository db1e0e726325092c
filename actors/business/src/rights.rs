//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Change the business, its taxes and its receipts; add, rename and close stores.
    ManageBusiness { position: 270, roles: [] },
}
