//! A mail or a webhook call, whose `body` is emptied once it is sent. Without `due_ms` it was delivered, or given up if
//! it has an `error`.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "delivery")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub at_ms: i64,
    pub channel: String,
    pub target: String,
    pub subject: String,
    pub body: Vec<u8>,
    pub tries: i64,
    pub due_ms: Option<i64>,
    pub error: String,
    pub event_id: Option<String>,
}
