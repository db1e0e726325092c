//! What people set for one server on its pages. Each setting is JSON under a name.

use std::collections::BTreeMap;

use migrations::shared::node_setting;
use sea_orm::sea_query::OnConflict;
use sea_orm::{DatabaseTransaction, DbErr, EntityTrait, Set};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::{Executor, QueryExt, SelectExt};

/// Returns the default if nobody has set it.
pub async fn read<T: DeserializeOwned + Default>(db: &dyn Executor, name: &str) -> Result<T, DbErr> {
    let stored = node_setting::Entity::find_by_id(name).fetch_optional(db).await?;
    let Some(setting) = stored else { return Ok(T::default()) };
    serde_json::from_str(&setting.body)
        .map_err(|error| DbErr::Custom(format!("the setting {name} cannot be read: {error}")))
}

/// Reads a setting that is a map, and makes others who do so wait until the transaction ends.
pub async fn read_for_update<T: DeserializeOwned>(
    transaction: &DatabaseTransaction,
    name: &str,
) -> Result<BTreeMap<String, T>, DbErr> {
    let empty = node_setting::ActiveModel { name: Set(name.to_owned()), body: Set("{}".to_owned()) };
    let lock = OnConflict::column(node_setting::Column::Name).update_column(node_setting::Column::Name).to_owned();
    node_setting::Entity::insert(empty).on_conflict(lock).execute(transaction).await?;
    read(transaction, name).await
}

pub async fn write(db: &dyn Executor, name: &str, value: &impl Serialize) -> Result<(), DbErr> {
    let row = node_setting::ActiveModel { name: Set(name.to_owned()), body: Set(serde_json::json!(value).to_string()) };
    let replace = OnConflict::column(node_setting::Column::Name).update_column(node_setting::Column::Body).to_owned();
    node_setting::Entity::insert(row).on_conflict(replace).execute(db).await?;
    Ok(())
}
