//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Scan tickets at a gate.
    AdmitGuests { position: 170, roles: [StoreAdmin, Waiter] },
    /// Change halls, sessions, ticket prices and gates; block and allot seats.
    ManageTickets { position: 180, roles: [StoreAdmin] },
    /// See the orders of the online shop, with their buyers' names and addresses.
    ViewOnlineSales { position: 182, roles: [HqAnalyst, StoreAdmin], part_of: [ServeOnlineBuyers] },
    /// Refund online orders, and send their tickets again, also to another address.
    ServeOnlineBuyers { position: 184, roles: [StoreAdmin] },
}
