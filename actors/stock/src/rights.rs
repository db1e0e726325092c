//! The rights that only this feature asks for, and the roles that have them besides `hq_admin`.

web::declare_rights! {
    /// Read the quantities in stock by REST.
    ViewLevels { position: 186, roles: [HqAnalyst, StoreAdmin, Shop, Storekeeper], part_of: [ViewQuantities, ViewStock] },
    /// See stock and its documents without any cost or buying price.
    ViewQuantities { position: 188, roles: [HqAnalyst, StoreAdmin, Storekeeper], part_of: [ViewStock] },
    /// See stock with its cost, documents and margins.
    ViewStock { position: 190, roles: [HqAnalyst, StoreAdmin] },
    /// Write, post and reverse the documents that receive, count, move, make and write off goods.
    HandleGoods { position: 198, roles: [StoreAdmin, Storekeeper], part_of: [KeepStock] },
    /// Write, post and reverse all stock documents, and import their lines.
    KeepStock { position: 200, roles: [StoreAdmin] },
    /// Change suppliers, recipes and margin rules; enter payments to suppliers; close periods.
    ManageStock { position: 210, roles: [] },
    /// See what the whole chain owes its suppliers.
    ViewDebts { position: 215, roles: [HqAnalyst] },
}
