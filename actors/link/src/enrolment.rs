//! How a node gets its certificate: an operator creates a one-time token on the upper node and enters it on the lower
//! one.
//!
//! The token holds a secret, by which the node above recognises the node below, and the fingerprint of the authority
//! above, by which the node below recognises the node above. The secret itself is never sent: it authenticates the
//! request for a certificate. The key is made below and never leaves its machine.

pub mod ask;
pub mod serve;
pub mod token;

use chrono::Utc;
use data_encoding::HEXLOWER;
use migrations::database::Database;
use migrations::entity::enrolment::{self, Column};
use ring::hmac;
use sea_orm::{ActiveValue::Set, ColumnTrait, DbErr, EntityTrait, QueryFilter};

use crate::apply::Peer;
use crate::frame::headers::named;
use crate::trust::key::PublicKey;
use token::Token;

/// The endpoint for certificate requests.
pub const PATH: &str = "/link/enrol";
/// A token is good for a day.
const TOKEN_LIFE_MS: i64 = 24 * 3_600_000;
/// Used and expired tokens are kept for a while, so that operators can look them up.
const KEPT_MS: i64 = 30 * 24 * 3_600_000;
/// The prefix of the signed text of a certificate request.
const TEXT: &[u8] = b"openstore enrol 1\0";

/// A request for a certificate. Bytes are in hexadecimal.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Request {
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
pub async fn invite(database: &Database, authority: [u8; 16], peer: &Peer) -> Result<Token, DbErr> {
    let token = Token::draw(authority);
    let now_ms = Utc::now().timestamp_millis();
    let forgotten = enrolment::Entity::delete_many().filter(Column::ExpiresMs.lt(now_ms - KEPT_MS));
    forgotten.exec(&database.writer).await?;
    let row = enrolment::ActiveModel {
        id: Set(token.id_text()),
        name: Set(peer.name.clone()),
        role: Set(peer.role.as_str().to_owned()),
        secret: Set(token.proving_key().to_vec()),
        expires_ms: Set(now_ms + TOKEN_LIFE_MS),
        used_by: Set(None),
    };
    enrolment::Entity::insert(row).exec_without_returning(&database.writer).await?;
    Ok(token)
}

/// The names of the nodes whose tokens can still be used.
pub(crate) async fn invited(database: &Database) -> Result<Vec<String>, DbErr> {
    let unused = enrolment::Entity::find().filter(Column::UsedBy.is_null());
    let valid = unused.filter(Column::ExpiresMs.gt(Utc::now().timestamp_millis())).all(&database.reader).await?;
    Ok(valid.into_iter().map(|row| row.name).collect())
}

/// The text that both the secret and the new key authenticate.
pub fn text(token_id: &str, peer: &Peer, key: &PublicKey) -> Vec<u8> {
    [TEXT, token_id.as_bytes(), &named(&peer.name, peer.role), &key.0].concat()
}

fn proof(proving_key: &[u8], text: &[u8]) -> String {
    HEXLOWER.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, proving_key), text).as_ref())
}

fn is_proven(proving_key: &[u8], text: &[u8], proof: &str) -> bool {
    let key = hmac::Key::new(hmac::HMAC_SHA256, proving_key);
    HEXLOWER.decode(proof.as_bytes()).is_ok_and(|tag| hmac::verify(&key, text, &tag).is_ok())
}
