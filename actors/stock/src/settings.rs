//! Named values of the ledger, each stored as JSON.

use db::json::from_json;
use db::{Executor, QueryExt};
use migrations::stock::stock_setting;
use sea_orm::sea_query::OnConflict;
use sea_orm::{DbErr, EntityTrait, Set};
use serde::de::DeserializeOwned;

pub(crate) async fn read<T: DeserializeOwned + Default>(db: &dyn Executor, key: &str) -> Result<T, DbErr> {
    let row: Option<stock_setting::Model> = stock_setting::Entity::find_by_id(key).fetch_row(db).await?;
    row.map_or_else(|| Ok(T::default()), |row| from_json(&row.body))
}

pub(crate) async fn write(db: &dyn Executor, key: &str, body: String) -> Result<(), DbErr> {
    let row = stock_setting::ActiveModel { key: Set(key.to_owned()), body: Set(body) };
    let replace = OnConflict::column(stock_setting::Column::Key).update_column(stock_setting::Column::Body).to_owned();
    stock_setting::Entity::insert(row).on_conflict(replace).execute(db).await.map(drop)
}
