//! Storage of user accounts and sessions. Passwords and tokens are checked by the pages, not here.

use migrations::entity::{session, user_account};
use sea_orm::sea_query::OnConflict;
use sea_orm::{
    ColumnTrait, ConnectionTrait, DbErr, EntityTrait, IntoActiveModel, PaginatorTrait, QueryFilter, QueryOrder,
};

pub use migrations::entity::user_account::Model as Account;

pub async fn count(database: &impl ConnectionTrait) -> Result<u64, DbErr> {
    user_account::Entity::find().count(database).await
}

pub async fn all(database: &impl ConnectionTrait) -> Result<Vec<Account>, DbErr> {
    user_account::Entity::find().order_by_asc(user_account::Column::Name).all(database).await
}

pub async fn find(database: &impl ConnectionTrait, name: &str) -> Result<Option<Account>, DbErr> {
    user_account::Entity::find_by_id(name).one(database).await
}

/// Add or update an account. Its sessions end, so the change takes effect at once.
pub async fn put(database: &impl ConnectionTrait, account: Account) -> Result<(), DbErr> {
    use user_account::Column;
    session::Entity::delete_many().filter(session::Column::UserName.eq(&account.name)).exec(database).await?;
    let replace = OnConflict::column(Column::Name)
        .update_columns([Column::Role, Column::PasswordHash, Column::Enabled, Column::Stores])
        .to_owned();
    user_account::Entity::insert(account.into_active_model())
        .on_conflict(replace)
        .exec_without_returning(database)
        .await?;
    Ok(())
}

pub async fn open_session(
    database: &impl ConnectionTrait,
    token_hash: Vec<u8>,
    user_name: String,
    now_ms: i64,
    expires_ms: i64,
) -> Result<(), DbErr> {
    session::Entity::delete_many().filter(session::Column::ExpiresMs.lte(now_ms)).exec(database).await?;
    let row = session::Model { token_hash, user_name, created_ms: now_ms, expires_ms };
    session::Entity::insert(row.into_active_model()).exec_without_returning(database).await?;
    Ok(())
}

/// Whose unexpired session this is.
pub async fn of_session(
    database: &impl ConnectionTrait,
    token_hash: &[u8],
    now_ms: i64,
) -> Result<Option<String>, DbErr> {
    let found = session::Entity::find_by_id(token_hash.to_vec()).one(database).await?;
    Ok(found.filter(|open| open.expires_ms > now_ms).map(|open| open.user_name))
}

pub async fn end_session(database: &impl ConnectionTrait, token_hash: &[u8]) -> Result<(), DbErr> {
    session::Entity::delete_by_id(token_hash.to_vec()).exec(database).await?;
    Ok(())
}
