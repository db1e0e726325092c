//! Storage of user accounts and sessions. Passwords and tokens are checked by the pages, not here.

use db::changes::{self, LoggedChange};
use db::database::Database;
use db::trail::Redo;
use db::{Executor, QueryExt, SelectExt};
use migrations::access::{session, user_account};
use runtime::clock::Clock;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder};
use serde_json::{Value, json};

use crate::second_factor::FactorSecret;
use crate::{recovery, second_factor};

pub use migrations::access::user_account::Model as Account;

pub async fn count(database: &dyn Executor) -> Result<u64, DbErr> {
    user_account::Entity::find().fetch_count(database).await
}

pub async fn all(database: &dyn Executor) -> Result<Vec<Account>, DbErr> {
    user_account::Entity::find().order_by_asc(user_account::Column::Name).fetch_all(database).await
}

pub async fn find(database: &dyn Executor, name: &str) -> Result<Option<Account>, DbErr> {
    user_account::Entity::find_by_id(name).fetch_optional(database).await
}

/// Returns the account as the log of changes records it.
pub(crate) fn record(account: &Account) -> Value {
    let stores: Value =
        account.stores.as_deref().and_then(|stores| serde_json::from_str(stores).ok()).unwrap_or(json!([]));
    let rights: Vec<&str> = account.rights.iter().flat_map(|rights| rights.split(',')).collect();
    json!({
        "role": account.role,
        "stores": stores,
        "rights": rights,
        "enabled": account.enabled,
        "password_hash": account.password_hash,
    })
}

pub(crate) async fn log(
    transaction: &DatabaseTransaction,
    who: &str,
    area: &'static str,
    name: &str,
    before: Value,
    after: Value,
    redo: Option<Redo>,
) -> Result<(), DbErr> {
    let change = LoggedChange { redo, ..LoggedChange::among_stores(area, name, &before, &after) };
    changes::write(transaction, who, Clock::system().now_ms(), [change]).await
}

/// Add or update an account, or with `None` remove it. Its sessions end, so the change takes effect at once.
pub(crate) async fn put(database: &Database, who: &str, name: &str, account: Option<Account>) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let existing = find(&transaction, name).await?;
    let before = existing.as_ref().map_or(Value::Null, record);
    let after = account.as_ref().map_or(Value::Null, record);
    store(&transaction, name, account).await?;

    // A restore does not bring back a user whom the backup lacks.
    let redo = recovery::of_user(&transaction, name).await?;
    log(&transaction, who, "users", name, before, after, existing.is_some().then_some(redo)).await?;
    transaction.commit().await
}

/// Works like [`put`], but without an entry in the log.
pub(crate) async fn store(
    transaction: &DatabaseTransaction,
    name: &str,
    account: Option<Account>,
) -> Result<(), DbErr> {
    use user_account::Column;

    session::Entity::delete_many().filter(session::Column::UserName.eq(name)).execute(transaction).await?;
    let Some(account) = account else {
        user_account::Entity::delete_by_id(name).execute(transaction).await?;
        return second_factor::store(transaction, name, None).await;
    };
    let replace = OnConflict::column(Column::Name)
        .update_columns([Column::Role, Column::PasswordHash, Column::Enabled, Column::Stores, Column::Rights])
        .to_owned();
    user_account::Entity::insert(account.into_active_model()).on_conflict(replace).execute(transaction).await?;
    Ok(())
}

/// Logs a change that was made to something of a user that is not in their account's row.
pub(crate) async fn log_field(
    transaction: &DatabaseTransaction,
    who: &str,
    name: &str,
    field: &str,
    before: Value,
    after: Value,
) -> Result<(), DbErr> {
    let stores = find(transaction, name).await?.map(|account| record(&account)["stores"].take());
    let before = json!({ field: before, "stores": stores });
    let after = json!({ field: after, "stores": stores });
    let redo = recovery::of_user(transaction, name).await?;
    log(transaction, who, "users", name, before, after, Some(redo)).await
}

/// Sets the second factor of a user, or with `None` takes it away.
pub(crate) async fn set_second_factor(
    database: &Database,
    who: &str,
    name: &str,
    secret: Option<FactorSecret>,
) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let had_factor = second_factor::secret_of(&transaction, name).await?.is_some();
    let has_factor = secret.is_some();
    second_factor::store(&transaction, name, secret).await?;
    log_field(&transaction, who, name, "second_factor", had_factor.into(), has_factor.into()).await?;
    transaction.commit().await
}

pub async fn open_session(
    database: &dyn Executor,
    token_hash: Vec<u8>,
    user_name: String,
    now_ms: i64,
    expires_ms: i64,
) -> Result<(), DbErr> {
    session::Entity::delete_many().filter(session::Column::ExpiresMs.lte(now_ms)).execute(database).await?;
    let row = session::Model { token_hash, user_name, created_ms: now_ms, expires_ms };
    session::Entity::insert(row.into_active_model()).execute(database).await?;
    Ok(())
}

/// Returns the name of the user, unless the session has expired.
pub async fn of_session(database: &dyn Executor, token_hash: &[u8], now_ms: i64) -> Result<Option<String>, DbErr> {
    let found = session::Entity::find_by_id(token_hash.to_vec()).fetch_optional(database).await?;
    Ok(found.filter(|open| open.expires_ms > now_ms).map(|open| open.user_name))
}

pub async fn end_session(database: &dyn Executor, token_hash: &[u8]) -> Result<(), DbErr> {
    session::Entity::delete_by_id(token_hash.to_vec()).execute(database).await?;
    Ok(())
}
