//! A compressed block of consecutive delivered documents, archived for a node that may lose them.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "document_block")]
pub struct Model {
    /// The node they came from; empty for those that this node sent up.
    #[sea_orm(primary_key, auto_increment = false)]
    pub peer: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub channel: i32,
    #[sea_orm(primary_key, auto_increment = false)]
    pub seq_to: i64,
    pub seq_from: i64,
    pub kept_ms: i64,
    /// Before compression.
    pub raw_bytes: i32,
    /// As in the body of a Data frame, compressed by zstd.
    pub body: Vec<u8>,
}
