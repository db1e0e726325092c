//! Incidents: irregular documents that were accepted and need review.

use db::SelectExt;
use migrations::shared::incident::{Column, Entity, Model};
use sea_orm::{ColumnTrait, Condition, DatabaseConnection, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

/// The newest first, of `stores` or of all.
pub async fn newest(database: &DatabaseConnection, stores: Option<Vec<&str>>, limit: u64) -> Result<Vec<Model>, DbErr> {
    let of_stores = Condition::all().add_option(stores.map(|codes| Column::Store.is_in(codes)));
    Entity::find().filter(of_stores).order_by_desc(Column::AtMs).limit(limit).fetch_all(database).await
}
