//! An anomaly that needs an operator's attention. The data concerned was stored anyway.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "incident")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub at_ms: i64,
    pub store: String,
    pub till: i64,
    pub kind: String,
    pub text: String,
}
