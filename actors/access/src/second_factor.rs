//! The codes of authenticator apps (RFC 6238): six digits from HMAC-SHA-1, new every 30 seconds. Recovery codes stand in
//! for a lost phone.

use data_encoding::HEXLOWER;
use db::database::Database;
use db::node_settings;
use db::scratch::{rows, run};
use ring::hmac;
use runtime::clock::Clock;
use sea_orm::{ConnectionTrait, DbErr};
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

pub fn code(secret: &[u8], at_ms: i64) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret);
    let tag = hmac::sign(&key, &(at_ms / STEP_MS).to_be_bytes());
    let tag = tag.as_ref();
    let at = usize::from(tag[19] & 0xf);
    let number = u32::from_be_bytes([tag[at], tag[at + 1], tag[at + 2], tag[at + 3]]) & 0x7fff_ffff;
    format!("{:06}", number % 1_000_000)
}

/// The step whose code was typed. A phone's clock may be one step off.
pub(crate) fn step_of(secret: &[u8], typed: &str) -> Option<i64> {
    let typed = typed.replace(char::is_whitespace, "");
    let now = Clock::system().now_ms() / STEP_MS;
    (now - 1..=now + 1).find(|step| code(secret, step * STEP_MS) == typed)
}

pub(crate) async fn users(database: &Database) -> Result<Vec<String>, DbErr> {
    rows(&database.reader, "SELECT name FROM second_factor", []).await
}

/// True also for a user without a second factor. A code is good only once.
pub(crate) async fn passes(database: &Database, name: &str, typed: &str) -> Result<bool, DbErr> {
    let Some(secret) = secret_of(&database.reader, name).await? else { return Ok(true) };
    let Some(step) = step_of(&secret, typed) else { return use_recovery_code(database, name, typed).await };
    let used = "UPDATE second_factor SET last_step = $2 WHERE name = $1 AND last_step < $2";
    Ok(run(&database.writer, used, [name.into(), step.into()]).await? > 0)
}

pub(crate) async fn secret_of(db: &impl ConnectionTrait, name: &str) -> Result<Option<Vec<u8>>, DbErr> {
    Ok(rows(db, "SELECT secret FROM second_factor WHERE name = $1", [name.into()]).await?.pop())
}

/// Replaces the secret and its last step. The recovery codes of the old one end.
pub(crate) async fn store(db: &impl ConnectionTrait, name: &str, secret: Option<(Vec<u8>, i64)>) -> Result<(), DbErr> {
    run(db, "DELETE FROM second_factor WHERE name = $1", [name.into()]).await?;
    if let Some((secret, step)) = secret {
        run(db, "INSERT INTO second_factor VALUES ($1, $2, $3)", [name.into(), secret.into(), step.into()]).await?;
    }
    store_recovery_hashes(db, name, Vec::new()).await
}

pub(crate) async fn is_required(db: &impl ConnectionTrait) -> Result<bool, DbErr> {
    node_settings::read(db, REQUIRED).await
}

pub(crate) async fn set_required(database: &Database, who: &str, is_so: bool) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let records = [is_required(&transaction).await?, is_so].map(|is_so| json!({ REQUIRED: is_so }));
    node_settings::write(&transaction, REQUIRED, &is_so).await?;
    people::log(&transaction, who, "users", "*", records, Some(recovery::of_requirement(is_so))).await?;
    transaction.commit().await
}

fn recovery_hash(name: &str, typed: &str) -> String {
    HEXLOWER.encode(&hash_of(&format!("{name} {}", typed.replace(|sign: char| !sign.is_alphanumeric(), ""))))
}

pub(crate) async fn recovery_hashes(db: &impl ConnectionTrait, name: &str) -> Result<Vec<String>, DbErr> {
    rows(db, "SELECT hash FROM recovery_code WHERE name = $1 ORDER BY hash", [name.into()]).await
}

pub(crate) async fn store_recovery_hashes(
    db: &impl ConnectionTrait,
    name: &str,
    hashes: Vec<String>,
) -> Result<(), DbErr> {
    run(db, "DELETE FROM recovery_code WHERE name = $1", [name.into()]).await?;
    for hash in hashes {
        run(db, "INSERT INTO recovery_code VALUES ($1, $2)", [name.into(), hash.into()]).await?;
    }
    Ok(())
}

/// Replaces the user's recovery codes. Only their hashes are kept.
pub(crate) async fn make_recovery_codes(database: &Database, name: &str) -> Result<Vec<String>, DbErr> {
    let group = |_| format!("{:05}", rand::random_range(0..100_000));
    let codes = Vec::from_iter((0..RECOVERY_CODES).map(|_| Vec::from_iter((0..RECOVERY_GROUPS).map(group)).join("-")));
    let transaction = database.begin().await?;
    store_recovery_hashes(&transaction, name, codes.iter().map(|code| recovery_hash(name, code)).collect()).await?;
    people::log_field(&transaction, name, name, "recovery_codes", [json!(null), json!(codes.len())]).await?;
    transaction.commit().await?;
    Ok(codes)
}

async fn use_recovery_code(database: &Database, name: &str, typed: &str) -> Result<bool, DbErr> {
    let transaction = database.begin().await?;
    let used = "DELETE FROM recovery_code WHERE name = $1 AND hash = $2";
    let is_right = run(&transaction, used, [name.into(), recovery_hash(name, typed).into()]).await? > 0;
    if is_right {
        let left = recovery_hashes(&transaction, name).await?.len();
        people::log_field(&transaction, name, name, "recovery_codes", [json!(left + 1), json!(left)]).await?;
    }
    transaction.commit().await?;
    Ok(is_right)
}
