//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Install a licence and release the seats of machines.
    ManageLicence { position: 120, roles: [] },
    /// Release the seat of a dead machine at its own store.
    FreeSeats { position: 130, roles: [StoreAdmin] },
}
