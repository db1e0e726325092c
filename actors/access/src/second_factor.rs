//! The codes of authenticator apps (RFC 6238): six digits from HMAC-SHA-1, new every 30 seconds. Recovery codes stand in
//! for a lost phone.

use std::collections::BTreeMap;

use data_encoding::HEXLOWER;
use db::database::Database;
use db::{Executor, QueryExt, SelectExt, node_settings};
use migrations::access::{recovery_code, second_factor};
use ring::hmac;
use runtime::clock::Clock;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, DbErr, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Set,
};
use serde_json::json;
use web::authentication::hash_of;

use crate::{people, recovery};

const STEP_MS: i64 = 30_000;
pub(crate) const SECRET_BYTES: usize = 20;
/// The node's setting that makes every user set up a second factor.
pub(crate) const REQUIRED: &str = "second_factor_required";
const RECOVERY_CODES: usize = 10;
/// Four groups of five digits are 66 bits, and can be typed on the keypad that a phone shows for a code.
const RECOVERY_GROUPS: usize = 4;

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

/// A user without a second factor always passes. A code is good only once.
pub(crate) async fn passes(database: &Database, name: &str, typed: &str) -> Result<bool, DbErr> {
    let Some(secret) = secret_of(&database.reader, name).await? else { return Ok(true) };
    let Some(step) = step_of(&secret, typed) else { return use_recovery_code(database, name, typed).await };
    let use_step = second_factor::Entity::update_many()
        .col_expr(second_factor::Column::LastStep, Expr::value(step))
        .filter(second_factor::Column::Name.eq(name))
        .filter(second_factor::Column::LastStep.lt(step));
    Ok(use_step.execute(&database.writer).await? > 0)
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

pub(crate) async fn set_required(database: &Database, who: &str, required: bool) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let was_required = is_required(&transaction).await?;
    let before = json!({ REQUIRED: was_required });
    let after = json!({ REQUIRED: required });
    node_settings::write(&transaction, REQUIRED, &required).await?;
    people::log(&transaction, who, "users", "*", before, after, Some(recovery::of_requirement(required))).await?;
    transaction.commit().await
}

fn recovery_hash(name: &str, typed: &str) -> String {
    HEXLOWER.encode(&hash_of(&format!("{name} {}", typed.replace(|sign: char| !sign.is_alphanumeric(), ""))))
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

fn random_recovery_code() -> String {
    let groups: Vec<String> = (0..RECOVERY_GROUPS).map(|_| format!("{:05}", rand::random_range(0..100_000))).collect();
    groups.join("-")
}

/// Replaces the user's recovery codes. Only their hashes are kept.
pub(crate) async fn make_recovery_codes(database: &Database, name: &str) -> Result<Vec<String>, DbErr> {
    let codes: Vec<String> = (0..RECOVERY_CODES).map(|_| random_recovery_code()).collect();
    let transaction = database.begin().await?;
    store_recovery_hashes(&transaction, name, codes.iter().map(|code| recovery_hash(name, code)).collect()).await?;
    people::log_field(&transaction, name, name, "recovery_codes", json!(null), json!(codes.len())).await?;
    transaction.commit().await?;
    Ok(codes)
}

async fn use_recovery_code(database: &Database, name: &str, typed: &str) -> Result<bool, DbErr> {
    let transaction = database.begin().await?;
    let use_code = recovery_code::Entity::delete_by_id((name.to_owned(), recovery_hash(name, typed)));
    let is_right = use_code.into_query().execute(&transaction).await? > 0;
    if is_right {
        let left = recovery_hashes(&transaction, name).await?.len();
        people::log_field(&transaction, name, name, "recovery_codes", json!(left + 1), json!(left)).await?;
    }
    transaction.commit().await?;
    Ok(is_right)
}
