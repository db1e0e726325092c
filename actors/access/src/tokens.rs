//! Storage of the tokens of machines.

use db::database::Database;
use db::{Executor, QueryExt, SelectExt};
use migrations::access::api_token;
use sea_orm::{DbErr, EntityTrait, IntoActiveModel, QueryOrder};
use serde_json::Value;

use crate::{account_changes, recovery};

pub(crate) async fn all(db: &dyn Executor) -> Result<Vec<api_token::Model>, DbErr> {
    api_token::Entity::find().order_by_asc(api_token::Column::Name).fetch_all(db).await
}

/// It runs for every request of a machine, so its SQL is written out.
pub(crate) async fn find_unexpired(
    db: &dyn Executor,
    hash: &[u8],
    now_ms: i64,
) -> Result<Option<api_token::Model>, DbErr> {
    let select = "SELECT name, hash, role, stores, rights, issued_by, expires_ms FROM api_token \
                  WHERE hash = $1 AND expires_ms > $2";
    db::sql(select, [hash.into(), now_ms.into()]).fetch_row(db).await
}

/// `grant` describes the token in the log of changes.
pub(crate) async fn issue(database: &Database, token: api_token::Model, grant: Value) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    api_token::Entity::insert(token.clone().into_active_model()).execute(&transaction).await?;
    account_changes::log(&transaction, &token.issued_by, "tokens", &token.name, Value::Null, grant, None).await?;
    transaction.commit().await
}

pub(crate) async fn revoke(database: &Database, who: &str, name: &str, grant: Value) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let redo = recovery::of_token(&transaction, name).await?;
    api_token::Entity::delete_by_id(name).execute(&transaction).await?;
    account_changes::log(&transaction, who, "tokens", name, grant, Value::Null, redo).await?;
    transaction.commit().await
}
