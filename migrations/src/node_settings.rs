//! What people set for one server on its pages. Each setting is JSON under a name.

use sea_orm::{ConnectionTrait, DbErr};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Returns the default if nobody has set it.
pub async fn read<T: DeserializeOwned + Default>(db: &impl ConnectionTrait, name: &str) -> Result<T, DbErr> {
    let stored = crate::rows::<String>(db, "SELECT body FROM node_setting WHERE name = $1", [name.into()]).await?;
    let Some(body) = stored.first() else { return Ok(T::default()) };
    serde_json::from_str(body).map_err(|error| DbErr::Custom(format!("the setting {name} cannot be read: {error}")))
}

pub async fn write(db: &impl ConnectionTrait, name: &str, value: &impl Serialize) -> Result<(), DbErr> {
    let upsert = "INSERT INTO node_setting VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET body = excluded.body";
    crate::run(db, upsert, [name.into(), serde_json::json!(value).to_string().into()]).await.map(drop)
}
