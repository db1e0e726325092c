//! One-time enrolment tokens.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "enrolment")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub name: String,
    pub role: String,
    /// The HMAC key derived from the token's secret; not the secret itself.
    pub secret: Vec<u8>,
    pub expires_ms: i64,
    /// The key that was enrolled with it.
    pub used_by: Option<String>,
}
