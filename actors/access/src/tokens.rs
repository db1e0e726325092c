//! Storage of the tokens of machines.

use db::database::Database;
use db::{Executor, QueryExt, SelectExt};
use migrations::access::api_token;
use runtime::clock::{Clock, DAY_MS};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder};
use serde_json::Value;

use crate::{account_changes, recovery};

/// The alarm about a token begins so long before it expires, and ends as long after.
const WARNING_MS: i64 = 14 * DAY_MS;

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

/// Returns when the token with this hash expires, unless it was revoked or never issued.
pub(crate) async fn expiry_ms(db: &dyn Executor, hash: &[u8]) -> Result<Option<i64>, DbErr> {
    db::sql("SELECT expires_ms FROM api_token WHERE hash = $1", [hash.into()]).fetch_value(db).await
}

/// Names the tokens that are about to expire or have done so, with their last days. Only revoking them ends the alarm.
pub(crate) async fn describe_expiring(db: &dyn Executor, clock: &Clock) -> Result<Option<String>, DbErr> {
    let now_ms = Clock::system().now_ms();
    let expiring = api_token::Entity::find()
        .filter(api_token::Column::ExpiresMs.lte(now_ms + WARNING_MS))
        .order_by_asc(api_token::Column::ExpiresMs)
        .fetch_all(db)
        .await?;
    let names = expiring.iter().map(|token| format!("{}: {}", token.name, clock.local(token.expires_ms).date_naive()));
    Ok((!expiring.is_empty()).then(|| Vec::from_iter(names).join(", ")))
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
