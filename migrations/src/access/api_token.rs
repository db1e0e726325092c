//! A token with which a machine calls the API; only its SHA-256 is kept. `stores` is JSON, and `rights` are ids with
//! commas.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "api_token")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub name: String,
    pub hash: Vec<u8>,
    pub role: String,
    pub stores: String,
    pub rights: String,
    pub issued_by: String,
    pub expires_ms: i64,
}
