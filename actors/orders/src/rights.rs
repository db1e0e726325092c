//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// See customers' orders with their names and addresses, and invoices.
    ViewOrders { position: 220, roles: [HqAnalyst, StoreAdmin, Shop] },
    /// Place, change and cancel orders, and enter deposits that were paid outside the tills.
    KeepOrders { position: 222, roles: [StoreAdmin, Shop] },
    /// Enter deposits that were paid back outside the tills, and free an order that a lost till holds.
    RefundOrders { position: 224, roles: [StoreAdmin, Shop] },
    IssueInvoices { position: 226, roles: [StoreAdmin] },
}
