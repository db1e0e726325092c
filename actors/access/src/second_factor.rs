//! The codes of authenticator apps (RFC 6238): six digits from HMAC-SHA-1, new every 30 seconds.

use migrations::database::Database;
use migrations::{rows, run};
use ring::hmac;
use runtime::clock::Clock;
use sea_orm::DbErr;

const STEP_MS: i64 = 30_000;
pub(crate) const SECRET_BYTES: usize = 20;

pub fn code(secret: &[u8], at_ms: i64) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, secret);
    let tag = hmac::sign(&key, &(at_ms / STEP_MS).to_be_bytes());
    let (tag, at) = (tag.as_ref(), usize::from(tag.as_ref()[19] & 0xf));
    let number = u32::from_be_bytes([tag[at], tag[at + 1], tag[at + 2], tag[at + 3]]) & 0x7fff_ffff;
    format!("{:06}", number % 1_000_000)
}

/// The step whose code was typed. A phone's clock may be one step off.
pub(crate) fn step_of(secret: &[u8], typed: &str) -> Option<i64> {
    let (typed, now) = (typed.replace(char::is_whitespace, ""), Clock::system().now_ms() / STEP_MS);
    (now - 1..=now + 1).find(|step| code(secret, step * STEP_MS) == typed)
}

pub(crate) async fn users(database: &Database) -> Result<Vec<String>, DbErr> {
    rows(&database.reader, "SELECT name FROM second_factor", []).await
}

/// True also for a user without a second factor. A code is good only once.
pub(crate) async fn passes(database: &Database, name: &str, typed: &str) -> Result<bool, DbErr> {
    let secret =
        rows::<Vec<u8>>(&database.reader, "SELECT secret FROM second_factor WHERE name = $1", [name.into()]).await?;
    let Some(secret) = secret.first() else { return Ok(true) };
    let Some(step) = step_of(secret, typed) else { return Ok(false) };
    let used = "UPDATE second_factor SET last_step = $2 WHERE name = $1 AND last_step < $2";
    Ok(run(&database.writer, used, [name.into(), step.into()]).await? > 0)
}
