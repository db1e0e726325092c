//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Read what restaurants offer, and place and cancel online orders.
    PlaceOnlineOrders { position: 162, roles: [StoreAdmin, Shop] },
    /// Make and change reservations through the API.
    BookTables { position: 164, roles: [StoreAdmin, Shop] },
}
