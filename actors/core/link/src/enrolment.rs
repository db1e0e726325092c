//! How a node gets its certificate: an operator creates a one-time token on the upper node and enters it on the lower
//! one.
//!
//! The token holds a secret, by which the node above recognises the node below, and the fingerprint of the authority
//! above, by which the node below recognises the node above. The secret itself is never sent: it authenticates the
//! request for a certificate. The key is made below and never leaves its machine.
//!
//! A join [`code`] is too short for a fingerprint. Its bearer first asks for an [`introduction`], in which the node
//! above names its authority and proves that it knows the secret, and then enrols like any other.

pub mod ask;
pub mod code;
pub mod introduction;
pub mod serve;
pub mod token;

use chrono::Utc;
use data_encoding::HEXLOWER;
use db::database::Database;
use db::{QueryExt, SelectExt};
use migrations::link::enrolment::{self, Column};
use ring::hmac;
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveValue::Set, ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

use crate::apply::Peer;
use crate::frame::headers::encode_peer;
use crate::trust::key::PublicKey;
use token::EnrolmentToken;

/// The endpoint for certificate requests.
pub const PATH: &str = "/link/enrol";
/// A token is good for a day.
const TOKEN_LIFE_MS: i64 = 24 * 3_600_000;
/// A join code is good for an hour, because its secret is short.
pub const CODE_LIFE_MS: i64 = 3_600_000;
/// More machines do not join one node within the life of a code.
const USED_CODES_MAX: u64 = 100;
/// Used and expired tokens are kept for a while, so that operators can look them up.
const RETENTION_MS: i64 = 30 * 24 * 3_600_000;
/// The prefix of the signed text of a certificate request.
const REQUEST_PREFIX: &[u8] = b"openstore enrol 1\0";

/// A request for a certificate. Bytes are in hexadecimal.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CertificateRequest {
    /// The token's id.
    pub token: String,
    pub role: String,
    pub name: String,
    pub public_key: String,
    /// The new key's signature over [`text`].
    pub signature: String,
    /// HMAC-SHA256 over [`text`], with a key derived from the token's secret.
    pub proof: String,
}

/// A token for `peer`, recorded in `database`. The token itself is not stored, so it can be shown only once.
pub async fn invite(database: &Database, authority: [u8; 16], peer: &Peer) -> Result<EnrolmentToken, DbErr> {
    let token = EnrolmentToken::draw(authority);
    record(database, peer, &token.id_text(), token.proving_key(), TOKEN_LIFE_MS).await?;
    Ok(token)
}

/// Lets the bearer of a join code enrol as `peer`, given the id and proving key of the code's token. Earlier codes and
/// tokens for `peer` that nobody has used expire.
pub async fn invite_by_code(database: &Database, peer: &Peer, id: &str, proving_key: [u8; 32]) -> Result<(), DbErr> {
    let now_ms = Utc::now().timestamp_millis();
    enrolment::Entity::update_many()
        .col_expr(Column::ExpiresMs, Expr::value(now_ms - 1))
        .filter(Column::Name.eq(&peer.name))
        .filter(Column::UsedBy.is_null())
        .filter(Column::ExpiresMs.gte(now_ms))
        .execute(&database.writer)
        .await?;
    record(database, peer, id, proving_key, CODE_LIFE_MS).await
}

async fn record(database: &Database, peer: &Peer, id: &str, proving_key: [u8; 32], life_ms: i64) -> Result<(), DbErr> {
    let now_ms = Utc::now().timestamp_millis();
    let delete_old = enrolment::Entity::delete_many().filter(Column::ExpiresMs.lt(now_ms - RETENTION_MS));
    delete_old.execute(&database.writer).await?;
    let row = enrolment::ActiveModel {
        id: Set(id.to_owned()),
        name: Set(peer.name.clone()),
        role: Set(peer.role.as_str().to_owned()),
        secret: Set(proving_key.to_vec()),
        expires_ms: Set(now_ms + life_ms),
        used_by: Set(None),
    };
    enrolment::Entity::insert(row).execute(&database.writer).await?;
    Ok(())
}

/// The ids of the codes and tokens that were used lately, the newest first.
pub async fn recently_used(database: &Database) -> Result<Vec<String>, DbErr> {
    let used = enrolment::Entity::find().filter(Column::UsedBy.is_not_null());
    let recent = used.filter(Column::ExpiresMs.gt(Utc::now().timestamp_millis() - CODE_LIFE_MS));
    let rows = recent.order_by_desc(Column::ExpiresMs).limit(USED_CODES_MAX).fetch_all(&database.reader).await?;
    Ok(rows.into_iter().map(|row| row.id).collect())
}

/// The names of the nodes whose tokens can still be used.
pub(crate) async fn invited(database: &Database) -> Result<Vec<String>, DbErr> {
    let unused = enrolment::Entity::find().filter(Column::UsedBy.is_null());
    let valid = unused.filter(Column::ExpiresMs.gt(Utc::now().timestamp_millis())).fetch_all(&database.reader).await?;
    Ok(valid.into_iter().map(|row| row.name).collect())
}

/// The text that both the secret and the new key authenticate.
pub fn text(token_id: &str, peer: &Peer, key: &PublicKey) -> Vec<u8> {
    [REQUEST_PREFIX, token_id.as_bytes(), &encode_peer(&peer.name, peer.role), &key.0].concat()
}

fn proof(proving_key: &[u8], text: &[u8]) -> String {
    HEXLOWER.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, proving_key), text).as_ref())
}

fn is_proven(proving_key: &[u8], text: &[u8], proof: &str) -> bool {
    let key = hmac::Key::new(hmac::HMAC_SHA256, proving_key);
    HEXLOWER.decode(proof.as_bytes()).is_ok_and(|tag| hmac::verify(&key, text, &tag).is_ok())
}
