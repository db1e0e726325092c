//! An entry in a partner's journal; unfinished exports are the send queue. `body` holds an export's packed documents or
//! a resend's position, and `oddities` is a JSON list of lines and reasons.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "exchange_entry")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub partner: String,
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    pub kind: String,
    pub state: String,
    pub name: String,
    pub tag: String,
    pub digest: String,
    pub created_ms: i64,
    pub updated_ms: i64,
    pub attempts: i64,
    pub count: i64,
    pub answer: String,
    pub oddity_count: i64,
    pub oddities: String,
    pub body: Option<Vec<u8>>,
}
