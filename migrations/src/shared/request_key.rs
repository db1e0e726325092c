//! A request that is carried out once. Its row has a subject or an answer as soon as that has happened.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "request_key")]
pub struct Model {
    /// It is the digest of the sender and the key.
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub fingerprint: String,
    pub claimed_ms: i64,
    pub expires_ms: i64,
    /// It is the id of what the request has made or changed.
    pub subject: Option<i64>,
    /// It is encrypted with the key.
    pub answer: Option<String>,
}
