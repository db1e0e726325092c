//! Changes datasets that no link carries. Nothing here takes a version or leaves a tombstone, so no copy would follow.

use db::{Executor, QueryExt, SelectExt};
use migrations::link::dataset_head;
use migrations::link::dataset_row::{Column, Entity};
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, Set};

use super::encoded::KEYS_MAX;
use crate::chain::signed;

/// A dataset exists once it has a version, even without rows.
pub async fn exists(db: &dyn Executor, dataset: &str) -> Result<bool, DbErr> {
    Ok(dataset_head::Entity::find_by_id(dataset.to_owned()).fetch_optional(db).await?.is_some())
}

/// Creates an empty dataset, unless it exists.
pub async fn create(db: &dyn Executor, dataset: &str, version: u64) -> Result<(), DbErr> {
    let head = dataset_head::ActiveModel { dataset: Set(dataset.to_owned()), version: Set(signed(version)?) };
    dataset_head::Entity::insert(head).on_conflict(db::keep_existing()).execute(db).await.map(drop)
}

/// Creates the dataset `to` with the rows, tombstones and versions of `from`.
pub async fn copy(transaction: &DatabaseTransaction, from: &str, to: &str) -> Result<(), DbErr> {
    let copy = "INSERT INTO dataset_row (dataset, key, version, deleted, body) \
                SELECT $1, key, version, deleted, body FROM dataset_row WHERE dataset = $2";
    db::sql(copy, [to.into(), from.into()]).execute(transaction).await?;
    create(transaction, to, super::version(transaction, from).await?).await
}

pub async fn delete_rows(db: &dyn Executor, dataset: &str, keys: Vec<String>) -> Result<(), DbErr> {
    for chunk in keys.chunks(KEYS_MAX) {
        Entity::delete_many().filter(Column::Dataset.eq(dataset)).filter(Column::Key.is_in(chunk)).execute(db).await?;
    }
    Ok(())
}

/// Deletes all rows, and keeps the version.
pub async fn clear(db: &dyn Executor, dataset: &str) -> Result<(), DbErr> {
    Entity::delete_many().filter(Column::Dataset.eq(dataset)).execute(db).await.map(drop)
}

/// Deletes a dataset that has no rows.
pub async fn delete_empty(db: &dyn Executor, dataset: &str) -> Result<(), DbErr> {
    dataset_head::Entity::delete_by_id(dataset.to_owned()).execute(db).await.map(drop)
}
