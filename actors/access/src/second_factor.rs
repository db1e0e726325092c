//! The codes of authenticator apps (RFC 6238): six digits from HMAC-SHA-1, new every 30 seconds. Their secrets and
//! the hashes of recovery codes are stored here.

use std::collections::BTreeMap;

use db::database::Database;
use db::{Executor, QueryExt, SelectExt, node_settings};
use migrations::access::{recovery_code, second_factor};
use ring::hmac;
use runtime::clock::Clock;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect, Set};

const STEP_MS: i64 = 30_000;
pub(crate) const SECRET_BYTES: usize = 20;
/// The node's setting that makes every user set up a second factor.
pub(crate) const REQUIRED: &str = "second_factor_required";

pub(crate) struct FactorSecret {
    pub(crate) secret: Vec<u8>,
    /// The codes up to this step are used up.
    pub(crate) last_step: i64,
}

pub fn code(secret: &[u8], at_ms: i64) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret);
    let tag = hmac::sign(&key, &(at_ms / STEP_MS).to_be_bytes());
    let tag = tag.as_ref();
    let offset = usize::from(tag[19] & 0xf);
    let number = u32::from_be_bytes([tag[offset], tag[offset + 1], tag[offset + 2], tag[offset + 3]]) & 0x7fff_ffff;
    format!("{:06}", number % 1_000_000)
}

/// Returns the step whose code was typed. A phone's clock may be one step off.
pub(crate) fn step_of(secret: &[u8], typed: &str) -> Option<i64> {
    let typed = typed.replace(char::is_whitespace, "");
    let now = Clock::system().now_ms() / STEP_MS;
    (now - 1..=now + 1).find(|step| code(secret, step * STEP_MS) == typed)
}

pub(crate) async fn users(database: &Database) -> Result<Vec<String>, DbErr> {
    second_factor::Entity::find().select_only().column(second_factor::Column::Name).fetch_column(&database.reader).await
}

pub(crate) async fn secrets_by_user(db: &dyn Executor) -> Result<BTreeMap<String, Vec<u8>>, DbErr> {
    let factors = second_factor::Entity::find().fetch_all(db).await?;
    Ok(factors.into_iter().map(|factor| (factor.name, factor.secret)).collect())
}

pub(crate) async fn secret_of(db: &dyn Executor, name: &str) -> Result<Option<Vec<u8>>, DbErr> {
    second_factor::Entity::find_by_id(name).select_only().column(second_factor::Column::Secret).fetch_value(db).await
}

/// Replaces the secret and its last step. The recovery codes of the old one end.
pub(crate) async fn store(db: &dyn Executor, name: &str, secret: Option<FactorSecret>) -> Result<(), DbErr> {
    second_factor::Entity::delete_by_id(name).execute(db).await?;
    if let Some(FactorSecret { secret, last_step }) = secret {
        let row = second_factor::Model { name: name.to_owned(), secret, last_step };
        second_factor::Entity::insert(row.into_active_model()).execute(db).await?;
    }
    store_recovery_hashes(db, name, Vec::new()).await
}

pub(crate) async fn is_required(db: &dyn Executor) -> Result<bool, DbErr> {
    node_settings::read(db, REQUIRED).await
}

pub(crate) async fn recovery_hashes(db: &dyn Executor, name: &str) -> Result<Vec<String>, DbErr> {
    recovery_code::Entity::find()
        .select_only()
        .column(recovery_code::Column::Hash)
        .filter(recovery_code::Column::Name.eq(name))
        .order_by_asc(recovery_code::Column::Hash)
        .fetch_column(db)
        .await
}

pub(crate) async fn store_recovery_hashes(db: &dyn Executor, name: &str, hashes: Vec<String>) -> Result<(), DbErr> {
    recovery_code::Entity::delete_many().filter(recovery_code::Column::Name.eq(name)).execute(db).await?;
    let rows =
        hashes.into_iter().map(|hash| recovery_code::ActiveModel { name: Set(name.to_owned()), hash: Set(hash) });
    db::insert_all(db, rows.collect(), None).await?;
    Ok(())
}
