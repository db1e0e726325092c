//! Values that a column holds as JSON text.

use sea_orm::DbErr;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("our values have only texts as keys")
}

/// The error names the type that was expected.
pub fn from_json<T: DeserializeOwned>(text: &str) -> Result<T, DbErr> {
    let unreadable = |error| DbErr::Json(format!("a stored {} cannot be read: {error}", std::any::type_name::<T>()));
    serde_json::from_str(text).map_err(unreadable)
}
