//! The identity of this database. One row.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "node_identity")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: i32,
    /// Random, generated with the database, so that a replacement database has a different one.
    pub incarnation: i64,
    pub created_ms: i64,
    /// Reconciled with the node above. Until then it may be a restored backup, or a new database replacing another.
    pub compared: bool,
}
