//! A row is a delivery that was entered at a store server and waits for the head office. `body` holds it as JSON.
//! With `is_sent` the head office may have it already. `last_restore` names the store's last restore before the entry.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "stock_waiting_delivery")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: String,
    pub at_ms: i64,
    pub is_sent: bool,
    pub last_restore: String,
    pub body: String,
}
