//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Load, compare and empty scales; print labels.
    OperateScales { position: 100, roles: [Operator, StoreAdmin, Storekeeper] },
}
