//! Who may link to this node.
//!
//! Within a machine a token is enough; over a network a node proves its key at the [`LinkGate`].

use std::collections::HashMap;
use std::sync::Arc;

use chrono::Utc;
use db::database::Database;
use db::{QueryExt, SelectExt};
use domain::ids::StoreId;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use migrations::link::link_peer;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ActiveValue::Set, ColumnTrait, DbErr, EntityTrait, QueryFilter};
use serde::Deserialize;
use sha2::{Digest, Sha256};

use crate::apply::{Peer, PeerRole};
use crate::gate::LinkGate;
use crate::revocations;
use crate::revocations::TURNED_OUT;

/// Operators on both sides see these texts, so they must not hint at valid credentials.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum TokenRefusal {
    #[error("{role} \"{name}\" is not admitted: check its name and its token")]
    Unknown { role: PeerRole, name: String },
    #[error("{name} is not admitted: check its token")]
    WrongSharedToken { name: String },
    #[error("\"{name}\" {TURNED_OUT}")]
    Revoked { name: String },
    #[error("the list of peers cannot be read just now: try again later")]
    Unavailable,
}

/// Decides whether a peer may link.
pub trait Admit: Send + Sync + 'static {
    fn admit<'a>(&'a self, peer: &'a Peer, token: &'a str) -> BoxFuture<'a, Result<(), TokenRefusal>>;

    /// The gate for nodes that prove a key instead of showing a token. Without one, only tokens are accepted.
    fn gate(&self) -> Option<&LinkGate> {
        None
    }
}

/// Keys at a gate, plus tokens, which are still accepted from this machine.
pub struct KeysAndTokens {
    pub gate: LinkGate,
    pub tokens: Arc<dyn Admit>,
}

impl Admit for KeysAndTokens {
    fn admit<'a>(&'a self, peer: &'a Peer, token: &'a str) -> BoxFuture<'a, Result<(), TokenRefusal>> {
        self.tokens.admit(peer, token)
    }

    fn gate(&self) -> Option<&LinkGate> {
        Some(&self.gate)
    }
}

/// A store that may link, as the settings name it.
#[derive(Clone, Deserialize, derive_more::Debug)]
#[serde(deny_unknown_fields)]
pub struct StoreToken {
    pub store: StoreId,
    #[debug(skip)]
    pub token: String,
}

/// Only hashes are kept and compared, so neither a copy of the table nor the time of a comparison gives a token away.
fn token_hash(token: &str) -> [u8; 32] {
    Sha256::digest(token.as_bytes()).into()
}

fn unknown(peer: &Peer) -> TokenRefusal {
    TokenRefusal::Unknown { role: peer.role, name: peer.name.clone() }
}

/// Tokens listed in code, for several nodes in one process.
#[derive(Debug, Default)]
pub struct StaticTokens {
    hashes: HashMap<Peer, [u8; 32]>,
}

impl StaticTokens {
    pub fn new(tokens: impl IntoIterator<Item = (Peer, String)>) -> StaticTokens {
        StaticTokens { hashes: tokens.into_iter().map(|(peer, token)| (peer, token_hash(&token))).collect() }
    }
}

impl Admit for StaticTokens {
    fn admit<'a>(&'a self, peer: &'a Peer, token: &'a str) -> BoxFuture<'a, Result<(), TokenRefusal>> {
        let is_valid = self.hashes.get(peer) == Some(&token_hash(token));
        std::future::ready(if is_valid { Ok(()) } else { Err(unknown(peer)) }).boxed()
    }
}

/// Tokens in table `link_peer`.
#[derive(Clone, Debug)]
pub struct TokenTable {
    database: Database,
}

impl TokenTable {
    pub fn new(database: Database) -> TokenTable {
        TokenTable { database }
    }

    /// Let `peer` link with `token`, which replaces its previous one.
    pub async fn add(&self, peer: &Peer, token: &str) -> Result<(), DbErr> {
        use link_peer::Column;
        let row = link_peer::ActiveModel {
            name: Set(peer.name.clone()),
            role: Set(peer.role.as_str().to_owned()),
            token_sha256: Set(token_hash(token).to_vec()),
            revoked: Set(false),
            created_ms: Set(Utc::now().timestamp_millis()),
        };
        let replace = OnConflict::column(Column::Name)
            .update_columns([Column::Role, Column::TokenSha256, Column::Revoked, Column::CreatedMs])
            .to_owned();
        let transaction = self.database.begin().await?;
        revocations::revoke_token(&transaction, &peer.name, &token_hash(token)).await?;
        link_peer::Entity::insert(row).on_conflict(replace).execute(&transaction).await?;
        transaction.commit().await
    }

    /// Peers that may link.
    pub async fn peers(&self) -> Result<Vec<Peer>, DbErr> {
        let rows = link_peer::Entity::find()
            .filter(link_peer::Column::Revoked.eq(false))
            .fetch_all(&self.database.reader)
            .await?;
        Ok(rows
            .into_iter()
            .filter_map(|row| PeerRole::from_word(&row.role).map(|role| Peer { name: row.name, role }))
            .collect())
    }
}

impl Admit for TokenTable {
    fn admit<'a>(&'a self, peer: &'a Peer, token: &'a str) -> BoxFuture<'a, Result<(), TokenRefusal>> {
        async move {
            let row = link_peer::Entity::find_by_id(peer.name.clone()).fetch_optional(&self.database.reader).await;
            match row {
                Err(error) => {
                    tracing::error!(peer = peer.name, error = %error, "cannot look up a peer");
                    Err(TokenRefusal::Unavailable)
                }
                Ok(Some(row)) if row.revoked => Err(TokenRefusal::Revoked { name: peer.name.clone() }),
                Ok(Some(row)) if row.role == peer.role.as_str() && row.token_sha256 == token_hash(token) => Ok(()),
                Ok(_) => Err(unknown(peer)),
            }
        }
        .boxed()
    }
}
