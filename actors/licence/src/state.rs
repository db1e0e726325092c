//! Named JSON values in a server's table `licence_state`.

use db::json::{from_json, to_json};
use db::{Executor, QueryExt, SelectExt};
use migrations::licence::licence_state::{Column, Entity, Model};
use sea_orm::sea_query::OnConflict;
use sea_orm::{DbErr, EntityTrait, IntoActiveModel};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub(crate) async fn load<T: DeserializeOwned>(db: &dyn Executor, name: &str) -> Result<Option<T>, DbErr> {
    Entity::find_by_id(name).fetch_optional(db).await?.map(|row| from_json(&row.body)).transpose()
}

pub(crate) async fn save<T: Serialize>(db: &dyn Executor, name: &str, value: &T) -> Result<(), DbErr> {
    upsert(db, name, to_json(value), Column::Body).await
}

/// Locks the value until the transaction ends. A missing one is created as `initial`.
pub(crate) async fn lock<T: Serialize>(db: &dyn Executor, name: &str, initial: &T) -> Result<(), DbErr> {
    upsert(db, name, to_json(initial), Column::Name).await
}

async fn upsert(db: &dyn Executor, name: &str, body: String, overwritten: Column) -> Result<(), DbErr> {
    let row = Model { name: name.to_owned(), body }.into_active_model();
    let conflict = OnConflict::column(Column::Name).update_column(overwritten).to_owned();
    Entity::insert(row).on_conflict(conflict).execute(db).await.map(drop)
}
