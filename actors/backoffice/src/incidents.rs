//! Incidents: irregular documents that were accepted and need review.

use migrations::entity::incident::{Column, Entity, Model};
use sea_orm::{DatabaseConnection, DbErr, EntityTrait, PaginatorTrait, QueryOrder, QuerySelect};

pub async fn count(database: &DatabaseConnection) -> Result<u64, DbErr> {
    Entity::find().count(database).await
}

/// The newest first.
pub async fn newest(database: &DatabaseConnection, limit: u64) -> Result<Vec<Model>, DbErr> {
    Entity::find().order_by_desc(Column::AtMs).limit(limit).all(database).await
}
